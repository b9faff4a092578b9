package storage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/faxmesh/faxmesh/cluster/durable"
)

// restoreInfix is in the name of each file that receives a snapshot.
const restoreInfix = ".restore"

// Replace makes the file that receive writes the database's, once it is complete, verified and
// synced, and if accept returns true for its position. No batch runs from the call of accept
// until the end. Replace waits for active readers. Concurrent calls receive into separate files.
func (d *DB) Replace(receive func(io.Writer) error, accept func(Position) bool) (replaced bool, err error) {
	f, err := os.CreateTemp(filepath.Dir(d.path), filepath.Base(d.path)+restoreInfix+"-*")
	if err != nil {
		return false, fmt.Errorf("receive snapshot: %w", err)
	}
	temp := f.Name()
	defer os.Remove(temp)
	if err = receive(f); err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return false, fmt.Errorf("receive snapshot: %w", err)
	}
	p, err := d.verifyFile(temp)
	if err != nil {
		return false, fmt.Errorf("cannot verify the received ledger snapshot: %w", err)
	}
	d.applying.Lock()
	defer d.applying.Unlock()
	if !accept(p) {
		return false, nil
	}
	if err := d.install(temp); err != nil {
		return false, fmt.Errorf("install snapshot: %w", err)
	}
	return true, nil
}

// install makes the file at path the ledger's. The caller holds d.applying.
func (d *DB) install(path string) error {
	d.file.Lock()
	defer d.file.Unlock()
	if d.bolt == nil {
		return ErrClosed
	}
	err := d.closeFile() // some systems cannot replace an open file
	if err == nil {
		err = durable.Rename(path, d.path)
	}
	if err == nil { // only now, so that a crash finds either state complete
		if err = os.Remove(d.path + WALSuffix); errors.Is(err, fs.ErrNotExist) {
			err = nil
		}
	}
	return errors.Join(err, d.openLocked())
}

// verifyFile opens a received ledger file and verifies every bbolt page and record.
func (d *DB) verifyFile(path string) (p Position, err error) {
	db, err := d.schema.openFile(path)
	if err != nil {
		return p, err
	}
	err = File{db}.View(func(tx Tx) error {
		var first error
		for err := range tx.base.Check() { // drain the channel: Check reads until it is closed
			if first == nil {
				first = err
			}
		}
		if first != nil {
			return first
		}
		p, err = tx.Position()
		return errors.Join(err, d.verifyAll(context.Background(), tx.base))
	})
	return p, errors.Join(err, db.Close())
}
