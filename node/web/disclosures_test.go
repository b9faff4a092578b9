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
