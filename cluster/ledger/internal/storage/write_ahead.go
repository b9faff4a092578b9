package storage

import (
	"errors"
	"fmt"
	"io/fs"

	"go.etcd.io/bbolt"

	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/internal/wal"
)

// A bbolt transaction rewrites several pages for each bucket that it touches, and syncs twice.
// A running node therefore appends the writes of a batch to a write-ahead log, and keeps them in
// a memtable until a flush stores many batches in one transaction.
//
// Replaying the Raft log instead would not save the sync: that log does not say which of its
// entries are committed, and a node that restarts without a leader must show what it showed before.
//
// A flush takes two transactions. The first stores the memtable in the background, while later
// batches still go to the log. The second stores those few batches, and only it delays a command.
//
// The log's records apply to the positions of the file before and after the first transaction. Any
// other that advances the file, also one of an older release, thus invalidates them atomically.

// WALSuffix is appended to the path of a database to name its write-ahead log.
const WALSuffix = ".wal"

// walBase names the state at p for the write-ahead log.
func (p Position) walBase() []byte { return append(encodeNumber(p.Index), p.Chain[:]...) }

// openWAL opens the write-ahead log for the file as tx sees it. It returns the state that includes
// the log's writes.
func (d *DB) openWAL(tx *bbolt.Tx) (st Tx, err error) {
	st.base = tx
	p, err := st.Position()
	if err != nil {
		return st, err
	}
	log, records, err := wal.Open(d.path+WALSuffix, p.walBase())
	if err != nil {
		return st, err
	}
	d.wal = log
	if len(records) > 0 {
		st.recent = st.recent.edit()
	}
	for _, record := range records {
		if err := st.recent.replay(record); err != nil {
			return st, errors.Join(fmt.Errorf("%s: %w", d.path+WALSuffix, err), log.Close())
		}
	}
	return st, nil
}

// commit makes m, the memtable after a batch that ends at p, durable and then visible. If direct
// is set, it writes the file. The caller holds d.applying and d.file.
func (d *DB) commit(m *memtable, p Position, direct bool) error {
	size := d.wal.Size() + int64(len(m.record))
	if direct || size > 2*d.walLimit || d.background != nil && !d.background.running() {
		return d.writeFile(m, p)
	}
	if err := d.writeDisk(func() error { return d.wal.Append(m.record) }); rejectedForSpace(err) {
		return d.writeFile(m, p) // the file may still have free pages
	} else if err != nil {
		return err
	}
	m.record = nil
	d.recent.Store(m)
	if size > d.walLimit {
		d.startFlush(m, p)
	}
	return nil
}

// backgroundFlush is the first transaction of a flush.
type backgroundFlush struct {
	version uint32 // of the memtable that it stores
	done    chan struct{}
	err     error // set before done is closed
}

// running reports whether the transaction has yet to end. f may be nil.
func (f *backgroundFlush) running() bool {
	if f == nil {
		return false
	}
	select {
	case <-f.done:
		return false
	default:
		return true
	}
}

// startFlush starts to store m, the current memtable, which ends at p, unless a flush has started
// already. The caller holds d.applying and d.file.
func (d *DB) startFlush(m *memtable, p Position) {
	if d.background != nil || d.writeErr != nil {
		return
	}
	f := &backgroundFlush{version: m.version, done: make(chan struct{})}
	d.background = f
	d.wal.Mark(p.walBase())
	go func() {
		defer close(f.done)
		f.err = d.update(func(tx *bbolt.Tx) error { return m.writeTo(tx, 0) })
	}()
}

// awaitFlush waits for the background transaction, if any, and returns the version of the memtable
// that is in the file, or 0. If the transaction has failed, the next write repeats it or fails too.
func (d *DB) awaitFlush() (version uint32) {
	f := d.background
	if f == nil {
		return 0
	}
	<-f.done
	if d.writeDisk(func() error { return f.err }) != nil {
		d.background = nil
		return 0
	}
	return f.version
}

// writeFile stores m, which ends at p, in the file, and empties the memtable and the write-ahead log.
func (d *DB) writeFile(m *memtable, p Position) error {
	if stored := d.awaitFlush(); stored < m.version {
		write := func(tx *bbolt.Tx) error { return m.writeTo(tx, stored) }
		if err := d.writeDisk(func() error { return d.update(write) }); err != nil {
			return err
		}
	}
	d.background = nil
	d.recent.Store(nil)
	if err := d.wal.Reset(p.walBase()); err != nil { // the records are invalid already
		d.log.Warn("cannot truncate the ledger's write-ahead log", "err", err)
	}
	return nil
}

// writeDisk calls write unless an earlier one has failed. No write may follow a failed fsync,
// because the kernel may treat the lost pages as written.
func (d *DB) writeDisk(write func() error) error {
	if d.writeErr != nil {
		return d.writeErr
	}
	err := write()
	if !rejectedForSpace(err) {
		d.writeErr = err
	}
	return err
}

// rejectedForSpace reports whether a write failed for lack of space, and may be retried.
func rejectedForSpace(err error) bool {
	var at *fs.PathError
	return diskspace.IsFull(err) && errors.As(err, &at) && (at.Op == "write" || at.Op == "open")
}

// flush stores all applied entries in the file.
func (d *DB) flush() error {
	if d.recent.Load() == nil {
		return nil
	}
	d.prepareFlush()
	d.applying.Lock()
	defer d.applying.Unlock()
	d.file.RLock()
	defer d.file.RUnlock()
	return d.flushLocked()
}

// prepareFlush runs the first transaction of a flush, so that flushLocked holds its locks briefly.
func (d *DB) prepareFlush() {
	d.applying.Lock()
	d.file.RLock()
	if m := d.recent.Load(); m != nil && d.bolt != nil {
		d.startFlush(m, d.position)
	}
	f := d.background
	d.file.RUnlock()
	d.applying.Unlock()
	if f != nil {
		<-f.done
	}
}

// flushLocked is flush for a caller that holds d.applying and d.file, or d.file exclusively.
func (d *DB) flushLocked() error {
	m := d.recent.Load()
	if m == nil || d.bolt == nil {
		return nil
	}
	return d.writeFile(m, d.position)
}

// readCommitted runs read on a consistent view of the file and the memtable. The caller holds d.file.
func (d *DB) readCommitted(read func(Tx) error) error {
	if d.bolt == nil {
		return ErrClosed
	}
	recent := d.recent.Load()
	return d.guard(func() error {
		return d.bolt.View(func(tx *bbolt.Tx) error {
			if recent != nil && recent.isIn(tx) { // flushed meanwhile, perhaps with later writes
				recent = nil
			}
			return read(Tx{base: tx, recent: recent})
		})
	})
}

// closeFile closes the file and its write-ahead log. The caller holds d.file exclusively.
func (d *DB) closeFile() error {
	d.awaitFlush()
	db := d.bolt
	d.bolt, d.background = nil, nil
	return errors.Join(d.wal.Close(), db.Close())
}

// update runs a write transaction on the file.
func (d *DB) update(change func(*bbolt.Tx) error) error {
	return d.guard(func() error {
		return counted(d.bolt, func(tx *bbolt.Tx) error {
			d.setFreelistSync()
			return change(tx)
		})
	})
}

// Sync stores all batches in the file, and returns their position. On a full disk they stay in the
// write-ahead log.
func (d *DB) Sync() (_ Position, err error) {
	d.prepareFlush()
	d.applying.Lock()
	defer d.applying.Unlock()
	d.file.RLock()
	defer d.file.RUnlock()
	if d.bolt == nil {
		return Position{}, ErrClosed
	}
	if err = d.flushLocked(); err == nil || rejectedForSpace(err) {
		err = d.bolt.Sync()
	}
	if err != nil {
		return Position{}, fmt.Errorf("sync ledger: %w", err)
	}
	return d.position, nil
}
