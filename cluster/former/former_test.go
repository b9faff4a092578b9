package former

import (
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// testLedger is a ledger driven by a test.
type testLedger struct {
	t      *testing.T
	Ledger *ledger.Ledger
	index  uint64
}

func newTestLedger(t *testing.T, name string) *testLedger {
	l, err := ledger.Open(filepath.Join(t.TempDir(), name), slog.New(slog.NewTextHandler(io.Discard, nil)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return &testLedger{t: t, Ledger: l}
}

// apply applies commands that must all succeed.
func (s *testLedger) apply(commands ...ledger.Command) {
	s.t.Helper()
	entries := make([]ledger.Entry, len(commands))
	for i, c := range commands {
		data, err := ledger.Encode(c)
		if err != nil {
			s.t.Fatal(err)
		}
		s.index++
		entries[i] = ledger.Entry{Index: s.index, Data: data}
	}
	results, err := s.Ledger.ApplyBatch(entries)
	for i, r := range results {
		if r.Err != nil {
			s.t.Fatalf("%#v: %+v", commands[i], r)
		}
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// refused counts the imported commands that were rejected.
func (s *testLedger) refused() (n int) {
	for a := range s.Ledger.WholeActivity() {
		if a.What == "import-refused" {
			n++
			s.t.Log(a.Detail)
		}
	}
	return n
}

func (s *testLedger) job(id string) *fax.Job {
	j, err := s.Ledger.Job(id)
	if err != nil {
		return nil
	}
	return &j
}

var now = fax.At(time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC))

func submit(id string) ledger.Submit {
	return ledger.Submit{Job: fax.Job{ID: id, Owner: "clerk", Number: "0301", Home: "west", Submitted: now - 1000, Fax: fax.Document{Hash: strings.Repeat("0", 64), Size: 1, Pages: 3}}}
}

func assign(n int, node string) ledger.Assign {
	return ledger.Assign{Job: "j", Attempt: n, Node: node, Line: "1", At: now - 900, Until: now}
}

func finish(n int, node string, state fax.State, pages int) ledger.Finish {
	return ledger.Finish{Job: "j", Attempt: n, Node: node, State: state, Confirmed: pages, At: now - 500}
}

// reconcile alternates Next and import, as a handover does. It returns the number of
// imports and the last step.
func reconcile(t *testing.T, cluster *testLedger, f Job) (told int, last Step) {
	t.Helper()
	for told < 5 {
		if last = f.Next(cluster.job("j"), told > 0); len(last.Commands) == 0 {
			return told, last
		}
		batches, tooLarge, err := Batches([][]ledger.Command{last.Commands})
		if err != nil || len(batches) != 1 || len(tooLarge) > 0 {
			t.Fatalf("%d batches, %d too large, %v", len(batches), len(tooLarge), err)
		}
		told++
		next, err := cluster.Ledger.Imported(f.Node, "e")
		if err != nil {
			t.Fatal(err)
		}
		cluster.apply(ledger.Import{Node: f.Node, Era: "e", First: next, Commands: batches[0], At: now})
	}
	t.Fatalf("there is no end: %+v", last)
	return 0, last
}

// TestNext checks the cluster's final state for each combination of the two sides' views.
func TestNext(t *testing.T) {
	asked := submit("j")
	asked.Job.Asked = []string{"south"}
	south := ledger.PutNode{Node: fax.Node{Name: "south", Fingerprint: strings.Repeat("a", 64)}}
	held := submit("j")
	held.Job.State = fax.Held
	for _, c := range []struct {
		name          string
		west, cluster []ledger.Command
		want          fax.State
		confirmed     int
		step          Step
	}{
		{"waits there, unknown here", []ledger.Command{submit("j")}, nil, fax.Queued, 0, Step{}},
		{"sent there, unknown here", []ledger.Command{submit("j"), assign(1, "west"), finish(1, "west", fax.Done, 3)}, nil, fax.Done, 3, Step{}},
		{"sent there by another, unknown here", []ledger.Command{submit("j"), assign(1, "south"), finish(1, "south", fax.Done, 3)}, nil, fax.Done, 3, Step{}},
		{"half sent there, unknown here", []ledger.Command{submit("j"), assign(1, "west"), finish(1, "west", fax.Queued, 2)}, nil, fax.Queued, 2, Step{}},
		{"failed there, unknown here", []ledger.Command{submit("j"), assign(1, "west"), finish(1, "west", fax.Undone, 1)}, nil, fax.Undone, 1, Step{}},
		{"cancelled there, unknown here", []ledger.Command{submit("j"), ledger.Direct{Job: "j", State: fax.Cancelled, By: "clerk", Node: "west"}}, nil, fax.Cancelled, 0, Step{}},
		{"held there, unknown here", []ledger.Command{held}, nil, fax.Held, 0, Step{}},
		{"sent there, waits here", []ledger.Command{submit("j"), assign(1, "west"), finish(1, "west", fax.Done, 3)}, []ledger.Command{submit("j")}, fax.Done, 3, Step{}},
		{"sent there, waits for another server here", []ledger.Command{submit("j"), assign(1, "west"), finish(1, "west", fax.Done, 3)}, []ledger.Command{asked}, fax.Done, 3, Step{}},
		{"sent there, held here since a restore", []ledger.Command{submit("j"), assign(1, "west"), finish(1, "west", fax.Done, 3)}, []ledger.Command{held}, fax.Done, 3, Step{}},
		{"sent there, failed once here", []ledger.Command{submit("j"), assign(1, "west"), finish(1, "west", fax.Done, 3)},
			[]ledger.Command{submit("j"), assign(1, "south"), finish(1, "south", fax.Queued, 0)}, fax.Done, 3, Step{}},
		{"sent there, given up as unseen here", []ledger.Command{submit("j"), assign(1, "west"), finish(1, "west", fax.Done, 3)},
			[]ledger.Command{submit("j"), assign(1, "west"), ledger.Finish{Job: "j", Attempt: 1, Node: "west", State: fax.Queued, Lost: true, At: now}}, fax.Done, 3, Step{}},
		{"sent there, under way there as far as is known here", []ledger.Command{submit("j"), assign(1, "west"), finish(1, "west", fax.Done, 3)},
			[]ledger.Command{submit("j"), assign(1, "west")}, fax.Done, 3, Step{}},
		{"sent there, on another line now", []ledger.Command{submit("j"), assign(1, "west"), finish(1, "west", fax.Done, 3)},
			[]ledger.Command{submit("j"), assign(1, "south")}, fax.Assigned, 0, Step{Wait: true}},
		{"sent there, cancelled here", []ledger.Command{submit("j"), assign(1, "west"), finish(1, "west", fax.Done, 3)},
			[]ledger.Command{submit("j"), ledger.Direct{Job: "j", State: fax.Cancelled, Node: "south"}}, fax.Cancelled, 0, Step{Lost: true}},
		{"waits there, sent here", []ledger.Command{submit("j")}, []ledger.Command{submit("j"), assign(1, "south"), finish(1, "south", fax.Done, 3)}, fax.Done, 3, Step{}},
		{"failed there, waits here", []ledger.Command{submit("j"), assign(1, "west"), finish(1, "west", fax.Undone, 0)}, []ledger.Command{submit("j")}, fax.Queued, 0, Step{}},
		{"half sent there, waits here", []ledger.Command{submit("j"), assign(1, "west"), finish(1, "west", fax.Queued, 2)}, []ledger.Command{submit("j")}, fax.Queued, 2, Step{}},
		{"cancelled there, waits here", []ledger.Command{submit("j"), ledger.Direct{Job: "j", State: fax.Cancelled, Node: "west"}}, []ledger.Command{submit("j")}, fax.Cancelled, 0, Step{}},
	} {
		for _, as := range []string{"as it happened", "by its outcome"} {
			t.Run(c.name+", "+as, func(t *testing.T) {
				t.Parallel()
				west, cluster := newTestLedger(t, "west"), newTestLedger(t, "cluster")
				west.apply(append([]ledger.Command{south}, c.west...)...)
				cluster.apply(append([]ledger.Command{south}, c.cluster...)...)
				f := Job{Node: "west", Now: now}
				for j := range west.Ledger.WholeJobs() {
					f.Job = j
				}
				if as == "as it happened" {
					f.Told = c.west
				}
				told, last := reconcile(t, cluster, f)
				if got := cluster.job("j"); got.State != c.want || got.Confirmed != c.confirmed || last.Wait != c.step.Wait || last.Lost != c.step.Lost {
					t.Errorf("told %d times, the cluster has %s, %d pages, %+v; want %s, %d, %+v", told, got.State, got.Confirmed, last, c.want, c.confirmed, c.step)
				}
				if again, _ := reconcile(t, cluster, f); again > 1 {
					t.Errorf("it is told %d times more", again)
				}
				if got := cluster.job("j"); got.State != c.want || cluster.refused() > 0 {
					t.Errorf("told again, it is %s", got.State)
				}
			})
		}
	}
}

// An old fax is held, with a comment that explains why.
func TestStale(t *testing.T) {
	old := submit("j")
	old.Job.Submitted = now - fax.Millis((Stale + time.Hour).Milliseconds())
	later := old
	later.Job.NotBefore = now + 1000 // scheduled for later
	for _, c := range []struct {
		submit ledger.Submit
		want   fax.State
	}{{old, fax.Held}, {later, fax.Queued}} {
		west, cluster := newTestLedger(t, "west"), newTestLedger(t, "cluster")
		west.apply(c.submit)
		reconcile(t, cluster, Job{Node: "west", Now: now, Job: ledger.OwnedJob{Job: *west.job("j")}})
		comments, err := cluster.Ledger.Comments("j")
		if got := cluster.job("j"); err != nil || got.State != c.want || (len(comments) > 0) != (c.want == fax.Held) {
			t.Errorf("%s with %+v, %v; want %s", got.State, comments, err, c.want)
		}
	}
}

// Batches neither splits nor loses a group, whatever the sizes.
func TestBatches(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 50 {
		var groups [][]ledger.Command
		want := 0
		for range r.IntN(40) {
			var g []ledger.Command
			for range 1 + r.IntN(5) {
				g = append(g, ledger.Note{Activity: fax.Activity{Object: fmt.Sprint(len(groups)), Detail: strings.Repeat("x", r.IntN(8000))}})
			}
			groups, want = append(groups, g), want+len(g)
		}
		batches, tooLarge, err := Batches(groups)
		if err != nil || len(tooLarge) > 0 {
			t.Fatal(len(tooLarge), err)
		}
		var seen []string
		for _, b := range batches {
			in := map[string]bool{}
			for _, data := range b {
				c, err := ledger.Decode(data)
				if err != nil {
					t.Fatal(err)
				}
				in[c.(ledger.Note).Activity.Object] = true
				want--
			}
			for object := range in {
				if slices.Contains(seen, object) {
					t.Errorf("group %s is in two batches", object)
				}
				seen = append(seen, object)
			}
			if _, err := ledger.Encode(ledger.Import{Node: "west", Era: "e", First: 1, Commands: b}); err != nil {
				t.Error(err)
			}
		}
		if want != 0 {
			t.Errorf("%d commands are missing", want)
		}
	}
}

// Sort assigns every job-related command to its job.
func TestSort(t *testing.T) {
	jobs, others := Sort([]ledger.Command{submit("j"), assign(1, "west"), ledger.Progress{Job: "j"}, finish(1, "west", fax.Queued, 0),
		ledger.Direct{Job: "j"}, ledger.Deliver{Job: "j"}, ledger.Expire{Job: "j"}, ledger.Receive{}, ledger.Note{}})
	if len(jobs) != 1 || len(jobs["j"]) != 7 || len(others) != 1 {
		t.Errorf("of the job are %+v, others are %+v", jobs, others)
	}
}

// A committed job is held if a node dropped together with this one may have sent it. A job
// accepted as an island is not, because no other node knew it.
func TestNodesDroppedTogether(t *testing.T) {
	taken := []ledger.Command{submit("j")}
	for _, c := range []struct {
		name string
		told []ledger.Command
		lost []string
		want fax.State
	}{
		{"agreed on", nil, []string{"south"}, fax.Held},
		{"agreed on, given up alone", nil, nil, fax.Queued},
		{"taken alone", taken, []string{"south"}, fax.Queued},
	} {
		west, cluster := newTestLedger(t, "west"), newTestLedger(t, "cluster")
		west.apply(taken...)
		f := Job{Node: "west", Now: now, Job: ledger.OwnedJob{Job: *west.job("j")}, Told: c.told, Lost: c.lost}
		reconcile(t, cluster, f)
		comments, err := cluster.Ledger.Comments("j")
		if got := cluster.job("j"); err != nil || got.State != c.want || (len(comments) == 1 && strings.Contains(comments[0].Text, "south")) != (c.want == fax.Held) {
			t.Errorf("%s: %s with %+v, %v; want %s", c.name, got.State, comments, err, c.want)
		}
		f.Node, f.Told, f.Lost = "south", nil, []string{"west"}
		south := newTestLedger(t, "south")
		south.apply(submit("j"), assign(1, "south"), finish(1, "south", fax.Done, 3))
		for j := range south.Ledger.WholeJobs() {
			f.Job = j
		}
		reconcile(t, cluster, f)
		if got := cluster.job("j"); got.State != fax.Done || cluster.refused() > 0 {
			t.Errorf("%s: once the other one says that it was sent, it is %s", c.name, got.State)
		}
	}
}

// An old fax whose call was interrupted is held like a queued one.
func TestStaleDuringCall(t *testing.T) {
	old := submit("j")
	old.Job.Submitted = now - fax.Millis((Stale + time.Hour).Milliseconds())
	called := func(node string) ledger.Assign {
		a := assign(1, node)
		a.At, a.Until = old.Job.Submitted+1000, old.Job.Submitted+2000
		return a
	}
	unseen := finish(1, "west", fax.Queued, 1) // derived from the journal just now
	unseen.Lost, unseen.At, unseen.NotBefore = true, now, now+60_000
	here, there, cut := []ledger.Command{old, called("west")}, []ledger.Command{old, called("south")}, []ledger.Command{old, called("west"), unseen}
	for name, c := range map[string]struct{ did, told []ledger.Command }{
		"on its own line, taken alone": {here, here},
		"on its own line":              {here, nil},
		"on another node's":            {there, nil},
		"in a call that was cut":       {cut, cut},
	} {
		west, cluster := newTestLedger(t, "west"), newTestLedger(t, "cluster")
		west.apply(c.did...)
		reconcile(t, cluster, Job{Node: "west", Now: now, Job: ledger.OwnedJob{Job: *west.job("j")}, Told: c.told})
		if got := cluster.job("j"); got.State != fax.Held || cluster.refused() > 0 {
			t.Errorf("%s: it is %s", name, got.State)
		}
	}
}

func TestCancellationKeepsItsAuthor(t *testing.T) {
	for want, j := range map[string]fax.Job{
		"anna":        {Reason: "cancelled by anna; it may have arrived earlier"},
		"ward; night": {Reason: "cancelled by ward; night", ReasonCode: fax.CancelledBy.With("ward; night")},
	} {
		var f Job
		f.Job.Job = j
		if got := f.cancel().(ledger.Direct).By; got != want {
			t.Errorf("%q is handed over as cancelled by %q", j.Reason, got)
		}
	}
}
