// Package voting applies Raft membership changes on the leader. Package voters decides
// which change comes next.
package voting

import (
	"context"
	"log/slog"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/position"
	"github.com/faxmesh/faxmesh/cluster/voters"
)

const (
	checkInterval   = time.Second
	recheckInterval = 100 * time.Millisecond // after a change, since more may follow
	changeTimeout   = 10 * time.Second       // for one Raft configuration change
	positionTimeout = 500 * time.Millisecond // for a node to report its log position
	apartAfter      = 3 * time.Second        // before a leader that is far from a majority hands over
	// A node that has yielded to a better-connected one and leads again keeps the leadership for
	// yieldInterval, since the other may keep failing. After a failed transfer it waits yieldRetry.
	yieldInterval = 10 * time.Minute
	yieldRetry    = time.Minute
)

// Config identifies the local node and provides its view of the cluster.
type Config struct {
	Name    string
	Raft    *consensus.Node
	Status  func() []members.Status
	Others  func() []string // the other live nodes
	Ask     func(ctx context.Context, nodes []string, wait time.Duration) map[string]position.Position
	Resting func(node string) bool // reports a full or stalled disk; may be nil
	Mesh    func() members.Mesh    // nil means that all nodes reach each other
	Paused  func() bool            // reports that the caller changes the voters itself; may be nil
	Logger  *slog.Logger
}

// Run adds new members to Raft and adjusts the set of voters, one change at a time, while
// this node is the leader. It returns when ctx is done.
func (c Config) Run(ctx context.Context) {
	seen := liveness{}
	var staysUntil time.Time
	for wait := checkInterval; pause.For(ctx, wait) == nil; {
		wait = checkInterval
		if !c.Raft.IsLeader() {
			clear(seen)
			continue
		}
		change, name := voters.Next(c.nodeStates(ctx, seen, time.Now(), staysUntil))
		if change == voters.Nothing || c.Paused != nil && c.Paused() {
			continue
		}
		err := c.apply(ctx, change, name)
		if change == voters.Lead {
			if staysUntil = time.Now().Add(yieldInterval); err != nil {
				staysUntil = time.Now().Add(yieldRetry)
			}
		}
		if err != nil {
			c.Logger.Warn("Raft membership change failed; will retry", "peer", name, "change", change, "err", err)
			continue
		}
		wait = recheckInterval
	}
}

func (c Config) apply(ctx context.Context, change voters.Change, name string) error {
	ctx, cancel := context.WithTimeout(ctx, changeTimeout)
	defer cancel()
	c.Logger.Info("changing Raft membership", "peer", name, "change", change)
	switch change {
	case voters.Follow:
		return c.Raft.AddNonvoter(ctx, name)
	case voters.Promote:
		return c.Raft.AddVoter(ctx, name)
	case voters.Demote:
		return c.Raft.Demote(ctx, name)
	case voters.Withdraw:
		return c.Raft.Remove(ctx, name)
	case voters.HandOver:
		return c.Raft.Transfer()
	case voters.Lead:
		return c.Raft.TransferTo(name)
	}
	return nil
}

// liveness records when this leader saw each node come up or go down.
type liveness map[string]observation

// ownLinks is the key in liveness for the leader's connection to a majority. It is not a valid node name.
const ownLinks = ""

type observation struct {
	alive bool
	at    time.Time
}

// since records whether the named node is alive and returns how long it has been in that
// state.
func (s liveness) since(name string, alive bool, now time.Time) time.Duration {
	before, ok := s[name]
	if !ok || before.alive != alive {
		before = observation{alive, now}
		s[name] = before
	}
	return now.Sub(before.at)
}

func (c Config) mesh() members.Mesh {
	if c.Mesh == nil {
		return nil
	}
	return c.Mesh()
}

// nodeStates returns the input for voters.Next. It returns nil if the member list lacks the
// local node, because every node would then look like a non-member.
func (c Config) nodeStates(ctx context.Context, seen liveness, now, staysUntil time.Time) []voters.Node {
	all := c.Status()
	servers, err := c.Raft.Members()
	self := slices.IndexFunc(all, func(m members.Status) bool { return m.Name == c.Name })
	if err != nil || self < 0 {
		return nil
	}
	known := map[string]voters.Node{}
	var voting []string
	for _, m := range servers {
		if m.Voter {
			voting = append(voting, m.Name)
		}
		known[m.Name] = voters.Node{Name: m.Name, Known: true, Voter: m.Voter, Leader: m.Name == c.Name, Stays: now.Before(staysUntil)}
	}
	var aspirants []string // for a vote or the leadership
	for _, m := range all {
		if s := known[m.Name]; s.Known && (!s.Voter || m.Link.Grade < all[self].Link.Grade) {
			aspirants = append(aspirants, m.Name)
		}
	}
	end, _ := c.Raft.Logged()
	aspirants = slices.DeleteFunc(aspirants, func(n string) bool { return !slices.Contains(c.Others(), n) })
	if !c.mesh().NearMajority(c.Name, voting) {
		aspirants = slices.DeleteFunc(slices.Clone(voting), func(n string) bool { return n == c.Name })
	}
	positions := c.Ask(ctx, aspirants, positionTimeout)
	mesh := c.mesh() // with the routes in those positions
	for _, m := range all {
		s := known[m.Name]
		s.Name, s.Site, s.Member, s.Barred, s.Leaving, s.Alive = m.Name, fax.Fold(m.Site), true, m.NoVote, m.Leaving, m.Alive
		s.Since = seen.since(m.Name, m.Alive, now)
		s.Link, s.Resting = m.Link, c.Resting != nil && c.Resting(m.Name)
		s.Apart, s.Far = !mesh.HasMajority(m.Name, voting), !mesh.NearMajority(m.Name, voting)
		if s.Leader && seen.since(ownLinks, !s.Far, now) < apartAfter { // the nodes may still be finding each other
			s.Apart, s.Far = false, false
		}
		s.Lag = math.MaxUint64
		if p, ok := positions[m.Name]; ok {
			s.Lag = end - min(p.Logged, end)
			s.Slow = p.Health.SlowDisk() || p.Health.Starved()
		}
		known[m.Name] = s
	}
	return slices.Collect(maps.Values(known))
}
