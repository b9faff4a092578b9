package web

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/forwarded"
)

func TestDamageIsMarked(t *testing.T) {
	f := fax.ReceivedFax{ID: "a", Fax: fax.Document{Pages: 2}, BadRows: 3, Damaged: []fax.Damage{{Page: 2, From: 500, To: 502}, {Page: 3}}}
	var page strings.Builder
	if err := pageTemplates(english(time.Now()))["drawer"].ExecuteTemplate(&page, "sheets", receivedView(f, english(time.Now())).Pages); err != nil {
		t.Fatal(err)
	}
	first, second, _ := strings.Cut(page.String(), "</figure>")
	if strings.Contains(first, "damage") || !strings.Contains(second, `<rect y="496" height="10"`) || !strings.Contains(second, "1 damaged area") {
		t.Error(page.String())
	}
}

// The banner appears when the node loses quorum during a session, and disappears
// afterwards.
func TestNoQuorumBanner(t *testing.T) {
	b, o := open(t)
	b.signIn()
	for _, o.cut = range []bool{false, true, false} {
		if says := strings.Contains(b.get("/received").Body.String(), "disconnected from the other servers"); says != o.cut {
			t.Errorf("cut off: %v, and the page says %v", o.cut, says)
		}
	}
}

func TestWarningIsPrintedOnEveryPage(t *testing.T) {
	f := fax.ReceivedFax{ID: "a", Fax: fax.Document{Pages: 3}, Status: 71, Flaws: []fax.Flaw{{Page: 2, Kind: fax.FlawRejected}}}
	var page strings.Builder
	if err := pageTemplates(english(time.Now()))["drawer"].ExecuteTemplate(&page, "sheets", receivedView(f, english(time.Now())).printable().Pages); err != nil {
		t.Fatal(err)
	}
	if html := page.String(); strings.Count(html, `"print-warning">This fax may be incomplete.`) != 3 || !strings.Contains(html, "Page 2 of 3 (rejected)") {
		t.Error(html)
	}
}

func TestForwardedFaxKeepsItsWarning(t *testing.T) {
	j := fax.Job{ID: "a", Fax: fax.Document{Pages: 1}, Notes: forwarded.Notes(fax.ReceivedFax{Status: 71})}
	if p := jobView(j, english(time.Now())); p.Warning != forwarded.IncompleteNotice || p.notice != p.Warning {
		t.Errorf("the warning is %q, and in English %q", p.Warning, p.notice)
	}
}
