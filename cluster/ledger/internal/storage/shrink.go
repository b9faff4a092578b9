package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"os"

	"go.etcd.io/bbolt"
)

// bbolt reuses free pages but never returns them to the file system, so Shrink rewrites the
// file. It copies the records in short transactions while commands are applied, and notes the
// keys that those commands write. Commands wait only while these keys are copied again and the
// files are exchanged.

// shrinkStep is the number of bytes copied per transaction.
var shrinkStep = 4 << 20 // tests override it

// writtenKeys is a set of keys by bucket. A nil set records nothing.
type writtenKeys map[string]map[string]struct{}

func (w writtenKeys) add(in string, key []byte) {
	if w == nil {
		return
	}
	if w[in] == nil {
		w[in] = map[string]struct{}{}
	}
	w[in][string(key)] = struct{}{}
}

// Usage returns the size of the file and of its free pages, in bytes.
func (d *DB) Usage() (size, unused int64, err error) {
	err = d.ViewCommitted(func(tx Tx) error {
		size, unused = tx.base.Size(), int64(d.bolt.Stats().FreeAlloc)
		return nil
	})
	return size, unused, err
}

// Shrink rewrites the ledger's file without its free pages. The state does not change, and
// after a crash either the old or the new file is in place. Shrink fails if the disk has no
// space for the new file, or if a snapshot is restored meanwhile.
func (d *DB) Shrink(ctx context.Context) error {
	if err := d.shrink(ctx, func() {}); err != nil {
		return fmt.Errorf("cannot shrink the ledger file: %w", err)
	}
	return nil
}

// shrink implements Shrink. The callback, between, runs after each step of the copy.
func (d *DB) shrink(ctx context.Context, between func()) error {
	size, unused, err := d.Usage()
	if err == nil {
		err = d.checkSpace(size - unused)
	}
	if err != nil {
		return err
	}
	source, err := d.trackWrites()
	if err != nil {
		return err
	}
	defer func() {
		d.applying.Lock()
		defer d.applying.Unlock()
		d.written = nil
	}()
	temp := d.path + copyInfix + "shrunk" // Open removes it after a crash
	defer os.Remove(temp)
	dst, err := d.schema.openFile(temp)
	if err != nil {
		return err
	}
	defer dst.Close() // a second Close does nothing
	for _, in := range d.schema.Buckets {
		for from := []byte{}; from != nil; between() {
			if err := ctx.Err(); err != nil {
				return err
			}
			if from, err = d.copyRange(dst, in, from); err != nil {
				return err
			}
		}
	}
	if err := d.verifyCounts(math.MaxUint32); err != nil { // the new file would conceal a loss
		return err
	}
	return d.replaceFile(source, dst)
}

// trackWrites starts recording the keys that commands write, and returns the current database.
func (d *DB) trackWrites() (*bbolt.DB, error) {
	d.applying.Lock()
	defer d.applying.Unlock()
	if d.written != nil {
		return nil, errors.New("the file is already being rewritten")
	}
	d.written = writtenKeys{}
	d.file.RLock()
	defer d.file.RUnlock()
	return d.bolt, nil
}

// copyRange copies about shrinkStep bytes of a bucket to dst, starting at the key from. It
// returns the key at which to continue, or nil at the end of the bucket.
func (d *DB) copyRange(dst *bbolt.DB, in string, from []byte) (next []byte, err error) {
	type record struct{ key, value []byte }
	var records []record
	err = d.ViewCommitted(func(st Tx) error {
		c, size := st.Cursor(in), 0
		k, v := c.Seek(from)
		for ; k != nil && size < shrinkStep; k, v = c.Next() {
			records, size = append(records, record{bytes.Clone(k), bytes.Clone(v)}), size+len(k)+len(v)
		}
		next = bytes.Clone(k)
		return nil
	})
	if err != nil || len(records) == 0 {
		return nil, err
	}
	return next, counted(dst, func(tx *bbolt.Tx) error {
		tx.Bucket([]byte(in)).FillPercent = 0.9 // keys arrive in order
		for _, r := range records {
			if err := store(tx, in, r.key, r.value); err != nil {
				return err
			}
		}
		return nil
	})
}

// replaceFile copies the keys written since trackWrites from source to dst, closes both
// databases and makes dst the ledger's file.
func (d *DB) replaceFile(source, dst *bbolt.DB) error {
	d.applying.Lock()
	defer d.applying.Unlock()
	err := d.ViewCommitted(func(from Tx) error {
		if from.base.DB() != source {
			return errors.New("a snapshot has replaced the file meanwhile")
		}
		return counted(dst, func(to *bbolt.Tx) error {
			for in, keys := range d.written {
				for key := range keys {
					if err := store(to, in, []byte(key), from.Get(in, []byte(key))); err != nil {
						return err
					}
				}
			}
			return nil
		})
	})
	temp := dst.Path()
	if err = errors.Join(err, dst.Close()); err != nil {
		return err
	}
	return d.install(temp)
}
