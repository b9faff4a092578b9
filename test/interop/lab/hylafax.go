package lab

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// HylaFAX's paths on Debian, and timeouts.
const (
	hylaConfig   = "/etc/hylafax"
	hylaSpool    = "/var/spool/hylafax"
	hylaBin      = "/usr/lib/hylafax/bin"
	hylaOwner    = "uucp"
	daemonTime   = 2 * time.Minute // until the daemons are ready
	pollInterval = 100 * time.Millisecond
)

// HylaFAX runs the real HylaFAX daemons with private directories and a private port,
// without affecting other instances on the machine.
type HylaFAX struct {
	Address string // of hfaxd, which speaks FTP with job commands

	submitting sync.Mutex // concurrent faxmodem and sendfax calls race inside HylaFAX

	mu      sync.Mutex
	spool   spool
	daemons []*program
	links   []string // device names
}

// MissingHylaFAX returns the reason why HylaFAX cannot be started on this machine, or nil.
func MissingHylaFAX() error {
	if os.Geteuid() != 0 {
		return errors.New("mounting private directories for HylaFAX requires root")
	}
	for _, name := range []string{"/usr/sbin/faxq", "/usr/sbin/hfaxd", "/usr/sbin/faxgetty", hylaBin + "/faxsend", "/usr/bin/sendfax"} {
		if _, err := os.Stat(name); err != nil {
			return fmt.Errorf("install hylafax-server and hylafax-client: %w", err)
		}
	}
	if output, err := exec.Command("unshare", "--mount", "true").CombinedOutput(); err != nil {
		return fmt.Errorf("cannot create a mount namespace for HylaFAX: %w: %s", err, oneLine(string(output)))
	}
	return nil
}

// StartHylaFAX starts HylaFAX's daemons, which keep their files in dir. Close stops them.
func StartHylaFAX(ctx context.Context, dir string) (_ *HylaFAX, err error) {
	if err := MissingHylaFAX(); err != nil {
		return nil, err
	}
	h := &HylaFAX{spool: spool(filepath.Join(dir, "hylafax"))}
	defer func() {
		if err != nil {
			h.Close()
		}
	}()
	if err := h.spool.fill(); err != nil {
		return nil, fmt.Errorf("set HylaFAX up: %w", err)
	}
	port, err := freePort()
	if err != nil {
		return nil, err
	}
	h.Address = "127.0.0.1:" + port
	for _, command := range [][]string{{"/usr/sbin/faxq", "-D"}, {"/usr/sbin/hfaxd", "-d", "-l", "127.0.0.1", "-i", port}} {
		p, err := h.spool.start(command...)
		if err != nil {
			return nil, err
		}
		h.daemons = append(h.daemons, p)
	}
	ctx, cancel := context.WithTimeout(ctx, daemonTime)
	defer cancel()
	err = until(ctx, "hfaxd and faxq listen", func() (bool, error) {
		c, err := net.DialTimeout("tcp", h.Address, time.Second)
		if err == nil {
			c.Close()
		}
		return err == nil && h.SchedulerListens(), nil
	})
	return h, err
}

// PIDs returns the process IDs of the daemons.
func (h *HylaFAX) PIDs() (pids []int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, p := range h.daemons {
		pids = append(pids, p.cmd.Process.Pid)
	}
	return pids
}

// SchedulerListens reports whether faxq has opened its FIFO. Until then, clients fail. That the FIFO
// has a reader is no proof, because a child of a killed faxq may still have it open.
func (h *HylaFAX) SchedulerListens() bool {
	fifo, err := os.Stat(h.spool.path("FIFO"))
	if err != nil {
		return false
	}
	descriptors, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", h.daemons[0].cmd.Process.Pid)) // the pattern is valid
	return slices.ContainsFunc(descriptors, func(name string) bool {
		file, err := os.Stat(name)
		return err == nil && os.SameFile(file, fifo)
	})
}

// freePort returns a currently unused TCP port for hfaxd. It is below the range of ephemeral
// ports, because hfaxd also binds the next lower port for data, and fails while a client has it.
func freePort() (port string, err error) {
	for range 100 {
		port = strconv.Itoa(20_000 + 2*rand.IntN(5000))
		var l net.Listener
		if l, err = net.Listen("tcp", net.JoinHostPort("127.0.0.1", port)); err == nil {
			return port, l.Close()
		}
	}
	return "", err
}

// Close stops the daemons. It is idempotent.
func (h *HylaFAX) Close() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	for i := len(h.daemons) - 1; i >= 0; i-- {
		p := h.daemons[i]
		sending := children(p.cmd.Process.Pid)
		p.stop()
		for _, pid := range sending {
			if child, err := os.FindProcess(pid); err == nil {
				child.Kill()
			}
		}
	}
	h.daemons = nil
	var errs []error
	for _, name := range h.links {
		errs = append(errs, os.Remove(name))
	}
	h.links = nil
	return errors.Join(errs...)
}

// children returns the child processes of pid.
func children(pid int) []int {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/children", pid, pid))
	if err != nil {
		return nil
	}
	var pids []int
	for _, word := range strings.Fields(string(text)) {
		if n, err := strconv.Atoi(word); err == nil {
			pids = append(pids, n)
		}
	}
	return pids
}

// until polls is until it returns true or an error.
func until(ctx context.Context, what string, is func() (bool, error)) error {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		if ok, err := is(); ok || err != nil {
			return err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return fmt.Errorf("waited until %s: %w", what, ctx.Err())
		}
	}
}

// run runs a HylaFAX command and returns its output.
func run(ctx context.Context, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Env = append(os.Environ(), "FAXUSER=root")
	var output bytes.Buffer
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("%s: %w: %s", name, err, oneLine(output.String()))
	}
	return output.String(), nil
}
