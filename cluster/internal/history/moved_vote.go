package history

import (
	"cmp"
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/cluster/position"
)

// The only vote moves at a planned stop. After a rollback to an earlier time, two nodes may have it, or none.

// SoleSince implements position.Config.SoleSince.
func (g *Guard) SoleSince() uint64 { return g.current().SoleSince }

// noteVote keeps state.SoleSince up to date.
func (g *Guard) noteVote() error {
	var since uint64
	if g.sole() {
		_, term := g.Raft.Logged()
		since = cmp.Or(g.SoleSince(), term)
	}
	if since == g.SoleSince() {
		return nil
	}
	return g.update(func(s *state) { s.SoleSince = since })
}

// contests reports whether this node and a peer each claim the only vote.
func (g *Guard) contests(name string, p position.Position) bool {
	return p.SoleVoter == name && g.sole()
}

// prevails reports whether this node keeps a contested vote: normally, if it got the vote later. The peer comes to the opposite result.
func (g *Guard) prevails(name string, p position.Position) bool {
	own := g.Positions.Own()
	switch {
	case g.hasOutgrown(p) || p.Record.Seq > own.Record.Seq+outgrown:
		return g.hasOutgrown(p)
	case p.SoleSince == 0: // an older release gives way whenever it lacks entries
		return g.Positions.Forked(p) || own.Index > p.Index
	}
	return cmp.Or(cmp.Compare(own.SoleSince, p.SoleSince), cmp.Compare(g.ID.Name, name)) > 0
}

// reclaimVote takes a peer's ledger if all peers know this node as the only voter of a term that it has forgotten.
// The node then rebuilds its log.
func (g *Guard) reclaimVote(ctx context.Context) error {
	_, term := g.Raft.Logged()
	witnesses := g.peersThat(func(p peerState) bool { return p.SoleVoter == g.ID.Name && p.Term > term })
	if witnesses == nil || g.sole() || slices.ContainsFunc(g.Others(), func(name string) bool { return !slices.Contains(witnesses, name) }) {
		return nil
	}
	name := witnesses[0]
	return g.adopt(ctx, name, g.heard()[name].suspect, g.behind(name))
}

// behind returns the Doubt of a node that was rolled back further than a peer.
func (g *Guard) behind(name string) Doubt {
	return g.doubt(All, "node %s was rolled back to an earlier state than node %s", g.ID.Name, name)
}
