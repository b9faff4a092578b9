package cluster

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Limits of PassVote. Slow machines and links extend the first three.
const (
	successorTimeout = 3 * time.Second        // for another node to catch up
	passVoteTimeout  = 10 * time.Second       // for the whole change
	stopAskTimeout   = 500 * time.Millisecond // for a peer's position
	passVotePoll     = 50 * time.Millisecond
)

var errNoSuccessor = errors.New("no other node is up to date and can store changes")

// PassVote prepares a planned stop, and must be followed by Close. If this node is the only voter, it promotes
// another one and transfers the leadership. The new leader then demotes this node, like any surplus voter.
//
// No node demotes itself: after a crash it could have the longest log and no vote, and nobody could be elected.
// Each node announces its stop before it asks for the other's position. If both stop at once, either the voter
// sees that and keeps its vote, or the other waits for the end of the change.
func (c *Cluster) PassVote(ctx context.Context) {
	c.stopping.Store(true)
	var slack time.Duration
	for _, name := range c.table.Others() {
		slack = max(slack, c.reach.Slack(name)+c.raft.Slack())
	}
	ctx, cancel := context.WithTimeout(ctx, passVoteTimeout+4*slack)
	defer cancel()
	lastOffer := time.Now().Add(successorTimeout + slack)
	var cause error // the first failure; later ones follow from it
	for !c.hasFailed() && !c.Resting(c.Name()) {
		done, err := c.passVoteStep(ctx, lastOffer)
		if done && err == nil {
			return
		}
		cause = cmp.Or(cause, err)
		if done || pause.For(ctx, passVotePoll) != nil {
			break
		}
	}
	if c.Resting(c.Name()) && c.soleVoterRests() && len(c.table.Others()) > 0 {
		cause = errors.New("this node's disk is full or not responding")
	}
	if err := errors.Join(cause, ctx.Err()); err != nil {
		c.opt.Logger.Warn("cannot pass on the vote; there may be no quorum until this node returns", "err", err)
	}
}

// passVoteStep acts on the present Raft configuration, and reports whether this node should stop now.
func (c *Cluster) passVoteStep(ctx context.Context, lastOffer time.Time) (done bool, err error) {
	votes, others := c.feed.Parts()[c.Name()], c.otherVoters()
	switch {
	case votes && len(others) == 0 && time.Now().After(lastOffer):
		return true, errNoSuccessor
	case votes && len(others) == 0:
		return c.offerVote(ctx)
	case len(others) != 1:
		return true, nil
	case c.IsLeader(): // the transfer has failed, or this node has just received the vote
		return false, c.raft.Demote(ctx, others[0])
	case !slices.Contains(c.table.Others(), others[0]):
		return true, nil
	case votes: // until the leader has demoted this node
		return false, nil
	}
	return !c.positions.Ask(ctx, others, stopAskTimeout)[others[0]].Stopping, nil
}

// offerVote promotes a standby that stores a new entry, and makes it the leader. It reports whether there is none to wait for.
func (c *Cluster) offerVote(ctx context.Context) (none bool, err error) {
	standbys := slices.DeleteFunc(c.Members(), func(m members.Status) bool {
		return !m.Standby || !m.Alive || m.NoVote || m.Leaving || c.Resting(m.Name) || c.Detached(m.Name) ||
			c.Mesh().Far(c.Name(), m.Name) // an election might outlast the stop
	})
	if len(standbys) == 0 || c.ReleaseFault() != "" {
		return true, nil
	}
	name, before := standbys[0].Name, c.Position()
	if err := c.raft.Barrier(ctx); err != nil {
		return false, err
	}
	ctx, cancel := context.WithTimeout(ctx, successorTimeout+c.reach.Slack(name)+c.raft.Slack())
	defer cancel()
	for pause.For(ctx, passVotePoll) == nil {
		p := c.positions.Ask(ctx, []string{name}, stopAskTimeout)[name]
		if p.Stopping {
			return true, nil
		}
		if p.Leader == c.Name() && p.Logged > before.Logged && p.Index >= before.Index && c.positions.MayVote(name) {
			c.opt.Logger.Info("passing on the only vote", "peer", name)
			return false, errors.Join(c.raft.Pace(p.Took), c.raft.AddVoter(ctx, name), c.raft.TransferTo(name))
		}
	}
	return true, errNoSuccessor
}
