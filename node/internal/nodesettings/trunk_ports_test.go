package nodesettings

import (
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func (f *fixture) setRelease(level int) {
	f.must(f.commit(ledger.PutNode{Node: fax.Node{Name: "south", Site: "Munich", Fingerprint: fmt.Sprintf("%064x", "south"), Knows: level}}))
}

func TestTrunkKeepsItsPort(t *testing.T) {
	const own, second = "Munich: LINE2.SERVER=pbx ", "LINE2.SIPPORT=5064"
	for _, c := range []struct{ name, stored, change, south string }{
		{"first trunk removed", trunk + own, "LINE1", second},
		{"first trunk turned off", trunk + own, "Munich: LINE1.SERVER=", second},
		{"first trunk added", own, trunk, "LINE1.SIPPORT=5062 LINE2.SIPPORT=0"},
		{"registers", trunk + own + "LINE2.USER=u2", "LINE1", second},
		{"both removed", trunk + own, "LINE1 Munich: LINE2", "LINE2.SERVER="},
		{"removed by its key", trunk + own, "Munich: LINE2.SERVER", "LINE2.SERVER="},
		{"later trunk added", own, "LINE3.SERVER=other.example", "LINE2.SIPPORT=0 LINE3.SIPPORT=5066"},
		{"pruned", trunk + own, "LINE1 Munich: LINE2.SIPPORT", second},
		{"chosen", trunk + own, "LINE1.SIPPORT=5066 LINE3.SERVER=other.example", second + " LINE1.SIPPORT=5066 LINE3.SIPPORT=5068"},
	} {
		for _, madeBy := range []int{ledger.Revision6, ledger.Newest} {
			t.Run(fmt.Sprint(c.name, madeBy), func(t *testing.T) {
				f := newFixture(t)
				f.setRelease(madeBy)
				f.must(f.change(c.stored))
				f.setRelease(ledger.Newest)
				delete(f.machines, "south") // cut off
				before := f.resolve("south", nil).Text("LINE2", "SIPPORT")
				f.must(f.change(c.change))
				if ignored := f.expect("south", c.south); ignored != nil {
					t.Errorf("ignored: %v", ignored)
				}
				f.must(f.undo(0))
				f.expect("south", "LINE2.SIPPORT="+before)
			})
		}
	}
}

func TestPortsOfOneMachine(t *testing.T) {
	f := newFixture(t)
	f.machines["south"] = file("LINE3.SERVER=pbx")
	f.must(f.change(trunk))
	f.machines["south"] = nil
	f.expect("south", "LINE1.SIPPORT=5062")
	f.must(f.change("north: LINE1.SIPPORT=5080"))
	f.must(f.change("north: LINE1.SIPPORT"))
	f.expect("north", "LINE1.SIPPORT=0")
	f.must(f.change("LINE1"))
	if left, _, _ := f.cfg.Ledger.NodeSettings(); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestNewTrunkSettingsAwaitTheUpgrade(t *testing.T) {
	for _, change := range []string{"LINE1", "LINE2.SERVER=a,b", "LINE2.DIALFORMAT=digits LINE2.DIALPREFIX=12345678*"} {
		f := newFixture(t)
		f.setRelease(ledger.Revision6)
		f.must(f.change(trunk + "LINE2.SERVER=pbx"))
		if err := f.change(change); err == nil || !strings.Contains(err.Error(), "south") {
			t.Errorf("%s: %v", change, err)
		}
		f.setRelease(ledger.Newest)
		f.must(f.change(change))
	}
}
