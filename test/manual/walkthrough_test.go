//go:build unix

package manual

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/test/ground"
)

// walkTimeout limits a whole walk-through.
const walkTimeout = 150 * time.Second

// TestThreeNodeWalkThrough runs the commands of the manual as written, except for the
// addresses, which must not collide with a node on this machine.
func TestThreeNodeWalkThrough(t *testing.T) {
	ground.DependOnSource(t)
	t.Setenv("NCFX_READING_TESSERACT", "off") // whether or not it is installed
	script, output := walkThrough(t, "develop/local-cluster.md", "Three nodes on one machine")
	const build = "go build -o bin/ ./cmd/..."
	if !strings.Contains(script, build) {
		t.Fatalf("the section lacks %q", build)
	}
	binDir := t.TempDir()
	if out, err := exec.Command("go", "build", "-ldflags=-w", "-o", binDir, "../../cmd/...").CombinedOutput(); err != nil {
		t.Fatalf("cannot build the programs: %v\n%s", err, out)
	}
	script = strings.Replace(withFreePorts(t, script), build, fmt.Sprintf("ln -s %q bin", binDir), 1)
	dir := runWalkThrough(t, script, output)
	checkLetter(t, filepath.Join(dir, "letter.tif"))
}

// runWalkThrough runs script in one shell and returns its directory. The lines of want
// must appear in its output in order; "…" matches any text. Background processes run
// until the test ends.
func runWalkThrough(t *testing.T, script, want string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	ctx, cancel := context.WithTimeout(t.Context(), walkTimeout)
	defer cancel()
	shell := exec.CommandContext(ctx, "sh", "-eu")
	shell.Dir = dir
	shell.Env = append(shell.Environ(), "FAXMESH_PDF_ON_DEMAND=1") // or each node would compile PDFium
	shell.Stdin = strings.NewReader(script)
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	shell.Stdout, shell.Stderr = log, log
	killGroup := func() error { return syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) }
	shell.Cancel = killGroup
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { killGroup() })
	err = shell.Wait()
	got, _ := os.ReadFile(log.Name())
	if err != nil {
		t.Fatalf("the walk-through failed: %v\n%s", err, got)
	}
	rest := got
	for line := range strings.SplitSeq(strings.TrimSpace(want), "\n") {
		at := regexp.MustCompile("(?m)^" + strings.ReplaceAll(regexp.QuoteMeta(line), "…", ".*") + "$").FindIndex(rest)
		if at == nil {
			t.Fatalf("the output lacks %q:\n%s", line, got)
		}
		rest = rest[at[1]:]
	}
	return dir
}

// checkLetter checks that the received fax has one page that is not blank.
func checkLetter(t *testing.T, name string) {
	t.Helper()
	f, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		t.Fatal(err)
	}
	pages, err := tiff.Open(f, info.Size())
	if err != nil {
		t.Fatal(err)
	}
	if pages.Len() != 1 {
		t.Fatalf("the letter has %d pages, want 1", pages.Len())
	}
	page, _, err := pages.Page(0)
	if err != nil {
		t.Fatal(err)
	}
	ink := 0
	for _, octet := range page.Pix {
		if octet != 0 {
			ink++
		}
	}
	if ink < 500 {
		t.Errorf("the received page is almost white: %d bytes with ink", ink)
	}
}

// walkThrough returns the commands (sh blocks) and the stated output (text blocks) of a
// section of the manual.
func walkThrough(t *testing.T, page, title string) (script, output string) {
	t.Helper()
	text, err := fs.ReadFile(repository, "docs/"+page)
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n## "+title+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	blocks := map[string]string{}
	for _, block := range regexp.MustCompile("(?s)```(sh|text)\n(.*?)```").FindAllStringSubmatch(section, -1) {
		blocks[block[1]] += block[2]
	}
	if len(blocks) != 2 {
		t.Fatalf("%s has no section %q with commands and output", page, title)
	}
	return blocks["sh"], blocks["text"]
}

// withFreePorts replaces each loopback address in script with a free one, keeping the port
// if another IP address is available.
func withFreePorts(t *testing.T, script string) string {
	t.Helper()
	if own := ground.Address(t, "readme"); own != "127.0.0.1" {
		return strings.ReplaceAll(script, "127.0.0.1:", own+":")
	}
	chosen := map[string]string{}
	return regexp.MustCompile(`127\.0\.0\.1:\d+`).ReplaceAllStringFunc(script, func(addr string) string {
		if chosen[addr] == "" {
			chosen[addr] = ground.FreePort(t)
		}
		return chosen[addr]
	})
}
