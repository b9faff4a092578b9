package storage

import (
	"bytes"
	"testing"
	"time"

	"go.etcd.io/bbolt"
)

// A batch can read a bucket after deleting all of its pages' keys.
func TestReadingAnEmptiedBucket(t *testing.T) {
	d := fresh(t)
	for _, value := range [][]byte{bytes.Repeat([]byte("x"), 100), nil} {
		err := d.update(func(tx *bbolt.Tx) error {
			for i := range uint64(500) {
				if err := store(tx, inDocs, encodeNumber(i), value); err != nil {
					return err
				}
			}
			k, _ := committedCursor(tx, inDocs).Last()
			if got := stored(tx, inDocs, encodeNumber(499)); !bytes.Equal(got, value) || (k == nil) != (value == nil) {
				t.Errorf("after storing %q: read %q, and the last key is %q", value, got, k)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestScrubPause(t *testing.T) {
	for _, c := range []struct {
		size int64
		want time.Duration
	}{{0, time.Second}, {1 << 30, time.Second}, {256 << 30, 82 * time.Millisecond}} {
		if got := scrubPause(c.size); got.Round(time.Millisecond) != c.want {
			t.Errorf("%d bytes: %v, want %v", c.size, got, c.want)
		}
	}
}
