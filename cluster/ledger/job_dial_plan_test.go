package ledger

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestDialPlan(t *testing.T) {
	l := fresh(t)
	must(t, l, PutNode{fax.Node{Name: "north", Site: "Copenhagen", Fingerprint: hashOf(1)}})
	must(t, l, PutNode{fax.Node{Name: "south", Fingerprint: hashOf(2)}})
	put := func(name string, place int, edit func(*fax.PlanRule)) PutPlanRule {
		r := fax.PlanRule{Name: name, Place: place, Numbers: "+45*", Node: "north", Down: 5, Busy: fax.Stay}
		if edit != nil {
			edit(&r)
		}
		return PutPlanRule{Rule: r, By: "admin", Node: "north", At: 1}
	}
	order := func(want string) {
		t.Helper()
		c, err := l.Calling()
		var names []string
		for i, r := range c.Plan {
			if names = append(names, r.Name); r.Place != i+1 {
				t.Errorf("%s has place %d, not %d", r.Name, r.Place, i+1)
			}
		}
		if got := strings.Join(names, " "); err != nil || got != want {
			t.Errorf("%q, %v; want %q", got, err, want)
		}
	}
	must(t, l, put("a", 0, nil))
	must(t, l, put("b", 0, nil))
	must(t, l, put("c", 1, nil))
	order("c a b")
	must(t, l, put("A", 0, func(r *fax.PlanRule) { r.Node, r.Site = "", "Copenhagen" })) // replaces the rule with the same name
	order("c A b")
	must(t, l, put("c", 99, nil))
	order("A b c")
	must(t, l, MovePlanRule{Name: "C", Place: 2})
	must(t, l, MovePlanRule{Name: "c", Place: 2})
	order("A c b")
	must(t, l, MovePlanRule{Name: "a", Place: 50})
	order("c b A")
	must(t, l, DropPlanRule{Name: "B"})
	order("c A")
	must(t, l, DropNode{Name: "north"}) // the rules keep their order
	order("c A")

	refused(t, l, fax.NotFound, DropPlanRule{Name: "b"})
	refused(t, l, fax.NotFound, MovePlanRule{Name: "b", Place: 1})
	refused(t, l, fax.Invalid, MovePlanRule{Name: "c"})
	for want, edits := range map[fax.Kind][]func(*fax.PlanRule){
		fax.NotFound: {
			func(r *fax.PlanRule) { r.Node = "west" },
			func(r *fax.PlanRule) { r.Node, r.Site = "", "Bonn" },
			func(r *fax.PlanRule) { r.Node, r.Lines = "", []string{"south/1", "west/1"} },
			func(r *fax.PlanRule) { r.Node, r.Inside = "south", "Bonn" },
		},
		fax.Invalid: {
			func(r *fax.PlanRule) { r.Name = "" },
			func(r *fax.PlanRule) { r.Numbers = "" },
			func(r *fax.PlanRule) { r.Numbers = "45 33" },
			func(r *fax.PlanRule) { r.Numbers = strings.Repeat("1", fax.MaxNumber+1) },
			func(r *fax.PlanRule) { r.Rewrite = "1,2" },
			func(r *fax.PlanRule) { r.Site = "Copenhagen" },
			func(r *fax.PlanRule) { r.Node, r.Lines = "", []string{"south"} },
			func(r *fax.PlanRule) { r.Busy = -2 },
			func(r *fax.PlanRule) { r.Down = fax.MaxPlanWait + 1 },
			func(r *fax.PlanRule) { r.Place = -1 },
		},
	} {
		for i, edit := range edits {
			bad := put("new", 0, func(r *fax.PlanRule) { r.Node = "south"; edit(r) })
			t.Run(fmt.Sprint(want, i), func(t *testing.T) { refused(t, l, want, bad) })
		}
	}
}

// Calling is cached, and reloaded after each change.
func TestCallingIsShared(t *testing.T) {
	l := fresh(t)
	last, err := l.Calling()
	if err != nil {
		t.Fatal(err)
	}
	changes := []Command{
		PutNode{fax.Node{Name: "north", Fingerprint: hashOf(1)}}, PutDialRule{Rule: fax.DialRule{Node: "north"}},
		PutPlanRule{Rule: fax.PlanRule{Name: "a", Numbers: "1*"}}, BlockNumber{Number: fax.BlockedNumber{Number: "+49900*"}}, DropPlanRule{Name: "a"},
	}
	for _, c := range changes {
		if again, _ := l.Calling(); again != last {
			t.Errorf("before %T it was read twice", c)
		}
		must(t, l, c)
		next, err := l.Calling()
		if err != nil || next == last {
			t.Errorf("after %T it is the old one, %v", c, err)
		}
		last = next
	}
	must(t, l, account("clerk", fax.Individual))
	if again, _ := l.Calling(); again != last || !slices.Equal(again.Rules, []fax.DialRule{{Node: "north"}}) || len(again.Blocked) != 1 || len(again.Nodes) != 1 || len(again.Plan) != 0 {
		t.Errorf("%+v", again)
	}
}

// An attempt with a rewritten number needs a release that would dial that number.
func TestRewrittenCall(t *testing.T) {
	l := fresh(t)
	must(t, l, job("j", "clerk", 1))
	a := Assign{Job: "j", Attempt: 1, Node: "north", Line: "1", At: 1, Until: 2}
	if neededFor(a) > Baseline {
		t.Error("an older program cannot be given any call")
	}
	a.To = "+45 33"
	refused(t, l, fax.Invalid, a)
	a.To = "+4533"
	if needs := neededFor(a); needs != int(commandNumber(PutPlanRule{})) {
		t.Errorf("it needs %d", needs)
	}
	must(t, l, a)
	if j, err := l.Job("j"); err != nil || j.Last.To != "+4533" {
		t.Errorf("%+v, %v", j.Last, err)
	}
}

// Nodes returns current copies, and fails after Close.
func TestNodesAreCached(t *testing.T) {
	l := fresh(t)
	for i, name := range []string{"south", "north", "west"} {
		if _, err := l.Node(name); fax.KindOf(err) != fax.NotFound {
			t.Errorf("%s, before it is a member: %v", name, err)
		}
		node := fax.Node{Name: name, Fingerprint: hashOf(i + 1)}
		must(t, l, PutNode{node})
		nodes, err := l.Nodes()
		if err != nil || len(nodes) != i+1 {
			t.Fatalf("with %s there are %+v, %v", name, nodes, err)
		}
		clear(nodes)
		if got, err := l.Node(name); err != nil || got.Fingerprint != node.Fingerprint {
			t.Errorf("%s is %+v, %v", name, got, err)
		}
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := l.Node("north"); !errors.Is(err, ErrClosed) {
		t.Errorf("after Close: %v", err)
	}
}

func TestBlockedNumbers(t *testing.T) {
	l := fresh(t)
	block := func(number, why string) BlockNumber {
		return BlockNumber{Number: fax.BlockedNumber{Number: number, Why: why, By: "admin", At: 5}, Node: "north"}
	}
	must(t, l, block("+49305550102", "a private telephone"))
	must(t, l, block("+49900*", ""))
	must(t, l, block("+49305550102", "moved"))
	must(t, l, block("1*2", "")) // a network service code
	for _, bad := range []string{"", "*", "+", "12 3", "a"} {
		refused(t, l, fax.Invalid, block(bad, ""))
	}
	refused(t, l, fax.NotFound, UnblockNumber{Number: "+49"})
	must(t, l, UnblockNumber{Number: "1*2", By: "admin", Node: "north", At: 6})
	got, err := l.BlockedNumbers()
	if err != nil || len(got) != 2 || got[0].Number != "+49305550102" || got[0].Why != "moved" || got[1].Number != "+49900*" {
		t.Errorf("%+v, %v", got, err)
	}
}
