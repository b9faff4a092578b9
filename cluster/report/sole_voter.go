package report

import (
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/position"
)

// FindSoleVoter corrects the roles in the report of an island, and names a missing only voter. A node
// that was stopped before others has an outdated list of voters, so the newest Raft log decides.
func (r *Report) FindSoleVoter(positions map[string]position.Position) {
	var newest consensus.Standpoint
	var voter string
	for _, m := range r.Members {
		p := positions[m.Name]
		at := consensus.Standpoint{Term: p.Term, Index: p.Logged}
		if m.Role != members.Follower && newest.Before(at) { // a follower's log may be from long ago
			newest, voter = at, p.SoleVoter
		}
	}
	if !slices.ContainsFunc(r.Members, func(m Member) bool { return m.Name == voter && !m.Answered }) {
		return
	}
	for i, m := range r.Members {
		if m.Name == voter {
			r.Members[i].Role = members.Voter
		} else if m.votes() {
			r.Members[i].Role = members.Standby
		}
	}
	r.Warnings = append(r.Warnings, fmt.Sprintf("node %s has the only vote, as far as the reachable nodes know: start it, or repair the network to it", voter))
}
