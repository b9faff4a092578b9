package consensus

import (
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster/internal/delay"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// logStore is Raft's persistent state: the log, the term and the vote.
type logStore interface {
	raft.LogStore
	raft.StableStore
	// SetAll stores several stable-store values atomically.
	SetAll(values map[string][]byte) error
	// Wipe is freepages.Wipe for the store's file. No other call may be in progress.
	Wipe(from int) (next int, err error)
	io.Closer
}

// disk wraps a logStore with a guard. After one operation fails, no further operation
// reaches the file.
type disk struct {
	store     logStore
	file      sync.RWMutex // held shared by each call of store, and exclusively by wipe
	guard     *guard
	growth    *growth
	transfers *transfers
	ballot    ballot
	writes    delay.Window // durations of writes
	onWrite   func(took time.Duration)
	term      atomic.Uint64 // the persisted term, as last read or written
}

func newDisk(store logStore, guard *guard) *disk {
	g := newGrowth()
	return &disk{store: store, guard: guard, onWrite: func(time.Duration) {}, growth: g, ballot: ballot{mu: make(gate, 1)}, transfers: newTransfers(g.written)}
}

func notFound(err error) bool {
	return errors.Is(err, raft.ErrLogNotFound) || errors.Is(err, raftboltdb.ErrKeyNotFound)
}

// read runs the function call, a disk read, with d.guard's timeout and failure handling. The
// function should return its result instead of assigning to the caller's variables, because a hung
// read may still finish after the node has closed.
func read[T any](d *disk, op string, call func() (T, error)) (T, error) {
	var value, none T
	err := d.guard.do(op, notFound, func() (err error) {
		d.file.RLock()
		defer d.file.RUnlock()
		value, err = call()
		return err
	})
	if err != nil {
		return none, err
	}
	return value, nil
}

// write runs and times a disk write.
func (d *disk) write(op string, call func() error) error {
	start := time.Now()
	err := d.guard.write(op, func() error {
		d.file.RLock()
		defer d.file.RUnlock()
		return call()
	})
	if err == nil {
		d.writes.Add(start, time.Now())
		d.onWrite(time.Since(start))
	}
	return err
}

func (d *disk) FirstIndex() (uint64, error) {
	return read(d, "cannot read the first index of the Raft log", d.store.FirstIndex)
}

func (d *disk) LastIndex() (uint64, error) {
	return read(d, "cannot read the last index of the Raft log", d.store.LastIndex)
}

func (d *disk) GetLog(index uint64, entry *raft.Log) error {
	got, err := read(d, "read log", func() (e raft.Log, err error) {
		err = d.store.GetLog(index, &e)
		return e, err
	})
	if err == nil {
		*entry = got
	}
	return err
}

func (d *disk) StoreLog(entry *raft.Log) error { return d.StoreLogs([]*raft.Log{entry}) }

func (d *disk) StoreLogs(entries []*raft.Log) error {
	err := d.write("write log", func() error { return d.store.StoreLogs(entries) })
	if err == nil {
		d.growth.stored(entries)
	}
	return err
}

// deleteBatch is the number of entries deleted per write, so that each write finishes
// within the guard's timeout.
const deleteBatch = 512

// DeleteRange deletes a prefix or suffix of the log, never leaving a gap. Entries that a
// snapshot transfer still needs are kept until the next compaction.
func (d *disk) DeleteRange(first, last uint64) error {
	end, err := d.LastIndex()
	if err != nil {
		return err
	}
	if last >= end {
		for last >= first+deleteBatch {
			if err := d.delete(last-deleteBatch+1, last); err != nil {
				return err
			}
			last -= deleteBatch
		}
		return d.delete(first, last)
	}
	if from, needed := d.transfers.first(); needed && last >= from {
		if first >= from {
			return nil
		}
		last = from - 1
	}
	for ; last >= first+deleteBatch; first += deleteBatch {
		if err := d.delete(first, first+deleteBatch-1); err != nil {
			return err
		}
	}
	return d.delete(first, last)
}

func (d *disk) delete(first, last uint64) error {
	return d.write("truncate log", func() error { return d.store.DeleteRange(first, last) })
}

// wipe overwrites some free pages; see freepages.Wipe. A failure loses nothing, so it does not
// disconnect the node.
func (d *disk) wipe(from int) (next int, err error) {
	if err := d.guard.fence.err(); err != nil {
		return 0, err
	}
	d.file.Lock()
	defer d.file.Unlock()
	return d.store.Wipe(from)
}

// Close closes the store, unless a disk operation is hanging: closing would hang too.
func (d *disk) Close() error {
	if d.guard.abandoned.Load() > 0 {
		return errors.New("cannot close the Raft log: the disk is not responding")
	}
	return d.store.Close()
}
