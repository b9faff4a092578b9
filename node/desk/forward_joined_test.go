package desk

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestThreeFaxesGoToOneNumber(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, ctx, job := newTeam(t), t.Context(), jobOrFatal(t)
		clerk, letter := w.visits["clerk"], receiveLetter(t, w.testCluster)
		drawRealPages(t, clerk.desk)
		for id, department := range map[string]string{"one": "ward", "two": "ward", "three": "ward", "secret": "lab"} {
			w.receive(id, letter, department)
		}
		w.succeed(clerk.RotatePages(ctx, "two", []int{1}, 180))
		w.tell("upgrade, open three")
		o := fax.Order{ID: "joined", Number: "0301234567", Joined: []fax.Versioned{{ID: "two"}, {ID: "three", Version: w.work("clerk").Version}}}
		refused := func(why string, kind fax.Kind) {
			t.Helper()
			_, err := clerk.Resend(ctx, "one", o)
			wantKind(t, why, err, kind)
		}
		w.tell("other fax-on 0301234567")
		refused("a colleague has acted on the third", fax.Outdated)
		o.Joined[1].Version = w.work("clerk").Version
		refused("the number has got the third", fax.Duplicate)
		o.Duplicate = true
		job(clerk.Resend(ctx, "one", o))
		j := job(clerk.Resend(ctx, "one", o)) // a retry
		sent := storedPages(t, w.testCluster, j.Fax)
		if len(sent) != 9 || inkOf(sent[3]) == inkOf(sent[0]) || inkOf(sent[6]) != inkOf(sent[0]) || len(j.Departments) != 1 {
			t.Errorf("the fax is %+v, or its fourth page is not the one that was turned", j)
		}
		for _, w.open = range []string{"one", "two", "three"} {
			history, err := clerk.History(ctx, w.open)
			recorded := slices.ContainsFunc(history, func(e fax.Activity) bool { return e.What == "resend" && e.Who == "Clerk" })
			entries := slices.DeleteFunc(w.work("other").Timeline, func(e fax.TimelineEntry) bool { return e.Job != j.ID })
			if !recorded || len(entries) != 1 {
				t.Errorf("%s has the timeline %+v and the history %+v, %v", w.open, entries, history, err)
			}
		}
		o.Joined[1] = fax.Versioned{ID: "secret"}
		refused("other faxes under a used ID", fax.Conflict)
		o.ID = "second"
		refused("a hidden fax", fax.NotFound)
		o.Joined[1].ID = "one"
		refused("one fax twice", fax.Invalid)
		o.Joined[1].ID = "personal"
		w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "personal", Node: "north", At: now(), Fax: letter, Assigned: []string{"clerk"}}})
		if j := job(clerk.Resend(ctx, "one", o)); len(j.Departments) > 0 {
			t.Errorf("%v can see a personal fax", j.Departments)
		}
	})
}

func TestSentFaxGoesToColleague(t *testing.T) {
	w, ctx, job := newWard(t), t.Context(), jobOrFatal(t)
	clerk := w.visits["clerk"]
	j := job(clerk.Resend(ctx, "letter", fax.Order{ID: "copy", Colleague: "OTHER"}))
	if old := job(clerk.Job(ctx, "letter")); j.To != fax.ToAccount || j.Account != "other" || j.Fax != old.Fax || old.Resent != nil {
		t.Errorf("the copy of %+v is %+v", old, j)
	}
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "result", Node: "north", At: now(), Fax: j.Fax, Departments: []string{"ward"}}})
	for id, colleague := range map[string]string{"letter": "nobody", "result": "reader"} {
		_, err := clerk.Resend(ctx, id, fax.Order{ID: "refused", Colleague: colleague})
		wantKind(t, id+" to "+colleague, err, fax.NotFound)
	}
}
