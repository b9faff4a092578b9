package nodesettings

import (
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// forgetPorts leaves the trunks as release 0.6 stored them: without a port.
func (f *fixture) forgetPorts() {
	values, version, err := f.cfg.Ledger.NodeSettings()
	f.must(err)
	c := ledger.ChangeSettings{Basis: version}
	for _, v := range values {
		if strings.HasSuffix(v.Name, ".SIPPORT") {
			v.Value, v.Unset = "", true
			c.Values = append(c.Values, v)
		}
	}
	f.must(f.commit(c))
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
				f.must(f.change(c.stored))
				if madeBy == ledger.Revision6 {
					f.forgetPorts()
				}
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
