package island

import (
	"testing"

	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// A KeepOpen callback runs after the merge, or immediately if the merge has already
// happened.
func TestKeepOpen(t *testing.T) {
	n := openSingle(t)
	n.cfg.Changed = func() {}
	if err := n.enter("of the test"); err != nil {
		t.Fatal(err)
	}
	settled := 0
	settle := func() { settled++ }
	if n.KeepOpen(settle); settled != 0 {
		t.Error("it is settled while the node is cut off")
	}
	if err := n.merge(t.Context()); err != nil {
		t.Fatal(err)
	}
	if settled != 1 {
		t.Errorf("it is settled %d times when the island has landed", settled)
	}
	if n.KeepOpen(settle); settled != 2 {
		t.Error("it stays open after the island has landed")
	}
}

// An island dials none of the jobs of a multi-recipient order that may already be
// committed.
func TestOrderInDoubt(t *testing.T) {
	n := &Island{unanswered: map[string]bool{}}
	order := ledger.SubmitOrder{To: []ledger.Leg{{Number: "1"}, {Number: "2"}}}
	order.Submit.Job.ID = "news"
	n.Remember(order)
	for job, want := range map[string]bool{"newsx001": true, "newsx002": true, "newsx003": false, "news": false} {
		if n.InDoubt(job) != want {
			t.Errorf("%s is doubted: %v", job, !want)
		}
	}
}
