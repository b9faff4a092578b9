package storage

import (
	"errors"
	"io/fs"
	"os"

	"go.etcd.io/bbolt"
)

// ErrNoOverlay is returned by UpdateOverlay when no overlay is open.
var ErrNoOverlay = errors.New("the ledger has no overlay (the store for changes made without quorum)")

// Overlay is a disposable layer of writes in a file of its own, which is never synced. Batches are
// committed underneath it.
type Overlay struct {
	Node string // author of the writes
	Era  uint64 // identifies this series of writes

	schema Schema
	bolt   *bbolt.DB
}

// OpenOverlay creates an empty overlay at path, overwriting any file there. No other may be open.
func (d *DB) OpenOverlay(path, node string, era uint64) error {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{Timeout: lockWait, NoSync: true, NoFreelistSync: true, FreelistType: bbolt.FreelistMapType})
	if err != nil {
		return err
	}
	o := &Overlay{Node: node, Era: era, schema: d.schema, bolt: db}
	if err := db.Update(o.clear); err != nil {
		return errors.Join(err, db.Close())
	}
	d.overlayMu.Lock()
	defer d.overlayMu.Unlock()
	d.overlay = o
	return nil
}

// CloseOverlay waits for readers and discards the overlay. It reports whether there was one.
func (d *DB) CloseOverlay() (bool, error) {
	d.overlayMu.Lock()
	o := d.overlay
	d.overlay = nil
	d.overlayMu.Unlock()
	if o == nil {
		return false, nil
	}
	path := o.bolt.Path() // Close clears the path
	return true, errors.Join(o.bolt.Close(), os.Remove(path))
}

// Fork returns a view of d's committed records that can have an overlay of its own. It takes no
// batches, must not be closed, and fails once d's file has been closed or replaced.
func (d *DB) Fork() *DB {
	d.file.RLock()
	defer d.file.RUnlock()
	return &DB{path: d.path, schema: d.schema, log: d.log, bolt: d.bolt, recent: d.recent, damage: damageState{found: make(chan struct{})}}
}

// UpdateOverlay runs change in a transaction that writes to the overlay. An error rolls back.
func (d *DB) UpdateOverlay(change func(Tx) error) error {
	return d.withOverlay((*bbolt.DB).Update, func(tx Tx) error {
		if tx.over == nil {
			return ErrNoOverlay
		}
		return change(tx)
	})
}

// withOverlay runs fn on the committed records and, through transact, on the overlay if there is one.
func (d *DB) withOverlay(transact func(*bbolt.DB, func(*bbolt.Tx) error) error, fn func(Tx) error) error {
	d.file.RLock()
	defer d.file.RUnlock()
	d.overlayMu.RLock()
	defer d.overlayMu.RUnlock()
	if d.overlay == nil {
		return d.readCommitted(fn)
	}
	return d.readCommitted(func(tx Tx) error {
		return transact(d.overlay.bolt, func(over *bbolt.Tx) error {
			tx.over = &overlayTx{over, d.overlay}
			return fn(tx)
		})
	})
}

// Overlay returns the overlay that t includes, or nil.
func (t Tx) Overlay() *Overlay {
	if t.over == nil {
		return nil
	}
	return t.over.Overlay
}

// InOverlay reports whether the overlay has a write of key.
func (t Tx) InOverlay(in string, key []byte) bool {
	return t.over != nil && t.over.Bucket([]byte(in)).Get(key) != nil
}

// ClearOverlay discards the overlay's writes, within UpdateOverlay.
func (t Tx) ClearOverlay() error { return t.over.clear(t.over.Tx) }

func (o *Overlay) clear(tx *bbolt.Tx) error {
	for _, b := range o.schema.Buckets {
		if err := tx.DeleteBucket([]byte(b)); err != nil && tx.Bucket([]byte(b)) != nil {
			return err
		}
		if _, err := tx.CreateBucket([]byte(b)); err != nil {
			return err
		}
	}
	return nil
}

type overlayTx struct {
	*bbolt.Tx
	*Overlay
}

// get implements Tx.Get. A counter is the current committed value plus the overlay's difference.
func (o *overlayTx) get(committed Tx, in string, key []byte) []byte {
	switch v := o.Bucket([]byte(in)).Get(key); {
	case in == o.schema.Counters:
		if sum := Number(committed.Get(in, key)) + Number(v); sum != 0 {
			return encodeNumber(sum)
		}
		return nil
	case v != nil:
		return untagged(v)
	}
	return committed.Get(in, key)
}

func (o *overlayTx) put(committed Tx, in string, key, value []byte) error {
	b := o.Bucket([]byte(in))
	switch {
	case in == o.schema.Counters:
		if difference := Number(value) - Number(committed.Get(in, key)); difference != 0 {
			return b.Put(key, encodeNumber(difference))
		}
		return b.Delete(key)
	case value == nil:
		return b.Put(key, []byte{overGone})
	}
	return b.Put(key, append([]byte{overValue}, value...))
}
