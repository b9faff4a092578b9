package web

import (
	"fmt"
	"html"
	"net/http"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

var everyField = fax.RoutingRule{
	Name:         "ward",
	Called:       []string{"0300..0399", "04*"},
	Callers:      []string{"none"},
	Stations:     []string{"Lab, Inc*"},
	Subaddresses: []string{"12"},
	Lines:        []string{"north/*"},
	Codes:        []string{"A,1*"},
	Texts:        []string{"Doe, Jane"},
	Wait:         90,
	Hours:        "Sat, Sun",
	Zone:         "UTC",
	Accounts:     []string{"ana"},
	Departments:  []string{"Wards"},
	Mail:         []string{"a@example.org"},
	LinkOnly:     true,
	Printers:     []string{"hall"},
	Folders:      []string{"records"},
	Forward:      []string{"0401,12"},
	ForwardAs:    "joel",
	Continue:     true,
}

func TestRoutingRulePages(t *testing.T) {
	c := withRules(t)
	rules := []ledger.Command{ledger.PutRoutingRule{Rule: fax.RoutingRule{Name: markupName, Called: []string{"0301"}, Junk: true}}}
	for place := 3; place <= rulesPerPage+1; place++ {
		rules = append(rules, ledger.PutRoutingRule{Rule: fax.RoutingRule{Name: fmt.Sprint("rule", place), Stations: []string{"TONER*"}, Junk: true}})
	}
	c.PutReceived(fax.ReceivedFax{ID: "f1", At: 1e12, Fax: fax.Document{Pages: 1}}, []byte("pages"))
	c.PutJob(fax.Job{ID: "j1", Owner: "joel", Fax: fax.Document{Pages: 1}}, []byte("pages")) // not sent, so there is nothing to read
	c.Apply(ledger.OfferReading{Node: "north", Codes: true, OCR: true}, ledger.ReadExisting{Node: "north"})
	c.Apply(rules...)
	b := c.browser(fax.Administrator)
	for path, wanted := range map[string][]string{
		"/admin/routes":              {everyField.Conditions(), everyField.Actions(), "Move ward down", "?from=101", "1 / 2"},
		"/admin/routes?from=101":     {"Move rule101 up", "Earlier rules"},
		"/admin/routes?rule=ward":    {"Edit ward", `value="0300..0399; 04*"`, `name="link-only" checked`},
		"/admin/routes?test=0301":    {"Result for a fax to 0301", "filed as junk", markupName + " applies"},
		"/admin/routes?test=&at=now": {"is not a date and time"},
	} {
		w := b.get(path)
		if unescaped(w.Body.String()) {
			t.Errorf("%s has a script in it", path)
		}
		for _, want := range wanted {
			if w.Code != http.StatusOK || !strings.Contains(html.UnescapeString(w.Body.String()), want) {
				t.Errorf("%s: %d, without %q", path, w.Code, want)
			}
		}
	}
}

func TestRoutingRuleForms(t *testing.T) {
	c := withRules(t)
	c.PutReceived(fax.ReceivedFax{ID: "f1", At: 1e12, Fax: fax.Document{Pages: 1}, Junk: true}, []byte("pages"))
	c.Apply(ledger.OfferReading{Node: "north", Codes: true})
	b := c.browser(fax.Administrator)
	rules := func() []fax.RoutingRule { return must(c.admin.RoutingRules(t.Context()))(t) }
	ward := everyField
	ward.Place = 1
	b.submit("/admin/routes/rule", ruleValues(everyField).Encode())
	b.submit("/admin/routes/read", "")
	equal(t, c.changes(), "set-routing-rule ward; read-existing")
	b.submit("/admin/routes/rule", "name=new&stations=A%3B+B&junk=on")
	if w := b.post("/admin/routes/rule", fields("name=WARD&junk=on")); w.Code != http.StatusConflict {
		t.Errorf("a new rule replaces an existing one: %d", w.Code)
	}
	equal(t, rules(), []fax.RoutingRule{ward, {Name: "new", Place: 2, Stations: []string{"A", "B"}, Junk: true}})
	b.submit("/admin/routes/move-rule", "name=ward&place=2")
	equal(t, rules()[1].Name, "ward")
	b.submit("/admin/routes/remove-rule", "name=ward")
	equal(t, rules(), []fax.RoutingRule{{Name: "new", Place: 1, Stations: []string{"A", "B"}, Junk: true}})
	b.submit("/junk/restore", "id=f1")
	equal(t, must(c.admin.ReceivedFax(t.Context(), "f1"))(t).Junk, false)
}
