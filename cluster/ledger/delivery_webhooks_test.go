package ledger

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// waits describes the pending deliveries.
func waits(t *testing.T, l *Ledger) string {
	t.Helper()
	found, err := l.Deliveries("north", 10)
	if err != nil {
		t.Fatal(err)
	}
	var words []string
	for _, d := range found {
		words = append(words, fmt.Sprintf("%s: %s of %s", d.Destination.Name, d.Event.Event.Kind, d.Fax()))
	}
	return strings.Join(words, ", ")
}

func webhook(name string, events ...fax.EventKind) PutDestination {
	return PutDestination{Destination: fax.Destination{Name: name, Kind: fax.KindWebhook, Address: "https://example.org/", Events: events, By: "admin", At: 5}, Secret: "s", Node: "north"}
}

func TestDestinations(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	must(t, l, account("admin", fax.Administrator))
	received := func(id string) Receive {
		return Receive{fax.ReceivedFax{ID: id, Node: "north", At: 5, Fax: fax.Document{Hash: hashOf(1), Pages: 1}}}
	}
	must(t, l, received("before"))
	must(t, l, webhook("Archive", fax.EventReceived, fax.EventDeleted))
	must(t, l, webhook("billing", fax.EventSent, fax.EventCancelled))
	refused(t, l, fax.Exists, webhook("archive", fax.EventSent))
	refused(t, l, fax.Invalid, webhook("none"))
	refused(t, l, fax.Invalid, webhook("twice", fax.EventSent, fax.EventSent))
	refused(t, l, fax.Invalid, webhook("nodes", fax.EventJoined))
	refused(t, l, fax.NotFound, TestDestination{Name: "none", ID: "try"})

	must(t, l, received("a"))
	must(t, l, job("b", "clerk", 1))
	must(t, l, Direct{Job: "b", State: fax.Cancelled, By: "clerk", Node: "north", At: 6})
	must(t, l, TestDestination{Name: "billing", ID: "try", By: "admin", Node: "north", At: 7})
	must(t, l, DeleteFax{ID: "a", Received: true, By: "clerk", Node: "north", At: 8})
	if got, want := waits(t, l), "Archive: received of a, Archive: deleted of a, billing: test of try, billing: cancelled of b"; got != want {
		t.Errorf("waiting: %q, want %q", got, want)
	}

	first, err := l.Deliveries("north", 2)
	if err != nil || len(first) != 4 {
		t.Fatal(first, err)
	}
	const hour = fax.Millis(3_600_000)
	note := func(o Outcome) { must(t, l, first[0].Noted(o)) }
	note(Outcome{Node: "north", At: 20, Tries: 1, Next: 30, Text: "no answer"})
	note(Outcome{Node: "north", At: 2 * hour, Tries: 2, Next: 3 * hour, Text: "no answer"})
	note(Outcome{Node: "north", At: 3 * hour, Tries: 3, Next: 4 * hour, Text: "no answer"})
	if e, err := l.Events("admin", 0, 0); err != nil || e[len(e)-1].Kind != fax.EventUndelivered || e[len(e)-2].Kind == fax.EventUndelivered || e[len(e)-1].Text != "webhook Archive: no answer" {
		t.Errorf("administrators hear %+v, %v", e, err)
	}
	note(Outcome{Node: "north", At: 4 * hour, Tries: 4, Text: "204 No Content"})
	note(Outcome{Node: "north", At: 5 * hour, Tries: 9, Failed: true}) // already ended
	got, err := l.DeliveriesTo("ARCHIVE", 10)
	if err != nil || len(got) != 2 || got[0].Ended != 4*hour || got[0].Failed || got[0].Tries != 4 || got[0].Text != "204 No Content" || got[1].Ended != 0 || got[0].ID == got[1].ID {
		t.Errorf("%+v, %v", got, err)
	}
	must(t, l, first[3].Noted(Outcome{Node: "north", At: 6 * hour, Tries: 9, Failed: true, Text: "500"}))
	if on, _, err := l.FindActivity(fax.ActivityFilter{What: "webhook-failed"}); err != nil || len(on) != 1 || on[0].Object != "billing" || on[0].Detail != "cancelled of b: 500" {
		t.Errorf("on record: %+v, %v", on, err)
	}

	must(t, l, DropDestination{Name: "archive", By: "admin", Node: "north", At: 9})
	must(t, l, webhook("archive", fax.EventReceived))
	if got, err := l.DeliveriesTo("archive", 10); err != nil || len(got) != 0 {
		t.Errorf("the next of the name has %+v, %v", got, err)
	}
	all, err := l.Destinations()
	if err != nil || len(all) != 2 || all[0].Waiting != 0 || all[1].Waiting != 1 {
		t.Errorf("%+v, %v", all, err)
	}
}

// Only the most recent ended deliveries are retained.
func TestDeliveriesKept(t *testing.T) {
	l := fresh(t)
	must(t, l, account("admin", fax.MayAdminister))
	must(t, l, webhook("archive", fax.EventReceived))
	for i := range DeliveriesKept + 3 {
		must(t, l, TestDestination{Name: "archive", ID: fmt.Sprint("try", i), Node: "north", At: 5})
		next, err := l.Deliveries("north", 1)
		if err != nil || len(next) != 1 {
			t.Fatal(next, err)
		}
		must(t, l, next[0].Noted(Outcome{Node: "north", At: 6, Tries: 1, Text: "200 OK"}))
	}
	got, err := l.DeliveriesTo("archive", 10)
	if err != nil || len(got) != DeliveriesKept || got[0].Event.Fax != "try3" {
		t.Errorf("%d are kept, %v", len(got), err)
	}
}

// An island's events are delivered once, after the import.
func TestIslandEventsDeliveredAfterImport(t *testing.T) {
	l := fresh(t)
	must(t, l, account("admin", fax.MayAdminister))
	must(t, l, PutNode{Node: fax.Node{Name: "north", PeerAddr: "10.0.0.1:7487", ClientAddr: "10.0.0.1:7488", Fingerprint: hashOf(0)}})
	must(t, l, webhook("archive", fax.EventReceived))
	if err := l.OpenTail(filepath.Join(t.TempDir(), "tail"), "north", "e"); err != nil {
		t.Fatal(err)
	}
	c := Receive{fax.ReceivedFax{ID: "a", Node: "north", At: 5, Fax: fax.Document{Hash: hashOf(1), Pages: 1}}}
	if r, ok, err := l.Try(1, c, func() error { return nil }); err != nil || !ok {
		t.Fatalf("%v, %v", r.Err, err)
	}
	if got := waits(t, l); got != "" {
		t.Errorf("alone: %s", got)
	}
	if err := l.CloseTail(); err != nil {
		t.Fatal(err)
	}
	must(t, l, Import{Node: "north", Era: "e", First: 1, Commands: [][]byte{encoded(t, c)}, At: 10})
	if got := waits(t, l); got != "archive: received of a" {
		t.Errorf("agreed: %s", got)
	}
}

// Pending prints stored by the first release remain readable.
func TestPrintOfTheFirstRelease(t *testing.T) {
	l := fresh(t)
	const stored = "\x86\xa1d\xa5north\xa1f\xa1a\xa1p\xa5Wards\xa1q\xa4ward\xa1o\x83\xa1h\xa1h\xa1s\t\xa1p\x02\xa1t\x05"
	if err := l.update(func(st state) error { return st.put(inPrints, []byte("north\x00a\x00wards"), []byte(stored)) }); err != nil {
		t.Fatal(err)
	}
	got, err := l.Deliveries("north", 10)
	if err != nil || len(got) != 1 || got[0].Kind != KindPrinter || got[0].To() != "ward" || got[0].Fax() != "a" || got[0].Print.Document.Pages != 2 || got[0].Key() != "a\x00wards" {
		t.Fatalf("%+v, %v", got, err)
	}
	if c := got[0].Noted(Outcome{Next: 9}); c != nil {
		t.Errorf("a try that failed is put on record as %+v: nodes of then do not know that", c)
	}
	must(t, l, got[0].Noted(Outcome{Node: "north", At: 6, Text: "printed"}))
	if got, err := l.Deliveries("north", 10); err != nil || len(got) != 0 {
		t.Errorf("it waits again: %+v, %v", got, err)
	}
}

func TestDestinationAddressInActivity(t *testing.T) {
	for _, c := range []struct {
		address  string
		hostOnly bool
		want     string
	}{
		{"https://example.org:8443/hooks/secret?sig=secret", true, "https://example.org:8443"},
		{"https://example.org?sig=secret", true, "https://example.org"},
		{"https://example.org", true, "https://example.org"},
		{"https://example.org/hooks", false, "https://example.org/hooks"}, // a command of an earlier release
	} {
		l, put := fresh(t), webhook("archive", fax.EventSent)
		put.Destination.Address, put.HostOnly = c.address, c.hostOnly
		must(t, l, put)
		must(t, l, DropDestination{Name: "archive", By: "admin", Node: "north", At: 6})
		all, err := l.Activity(0, MaxList)
		if n := len(all); err != nil || n < 2 || all[n-2].Detail != c.want+": sent" || all[n-1].Detail != c.want {
			t.Errorf("%s: %+v, %v", c.address, all, err)
		}
		if gated := neededFor(put) == Revision4; gated != c.hostOnly {
			t.Errorf("%s: needs level %d", c.address, neededFor(put))
		}
	}
}
