package web

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestAccountIsListedUntilItHasADefault(t *testing.T) {
	c := newCluster(t)
	c.AddPerson("records", "secret", fax.MaySend)
	for _, name := range []string{"ward", "pharmacy"} {
		c.Apply(ledger.PutDepartment{Name: name, New: true, Edit: fax.DepartmentEdit{Members: []string{"records"}}})
	}
	b := c.browser(fax.Administrator)
	equal(t, strings.Contains(b.get(personAddress("records")).Body.String(), `action="/admin/person/send-for"`), true)
	for _, chosen := range []string{"ward", "", fax.Personally} {
		equal(t, b.post("/admin/person/send-for", url.Values{"name": {"records"}, "send-for": {chosen}}).Code, http.StatusSeeOther)
		equal(t, strings.Contains(b.get("/admin").Body.String(), "No default department"), chosen == "")
	}
}

func TestPersonsPageShowsLostDeputy(t *testing.T) {
	c := newCluster(t)
	c.AddPerson("doctor", "secret", fax.MaySend)
	c.AddPerson("locum", "secret", fax.MaySend)
	b := c.browser(fax.Administrator)
	form := url.Values{"name": {"doctor"}, "deputy": {"locum"}, "first": {"2000-01-01"}, "last": {"2999-01-01"}}
	equal(t, b.post("/admin/person/deputy", form).Code, http.StatusSeeOther)
	equal(t, strings.Contains(b.get("/admin/person/offboard?name=locum").Body.String(), "People who need another deputy (1)"), true)
	for _, blocked := range []bool{false, true} {
		c.Apply(ledger.BlockAccount{Name: "locum", Blocked: blocked})
		equal(t, strings.Contains(b.get(personAddress("doctor")).Body.String(), "Cannot act as deputy"), blocked)
	}
}
