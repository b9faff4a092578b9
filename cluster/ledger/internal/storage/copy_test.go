package storage

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/test/ground"
	"go.etcd.io/bbolt"
)

// tight disables the initial memory map, as on Windows, so that files soon outgrow their
// maps.
func tight(t *testing.T) {
	was := initialMapSize
	initialMapSize = 0
	t.Cleanup(func() { initialMapSize = was })
}

// endsSoon fails the test if do times out.
func endsSoon(t *testing.T, what string, do func()) {
	t.Helper()
	done := make(chan struct{})
	go func() {
		defer close(done)
		do()
	}()
	select {
	case <-done:
	case <-time.After(2 * time.Minute):
		t.Fatal(what + " has no end")
	}
}

func beside(t *testing.T, d *DB) (names []string) {
	t.Helper()
	found, err := os.ReadDir(filepath.Dir(d.path))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range found {
		if f.Name() != filepath.Base(d.path) {
			names = append(names, f.Name())
		}
	}
	return names
}

// A slow reader of a copy blocks neither batches, Replace nor Close, and still reads the original state.
func TestSlowCopyReaderDoesNotBlock(t *testing.T) {
	tight(t)
	d, other, want := fresh(t), fresh(t), numbered(0, 100)
	write(t, d, want)
	slow, err := d.Copy(nil)
	check(t, err)
	endsSoon(t, "writing beside a reader", func() {
		for i := range 30 {
			write(t, d, numbered(1000+i*64, 64))
		}
	})
	if n, err := slow.WriteTo(io.Discard); err != nil || n != slow.Size() {
		t.Fatalf("%d bytes of %d, %v", n, slow.Size(), err)
	}
	endsSoon(t, "replacing and closing a database that is read", func() { err = errors.Join(replace(d, slow), d.Close()) })
	check(t, errors.Join(err, replace(other, slow)))
	expect(t, "the copy", other, want)
	slow.Release()
	if left := beside(t, d); left != nil {
		t.Errorf("left beside the ledger: %q", left)
	}
}

// A copy in progress aborts if it blocks a command.
func TestCopyYieldsToWriter(t *testing.T) {
	tight(t)
	d := fresh(t)
	f, err := os.Create(filepath.Join(t.TempDir(), "copy"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	tx, err := d.bolt.Begin(false) // like copyTo
	if err != nil {
		t.Fatal(err)
	}
	written := make(chan struct{})
	go func() {
		defer close(written)
		for i := range 30 {
			write(t, d, numbered(i*64, 64))
		}
	}()
	s := &copyWriter{d: d, f: f, waits: d.probe()}
	for begun := time.Now(); err == nil && time.Since(begun) < 30*time.Second; {
		s.since = copyStep
		_, err = s.Write([]byte{0})
	}
	if !errors.Is(err, errWaiting) {
		t.Errorf("the copy ends with %v", err)
	}
	if err := tx.Rollback(); err != nil {
		t.Error(err)
	}
	endsSoon(t, "the command", func() { <-written })
}

// Copies fail on a full disk and beyond maxCopies. Open deletes copies left by a crash.
func TestCopiesAreBounded(t *testing.T) {
	d := fresh(t)
	for _, c := range []struct {
		free, total uint64
		refused     bool
	}{
		{free: 5 << 20, total: 100 << 20, refused: true},
		{free: 6 << 20, total: 100 << 20},
		{free: 1 << 30, total: 100 << 30, refused: true},
		{free: 2 << 30, total: 100 << 30},
	} {
		d.space = func(string) (uint64, uint64, error) { return c.free, c.total, nil }
		s, err := d.Copy(nil)
		if err == nil {
			s.Release()
		}
		if (err != nil) != c.refused || err != nil && (fax.KindOf(err) != fax.Busy || !strings.Contains(err.Error(), "free some space")) {
			t.Errorf("%d MiB free of %d: %v", c.free>>20, c.total>>20, err)
		}
	}
	var open []*Copy
	for range maxCopies {
		s, err := d.Copy(nil)
		if err != nil {
			t.Fatal(err)
		}
		open = append(open, s)
	}
	if _, err := d.Copy(nil); fax.KindOf(err) != fax.Busy {
		t.Errorf("one more than %d copies: %v", maxCopies, err)
	}
	for _, s := range open {
		s.Release()
	}
	if left := beside(t, d); left != nil {
		t.Errorf("left beside the ledger: %q", left)
	}
	old := d.path + copyInfix + "123"
	if err := errors.Join(d.Close(), os.WriteFile(old, []byte("half a copy"), 0o600)); err != nil {
		t.Fatal(err)
	}
	d = openAt(t, d.path)
	if left := beside(t, d); left != nil {
		t.Errorf("left by a crash and still there: %q", left)
	}
}

// A ledger without a freelist, as after a crash during a copy, opens intact or reports
// corruption.
func TestCrashWithoutFreelist(t *testing.T) {
	ground.Bulk(t)
	d := fresh(t)
	d.copying.Add(1)
	write(t, d, numbered(0, 300))
	d.copying.Add(-1)
	want := contents(t, d)
	file, err := os.ReadFile(d.path)
	if err != nil {
		t.Fatal(err)
	}
	if head, ok := newestMeta(bytes.NewReader(file)); !ok || head.listed {
		t.Fatal("the list was written")
	}
	path := filepath.Join(t.TempDir(), "ledger.db")
	if err := os.WriteFile(path, file, 0o600); err != nil {
		t.Fatal(err)
	}
	expect(t, "after the crash", openAt(t, path), want)
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	closed, err := os.ReadFile(d.path)
	if err != nil {
		t.Fatal(err)
	}
	if head, ok := newestMeta(bytes.NewReader(closed)); !ok || !head.listed {
		t.Error("the list is not written at the end")
	}
	found := 0
	for at := 8 * 4096; at < 16*4096; at += 4096 {
		bad := bytes.Clone(file)
		copy(bad[at:], strings.Repeat("\xff", 16)) // overwrite the page header
		if err := os.WriteFile(path+".bad", bad, 0o600); err != nil {
			t.Fatal(err)
		}
		db, err := testSchema.openFile(path + ".bad")
		if errors.Is(err, durable.ErrDamaged) {
			found++
			continue
		}
		if err != nil {
			t.Errorf("page %d: %v", at/4096, err)
			continue
		}
		if err := errors.Join(db.View(func(*bbolt.Tx) error { return nil }), db.Close()); err != nil {
			t.Error(err)
		}
	}
	if found == 0 {
		t.Error("no damaged page was found")
	}
}
