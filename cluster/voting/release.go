package voting

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/position"
	"github.com/faxmesh/faxmesh/cluster/voters"
)

// Limits of AwaitRelease. Slow machines and links extend them.
const (
	releaseTimeout = 10 * time.Second
	silenceTimeout = 3 * time.Second // while no peer responds
)

var (
	errNoSuccessor = errors.New("too few other nodes are up, near and able to vote")
	errCutOff      = errors.New("no other node that could take over responds")
	errOwnDisk     = errors.New("this node's disk is full or not responding")
	errNotReleased = errors.New("no other node has taken over in time")
)

// AwaitRelease waits until the quorum no longer depends on this node, which must have announced its
// departure. It changes nothing itself: the leader's Run does. It fails at once if waiting cannot help.
func (c Config) AwaitRelease(ctx context.Context) error {
	c = c.withDefaults()
	var slack time.Duration
	for _, m := range c.raftPeers() {
		slack = max(slack, c.slack(m.Name))
	}
	ctx, cancel := context.WithTimeout(ctx, releaseTimeout+4*slack)
	defer cancel()
	for lastResponse := time.Now(); ; {
		outlook, responses := c.outlook(ctx)
		if responses > 0 {
			lastResponse = time.Now()
		}
		switch {
		case outlook == voters.Dispensable:
			return nil
		case c.Resting(c.Name):
			return errOwnDisk
		case outlook == voters.Indispensable:
			return errNoSuccessor
		case time.Since(lastResponse) > silenceTimeout+slack:
			return errCutOff
		case pause.For(ctx, pollInterval) != nil:
			return errNotReleased
		}
	}
}

// raftPeers returns the other members of the Raft group that are up.
func (c Config) raftPeers() []members.Status {
	return slices.DeleteFunc(c.Status(), func(m members.Status) bool { return m.Name == c.Name || !m.Alive || !m.Voter && !m.Standby })
}

// outlook asks the peers for their positions, so that of two nodes that stop together, at least one
// sees the other's departure. It also returns the number of peers that responded.
func (c Config) outlook(ctx context.Context) (outlook voters.Outlook, responses int) {
	if !slices.ContainsFunc(c.Status(), func(m members.Status) bool { return m.Name == c.Name && (m.Voter || m.Standby) }) {
		return voters.Dispensable, 0
	}
	peers := c.raftPeers()
	var names []string
	for _, m := range peers {
		names = append(names, m.Name)
	}
	positions := c.Ask(ctx, names, positionTimeout)
	return c.outlookGiven(peers, positions), len(positions)
}

func (c Config) outlookGiven(peers []members.Status, positions map[string]position.Position) voters.Outlook {
	// This node may be promoting a standby that has begun to stop since. An earlier promotion shows in
	// the voters, which are read below, and a later one sees the stop.
	if c.Offers.Load() {
		return voters.Pending
	}
	for _, m := range peers {
		if positions[m.Name].Offers {
			return voters.Pending
		}
	}
	nodes := c.nodeStates(positions)
	if outlook := voters.OutlookOf(nodes, c.Name); outlook != voters.Dispensable {
		return outlook
	}
	// A silent node may have died. The leader acts once it has noticed that.
	for i, n := range nodes {
		_, responded := positions[n.Name]
		nodes[i].Alive = responded || n.Name == c.Name
	}
	return min(voters.OutlookOf(nodes, c.Name), voters.Pending)
}
