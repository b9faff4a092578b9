package island

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/cluster/internal/reach"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// A node may know the leader, through other nodes or a one-way connection, and still be
// unable to reach it. That is as bad as having no leader, so each node pings its leader
// periodically.

// pingInterval is the time between pings to the leader.
const pingInterval = time.Second

// judgeByPings sets c.Lost for a caller whose only evidence is c.Answers.
func (c *Config) judgeByPings() {
	peers, ping := reach.New(c.Name, func(string, bool) {}), c.Answers
	c.Lost = func(node string) time.Time { return peers.Of(node).Lost(false) }
	c.Answers = func(ctx context.Context, node string) bool {
		begun := time.Now()
		ok := ping(ctx, node)
		peers.Pinged(node, begun, ok)
		return ok
	}
}

func (n *Island) pingLeader(ctx context.Context) {
	last, at := "", time.Time{}
	for pause.For(ctx, checkInterval) == nil {
		leader := n.cfg.Leader()
		if leader == "" || leader == last && time.Since(at) < pingInterval {
			continue
		}
		last, at = leader, time.Now()
		pingCtx, cancel := context.WithTimeout(ctx, n.After()/2)
		n.cfg.Answers(pingCtx, leader) // Config.Lost has the result
		cancel()
	}
}

// ReachesLeader reports whether a leader responds to this node. If a leader is known but
// does not respond, lost is the time of the first failure.
func (n *Island) ReachesLeader() (reaches bool, lost time.Time) {
	leader := n.cfg.Leader()
	switch leader {
	case "":
		return false, time.Time{}
	case n.cfg.Name:
		return true, time.Time{}
	}
	lost = n.cfg.Lost(leader)
	return lost.IsZero() && !n.cfg.Leaderless(), lost
}
