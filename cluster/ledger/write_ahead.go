package ledger

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"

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

// WALSuffix is appended to a ledger's path to name its write-ahead log. The log exists only while
// a node runs and after a crash, and must be copied with the ledger.
const WALSuffix = ".wal"

// maxWAL is the size of the write-ahead log, in bytes, at which a flush starts. At twice
// that size, commands wait for it.
const maxWAL = 2 << 20

// OpenBuffered is like Open, but defers writing the file, which makes small batches much cheaper.
// They are as durable and as visible as with Open.
func OpenBuffered(path string, log *slog.Logger) (*Ledger, error) {
	l, err := Open(path, log)
	if err == nil {
		l.walLimit = maxWAL
	}
	return l, err
}

// walBase names the state at p for the write-ahead log.
func (p position) walBase() []byte { return append([]byte(number64(p.applied)), p.chain[:]...) }

// openWAL opens the write-ahead log for the file as tx sees it. It returns the state that includes
// the log's writes.
func (l *Ledger) openWAL(tx *bbolt.Tx) (st state, err error) {
	st.base = tx
	p, err := st.position()
	if err != nil {
		return st, err
	}
	log, records, err := wal.Open(l.path+WALSuffix, p.walBase())
	if err != nil {
		return st, err
	}
	if l.wal = log; len(records) > 0 {
		st.recent = st.recent.edit()
	}
	for _, record := range records {
		if err := st.recent.replay(record); err != nil {
			return st, errors.Join(fmt.Errorf("%s: %w", l.path+WALSuffix, err), log.Close())
		}
	}
	return st, nil
}

// commit makes m, the memtable after a batch that ends at p, durable and then visible. If direct
// is set, it writes the file. The caller holds l.applying and l.file.
func (l *Ledger) commit(m *memtable, p position, direct bool) error {
	size := l.wal.Size() + int64(len(m.record))
	if direct || size > 2*l.walLimit || l.background != nil && !l.background.running() {
		return l.writeFile(m, p)
	}
	if err := l.writeDisk(func() error { return l.wal.Append(m.record) }); rejectedForSpace(err) {
		return l.writeFile(m, p) // the file may still have free pages
	} else if err != nil {
		return err
	}
	m.record = nil
	l.recent.Store(m)
	if size > l.walLimit {
		l.startFlush(m, p)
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
// already. The caller holds l.applying and l.file.
func (l *Ledger) startFlush(m *memtable, p position) {
	if l.background != nil || l.writeErr != nil {
		return
	}
	f := &backgroundFlush{version: m.version, done: make(chan struct{})}
	l.background = f
	l.wal.Mark(p.walBase())
	go func() {
		defer close(f.done)
		f.err = l.update(func(tx *bbolt.Tx) error { return m.writeTo(tx, 0) })
	}()
}

// awaitFlush waits for the background transaction, if any, and returns the version of the memtable
// that is in the file, or 0. If the transaction has failed, the next write repeats it or fails too.
func (l *Ledger) awaitFlush() (version uint32) {
	f := l.background
	if f == nil {
		return 0
	}
	<-f.done
	if l.writeDisk(func() error { return f.err }) != nil {
		l.background = nil
		return 0
	}
	return f.version
}

// writeFile stores m, which ends at p, in the file, and empties the memtable and the write-ahead log.
func (l *Ledger) writeFile(m *memtable, p position) error {
	if stored := l.awaitFlush(); stored < m.version {
		write := func(tx *bbolt.Tx) error { return m.writeTo(tx, stored) }
		if err := l.writeDisk(func() error { return l.update(write) }); err != nil {
			return err
		}
	}
	l.background = nil
	l.recent.Store(nil)
	if err := l.wal.Reset(p.walBase()); err != nil { // the records are invalid already
		l.log.Warn("cannot truncate the ledger's write-ahead log", "err", err)
	}
	return nil
}

// writeDisk calls write unless an earlier one has failed. No write may follow a failed fsync,
// because the kernel may treat the lost pages as written.
func (l *Ledger) writeDisk(write func() error) error {
	if l.writeErr != nil {
		return l.writeErr
	}
	err := write()
	if !rejectedForSpace(err) {
		l.writeErr = err
	}
	return err
}

// rejectedForSpace reports whether a write failed for lack of space, and may be retried.
func rejectedForSpace(err error) bool {
	var at *fs.PathError
	return diskspace.IsFull(err) && errors.As(err, &at) && (at.Op == "write" || at.Op == "open")
}

// flush stores all applied entries in the file.
func (l *Ledger) flush() error {
	if l.recent.Load() == nil {
		return nil
	}
	l.prepareFlush()
	l.applying.Lock()
	defer l.applying.Unlock()
	l.file.RLock()
	defer l.file.RUnlock()
	return l.flushLocked()
}

// prepareFlush runs the first transaction of a flush, so that flushLocked holds its locks briefly.
func (l *Ledger) prepareFlush() {
	l.applying.Lock()
	l.file.RLock()
	if m := l.recent.Load(); m != nil && l.db != nil {
		l.startFlush(m, l.appliedPosition())
	}
	f := l.background
	l.file.RUnlock()
	l.applying.Unlock()
	if f != nil {
		<-f.done
	}
}

func (l *Ledger) appliedPosition() (p position) {
	p.applied, p.chain = l.Applied()
	return p
}

// flushLocked is flush for a caller that holds l.applying and l.file, or l.file exclusively.
func (l *Ledger) flushLocked() error {
	m := l.recent.Load()
	if m == nil || l.db == nil {
		return nil
	}
	return l.writeFile(m, l.appliedPosition())
}

// readCommitted runs read on a consistent view of the file and the memtable. The caller holds l.file.
func (l *Ledger) readCommitted(read func(state) error) error {
	if l.db == nil {
		return ErrClosed
	}
	recent := l.recent.Load()
	return l.guard(func() error {
		return l.db.View(func(tx *bbolt.Tx) error {
			if recent != nil && recent.isIn(tx) { // flushed meanwhile, perhaps with later writes
				recent = nil
			}
			return read(state{base: tx, recent: recent})
		})
	})
}

// closeFile closes the file and its write-ahead log. The caller holds l.file exclusively.
func (l *Ledger) closeFile() error {
	l.awaitFlush()
	db := l.db
	l.db, l.background = nil, nil
	return errors.Join(l.wal.Close(), db.Close())
}
