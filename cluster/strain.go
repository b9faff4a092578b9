package cluster

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/documents"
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

// diskInterval is the time between checks for free inodes and free space.
const diskInterval = time.Second

// watchDisk polls the file system until ctx is done. Health must not query it directly,
// because the query blocks on a stalled network disk.
//
// A node departs while its Raft log can still grow, because it cannot pass on its vote afterwards.
// The documents' quota does not endanger the log.
func (c *Cluster) watchDisk(ctx context.Context) {
	limits, level := diskspace.Limits{MinFree: cmp.Or(c.opt.Room.MinFree, documents.DefaultMinFree)}, diskspace.Ample
	for wait := time.Duration(0); pause.For(ctx, wait) == nil; wait = diskInterval {
		c.noInodes.Store(diskspace.NoInodes(c.opt.Dir))
		free, total, _ := c.raft.Space() // a total of 0 counts as ample
		was := level
		level = limits.Next(was, diskspace.Usage{Free: int64(free), Total: int64(total)})
		if level != was {
			c.setDeparting(&c.departure.lowDisk, level == diskspace.Full)
		}
	}
}
