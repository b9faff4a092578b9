package desk

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// preparedForm is a team whose clerk has filled in the fax "request", as the draft "form".
type preparedForm struct {
	*team
	order fax.Order
}

func newPreparedForm(t *testing.T) preparedForm {
	w, ctx := preparedForm{team: newTeam(t)}, t.Context()
	drawRealPages(t, w.visits["admin"].desk)
	letter := receiveLetter(t, w.testCluster)
	w.receive("request", letter, "ward")
	w.tell("upgrade, open request")
	for _, name := range []string{"clerk", "other", "doctor", "locum"} {
		v := w.visits[name]
		w.succeed(v.SetSignature(ctx, upload(t, v.desk, v.Session(), name+"\n")))
	}
	marks := []fax.Mark{{Kind: fax.MarkText, Page: 3, X: 100, Y: 5, Text: "2.5 mg"}, {Kind: fax.MarkSignature, Page: 3, X: 20, Y: 10}}
	w.order = fax.Order{ID: "form", Number: "0301234567", Original: "request", Marks: marks}
	w.succeed(w.visits["clerk"].SaveDraft(ctx, draftOfOrder(w.order)))
	return w
}

func (w *team) receive(id string, doc fax.Document, department string) {
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", At: now(), Fax: doc, Departments: []string{department}}})
}

// wantClaimants checks who is offered the reply.
func (w preparedForm) wantClaimants(want string) {
	w.t.Helper()
	got := slices.DeleteFunc(slices.Clone(teamStaff), func(name string) bool {
		replies, _ := w.visits[name].Replies(w.t.Context(), w.open) // the account may not see the fax
		return !slices.ContainsFunc(replies, func(r fax.Reply) bool { return r.Claimable })
	})
	if strings.Join(got, " ") != want {
		w.t.Fatalf("%v can claim the reply, want %q", got, want)
	}
}

func (w preparedForm) claim(account string) {
	w.t.Helper()
	w.wantClaimants(account)
	for range 2 { // the second request is a retry
		id, err := w.visits[account].ClaimReply(w.t.Context(), w.open)
		w.succeed(err)
		d, err := w.visits[account].Draft(w.t.Context(), id)
		marks := d.Field("marks")
		if err != nil || d.Signature != "" || !strings.Contains(marks, "2.5 mg") || !strings.Contains(marks, string(fax.MarkSignHere)) {
			w.t.Fatalf("the claimed draft is %+v, %v", d, err)
		}
	}
}

// finish lets account sign and send the form, and requires that nobody else can, before or afterwards.
func (w preparedForm) finish(account string) {
	w.t.Helper()
	ctx := w.t.Context()
	refused := func(id string) {
		for _, former := range []string{"clerk", "doctor"} {
			o := w.order
			o.ID = id
			_, err := w.visits[former].Submit(ctx, o)
			wantKind(w.t, former+" sends "+id, err, fax.Conflict)
		}
	}
	refused("form")
	jobOrFatal(w.t)(w.visits[account].Submit(ctx, w.order))
	w.succeed(w.visits[account].DiscardDraft(ctx, "form"))
	refused("form-1")
	w.tell(account + " done")
	for _, name := range []string{"clerk", "doctor", account} {
		if drafts, err := w.visits[name].HandedDrafts(ctx); len(drafts) > 0 || err != nil || w.lists() != "" {
			w.t.Errorf("%s still has %+v (%v), and the fax is listed for %q", name, drafts, err, w.lists())
		}
	}
}

func TestClaimReply(t *testing.T) {
	ground.Long(t)
	for name, story := range map[string]func(*testing.T, preparedForm){
		"a deputy finds yesterday's form": func(t *testing.T, w preparedForm) {
			w.succeed(w.visits["clerk"].HandOver(t.Context(), "form", "doctor", "Please sign"))
			w.wantClaimants("")
			_, err := w.visits["other"].ClaimReply(t.Context(), w.open)
			wantKind(t, "without the task", err, fax.Conflict)
			w.tell("later, doctor away locum, locum send expert, expert release")
			w.claim("locum")
			w.finish("locum")
		},
		"the next shift takes a form that came back": func(t *testing.T, w preparedForm) {
			w.succeed(w.visits["clerk"].HandOver(t.Context(), "form", "doctor", ""))
			w.tell("doctor reply+")
			w.claim("other")
			if tasks := w.work("clerk").Tasks; len(tasks) != 1 || tasks[0].Holder != "other" {
				t.Errorf("the tasks are %+v", tasks)
			}
			w.finish("other")
		},
		"a form that was handed over without the task stays private": func(t *testing.T, w preparedForm) {
			w.succeed(w.visits["clerk"].HandDraft(t.Context(), "form", "admin", ""))
			w.wantClaimants("")
		},
	} {
		t.Run(name, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { story(t, newPreparedForm(t)) }) })
	}
}
