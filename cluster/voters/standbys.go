package voters

import "slices"

// adjustStandbys adds or removes one standby (non-voting Raft member) to keep their number
// right. Nodes outside the Raft configuration only receive committed entries. That takes a fraction
// of the traffic of Raft's heartbeats, so a node on a thin link stands by only on its way to a vote.
func (p plan) adjustStandbys() (Change, string) {
	current := p.where(func(n Node) bool { return n.Known && !n.Voter })
	for _, n := range current {
		// A node that is behind may be receiving a snapshot, which the feed would send again.
		if n.Link.Thin() && n.steady() && n.Lag <= maxLag && p.seats > 1 && p.vacancies() == 0 && !p.needs(n) {
			return Withdraw, n.Name
		}
	}
	ready := p.where(func(n Node) bool { return n.Known && n.candidate() && !n.Resting })
	waiting := p.where(func(n Node) bool {
		return !n.Known && n.candidate() &&
			(!n.Link.Thin() || p.seats == 1 || len(ready) < p.vacancies() || p.needs(n) && !slices.ContainsFunc(ready, p.needs))
	})
	room := p.vacancies() + standbys - len(current)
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
	case last.dead() || !last.eligible() || last.Alive && next.steady() && slices.Compare(p.standbyCost(next), p.standbyCost(last)) < 0:
		return Withdraw, last.Name
	}
	return Nothing, ""
}

// standbyCost ranks n as a standby.
func (p plan) standbyCost(n Node) []int {
	beside := p.where(func(o Node) bool { return o.Known && o.Site == n.Site && o.Name != n.Name })
	return []int{oneIf(!n.eligible()), oneIf(!n.Alive), oneIf(!p.needs(n)), n.Link.Grade, len(beside)}
}

// needs reports whether n should get the log in order to replace a voter. It ignores Slow, which is
// known only of standbys: a slow node would be added and removed in turn.
func (p plan) needs(n Node) bool {
	n.Slow = false
	return p.improves(n)
}
