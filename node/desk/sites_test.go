package desk

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestSiteRefusals(t *testing.T) {
	c, ctx := newConfigured(t), t.Context()
	south := fax.Node{Name: "south", Site: "Ulm", Fingerprint: strings.Repeat("b", 64), Knows: ledger.Newest}
	c.must(ledger.PutNode{Node: south})
	c.must(ledger.RenameSite{Site: "Berlin", Name: "Spandau"})
	clerk := c.visit.desk.VisitOf(login(t, c.visit.desk, "clerk"))
	for i, r := range []struct {
		err  error
		want fax.Kind
	}{
		{c.visit.RenameSite(ctx, "Ulm", "spandau"), fax.Exists},
		{c.visit.RenameSite(ctx, "Ulm", "Berlin"), fax.Exists},
		{c.visit.RenameSite(ctx, "Ulm", "St Mary's"), fax.Invalid},
		{c.visit.RenameSite(ctx, "Ulm", ""), fax.Invalid},
		{c.visit.RenameSite(ctx, "Ulm", "2"), fax.Invalid},
		{c.visit.RenameSite(ctx, "Bonn", "Trier"), fax.NotFound},
		{c.visit.RenameSite(ctx, "", "Trier"), fax.NotFound},
		{c.visit.RemoveSite(ctx, "Ulm"), fax.Conflict},
		{clerk.RenameSite(ctx, "Ulm", "Trier"), fax.NotAllowed},
		{clerk.RemoveSite(ctx, "Ulm"), fax.NotAllowed},
		{errorOf(clerk.Secrets(ctx)), fax.NotAllowed},
		{clerk.RemoveNode(ctx, "south", true), fax.NotAllowed},
		{errorOf(clerk.Sites(ctx)), fax.NotAllowed},
		{errorOf(clerk.SurveySites(ctx)), fax.NotAllowed},
	} {
		if r.err == nil || fax.KindOf(r.err) != r.want {
			t.Errorf("request %d: got %v, want the kind %v", i, r.err, r.want)
		}
	}
}
