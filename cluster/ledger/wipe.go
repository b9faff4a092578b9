package ledger

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/bbolt"

	"github.com/faxmesh/faxmesh/cluster/internal/freepages"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

const (
	wipeRest     = 5 * time.Millisecond // between the steps of Wipe, in which commands and readers run
	wipePatience = 20                   // attempts at a step before it waits for the readers
)

// Wipe overwrites the free pages of the ledger's file, and empties its write-ahead log. Both hold
// former versions of records.
func (l *Ledger) Wipe(ctx context.Context) error {
	l.prepareFlush()
	for page, attempts := 0, 0; ; {
		next, busy, err := l.wipeStep(page, attempts >= wipePatience)
		switch {
		case err != nil:
			return fmt.Errorf("cannot overwrite the free pages of the ledger file: %w", err)
		case busy:
			attempts++
		case next == 0:
			return nil
		default:
			page, attempts = next, 0
		}
		if err := pause.For(ctx, wipeRest); err != nil {
			return err
		}
	}
}

// wipeStep calls freepages.Wipe unless a reader is active. Waiting for that reader blocks all
// others, so it waits only if insist is set, and never for a state copy, which would be aborted.
func (l *Ledger) wipeStep(page int, insist bool) (next int, busy bool, err error) {
	l.applying.Lock()
	defer l.applying.Unlock()
	if !l.file.TryLock() {
		if !insist || l.copying.Load() > 0 {
			return 0, true, nil
		}
		l.file.Lock()
	}
	defer l.file.Unlock()
	if l.db == nil {
		return 0, false, ErrClosed
	}
	if l.db.Stats().OpenTxN > 0 || l.background.running() { // a Scratch and a flush do not hold the lock
		return 0, true, nil
	}
	if page == 0 {
		if err := l.flushLocked(); err != nil {
			return 0, false, err
		}
	}
	err = l.guard(func() (err error) {
		next, err = freepages.Wipe(l.db, page)
		return err
	})
	return next, false, err
}

// BackupSnapshot is like Snapshot, but the copy has no text of deleted faxes, even if the cluster
// has not erased it yet. The state may thus differ from that of the nodes, and must not be
// installed in a running cluster.
func (l *Ledger) BackupSnapshot() (*Snapshot, error) { return l.snapshot(l.cleanCopy) }

// cleanCopy erases the traces of deleted faxes in the state copy at path, and wipes its free pages.
func (l *Ledger) cleanCopy(path string) error {
	return l.guardCopy(func() error {
		db, err := openFile(path)
		if err != nil {
			return err
		}
		defer db.Close() // the copy is temporary and need not be durable
		db.NoSync = true
		if err := eraseAll(db); err != nil {
			return err
		}
		page, err := freepages.Wipe(db, 0)
		for page != 0 && err == nil {
			page, err = freepages.Wipe(db, page)
		}
		return err
	})
}

func eraseAll(db *bbolt.DB) error {
	var deleted bool
	view := func(read func(state) error) error {
		return db.View(func(tx *bbolt.Tx) error { return read(state{base: tx}) })
	}
	if err := view(func(st state) error { deleted = hasTombstones(st); return nil }); err != nil || !deleted {
		return err
	}
	for c, err := range tracesIn(view, tracedBuckets) {
		if err == nil && len(c.Records) > 0 {
			err = db.Update(func(tx *bbolt.Tx) error {
				d := newDraft(state{base: tx}, 0)
				_, err := c.apply(d)
				return errors.Join(err, d.commit())
			})
		}
		if err != nil {
			return err
		}
	}
	return nil
}
