package cluster

import (
	"fmt"
	"testing"

	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/test/ground"
)

// Twelve nodes share one ledger although the leader replicates to only six. The rest follow
// via the feed, serve reads and writes, and replace lost Raft members.
func TestTwelveNodes(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		for i := range 11 {
			w.addNodes(fmt.Sprintf("n%02d", i))
		}
		north := w.nodes["north"]
		roles := func(c *Cluster) map[members.Role]int {
			n := map[members.Role]int{}
			for _, m := range c.Members() {
				n[m.Role()]++
			}
			return n
		}
		want := map[members.Role]int{members.Leader: 1, members.Voter: 4, members.Standby: 2, members.Follower: 5}
		for name, c := range w.nodes {
			waitFor(t, name+" sees every role", func() bool { return fmt.Sprint(roles(c)) == fmt.Sprint(want) })
		}
		parts, err := north.raft.Members()
		if err != nil || len(parts) != 7 {
			t.Errorf("the log goes to %v, %v; want seven nodes", parts, err)
		}
		for name := range w.nodes {
			w.propose(name, "by "+name)
		}
		w.waitConverged()

		// A follower catches up after downtime.
		var away string
		for name := range w.nodes {
			if _, in := north.feed.Parts()[name]; !in {
				away = name
			}
		}
		if err := w.nodes[away].Close(); err != nil {
			t.Error(err)
		}
		delete(w.nodes, away)
		w.propose("north", "while it was away")
		w.open(away, w.free)
		w.waitConverged()
		w.propose(away, "back again")
		w.waitConverged()
	})
}
