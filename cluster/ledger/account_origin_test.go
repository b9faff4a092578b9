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
	must(t, l, DropNode{Name: "moved", At: 2000})
	namesake := member("moved", 1)
	namesake.Node.Site, namesake.Node.Knows, namesake.Node.Location = "Munich", Newest, fax.Location{Country: "DE", Area: "89"}
	must(t, l, namesake)
	expect(l.OriginName("moved", 1000), "Berlin", "40")
	expect(l.OriginName(l.OriginName("moved", 1000), 3000), "Berlin", "40") // a new token of an old session
	expect(l.OriginName("moved", 3000), "Munich", "89")
	expect("unknown", "", "")
}
