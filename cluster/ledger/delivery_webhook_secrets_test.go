package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A callback destination gets the events of the jobs that name it, and keeps them when its secret changes.
func TestCallbacksAndRotation(t *testing.T) {
	l := fresh(t)
	must(t, l, account("admin", fax.MayAdminister))
	must(t, l, account("clerk", fax.Individual))
	hook := webhook("crm", fax.EventCancelled)
	hook.Destination.Callbacks = true
	must(t, l, hook)
	named := job("a", "clerk", 1)
	named.Job.Callback = "https://example.org/7"
	for _, submit := range []Submit{named, job("b", "clerk", 1)} {
		must(t, l, submit)
		must(t, l, Direct{Job: submit.Job.ID, State: fax.Cancelled, By: "clerk", Node: "north", At: 6})
	}
	if got, want := waits(t, l), "crm: cancelled of a"; got != want {
		t.Fatalf("waiting: %q, want %q", got, want)
	}
	older := []fax.Node{{Knows: Revision3}}
	if KnownTo(older, hook) || KnownTo(older, named) {
		t.Error("an older node is said to support callbacks")
	}

	refused(t, l, fax.NotFound, RotateSecret{Name: "none", Secret: "t"})
	must(t, l, RotateSecret{Name: "crm", Secret: "t", Until: 9, By: "admin", Node: "north", At: 7})
	if found, err := l.Deliveries("north", 10); err != nil || len(found) != 1 || found[0].Secret != "t" || found[0].OldSecret != "s" || found[0].OldUntil != 9 {
		t.Errorf("after the rotation: %+v, %v", found, err)
	}
}

func TestDestinationHeader(t *testing.T) {
	l := fresh(t)
	must(t, l, account("admin", fax.MayAdminister))
	hook := webhook("crm", fax.EventSent)
	hook.Destination.HeaderName, hook.SealedHeader = "X-Key", []byte("first")
	set := SetDestinationHeader{Name: "crm", Address: hook.Destination.Address, HeaderName: "Authorization", SealedHeader: []byte("second"), By: "admin", Node: "north", At: 7}
	if older := []fax.Node{{Knows: Revision4}}; KnownTo(older, hook) || KnownTo(older, set) {
		t.Error("an older node, which would drop the header, is said to support it")
	}
	pending := func(want string) {
		t.Helper()
		if found, err := l.Deliveries("north", 10); err != nil || len(found) != 1 || found[0].Destination.HeaderName+" "+string(found[0].SealedHeader) != want {
			t.Errorf("pending: %+v, %v; want the header %q", found, err, want)
		}
	}
	must(t, l, hook)
	must(t, l, TestDestination{Name: "crm", ID: "t1", By: "admin", Node: "north", At: 6})
	pending("X-Key first")
	elsewhere := set
	elsewhere.Address = "https://other.example.org"
	refused(t, l, fax.NotFound, elsewhere)
	must(t, l, set)
	pending("Authorization second")
	set.HeaderName, set.SealedHeader = "", nil
	must(t, l, set)
	pending(" ")
}
