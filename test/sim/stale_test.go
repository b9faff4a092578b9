package sim

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/cluster/island"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestMostStale checks, for every Raft role, that a node reports being an island within
// MostStale of its last contact, and that until then its data is at most that stale.
func TestMostStale(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of cluster/island")
	ground.Bulk(t)
	synctest.Test(t, func(t *testing.T) {
		w := eight(t)
		parts := map[string]string{}
		for _, m := range w.nodes["n0"].Members() {
			part := "follower"
			switch {
			case m.Leader:
				part = "leader"
			case m.Voter:
				part = "voter"
			case m.Standby:
				part = "stand-by"
			}
			parts[part] = m.Name
		}
		if len(parts) != 4 {
			t.Fatalf("the parts are %v", parts)
		}
		for part, name := range parts {
			c := w.nodes[name]
			if _, alone := c.Alone(); alone {
				t.Fatalf("the %s is alone before it is", part)
			}
			w.net.Cut([]netip.Addr{w.hosts[name]})
			cut := time.Now()
			other := w.nodes["n1"]
			if name == "n1" {
				other = w.nodes["n2"]
			}
			agreed := map[uint64]time.Time{} // commit time, by index
			for {
				if _, alone := c.Alone(); alone {
					break
				}
				index, _ := other.Ledger().Applied()
				if _, known := agreed[index]; !known {
					agreed[index] = time.Now()
				}
				has, _ := c.Ledger().Applied()
				for index, at := range agreed {
					if index > has && time.Since(at) > island.MostStale {
						t.Fatalf("the %s does not show %d, agreed on %v ago, and says nothing", part, index, time.Since(at))
					}
				}
				if time.Since(cut) > island.MostStale {
					t.Fatalf("the %s, cut off for %v, says nothing", part, time.Since(cut))
				}
				time.Sleep(100 * time.Millisecond)
			}
			t.Logf("the %s knows after %v", part, time.Since(cut))
			w.net.Mend()
			time.Sleep(30 * time.Second)
		}
		w.closeAll()
	})
}
