package web

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestAuditorGetsReports(t *testing.T) {
	c := newCluster(t)
	c.PutActivity(markupName, "view", "gone")
	b := c.browser(fax.MayAudit)
	for path, want := range map[string]string{
		"/received":                        `href="/admin/reports"`,
		"/admin/disclosures?fax=gone":      "R&amp;D</th><td>Viewed",
		"/admin/disclosures?who=nobody":    "Nothing is on record for: nobody",
		"/admin/disclosures.csv?who=R%26D": ",R&D,view,,gone,,true,north,",
		"/admin/disclosures.csv?fax=a,+b":  `warning,"Nothing is on record for: a, b.`,
	} {
		if page := b.get(path).Body.String(); !strings.Contains(page, want) {
			t.Errorf("%s lacks %q:\n%s", path, want, page)
		}
	}
	equal(t, strings.Count(c.changes(), "report-disclosures"), 4)
	for _, link := range regexp.MustCompile(`href="(/admin[^"]*)"`).FindAllStringSubmatch(b.get(activityPath).Body.String(), -1) {
		if code := b.get(link[1]).Code; code != http.StatusOK {
			t.Errorf("the auditor is offered %s, which has status %d", link[1], code)
		}
	}
}

func TestDisclosuresNeedTheRight(t *testing.T) {
	b := newCluster(t).browser(fax.Known &^ fax.MayAdminister &^ fax.MayAudit)
	for _, path := range []string{"", "?who=ana", ".csv?who=ana", "?search=word"} {
		equal(t, b.get(disclosuresPath+path).Code, http.StatusForbidden)
	}
}

func TestDisclosuresOfAWordThatNoFaxHas(t *testing.T) {
	c := newCluster(t)
	c.PutActivity("ana", "view", "gone")
	page := c.browser(fax.MayAudit | fax.MaySeeAll).get(disclosuresPath + "?search=Mustermann&who=ana")
	equal(t, page.Code, http.StatusOK)
	equal(t, strings.Contains(page.Body.String(), "Nothing is on record for: Mustermann"), true)
	equal(t, strings.Contains(page.Body.String(), "<td>Viewed"), false)
}

func TestDisclosuresRefuseReversedPeriod(t *testing.T) {
	b := newCluster(t).browser(fax.MayAudit)
	for last, valid := range map[string]bool{"2026-03-01": false, "2026-03-02": true} {
		equal(t, b.get(disclosuresPath+".csv?who=ana&first=2026-03-02&last="+last).Code == http.StatusOK, valid)
	}
}

func TestOpenSessionGetsNewRights(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.MayAudit)
	for _, rights := range []fax.Rights{fax.MayAudit | fax.MaySeeAll, fax.MayAudit} {
		c.Apply(ledger.SetRights{Name: "clerk", Rights: rights})
		equal(t, strings.Contains(b.get(disclosuresPath).Body.String(), "Words in the fax"), rights.Has(fax.MaySeeAll))
	}
}

func TestDisclosuresNamePeople(t *testing.T) {
	c := newCluster(t)
	hire := func(fullName string) {
		c.Apply(ledger.AddAccount{Account: fax.Account{Name: "locum", FullName: fullName}, Hash: "none"})
	}
	hire("First Locum")
	c.Apply(ledger.SetPassword{Name: "locum", Hash: "reset", By: "admin"})
	c.Apply(ledger.SetPassword{Name: "locum", Hash: "own", By: "locum"})
	c.PutActivity("locum", "view", "first")
	c.Apply(ledger.DropAccount{Name: "locum"})
	hire("Second Locum")
	c.PutActivity("locum", "view", "second")
	b := c.browser(fax.MayAudit)
	for id, want := range map[string]string{"first": "First Locum (deleted account locum)", "second": "Second Locum (locum)"} {
		page := b.get(disclosuresPath + "?fax=" + id).Body.String()
		if !strings.Contains(page, want) || strings.Count(page, "could then have") != strings.Count(id, "first") {
			t.Errorf("the report of the %s fax lacks %q, or has the wrong password resets:\n%s", id, want, page)
		}
	}
}

func TestDisclosuresByWordsWarn(t *testing.T) {
	c := newCluster(t)
	c.Apply(ledger.Receive{Fax: fax.ReceivedFax{ID: "f", Node: "north", Fax: fax.Document{Hash: strings.Repeat("0", 64), Size: 1, Pages: 1}}})
	report := c.browser(fax.MayAudit | fax.MaySeeReceived).get(disclosuresPath + ".csv?search=patient").Body.String()
	for _, want := range []string{"only the faxes that you may see", "misses 1 fax whose text"} {
		if !strings.Contains(report, want) {
			t.Errorf("the report lacks %q:\n%s", want, report)
		}
	}
}
