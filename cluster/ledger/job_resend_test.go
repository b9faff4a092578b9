package ledger

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A resend to the same number skips confirmed pages; one to another number does not.
func TestResend(t *testing.T) {
	l := fresh(t)
	order := job("first", "ann", 5)
	first := order.Job
	must(t, l, order)
	must(t, l, Assign{Job: "first", Attempt: 1, Node: "north", Line: "line1", At: 10, Until: 100})
	must(t, l, Progress{Job: "first", Attempt: 1, Node: "north", State: fax.Dialing, Begin: true, At: 11, Until: 100})
	must(t, l, Finish{Job: "first", Attempt: 1, Node: "north", State: fax.Undone, Confirmed: 2, At: 20})
	for _, c := range []struct {
		id, number string
		confirmed  int
	}{{"same", first.Number, 2}, {"other", "0999", 0}} {
		next := first
		next.ID, next.Number = c.id, c.number
		again := Resend{Of: "first", Submit: Submit{Job: next}}
		if j := must(t, l, again).Job; j == nil || j.Confirmed != c.confirmed || j.State != fax.Queued {
			t.Errorf("%s: %+v", c.id, j)
		}
		if j := must(t, l, again).Job; j.Confirmed != c.confirmed {
			t.Errorf("%s: the order said again has %d pages confirmed", c.id, j.Confirmed)
		}
	}
	at := fax.Millis(500)
	must(t, l, ChangeJob{Job: "other", Number: &Goal{Number: "+45 33", To: "+4533"}, NotBefore: &at, Effort: &fax.Effort{Tries: 1}, At: 30})
	if j, err := l.Job("other"); err != nil || j.Number != "+45 33" || j.To != "+4533" || j.NotBefore != 500 || j.Effort.Tries != 1 {
		t.Errorf("%+v, %v", j, err)
	}
	refused(t, l, fax.Conflict, ChangeJob{Job: "same", Number: &Goal{Number: "0999", To: "0999"}, At: 30})
	refused(t, l, fax.Conflict, ChangeJob{Job: "first", NotBefore: &at, At: 30})
	refused(t, l, fax.Invalid, ChangeJob{Job: "other", Number: &Goal{Number: "x", To: "x"}, At: 30})
}

// An unfinished fax can be resent only to a different number.
func TestResendOfPendingFax(t *testing.T) {
	l := fresh(t)
	must(t, l, job("first", "ann", 2))
	again := func(id, number string) Resend {
		next := job(id, "ann", 2)
		next.Job.Number, next.Job.To = number, "+49301"
		if number != "+49 30 1" {
			next.Job.To = "+4533"
		}
		return Resend{Of: "first", Submit: next}
	}
	refused(t, l, fax.Conflict, again("queued", "+49 30 1"))
	must(t, l, again("other", "+45 33"))
	must(t, l, Direct{Job: "first", State: fax.Held, By: "ann", Node: "north", At: 2})
	refused(t, l, fax.Conflict, again("held", "+49 30 1"))
	must(t, l, Direct{Job: "first", State: fax.Queued, By: "ann", Node: "north", At: 3})
	must(t, l, assign("first", 1))
	refused(t, l, fax.Conflict, again("assigned", "+49 30 1"))
	must(t, l, Finish{Job: "first", Attempt: 1, Node: "south", State: fax.Undone, Confirmed: 1, At: 2100})
	if j := must(t, l, again("ended", "+49 30 1")).Job; j.Confirmed != 1 {
		t.Errorf("%d pages are known to have arrived, want 1", j.Confirmed)
	}
	if j := must(t, l, again("ended", "+49 30 1")).Job; j == nil || j.ID != "ended" {
		t.Errorf("the order said again: %+v", j)
	}
	must(t, l, DeleteFax{ID: "first", By: "ann", Account: "ann", Node: "north", At: 2200})
	refused(t, l, fax.NotFound, again("late", "+45 33"))
	must(t, l, again("ended", "+49 30 1"))
}

// A late outcome of a call to the old number does not mark the fax as sent to the new one.
func TestChangedNumberIgnoresOldCalls(t *testing.T) {
	l := fresh(t)
	must(t, l, job("j", "ann", 2))
	must(t, l, assign("j", 1))
	must(t, l, Finish{Job: "j", Attempt: 1, Node: "south", State: fax.Queued, NotBefore: 9000, At: 2100, Lost: true})
	j := must(t, l, ChangeJob{Job: "j", Number: &Goal{Number: "+45 33", To: "+4533"}, Node: "north", At: 2200}).Job
	if j.NotBefore != 0 {
		t.Errorf("the new number waits until %d, as the old one did", j.NotBefore)
	}
	do(t, l, Finish{Job: "j", Attempt: 1, Node: "south", State: fax.Done, Confirmed: 2, At: 2300})
	if now, err := l.Job("j"); err != nil || now.State != fax.Queued || now.Confirmed != 0 {
		t.Errorf("%s with %d pages confirmed, %v: nobody has called the new number", now.State, now.Confirmed, err)
	}
}

// A job with a canonical number needs a release that would not drop it.
func TestCanonicalNumberNeedsNewer(t *testing.T) {
	order := job("j", "ann", 1)
	for to, want := range map[string]int{"": 12, "+49301": 55} {
		order.Job.To = to
		data, err := Encode(order)
		if err != nil {
			t.Fatal(err)
		}
		if got := Needs(data); got != want {
			t.Errorf("with the canonical number %q it needs %d, want %d", to, got, want)
		}
	}
}

// tracked resends the job of as a five-page job id to a number.
func tracked(of, id, number string) Resend {
	s := job(id, "ann", 5)
	s.Job.Number, s.Job.To, s.Job.Submitted = number, number, 9000
	return Resend{Of: of, Submit: s, Track: true}
}

// endCall makes one attempt of a job, which ends with the given pages confirmed.
func endCall(t *testing.T, l *Ledger, id string, confirmed int) {
	t.Helper()
	state := fax.Undone
	if confirmed == 5 {
		state = fax.Done
	}
	must(t, l, assign(id, 1))
	must(t, l, Finish{Job: id, Attempt: 1, Node: "south", State: state, Confirmed: confirmed, At: 9100})
}

// failedJob returns a ledger with a job "a" to +331 that failed after one page.
func failedJob(t *testing.T) *Ledger {
	l := fresh(t)
	must(t, l, account("ann", fax.MaySend))
	first := tracked("", "a", "+331").Submit
	first.Job.Submitted = 700
	must(t, l, first)
	endCall(t, l, "a", 1)
	return l
}

func TestResendChain(t *testing.T) {
	l := failedJob(t)
	check := func(id string, want fax.Resent) {
		t.Helper()
		if j, err := l.Job(id); err != nil || j.Resent == nil || *j.Resent != want {
			t.Fatalf("job %s: Resent = %+v, %v; want %+v", id, j.Resent, err, want)
		}
	}
	must(t, l, tracked("a", "b", "+331"))
	check("a", fax.Resent{ID: "b", Number: "+331", State: fax.Queued})
	must(t, l, tracked("a", "b", "+331")) // the same request
	refused(t, l, fax.Duplicate, tracked("a", "racing", "+331"))
	endCall(t, l, "b", 3)
	check("a", fax.Resent{ID: "b", Number: "+331", State: fax.Undone})

	if c := must(t, l, tracked("a", "c", "+331")).Job; c.Confirmed != 3 || c.ResendOf != "a" || c.FirstSubmitted != 700 {
		t.Errorf("the second resend does not continue the first: %+v", c)
	}
	endCall(t, l, "c", 5)
	check("a", fax.Resent{ID: "c", Number: "+331", State: fax.Done})
	check("b", fax.Resent{ID: "c", Number: "+331", State: fax.Done})
	counts, err := l.Counts("ann", []Cabinet{{}})
	for _, n := range counts {
		if err != nil || n.Drawer == fax.Failed && (n.Total != 2 || n.Unseen != 0) {
			t.Errorf("resolved failures are counted as %+v, %v", n, err)
		}
	}
	for _, id := range []string{"a", "b", "c"} {
		refused(t, l, fax.Duplicate, tracked(id, "d", "+331"))
	}
	must(t, l, DeleteFax{ID: "c", By: "ann", Account: "ann", Node: "north", At: 9200})
	refused(t, l, fax.Duplicate, tracked("b", "d", "+331"))

	confirmed := tracked("a", "d", "+331")
	confirmed.Duplicate = true
	if d := must(t, l, confirmed).Job; d.Confirmed != 0 {
		t.Errorf("a confirmed duplicate omits %d pages", d.Confirmed)
	}
	endCall(t, l, "d", 0)
	check("a", fax.Resent{ID: "c", Number: "+331", State: fax.Done})
}

func TestResendToCorrectedNumber(t *testing.T) {
	l := failedJob(t)
	if b := must(t, l, tracked("a", "b", "+332")).Job; b.Confirmed != 0 || b.FirstSubmitted != 0 {
		t.Errorf("another number does not get all pages: %+v", b)
	}
	endCall(t, l, "b", 5)
	if a, err := l.Job("a"); err != nil || !a.Resolved() {
		t.Errorf("not resolved: %+v, %v", a, err)
	}
	refused(t, l, fax.Duplicate, tracked("a", "c", "+331"))
	refused(t, l, fax.Duplicate, tracked("a", "c", "+332"))
	if c := must(t, l, tracked("b", "c", "+333")).Job; c.ResendOf != "" {
		t.Errorf("forwarding a sent fax counts as a resend of %s", c.ResendOf)
	}
}

// Whichever member is resent, without a confirmation no number gets a page twice.
// The oracle counts the pages that each number has received.
func TestResendNeverRepeatsPages(t *testing.T) {
	for seed := range uint64(4) {
		rnd, l := rand.New(rand.NewPCG(seed, 26)), failedJob(t)
		failed, received := []string{"a"}, map[string]int{"+331": 1}
		for i := range 14 {
			id, number := fmt.Sprint("r", i), fmt.Sprint("+33", 1+rnd.IntN(2))
			r := do(t, l, tracked(failed[rnd.IntN(len(failed))], id, number))
			if r.Err != nil {
				if r.Err.Kind != fax.Duplicate || received["+331"] < 5 && received["+332"] < 5 {
					t.Fatalf("seed %d: %v, with %v received", seed, r.Err, received)
				}
				continue
			}
			if r.Job.Confirmed != received[number] {
				t.Fatalf("seed %d: %s starts after page %d, but %s has %d", seed, id, r.Job.Confirmed, number, received[number])
			}
			received[number] += rnd.IntN(2)
			if endCall(t, l, id, received[number]); received[number] < 5 {
				failed = append(failed, id)
			}
		}
	}
}

func TestLongResendChain(t *testing.T) {
	l := failedJob(t)
	for i := range maxChain + 2 {
		id := fmt.Sprint("r", i)
		must(t, l, tracked("a", id, "+331"))
		endCall(t, l, id, 1)
	}
	must(t, l, tracked("r0", "last", "+331")) // r0 has been dropped from the chain
	endCall(t, l, "last", 5)
	for _, id := range []string{"a", "r0", "r1", "r20"} {
		refused(t, l, fax.Duplicate, tracked(id, "extra", "+331"))
	}
}

func TestResendFieldsNeedRevision3(t *testing.T) {
	for _, c := range []Command{tracked("a", "b", "+331"), SubmitOrder{Track: true}, Finish{Stranger: &fax.Stranger{Repeat: 1}}} {
		if data, err := Encode(c); err != nil || Needs(data) != Revision3 {
			t.Errorf("%T needs %d, %v", c, Needs(data), err)
		}
	}
}

// When a resend supplies a skipped page, its event must not name the last page instead.
func TestPageEventOfResend(t *testing.T) {
	l := fresh(t)
	must(t, l, account("ann", fax.MaySend))
	must(t, l, tracked("", "a", "+331").Submit)
	must(t, l, assign("a", 1))
	must(t, l, Finish{Job: "a", Attempt: 1, Node: "south", State: fax.Undone, Confirmed: 4, Rejected: []fax.RejectedPage{{Page: 2, Times: 3, Skipped: true}}, At: 9100})
	must(t, l, tracked("a", "b", "+331"))
	endCall(t, l, "b", 5)
	events, err := l.Events("ann", 0, 0)
	var got []string
	for _, e := range events {
		if e.Kind == fax.EventPage {
			got = append(got, e.Text)
		}
	}
	if want := []string{"4 of 5 pages confirmed, page 2 rejected", "5 of 5 pages confirmed"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
