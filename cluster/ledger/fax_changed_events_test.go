package ledger

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// settleEvents delivers the pending events, and describes them.
func settleEvents(t *testing.T, l *Ledger) string {
	t.Helper()
	found, err := l.Deliveries("north", 1000)
	if err != nil {
		t.Fatal(err)
	}
	var events []string
	for _, d := range found {
		events = append(events, d.To()+" "+d.Fax()+" "+d.Event.Event.Text)
		must(t, l, d.Noted(Outcome{At: 9000}))
	}
	return strings.Join(events, ", ")
}

func hookedLedger(t *testing.T, hook PutDestination) *Ledger {
	l := queueLedger(t)
	for _, c := range []Command{account("admin", fax.MayAdminister), hook, MergeQueues{}} {
		must(t, l, c)
	}
	return l
}

func TestChangeReasons(t *testing.T) {
	l := hookedLedger(t, webhook("all", fax.EventChanged))
	lab := webhook("lab", fax.EventChanged)
	lab.Destination.Department = "lab"
	if KnownTo([]fax.Node{{Knows: Revision7}}, lab) {
		t.Error("an older node is said to raise the event")
	}
	own, shared := receiveFor("a"), receiveFor("b")
	own.Fax.Assigned, shared.Fax.Departments = []string{"admin"}, []string{"ward", "lab"}
	act := func(action fax.Action) Command {
		return ActOnTask{FaxVersion: FaxVersion{Fax: "a"}, ID: string(action), Action: action,
			Worker: Worker{Account: "admin"}, By: "admin", At: 20}
	}
	for _, step := range []struct {
		command Command
		want    string
		pending bool // the text of a
	}{
		{PutDepartment{Name: "ward", New: true}, "", false},
		{PutDepartment{Name: "lab", New: true}, "", false},
		{lab, "", false},
		{OfferReading{Node: "north", OCR: true}, "", false},
		{own, "", true},
		{shared, "", true},
		{RecordReading{Fax: "a", Received: true, Document: own.Fax.Fax, At: 10}, "", true}, // only the bar codes
		{RecordReading{Fax: "a", Received: true, Document: own.Fax.Fax, OCR: true, At: 11}, "all a text", false},
		{TitleFax{Fax: "a", Title: "Referral", At: 12}, "all a title", false},
		{TitleFax{Fax: "a", Title: "Referral", At: 13}, "", false},
		{LabelFax{Fax: "b", Labels: []string{"mrn=1"}, At: 14}, "all b labels, lab b labels", false},
		{SplitFax{Fax: "a", Pages: []int{1}, Part: "part", Document: own.Fax.Fax, At: 15}, "all part split", false},
		{act(fax.ActionDone), "all a done", false},
		{act(fax.ActionUndo), "all a reopened", false},
		{MoveFaxes{Faxes: []string{"b"}, Action: fax.ActionDone, In: []string{"ward"}, At: 21}, "all b done", false},
		{MoveFaxes{Faxes: []string{"b"}, Action: fax.ActionJunk, Everybody: true, At: 22}, "all b junk, lab b junk", false},
		{RotatePages{Fax: "a", Degrees: 90, Reread: true, At: 23}, "all a rotation", true},
	} {
		must(t, l, step.command)
		f, _ := l.Received("a") // missing at first
		if got := settleEvents(t, l); got != step.want || f.TextPending != step.pending {
			t.Errorf("%#v raises %q, want %q; text pending: %v", step.command, got, step.want, f.TextPending)
		}
	}
}

// The merge derives the ID under which the island has delivered the event.
func TestChangedOnIsland(t *testing.T) {
	l := hookedLedger(t, webhook("all", fax.EventChanged))
	must(t, l, receiveFor("a"))
	if err := l.OpenTail(filepath.Join(t.TempDir(), "tail"), "north", "e"); err != nil {
		t.Fatal(err)
	}
	var kept [][]byte
	try := func(c Command) {
		r, ok, err := l.TryOffline(uint64(len(kept)+1), c, func(c Command) error {
			kept = append(kept, encoded(t, c))
			return nil
		})
		if !ok {
			t.Fatal(r.Err, err)
		}
	}
	try(RotatePages{Fax: "a", Degrees: 180, By: "admin", Node: "north", At: 7})
	if err := l.Rebase(1, kept, 0); err != nil {
		t.Fatal(err)
	}
	events, err := l.IslandEvents(10)
	if len(events) != 1 {
		t.Fatalf("the island has %+v, %v", events, err)
	}
	try(events[0].Noted(Outcome{Node: "north", At: 8}))
	if err := l.CloseTail(); err != nil {
		t.Fatal(err)
	}
	must(t, l, Import{Node: "north", Era: "e", First: 1, Commands: kept, At: 10})
	queueHas(t, l, "a webhook all at  delivered")
}

// A callback follows other people's holds and resends, even after its webhook has moved.
func TestChangedByResends(t *testing.T) {
	hook := webhook("crm", fax.EventChanged)
	hook.Destination.Callbacks = true
	l := hookedLedger(t, hook)
	first := job("a", "ann", 1)
	first.Job.Callback = "https://example.org/7"
	finish := func(id string, state fax.State, pages int) {
		must(t, l, assign(id, 1))
		must(t, l, Finish{Job: id, Attempt: 1, Node: "south", State: state, Confirmed: pages, At: 2100})
	}
	reported := func(state fax.State) {
		t.Helper()
		j, err := l.Job("a")
		if got := settleEvents(t, l); got != "crm a resend" || orZero(j.Resent).State != state {
			t.Errorf("events %q for %+v, want one for %s; %v", got, j.Resent, state, err)
		}
	}
	must(t, l, first)
	for _, state := range []fax.State{fax.Held, fax.Queued} {
		must(t, l, Direct{Job: "a", State: state, By: "admin", Node: "north", At: 2})
		if got := settleEvents(t, l); got != "crm a hold" {
			t.Errorf("%s raises %q", state, got)
		}
	}
	finish("a", fax.Undone, 0)
	must(t, l, Resend{Of: "a", Submit: job("b", "admin", 1), Track: true})
	reported(fax.Queued)
	finish("b", fax.Undone, 0)
	reported(fax.Undone)
	move := EditDestination{Name: "crm", From: Endpoint{Address: hook.Destination.Address}, To: Endpoint{Address: "https://new.example.org"}}
	must(t, l, move)
	refused(t, l, fax.Conflict, move)
	must(t, l, Resend{Of: "b", Submit: job("c", "admin", 1), Track: true})
	reported(fax.Queued)
	finish("c", fax.Done, 1)
	reported(fax.Done)
}

func TestGivenUpEventsStay(t *testing.T) {
	l := hookedLedger(t, webhook("crm", fax.EventReceived))
	giveUp := func(c Command) string {
		must(t, l, c)
		found, err := l.Deliveries("north", 1)
		if len(found) != 1 {
			t.Fatal(found, err)
		}
		must(t, l, found[0].Noted(Outcome{At: 6, Failed: true}))
		return found[0].Event.ID
	}
	counted := func(want int) {
		t.Helper()
		if queues, err := l.DestinationQueues(); err != nil || queues[0].Failed != want {
			t.Errorf("%+v, %v; want %d failed", queues, err, want)
		}
	}
	giveUp(receiveFor("old")) // stored as the previous release does
	must(t, l, FinishUpgrade{Level: Revision8})
	a, b := giveUp(receiveFor("a")), giveUp(receiveFor("b"))
	giveUp(receiveFor("c"))
	for range DeliveriesKept {
		giveUp(TestDestination{Name: "crm", ID: "test"})
	}
	counted(3)
	if listed, err := l.DeliveriesTo("crm", 10); len(listed) != DeliveriesKept+3 {
		t.Errorf("%d are listed, %v", len(listed), err)
	}
	must(t, l, RepeatDelivery{ID: a, At: 7})
	must(t, l, CancelDelivery{ID: b, At: 7})
	counted(1)
	must(t, l, DropDestination{Name: "crm"})
	queueHas(t, l)
}

func TestResultOutlivesItsFax(t *testing.T) {
	l := hookedLedger(t, webhook("crm", fax.EventChanged))
	for _, c := range []Command{
		webhook("older", fax.EventFailed),
		job("a", "ann", 1),
		assign("a", 1),
		Finish{Job: "a", Attempt: 1, Node: "south", State: fax.Undone, At: 2100},
		Resend{Of: "a", Submit: job("b", "admin", 1), Track: true},
		DeleteFax{ID: "a", At: 2200},
		assign("b", 1),
		Finish{Job: "b", Attempt: 1, Node: "south", State: fax.Done, Confirmed: 1, At: 2300},
		DeleteFax{ID: "b", At: 2400},
	} {
		must(t, l, c)
	}
	for erase := range l.Traces() {
		must(t, l, erase)
	}
	found, _ := l.Deliveries("north", 10) // settleEvents reports the error
	for _, d := range found {
		if arrived := orZero(orZero(d.Deleted).Resent).State == fax.Done; arrived != (d.To() == "crm") {
			t.Errorf("%s gets %+v", d.To(), d.Deleted)
		}
	}
	if got := settleEvents(t, l); got != "crm a resend, crm a resend, older a " {
		t.Errorf("the events are %q", got)
	}
}
