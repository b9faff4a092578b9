package storage

import (
	"context"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/cluster/internal/freepages"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

const (
	wipeRest     = 5 * time.Millisecond // between the steps of Wipe, in which commands and readers run
	wipePatience = 20                   // attempts at a step before it waits for the readers
)

// Wipe overwrites the free pages of the ledger's file, and empties its write-ahead log. Both hold
// former versions of records.
func (d *DB) Wipe(ctx context.Context) error {
	d.prepareFlush()
	for page, attempts := 0, 0; ; {
		next, busy, err := d.wipeStep(page, attempts >= wipePatience)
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
func (d *DB) wipeStep(page int, insist bool) (next int, busy bool, err error) {
	d.applying.Lock()
	defer d.applying.Unlock()
	if !d.file.TryLock() {
		if !insist || d.copying.Load() > 0 {
			return 0, true, nil
		}
		d.file.Lock()
	}
	defer d.file.Unlock()
	if d.bolt == nil {
		return 0, false, ErrClosed
	}
	if d.bolt.Stats().OpenTxN > 0 || d.background.running() { // a fork and a flush do not hold the lock
		return 0, true, nil
	}
	if page == 0 {
		if err := d.flushLocked(); err != nil {
			return 0, false, err
		}
	}
	err = d.guard(func() (err error) {
		next, err = freepages.Wipe(d.bolt, page)
		return err
	})
	return next, false, err
}

// editCopy calls edit for the copy at path, and then wipes the copy's free pages.
func (d *DB) editCopy(path string, edit func(File) error) error {
	return d.guardCopy(func() error {
		db, err := d.schema.openFile(path)
		if err != nil {
			return err
		}
		defer db.Close() // the copy is temporary and need not be durable
		db.NoSync = true
		if err := edit(File{db}); err != nil {
			return err
		}
		page, err := freepages.Wipe(db, 0)
		for page != 0 && err == nil {
			page, err = freepages.Wipe(db, page)
		}
		return err
	})
}
