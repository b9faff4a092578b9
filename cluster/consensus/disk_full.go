package consensus

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/cluster/diskspace"
)

// A write rejected for lack of space leaves log and state unchanged, so the node is
// suspended instead of failed. It stops leading, voting and responding, and Raft is shut
// down because its memory may be ahead of the disk. Once there is free space, Raft restarts
// from the files. The rest of the process keeps running.
//
// A failed fsync leaves the disk contents unknown, even if the cause is a full disk, and
// always fails the node.

const (
	resumePoll  = time.Second // between checks for free space
	resumeSpace = 32 << 20    // free bytes needed to resume

	// trialFile is written to confirm free space, because statfs ignores quotas.
	trialFile = "trial"
)

// rejectedForSpace reports whether a write failed for lack of space without changing
// anything.
func rejectedForSpace(err error) bool {
	var at *fs.PathError
	return diskspace.IsFull(err) && errors.As(err, &at) && (at.Op == "write" || at.Op == "open")
}

// Resting returns the cause if the node is suspended because its disk is full, or
// ErrStalled while its disk does not respond. It returns nil if the node is active or has failed.
func (n *Node) Resting() error {
	if n.fence.err() != nil {
		return nil
	}
	if n.fence.stalled() {
		return ErrStalled
	}
	return n.fence.suspended()
}

// suspend stops Raft until the disk has free space, or the node fails or closes.
func (n *Node) suspend() {
	n.log.log.Error("the disk is full: this node is suspended and stores no cluster changes until space is freed; calls in progress continue", "dir", n.cfg.Dir, "err", n.fence.suspended())
	begun := time.Now()
	asItIs := func() error { return nil }
	n.reopen(asItIs) // stops Raft
	tick := time.NewTicker(resumePoll)
	defer tick.Stop()
	for !n.hasFreeSpace() {
		select {
		case <-tick.C:
		case <-n.fence.failed:
			return
		case <-n.life.closing:
			return
		}
	}
	n.fence.resume()
	n.reopen(asItIs)
	n.log.log.Info("the disk has free space again; this node is no longer suspended", "dir", n.cfg.Dir, "after", time.Since(begun).Round(time.Second))
}

func (n *Node) hasFreeSpace() bool {
	if free, _, err := n.cfg.space(n.cfg.Dir); err == nil && free < resumeSpace {
		return false
	}
	trial := diskspace.NewReserve(filepath.Join(n.cfg.Dir, trialFile))
	return n.disk.guard.do("test for free space", diskspace.IsFull, n.disk.guard.hooked(func() error {
		defer trial.Release()
		return trial.Hold()
	})) == nil
}

// The low-space warning requires both limits, because a twentieth of a large disk is
// plenty.
const (
	lowSpacePart  = 20      // less than 1/20 is free
	lowSpaceSize  = 4 << 30 // bytes
	spaceInterval = 30 * time.Second
)

// LongLog is the log file size, in bytes, that indicates failed compaction.
const LongLog = 1 << 30

func lowSpace(free, total uint64) bool {
	return free < lowSpaceSize && free < total/lowSpacePart
}

func fileLength(path string) (int64, error) {
	f, err := os.Stat(path)
	if err != nil {
		return 0, fmt.Errorf("cannot read the size of the Raft log: %w", err)
	}
	return f.Size(), nil
}

// LogLength returns the size of the log file in bytes.
func (n *Node) LogLength() (int64, error) { return n.cfg.length(filepath.Join(n.cfg.Dir, logFile)) }

// watchSpace logs when the disk becomes nearly full or the log too large, and when the disk
// recovers.
func (n *Node) watchSpace() {
	tick := time.NewTicker(spaceInterval)
	defer tick.Stop()
	low, long := false, false
	for {
		low, long = n.checkSpace(low), n.checkLogSize(long)
		select {
		case <-tick.C:
		case <-n.fence.failed:
			return
		case <-n.life.closing:
			return
		}
	}
}

func (n *Node) checkSpace(low bool) bool {
	switch free, total, err := n.cfg.space(n.cfg.Dir); {
	case errors.Is(err, errors.ErrUnsupported):
	case err != nil:
		n.log.log.Warn("cannot read free disk space", "dir", n.cfg.Dir, "err", err)
	case lowSpace(free, total) && !low:
		n.log.log.Error("the disk is nearly full; free some space, or this node will be suspended and accept no new work", "dir", n.cfg.Dir, "free_mib", free>>20, "total_mib", total>>20)
		return true
	case !lowSpace(free, total) && low:
		n.log.log.Info("the disk has free space again", "dir", n.cfg.Dir, "free_mib", free>>20)
		return false
	}
	return low
}

func (n *Node) checkLogSize(long bool) bool {
	switch size, err := n.LogLength(); {
	case err != nil:
		n.log.log.Warn("cannot read the size of the Raft log", "err", err)
	case size >= LongLog && !long:
		n.log.log.Error("the Raft log is too large; restart this node to compact the log, and check whether another node is lagging behind", "dir", n.cfg.Dir, "mib", size>>20)
		return true
	case size < LongLog:
		return false
	}
	return long
}
