package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestOriginOutlastsItsNode(t *testing.T) {
	l := fresh(t)
	put := func(name, site, area string) {
		c := member(name, int(name[0]))
		c.Node.Site, c.Node.Knows, c.Node.Location = site, Newest, fax.Location{Country: "DE", Area: area}
		must(t, l, c)
	}
	expect := func(name, site, area string) {
		t.Helper()
		if got := l.Origin(name); got.Site != site || got.Location.Area != area {
			t.Errorf("the origin %s is %+v, want %s and %s", name, got, site, area)
		}
	}
	put("annex", "Potsdam", "331")
	put("early", "Berlin", "30")
	must(t, l, DropNode{Name: "early"})
	expect("early", "", "") // as the previous release stores it
	must(t, l, FinishUpgrade{Level: Revision8})
	put("office", "Berlin", "30")
	put("suburb", "Berlin", "3328")
	must(t, l, DropNode{Name: "suburb"})
	must(t, l, Recover{Survivor: "annex"})
	expect("office", "Berlin", "30")
	put("moved", "Berlin", "40")
	expect("office", "Berlin", "40")
	expect("suburb", "Berlin", "3328")
	expect("unknown", "", "")
}
