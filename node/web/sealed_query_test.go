package web

import (
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestAddressesAndTitlesNameNoPatient(t *testing.T) {
	c, b := newTeam(t)
	c.setUp(c.admin.SetTitle(t.Context(), "one", "Okonkwo"), c.admin.SetLabels(t.Context(), "one", []string{"Okonkwo"}))
	find := func(form string) string { return b.post("/find", fields(form)).Header().Get("Location") }
	searched := find("at=/todo&search=Okonkwo&everywhere=1&from=")
	equal(t, find("at=/todo&search=Okonkwo&everywhere=1"), searched)
	leak := regexp.MustCompile(`(?i)(<title>[^<]*|(href|action|data-here|data-find)="[^"]*|name="(to|in)" value="[^"]*)okonkwo`)
	for _, address := range []string{searched, find("at=/todo&label=Okonkwo"), "/todo?search=Okonkwo&everywhere=1", "/todo?label=Okonkwo"} {
		equal(t, b.listed(address), []string{"one"})
		for _, page := range []string{address, "/fax/one?in=" + url.QueryEscape(address), "/fax/one/file"} {
			equal(t, leak.FindString(b.get(page).Body.String()), "")
		}
	}
	if strings.Contains(searched, "Okonkwo") {
		t.Errorf("the search has the address %s", searched)
	}

	// The next user of the browser gets the list without the search.
	sealed := must(url.Parse(searched))(t).Query().Get(sealedParam)
	_, err := c.admin.OpenText(sealed)
	equal(t, fax.KindOf(err), fax.NotFound)
	equal(t, len(b.listed("/todo?q="+must(c.admin.SealText("search=Okonkwo"))(t))), 2)
	equal(t, len(b.listed("/todo?q="+sealed[:20])), 2)
	equal(t, find("at=//example.com/&search="), "/")
}
