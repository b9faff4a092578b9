package voting

import (
	"maps"
	"math"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/position"
	"github.com/faxmesh/faxmesh/cluster/voters"
)

// aspirants returns the nodes whose positions the leader needs, because they may get a vote or the
// leadership. To save traffic, it omits the voters while nothing suggests a change.
func (c Config) aspirants() (names []string) {
	all := c.Status()
	self := slices.IndexFunc(all, func(m members.Status) bool { return m.Name == c.Name })
	if self < 0 {
		return nil
	}
	var voting []string
	unsettled := false
	for _, m := range all {
		if m.Voter {
			voting = append(voting, m.Name)
			unsettled = unsettled || m.Departing || m.Leaving || m.NoVote || m.Branch
		}
	}
	unsettled = unsettled || len(voting)%2 == 0
	far, others := !c.Mesh().NearMajority(c.Name, voting), c.Others()
	for _, m := range all {
		aspires := m.Standby || m.Voter && (unsettled || m.Link.Grade < all[self].Link.Grade)
		if m.Name != c.Name && (far && m.Voter || aspires && slices.Contains(others, m.Name)) {
			names = append(names, m.Name)
		}
	}
	return names
}

// nodeStates returns the present state of the nodes, given the positions that some have just
// reported. It returns nil if the member list lacks the local node, because every node would then
// look like a non-member.
func (c Config) nodeStates(positions map[string]position.Position) []voters.Node {
	all := c.Status()
	servers, err := c.Raft.Members()
	if err != nil || !slices.ContainsFunc(all, func(m members.Status) bool { return m.Name == c.Name }) {
		return nil
	}
	known := map[string]voters.Node{}
	var voting []string
	for _, m := range servers {
		if m.Voter {
			voting = append(voting, m.Name)
		}
		known[m.Name] = voters.Node{Name: m.Name, Known: true, Voter: m.Voter, Leader: m.Leader}
	}
	end, _ := c.Raft.Logged()
	mesh := c.Mesh() // with the routes in those positions
	for _, m := range all {
		s := known[m.Name]
		s.Name, s.Site, s.Joined, s.Branch = m.Name, fax.Fold(m.Site), m.Joined.Time(), m.Branch
		s.Member, s.Barred, s.Leaving = true, m.NoVote, m.Leaving
		s.Alive, s.Resting, s.Departing = m.Alive, c.Resting(m.Name), m.Departing
		s.Link, s.Apart, s.Far = m.Link, !mesh.HasMajority(m.Name, voting), !mesh.NearMajority(m.Name, voting)
		s.Lag = math.MaxUint64
		if p, ok := positions[m.Name]; ok {
			s.Lag = end - min(p.Logged, end)
			s.Slow = p.Health.SlowDisk() || p.Health.Starved()
			s.Departing = p.Stopping // gossip may be late, or stem from before a restart
		}
		known[m.Name] = s
	}
	return slices.Collect(maps.Values(known))
}
