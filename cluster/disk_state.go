package cluster

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

// Each node judges its own disk, and publishes the result in the presence table. With a full or
// stalled disk it is suspended from Raft until the disk works again (consensus.Node.Resting). It does
// not become an island, because its clients can use the other nodes. Calls in progress continue, and
// their results go to the leader, which the feed identifies, or are queued for later. The node rejects
// new work and starts no calls.

// Resting reports whether node is suspended because its disk is full or stalled.
func (c *Cluster) Resting(node string) bool {
	if node == c.id.Name {
		return c.raft.Resting() != nil
	}
	load, _ := c.table.Load(node)
	return load.Room == presence.NoRoom
}

// CannotStore reports whether this node is Resting, or is full and has no leader. Only a failed write
// to its log suspends a node, and without a leader nothing is written there.
func (c *Cluster) CannotStore() bool {
	load, _ := c.table.Load(c.id.Name)
	return c.Resting(c.id.Name) || !load.Stores() && c.Leader() == ""
}

// canStore reports whether a peer is up, and its disk takes documents.
func (c *Cluster) canStore(node string) bool {
	load, _ := c.table.Load(node)
	return c.reach.Of(node).Up() && load.Stores()
}

// Sheds reports whether this node's clients should move: it is Resting, and a peer can store.
func (c *Cluster) Sheds() bool {
	return c.Resting(c.id.Name) && slices.ContainsFunc(c.table.Others(), c.canStore)
}

// soleVoterRests implements island.Config.Leaderless.
func (c *Cluster) soleVoterRests() bool {
	var voters []string
	for name, votes := range c.feed.Parts() {
		if votes {
			voters = append(voters, name)
		}
	}
	return len(voters) == 1 && c.Resting(voters[0])
}

// probeDisks tests the disks of the log and of the documents, if there is a peer to take over.
func (c *Cluster) probeDisks(ctx context.Context) {
	dir := datadir.Node{Dir: c.opt.Dir}.Own()
	hasPeers := func() bool { return len(c.table.Others()) > 0 }
	c.raft.ProbeDisks(ctx, hasPeers, filepath.Join(dir, datadir.Log), filepath.Join(dir, datadir.Documents, "tmp"))
}
