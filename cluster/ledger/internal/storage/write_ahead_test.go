package storage

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/faxmesh/faxmesh/test/ground"
)

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	return data
}

// reopened opens a ledger with the given contents of its two files.
func reopened(t *testing.T, file, log []byte) *DB {
	t.Helper()
	path := filepath.Join(t.TempDir(), "ledger.db")
	if err := errors.Join(os.WriteFile(path, file, 0o600), os.WriteFile(path+WALSuffix, log, 0o600)); err != nil {
		t.Fatal(err)
	}
	return openAt(t, path)
}

// A crash at any point leaves the state that was last visible, or that of the batch being written.
func TestReplayAfterCrash(t *testing.T) {
	ground.Long(t)
	d, want, random := buffered(t, 3<<10), records{}, rand.New(rand.NewPCG(1, 2))
	appends, flushes := 0, 0
	for i := range 60 {
		changes := records{}
		for range 3 {
			changes[fmt.Sprint(random.IntN(20))] = strings.Repeat(fmt.Sprint(i), 50*random.IntN(3))
		}
		before, oldLog, oldEnd := maps.Clone(want), readFile(t, d.path+WALSuffix), d.wal.Size()
		write(t, d, changes)
		want.apply(changes)
		d.awaitFlush()
		file, log := readFile(t, d.path), readFile(t, d.path+WALSuffix)
		crash := func(when string, log []byte, found records) {
			again := reopened(t, file, log)
			defer again.Close()
			expect(t, fmt.Sprintf("batch %d, crash %s", i, when), again, found)
			write(t, again, changes)
			expect(t, fmt.Sprintf("batch %d, repeated after a crash %s", i, when), again, want)
		}
		crash("after the batch", log, want)
		if d.recent.Load() == nil {
			flushes++
			crash("between the flush and the truncation of the log", oldLog, want)
		} else if d.background == nil {
			appends++
			crash("during the append", log[:(oldEnd+d.wal.Size())/2], before)
		}
	}
	if flushes < 2 || appends < 2*flushes {
		t.Errorf("%d appends and %d flushes", appends, flushes)
	}
}

// holdFlush starts a flush whose first transaction cannot begin until release is called.
func holdFlush(t *testing.T, d *DB) (release func()) {
	t.Helper()
	tx, err := d.bolt.Begin(true)
	if err != nil {
		t.Fatal(err)
	}
	d.startFlush(d.recent.Load(), d.position)
	release = func() { _ = tx.Rollback() } // fails if repeated
	t.Cleanup(release)
	return release
}

// Batches do not wait for the first transaction of a flush. They survive a crash before and after
// it, and the keys that they delete do not return with it.
func TestBatchesDuringFlush(t *testing.T) {
	for name, during := range map[string][]records{"none": nil, "several": {{"a": ""}, {"b": "changed"}, {"c": "new"}}} {
		t.Run(name, func(t *testing.T) {
			d, want := buffered(t, maxWAL), records{}
			apply := func(when string, batches ...records) {
				for _, changes := range batches {
					write(t, d, changes)
					want.apply(changes)
				}
				expect(t, when, d, want)
				expect(t, "crash "+when, crashed(t, d), want)
			}
			apply("before the flush", records{"a": "old"}, records{"b": "old"})
			flushed := maps.Clone(want)
			release := holdFlush(t, d)
			apply("before the first transaction", during...)
			release()
			d.awaitFlush()
			expect(t, "the file after the first transaction", File{d.bolt}, flushed)
			apply("after the first transaction")
			apply("after the second transaction", records{"d": "last"})
			expect(t, "the file after the second transaction", File{d.bolt}, want)
			if d.wal.Size() > 0 {
				t.Error("the next batch did not end the flush")
			}
		})
	}
}

// A flush saves a long list of free pages. Without it, a start after a crash reads the whole file.
func TestFlushSavesFreelist(t *testing.T) {
	d := buffered(t, maxWAL)
	for _, value := range [][]byte{make([]byte, 2*maxFreelist*os.Getpagesize()), nil, {}} {
		if err := d.update(func(tx *bbolt.Tx) error { return store(tx, inMeta, []byte("large"), value) }); err != nil {
			t.Fatal(err)
		}
	}
	write(t, d, numbered(0, 1))
	if err := d.flush(); err != nil {
		t.Fatal(err)
	}
	head, ok := newestMeta(bytes.NewReader(readFile(t, d.path)))
	if free := d.bolt.Stats().FreePageN; !ok || !head.listed || free <= maxFreelist {
		t.Errorf("%d free pages; saved: %v", free, head.listed)
	}
}
