// Package voting applies Raft membership changes on the leader. Package voters decides
// which change comes next.
package voting

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/position"
	"github.com/faxmesh/faxmesh/cluster/voters"
)

const (
	checkInterval   = time.Second
	recheckInterval = 100 * time.Millisecond // after a change, since more may follow
	pollInterval    = 50 * time.Millisecond  // while waiting for another node
	changeTimeout   = 10 * time.Second       // for one Raft configuration change
	positionTimeout = 500 * time.Millisecond // for a node to report its log position
	catchUpTimeout  = 3 * time.Second        // for a standby to store a new entry
)

// Config identifies the local node and provides its view of the cluster.
type Config struct {
	Name   string
	Raft   *consensus.Node
	Status func() []members.Status
	Others func() []string // the other live nodes
	Ask    func(ctx context.Context, nodes []string, wait time.Duration) map[string]position.Position
	Logger *slog.Logger

	// These may be nil.
	Resting func(node string) bool          // reports a full or stalled disk
	Mesh    func() members.Mesh             // nil means that all nodes reach each other
	Applied func() uint64                   // returns the last entry in the local ledger
	MayVote func(node string) bool          // reports whether this node would exchange votes with another
	Slack   func(node string) time.Duration // extends the timeouts for a distant node
	Offers  *atomic.Bool                    // receives the value of position.Position.Offers
	Wake    <-chan struct{}                 // starts a check at once

	// Deprecated: Paused is ignored.
	Paused func() bool
}

func (c Config) withDefaults() Config {
	if c.Resting == nil {
		c.Resting = func(string) bool { return false }
	}
	if c.Mesh == nil {
		c.Mesh = func() members.Mesh { return nil }
	}
	if c.Applied == nil {
		c.Applied = func() uint64 { return 0 }
	}
	if c.MayVote == nil {
		c.MayVote = func(string) bool { return true }
	}
	if c.Slack == nil {
		c.Slack = func(string) time.Duration { return 0 }
	}
	if c.Offers == nil {
		c.Offers = new(atomic.Bool)
	}
	return c
}

// Run adds new members to Raft and adjusts the set of voters, one change at a time, while
// this node is the leader. It returns when ctx is done.
func (c Config) Run(ctx context.Context) {
	c = c.withDefaults()
	past := history{seen: liveness{}}
	for wait := checkInterval; ; {
		select {
		case <-time.After(wait):
		case <-c.Wake:
		case <-ctx.Done():
			return
		}
		wait = checkInterval
		if !c.Raft.IsLeader() {
			clear(past.seen)
			continue
		}
		nodes := c.nodeStates(c.Ask(ctx, c.aspirants(), positionTimeout))
		if !slices.ContainsFunc(nodes, func(n voters.Node) bool { return n.Name == c.Name && n.Leader }) {
			continue // the leadership was lost meanwhile, and Next might demote this node
		}
		past.annotate(nodes, time.Now())
		change, name := voters.Next(nodes)
		if change == voters.Nothing {
			continue
		}
		err := c.apply(ctx, change, name)
		past.record(change, name, err == nil, time.Now())
		if err == nil {
			wait = recheckInterval
		} else if ctx.Err() == nil {
			c.Logger.Warn("Raft membership change failed; will retry", "peer", name, "change", change, "err", err)
		}
	}
}

func (c Config) apply(ctx context.Context, change voters.Change, name string) error {
	ctx, cancel := context.WithTimeout(ctx, changeTimeout+4*c.slack(name))
	defer cancel()
	c.Logger.Info("changing Raft membership", "peer", name, "change", change)
	switch change {
	case voters.Follow:
		return c.Raft.AddNonvoter(ctx, name)
	case voters.Promote:
		return c.promote(ctx, name)
	case voters.Demote:
		return c.Raft.Demote(ctx, name)
	case voters.Withdraw:
		return c.Raft.Remove(ctx, name)
	case voters.Lead:
		return c.Raft.TransferTo(name)
	}
	return nil
}

// promote makes a standby a voter once it has stored a new entry. Raft applies a change before it
// commits it, so the promotion of a node that has just died or stopped could end the quorum.
//
// The leader sets Offers before it asks for the standby's position, and a standby announces its stop
// before it asks for the leader's. So either the leader sees the stop, or AwaitRelease sees the offer.
func (c Config) promote(ctx context.Context, name string) error {
	c.Offers.Store(true)
	defer c.Offers.Store(false)
	logged, _ := c.Raft.Logged()
	applied := c.Applied()
	if err := c.Raft.Barrier(ctx); err != nil {
		return err
	}
	checking, cancel := context.WithTimeout(ctx, catchUpTimeout+c.slack(name))
	defer cancel()
	for pause.For(checking, pollInterval) == nil {
		p := c.Ask(checking, []string{name}, positionTimeout)[name]
		if p.Stopping {
			return errors.New("the node is stopping, or its disk is nearly full")
		}
		stores := p.Leader == c.Name && p.Logged > logged && p.Index >= applied
		if stores && !p.Abstains && c.MayVote(name) {
			return errors.Join(c.Raft.Pace(p.Took), c.Raft.AddVoter(ctx, name))
		}
	}
	return errors.New("the node is not up to date, or cannot store changes")
}

func (c Config) slack(node string) time.Duration { return c.Raft.Slack() + c.Slack(node) }
