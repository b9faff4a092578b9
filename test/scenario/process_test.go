//go:build linux

package scenario

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// process is a long-running child process.
type process struct {
	what   string
	cmd    *exec.Cmd
	output *transcript
	ended  chan struct{} // closed when Wait has returned
}

// start starts a program in dir. It is killed when the test ends.
func start(t *testing.T, dir, program string, args ...string) *process {
	t.Helper()
	return startWith(t, dir, nil, program, args...)
}

func startWith(t *testing.T, dir string, env []string, program string, args ...string) *process {
	t.Helper()
	return startCommand(t, dir, env, exec.Command(filepath.Join(binDir, program), args...))
}

// startCommand is like startWith, but for any command.
func startCommand(t *testing.T, dir string, env []string, cmd *exec.Cmd) *process {
	t.Helper()
	p := &process{what: strings.Join(cmd.Args, " "), cmd: cmd, output: newTranscript(), ended: make(chan struct{})}
	p.cmd.Dir = dir
	p.cmd.Env = append(p.cmd.Environ(), "NCFX_TELEPHONE_CALLOWNNUMBERS=1") // the tests need real calls, not internal delivery
	p.cmd.Env = append(p.cmd.Env, "NCFX_READING_ON=0")                     // a page takes seconds
	p.cmd.Env = append(p.cmd.Env, "FAXMESH_PDF_ON_DEMAND=1")               // or each node would compile PDFium
	if slices.Contains(cmd.Args, "run") {
		p.cmd.Env = append(p.cmd.Env, "NCFX_HEADER_ON=0", "NCFX_WEB_PORT=0") // pages are compared pixel by pixel
		p.cmd.Env = append(p.cmd.Env, "NCFX_WEB_SENDDELAY=0")
	}
	p.cmd.Env = append(p.cmd.Env, env...)
	p.cmd.Stdout, p.cmd.Stderr = p.output, p.output
	// The child must not outlive a killed test binary.
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		_ = p.cmd.Wait() // ProcessState has the result
		close(p.ended)
	}()
	t.Cleanup(func() {
		p.kill()
		expectNoCrash(t, p.what, p.output.String())
		if t.Failed() {
			t.Logf("%s said:\n%s", p.what, p.output.tail())
		}
	})
	return p
}

// kill sends SIGKILL and waits for the process to exit.
func (p *process) kill() {
	_ = p.cmd.Process.Kill() // it may have exited already
	<-p.ended
}

// stop sends SIGTERM. The process must exit with status 0 within stopTimeout.
func (p *process) stop(t *testing.T) {
	t.Helper()
	p.stopWithin(t, stopTimeout)
}

func (p *process) stopWithin(t *testing.T, limit time.Duration) {
	t.Helper()
	begun := time.Now()
	if err := p.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatalf("%s: %v", p.what, err)
	}
	select {
	case <-p.ended:
	case <-time.After(limit):
		t.Fatalf("%s does not end within %v of SIGTERM", p.what, limit)
	}
	if status := p.cmd.ProcessState.ExitCode(); status != 0 {
		t.Errorf("%s ended with status %d on SIGTERM", p.what, status)
	}
	t.Logf("%s ended %v after SIGTERM", p.what, time.Since(begun).Round(time.Millisecond))
}

// running reports whether the process is still running.
func (p *process) running() bool {
	select {
	case <-p.ended:
		return false
	default:
		return true
	}
}

// peak returns the peak memory use since resetPeak, in MiB.
func (p *process) peak(t *testing.T) int {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.cmd.Process.Pid))
	if err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile(`VmHWM:\s+(\d+) kB`).FindSubmatch(status)
	if found == nil {
		t.Fatalf("no VmHWM for %s:\n%s", p.what, status)
	}
	kib, err := strconv.Atoi(string(found[1]))
	if err != nil {
		t.Fatal(err)
	}
	return kib >> 10
}

// resetPeak resets the peak memory counter (proc(5), clear_refs).
func (p *process) resetPeak(t *testing.T) {
	t.Helper()
	if err := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", p.cmd.Process.Pid), []byte("5"), 0); err != nil {
		t.Fatal(err)
	}
}

// expectMemoryLimit fails the test if the process uses more than mib MiB while do runs.
func (p *process) expectMemoryLimit(t *testing.T, mib int, do func()) {
	t.Helper()
	p.resetPeak(t)
	before := p.peak(t)
	do()
	if !p.running() {
		t.Fatalf("%s has ended", p.what)
	}
	after := p.peak(t)
	t.Logf("%s had %d MiB of memory, then at most %d MiB", p.what, before, after)
	if after > mib {
		t.Errorf("%s needed %d MiB of memory, at most %d are fair", p.what, after, mib)
	}
}

// transcript collects a process's output and lets tests wait for text in it.
type transcript struct {
	mu   sync.Mutex
	text bytes.Buffer
	more chan struct{} // closed and replaced when text grows
}

func newTranscript() *transcript { return &transcript{more: make(chan struct{})} }

func (tr *transcript) Write(b []byte) (int, error) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	close(tr.more)
	tr.more = make(chan struct{})
	return tr.text.Write(b)
}

func (tr *transcript) String() string {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return tr.text.String()
}

// mark returns the current end offset of the transcript.
func (tr *transcript) mark() int { return len(tr.String()) }

// tail returns the end of the transcript.
func (tr *transcript) tail() string {
	s := tr.String()
	return s[max(0, len(s)-20_000):]
}

// await waits for words after the offset from and returns their end offset.
func (tr *transcript) await(t *testing.T, from int, words string, within time.Duration) int {
	t.Helper()
	return tr.awaitMatch(t, from, regexp.MustCompile(regexp.QuoteMeta(words)), within)
}

func (tr *transcript) awaitMatch(t *testing.T, from int, words *regexp.Regexp, within time.Duration) int {
	t.Helper()
	timer := time.NewTimer(within)
	defer timer.Stop()
	for {
		tr.mu.Lock()
		found, more := words.FindIndex(tr.text.Bytes()[from:]), tr.more
		tr.mu.Unlock()
		if found != nil {
			return from + found[1]
		}
		select {
		case <-more:
		case <-timer.C:
			t.Fatalf("within %v nobody said %q but:\n%s", within, words, tr.tail())
		}
	}
}

// expectNoCrash fails the test if a program's output shows that it crashed.
func expectNoCrash(t *testing.T, program, output string) {
	t.Helper()
	for _, word := range []string{"panic:", "fatal error:", "DATA RACE", "goroutine 1 ["} {
		if strings.Contains(output, word) {
			t.Errorf("%s has crashed: %q in\n%s", program, word, output)
		}
	}
}
