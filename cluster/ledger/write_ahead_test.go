package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// buffered returns an empty ledger that flushes at the given size of its write-ahead log.
func buffered(t *testing.T, limit int64) *Ledger {
	l := fresh(t)
	l.walLimit = limit
	return l
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	return data
}

// reopened opens a ledger with the given contents of its two files.
func reopened(t *testing.T, file, log []byte) *Ledger {
	t.Helper()
	path := filepath.Join(t.TempDir(), "ledger.db")
	if err := errors.Join(os.WriteFile(path, file, 0o600), os.WriteFile(path+WALSuffix, log, 0o600)); err != nil {
		t.Fatal(err)
	}
	return openAt(t, path)
}

func fileDump(t *testing.T, l *Ledger) (text string) {
	t.Helper()
	if err := l.viewFile(func(tx *bbolt.Tx) error { text = dumpOf(state{base: tx}, true); return nil }); err != nil {
		t.Fatal(err)
	}
	return text
}

// A crash at any point leaves the state that was last visible, or that of the batch being written.
func TestReplayAfterCrash(t *testing.T) {
	l, direct := buffered(t, 6<<10), fresh(t)
	commands := []Command{account("clerk", fax.Individual)}
	for i := range 8 {
		commands = append(commands, job(fmt.Sprint("j", i), "clerk", 1), receivedOn(0, fmt.Sprint("f", i)))
	}
	appends, flushes := 0, 0
	for i, c := range commands {
		before, oldLog, oldEnd := dump(t, direct, true), readFile(t, l.path+WALSuffix), l.wal.Size()
		must(t, l, c)
		must(t, direct, c)
		l.awaitFlush()
		after, file, log := dump(t, direct, true), readFile(t, l.path), readFile(t, l.path+WALSuffix)
		check := func(when string, log []byte, want string) {
			again := reopened(t, file, log)
			defer again.Close()
			if dump(t, again, true) != want {
				t.Fatalf("command %d, crash %s: the state differs", i, when)
			}
			if do(t, again, c); want == before && (dump(t, again, true) != after || stateDigestOf(t, again) != stateDigestOf(t, direct)) {
				t.Fatalf("command %d, crash %s: applying it again gives another state", i, when)
			}
		}
		check("after the batch", log, after)
		if l.recent.Load() == nil {
			flushes++
			check("between the flush and the truncation of the log", oldLog, after)
		} else if l.background == nil {
			appends++
			check("during the append", log[:(oldEnd+l.wal.Size())/2], before)
		}
	}
	if flushes < 2 || appends < 2*flushes {
		t.Errorf("%d appends and %d flushes", appends, flushes)
	}
}

// holdFlush starts a flush whose first transaction cannot begin until release is called.
func holdFlush(t *testing.T, l *Ledger) (release func()) {
	t.Helper()
	tx, err := l.db.Begin(true)
	if err != nil {
		t.Fatal(err)
	}
	l.startFlush(l.recent.Load(), l.appliedPosition())
	release = func() { _ = tx.Rollback() } // fails if repeated
	t.Cleanup(release)
	return release
}

// Commands do not wait for the first transaction of a flush. They survive a crash before and after
// it, and what they delete does not return with it.
func TestCommandsDuringFlush(t *testing.T) {
	earlier := []Command{account("clerk", fax.Individual), job("i", "clerk", 1), account("leaver", fax.Individual), job("j", "clerk", 1)}
	for name, during := range map[string][]Command{
		"none":    nil,
		"several": {DropAccount{Name: "leaver"}, job("k", "clerk", 1), account("nurse", fax.Individual)},
	} {
		t.Run(name, func(t *testing.T) {
			l, direct := buffered(t, maxWAL), fresh(t)
			apply := func(commands ...Command) {
				for _, c := range commands {
					must(t, l, c)
					must(t, direct, c)
				}
			}
			check := func(when string) {
				again := reopened(t, readFile(t, l.path), readFile(t, l.path+WALSuffix))
				if want := dump(t, direct, true); dump(t, l, true) != want || dump(t, again, true) != want {
					t.Fatalf("%s the state differs, in the ledger or after a crash", when)
				}
			}
			apply(earlier...)
			flushed := dump(t, direct, true)
			release := holdFlush(t, l)
			apply(during...)
			check("before the first transaction")
			release()
			if l.awaitFlush(); fileDump(t, l) != flushed {
				t.Error("the first transaction did not store the earlier commands")
			}
			check("after the first transaction")
			apply(account("porter", fax.Individual))
			check("after the second transaction")
			if fileDump(t, l) != dump(t, direct, true) || l.wal.Size() > 0 {
				t.Error("the next command did not end the flush")
			}
		})
	}
}

// Everything that reads the file alone first gets all applied entries into it.
func TestFileHasEverything(t *testing.T) {
	for name, use := range map[string]func(*testing.T, *Ledger) (*Ledger, error){
		"Sync":   func(_ *testing.T, l *Ledger) (*Ledger, error) { _, _, err := l.Sync(); return l, err },
		"Wipe":   func(t *testing.T, l *Ledger) (*Ledger, error) { return l, l.Wipe(t.Context()) },
		"Shrink": func(t *testing.T, l *Ledger) (*Ledger, error) { return l, l.Shrink(t.Context()) },
		"Close": func(t *testing.T, l *Ledger) (*Ledger, error) {
			err := l.Close()
			return reopened(t, readFile(t, l.path), nil), err
		},
		"Snapshot": func(t *testing.T, l *Ledger) (*Ledger, error) {
			s, err := l.Snapshot()
			if err != nil {
				return nil, err
			}
			defer s.Release()
			other := buffered(t, maxWAL) // its own writes must not survive
			must(t, other, account("nurse", fax.Individual))
			must(t, other, account("porter", fax.Individual))
			var stream bytes.Buffer
			_, err = s.WriteTo(&stream)
			return other, errors.Join(err, other.Restore(&stream))
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := buffered(t, maxWAL)
			must(t, l, account("clerk", fax.Individual))
			must(t, l, job("i", "clerk", 1)) // the first of its kind raises keyNeeds, and is not deferred
			must(t, l, job("j", "clerk", 1))
			want := dump(t, l, true)
			if fileDump(t, l) == want {
				t.Fatal("nothing is deferred")
			}
			result, err := use(t, l)
			if err != nil {
				t.Fatal(err)
			}
			if fileDump(t, result) != want || dump(t, result, true) != want {
				t.Error("the state differs")
			}
			if log := readFile(t, result.path+WALSuffix); len(log) > 0 {
				t.Errorf("the write-ahead log still has %d bytes", len(log))
			}
		})
	}
}

// A reader sees each batch whole, and at once, while flushes move the writes to the file.
func TestReadersDuringFlushes(t *testing.T) {
	l := buffered(t, 4<<10)
	done := make(chan struct{})
	var readers sync.WaitGroup
	defer readers.Wait()
	defer close(done)
	readers.Go(func() {
		for !t.Failed() {
			select {
			case <-done:
				return
			default:
			}
			shown, _ := l.Applied()
			if err := l.view(func(st state) error {
				p, err := st.position()
				if n := newDraft(st, 0).size(inAccounts, ""); p.applied < shown || uint64(n) != p.applied {
					t.Errorf("after index %d a reader finds index %d and %d accounts", shown, p.applied, n)
				}
				return err
			}); err != nil {
				t.Error(err)
			}
		}
	})
	for i := range 100 {
		must(t, l, account(fmt.Sprint("clerk", i), fax.Individual))
	}
}

// Dry runs and islands build on writes that are not in the file yet.
func TestLayersOverMemtable(t *testing.T) {
	l := buffered(t, maxWAL)
	must(t, l, account("admin", fax.Individual))
	s, err := l.NewScratch()
	if err != nil {
		t.Fatal(err)
	}
	defer s.Discard()
	must(t, l, account("clerk", fax.Individual))
	if r, err := s.Execute(job("j", "clerk", 1)); err != nil || r.Err != nil {
		t.Errorf("dry run: %v, %v", r.Err, err)
	}
	if r, _ := cutOff(t, l).try(job("j", "clerk", 1)); r.Err != nil {
		t.Errorf("island: %v", r.Err)
	}
}

// A flush saves a long list of free pages. Without it, a start after a crash reads the whole file.
func TestFlushSavesFreelist(t *testing.T) {
	l := buffered(t, maxWAL)
	for _, value := range [][]byte{make([]byte, 2*maxFreelist*os.Getpagesize()), nil, {}} {
		if err := l.update(func(tx *bbolt.Tx) error { return store(tx, inMeta, []byte("large"), value) }); err != nil {
			t.Fatal(err)
		}
	}
	must(t, l, account("clerk", fax.Individual))
	must(t, l, account("nurse", fax.Individual))
	if err := l.flush(); err != nil {
		t.Fatal(err)
	}
	head, ok := newestMeta(bytes.NewReader(readFile(t, l.path)))
	if free := l.db.Stats().FreePageN; !ok || !head.listed || free <= maxFreelist {
		t.Errorf("%d free pages; saved: %v", free, head.listed)
	}
}
