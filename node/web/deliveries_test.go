package web

import (
	"html"
	"net/http"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// delivery returns the only delivery that matches f.
func (c *testCluster) delivery(f fax.DeliveryFilter) fax.Delivery {
	c.t.Helper()
	found := must(c.admin.FindDeliveries(c.t.Context(), f))(c.t)
	if len(found) != 1 {
		c.t.Fatalf("the deliveries for %+v are %+v", f, found)
	}
	return found[0]
}

func TestDeliveriesPage(t *testing.T) {
	c := newCluster(t)
	to := func(kind string) fax.Delivery { return c.delivery(fax.DeliveryFilter{Kind: kind}) }
	c.PutReceived(fax.ReceivedFax{ID: "f1", Name: "Laboratory", At: 1e12, Fax: fax.Document{Pages: 1},
		Targets: []fax.Target{{Kind: fax.KindMail, Address: markupName + "@example.org"}, {Kind: fax.KindFolder, Address: "lab"}}}, []byte("pages"))
	mail, folder := to(fax.KindMail).ID, to(fax.KindFolder).ID
	c.Apply(ledger.SettleDelivery{ID: mail, Outcome: ledger.Outcome{Node: "north", At: 1e12, Failed: true, Text: "no such user"}},
		ledger.MoveDeliveries{IDs: []string{folder}, From: "north"})
	b := c.browser(fax.Administrator)
	page := b.get("/admin/deliveries?redirect=" + folder).Body.String()
	for _, want := range []string{
		html.EscapeString(markupName),
		"received (Fax from Laboratory)",
		"Failed. No such user.",
		"No running server is configured for this folder.",
		"Redirect the delivery to folder lab",
	} {
		if !strings.Contains(page, want) || unescaped(page) {
			t.Errorf("the page lacks %q, or has a script", want)
		}
	}
	b.submit("/admin/deliveries/repeat", "id="+mail)
	equal(t, to(fax.KindMail).State(), fax.DeliveryPending)
	b.submit("/admin/deliveries/cancel", "id="+mail)
	equal(t, to(fax.KindMail).State(), fax.DeliveryCancelled)
	b.submit("/admin/deliveries/redirect", "redirect="+folder+"&kind=printer&address=north/hall")
	equal(t, to(fax.KindPrinter).Target.String(), "printer north/hall")
	if w := b.post("/admin/deliveries/redirect", fields("redirect="+folder+"&kind=printer&address=-o")); w.Code != http.StatusUnprocessableEntity || !strings.Contains(w.Body.String(), `value="-o"`) {
		t.Errorf("a bad address gets %d, or the form loses it", w.Code)
	}
}
