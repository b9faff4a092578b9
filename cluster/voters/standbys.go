package voters

import "slices"

// adjustStandbys adds or removes one standby (non-voting Raft member) to keep their number
// right. Nodes outside the Raft configuration only receive committed entries. That takes a fraction
// of the traffic of Raft's heartbeats, so a node on a thin link stands by only on its way to a vote,
// and a branch only where it may have to borrow a single vote.
func (p plan) adjustStandbys() (Change, string) {
	current := p.where(func(n Node) bool { return n.Known && !n.Voter })
	for _, n := range current {
		// A node that is behind may be receiving a snapshot, which the feed would send again.
		spared := n.Link.Thin() && n.steady() && n.Lag <= maxLag || n.Branch && (!n.Alive || n.Lag <= maxLag)
		if spared && p.seats > 1 && p.vacancies() == 0 && !p.needs(n) {
			return Withdraw, n.Name
		}
	}
	ready := p.where(func(n Node) bool { return n.Known && n.candidate() })
	waiting := p.where(func(n Node) bool {
		return !n.Known && n.available() && p.mayStandBy(n) &&
			(!n.Link.Thin() || p.seats == 1 || len(ready) < p.vacancies() || p.needs(n) && !slices.ContainsFunc(ready, p.needs))
	})
	room := p.vacancies() + standbys - len(current)
	if p.seats == 1 && !slices.ContainsFunc(current, func(n Node) bool { return n.available() || n.Branch }) {
		room = max(room, 1) // absent or departing main servers must not keep a branch from borrowing the vote
	}
	var last Node // the standby to remove first
	if room <= 0 {
		last = slices.MaxFunc(current, byCost(p.standbyCost))
	}
	next, found := cheapest(waiting, p.standbyCost)
	switch {
	case room < 0 && (last.dead() || last.steady()):
		return Withdraw, last.Name
	case !found:
	case room > 0:
		return Follow, next.Name
	case last.dead() || !p.mayStandBy(last) || last.Branch && !next.Branch:
		return Withdraw, last.Name
	case last.Alive && next.steady() && slices.Compare(p.standbyCost(next), p.standbyCost(last)) < 0:
		return Withdraw, last.Name
	}
	return Nothing, ""
}

func (p plan) mayStandBy(n Node) bool { return n.eligible() || n.permitted() && p.seats == 1 }

// standbyCost ranks n as a standby.
func (p plan) standbyCost(n Node) []int {
	beside := p.where(func(o Node) bool { return o.Known && o.Site == n.Site && o.Name != n.Name })
	return []int{oneIf(!p.mayStandBy(n)), oneIf(!n.Alive), oneIf(n.Branch), oneIf(!p.needs(n)), n.Link.Grade, len(beside)}
}

// needs reports whether n should get the log in order to replace a voter. It ignores Slow, which is
// known only of standbys: a slow node would be added and removed in turn.
func (p plan) needs(n Node) bool {
	n.Slow = false
	return p.improves(n)
}
