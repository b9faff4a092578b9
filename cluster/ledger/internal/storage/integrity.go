package storage

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"reflect"
	"sync"
	"time"

	"go.etcd.io/bbolt"

	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Each committed value is followed by a big-endian CRC-32C of its bucket name, key and
// value, because bbolt does not detect disk corruption. All access to the file goes through
// the functions below. The overlay has no checksums, since it is rebuilt at each start.

const sumSize = 4

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Damage is an error that describes a corrupt record in the ledger's file. It wraps
// durable.ErrDamaged.
type Damage struct {
	In  string // bucket name
	Key string
	Why string
}

func (d *Damage) Error() string {
	return fmt.Sprintf("ledger record %q in bucket %s is damaged: %s", d.Key, d.In, d.Why)
}

// Unwrap returns durable.ErrDamaged.
func (d *Damage) Unwrap() error { return durable.ErrDamaged }

// As lets errors.As find d as a ledger.Damage, a released type with the same fields.
func (d *Damage) As(target any) bool {
	from, to := reflect.ValueOf(d), reflect.ValueOf(target).Elem()
	if !from.CanConvert(to.Type()) {
		return false
	}
	to.Set(from.Convert(to.Type()))
	return true
}

func checksum(in string, key, value []byte) uint32 {
	sum := crc32.Checksum([]byte(in), castagnoli)
	return crc32.Update(crc32.Update(sum, castagnoli, key), castagnoli, value)
}

// verified verifies and strips the checksum of a stored value. On a mismatch it panics, and
// guard turns the panic into an error.
func verified(in string, key, stored []byte) []byte {
	end := len(stored) - sumSize
	if end < 0 || binary.BigEndian.Uint32(stored[end:]) != checksum(in, key, stored[:end]) {
		panic(&Damage{in, string(key), "checksum mismatch"})
	}
	return stored[:end:end]
}

// stored returns a committed value, or nil if the key does not exist.
//
// A corrupt key would look like a missing key, so if the key is not found, the checksums of
// both neighbouring records are verified.
func stored(tx *bbolt.Tx, in string, key []byte) []byte {
	c := tx.Bucket([]byte(in)).Cursor()
	k, v := c.Seek(key)
	if k != nil {
		v = verified(in, k, v)
		if bytes.Equal(k, key) {
			return v
		}
		k, v = c.Prev()
	} else {
		k, v = lastRecord(c)
	}
	if k != nil {
		verified(in, k, v)
	}
	return nil
}

// lastRecord is c.Last, which in bbolt 1.5 loops forever if the transaction has deleted all keys of
// a bucket with several pages.
func lastRecord(c *bbolt.Cursor) (k, v []byte) {
	if c.Bucket().Writable() {
		if k, _ := c.First(); k == nil {
			return nil, nil
		}
	}
	return c.Last()
}

// store writes a committed value with its checksum. A nil value deletes the key.
func store(tx *bbolt.Tx, in string, key, value []byte) error {
	b := tx.Bucket([]byte(in))
	others := b.Sequence() // see counted
	if b.Get(key) != nil {
		others--
	}
	if value == nil {
		return cmp.Or(b.Delete(key), b.SetSequence(others))
	}
	with := append(make([]byte, 0, len(value)+sumSize), value...)
	return cmp.Or(b.Put(key, binary.BigEndian.AppendUint32(with, checksum(in, key, value))), b.SetSequence(others+1))
}

// checkedCursor iterates over a bucket's committed records and verifies their checksums.
type checkedCursor struct {
	*bbolt.Cursor
	in string
}

func committedCursor(tx *bbolt.Tx, in string) *checkedCursor {
	return &checkedCursor{tx.Bucket([]byte(in)).Cursor(), in}
}

func (c *checkedCursor) verify(k, v []byte) ([]byte, []byte) {
	if k == nil {
		return nil, nil
	}
	return k, verified(c.in, k, v)
}

func (c *checkedCursor) Seek(key []byte) (k, v []byte) { return c.verify(c.Cursor.Seek(key)) }
func (c *checkedCursor) Next() (k, v []byte)           { return c.verify(c.Cursor.Next()) }
func (c *checkedCursor) Prev() (k, v []byte)           { return c.verify(c.Cursor.Prev()) }
func (c *checkedCursor) Last() (k, v []byte)           { return c.verify(lastRecord(c.Cursor)) }

// guard calls access, which uses the ledger's file, and turns corruption panics into errors.
// After the first, it returns that error without calling access.
func (d *DB) guard(access func() error) error {
	if damage := d.Damage(); damage != nil {
		return damage
	}
	err := durable.Intact(access)
	if errors.Is(err, durable.ErrDamaged) {
		d.noteDamage(err)
	}
	return err
}

type damageState struct {
	mu    sync.Mutex
	err   error
	found chan struct{} // closed when err is set
}

// Damage returns the first corruption found in the ledger's file, as an error that wraps
// durable.ErrDamaged, or nil.
func (d *DB) Damage() error {
	d.damage.mu.Lock()
	defer d.damage.mu.Unlock()
	return d.damage.err
}

// Damaged returns a channel that is closed when corruption is found. All reads and writes
// fail from then on.
func (d *DB) Damaged() <-chan struct{} { return d.damage.found }

func (d *DB) noteDamage(err error) {
	d.damage.mu.Lock()
	defer d.damage.mu.Unlock()
	if d.damage.err == nil {
		d.damage.err = err
		d.log.Error("this node's copy of the ledger is damaged and is no longer used to answer requests", "file", d.path, "err", err)
		close(d.damage.found)
	}
}

// Scrub pacing: a large ledger is read once a day, a small one more often.
const (
	scrubRound = 24 * time.Hour
	scrubStep  = 256 << 10   // bytes read per transaction
	scrubCount = 100_000     // records in the largest bucket that is counted, which takes one transaction
	scrubRest  = time.Second // maximum pause between steps
	scrubBreak = time.Minute // pause between rounds, which are short for a small ledger
)

// Scrub repeatedly verifies the whole state in small steps until ctx ends or it finds
// corruption. The aim is to find corruption while other nodes still have intact copies.
func (d *DB) Scrub(ctx context.Context) error {
	for {
		if err := cmp.Or(d.verifyCounts(scrubCount), d.scrubOnce(ctx, scrubPause)); err != nil {
			return err
		}
		if err := pause.For(ctx, scrubBreak); err != nil {
			return err
		}
	}
}

// Verify checks every record once.
func (d *DB) Verify() error {
	return cmp.Or(d.scrubOnce(context.Background(), func(int64) time.Duration { return 0 }), d.verifyCounts(math.MaxUint32))
}

// scrubOnce verifies the checksums of all records in steps, and sleeps for pauseFor(file size)
// between steps.
func (d *DB) scrubOnce(ctx context.Context, pauseFor func(size int64) time.Duration) error {
	for _, in := range d.schema.Buckets {
		for after, more := []byte(nil), true; more; {
			size := int64(0)
			err := d.ViewCommitted(func(tx Tx) error {
				size = tx.base.Size()
				after, more = verifyRange(tx.base, in, after, scrubStep, true)
				return nil
			})
			if err != nil {
				return err
			}
			if !more {
				break // continue with the next bucket without a pause
			}
			if err := pause.For(ctx, pauseFor(size)); err != nil {
				return err
			}
		}
	}
	return nil
}

func scrubPause(size int64) time.Duration {
	return min(scrubRound/time.Duration(size/scrubStep+1), scrubRest)
}

// verifyRange verifies about size bytes of a bucket's records, starting past afterKey. It
// returns the last key and whether more may follow. With checkLookup, it also looks up each
// key to detect misplaced records.
func verifyRange(tx *bbolt.Tx, in string, afterKey []byte, size int, checkLookup bool) (last []byte, more bool) {
	c, search := committedCursor(tx, in), tx.Bucket([]byte(in)).Cursor()
	k, v := c.Seek(afterKey)
	if afterKey != nil && bytes.Equal(k, afterKey) {
		k, v = c.Next()
	}
	last = afterKey
	for ; k != nil; k, v = c.Next() {
		found := k
		if checkLookup {
			found, _ = search.Seek(k)
		}
		if last != nil && bytes.Compare(k, last) <= 0 || !bytes.Equal(found, k) {
			panic(&Damage{in, string(k), "key is out of order"})
		}
		last = k
		if size -= len(k) + len(v); size < 0 {
			return bytes.Clone(last), true // the key must outlive the transaction
		}
	}
	return nil, false
}

func (d *DB) verifyAll(ctx context.Context, tx *bbolt.Tx) error {
	for _, in := range d.schema.Buckets {
		for after, more := []byte(nil), true; more; {
			if err := ctx.Err(); err != nil {
				return err
			}
			after, more = verifyRange(tx, in, after, scrubStep, false)
		}
	}
	return d.schema.verifyCounts(tx, math.MaxUint32)
}
