//go:build linux

package main

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/test/ground"
)

// clockReader is a program that prints the wall clock and the elapsed time, in nanoseconds,
// for each input line.
const clockReader = `package main

import (
	"bufio"
	"fmt"
	"os"
	"time"
)

func main() {
	begun := time.Now()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		now := time.Now()
		fmt.Println(now.UnixNano(), now.Sub(begun).Nanoseconds(), now.Round(0).Sub(begun.Round(0)).Nanoseconds())
	}
}
`

// TestClock checks that the offset shifts a patched program's wall clock but not its
// monotonic clock.
func TestClock(t *testing.T) {
	ground.Long(t)
	dir := t.TempDir()
	goroot, err := runGo("env", "GOROOT")
	if err != nil {
		t.Fatal(err)
	}
	shifting, err := shiftClock(goroot, dir)
	if err != nil {
		t.Fatal(err)
	}
	source, program := filepath.Join(dir, "main.go"), filepath.Join(dir, "reader")
	if err := os.WriteFile(source, []byte(clockReader), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := compile(program, source, shifting); err != nil {
		t.Fatal(err)
	}
	c, err := newClock(filepath.Join(dir, "clock"))
	if err != nil {
		t.Fatal(err)
	}
	if c.inUse() == nil {
		t.Error("an unused clock is reported as in use")
	}
	c.set(-clockYear)
	cmd := exec.Command(program)
	cmd.Env = append(os.Environ(), c.environment())
	asks, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	answers, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	began := time.Now() // before the program first reads the clock
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		asks.Close()
		if err := cmd.Wait(); err != nil {
			t.Error(err)
		}
	}()
	lines := bufio.NewScanner(answers)
	for _, off := range []time.Duration{-clockYear, 0, 20 * clockYear, -20 * clockYear, 500 * time.Millisecond, -1, 1, 999_999_999, 0} {
		c.set(off)
		before := time.Now()
		if _, err := asks.Write([]byte("\n")); err != nil {
			t.Fatal(err)
		}
		if !lines.Scan() {
			t.Fatalf("no answer: %v", lines.Err())
		}
		after := time.Now()
		var told [3]int64
		for i, word := range strings.Fields(lines.Text()) {
			if told[i], err = strconv.ParseInt(word, 10, 64); err != nil {
				t.Fatal(err)
			}
		}
		if at := time.Unix(0, told[0]).Add(-off); at.Before(before.Round(0)) || at.After(after.Round(0)) {
			t.Errorf("off by %v: it says %v between %v and %v", off, at, before, after)
		}
		if elapsed := time.Duration(told[1]); elapsed < 0 || elapsed > after.Sub(began) {
			t.Errorf("off by %v: %v have elapsed", off, elapsed)
		}
		if wall := time.Duration(told[2]); (wall - off - clockYear).Abs() > after.Sub(began) {
			t.Errorf("off by %v: the wall clock has gone by %v", off, wall)
		}
	}
	if err := c.inUse(); err != nil {
		t.Error(err)
	}
}

// TestOtherGo checks that an unrecognized time package is reported.
func TestOtherGo(t *testing.T) {
	goroot := t.TempDir()
	path := filepath.Join(goroot, "src", "time")
	if err := os.MkdirAll(path, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, source := range []string{"package time\n", readsClock + readsClock} {
		if err := os.WriteFile(filepath.Join(path, "time.go"), []byte(source), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := shiftClock(goroot, t.TempDir()); err == nil || !strings.Contains(err.Error(), "update test/chaos/clock.go") {
			t.Errorf("%q: %v", source, err)
		}
	}
}

// TestNextRelease checks that the next release compiles and that unpatchable sources are
// reported.
func TestNextRelease(t *testing.T) {
	ground.Release(t)
	module, err := runGo("list", "-f", "{{.Dir}}", "-m")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	coming, err := nextRelease(module, dir)
	if err != nil {
		t.Fatal(err)
	}
	if len(coming) != 6 {
		t.Errorf("%d files are changed", len(coming))
	}
	if err := compile(os.DevNull, "github.com/faxmesh/faxmesh/cluster", coming); err != nil {
		t.Fatal(err)
	}
	if _, err := nextRelease(t.TempDir(), dir); err == nil {
		t.Error("an empty module was patched without an error")
	}
}
