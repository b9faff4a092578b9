//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// Durations of disk faults.
const (
	fullTime  = 8 * time.Second
	hangShort = 5 * time.Second
)

// diskFaults returns the faults of rows 6 to 10.
func diskFaults() []fault {
	return []fault{
		{6, "disk-full-leader", 1, func(ctx context.Context, s *injector) (string, error) { return s.fill(s.leads()) }},
		{6, "disk-full-one", 1, func(ctx context.Context, s *injector) (string, error) { return s.fill(s.any()) }},
		{6, "disk-full-all", 1, func(ctx context.Context, s *injector) (string, error) { return s.fill(s.nodes...) }},
		{7, "disk-hangs-leader", 2, func(ctx context.Context, s *injector) (string, error) { return s.hang(s.leads()) }},
		{7, "disk-hangs-one", 1, func(ctx context.Context, s *injector) (string, error) { return s.hang(s.any()) }},
		{8, "flush-fails", 2, flushFails},
		{9, "power-one", 3, func(ctx context.Context, s *injector) (string, error) { return s.power(s.any()) }},
		{9, "power-leader", 2, func(ctx context.Context, s *injector) (string, error) { return s.power(s.leads()) }},
		{9, "power-all", 3, func(ctx context.Context, s *injector) (string, error) { return s.power(s.nodes...) }},
		{9, "power-caller", 3, powerCaller},
		{10, "corrupt", 2, corrupt},
		{10, "corrupt-ledger", 1, func(ctx context.Context, s *injector) (string, error) { return s.corruptDB(ctx, ledgerFile) }},
		{10, "corrupt-log", 1, func(ctx context.Context, s *injector) (string, error) { return s.corruptDB(ctx, "raft", "raft.db") }},
	}
}

// fill fills the disks of nodes for a while. The processes must survive, because exiting
// would drop their calls.
func (s *injector) fill(nodes ...*node) (string, error) {
	living := map[*node]*process{}
	for _, n := range nodes {
		if p := n.current(); p != nil && !p.hasEnded() {
			living[n] = p
		}
		if err := ballast(n); err != nil {
			return n.name, err
		}
	}
	time.Sleep(s.between(time.Second, fullTime)) // duration of the fault
	var errs []error
	for _, n := range nodes {
		if p := living[n]; p != nil && p.hasEnded() {
			errs = append(errs, fmt.Errorf("%s exited because its disk was full, dropping its calls", n.name))
		}
		errs = append(errs, os.Remove(n.ballast()))
	}
	return names(nodes), errors.Join(errs...)
}

// ballast fills the node's disk to the last byte.
func ballast(n *node) error {
	f, err := os.Create(n.ballast())
	if err != nil {
		return err
	}
	defer f.Close()
	for size := 1 << 20; size > 0; {
		if _, err := f.Write(make([]byte, size)); errors.Is(err, syscall.ENOSPC) {
			size /= 2
		} else if err != nil {
			return err
		}
	}
	return nil
}

// hang blocks the node's flushes for a while.
func (s *injector) hang(n *node) (string, error) {
	n.disk.setHang(true)
	lasted := s.between(500*time.Millisecond, min(hangShort, s.hangs))
	if s.rng.IntN(4) == 0 {
		lasted = s.between(s.hangs*3/4, s.hangs)
	}
	time.Sleep(lasted)
	n.disk.setHang(false)
	return fmt.Sprintf("%s for %v", n.name, lasted.Round(time.Millisecond)), nil
}

// flushFails makes a node's flushes fail, as with a bad sector. Unflushed data is lost at
// the restart, because the kernel drops it.
func flushFails(_ context.Context, s *injector) (string, error) {
	n := s.any()
	n.disk.setFail(syscall.EIO)
	time.Sleep(s.between(300*time.Millisecond, 3*time.Second))
	n.kill()
	n.disk.setFail(0)
	lost, err := n.disk.loseUnflushed(s.fork())
	return fmt.Sprintf("%s, %d files lost writes", n.name, lost), errors.Join(err, n.start())
}

// power simulates a power failure on nodes.
func (s *injector) power(nodes ...*node) (string, error) {
	for _, n := range nodes {
		if err := n.signal(syscall.SIGSTOP); err != nil { // stop all at the same moment
			return n.name, err
		}
	}
	var errs []error
	lost := 0
	for _, n := range nodes {
		n.kill()
		files, err := n.disk.loseUnflushed(s.fork())
		lost += files
		errs = append(errs, err)
	}
	time.Sleep(s.between(0, deadMost)) // duration of the power failure
	for _, n := range nodes {
		errs = append(errs, n.start())
	}
	return fmt.Sprintf("%s, %d files lost writes", names(nodes), lost), errors.Join(errs...)
}

// powerCaller simulates a power failure on a node during a call.
func powerCaller(_ context.Context, s *injector) (string, error) {
	n, line, ok := s.caller()
	if !ok {
		return "no call in progress", nil
	}
	s.letCallRun()
	what, err := s.power(n)
	return what + " with line " + line, err
}

// corrupt damages a random file of a stopped node. The node must either refuse to start or
// repair the file from its peers, and the final checks must pass. If it refuses, the
// original file is restored.
func corrupt(ctx context.Context, s *injector) (string, error) {
	n := s.any()
	n.kill()
	path, old, err := s.damage(n)
	if err != nil {
		return n.name, err
	}
	what, _ := filepath.Rel(n.data(), path)
	if err := n.start(); err != nil {
		return what, err
	}
	serving, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	verdict := "node started"
	if err := n.awaitReady(serving); err != nil {
		verdict = "node refused to start"
		n.kill()
		if err := os.WriteFile(path, old, 0o600); err != nil {
			return what, err
		}
		if err := n.disk.markFlushed(); err != nil {
			return what, err
		}
		if err := n.start(); err != nil {
			return what, err
		}
	}
	return fmt.Sprintf("%s of %s: %s", what, n.name, verdict), nil
}

// corruptDB damages every page of a stopped node's ledger or log, except the meta pages.
// The node must detect the damage and recover from its peers with nothing but restarts.
func (s *injector) corruptDB(ctx context.Context, file ...string) (string, error) {
	n := s.any()
	what := fmt.Sprintf("%s of %s", file[len(file)-1], n.name)
	if err := s.corruptAndRestart(n, file...); err != nil {
		return what, err
	}
	return what + ": repaired", s.awaitRepair(ctx, n, file[0])
}

// corruptAndRestart kills a node, damages one of its files and starts it.
func (s *injector) corruptAndRestart(n *node, file ...string) error {
	n.kill()
	path := filepath.Join(append([]string{n.data(), "cluster"}, file...)...)
	bad, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	span := pageSize
	if len(bad) <= 64*pageSize { // so few pages are in use that all damage could miss their data
		span = sectorSize
	}
	for page := 2 * pageSize; page+pageSize <= len(bad); page += pageSize {
		at := page + s.rng.IntN(span-16)
		for i := range 16 {
			bad[at+i] ^= 0x55
		}
	}
	return errors.Join(os.RemoveAll(n.quarantinePath(file[0])), os.WriteFile(path, bad, 0o600), n.disk.markFlushed(), n.start())
}

// quarantinePath returns the path to which a node moves a damaged file.
func (n *node) quarantinePath(name string) string {
	return filepath.Join(n.data(), "cluster", "damaged", name)
}

// awaitRepair waits until a node has detected and repaired the damage done by
// corruptAndRestart.
func (s *injector) awaitRepair(ctx context.Context, n *node, name string) error {
	healing, cancel := context.WithTimeout(ctx, recoverTime)
	defer cancel()
	lost := filepath.Join(n.data(), "cluster", "raft", "lost") // exists while the node may not vote; no other log may be damaged until it is gone
	for {
		if exists(n.quarantinePath(name)) && !exists(lost) {
			return errors.Join(n.awaitReady(healing), s.settled(healing, without(s.nodes, n)[0], s.nodes))
		}
		select {
		case <-time.After(restartWait / 4):
		case <-healing.Done():
			return errors.New("the damage was not detected or not repaired")
		}
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// damage flips bits in a random file of the node, or truncates it.
func (s *injector) damage(n *node) (path string, old []byte, err error) {
	var files []string
	err = filepath.WalkDir(n.data(), func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			if info, err := e.Info(); err == nil && info.Size() > 64 {
				files = append(files, path)
			}
		}
		return err
	})
	if err != nil || len(files) == 0 {
		return "", nil, errors.Join(err, errors.New("the node has no files"))
	}
	path = files[s.rng.IntN(len(files))]
	if old, err = os.ReadFile(path); err != nil {
		return path, nil, err
	}
	bad := append([]byte(nil), old...)
	if s.rng.IntN(3) == 0 {
		bad = bad[:s.rng.IntN(len(bad))]
	} else {
		for range 1 + s.rng.IntN(8) {
			bad[s.rng.IntN(len(bad))] ^= 1 << s.rng.IntN(8)
		}
	}
	if err := os.WriteFile(path, bad, 0o600); err != nil {
		return path, old, err
	}
	return path, old, n.disk.markFlushed()
}
