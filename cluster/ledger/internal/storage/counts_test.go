package storage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/faxmesh/faxmesh/cluster/durable"
)

func verifyCopy(t *testing.T, d *DB) error {
	c, err := d.Copy(func(File) error { return nil })
	if err != nil {
		return err
	}
	defer c.Release()
	return c.Verify(t.Context())
}

// Each page in turn hides its last element: a record, a subtree or a bucket.
func TestHiddenRecordsAreDetected(t *testing.T) {
	d := fresh(t)
	write(t, d, numbered(0, 20))
	write(t, d, records{"1": "", "2": "changed", "absent": ""})
	check(t, d.Shrink(t.Context()))
	check(t, verifyCopy(t, d))
	var pages []int
	check(t, d.bolt.View(func(tx *bbolt.Tx) error {
		for id := 0; ; id++ {
			if p, err := tx.Page(id); p == nil {
				return err
			} else if p.Type == "leaf" || p.Type == "branch" {
				pages = append(pages, id)
			}
		}
	}))
	if len(pages) < 2 {
		t.Fatalf("the pages in use are %v", pages)
	}
	for name, use := range map[string]func(*DB) error{
		"copy":   func(d *DB) error { _ = verifyCopy(t, d); return d.Damage() },
		"shrink": func(d *DB) error { return d.Shrink(t.Context()) },
	} {
		for _, id := range pages {
			file, err := os.ReadFile(d.path)
			check(t, err)
			elements := file[id*os.Getpagesize()+10:]
			binary.NativeEndian.PutUint16(elements, binary.NativeEndian.Uint16(elements)-1)
			path := filepath.Join(t.TempDir(), "ledger.db")
			check(t, os.WriteFile(path, file, 0o600))
			damaged, err := Open(path, testSchema, 0, slog.New(slog.DiscardHandler))
			if err == nil {
				err = errors.Join(use(damaged), damaged.Close())
			}
			if !errors.Is(err, durable.ErrDamaged) {
				t.Errorf("%s, page %d: %v", name, id, err)
			}
		}
	}
}

func TestWritesOfAnOlderReleaseAreNoDamage(t *testing.T) {
	d := fresh(t)
	write(t, d, numbered(0, 3))
	check(t, d.bolt.Update(func(tx *bbolt.Tx) error { return tx.Bucket([]byte(inDocs)).Delete([]byte("1")) }))
	check(t, crashed(t, d).Verify())
}

func TestMalformedInlineBucketIsRejected(t *testing.T) {
	file, err := os.ReadFile(fresh(t).path)
	check(t, err)
	const beforeFlags, leaf = 24, 2 // an empty bucket's root, sequence number and page ID are zero
	bucket := func(flags uint16) []byte {
		return binary.NativeEndian.AppendUint16(append([]byte(inDocs), make([]byte, beforeFlags)...), flags)
	}
	path := filepath.Join(t.TempDir(), "ledger.db")
	check(t, os.WriteFile(path, bytes.ReplaceAll(file, bucket(leaf), bucket(0)), 0o600))
	if _, err := Open(path, testSchema, 0, slog.New(slog.DiscardHandler)); !errors.Is(err, durable.ErrDamaged) {
		t.Errorf("Open returned %v, want %v", err, durable.ErrDamaged)
	}
}
