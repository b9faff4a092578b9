package desk

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// The activity record shows that a comment was made but never its text, whichever release
// recorded it.
func TestCommentsOnRecord(t *testing.T) {
	d, w := setUp(t)
	ctx := t.Context()
	admin := login(t, d, "admin")
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "onefax", Node: "north", Line: "1", At: 5}})
	said := func(id string) fax.Comment {
		return fax.Comment{ID: id, By: "admin", At: 6, Text: "a diagnosis"}
	}
	w.must(ledger.CommentFax{Fax: "onefax", Comment: said("before"), Account: "admin", Node: "north"})
	if err := d.VisitOf(admin).Comment(ctx, "onefax", "now", "a diagnosis"); err != nil {
		t.Fatal(err)
	}
	stored, err := w.ledger.Activity(0, 0)
	if err != nil {
		t.Fatal(err)
	}
	if last := stored[len(stored)-1]; last.What != "comment" || last.Detail != "" {
		t.Errorf("a comment of now is stored as %+v", last)
	}
	if _, err := ledger.VerifyActivity(w.ledger.WholeActivity()); err != nil {
		t.Error(err)
	}
	for what, f := range map[string]fax.ActivityFilter{"all": {}, "the newest": {Newest: true}, "comments": {What: "comment"}, "the fax": {Object: "onefax"}} {
		entries, _, err := d.VisitOf(admin).Activity(ctx, f)
		comments := 0
		for _, a := range entries {
			if a.What == "comment" && a.Who == "admin" && a.Object == "onefax" {
				comments++
			}
			if strings.Contains(a.Detail, "diagnosis") {
				t.Errorf("%s: the record says %q", what, a.Detail)
			}
		}
		if err != nil || comments != 2 {
			t.Errorf("%s: %d comments on record, %v", what, comments, err)
		}
	}
}

// A comment id can be repeated only by the same account with the same text.
func TestCommentRetry(t *testing.T) {
	d, w := setUp(t)
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "letter", Node: "north", Line: "1", At: 5, Assigned: []string{"Clerk"}}})
	clerk, admin := login(t, d, "clerk"), login(t, d, "admin")
	secret, err := d.VisitOf(clerk).NewAPIToken(t.Context(), fax.APIToken{Name: "crm", Scopes: fax.ScopeAssign | fax.ScopeInbox | fax.ScopeView})
	if err != nil {
		t.Fatal(err)
	}
	script, err := d.login(t.Context(), fax.Login{Token: secret, Remote: from, Client: "test"})
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range []struct {
		who  fax.Session
		text string
		want fax.Kind // 0: accepted
	}{{script, "paid", 0}, {script, "paid", 0}, {clerk, "paid", 0}, {script, "not paid", fax.Conflict}, {admin, "paid", fax.Exists}} {
		if err := d.VisitOf(c.who).Comment(t.Context(), "letter", "note-1", c.text); (err != nil) != (c.want != 0) || err != nil && fax.KindOf(err) != c.want {
			t.Errorf("request %d: %v, want kind %v", i+1, err, c.want)
		}
	}
	if stored, err := w.ledger.Comments("letter"); err != nil || len(stored) != 1 || stored[0].Text != "paid" {
		t.Errorf("comments: %+v, %v", stored, err)
	}
}
