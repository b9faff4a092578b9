package api

import (
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestFiling(t *testing.T) {
	c := newCluster(t)
	const archive = `{"name":"archive","kind":"webhook","address":"https://127.0.0.1/","everybody":true,
		"fields":[{"name":"Patient","pattern":"[0-9]+"}]}`
	for _, secret := range []string{"whsec_c2VjcmV0", ""} {
		got := c.administer("PUT /destinations/archive", archive, 200)
		if got["token"] != secret {
			t.Errorf("got %v, want the secret %q", got, secret)
		}
	}
	c.call(c.admin, "PUT /destinations/other", archive, 422)
	c.administer("PUT /destinations/archive", "", 422)
	c.administer("POST /destinations/archive/test", `{"fields":{"Patient":"x"}}`, 422)
	c.administer("GET /destinations", "", 200)
	c.shows("/destinations", `{"items":[`+archive+`]}`)
	c.shows("/usable-destinations", `{"items":[{"name":"archive","address":null,"fields":[{"name":"Patient"}]}]}`)

	c.PutReceived(fax.ReceivedFax{ID: "fax1", Assigned: []string{"clerk"}, Fax: fax.Document{Pages: 1}}, []byte("1"))
	c.shows("/faxes/fax1/suggestions/archive", `{"items":[],"state":"unread"}`)
	for _, step := range []struct {
		key, patient string
		status       int
		want         string
	}{
		{"a", "x", 422, `paper 1, field "Patient"`},
		{"a", "1", 201, "state:pending"},
		{"a", "1", 201, "state:pending"},
		{"a", "2", 409, "urn:faxmesh:conflict"},
		{"b", "1", 409, "urn:faxmesh:duplicate"},
	} {
		body := `{"papers":[{"destination":"archive","fields":{"Patient":"` + step.patient + `"}}]}`
		status, got := request(t, c.clerk, "POST", "/faxes/fax1/filings", body, "Idempotency-Key", step.key)
		if status != step.status || !strings.Contains(fmt.Sprint(got), step.want) {
			t.Errorf("%+v: status %d, %v", step, status, got)
		}
	}
	c.shows("/deliveries?kind=filing", `{"items":[{"event":{"fax":"fax1"}}]}`)
	c.administer("DELETE /destinations/archive", "", 204)
	c.shows("/faxes/fax1/filings", `{"items":[{"state":"cancelled","fields":[{"value":"1"}]}]}`)
}
