package dispatch

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/journal"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
)

// A job whose document fails to open, at once or by timeout, does not block other jobs and
// eventually fails.
func TestBadDocumentBlocksNobody(t *testing.T) {
	for name, fails := range map[string]func(ctx context.Context) error{
		"at once":     func(context.Context) error { return errors.New("damaged") },
		"not in time": func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, dir := newCluster(t), t.TempDir()
				j, err := journal.Open(filepath.Join(dir, "journal"), quiet)
				if err != nil {
					t.Fatal(err)
				}
				defer j.Close()
				const damaged = 2 // pages
				d, err := Open(Config{Node: "south", Cluster: member{c, "south", true}, Journal: j, Changed: c.changed, Dial: sends,
					Stations: filepath.Join(dir, "stations.json"),
					Document: func(ctx context.Context, doc fax.Document) (Document, error) {
						if doc.Pages == damaged {
							return nil, fails(ctx)
						}
						return document(doc.Pages), nil
					},
					Log: quiet})
				if err != nil {
					t.Fatal(err)
				}
				defer d.Close()
				c.submit("bad", "1", damaged)
				time.Sleep(time.Millisecond) // the next one is younger
				c.submit("good", "2", 1)
				time.Sleep(2 * time.Minute)
				if j := c.job("good"); j.State != fax.Done {
					t.Errorf("the good job is %+v", j)
				}
				time.Sleep(24 * time.Hour)
				if j := c.job("bad"); j.State != fax.Undone || j.Reason == "" {
					t.Errorf("the bad job is %+v", j)
				}
			})
		})
	}
}

// Cancelling the first of several jobs to one number during its call does not affect the
// others.
func TestCancelledJobLetsOthersGo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		s := c.serve("south", true, t.TempDir(), func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report {
			if job != "a" {
				return sends(ctx, line, job, out)
			}
			<-ctx.Done()
			return modem.Report{Status: status.Aborted}
		})
		defer s.close()
		for _, id := range []string{"a", "b", "c"} {
			c.submit(id, "1", 1)
			time.Sleep(time.Millisecond)
		}
		time.Sleep(time.Second)
		if r, err := c.apply(ledger.Direct{Job: "a", State: fax.Cancelled, By: "reception", Node: "north", At: fax.At(time.Now())}); err != nil || r.Err != nil {
			t.Fatal(err, r.Err)
		}
		time.Sleep(time.Minute)
		for id, want := range map[string]fax.State{"a": fax.Cancelled, "b": fax.Done, "c": fax.Done} {
			if j := c.job(id); j.State != want {
				t.Errorf("job %s is %+v, want %s", id, j, want)
			}
		}
	})
}

// A call that reports success without all pages confirmed has failed.
func TestUnconfirmedSuccessFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		calls := 0
		s := c.serve("south", true, t.TempDir(), func(_ context.Context, _, _ string, out modem.Outgoing) modem.Report {
			if calls++; calls == 1 {
				if err := out.Confirmed(0); err != nil {
					t.Error(err)
				}
				return modem.Report{Status: status.OK, Pages: 3}
			}
			return modem.Report{Status: status.Busy}
		})
		defer s.close()
		c.submit("a", "1", 3)
		time.Sleep(10 * time.Second)
		if j := c.job("a"); j.State != fax.Queued || j.Confirmed != 1 || j.Last.Status != int(status.Disconnected) {
			t.Errorf("job = %+v, last %+v", j, j.Last)
		}
	})
}

// A job for a blocked number fails permanently, without a call, and gives the reason.
func TestForbidden(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, dir := newCluster(t), t.TempDir()
		j, err := journal.Open(filepath.Join(dir, "journal"), quiet)
		if err != nil {
			t.Fatal(err)
		}
		defer j.Close()
		d, err := Open(Config{Node: "south", Cluster: member{c, "south", true}, Journal: j, Changed: c.changed, Dial: sends,
			Stations: filepath.Join(dir, "stations.json"), Log: quiet,
			Document: func(_ context.Context, doc fax.Document) (Document, error) { return document(doc.Pages), nil },
			Number: func(_ string, j *fax.Job) (string, error) {
				if j.Number == "112" {
					return "", fax.Errorf(fax.NotAllowed, "112 reaches an emergency number")
				}
				return j.Number, nil
			}})
		if err != nil {
			t.Fatal(err)
		}
		defer d.Close()
		c.submit("emergency", "112", 1)
		c.submit("good", "0301", 1)
		time.Sleep(time.Minute)
		if j := c.job("emergency"); j.State != fax.Undone || j.Tries != 1 || j.Last.Status != int(status.Forbidden) || j.Reason == "" {
			t.Errorf("the forbidden job is %+v, %+v", j, j.Last)
		}
		if j := c.job("good"); j.State != fax.Done {
			t.Errorf("the other one is %+v", j)
		}
	})
}

// If two machines run as one node, with copies of its directory, only one dials. Neither
// the other nor one started later interferes.
func TestClonedNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		calls := 0
		once := func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report {
			calls++
			return sends(ctx, line, job, out)
		}
		lead := c.serve("north", true, t.TempDir(), noCall(t))
		defer lead.close()
		slowFetch := func(_ context.Context, doc fax.Document) (Document, error) {
			time.Sleep(time.Second) // both machines see the assignment before either begins
			return document(doc.Pages), nil
		}
		for range 2 {
			south := c.open("south", false, t.TempDir(), once, slowFetch)
			defer south.close()
		}
		const pages = 50 // a second each: for longer than a lease
		c.give("a", pages, "south", "s1")
		c.setLine("south", "s1", "busy") // wakes the dispatchers
		time.Sleep(10 * time.Second)
		late := c.serve("south", false, t.TempDir(), noCall(t))
		defer late.close()
		time.Sleep(pages * time.Second)
		if j := c.job("a"); j.State != fax.Done || j.Tries != 1 || calls != 1 {
			t.Errorf("after %d calls: %+v, last %+v", calls, j, j.Last)
		}
	})
}

// An attempt that was running at a crash and is missing from the journal ends once its
// lease expires. If a clone made the call after all, its confirmed pages count.
func TestJournalIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.give("a", 3, "south", "s1")
		now := fax.At(time.Now())
		c.applyAll([]ledger.Command{ledger.Progress{Job: "a", Attempt: 1, Node: "south", State: fax.Dialing, At: now, Until: now + 30_000, Begin: true}})
		var first []int
		s := c.serve("south", true, t.TempDir(), func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report {
			first = append(first, out.First)
			return sends(ctx, line, job, out)
		})
		defer s.close()
		time.Sleep(29 * time.Second)
		if j := c.job("a"); j.State != fax.Dialing {
			t.Errorf("under its lease: %+v", j)
		}
		time.Sleep(2 * time.Second)
		if j := c.job("a"); j.State != fax.Queued || j.Last.Status != int(status.Unseen) {
			t.Errorf("when that has run out: %+v, last %+v", j, j.Last)
		}
		now = fax.At(time.Now())
		c.applyAll([]ledger.Command{ledger.Finish{Job: "a", Attempt: 1, Node: "south", State: fax.Queued, Confirmed: 1, At: now, NotBefore: now}})
		time.Sleep(2 * time.Minute)
		if j := c.job("a"); j.State != fax.Done || !slices.Equal(first, []int{1}) {
			t.Errorf("in the end: %+v, begun at pages %v", j, first)
		}
	})
}
