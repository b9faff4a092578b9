package web

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestDamageIsMarked(t *testing.T) {
	f := fax.ReceivedFax{ID: "a", Fax: fax.Document{Pages: 2}, BadRows: 3, Damaged: []fax.Damage{{Page: 2, From: 500, To: 502}, {Page: 3}}}
	var page strings.Builder
	if err := screens()["fax"].ExecuteTemplate(&page, "sheets", receivedPaper(f, time.Now()).Pages); err != nil {
		t.Fatal(err)
	}
	first, second, _ := strings.Cut(page.String(), "</figure>")
	if strings.Contains(first, "damage") || !strings.Contains(second, `<rect y="496" height="10"`) || !strings.Contains(second, "1 damaged place") {
		t.Error(page.String())
	}
}

// A site that is cut off after somebody has signed in says so, and stops saying it.
func TestCutOff(t *testing.T) {
	b, o := open(t)
	b.signIn()
	for _, o.cut = range []bool{false, true, false} {
		if says := strings.Contains(b.get("/received").Body.String(), "no contact with the others"); says != o.cut {
			t.Errorf("cut off: %v, and the page says %v", o.cut, says)
		}
	}
}
