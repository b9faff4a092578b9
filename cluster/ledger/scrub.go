package ledger

import (
	"bytes"
	"context"
	"time"

	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"go.etcd.io/bbolt"
)

// The pace of the search for damage: a long ledger is read in a day, a short one
// faster.
const (
	scrubRound = 24 * time.Hour
	scrubStep  = 256 << 10   // octets that are read in one transaction
	scrubRest  = time.Second // between two, at most
	scrubBreak = time.Minute // between two rounds: a short ledger is read in a moment
)

// Scrub reads the whole state again and again, a little at a time, until ctx ends
// or damage is found: so it is found while others have what this node has lost.
func (l *Ledger) Scrub(ctx context.Context) error {
	for {
		if err := l.lookThrough(ctx, scrubPause); err != nil {
			return err
		}
		if err := pause.For(ctx, scrubBreak); err != nil {
			return err
		}
	}
}

// lookThrough reads the whole state once, with a pause between two steps that
// depends on how many octets there are.
func (l *Ledger) lookThrough(ctx context.Context, rest func(size int64) time.Duration) error {
	for _, in := range buckets {
		for after, more := []byte(nil), true; more; {
			size := int64(0)
			err := l.agreed(func(tx *bbolt.Tx) error {
				size = tx.Size()
				after, more = look(tx, in, after, scrubStep, true)
				return nil
			})
			if err != nil {
				return err
			}
			if !more {
				break // what is left of the step's time is given to the next bucket
			}
			if err := pause.For(ctx, rest(size)); err != nil {
				return err
			}
		}
	}
	return nil
}

// scrubPause is the time between two steps through a file of that many octets.
func scrubPause(size int64) time.Duration {
	return min(scrubRound/time.Duration(size/scrubStep+1), scrubRest)
}

// look checks the records of a bucket after a key, about that many octets of them,
// and returns the last key, and whether there may be more. With find it also
// looks each up by its key: what lies in a wrong place would not be found.
func look(tx *bbolt.Tx, in bucket, after []byte, octets int, find bool) (last []byte, more bool) {
	c, search := agreedCursor(tx, in), tx.Bucket([]byte(in)).Cursor()
	k, v := c.Seek(after)
	if after != nil && bytes.Equal(k, after) {
		k, v = c.Next()
	}
	last = after
	for ; k != nil; k, v = c.Next() {
		found := k
		if find {
			found, _ = search.Seek(k)
		}
		if last != nil && bytes.Compare(k, last) <= 0 || !bytes.Equal(found, k) {
			panic(&Damage{string(in), string(k), "it is not where it belongs"})
		}
		last = k
		if octets -= len(k) + len(v); octets < 0 {
			return bytes.Clone(last), true // it outlives the transaction
		}
	}
	return nil, false
}

// lookAll checks all records.
func lookAll(ctx context.Context, tx *bbolt.Tx) error {
	for _, in := range buckets {
		for after, more := []byte(nil), true; more; {
			if err := ctx.Err(); err != nil {
				return err
			}
			after, more = look(tx, in, after, scrubStep, false)
		}
	}
	return nil
}

// intactView reads a file that is no ledger's yet.
func intactView(db *bbolt.DB, read func(*bbolt.Tx) error) error {
	return durable.Intact(func() error { return db.View(read) })
}
