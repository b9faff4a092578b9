package sim

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// Branches check each other only in turn, but still find a broken link that nothing uses, and one
// that loses the main sites becomes an island without delay.
func TestIdleBranchesFindBrokenLinks(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newSimCluster(t, "a1", "a")
		defer w.closeAll()
		for _, name := range strings.Fields("b1 c1 v1 w1 x1 x2 y1 z1") {
			w.join(name, name[:1], "a1")
		}
		var change ledger.ChangeSettings
		for _, site := range strings.Fields("v w x y z") {
			change.Values = append(change.Values, ledger.SettingValue{StoredSetting: fax.StoredSetting{Name: fax.BranchSetting, Site: site, Value: "1"}})
		}
		if _, err := w.nodes["a1"].Propose(t.Context(), change); err != nil {
			t.Fatal(err)
		}
		time.Sleep(3 * time.Minute)
		for name, want := range map[string]string{"a1": "", "x1": "v1 w1 y1 z1"} {
			if got := strings.Join(slices.Sorted(slices.Values(w.nodes[name].MinorPeers())), " "); got != want {
				t.Fatalf("the minor peers of %s are %q, want %q", name, got, want)
			}
		}

		w.between("y", "z", w.net.Break)
		w.between("z", "y", w.net.Break)
		time.Sleep(time.Minute)
		if mesh := w.nodes["a1"].Mesh(); mesh.Direct("y1", "z1") || !mesh.Connected("y1", "z1") {
			t.Errorf("y1 does not reach z1 through a relay: %+v", mesh["y1"])
		}

		for _, site := range strings.Fields("a b c w x y z") {
			w.between("v", site, w.net.Break)
		}
		time.Sleep(15 * time.Second)
		for name, c := range w.nodes {
			if c.IsIsland() != (name == "v1") {
				t.Errorf("%s is an island: %v", name, c.IsIsland())
			}
		}
	})
}
