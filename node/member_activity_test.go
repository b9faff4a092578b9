package node

import (
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A change of a member is recorded with its own time, and leaves the time of joining alone.
func TestMoveIsDatedWhenItHappens(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		w.stop("west")
		time.Sleep(time.Minute)
		moved := fax.At(time.Now())
		w.alter = func(_ string, c *Config) { c.Cluster.Site = "Annex" }
		w.open("west")
		l := w.nodes["north"].cluster.Ledger()
		waitFor(t, "the move is on record", func() bool {
			found, _, err := l.FindActivity(fax.ActivityFilter{What: "move-node", Object: "west", From: moved})
			return err == nil && len(found) > 0
		})
		for _, n := range must(l.Nodes())(t) {
			if n.Joined >= moved {
				t.Errorf("%s joined at %v", n.Name, n.Joined.Time())
			}
		}
	})
}
