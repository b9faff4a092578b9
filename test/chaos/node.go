//go:build linux

package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// Process timing.
const (
	readyTime   = 30 * time.Second // from start until ready
	restartWait = time.Second      // before restarting a process that exited by itself
)

// Ports of every node.
const (
	clusterPort = 7487
	clientPort  = 7488
)

// node is a cluster node on its own host.
type node struct {
	number  int
	name    string
	site    string
	program string
	place   string // mount point of the disk
	host    *host
	disk    *disk
	history *history
	log     io.Writer
	opened  int // descriptors open when first ready

	expelled atomic.Bool // currently not a member

	mu      sync.Mutex
	frozen  bool
	stopped bool     // by SIGTERM, and not started since
	proc    *process // nil before the first start
	output  []string // latest output lines, across restarts
	away    bool     // do not restart the process
	restart int      // number of automatic restarts
	stacks  int      // goroutines seen in stack dumps
}

// process is one run of faxmeshd.
type process struct {
	cmd    *exec.Cmd
	ready  chan struct{} // closed when it prints its ready line
	ended  chan struct{} // closed when it has exited and its output is read
	wanted bool          // chaos requested the exit; guarded by node.mu
}

func (p *process) hasEnded() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

func (n *node) data() string { return filepath.Join(n.place, "data") }

func (n *node) at(port int) string { return fmt.Sprintf("%s:%d", n.host.Addr, port) }

// tool runs a faxmeshd command on the node's host and waits for it.
func (n *node) tool(args ...string) error {
	ctx, cancel := context.WithTimeout(context.Background(), readyTime)
	defer cancel()
	cmd := exec.CommandContext(ctx, n.program, args...)
	var output strings.Builder
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := n.host.start(cmd); err != nil {
		return err
	}
	if err := cmd.Wait(); err != nil {
		return fmt.Errorf("faxmeshd %s at %s: %w\n%s", args[0], n.name, err, output.String())
	}
	return nil
}

// start starts the node without waiting until it is ready.
func (n *node) start(env ...string) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.away = false
	return n.startLocked(env...)
}

func (n *node) startLocked(env ...string) error {
	cmd, handOver, err := launchOn(n.disk, n.program, "run", "--data", n.data(), "--log", "json")
	if err != nil {
		return err
	}
	cmd.Env = append(append(os.Environ(),
		"GOTRACEBACK=all",
		"NCFX_HEADER_ON=0", // no header line, since pages are compared by pixel
		"NCFX_READING_ON=0",
		"NCFX_WEB_PORT=0",
		"NCFX_NODE_DRAINLIMIT=0",          // a stop cuts calls
		"NCFX_TELEPHONE_CALLOWNNUMBERS=1", // dial own numbers, so that calls are observed
	), env...)
	cmd.Env = append(cmd.Env, "FAXMESH_PDF_ON_DEMAND=1")
	if n.site != "" {
		cmd.Env = append(cmd.Env, "NCFX_STORAGE_CACHE=0") // the cache would hide copies that are at one site
	}
	out, in, err := os.Pipe()
	if err != nil {
		return err
	}
	defer in.Close()
	cmd.Stdout, cmd.Stderr = in, in
	if err := n.host.start(cmd); err != nil {
		out.Close()
		return err
	}
	if err := handOver(); err != nil {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		out.Close()
		return err
	}
	p := &process{cmd: cmd, ready: make(chan struct{}), ended: make(chan struct{})}
	n.proc, n.frozen, n.stopped = p, false, false
	go n.supervise(p, out)
	return nil
}

// supervise reads the process's output and restarts it after an unrequested exit, like a
// service manager.
func (n *node) supervise(p *process, out io.ReadCloser) {
	crash := n.read(p, out)
	out.Close()
	_ = p.cmd.Wait() // the status is read below
	n.mu.Lock()
	wanted := p.wanted
	n.mu.Unlock()
	status := p.cmd.ProcessState.ExitCode()
	n.history.add(func(h *history) {
		h.ended = append(h.ended, processExit{n.name, h.now(), wanted, status, crash})
	})
	close(p.ended)
	if wanted {
		return
	}
	time.Sleep(restartWait) // like a service manager
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.proc != p || n.away {
		return
	}
	n.restart++
	if err := n.startLocked(); err != nil {
		fmt.Fprintf(n.log, "chaos: restart %s: %v\n", n.name, err)
	}
}

const keptLines = 200

// read consumes the process's output until it exits and returns the first line of a crash,
// if any.
func (n *node) read(p *process, out io.Reader) (crash string) {
	lines := bufio.NewScanner(out)
	lines.Buffer(make([]byte, 64<<10), 4<<20)
	ready := false
	for lines.Scan() {
		text := lines.Text()
		fmt.Fprintf(n.log, "%9.3f %s\n", n.history.now().Seconds(), text)
		n.mu.Lock()
		if n.output = append(n.output, text); len(n.output) > keptLines {
			n.output = n.output[1:]
		}
		if strings.HasPrefix(text, "goroutine ") {
			n.stacks++
		}
		expected := p.wanted
		n.mu.Unlock()
		if !ready && strings.HasPrefix(text, "ready: ") {
			ready = true
			close(p.ready)
		}
		if crash == "" && !expected && isCrash(text) {
			crash = text
		}
		var l logLine
		if strings.HasPrefix(text, "{") && json.Unmarshal([]byte(text), &l) == nil {
			n.history.line(n.name, l)
		}
	}
	return crash
}

// clearOutput discards the buffered output lines.
func (n *node) clearOutput() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.output = nil
}

// hasLogged reports whether a recent output line contains words.
func (n *node) hasLogged(words string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.ContainsFunc(n.output, func(line string) bool { return strings.Contains(line, words) })
}

// isCrash reports whether line starts a crash report.
func isCrash(line string) bool {
	for _, word := range []string{"panic:", "fatal error:", "WARNING: DATA RACE", "unexpected fault address"} {
		if strings.HasPrefix(line, word) {
			return true
		}
	}
	return false
}

// kill sends SIGKILL and waits for the exit. The node stays down until start is called.
func (n *node) kill() {
	n.mu.Lock()
	n.away = true
	p := n.proc
	if p != nil {
		p.wanted = true
	}
	n.mu.Unlock()
	if p != nil {
		_ = p.cmd.Process.Kill() // it may have exited
		<-p.ended
	}
}

// signal sends a signal to the process.
func (n *node) signal(s syscall.Signal) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.proc == nil {
		return errors.New("there is no process")
	}
	n.frozen = s == syscall.SIGSTOP
	return n.proc.cmd.Process.Signal(s)
}

// stop sends SIGTERM and waits for the exit.
func (n *node) stop(within time.Duration) error {
	n.mu.Lock()
	n.away, n.stopped = true, true
	p := n.proc
	if p != nil {
		p.wanted = true
	}
	n.mu.Unlock()
	if p == nil {
		return nil
	}
	_ = p.cmd.Process.Signal(syscall.SIGTERM) // it may have exited
	select {
	case <-p.ended:
		return nil
	case <-time.After(within):
		return fmt.Errorf("%s did not exit within %v of SIGTERM", n.name, within)
	}
}

// quit sends SIGQUIT and returns the number of goroutines in the stack dump.
func (n *node) quit() (goroutines int, err error) {
	n.mu.Lock()
	n.away, n.stacks = true, 0
	p := n.proc
	p.wanted = true
	n.mu.Unlock()
	if err := p.cmd.Process.Signal(syscall.SIGQUIT); err != nil {
		return 0, err
	}
	select {
	case <-p.ended:
	case <-time.After(readyTime):
		return 0, fmt.Errorf("%s did not exit on SIGQUIT", n.name)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.stacks, nil
}

// current returns the running or most recent process.
func (n *node) current() *process {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.proc
}

// awaitReady waits until the node is ready, across restarts.
func (n *node) awaitReady(ctx context.Context) error {
	for {
		p := n.current()
		if p == nil {
			return fmt.Errorf("%s was not started", n.name)
		}
		select {
		case <-p.ready:
			select {
			case <-p.ended:
			default:
				return nil
			}
		case <-p.ended:
		case <-ctx.Done():
			return fmt.Errorf("%s is not ready: %w", n.name, ctx.Err())
		}
		select {
		case <-time.After(restartWait / 4):
		case <-ctx.Done():
			return fmt.Errorf("%s is not ready: %w", n.name, ctx.Err())
		}
	}
}

// descriptors returns the number of file descriptors that the process has open.
func (n *node) descriptors() (int, error) {
	p := n.current()
	if p == nil {
		return 0, errors.New("there is no process")
	}
	list, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", p.cmd.Process.Pid))
	return len(list), err
}
