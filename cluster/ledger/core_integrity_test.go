package ledger

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/test/ground"
)

const secretNumber = "+49 30 5550199"

// populatedFile returns the bytes of a closed ledger and its state as text.
func populatedFile(t *testing.T) (file []byte, text string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "ledger.db")
	l := openAt(t, path)
	must(t, l, account("ann", 0))
	submitBatch(t, l, 100, 200) // more than one page of jobs
	for _, id := range []string{"j1", "j2", "j3"} {
		j := job(id, "ann", 1)
		j.Job.Number = secretNumber
		must(t, l, j)
	}
	text = dump(t, l, true)
	var used int64
	if err := l.viewFile(func(st state) error { used = st.Bolt().Size(); return nil }); err != nil {
		t.Fatal(err)
	}
	for range 2 { // so that both meta pages describe this state
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		l = openAt(t, path)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	file, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return file[:used], text // the rest is unused
}

// A number corrupted on disk never reaches a reader, another node or a backup.
func TestCorruptNumberIsNeverReturned(t *testing.T) {
	file, _ := populatedFile(t)
	bad := bytes.ReplaceAll(file, []byte(secretNumber), []byte("+49 30 5550198"))
	if bytes.Equal(bad, file) {
		t.Fatal("the number is not in the file")
	}
	for what, use := range map[string]func(*Ledger) error{
		"read": func(l *Ledger) error { _, err := l.Job("j2"); return err },
		"list": func(l *Ledger) error { _, err := l.Jobs(JobFilter{Owner: "ann"}); return err },
		"scrub": func(l *Ledger) error { // returns only when it finds the corruption
			searching, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			return l.Scrub(searching)
		},
		"snapshot": func(l *Ledger) error { return snapshotTo(l, io.Discard) },
	} {
		t.Run(what, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "ledger.db")
			if err := os.WriteFile(path, bad, 0o600); err != nil {
				t.Fatal(err)
			}
			l := openAt(t, path)
			var damage *Damage
			if err := use(l); !errors.As(err, &damage) || !errors.Is(err, durable.ErrDamaged) || damage.In != string(inJobs) {
				t.Fatalf("%v", err)
			}
			select {
			case <-l.Damaged():
			default:
				t.Error("the damage is not told")
			}
			_, err := l.Accounts()
			applied := func() error { _, err := l.ApplyBatch([]Entry{{Index: 9999}}); return err }()
			for _, err := range []error{err, applied, snapshotTo(l, io.Discard)} {
				if !errors.Is(err, durable.ErrDamaged) {
					t.Errorf("it goes on with a damaged file: %v", err)
				}
			}
		})
	}
}

func snapshotTo(l *Ledger, w io.Writer) error {
	s, err := l.Snapshot()
	if err != nil {
		return err
	}
	defer s.Release()
	_, err = s.WriteTo(w)
	return err
}

// Restore verifies records, in case the sender did not.
func TestCorruptSnapshotIsRejected(t *testing.T) {
	l := fresh(t)
	must(t, l, account("ann", 0))
	must(t, l, job("j1", "ann", 1))
	before := dump(t, l, true)
	other := fresh(t)
	must(t, other, account("bob", 0))
	must(t, other, account("cat", 0))
	must(t, other, account("dan", 0))
	if err := other.update(func(st state) error {
		return st.Bolt().Bucket([]byte(inAccounts)).Put([]byte("bob"), []byte("no checksum"))
	}); err != nil {
		t.Fatal(err)
	}
	var stream bytes.Buffer
	s, err := other.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	defer s.Release()
	if _, err := s.write(&stream, func() error { return nil }); err != nil {
		t.Fatal(err)
	}
	if err := l.Restore(&stream); !errors.Is(err, durable.ErrDamaged) {
		t.Errorf("it is taken: %v", err)
	}
	if after := dump(t, l, true); after != before {
		t.Error("the state has changed")
	}
}

// After corrupting any byte of the file, the ledger either has the same state or reports
// corruption.
func TestEveryCorruptByteIsDetected(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	file, state := populatedFile(t)
	file = withFixedLayout(t, file)
	path := filepath.Join(t.TempDir(), "ledger.db")
	found, step := 0, 389
	if !ground.Full {
		step = 4 * 389
	}
	for at := 0; at < len(file); at += step {
		bad := bytes.Clone(file)
		bad[at] ^= 0x15
		if err := os.WriteFile(path, bad, 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := openState(path)
		switch {
		case errors.Is(err, durable.ErrDamaged):
			found++
		case err != nil:
			t.Errorf("byte %d: %v", at, err)
		case got != state:
			t.Errorf("byte %d (page %d, %d): another state, of %d bytes instead of %d", at, at/4096, at%4096, len(got), len(state))
		}
	}
	if found < 20 {
		t.Errorf("damage was found %d times", found)
	}
}

// withFixedLayout rewrites a ledger file with one key per transaction. bbolt allocates the pages of
// a larger transaction in map order, so an offset would hit other data in each run.
func withFixedLayout(t *testing.T, file []byte) []byte {
	t.Helper()
	from, to := filepath.Join(t.TempDir(), "from"), filepath.Join(t.TempDir(), "to")
	errWrite := os.WriteFile(from, file, 0o600)
	src, errSrc := bbolt.Open(from, 0o600, nil)
	dst, errDst := bbolt.Open(to, 0o600, &bbolt.Options{NoSync: true})
	if err := errors.Join(errWrite, errSrc, errDst); err != nil {
		t.Fatal(err)
	}
	var used int64
	measure := func(tx *bbolt.Tx) error { used = tx.Size(); return nil }
	// After the update, both meta pages describe the final state.
	errCopy := errors.Join(bbolt.Compact(dst, src, 1), dst.Update(measure), dst.View(measure), src.Close(), dst.Close())
	file, err := os.ReadFile(to)
	if err := errors.Join(errCopy, err); err != nil {
		t.Fatal(err)
	}
	return file[:used]
}

// openState opens and verifies a ledger and returns its state as text.
// It suspends the garbage collector: bbolt copies small buckets to the heap, where a damaged offset
// makes a pointer to a free object, and a collection at that moment would end the test program.
func openState(path string) (text string, err error) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	l, err := Open(path, slog.New(slog.DiscardHandler))
	if err != nil {
		return "", err
	}
	defer l.Close() // a corrupt ledger may fail to close
	if err = l.db.Verify(); err == nil {
		err = l.viewCommitted(func(st state) error { text = dumpOf(st, true); return nil })
	}
	return text, err
}

// A truncated file is reported as corrupt and does not cause a crash.
func TestShortFile(t *testing.T) {
	file, _ := populatedFile(t)
	for _, part := range []int{3, 8, 50} {
		path := filepath.Join(t.TempDir(), "ledger.db")
		if err := os.WriteFile(path, file[:len(file)*part/100], 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := openState(path); !errors.Is(err, durable.ErrDamaged) {
			t.Errorf("%d %% of the file: %v", part, err)
		}
	}
}

// Scrub reads everything and stops when its context ends.
func TestScrubEnds(t *testing.T) {
	l := fresh(t)
	must(t, l, account("ann", fax.Administrator))
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if err := l.Scrub(ctx); !errors.Is(err, context.DeadlineExceeded) || strings.Contains(err.Error(), "damaged") {
		t.Error(err)
	}
}

func TestCorruptBucketNameIsDetected(t *testing.T) {
	file, _ := populatedFile(t)
	path := filepath.Join(t.TempDir(), "ledger.db")
	if err := os.WriteFile(path, bytes.ReplaceAll(file, []byte(inJobs), []byte("jobt")), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := openState(path); !errors.Is(err, durable.ErrDamaged) {
		t.Errorf("the ledger opens without its jobs: %v", err)
	}
}

func TestCorruptBucketEntryIsDetected(t *testing.T) {
	file, _ := populatedFile(t)
	const elementSize = 16 // flags, offset of the key, key size and value size
	for field, offset := range map[string]int{"flags": 0, "key size": 8} {
		bad := bytes.Clone(file)
		for at := 0; at < len(file); at += elementSize {
			word := func(n int) int { return int(binary.NativeEndian.Uint32(file[at+4*n:])) }
			if word(0) == 1 && word(2) == len(inJobs) && bytes.HasPrefix(file[min(at+word(1), len(file)):], []byte(inJobs)) {
				bad[at+offset] ^= 1
			}
		}
		path := filepath.Join(t.TempDir(), "ledger.db")
		if err := os.WriteFile(path, bad, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := openState(path); !errors.Is(err, durable.ErrDamaged) {
			t.Errorf("%s: %v", field, err)
		}
	}
}
