package api

import (
	"fmt"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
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
	test := c.administer("POST /webhooks/archive/test", "", 200)
	c.shows("/webhooks/archive/deliveries", fmt.Sprintf(`{"items":[{"event":{"fax":%q}}]}`, test["fax"]))
}
