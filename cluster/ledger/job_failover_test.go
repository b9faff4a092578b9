package ledger

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// named returns a submission that was first sent to the asked nodes, without a response.
func named(id string, asked ...string) Submit {
	c := job(id, "clerk", 2)
	c.Job.Home, c.Job.Asked, c.Again = "south", asked, true
	return c
}

// dial returns an Assign for a job's attempt.
func dial(id, node string, attempt int) Assign {
	return Assign{Job: id, Attempt: attempt, Node: node, Line: "1", At: 2000, Until: 3000}
}

// mainland returns a ledger with three nodes and a clerk.
func mainland(t *testing.T) *Ledger {
	l := fresh(t)
	for i, name := range []string{"north", "south", "west"} {
		must(t, l, member(name, i+1))
	}
	must(t, l, account("clerk", fax.Individual))
	return l
}

// A job is not dialled until every asked node has answered or been removed, or a user sends
// it anyway.
func TestJobWaitsForAskedNodes(t *testing.T) {
	answer := func(node string) Command { return Answer{Node: node, Jobs: []string{"j", "none"}, At: 50} }
	resume := Direct{Job: "j", State: fax.Queued, By: "clerk", Node: "south", At: 60}
	anyway := resume
	anyway.Anyway = true
	for _, test := range []struct {
		name  string
		asked []string
		then  []Command
		left  []string // nodes still awaited at the end
	}{
		{"nobody is named", nil, nil, nil},
		{"nobody who is no member", []string{"gone", "../etc"}, nil, nil},
		{"not answered", []string{"north", "north"}, nil, []string{"north"}},
		{"another answers", []string{"north"}, []Command{answer("west")}, []string{"north"}},
		{"answered", []string{"north"}, []Command{answer("north"), answer("north")}, nil},
		{"one of two", []string{"north", "west"}, []Command{answer("north")}, []string{"west"}},
		{"both", []string{"north", "west"}, []Command{answer("west"), answer("north")}, nil},
		{"ashore is no answer", []string{"north"}, []Command{Ashore{Node: "north", Era: "e", At: 5}}, []string{"north"}},
		{"removed", []string{"north"}, []Command{DropNode{Name: "north", By: "admin", At: 5}}, nil},
		{"given up in a recovery", []string{"north", "west"}, []Command{Recover{Survivor: "south", At: 5}}, nil},
		{"another removed", []string{"north"}, []Command{DropNode{Name: "west", By: "admin", At: 5}}, []string{"north"}},
		{"held and resumed", []string{"north"}, []Command{Direct{Job: "j", State: fax.Held, By: "clerk", Node: "south", At: 4}, resume}, []string{"north"}},
		{"sent anyway", []string{"north", "west"}, []Command{anyway}, nil},
		{"held and sent anyway", []string{"north"}, []Command{Direct{Job: "j", State: fax.Held, By: "clerk", Node: "south", At: 4}, anyway}, nil},
		{"handed in again", []string{"north"}, []Command{answer("north"), named("j", "north")}, nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			l := mainland(t)
			if j := must(t, l, named("j", test.asked...)).Job; len(j.Asked) > 0 {
				refused(t, l, fax.Conflict, dial("j", "south", 1))
				refused(t, l, fax.Conflict, resume)
			}
			for _, c := range test.then {
				must(t, l, c)
			}
			j, err := l.Job("j")
			if err != nil || !slices.Equal(j.Asked, test.left) {
				t.Fatalf("waits for %q, %v; want %q", j.Asked, err, test.left)
			}
			for _, node := range []string{"north", "south", "west"} {
				jobs, err := l.Asked(node)
				if err != nil || slices.Equal(jobs, []string{"j"}) != slices.Contains(test.left, node) || len(jobs) > 1 {
					t.Errorf("%s is asked about %q, %v", node, jobs, err)
				}
			}
			told := eventsOf(t, l, "clerk")
			if waits := strings.Contains(told[0].Text, "it waits for"); waits != (len(slices.DeleteFunc(test.asked, func(n string) bool { return n == "gone" || n == "../etc" })) > 0) {
				t.Errorf("told %q", told[0].Text)
			}
			if len(test.left) > 0 {
				refused(t, l, fax.Conflict, dial("j", "south", 1))
				return
			}
			must(t, l, dial("j", "south", 1))
			if len(test.then) > 0 && told[len(told)-1].Kind != fax.EventQueued {
				t.Errorf("the client is told %+v last", told[len(told)-1])
			}
		})
	}
}

func TestAnswerLimits(t *testing.T) {
	l := mainland(t)
	refused(t, l, fax.Invalid, Answer{Node: "north"})
	refused(t, l, fax.Invalid, Answer{Node: "north", Jobs: make([]string, MaxAnswer+1)})
	refused(t, l, fax.Invalid, Answer{Node: "", Jobs: []string{"j"}})
	refused(t, l, fax.Invalid, named("j", make([]string, fax.MaxAsked+1)...))
	for i := range MaxAnswer + 3 {
		c := named(fmt.Sprint("x", i), "north")
		must(t, l, c)
	}
	if jobs, err := l.Asked("north"); err != nil || len(jobs) != MaxAnswer {
		t.Errorf("%d jobs, %v", len(jobs), err)
	}
}

// An island's progress on a job takes effect even if the majority accepted the same
// submission. Confirmed pages are not resent.
func TestIslandWins(t *testing.T) {
	at := func(state fax.State, confirmed int) []Command {
		return []Command{dial("j", "north", 1), Progress{Job: "j", Attempt: 1, Node: "north", State: fax.Dialing, At: 2001, Until: 3001},
			Finish{Job: "j", Attempt: 1, Node: "north", State: state, Confirmed: confirmed, At: 2002}}
	}
	for _, test := range []struct {
		name  string
		alone []Command // executed on the island after the Submit
		meant fax.State // final job state
		pages int
		held  bool
	}{
		{"not begun", nil, fax.Queued, 0, false},
		{"in a call", at(fax.Done, 2)[:2], fax.Dialing, 0, false},
		{"sent", at(fax.Done, 2), fax.Done, 2, false},
		{"sent, though held meanwhile", at(fax.Done, 2), fax.Done, 2, true},
		{"not begun, and held meanwhile", nil, fax.Held, 0, true},
		{"one page, to be tried again", at(fax.Queued, 1), fax.Queued, 1, false},
		{"failed", at(fax.Undone, 1), fax.Undone, 1, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			north, south := mainland(t), mainland(t)
			i := cutOff(t, north)
			i.take(aloneJob("j", 2))
			for _, c := range test.alone {
				i.take(c)
			}
			both := func(c Command) { t.Helper(); must(t, north, c); must(t, south, c) }
			must(t, south, named("j", "north"))
			if test.held {
				must(t, south, Direct{Job: "j", State: fax.Held, By: "clerk", Node: "south", At: 4})
			}
			refused(t, south, fax.Conflict, dial("j", "south", 1))

			// The node reconnects, catches up, and continues its call.
			must(t, north, named("j", "north"))
			if test.held {
				must(t, north, Direct{Job: "j", State: fax.Held, By: "clerk", Node: "south", At: 4})
			}
			if err := north.Rebase(1, i.kept, 0); err != nil {
				t.Fatal(err)
			}
			if j, err := north.Job("j"); err != nil || j.State != test.meant || j.Confirmed != test.pages {
				t.Errorf("on the island: %+v, %v", j, err)
			}
			whole := Import{Node: "north", Era: "era", First: 1, Commands: i.kept, At: 9}
			both(whole)
			both(whole)
			both(Ashore{Node: "north", Era: "era", At: 10})
			if err := north.CloseTail(); err != nil {
				t.Fatal(err)
			}
			if !test.meant.Ended() {
				refused(t, south, fax.Conflict, dial("j", "south", 1))
			}
			both(Answer{Node: "north", Jobs: []string{"j"}, At: 11})
			j, err := south.Job("j")
			if err != nil || j.State != test.meant || j.Confirmed != test.pages || j.Alone != "" || len(j.Asked) > 0 {
				t.Fatalf("%+v, %v", j, err)
			}
			if dump(t, north, false) != dump(t, south, false) {
				t.Error("the ledgers differ")
			}
			if test.meant == fax.Queued {
				must(t, south, dial("j", "south", j.Tries+1))
			} else {
				refused(t, south, fax.Conflict, dial("j", "south", j.Tries+1))
			}
			for a, err := range south.WholeActivity() {
				if err != nil || a.What == "import-refused" {
					t.Errorf("%+v, %v", a, err)
				}
			}
		})
	}
}

// With Submit.Tell, an island rejects a job that it would dial, but accepts one that it
// would not.
func TestIslandRejectsSubmitWithTell(t *testing.T) {
	i := cutOff(t, mainland(t))
	tell := aloneJob("j", 1)
	tell.Tell = true
	if r, kept := i.try(tell); kept || r.Err == nil || r.Err.Kind != fax.Apart {
		t.Errorf("kept %v, %v", kept, r.Err)
	}
	tell.Job.Alone = ""
	if j := i.take(tell); j.Alone != "" {
		t.Errorf("%+v", j)
	}
	tell.Job.ID, tell.Job.Alone, tell.Tell = "k", "north", false
	if j := i.take(tell); j.Alone != "north" {
		t.Errorf("%+v", j)
	}
	if r, kept := i.try(Answer{Node: "north", Jobs: []string{"k"}}); kept || r.Err == nil {
		t.Errorf("an island answers: kept %v, %v", kept, r.Err)
	}
}

// Jobs that a removed node may have sent are held; other jobs continue.
func TestRemovalHoldsPossiblySentJobs(t *testing.T) {
	for _, drop := range []Command{DropNode{Name: "north", By: "south", At: 5, Hold: true}, Recover{Survivor: "south", At: 5, Hold: true}} {
		l := mainland(t)
		must(t, l, named("handed-in-there", "north"))
		must(t, l, named("other"))
		must(t, l, drop)
		if j, err := l.Job("handed-in-there"); err != nil || j.State != fax.Held || len(j.Asked) > 0 || !strings.Contains(j.Reason, "may have arrived") {
			t.Errorf("%+v, %v", j, err)
		}
		if j, err := l.Job("other"); err != nil || j.State != fax.Queued {
			t.Errorf("%+v, %v", j, err)
		}
		must(t, l, Direct{Job: "handed-in-there", State: fax.Queued, By: "clerk", Node: "south", At: 6})
		must(t, l, dial("handed-in-there", "south", 1))
	}
}
