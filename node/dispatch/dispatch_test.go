package dispatch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/journal"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/dialplan"
	"github.com/faxmesh/faxmesh/node/queue"
	"github.com/faxmesh/faxmesh/test/ground"
)

var quiet = slog.New(slog.NewTextHandler(io.Discard, nil))

// cluster is a real ledger without Raft: all nodes of a test share one state.
type cluster struct {
	t      testing.TB
	ledger *ledger.Ledger

	mu    sync.Mutex
	index uint64
	cut   map[string]bool                             // nodes without a quorum
	late  time.Duration                               // delay of renewal responses, as for a frozen node
	dead  map[string]bool                             // nodes that do not respond
	old   map[string][]fax.Job                        // the running jobs as seen by nodes with a stale ledger
	alone map[string]bool                             // partitioned nodes that know they are islands
	take  func(ledger.Command) (ledger.Result, error) // applies an island's commands
	lines map[string]fax.LineState
	own   Inside                         // the cluster's own numbers, if any
	keep  func(*journal.Journal) Journal // wraps a node's journal; may be nil
	log   []ledger.Command
	bells []chan struct{}

	reads atomic.Int64 // of the queue
}

func newCluster(t testing.TB) *cluster {
	l, err := ledger.Open(filepath.Join(t.TempDir(), "ledger"), quiet)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	c := &cluster{t: t, ledger: l, cut: map[string]bool{}, dead: map[string]bool{"gone": true}, lines: map[string]fax.LineState{}}
	c.setLine("south", "s1", "free")
	return c
}

func (c *cluster) apply(cmd ledger.Command) (ledger.Result, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	data, err := ledger.Encode(cmd)
	if err != nil {
		return ledger.Result{}, err
	}
	c.index++
	r, err := c.ledger.ApplyBatch([]ledger.Entry{{Index: c.index, Data: data}})
	if err != nil {
		return ledger.Result{}, err
	}
	if r[0].Err == nil {
		c.log = append(c.log, cmd)
	}
	c.ringLocked()
	return r[0], nil
}

func (c *cluster) ringLocked() {
	for _, b := range c.bells {
		select {
		case b <- struct{}{}:
		default:
		}
	}
}

func (c *cluster) setLine(node, name, state string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lines[node+name] = fax.LineState{Node: node, Name: name, State: state}
	c.ringLocked()
}

func (c *cluster) setCut(node string, cut bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cut[node] = cut
}

func (c *cluster) changed() (<-chan struct{}, func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	b := make(chan struct{}, 1)
	c.bells = append(c.bells, b)
	return b, func() {}
}

// applyAll applies commands at once.
func (c *cluster) applyAll(commands []ledger.Command) {
	c.t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	var entries []ledger.Entry
	for _, cmd := range commands {
		data, err := ledger.Encode(cmd)
		if err != nil {
			c.t.Fatal(err)
		}
		c.index++
		entries = append(entries, ledger.Entry{Index: c.index, Data: data})
	}
	results, err := c.ledger.ApplyBatch(entries)
	if err != nil {
		c.t.Fatal(err)
	}
	for _, r := range results {
		if r.Err != nil {
			c.t.Fatal(r.Err)
		}
	}
}

func (c *cluster) submit(id, number string, pages int) {
	c.t.Helper()
	c.applyAll([]ledger.Command{submit(id, number, pages)})
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ringLocked()
}

func submit(id, number string, pages int) ledger.Command {
	return ledger.Submit{Job: fax.Job{ID: id, Owner: "reception", Number: number, Home: "north",
		Submitted: fax.At(time.Now()), Fax: fax.Document{Hash: fmt.Sprintf("%064x", 1), Size: 9, Pages: pages}}}
}

func (c *cluster) job(id string) fax.Job {
	c.t.Helper()
	j, err := c.ledger.Job(id)
	if err != nil {
		c.t.Fatal(err)
	}
	return j
}

func (c *cluster) history() []ledger.Command {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.log)
}

// member is the cluster as one node sees it.
type member struct {
	*cluster
	name   string
	leader bool
}

func (m member) Propose(ctx context.Context, cmd ledger.Command) (ledger.Result, error) {
	m.mu.Lock()
	cut, late, alone, take := m.cut[m.name], m.late, m.alone[m.name], m.take
	m.mu.Unlock()
	if _, renews := cmd.(ledger.Progress); renews && late > 0 {
		defer time.Sleep(late) // committed, but the frozen node does not see the response yet
	}
	if alone {
		return take(cmd)
	}
	if cut {
		<-ctx.Done()
		return ledger.Result{}, ctx.Err()
	}
	return m.apply(cmd)
}

func (m member) IsLeader() bool { return m.leader }

func (m member) Alone() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.alone[m.name]
}

func (m member) Running() ([]fax.Job, error) {
	if old, still := m.old[m.name]; still {
		return slices.Clone(old), nil
	}
	return m.ledger.Jobs(ledger.JobFilter{States: []fax.State{fax.Assigned, fax.Dialing, fax.Sending}})
}

func (m member) Waiting(after ledger.Place, limit int) ([]fax.Job, error) {
	m.reads.Add(1)
	return m.ledger.Jobs(ledger.JobFilter{States: []fax.State{fax.Queued}, Oldest: true, After: after, Limit: limit})
}

func (m member) ChangedJobs(after uint64) ([]fax.Job, uint64, bool, error) {
	return m.ledger.ChangedJobs(after)
}

func (m member) DialPlan() (*dialplan.Plan, error) {
	c, err := m.ledger.Calling()
	if err != nil {
		return nil, err
	}
	return dialplan.New(dialplan.Source{Rules: c.Plan, Older: c.Rules, Nodes: c.Nodes}), nil
}
func (m member) Overdue(now fax.Millis) ([]fax.Job, fax.Millis, error) { return m.ledger.Overdue(now) }

func (m member) Lines() []fax.LineState {
	m.mu.Lock()
	defer m.mu.Unlock()
	var all []fax.LineState
	for _, l := range m.lines {
		all = append(all, l)
	}
	return all
}

func (m member) Answers(_ context.Context, node string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return !m.dead[node]
}

func (m member) Understood(ledger.Command) bool { return true }

type document int

func (d document) Len() int                     { return int(d) }
func (d document) Page(int) (modem.Page, error) { return modem.Page{}, nil }
func (d document) Close() error                 { return nil }

// server is a node's dispatcher with a scripted line.
type server struct {
	*Dispatch
	journal *journal.Journal
}

type dialler func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report

func (c *cluster) serve(name string, leader bool, dir string, dial dialler) *server {
	c.t.Helper()
	return c.open(name, leader, dir, dial, func(_ context.Context, doc fax.Document) (Document, error) { return document(doc.Pages), nil })
}

// open is serve with a way to fetch documents.
func (c *cluster) open(name string, leader bool, dir string, dial dialler, fetch func(context.Context, fax.Document) (Document, error)) *server {
	c.t.Helper()
	return c.openWith(name, leader, dir, dial, fetch, func(*Config) {})
}

// openWith is open with further settings.
func (c *cluster) openWith(name string, leader bool, dir string, dial dialler, fetch func(context.Context, fax.Document) (Document, error), set func(*Config)) *server {
	c.t.Helper()
	j, err := journal.Open(filepath.Join(dir, "journal"), quiet)
	if err != nil {
		c.t.Fatal(err)
	}
	var kept Journal = j
	if c.keep != nil {
		kept = c.keep(j)
	}
	cfg := Config{Node: name, Cluster: member{c, name, leader}, Journal: kept, Changed: c.changed, Dial: dial,
		Stations: filepath.Join(dir, "stations.json"),
		Document: fetch, Inside: c.own, Log: quiet}
	set(&cfg)
	d, err := Open(cfg)
	if err != nil {
		c.t.Fatal(err)
	}
	return &server{d, j}
}

func (s *server) close() {
	s.Close()
	s.journal.Close()
}

func noCall(t *testing.T) dialler {
	return func(context.Context, string, string, modem.Outgoing) modem.Report {
		t.Error("dialled, but must not")
		return modem.Report{Status: status.Busy}
	}
}

// sends confirms all pages from out.First on, one each second.
func sends(_ context.Context, _, _ string, out modem.Outgoing) modem.Report {
	for i := out.First; i < out.Pages.Len(); i++ {
		out.Stage(modem.Stage{Name: "page", Page: i, Detail: "V.17 14400, ECM, MMR"})
		time.Sleep(time.Second)
		if err := out.Confirmed(i); err != nil {
			return modem.Report{Status: status.Aborted, Err: err}
		}
	}
	return modem.Report{Status: status.OK, Pages: out.Pages.Len() - out.First, Remote: "+1 WEST"}
}

func kinds(log []ledger.Command) (names []string) {
	for _, c := range log {
		switch c := c.(type) {
		case ledger.Assign:
			names = append(names, fmt.Sprintf("assign %d %s/%s", c.Attempt, c.Node, c.Line))
		case ledger.Progress:
			names = append(names, fmt.Sprintf("%s %d", c.State, c.Confirmed))
		case ledger.Finish:
			names = append(names, fmt.Sprintf("finish %s %d", c.State, c.Confirmed))
		}
	}
	return names
}

func TestSend(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		s := c.serve("south", true, t.TempDir(), sends)
		defer s.close()
		c.submit("a", "+1 (2) 3", 3)
		time.Sleep(5 * time.Second)
		j := c.job("a")
		if j.State != fax.Done || j.Confirmed != 3 || j.Last.Status != 0 || j.Last.Remote != "+1 WEST" || j.Tries != 1 {
			t.Errorf("job = %+v, last %+v", j, j.Last)
		}
		want := []string{"assign 1 south/s1", "dialing 0", "sending 0", "sending 1", "sending 2", "sending 3", "finish sent 3"}
		// Updates are combined: confirming a page and starting the next may be one.
		got := slices.Compact(kinds(c.history()))
		if !slices.Equal(got, want) && !slices.Equal(got, slices.Delete(slices.Clone(want), 5, 6)) {
			t.Errorf("told %q, want %q", got, want)
		}
		if r, _ := s.journal.Records(); len(r) != 0 {
			t.Errorf("the journal still has %d records", len(r))
		}
	})
}

// Any number of jobs waiting for a busy node do not keep later jobs from being sent and
// retried on time. The queue is read only once.
func TestLongQueue(t *testing.T) {
	ground.Bulk(t)
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		commands := []ledger.Command{
			ledger.PutNode{Node: fax.Node{Name: "gone", Fingerprint: fmt.Sprintf("%064x", 2)}},
			ledger.PutDialRule{Rule: fax.DialRule{Prefix: "9", Node: "gone"}},
		}
		c.setLine("gone", "g1", "sending")
		const rounds = 3
		for i := range (rounds-1)*queuePage*queuePages + 7 {
			commands = append(commands, submit(fmt.Sprint("b", i), "9", 1))
		}
		c.applyAll(commands)
		time.Sleep(time.Second)
		c.submit("late", "1", 1)
		c.submit("later", "2", 1)
		busy := true
		s := c.serve("south", true, t.TempDir(), func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report {
			if out.Number == "2" && busy {
				busy = false
				return modem.Report{Status: status.Busy}
			}
			return sends(ctx, line, job, out)
		})
		defer s.close()
		time.Sleep(4 * time.Second)
		if late, later := c.job("late"), c.job("later"); late.State != fax.Done || later.State != fax.Queued || later.Tries != 1 {
			t.Fatalf("behind a blocked queue the jobs are %s and %s after %d tries", late.State, later.State, later.Tries)
		}
		before := c.reads.Load()
		time.Sleep(time.Until(c.job("later").NotBefore.Time()) + 2*time.Second)
		if j := c.job("later"); j.State != fax.Done || j.Tries != 2 {
			t.Errorf("tried again, the job is %s after %d tries", j.State, j.Tries)
		}
		if n := c.reads.Load() - before; n > 0 {
			t.Errorf("the queue was read %d times", n)
		}
	})
}

// longer reports whether got is set plus up to a quarter of jitter.
func longer(got, set time.Duration) bool { return got >= set && got <= set+set/4 }

// A number is busy twice, then the fax is sent. The leader follows the retry schedule
// without being woken.
func TestRetry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		var at []time.Duration
		begun := time.Now()
		s := c.serve("south", true, t.TempDir(), func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report {
			if at = append(at, time.Since(begun).Round(time.Second)); len(at) < 3 {
				return modem.Report{Status: status.Busy}
			}
			return sends(ctx, line, job, out)
		})
		defer s.close()
		c.submit("a", "1", 1)
		time.Sleep(10 * time.Minute)
		if j := c.job("a"); j.State != fax.Done || j.Tries != 3 {
			t.Errorf("job = %+v", j)
		}
		if len(at) != 3 || at[0] != 0 || !longer(at[1], time.Minute) || !longer(at[2]-at[1], 2*time.Minute) {
			t.Errorf("dialled at %v, want it at once, after a minute or little more, and after two", at)
		}
	})
}

// The sender's limit on attempts also counts a call with an unknown result.
func TestTries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, dir := newCluster(t), t.TempDir()
		order := submit("a", "1", 1).(ledger.Submit)
		order.Job.Effort = &fax.Effort{Tries: 2}
		s := c.serve("south", true, dir, func(context.Context, string, string, modem.Outgoing) modem.Report {
			return modem.Report{Status: status.Busy}
		})
		defer s.close()
		c.applyAll([]ledger.Command{order})
		time.Sleep(time.Hour)
		if j := c.job("a"); j.State != fax.Undone || j.Tries != 2 {
			t.Errorf("job = %+v", j)
		}
		order.Job.Tries = 2
		if f := unseen(&order.Job, "south", false, queue.Policy{}, 1); f.State != fax.Undone {
			t.Errorf("unseen: %+v", f)
		}
	})
}

func TestCancelWhileRunning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		s := c.serve("south", true, t.TempDir(), func(ctx context.Context, _, _ string, out modem.Outgoing) modem.Report {
			if err := out.Confirmed(0); err != nil {
				t.Error(err)
			}
			<-ctx.Done()
			return modem.Report{Status: status.Aborted}
		})
		defer s.close()
		c.submit("a", "1", 2)
		time.Sleep(time.Second)
		if r, err := c.apply(ledger.Direct{Job: "a", State: fax.Cancelled, By: "reception", Node: "north", At: fax.At(time.Now())}); err != nil || r.Err != nil {
			t.Fatal(err, r.Err)
		}
		time.Sleep(time.Second)
		if j := c.job("a"); j.State != fax.Cancelled || j.Confirmed != 1 || j.Reason != "cancelled by reception" {
			t.Errorf("job = %+v", j)
		}
	})
}

// A call that outlasts its lease renews it, and the leader does not reclaim it.
func TestLeaseIsRenewed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		calls := 0
		s := c.serve("south", true, t.TempDir(), func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report {
			calls++
			select {
			case <-time.After(15 * time.Minute): // longer than a lease, shorter than the call timeout
			case <-ctx.Done():
			}
			return sends(ctx, line, job, out)
		})
		defer s.close()
		c.submit("a", "1", 1)
		for range 14 {
			time.Sleep(time.Minute)
			if j := c.job("a"); j.Last.Until < fax.At(time.Now()) || !j.State.Running() {
				t.Fatalf("the lease ran out: %+v, last %+v", j, j.Last)
			}
		}
		time.Sleep(5 * time.Minute)
		if j := c.job("a"); j.State != fax.Done || calls != 1 {
			t.Errorf("after %d calls: %+v", calls, j)
		}
	})
}

// A node that loses its quorum during a call finishes the call. The leader would retry only
// after the call timeout; here the node returns first.
func TestPartitionDuringCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		lead := c.serve("north", true, t.TempDir(), noCall(t))
		defer lead.close()
		s := c.serve("south", false, t.TempDir(), func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report {
			c.setCut("south", true)
			time.Sleep(5 * time.Minute)
			return sends(ctx, line, job, out)
		})
		defer s.close()
		c.setLine("north", "n1", "free")
		if r, err := c.apply(ledger.PutNode{Node: fax.Node{Name: "south", PeerAddr: "h:1", ClientAddr: "h:2", Fingerprint: fmt.Sprintf("%064x", 2)}}); err != nil || r.Err != nil {
			t.Fatal(err, r.Err)
		}
		if r, err := c.apply(ledger.PutDialRule{Rule: fax.DialRule{Prefix: "1", Node: "south"}, Node: "north"}); err != nil || r.Err != nil {
			t.Fatal(err, r.Err)
		}
		c.submit("a", "1", 2)
		time.Sleep(8 * time.Minute)
		if j := c.job("a"); !j.State.Running() || j.Tries != 1 {
			t.Fatalf("while the node is cut off: %+v", j)
		}
		c.setCut("south", false)
		time.Sleep(time.Minute)
		if j := c.job("a"); j.State != fax.Done || j.Confirmed != 2 || j.Tries != 1 {
			t.Errorf("after it is back: %+v", j)
		}
	})
}

// The dialled attempt of a node that never returns is reclaimed only after the call
// timeout. The node may only have been partitioned and have sent the fax, so it is not
// silently resent. For undialled attempts see TestTakeBack.
func TestReclaim(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.submit("a", "1", 1)
		now := fax.At(time.Now())
		if r, err := c.apply(ledger.Assign{Job: "a", Attempt: 1, Node: "gone", Line: "g1", At: now, Until: now + 30_000}); err != nil || r.Err != nil {
			t.Fatal(err, r.Err)
		}
		if r, err := c.apply(ledger.Progress{Job: "a", Attempt: 1, Node: "gone", State: fax.Dialing, At: now, Until: now + 30_000}); err != nil || r.Err != nil {
			t.Fatal(err, r.Err)
		}
		s := c.serve("south", true, t.TempDir(), sends)
		defer s.close()
		last := 30*time.Second + queue.LongestCall(1) + queue.Skew
		time.Sleep(last - time.Second)
		if j := c.job("a"); j.State != fax.Dialing {
			t.Fatalf("reclaimed too early: %+v", j)
		}
		time.Sleep(2 * time.Second)
		if j := c.job("a"); j.State != fax.Undone || j.Last.Status != int(status.MayHaveArrived) || !strings.Contains(j.Reason, "may have arrived") {
			t.Fatalf("not reclaimed: %+v", j)
		}
		c.applyAll([]ledger.Command{ledger.Finish{Job: "a", Attempt: 1, Node: "gone", State: fax.Done, Confirmed: 1, At: fax.At(time.Now())}})
		if j := c.job("a"); j.State != fax.Done || j.Last.Node != "gone" {
			t.Errorf("when the node is back, and has sent it: %+v", j)
		}
	})
}

// After a crash during a call, sending resumes at the first unconfirmed page. Confirmed
// pages count even if they were never reported.
func TestRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, dir := newCluster(t), t.TempDir()
		s := c.serve("south", true, dir, func(ctx context.Context, _, _ string, out modem.Outgoing) modem.Report {
			c.setCut("south", true) // the ledger gets no more reports
			if err := errors.Join(out.Confirmed(0), out.Confirmed(1)); err != nil {
				t.Error(err)
			}
			<-ctx.Done()
			return modem.Report{Status: status.Aborted}
		})
		c.submit("a", "1", 4)
		time.Sleep(time.Second)
		before, err := s.journal.Records()
		if err != nil {
			t.Fatal(err)
		}
		s.close()

		// Simulate a crash: keep only the records before the result.
		dead := t.TempDir()
		j, err := journal.Open(filepath.Join(dead, "journal"), quiet)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range before {
			if err := j.Append(r); err != nil {
				t.Fatal(err)
			}
		}
		j.Close()
		if at := c.job("a"); at.Confirmed != 0 || !at.State.Running() {
			t.Fatalf("the ledger knows too much for this test: %+v", at)
		}
		c.setCut("south", false)
		var first []int
		s = c.serve("south", true, dead, func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report {
			first = append(first, out.First)
			return sends(ctx, line, job, out)
		})
		defer s.close()
		time.Sleep(100 * time.Millisecond)
		if j := c.job("a"); j.State != fax.Queued || j.Confirmed != 2 || j.Last.Status != int(status.Unseen) {
			t.Fatalf("after the restart: %+v, last %+v", j, j.Last)
		}
		time.Sleep(3 * time.Minute)
		if j := c.job("a"); j.State != fax.Done || j.Confirmed != 4 || !slices.Equal(first, []int{2}) {
			t.Errorf("then: %+v, begun at pages %v", j, first)
		}
	})
}

// If all pages were confirmed before a crash, the fax is done and is not resent.
func TestRestartAfterLastPage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, dir := newCluster(t), t.TempDir()
		c.submit("a", "1", 2)
		now := fax.At(time.Now())
		if r, err := c.apply(ledger.Assign{Job: "a", Attempt: 1, Node: "south", Line: "s1", At: now, Until: now + 30_000}); err != nil || r.Err != nil {
			t.Fatal(err, r.Err)
		}
		j, err := journal.Open(filepath.Join(dir, "journal"), quiet)
		if err != nil {
			t.Fatal(err)
		}
		for _, text := range []string{`somebody else's`, `call {"job":"a","attempt":1,"pages":2,"confirmed":2}`} {
			if err := j.Append([]byte(text)); err != nil {
				t.Fatal(err)
			}
		}
		j.Close()
		s := c.serve("south", true, dir, noCall(t))
		defer s.close()
		time.Sleep(time.Hour)
		if j := c.job("a"); j.State != fax.Done || j.Confirmed != 2 {
			t.Errorf("job = %+v", j)
		}
		if r, _ := s.journal.Records(); len(r) != 1 || string(r[0]) != "somebody else's" {
			t.Errorf("journal = %q", r)
		}
	})
}

// A node does not dial under a lease that cannot be renewed or has expired.
func TestNoQuorumNoCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.setCut("south", true)
		s := c.serve("south", false, t.TempDir(), noCall(t))
		defer s.close()
		c.submit("a", "1", 1)
		c.submit("b", "2", 1)
		now := fax.At(time.Now())
		for _, a := range []ledger.Assign{
			{Job: "a", Attempt: 1, Node: "south", Line: "s1", At: now, Until: now + 30_000},
			{Job: "b", Attempt: 1, Node: "south", Line: "s2", At: now - 30_000, Until: now - 1},
		} {
			if r, err := c.apply(a); err != nil || r.Err != nil {
				t.Fatal(err, r.Err)
			}
		}
		time.Sleep(time.Minute)
		c.setCut("south", false)
		time.Sleep(time.Minute)
		for _, id := range []string{"a", "b"} {
			if j := c.job(id); j.State != fax.Queued || j.Reason == "" {
				t.Errorf("job = %+v", j)
			}
		}
	})
}

// A node frozen between renewing its lease and dialling does not dial after the lease has
// expired, even if the attempt was not revoked.
func TestLeaseRunsOutBeforeDialling(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.late = queue.Lease
		var dialled atomic.Int32
		s := c.serve("south", true, t.TempDir(), func(ctx context.Context, device, number string, out modem.Outgoing) modem.Report {
			dialled.Add(1)
			return sends(ctx, device, number, out)
		})
		defer s.close()
		c.submit("a", "1", 1)
		time.Sleep(queue.Lease + time.Second)
		if n := dialled.Load(); n != 0 {
			t.Errorf("dialled %d times without a lease", n)
		}
		c.mu.Lock()
		c.late = 0
		c.mu.Unlock()
		time.Sleep(10 * time.Minute)
		if j := c.job("a"); j.State != fax.Done || dialled.Load() != 1 {
			t.Errorf("after it is awake: %+v, dialled %d times", j, dialled.Load())
		}
	})
}

// A job that was assigned in time is not dialled if its node gets to it after the deadline.
func TestDeadlinePassesBeforeDialling(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.late = 3 * time.Second
		s := c.serve("south", true, t.TempDir(), func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report {
			t.Error("dialled after the deadline")
			return sends(ctx, line, job, out)
		})
		defer s.close()
		o := submit("a", "1", 1).(ledger.Submit)
		o.Job.Effort = &fax.Effort{Before: fax.At(time.Now().Add(time.Second))}
		if r, err := c.apply(o); err != nil || r.Err != nil {
			t.Fatal(err, r.Err)
		}
		time.Sleep(time.Minute)
		if j := c.job("a"); j.State != fax.Undone || !strings.Contains(j.Reason, "had to arrive before") {
			t.Errorf("the job is %s: %q", j.State, j.Reason)
		}
	})
}

// Stopping a node requeues its job at once.
func TestClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		s := c.serve("south", true, t.TempDir(), func(ctx context.Context, _, _ string, out modem.Outgoing) modem.Report {
			if err := out.Confirmed(0); err != nil {
				t.Error(err)
			}
			<-ctx.Done()
			return modem.Report{Status: status.Aborted}
		})
		c.submit("a", "1", 2)
		time.Sleep(time.Second)
		s.close()
		s.Close()
		if j := c.job("a"); j.State != fax.Queued || j.Confirmed != 1 || j.NotBefore > fax.At(time.Now())+10_000 {
			t.Errorf("job = %+v", j)
		}
	})
}

// fullJournal rejects records while it is full.
type fullJournal struct {
	*journal.Journal
	full atomic.Bool
}

func (j *fullJournal) Append(record []byte) error {
	if j.full.Load() {
		return syscall.ENOSPC
	}
	return j.Journal.Append(record)
}

// A journal write failure ends the call, but the page counts as confirmed and the next call
// starts after it.
func TestJournalFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		var disk fullJournal
		var firsts []int
		c.keep = func(j *journal.Journal) Journal { disk.Journal = j; return &disk }
		s := c.serve("south", true, t.TempDir(), func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report {
			if firsts = append(firsts, out.First); len(firsts) > 1 {
				return sends(ctx, line, job, out)
			}
			if err := out.Confirmed(0); err != nil {
				t.Error(err)
			}
			disk.full.Store(true)
			time.AfterFunc(time.Minute, func() { disk.full.Store(false) })
			err := out.Confirmed(1)
			if !errors.Is(err, syscall.ENOSPC) {
				t.Errorf("a page that is not in the journal: %v", err)
			}
			return modem.Report{Status: status.ModemFailure, Err: err}
		})
		defer s.close()
		c.submit("a", "1", 3)
		time.Sleep(time.Second)
		if j := c.job("a"); j.State != fax.Queued || j.Confirmed != 2 {
			t.Errorf("while the journal is full: %+v", j)
		}
		time.Sleep(time.Hour)
		if j := c.job("a"); j.State != fax.Done || !slices.Equal(firsts, []int{0, 2}) {
			t.Errorf("calls began at pages %v, and the job is %+v", firsts, j)
		}
	})
}
