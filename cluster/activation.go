package cluster

import (
	"context"
	"net"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/internal/history"
	"github.com/faxmesh/faxmesh/cluster/position"
)

// Inactive returns why this node must not act on the outside world, as a clause, or "".
func (c *Cluster) Inactive() string { return c.history.Inactive() }

// SetInactive makes the cluster inactive for a reason or, if that is "", activates it. by is an account or a node.
func (c *Cluster) SetInactive(ctx context.Context, by, reason string) error {
	defer c.changes.notify()
	return c.history.SetInactive(ctx, by, reason)
}

// Original describes a running node of the cluster from which this one was restored or cloned, or returns "".
func (c *Cluster) Original(ctx context.Context) (string, error) {
	return c.history.Original(ctx, c.PeerAdvertised())
}

// Rival describes a restored cluster that is active beside this machine, or returns "". It does not block.
func (c *Cluster) Rival() string { return c.history.Rival() }

// Moved reports whether this node has recently started on another machine or address, and so may be a clone.
func (c *Cluster) Moved() bool { return c.history.Moved() }

// AcceptMove records that this node belongs to the live cluster.
func (c *Cluster) AcceptMove() { c.history.AcceptMove() }

// SetApart makes this machine inactive, but not its cluster.
func (c *Cluster) SetApart(reason string) error {
	defer c.changes.notify()
	return c.history.SetApart(reason)
}

// LastHeard returns the last known Position of each node, including this one.
func (c *Cluster) LastHeard() map[string]position.Position { return c.history.LastHeard() }

// Outdated holds the waiting faxes, because cause shows that the cluster has had a later state.
func (c *Cluster) Outdated(cause string) error { return c.history.Outdated(cause) }

// LeaderPosition returns the leader's Position.
func (c *Cluster) LeaderPosition(ctx context.Context) (position.Position, error) {
	if c.IsLeader() {
		return c.Position(), nil
	}
	return c.positions.Of(ctx, c.Leader())
}

// InDoubt returns the oldest jobs that await a review.
func (c *Cluster) InDoubt(ctx context.Context) ([]fax.Job, error) {
	r, err := c.history.Queue.Review(ctx, ReviewOrder{})
	return r.Held, err
}

// Reopen makes the node fail with ErrReopen.
func (c *Cluster) Reopen() { c.raft.Fail(ErrReopen) }

func (c *Cluster) replaced(since fax.Millis) error {
	defer c.changes.notify()
	return c.history.Replaced(since)
}

// memberNetwork returns the network over which this node reaches the members.
func (c *Cluster) memberNetwork() (Network, error) {
	self, _ := c.roster.Find(c.id.Name)
	apart, err := history.Examine(c.life.ctx, c.opt.Node(), c.id, self.PeerAddr, c.opt.Trial)
	if apart {
		return loopback{c.opt.network(), c}, err
	}
	return c.opt.network(), err
}

// loopback is the network of a cloned machine, which has a member's key and would otherwise take
// that member's place. Every address leads back to the machine, so only its calls to itself succeed.
type loopback struct {
	Network
	cluster *Cluster
}

func (l loopback) Dial(ctx context.Context, _ string) (net.Conn, error) {
	return l.Network.Dial(ctx, l.cluster.PeerAddr().String())
}
