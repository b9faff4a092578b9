package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestPersonalNumbers(t *testing.T) {
	c := newCluster(t)
	c.setUp(c.admin.PutRoutingRule(t.Context(), fax.RoutingRule{Name: "block", Called: []string{"03055501*"}, Accounts: []string{"ana"}}))
	b := c.browser(fax.Known)
	recipient := func(number string) string {
		return strings.Join(must(c.admin.TestRouting(t.Context(), fax.RoutingCall{Called: number}))(t).Decision.Accounts, " ")
	}
	b.submit("/admin/people", "name=ida&password=long+enough&mail=ida@example.org&number=030+5550101")
	equal(t, recipient("0305550101"), "ida")
	if page := b.get("/admin/people?search=555+0101").Body.String(); !strings.Contains(page, "0305550101") || !strings.Contains(page, "example.org") {
		t.Errorf("People lacks the number or the address:\n%s", page)
	}
	equal(t, b.post("/admin/numbers/add", fields("number=0305550101&account=ana")).Code, http.StatusConflict)
	b.submit("/admin/person", "name=ida&number=030-5550101,0305550102")
	equal(t, recipient("0305550101")+" "+recipient("0305550102"), "ida ida")
	b.submit("/admin/person", "name=ida&number=0305550102")
	b.submit("/admin/numbers/remove", "number=0305550102")
	equal(t, recipient("0305550101")+" "+recipient("0305550102"), "ana ana")
}
