package cluster

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/faxmesh/faxmesh/cluster/voting"
)

// departure holds the reasons why this node may soon be unable to vote. The leader reacts to a
// departure as package voters decides.
type departure struct {
	mu       sync.Mutex
	stopping bool
	lowDisk  bool // less than MinFree is free

	announced atomic.Bool   // one of the reasons holds
	offers    atomic.Bool   // see position.Position.Offers
	wake      chan struct{} // see voting.Config.Wake
}

// setDeparting sets a field of c.departure, and publishes the result if it has changed.
func (c *Cluster) setDeparting(reason *bool, holds bool) {
	d := &c.departure
	d.mu.Lock()
	defer d.mu.Unlock()
	*reason = holds
	departing := d.stopping || d.lowDisk
	if d.announced.Swap(departing) == departing {
		return
	}
	change, err := c.table.PutDeparting(departing)
	if err != nil {
		c.opt.Logger.Warn("cannot notify the other nodes that this one may soon be unable to vote", "err", err)
	}
	c.publisher.Tell("departing", change)
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

// AnnounceStop begins a planned stop. The other nodes take over this one's leadership and, if the
// quorum needs it, its vote. The node keeps working until Close.
func (c *Cluster) AnnounceStop() { c.setDeparting(&c.departure.stopping, true) }

// PassVote calls AnnounceStop, and waits about ten seconds at most until the others have a quorum
// without this node. It must be followed by Close.
func (c *Cluster) PassVote(ctx context.Context) {
	if c.hasFailed() || len(c.roster.Others()) == 0 {
		return
	}
	c.AnnounceStop()
	if err := c.voting().AwaitRelease(ctx); err != nil {
		c.opt.Logger.Warn("cannot pass on the vote; there may be no quorum until this node returns", "err", err)
	}
}

func (c *Cluster) voting() voting.Config {
	return voting.Config{
		Name:    c.id.Name,
		Raft:    c.raft,
		Status:  c.Members,
		Others:  c.table.Others,
		Ask:     c.positions.Ask,
		Logger:  c.opt.Logger,
		Resting: c.Resting,
		Mesh:    c.Mesh,
		Applied: func() uint64 { return c.Position().Index },
		MayVote: func(node string) bool { return c.positions.MayVote(node) && c.ReleaseFault() == "" },
		Slack:   c.reach.Slack,
		Offers:  &c.departure.offers,
		Wake:    c.departure.wake,
	}
}
