package desk

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// A search tells nothing of faxes, or of comments, that the asker may not read.
func TestSearchKeepsToRights(t *testing.T) {
	d, w := setUp(t)
	ctx := t.Context()
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "onefax", Node: "north", At: 5, Assigned: []string{"clerk"}}})
	w.must(ledger.CommentFax{Fax: "onefax", Comment: fax.Comment{ID: "c", By: "clerk", Text: "a diagnosis"}, Account: "clerk", Node: "north"})
	clerk := login(t, d, "clerk")
	script := func(name string, scopes fax.Scopes) fax.Session {
		secret, err := d.VisitOf(clerk).NewAPIToken(ctx, fax.APIToken{Name: name, Scopes: scopes})
		if err != nil {
			t.Fatal(err)
		}
		s, err := d.login(ctx, fax.Login{Token: secret, Remote: from})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	for who, c := range map[string]struct {
		session fax.Session
		finds   int
		refused bool
	}{
		"its reader":               {clerk, 1, false},
		"somebody else":            {login(t, d, "other"), 0, false},
		"whoever sees all":         {login(t, d, "admin"), 1, false},
		"a script that views":      {script("views", fax.ScopeInbox|fax.ScopeView), 1, false},
		"a script that only lists": {script("lists", fax.ScopeInbox), 0, true},
	} {
		found, err := d.VisitOf(c.session).FindReceived(ctx, fax.InboxFilter{}, fax.Search{Words: "diagnosis"})
		if len(found) != c.finds || (err != nil) != c.refused {
			t.Errorf("%s finds %d faxes, %v", who, len(found), err)
		}
	}
}

// Taking a fax gives nobody more than assigning does.
func TestTake(t *testing.T) {
	d, w := setUp(t)
	ctx := t.Context()
	if err := d.VisitOf(login(t, d, "admin")).PutDepartment(ctx, "wards", true, fax.DepartmentEdit{Members: []string{"clerk", "other"}, Supervisors: []string{"other"}}); err != nil {
		t.Fatal(err)
	}
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "onefax", Node: "north", At: 5, Departments: []string{"wards"}}})
	for _, c := range []struct {
		who  string
		want fax.Kind
	}{{"clerk", fax.NotAllowed}, {"other", 0}, {"admin", fax.Conflict}} {
		v := d.VisitOf(login(t, d, c.who))
		may, err := v.MayTake(ctx, "onefax"), v.Take(ctx, "onefax")
		if may != (c.want == 0) || may != (err == nil) || err != nil && fax.KindOf(err) != c.want {
			t.Errorf("%s may take it: %v; and does: %v", c.who, may, err)
		}
	}
}
