package api

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestRoutingRules(t *testing.T) {
	c := newCluster(t)
	c.administer("PUT /routing/rules/ads", `{"stations":["TONER*"],"junk":true}`, 204)
	c.administer("PUT /routing/rules/rest", `{"accounts":["clerk"]}`, 204)
	c.administer("PUT /routing/rules/ads/place", `{"place":2}`, 204)
	c.shows("/routing/rules", `{"items":[{"name":"rest"},{"name":"ads","stations":["TONER*"],"junk":true}]}`)
	c.administer("DELETE /routing/rules/ads", "", 204)
	c.shows("/routing/rules", `{"items":[{"name":"rest"}]}`)
	c.call(c.admin, "GET /routing/test?line=north/line1&called=1", "", 404) // the node has no lines
	c.shows("/routing/test?called=1&caller=2&station=3&subaddress=4&at=5",
		`{"call":{"called":"1","caller":"2","station":"3","subaddress":"4","at":5}}`)

	c.PutReceived(fax.ReceivedFax{ID: "f1", At: 1e12, Fax: fax.Document{Pages: 1}, Junk: true}, []byte("pages"))
	c.administer("POST /junk/f1/restore", "", 204)
	c.shows("/faxes/f1/received", `{"junk":null,"assigned":["clerk"]}`)
}
