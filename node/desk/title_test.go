package desk

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestTitleIsShownAndFound(t *testing.T) {
	d, w := setUp(t)
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "letter", Node: "north", Line: "1", At: 5, Assigned: []string{"Clerk"}}})
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "secret", Node: "north", Line: "1", At: 5}})
	ctx, clerk := t.Context(), d.VisitOf(login(t, d, "clerk"))
	if err := clerk.SetTitle(ctx, "letter", " Biopsy "); err != nil {
		t.Fatal(err)
	}
	found, err := clerk.FindReceived(ctx, fax.InboxFilter{}, fax.Search{Words: "biopsy"})
	if err != nil || len(found) != 1 || found[0].Title != "Biopsy" {
		t.Errorf("the search finds %+v, %v", found, err)
	}
	wantKind(t, "two lines", clerk.SetTitle(ctx, "letter", "a\nb"), fax.Invalid)
	wantKind(t, "somebody else's fax", clerk.SetTitle(ctx, "secret", "x"), fax.NotFound)
}
