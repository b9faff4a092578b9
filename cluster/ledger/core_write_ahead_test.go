package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger/internal/storage"
)

// buffered returns an empty ledger that flushes at the given size of its write-ahead log.
func buffered(t *testing.T, limit int64) *Ledger {
	l, err := openLedger(filepath.Join(t.TempDir(), "ledger.db"), limit, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		checkSummaries(t, l)
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	})
	return l
}

// boltFile returns l's file, without the write-ahead log.
func (l *Ledger) boltFile() (f storage.File) {
	if err := l.viewCommitted(func(st state) error { f.Bolt = st.Bolt().DB(); return nil }); err != nil {
		panic(err)
	}
	return f
}

func (l *Ledger) viewFile(read func(state) error) error { return l.boltFile().View(withState(read)) }
func (l *Ledger) update(change func(state) error) error {
	return l.boltFile().Update(withState(change))
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	return data
}

func fileDump(t *testing.T, l *Ledger) (text string) {
	t.Helper()
	if err := l.viewFile(func(st state) error { text = dumpOf(st, true); return nil }); err != nil {
		t.Fatal(err)
	}
	return text
}

// After a crash, a ledger continues with the same state and digest as one that kept running.
func TestContinueAfterCrash(t *testing.T) {
	l := buffered(t, maxWAL)
	must(t, l, account("clerk", fax.Individual))
	for i := range 4 {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(filepath.Dir(l.path))); err != nil {
			t.Fatal(err)
		}
		again := openAt(t, filepath.Join(dir, "ledger.db"))
		for _, c := range []Command{job(fmt.Sprint("j", i), "clerk", 1), receivedOn(0, fmt.Sprint("f", i))} {
			must(t, l, c)
			must(t, again, c)
		}
		if dump(t, again, true) != dump(t, l, true) || stateDigestOf(t, again) != stateDigestOf(t, l) {
			t.Fatalf("crash %d gives another state", i)
		}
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
			path := filepath.Join(t.TempDir(), "ledger.db")
			err = errors.Join(err, os.WriteFile(path, readFile(t, l.path), 0o600))
			return openAt(t, path), err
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
				p, err := st.Position()
				if n := newDelta(st, 0).size(inAccounts, ""); p.Index < shown || uint64(n) != p.Index {
					t.Errorf("after index %d a reader finds index %d and %d accounts", shown, p.Index, n)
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
