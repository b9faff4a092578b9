package dispatch

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/station"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t4"
)

// remote is a fax machine that receives a page every ten seconds.
type remote struct {
	kept    []string                           // call logs stored for the faxes that joined a call
	ends    func(call, page int) *modem.Report // returns the report that ends the call at a page, or nil to accept it
	rejects int                                // the page, counted from 1, that is always rejected in the first call

	mu    sync.Mutex
	calls [][]int // page counts by call and document
}

// pageCounts returns the pages received so far, by call and document.
func (r *remote) pageCounts() (calls [][]int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, call := range r.calls {
		calls = append(calls, slices.Clone(call))
	}
	return calls
}

// called starts a call and returns its index.
func (r *remote) called() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.calls = append(r.calls, nil)
	return len(r.calls) - 1
}

// begins starts a document in a call.
func (r *remote) begins(call int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.calls[call] = append(r.calls[call], 0)
}

// page counts a page of the call's current document.
func (r *remote) page(call int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.calls[call][len(r.calls[call])-1]++
}

// answer sends as a modem does: before the last page it checks for more documents.
func (r *remote) answer(ctx context.Context, _, _ string, out modem.Outgoing) modem.Report {
	n := r.called()
	if r.ends != nil {
		if rep := r.ends(n, -1); rep != nil {
			return *rep
		}
	}
	rep := modem.Report{Remote: "+1 WEST", Duration: time.Second, Known: out.Known, Transcript: "> DCN"}
	if err := out.Answered(rep.Remote); err != nil {
		rep.Status = status.OtherStation
		return rep
	}
	for i := out.First; ; i++ {
		if i >= out.Pages.Len() {
			return rep
		}
		page, err := out.Pages.Page(i)
		if err != nil {
			rep.Status = status.BadDocument
			return rep
		}
		if i == out.First || page.Separate {
			r.begins(n)
		}
		if r.ends != nil {
			if end := r.ends(n, i); end != nil {
				return *end
			}
		}
		out.Stage(modem.Stage{Name: "page", Page: i, Detail: "V.17 14400, ECM, MMR"})
		if pause.For(ctx, 10*time.Second) != nil {
			rep.Status = status.Aborted
			return rep
		}
		if i+1 == out.Pages.Len() {
			out.Pages.(modem.Growing).Grow()
		}
		if n == 0 && i+1 == r.rejects {
			for skip := false; !skip; {
				if skip, rep.Err = out.Rejected(i); rep.Err != nil {
					rep.Status = status.NotRecorded
					return rep
				}
			}
			continue
		}
		if err := out.Confirmed(i); err != nil {
			rep.Status = status.NotRecorded
			return rep
		}
		r.page(n)
	}
}

// office opens the node whose line calls r.
func (c *cluster) office(dir string, r *remote) *server {
	fetch := func(_ context.Context, doc fax.Document) (Document, error) { return sheets(doc.Pages), nil }
	return c.openWith("south", true, dir, r.answer, fetch, func(cfg *Config) {
		cfg.KeepTranscript = func(job, dialogue string) { r.kept = append(r.kept, job+" "+dialogue) }
	})
}

// party opens a node whose line calls r, and submits a fax to one number for each page
// count.
func (c *cluster) party(t *testing.T, r *remote, pages ...int) *server {
	s := c.office(t.TempDir(), r)
	for i, n := range pages {
		c.submit(fmt.Sprint("f", i), "1", n)
		time.Sleep(time.Second)
	}
	return s
}

func (c *cluster) states(ids ...string) (all []string) {
	for _, id := range ids {
		j := c.job(id)
		all = append(all, fmt.Sprintf("%s %d/%d", j.State, j.Confirmed, j.Fax.Pages))
	}
	return all
}

// Queued faxes to one number share a call, each with its own record and result. The first
// is done after its last page, before the call ends.
func TestOneCallForSeveralFaxes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, r := newCluster(t), &remote{}
		defer c.party(t, r, 2, 1, 3).close()
		c.submit("other", "2", 1)
		time.Sleep(20 * time.Second)
		if got := c.states("f0", "f1"); !slices.Equal(got, []string{"sent 2/2", "sending 0/1"}) && !slices.Equal(got, []string{"sent 2/2", "dialing 0/1"}) {
			t.Errorf("after the first fax: %v", got)
		}
		time.Sleep(time.Minute)
		if got := c.states("f0", "f1", "f2", "other"); !slices.Equal(got, []string{"sent 2/2", "sent 1/1", "sent 3/3", "sent 1/1"}) {
			t.Errorf("in the end: %v", got)
		}
		if want := [][]int{{2, 1, 3}, {1}}; fmt.Sprint(r.pageCounts()) != fmt.Sprint(want) {
			t.Errorf("the calls brought %v, want %v", r.pageCounts(), want)
		}
		if want := []string{"f1 > DCN", "f2 > DCN"}; !slices.Equal(r.kept, want) { // the line stores the first fax's log
			t.Errorf("the dialogue is kept as %v, want %v", r.kept, want)
		}
		for _, id := range []string{"f0", "f1", "f2"} {
			if j := c.job(id); j.Tries != 1 || j.Last.Remote != "+1 WEST" || j.Last.Details != "V.17 14400, ECM, MMR" || j.Calls == nil || j.Calls.Answered != 1 {
				t.Errorf("%s: %+v, %+v, %+v", id, j, j.Last, j.Calls)
			}
		}
	})
}

// endsIn is a document whose last page has another format.
type endsIn struct {
	sheets
	last modem.Page
}

func (d endsIn) Page(i int) (modem.Page, error) {
	if i > 0 && i == d.Len()-1 {
		return d.last, nil
	}
	return d.sheets.Page(i)
}

// A fax gets its own call where the receiver would take it for a part of the previous one.
func TestBoundaryBetweenFaxes(t *testing.T) {
	for name, test := range map[string]struct {
		last    modem.Page
		rejects int
		want    string
	}{
		"same format":        {modem.Page{Image: t4.NewBitmap(8, 9)}, 0, "[[2 1]] [sent 2/2 sent 1/1]"},
		"other resolution":   {modem.Page{Image: t4.NewBitmap(8, 9), Resolution: t4.Fine}, 0, "[[2] [1]] [sent 2/2 sent 1/1]"},
		"other width":        {modem.Page{Image: t4.NewBitmap(16, 9)}, 0, "[[2] [1]] [sent 2/2 sent 1/1]"},
		"last page rejected": {modem.Page{Image: t4.NewBitmap(8, 9)}, 2, "[[1] [1]] [failed 1/2 sent 1/1]"},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, r := newCluster(t), &remote{rejects: test.rejects}
			fetch := func(_ context.Context, doc fax.Document) (Document, error) {
				return endsIn{sheets(doc.Pages), test.last}, nil
			}
			defer c.openWith("south", true, t.TempDir(), r.answer, fetch, func(*Config) {}).close()
			c.submit("f0", "1", 2)
			time.Sleep(time.Second)
			c.submit("f1", "1", 1)
			time.Sleep(time.Minute)
			if got := fmt.Sprint(r.pageCounts(), c.states("f0", "f1")); got != test.want || c.job("f1").Tries != 1 {
				t.Errorf("%s: got %s in %d tries, want %s", name, got, c.job("f1").Tries, test.want)
			}
		})
	}
}

// If a station hangs up after the first fax, that fax is sent. The others get separate
// calls, now and in future.
func TestOneFaxInEachCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, r := newCluster(t), &remote{}
		one := station.Known{One: station.Trouble{Count: 1, Last: time.Now()}}
		r.ends = func(call, page int) *modem.Report {
			if call == 0 && page == 1 {
				return &modem.Report{Status: status.Disconnected, Duration: time.Second, Known: one}
			}
			return nil
		}
		defer c.party(t, r, 1, 1, 1).close()
		time.Sleep(2 * time.Minute)
		if got := c.states("f0", "f1", "f2"); !slices.Equal(got, []string{"sent 1/1", "sent 1/1", "sent 1/1"}) {
			t.Errorf("in the end: %v", got)
		}
		if want := [][]int{{1, 0}, {1}, {1}}; fmt.Sprint(r.pageCounts()) != fmt.Sprint(want) {
			t.Errorf("the calls brought %v, want %v", r.pageCounts(), want)
		}
	})
}

// A busy number or a dropped call is not redialled for each waiting fax.
func TestSharedCallFailure(t *testing.T) {
	for _, c := range []struct {
		what  string
		ends  func(call, page int) *modem.Report
		calls int // in the first 50 seconds
		then  []string
	}{
		{"cut off in the second fax", func(call, page int) *modem.Report {
			if call == 0 && page == 2 {
				return &modem.Report{Status: status.LineDropped, Duration: time.Second}
			}
			return nil
		}, 1, []string{"sent 1/1", "queued 1/2", "queued 0/1"}},
		{"the first one is cancelled", nil, 2, []string{"cancelled 0/1", "sent 2/2", "sent 1/1"}},
	} {
		t.Run(c.what, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				office, r := newCluster(t), &remote{ends: c.ends}
				defer office.party(t, r, 1, 2, 1).close()
				if c.ends == nil {
					if _, err := office.apply(ledger.Direct{Job: "f0", State: fax.Cancelled, By: "reception", Node: "south", At: fax.At(time.Now())}); err != nil {
						t.Fatal(err)
					}
				}
				time.Sleep(47 * time.Second)
				if got := office.states("f0", "f1", "f2"); !slices.Equal(got, c.then) || len(r.pageCounts()) != c.calls {
					t.Errorf("%v after %d calls, want %v after %d", got, len(r.pageCounts()), c.then, c.calls)
				}
				time.Sleep(10 * time.Minute)
				for _, id := range []string{"f1", "f2"} {
					if j := office.job(id); j.State != fax.Done {
						t.Errorf("%s is %s in the end", id, j.State)
					}
				}
			})
		})
	}
}

// After a crash during a shared call, no confirmed page is resent.
func TestCrashInACallWithSeveralFaxes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, r, dir := newCluster(t), &remote{}, t.TempDir()
		s := c.office(dir, r)
		for i := range 3 {
			c.submit(fmt.Sprint("f", i), "1", 2)
			time.Sleep(time.Second)
		}
		time.Sleep(30 * time.Second) // in the second page of the second fax
		c.setCut("south", true)      // the ledger gets no more reports
		s.close()
		c.setCut("south", false)
		defer c.office(dir, r).close()
		time.Sleep(10 * time.Minute)
		if got := c.states("f0", "f1", "f2"); !slices.Equal(got, []string{"sent 2/2", "sent 2/2", "sent 2/2"}) {
			t.Errorf("in the end: %v", got)
		}
		pages := 0
		for _, call := range r.pageCounts() {
			for _, n := range call {
				pages += n
			}
		}
		if pages != 6 {
			t.Errorf("%d pages were sent for 6: %v", pages, r.pageCounts())
		}
	})
}

// A fax waiting in a shared call is not sent once the node has been partitioned for longer
// than its lease: another node may have sent it.
func TestCutOffInACallWithSeveralFaxes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, r := newCluster(t), &remote{}
		defer c.party(t, r, 12, 1).close()
		time.Sleep(10 * time.Second)
		if j := c.job("f1"); j.State != fax.Dialing {
			t.Fatalf("f1 is %s, and does not wait in the call", j.State)
		}
		c.cutOff()
		time.Sleep(10 * time.Minute)
		if got := c.states("f0", "f1"); !slices.Equal(got, []string{"sent 12/12", "queued 0/1"}) {
			t.Errorf("in the end: %v", got)
		}
		if want := [][]int{{12}}; fmt.Sprint(r.pageCounts()) != fmt.Sprint(want) {
			t.Errorf("the calls brought %v, want %v", r.pageCounts(), want)
		}
	})
}

// A fax interrupted in a shared call does not restart at its first page, regardless of the
// modem's report.
func TestSharedCallDropsWithinFax(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, r := newCluster(t), &remote{}
		one := station.Known{One: station.Trouble{Count: 1, Last: time.Now()}}
		r.ends = func(call, page int) *modem.Report {
			if call == 0 && page == 2 {
				return &modem.Report{Status: status.Disconnected, Duration: time.Second, Known: one}
			}
			return nil
		}
		defer c.party(t, r, 1, 2).close()
		time.Sleep(10 * time.Minute)
		if got := c.states("f0", "f1"); !slices.Equal(got, []string{"sent 1/1", "sent 2/2"}) {
			t.Errorf("in the end: %v", got)
		}
		if want := [][]int{{1, 1}, {1}}; fmt.Sprint(r.pageCounts()) != fmt.Sprint(want) {
			t.Errorf("the calls brought %v, want %v", r.pageCounts(), want)
		}
	})
}

// A reply goes to the caller ID or the station ID, so a fax never travels under another sender's.
func TestSendersDoNotShareACall(t *testing.T) {
	initial := func(_ string, j *fax.Job) string { return j.ID[:1] }
	for name, configure := range map[string]func(*Config){
		"caller ID":  func(cfg *Config) { cfg.CallerID = initial },
		"station ID": func(cfg *Config) { cfg.StationID = initial },
	} {
		synctest.Test(t, func(t *testing.T) {
			c, r := newCluster(t), &remote{}
			fetch := func(_ context.Context, doc fax.Document) (Document, error) { return sheets(doc.Pages), nil }
			defer c.openWith("south", true, t.TempDir(), r.answer, fetch, configure).close()
			for i, id := range []string{"a1", "b1", "a2"} {
				c.submit(id, "1", i+1)
				time.Sleep(time.Second)
			}
			time.Sleep(2 * time.Minute)
			if got := fmt.Sprint(r.pageCounts()); got != "[[1 3] [2]]" {
				t.Errorf("with a %s for each sender, the calls brought %s", name, got)
			}
		})
	}
}
