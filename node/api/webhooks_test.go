package api

import (
	"fmt"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestWebhooks(t *testing.T) {
	c := newCluster(t)
	if _, err := c.admin.AddDestination(t.Context(), fax.Destination{Name: "paper", Kind: "other", Address: "hall", Events: []fax.EventKind{fax.EventSent}}); err != nil {
		t.Fatal(err)
	}
	if got := c.administer("POST /webhooks/archive", `{"address":"https://example.org","events":["received"]}`, 200); got["token"] != "whsec_c2VjcmV0" {
		t.Errorf("the secret is %v", got)
	}
	c.call(c.clerk, "GET /webhooks", "", 403)
	c.shows("/webhooks", `{"items":[{"kind":"webhook","name":"archive","address":"https://example.org","events":["received"]}]}`)
	c.call(c.clerk, "PATCH /webhooks/archive", `{"events":["changed"]}`, 403)
	c.administer("PATCH /webhooks/archive", `{"events":["changed"]}`, 204)
	c.shows("/webhooks", `{"items":[{"address":"https://example.org","events":["changed"]}]}`)
	test := c.administer("POST /webhooks/archive/test", "", 200)
	c.shows("/webhooks/archive/deliveries", fmt.Sprintf(`{"items":[{"event":{"fax":%q}}]}`, test["fax"]))
}

func TestWebhookOfDepartment(t *testing.T) {
	c := newCluster(t)
	const hook = `{"address":"https://example.org","events":["received","assigned","withdrawn","comment"],"department":"ward"}`
	c.administer("POST /webhooks/ward", hook, 404)
	c.Apply(ledger.PutDepartment{Name: "ward", New: true}, ledger.PutDepartment{Name: "lab", New: true})
	c.administer("POST /webhooks/ward", hook, 200)
	c.PutReceived(fax.ReceivedFax{ID: "fax1", Departments: []string{"ward"}}, []byte("1"))
	c.PutReceived(fax.ReceivedFax{ID: "fax2", Departments: []string{"lab"}}, []byte("2"))
	c.administer("POST /faxes/fax2/assign", `{"departments":["ward"]}`, 204)
	c.administer("POST /faxes/fax2/withdraw", `{"departments":["ward"]}`, 204)
	c.call(c.admin, "POST /faxes/fax2/comments", `{"text":"for the lab alone"}`, 204)
	c.Apply(ledger.TransferFax{ID: "fax1", From: "ward", To: "lab", At: 1}, ledger.TransferFax{ID: "fax1", From: "lab", To: "ward", At: 2})
	deliveries, err := c.admin.Deliveries(t.Context(), "ward")
	got := ""
	for _, d := range deliveries {
		got += fmt.Sprintf("%s %s; ", d.Event.Kind, d.Event.Fax)
	}
	if want := "received fax1; received fax2; assigned fax2; withdrawn fax2; withdrawn fax1; received fax1; assigned fax1; "; got != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
	c.Apply(ledger.DropDepartment{Name: "ward"})
	if left, err := c.admin.Destinations(t.Context()); len(left) > 0 || err != nil {
		t.Errorf("the department has left %v, %v", left, err)
	}
}
