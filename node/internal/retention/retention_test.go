package retention

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"iter"
	"log/slog"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
	"github.com/faxmesh/faxmesh/cluster/replica"
	"github.com/faxmesh/faxmesh/cluster/simnet"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/segments/segmentstest"
	"github.com/faxmesh/faxmesh/test/ground"
)

const day = 24 * time.Hour

func TestMain(m *testing.M) {
	ground.InMemory()
	m.Run()
}

// office is a leader's ledger, changed without Raft.
type office struct {
	t *testing.T
	Config
	segments *segmentstest.Store
}

func newOffice(t *testing.T, days int) *office {
	l, agree := ledgertest.Open(t)
	var mu sync.Mutex
	o := &office{t, Config{Node: "north", Ledger: l, Leads: func() bool { return true }, Clock: func() fax.Clock { return fax.Clock{} }, Log: slog.New(slog.DiscardHandler),
		Propose: func(ctx context.Context, c ledger.Command) (ledger.Result, error) {
			mu.Lock()
			defer mu.Unlock()
			return agree(ctx, c)
		}}, &segmentstest.Store{}}
	o.NextSegment = func(ctx context.Context, now fax.Millis, age time.Duration) (ledger.Command, error) {
		return o.segments.Archiver(t, l).Next(ctx, now, age) // with a current certificate
	}
	o.Merged = func() ([]string, bool) { return nil, true }
	o.must(ledger.SetRetention{Change: fax.RetentionChange{Days: days}, At: fax.At(time.Now())}, ledger.AddAccount{Account: fax.Account{Name: "reception"}, Hash: "$argon2id$x"})
	return o
}

func (o *office) must(commands ...ledger.Command) {
	o.t.Helper()
	for _, c := range commands {
		if _, err := o.Propose(o.t.Context(), c); err != nil {
			o.t.Fatalf("%+v: %v", c, err)
		}
	}
}

func (o *office) receive(id string, doc fax.Document) {
	o.must(ledger.Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", Line: "line1", Caller: "+49305550102", At: fax.At(time.Now()), Fax: doc, Assigned: []string{"reception"}}})
}

// send records a job that succeeds at its first attempt.
func (o *office) send(id string, doc fax.Document) {
	now := fax.At(time.Now())
	o.must(ledger.Submit{Job: fax.Job{ID: id, Owner: "reception", Number: "+49305550102", Home: "north", Submitted: now, Source: doc, Fax: doc}},
		ledger.Assign{Job: id, Attempt: 1, Node: "north", Line: "line1", At: now, Until: now + 1000},
		ledger.Progress{Job: id, Attempt: 1, Node: "north", State: fax.Dialing, At: now},
		ledger.Finish{Job: id, Attempt: 1, Node: "north", State: fax.Done, Confirmed: doc.Pages, At: now})
}

func (o *office) run() {
	var done sync.WaitGroup
	for _, t := range o.Chores() {
		done.Go(func() { chore.Runner{}.Run(o.t.Context(), t) })
	}
	o.t.Cleanup(done.Wait)
}

// references implements replica.Records.
type references struct{ l *ledger.Ledger }

func (r references) Needed(after string) iter.Seq2[string, error] { return r.l.DocumentHashes(after) }
func (r references) Named(hash string) (bool, error)              { return r.l.NamesDocument(hash) }
func (references) Confirm(context.Context, string) error          { return nil }

// With a steady flow of faxes, the documents on disk stop growing once the retention period and
// the collector's grace period are over. The full test runs for a year with 90 days' retention.
func TestDiskUseLevelsOff(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	days, period := ground.Size(12, 365), ground.Size(3, 90)
	gap := ground.Size(6, 72) // hours between faxes; the collector examines every file each hour
	const size = 1000
	synctest.Test(t, func(t *testing.T) {
		o, dir := newOffice(t, period), t.TempDir()
		store, err := blob.Open(blob.Config{Dir: filepath.Join(dir, "documents"), Logger: o.Log})
		if err != nil {
			t.Fatal(err)
		}
		listener, err := simnet.NewNetwork().Host(netip.MustParseAddr("127.0.1.2")).Listen("127.0.1.2:7487")
		if err != nil {
			t.Fatal(err)
		}
		nobody := func() []string { return nil }
		r := replica.Open(replica.Config{Name: "north", Store: store, Copies: 1, Listener: listener, Others: nobody, Members: nobody, Alone: func() bool { return false },
			Records: references{o.Ledger}, Admit: func(int64) error { return nil }, Alarm: func(_, _, _ string) {}, Ages: filepath.Join(dir, "ages"), Logger: o.Log})
		defer r.Close()
		o.run()
		var hashes []string
		for n := range (days*24 + gap - 1) / gap {
			doc, err := store.Put(bytes.NewReader(inFewFolders(n, size)))
			if doc.Pages = 1; err != nil {
				t.Fatal(err)
			}
			hashes = append(hashes, doc.Hash)
			[]func(string, fax.Document){o.receive, o.send}[n%2](fmt.Sprint("fax", n), doc)
			if n == 0 {
				o.must(ledger.HoldFax{Hold: fax.RetentionHold{Fax: "fax0"}})
			}
			time.Sleep(time.Duration(gap) * time.Hour)
			today := (n + 1) * gap / 24
			for _, hash := range hashes[max(0, len(hashes)-period*24/gap):] {
				if !store.Has(hash) {
					t.Fatalf("day %d: a document was removed before its time", today)
				}
			}
			// One period, the grace period of a day, the held fax, and one fax for the hourly rounds.
			if used := bytesIn(t, filepath.Join(dir, "documents")); used > ((period+1)*24/gap+2)*size {
				t.Fatalf("day %d: documents take %d bytes, at %d each", today, used, size)
			}
		}
		if !store.Has(hashes[0]) {
			t.Error("the document of the held fax was removed")
		}
	})
}

// inFewFolders returns the nth document of the given size. Its hash starts with 00, which keeps
// down the number of folders that the collector reads every hour.
func inFewFolders(n, size int) []byte {
	for try := 0; ; try++ {
		if content := fmt.Appendf(nil, "%*d %9d", size-10, n, try); sha256.Sum256(content)[0] == 0 {
			return content
		}
	}
}

func bytesIn(t *testing.T, dir string) (total int) {
	err := filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() {
			total += int(info.Size())
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return total
}

// TestLedgerGrowth measures the ledger per fax, before and after the purge. With -v it prints
// the figures for docs/develop/figures.md.
func TestLedgerGrowth(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	faxes := ground.Size(3*ledger.MaxPurge+1, 2000)
	for name, add := range map[string]func(*office, string, fax.Document){"received": (*office).receive, "sent": (*office).send} {
		o := newOffice(t, 1)
		perFax := func() int64 {
			err := o.Ledger.Shrink(t.Context())
			u, _ := o.Ledger.Usage()
			if err != nil {
				t.Fatal(err)
			}
			return u.Size / int64(faxes)
		}
		for i := range faxes {
			add(o, fmt.Sprintf("%026d", i), fax.Document{Hash: fmt.Sprintf("%064x", i), Size: 50_000, Pages: 2})
		}
		kept := perFax()
		if err := o.purge(t.Context(), fax.At(time.Now().Add(2*day))); err != nil {
			t.Fatal(err)
		}
		purged := perFax()
		t.Logf("%s: %d bytes per fax while kept, %d after the purge", name, kept, purged)
		for range o.Ledger.DocumentHashes("") {
			t.Fatalf("%s: a document is still referenced", name)
		}
		if purged >= kept {
			t.Errorf("%s: the ledger did not shrink", name)
		}
	}
}

func TestOnlyALeaderWithAGoodClockPurges(t *testing.T) {
	for _, c := range []struct {
		name          string
		leads, purges bool
		offset        time.Duration
	}{
		{"leader", true, true, time.Second},
		{"follower", false, false, 0},
		{"clock ahead", true, false, 400 * day},
	} {
		synctest.Test(t, func(t *testing.T) {
			o := newOffice(t, 1)
			o.Leads = func() bool { return c.leads }
			o.Clock = func() fax.Clock { return fax.Clock{Others: 2, Off: fax.Millis(c.offset.Milliseconds())} }
			o.receive("f", fax.Document{})
			o.run()
			time.Sleep(day + 2*interval)
			if purged := o.purged(); purged != c.purges {
				t.Errorf("%s: purged %v", c.name, purged)
			}
		})
	}
}

// A leader whose date is far from that of the last purge, or whose ledger comes from a backup,
// deletes nothing until a rule is set again.
func TestPurgeWaitsForConfirmation(t *testing.T) {
	ground.Long(t)
	for cause, disturb := range map[string]func(*office){
		"it last ran on 2000-01-0": func(*office) { time.Sleep(400 * day) },
		"a backup was restored": func(o *office) {
			o.must(ledger.Rebuild{Node: fax.Node{Name: "north", Fingerprint: strings.Repeat("a", 64)}})
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(day) // so that the year is the same in all time zones
			o := newOffice(t, 1)
			o.receive("f", fax.Document{})
			disturb(o)
			o.run()
			time.Sleep(5 * day)
			if problem := o.Problem(); o.purged() || !strings.Contains(problem, cause) {
				t.Errorf("%s: purged %v, with the alarm %q", cause, o.purged(), problem)
			}
			o.must(ledger.SetRetention{Change: fax.RetentionChange{Days: 1}, At: fax.At(time.Now())})
			time.Sleep(5 * day) // idle days must not pause purging again
			if problem := o.Problem(); !o.purged() || problem != "" {
				t.Errorf("%s, confirmed: purged %v, with the alarm %q", cause, o.purged(), problem)
			}
		})
	}
}

func (o *office) purged() bool {
	entries, err := o.Ledger.Activity(0, 0)
	if err != nil {
		o.t.Fatal(err)
	}
	return slices.ContainsFunc(entries, func(a fax.Activity) bool { return a.What == "purge" })
}
