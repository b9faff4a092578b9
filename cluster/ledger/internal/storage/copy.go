package storage

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"go.etcd.io/bbolt"
)

// Readers of the whole state can be slow, such as a node on a slow network or a tape
// backup. While a bbolt read transaction is open, its pages cannot be reused, so the file
// grows with each command. When the file outgrows its memory map, the writer waits for that
// reader and all other readers wait for the writer. Snapshots therefore copy the state to a
// temporary file at disk speed and read from the copy.

// Limits on state copies.
const (
	maxCopies    = 4                      // concurrent copies
	copyStep     = 8 << 20                // bytes written between checks for blocked writers
	copyTries    = 8                      // each retry follows a growth of the memory map by at least half
	copyMaxBlock = 100 * time.Millisecond // how long a copy may block a command
	copyMinFree  = 1 << 30                // bytes to leave free, or 5% of the disk if that is less
	copyInfix    = ".copy-"
)

var (
	errWaiting       = errors.New("the ledger snapshot was aborted because it was blocking a write to the ledger")
	errTooManyCopies = fax.Errorf(fax.Busy, "the limit of %d concurrent ledger snapshots is reached; retry later", maxCopies)
)

// Copy is a read-only, point-in-time copy of the committed records in its own file.
type Copy struct {
	source *DB
	tx     *bbolt.Tx
	once   sync.Once
}

// Copy copies the committed records while batches continue. If edit is not nil, it may change the
// copy, which then retains no former version of any record.
func (d *DB) Copy(edit func(File) error) (c *Copy, err error) {
	if d.copies.Add(1) > maxCopies {
		d.copies.Add(-1)
		return nil, errTooManyCopies
	}
	defer func() {
		if err != nil {
			d.copies.Add(-1)
		}
	}()
	if err := d.flush(); err != nil {
		return nil, err
	}
	f, err := os.CreateTemp(filepath.Dir(d.path), filepath.Base(d.path)+copyInfix+"*")
	if err != nil {
		return nil, err
	}
	for try := 1; ; try++ {
		if err = d.copyTo(f); !errors.Is(err, errWaiting) || try == copyTries {
			break
		}
		time.Sleep(copyMaxBlock) // let the blocked command run first
	}
	if err = errors.Join(err, f.Close()); err == nil && edit != nil {
		err = d.editCopy(f.Name(), edit)
	}
	if err == nil {
		c, err = d.openCopy(f.Name())
	}
	if err != nil {
		return nil, errors.Join(err, os.Remove(f.Name()))
	}
	return c, nil
}

func (d *DB) openCopy(path string) (*Copy, error) {
	db, err := openBolt(path, bbolt.Options{Timeout: lockWait, ReadOnly: true})
	if err != nil {
		return nil, explainOpen(err)
	}
	tx, err := db.Begin(false)
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return &Copy{source: d, tx: tx}, nil
}

// View runs read on the copy.
func (c *Copy) View(read func(Tx) error) error {
	return c.source.guardCopy(func() error { return read(Tx{base: c.tx}) })
}

// Verify checks every record.
func (c *Copy) Verify(ctx context.Context) error {
	return c.source.guardCopy(func() error { return c.source.verifyAll(ctx, c.tx) })
}

// Size returns the number of bytes that WriteTo writes.
func (c *Copy) Size() int64 { return c.tx.Size() }

// WriteTo writes a file that Replace accepts.
func (c *Copy) WriteTo(w io.Writer) (int64, error) { return c.tx.WriteTo(w) }

// Release deletes the copy. It is idempotent.
func (c *Copy) Release() {
	c.once.Do(func() {
		db, path := c.tx.DB(), c.tx.DB().Path()
		if err := errors.Join(c.tx.Rollback(), db.Close(), os.Remove(path)); err != nil {
			c.source.log.Warn("cannot remove a temporary copy of the ledger; the file stays until the node restarts", "err", err)
		}
		c.source.copies.Add(-1)
	})
}

// guardCopy calls access, which uses a copy. If the copy is corrupt, it also verifies the original.
func (d *DB) guardCopy(access func() error) error {
	err := durable.Intact(access)
	if errors.Is(err, durable.ErrDamaged) {
		return cmp.Or(d.Verify(), err)
	}
	return err
}

func removeCopies(path string) error {
	dir, name := filepath.Split(path)
	found, err := os.ReadDir(filepath.Clean(dir))
	for _, f := range found {
		if strings.HasPrefix(f.Name(), name+copyInfix) || strings.HasPrefix(f.Name(), name+restoreInfix) {
			err = errors.Join(err, os.Remove(filepath.Join(dir, f.Name())))
		}
	}
	return err
}

// copyTo overwrites f with the state. It aborts with errWaiting if it blocks a command.
func (d *DB) copyTo(f *os.File) error {
	if err := f.Truncate(0); err != nil {
		return err
	}
	if _, err := f.Seek(0, 0); err != nil {
		return err
	}
	d.file.RLock()
	defer d.file.RUnlock()
	if d.bolt == nil {
		return ErrClosed
	}
	return d.guard(func() error {
		return d.bolt.View(func(tx *bbolt.Tx) error {
			d.copying.Add(1)
			defer d.copying.Add(-1)
			if err := d.checkSpace(tx.Size()); err != nil {
				return err
			}
			_, err := tx.WriteTo(&copyWriter{d: d, f: f, waits: d.probe()})
			return err
		})
	})
}

// copyWriter writes a copy of the ledger in steps of copyStep bytes. After each step it
// syncs the file, so that the ledger's own fsync calls stay fast, and aborts if it is
// blocking other transactions.
type copyWriter struct {
	d     *DB
	f     *os.File
	since int // bytes written since the last step
	waits probe
}

func (s *copyWriter) Write(b []byte) (int, error) {
	if s.since += len(b); s.since >= copyStep {
		s.since = 0
		if err := s.f.Sync(); err != nil {
			return 0, err
		}
		if err := s.d.checkSpace(0); err != nil {
			return 0, err
		}
		if !s.d.file.TryRLock() { // Close or Replace is waiting
			return 0, errWaiting
		}
		s.d.file.RUnlock()
		if s.waits.late() {
			return 0, errWaiting
		}
		if s.waits.over() {
			s.waits = s.d.probe()
		}
	}
	return s.f.Write(b)
}

// probe detects a blocked writer by timing an empty read transaction, which bbolt delays
// while a writer waits to remap the file.
type probe struct {
	begun time.Time
	done  chan struct{}
}

func (d *DB) probe() probe {
	p := probe{time.Now(), make(chan struct{})}
	db := d.bolt
	go func() {
		defer close(p.done)
		_ = db.View(func(*bbolt.Tx) error { return nil }) // fails only if closed, when no writer waits
	}()
	return p
}

func (p probe) over() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

func (p probe) late() bool { return !p.over() && time.Since(p.begun) >= copyMaxBlock }

// checkSpace returns an error if writing size more bytes would leave too little free space
// for the node's other work.
func (d *DB) checkSpace(size int64) error {
	dir := filepath.Dir(d.path)
	free, total, err := d.space(dir)
	if err != nil {
		return nil // free space is unknown; a full disk will fail the write
	}
	need := uint64(size) + min(copyMinFree, total/20)
	if free >= need {
		return nil
	}
	return fax.Errorf(fax.Busy, "not enough disk space for a ledger snapshot: %s has %d MiB free and %d are needed; free some space and retry", dir, free>>20, need>>20)
}
