package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/cluster/clock"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/position"
)

// Mesh returns how the members reach each other, as far as they have reported it to this node.
func (c *Cluster) Mesh() members.Mesh { return c.reach.Mesh(c.roster.Others()) }

// LinkFaults returns the links between members that keep failing. It first asks the nodes at their
// ends, whose last reports may be a minute old.
func (c *Cluster) LinkFaults(ctx context.Context) []members.LinkFault {
	var ends []string
	for _, f := range c.Mesh().Faults(c.Members()) {
		ends = slices.Concat(ends, f.From, f.To, []string{f.Node})
	}
	if ends == nil {
		return nil
	}
	c.positions.Ask(ctx, slices.DeleteFunc(c.table.Others(), func(node string) bool { return !slices.Contains(ends, node) }), position.Wait)
	return c.Mesh().Faults(c.Members())
}

// Slack returns the time to add to the limit of a request to node, for its round trip.
func (c *Cluster) Slack(node string) time.Duration { return c.reach.Slack(node) }

// CutOff reports whether the leader finds that it and node do not reach each other both ways. Such a
// node is an island even if it responds.
func (c *Cluster) CutOff(node string) bool {
	route := c.reach.Route(c.Leader(), node)
	return route.Down || route.Barred
}

// Detached reports whether this node leads, and node is up but CutOff, so that it takes no work.
func (c *Cluster) Detached(node string) bool {
	return c.IsLeader() && c.reach.Of(node).Up() && c.CutOff(node)
}

// gossiped implements gossip.Config.Alive.
func (c *Cluster) gossiped(node string, alive bool) {
	if alive {
		c.port.mux.RetryRelays(node)
	}
	c.reach.Gossiped(node, alive)
}

// observe receives each position of a peer.
func (c *Cluster) observe(node string, p position.Position) {
	c.history.Heard(node, p)
	detached := c.Detached(node)
	c.reach.Reported(node, p.Run, p.Routes)
	if c.Detached(node) != detached {
		c.changes.notify()
	}
}

// responded reports whether the error of a request, if any, came from the peer.
func responded(err error) bool {
	return !errors.Is(err, peer.ErrUnsent) && !errors.Is(err, peer.ErrUnanswered)
}

// dialled implements peer.Config.Dialled.
func (c *Cluster) dialled(node string, begun time.Time, direct bool, err error) {
	if !errors.Is(err, context.Canceled) {
		c.reach.Dialled(node, begun, err == nil, direct)
	}
}

// pingLeader implements island.Config.Answers.
func (c *Cluster) pingLeader(ctx context.Context, leader string) bool {
	begun := time.Now()
	ok := c.ping(ctx, leader)
	c.reach.Pinged(leader, begun, ok)
	return ok
}

// leaderLost implements island.Config.Lost. A leader assigns no calls to a node that it cannot reach,
// so such a node must use its lines as an island. Without lines, it is better off with the cluster's.
func (c *Cluster) leaderLost(leader string) time.Time {
	s := c.reach.Of(leader)
	if s.Lost(true).IsZero() {
		return time.Time{}
	}
	return s.Lost(c.table.Counts()[c.id.Name].Lines > 0)
}

// leaderSlack returns the time to add to the limit of a request to the leader. The leader itself waits
// for the nearest voters that give it a majority.
func (c *Cluster) leaderSlack() time.Duration {
	leader := c.Leader()
	if leader == "" {
		return 0
	}
	if leader != c.id.Name {
		return c.reach.Slack(leader)
	}
	voters, slacks := c.otherVoters(), []time.Duration{0}
	for _, voter := range voters {
		if c.reach.Of(voter).Up() {
			slacks = append(slacks, c.reach.Slack(voter))
		}
	}
	slices.Sort(slacks)
	return slacks[min((len(voters)+1)/2, len(slacks)-1)]
}

// paceRaft adapts Raft's timeouts to the round trip of the farthest voter, until ctx is done.
func (c *Cluster) paceRaft(ctx context.Context) {
	for pause.For(ctx, time.Second) == nil {
		var farthest time.Duration
		for _, voter := range c.otherVoters() {
			farthest = max(farthest, c.reach.Of(voter).RoundTrip)
		}
		if err := c.raft.Pace(farthest); err != nil {
			c.opt.Logger.Warn("cannot adapt the Raft timeouts to the network's round-trip times", "err", err)
		}
	}
}

// peerNetwork implements reach.Network.
type peerNetwork struct{ cluster *Cluster }

func (n peerNetwork) Peers() []string { return n.cluster.roster.Others() }

func (n peerNetwork) Detours() map[string]string { return n.cluster.port.mux.Detours() }

func (n peerNetwork) Echo(ctx context.Context, node string) (time.Duration, bool) {
	return n.cluster.gossip.Load().Echo(ctx, node, 0)
}

func (n peerNetwork) Check(ctx context.Context, node string, dial bool) bool {
	c := n.cluster
	ctx, cancel := context.WithTimeout(ctx, peer.HandshakeTime+c.connectSlack()+c.reach.Slack(node))
	defer cancel()
	if dial {
		_, err := c.client.CallOnce(ctx, node, clock.Method, nil)
		return responded(err)
	}
	_, err := c.positions.Of(ctx, node) // which also renews the peer's report
	return responded(err)
}
