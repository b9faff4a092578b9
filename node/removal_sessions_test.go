package node

import (
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A node is removed while no client is connected. Sessions resume without a password,
// except those that logged in at the removed node.
func TestSessionsOutliveARemoval(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		type kept struct { // stored by a client for its next run
			token       string
			key         []byte
			fingerprint string
		}
		leaves := func(c *clientlib.Client) kept {
			k := kept{c.Session().Token, c.Key(), c.Fingerprint()}
			if err := c.Close(); err != nil {
				t.Error(err)
			}
			return k
		}
		atNorth, atWest := leaves(w.login("north", "admin")), leaves(w.login("west", "admin"))
		if err := w.nodes["west"].Close(); err != nil {
			t.Fatal(err)
		}
		delete(w.nodes, "west")
		if _, err := w.nodes["north"].Cluster().Remover().Remove(testContext(t), leave.RemoveOrder{Node: "west", Force: true}); err != nil {
			t.Fatal(err)
		}
		waitFor(t, "the nodes have other keys", func() bool {
			for _, n := range w.nodes {
				if serial, _ := n.Cluster().Keys().SessionKey(); serial != 1 {
					return false
				}
			}
			return true
		})
		later := 5 * time.Minute // long enough for the remaining nodes to forget the sessions
		if ground.Full {
			later = time.Hour
		}
		time.Sleep(later) // virtual time

		resume := func(at string, k kept) error {
			c, err := w.connect(w.nodes[at].ClientAddr().String(), clientlib.Options{Fingerprint: k.fingerprint, Key: k.key})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			if _, err := c.Resume(testContext(t), k.token); err != nil {
				return err
			}
			_, err = c.Jobs(testContext(t), fax.JobFilter{})
			return err
		}
		if err := resume("south", atNorth); err != nil {
			t.Errorf("who has typed the password at north: %v", err)
		}
		if err := resume("south", atWest); fax.KindOf(err) != fax.BadLogin || err == nil {
			t.Errorf("who has typed it at the removed node: %v", err)
		}
		atNorth.key = nil
		if err := resume("north", atNorth); fax.KindOf(err) != fax.BadLogin || err == nil {
			t.Errorf("a token without the client's key: %v", err)
		}
	})
}
