package history

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/position"
)

// MethodYield is the RPC with which the leader makes a peer with another history adopt the leader's
// ledger. The request is the peer's position.Position.Run in decimal.
const MethodYield = "yield"

// outgrown is the number of activity entries by which a rolled-back history must have overtaken
// the original to count as the newer one, as when the peer that has the original was off for months.
const outgrown = 1000

// peerState is the result of the last exchange of positions with a peer.
type peerState struct {
	position.Position
	suspect  bool      // its history may not be part of this node's, nor continue it
	doubting time.Time // since when it has had a Doubt, or zero
}

// Heard examines the position of a peer. It does not block.
func (g *Guard) Heard(name string, p position.Position) {
	logged, _ := g.Raft.Logged()
	next := peerState{Position: p, suspect: g.Positions.Forked(p) || g.contests(name, p) ||
		g.Raft.Leader() == g.ID.Name && p.Index > logged || g.sole() && g.Positions.LogDiffers(p)}
	g.mu.Lock()
	defer g.mu.Unlock()
	if next.doubting = g.peers[name].doubting; !p.Doubts {
		next.doubting = time.Time{}
	} else if next.doubting.IsZero() {
		next.doubting = time.Now()
	}
	g.peers[name] = next
}

// LastHeard returns the last known position of each node, including this one.
func (g *Guard) LastHeard() map[string]position.Position {
	all := map[string]position.Position{g.ID.Name: g.Positions.Own()}
	for name, p := range g.heard() {
		all[name] = p.Position
	}
	return all
}

// sole reports whether this node is the only voter.
func (g *Guard) sole() bool { return g.Raft.SoleVoter() == g.ID.Name }

// Admit returns an error unless this node may exchange log entries with a peer. Raft assumes that
// no node forgets, and would mix two histories in one ledger.
func (g *Guard) Admit(ctx context.Context, name string) error {
	select {
	case <-g.started:
	case <-ctx.Done():
		return ctx.Err()
	}
	if last, heard := g.heard()[name]; heard && !last.suspect && !g.sole() {
		return nil
	}
	p, err := g.Positions.Of(ctx, name)
	if err == nil && g.sole() {
		_, err = g.lacks(ctx, name, p)
	}
	if err == nil && g.heard()[name].suspect {
		return fmt.Errorf("node %s has another history than this node", name)
	}
	return err
}

// lacks reports whether a peer has applied entries that this node, which leads or has lost its log,
// does not have. If so, the peer becomes suspect.
func (g *Guard) lacks(ctx context.Context, name string, p position.Position) (bool, error) {
	// A vote that moves and returns changes the log but not the ledger. The peer has then passed those
	// indexes, and would skip the commands that this node stored under them.
	behind := func() bool {
		applied, _ := g.Ledger.Applied()
		logged, _ := g.Raft.Logged()
		return applied < p.Index || applied == p.Index && logged < p.Logged && g.Raft.Opened().Before(p.Before)
	}
	if behind() && !g.Raft.LostLog() { // the entries may be in the log
		for g.sole() && !g.Raft.IsLeader() && pause.For(ctx, electionPoll) == nil {
		}
		if err := g.Raft.Barrier(ctx); err != nil {
			return false, err
		}
	}
	if !behind() && !g.Positions.Forked(p) {
		return false, nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.peers[name] = peerState{Position: p, suspect: true}
	return true, nil
}

// compare decides between this leader's history and those of the named peers. The only voter gives
// way to a peer that proves its rollback. A quorum cannot replace its ledger, so there the peer does.
func (g *Guard) compare(ctx context.Context, names []string) error {
	positions := g.Positions.Ask(ctx, names, position.Wait)
	for _, name := range newestFirst(positions) {
		p := positions[name]
		waiting, cancel := context.WithTimeout(ctx, stepTimeout)
		defer cancel()
		lacks, err := g.lacks(waiting, name, p)
		if err != nil {
			return err
		}
		contested := g.contests(name, p)
		if !g.heard()[name].suspect || contested && g.prevails(name, p) {
			continue
		}
		d := g.behind(name)
		if p.Record.At != 0 {
			d.Since = min(d.Since, p.Record.At)
		}
		if contested || lacks && g.sole() && !g.hasOutgrown(p) {
			return g.adopt(ctx, name, g.running || p.YourRecord != position.Same, d)
		}
		if lacks && g.declared[name] != p.Run {
			if err := g.add(d); err != nil {
				return err
			}
			g.declared[name] = p.Run
		}
		if _, err := g.Call(waiting, name, MethodYield, strconv.AppendUint(nil, p.Run, 10)); err != nil {
			return fmt.Errorf("node %s has another history and keeps it; remove the node, and join it again with --fresh: %w", name, err)
		}
	}
	return nil
}

func (g *Guard) hasOutgrown(p position.Position) bool {
	return p.Record.Seq > 0 && g.Positions.Own().Record.Seq > p.Record.Seq+outgrown
}

func newestFirst(positions map[string]position.Position) []string {
	return slices.SortedFunc(maps.Keys(positions), func(a, b string) int { return cmp.Compare(positions[b].Index, positions[a].Index) })
}

// Yield serves MethodYield.
func (g *Guard) Yield(_ context.Context, from string, run []byte) ([]byte, error) {
	if string(run) != strconv.FormatUint(g.Positions.Own().Run, 10) || g.Raft.IsLeader() {
		return nil, fax.Errorf(fax.Conflict, "node %s has restarted or leads", g.ID.Name)
	}
	g.yieldTo.Store(&from)
	return nil, nil
}

// rebuild gives a node that has lost its Raft log a new one, once all other members confirm that
// it was the only voter, and none has a newer ledger. Any other node is readmitted by a leader.
func (g *Guard) rebuild(ctx context.Context) error {
	others := g.Others()
	positions := g.Positions.Ask(ctx, others, position.Wait)
	if _, err := g.Ledger.Node(g.ID.Name); err != nil || slices.ContainsFunc(others, func(name string) bool { return positions[name].SoleVoter != g.ID.Name }) {
		return nil
	}
	d := g.doubt(All, "the Raft log of node %s was damaged or missing", g.ID.Name)
	d.Until = g.begun // since then, the node has accepted faxes only as an island
	var above consensus.Standpoint
	for _, name := range newestFirst(positions) {
		p := positions[name]
		if lacks, err := g.lacks(ctx, name, p); err != nil {
			return err
		} else if lacks && !g.hasOutgrown(p) {
			return g.adopt(ctx, name, p.YourRecord != position.Same, d)
		}
		above = consensus.Standpoint{Term: max(above.Term, p.Term, p.Before.Term), Index: max(above.Index, p.Logged)}
	}
	return g.reopenFor(plan{Rebuild: &above}, d)
}
