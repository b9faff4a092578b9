package storage

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

func TestMain(m *testing.M) {
	ground.InMemory()
	os.Exit(m.Run())
}

const (
	inDocs = "docs"
	maxWAL = 2 << 20
)

var testSchema = Schema{
	Buckets: []string{inMeta, inDocs},
	Prepare: func(tx Tx) error {
		_, meta := tx.Bolt().CreateBucketIfNotExists([]byte(inMeta))
		_, docs := tx.Bolt().CreateBucketIfNotExists([]byte(inDocs))
		return errors.Join(meta, docs)
	},
	Reindex: func(File) {},
	Load:    func(Tx) error { return nil },
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openAt(t *testing.T, path string) *DB {
	t.Helper()
	d, err := Open(path, testSchema, 0, slog.New(slog.DiscardHandler))
	check(t, err)
	t.Cleanup(func() { check(t, d.Close()) })
	return d
}

func fresh(t *testing.T) *DB { return openAt(t, filepath.Join(t.TempDir(), "ledger.db")) }

func buffered(t *testing.T, walLimit int64) *DB {
	d := fresh(t)
	d.walLimit = walLimit
	return d
}

// records are the contents of inDocs, or changes to them, in which an empty value deletes its key.
type records map[string]string

// numbered returns n records of 500 bytes.
func numbered(first, n int) records {
	r := records{}
	for i := range n {
		r[fmt.Sprint(first+i)] = strings.Repeat("x", 500)
	}
	return r
}

func (r records) apply(changes records) {
	maps.Copy(r, changes)
	maps.DeleteFunc(r, func(_, value string) bool { return value == "" })
}

// write commits changes as one batch.
func write(t *testing.T, d *DB, changes records) {
	t.Helper()
	b, err := d.Begin()
	check(t, err)
	defer b.End()
	check(t, b.Write(func(tx Tx) (Position, error) {
		p, err := tx.Position()
		for key, value := range changes {
			err = errors.Join(err, tx.Put(inDocs, []byte(key), append([]byte(nil), value...)))
		}
		return Position{Index: p.Index + 1}, err
	}))
	check(t, b.Commit(false))
}

type viewer interface{ View(func(Tx) error) error }

func contents(t *testing.T, v viewer) records {
	t.Helper()
	r := records{}
	check(t, v.View(func(tx Tx) error {
		c := tx.Cursor(inDocs)
		for k, v := c.Seek(nil); k != nil; k, v = c.Next() {
			r[string(k)] = string(v)
		}
		return nil
	}))
	return r
}

func expect(t *testing.T, when string, v viewer, want records) {
	t.Helper()
	if got := contents(t, v); !maps.Equal(got, want) {
		t.Fatalf("%s: the records are %.8q, want %.8q", when, got, want)
	}
}

// crashed opens a copy of d's directory, as a start after a kill would find it.
func crashed(t *testing.T, d *DB) *DB {
	t.Helper()
	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS(filepath.Dir(d.path))))
	return openAt(t, filepath.Join(dir, "ledger.db"))
}

func replace(d *DB, with *Copy) error {
	_, err := d.Replace(func(w io.Writer) error { _, err := with.WriteTo(w); return err }, func(Position) bool { return true })
	return err
}
