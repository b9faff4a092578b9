package cluster

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/position"
)

// lazyRaft gives the cluster port, which opens before Raft, access to Raft's measurements.
type lazyRaft struct{ atomic.Pointer[consensus.Node] }

// slack returns extra time to add to timeouts while this node or its quorum is slow.
func (l *lazyRaft) slack() time.Duration {
	if n := l.Load(); n != nil {
		return n.Slack()
	}
	return 0
}

// starved reports whether this process is repeatedly starved of CPU time.
func (l *lazyRaft) starved() bool {
	n := l.Load()
	return n != nil && n.Strain().Starved()
}

// connectSlack returns the time to add to the timeouts of connections between nodes.
func (c *Cluster) connectSlack() time.Duration {
	return max(2*c.measured.slack(), c.opt.ConnectTimeout-peer.HandshakeTime)
}

// Health returns the state of this node's disk and processor. It does not access the disk.
func (c *Cluster) Health() position.Health {
	return position.Health{Strain: c.raft.Strain(), NoInodes: c.noInodes.Load(), AtOneSite: c.documents.AtOneSite(), Owed: c.documents.Owed()}
}

// inodeInterval is the time between checks for free inodes.
const inodeInterval = time.Second

// watchInodes polls the file system until ctx is done. Health must not query it directly,
// because the query blocks on a stalled network disk.
func (c *Cluster) watchInodes(ctx context.Context) {
	for wait := time.Duration(0); pause.For(ctx, wait) == nil; wait = inodeInterval {
		c.noInodes.Store(diskspace.NoInodes(c.opt.Dir))
	}
}
