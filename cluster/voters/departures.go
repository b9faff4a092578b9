package voters

import "slices"

// A departing voter still votes, but will soon be down. If the quorum survives all departures, only
// the leadership moves, so a reboot does not reduce three voters to one. Otherwise the steps in this
// file replace voters that are down or departing and, failing that, demote them until it survives.
//
// Fewer voters make a later crash worse, so none is demoted unless that saves the quorum. No node
// demotes itself: after a crash it could have the longest log and no vote, and nobody could be elected.

// survives reports whether there is a quorum without the voters that are down or departing.
func (p plan) survives() bool { return p.majority(Node.available, "") }

// endangered reports whether departures are about to end the quorum.
func (p plan) endangered() bool {
	return !p.survives() && slices.ContainsFunc(p.nodes, func(n Node) bool { return n.Voter && n.Alive && n.Departing })
}

// size returns the number of voters, eligible or not.
func (p plan) size() int { return len(p.where(func(n Node) bool { return n.Voter })) }

// mayTakeOver reports whether n, once it is ready, can do the work of a departing voter. A branch
// gets a vote only from the only voter. A Far node gets nothing, because its election might outlast
// the departure.
func (p plan) mayTakeOver(n Node) bool {
	return n.Known && n.permitted() && n.available() && !n.Far && !n.Apart && (n.Voter || !n.Branch || p.size() == 1)
}

// maySucceed is like mayTakeOver, but includes a node that has yet to become a standby.
func (p plan) maySucceed(n Node) bool {
	n.Known = n.Known || p.mayStandBy(n)
	return p.mayTakeOver(n)
}

// heir returns the voter that leads after the departures, if there is one.
func (p plan) heir() (Node, bool) {
	return cheapest(p.where(func(n Node) bool { return n.Voter && p.mayTakeOver(n) && (n.Leader || n.ready()) }), p.heirCost)
}

func (p plan) heirCost(n Node) []int {
	return append([]int{oneIf(n.Branch), oneIf(n.Departing), oneIf(n.Far), oneIf(n.Slow)}, p.leaderCost(n)...)
}

// promoteSuccessor promotes a standby, in whose favour a voter is demoted next.
func (p plan) promoteSuccessor() (Change, string) {
	fit := p.where(func(n Node) bool { return !n.Voter && p.mayTakeOver(n) && n.ready() })
	n, ok := cheapest(fit, func(n Node) []int { return append([]int{oneIf(n.Branch)}, p.voterCost(n)...) })
	if ok && p.endangered() && p.size()%2 == 1 {
		return Promote, n.Name
	}
	return Nothing, ""
}

// demoteAbsent comes before demoteDeparting, because each change needs the departing voters' help.
func (p plan) demoteAbsent() (Change, string) {
	return p.shrink(func(n Node) bool { return !n.Alive })
}

func (p plan) demoteDeparting() (Change, string) {
	return p.shrink(func(n Node) bool { return n.Departing })
}

// shrink demotes the voter that has been in the given state for the longest time, if that helps the
// quorum to survive. Repeated, it stops at the largest odd number of voters that does.
func (p plan) shrink(is func(Node) bool) (Change, string) {
	_, helps := p.heir()
	found := p.where(func(n Node) bool { return n.Voter && !n.Leader && is(n) })
	n, ok := cheapest(found, func(n Node) []int { return []int{-int(n.Since.Seconds())} })
	if ok && helps && p.endangered() {
		return Demote, n.Name
	}
	return Nothing, ""
}

// relieveLeader passes on the leadership of a departing node.
func (p plan) relieveLeader() (Change, string) {
	n, ok := p.heir()
	if ok && slices.ContainsFunc(p.nodes, func(n Node) bool { return n.Leader && n.Departing }) {
		return Lead, n.Name
	}
	return Nothing, ""
}

// Outlook says what the stop of a departing node would do to the quorum.
type Outlook int

// The outlooks.
const (
	Dispensable   Outlook = iota // the others keep their quorum
	Pending                      // Next has steps to take first
	Indispensable                // there will be no quorum, and Next cannot prevent that
)

// OutlookOf returns the Outlook for the named node. It ignores Lag and Failed, which soon change.
func OutlookOf(nodes []Node, name string) Outlook {
	p := planOf(nodes)
	i := slices.IndexFunc(p.nodes, func(n Node) bool { return n.Name == name && n.Voter })
	hasHeir := slices.ContainsFunc(p.nodes, func(n Node) bool { return n.Voter && p.mayTakeOver(n) })
	switch {
	case i < 0:
		return Dispensable
	case p.survives() && p.nodes[i].Leader && hasHeir:
		return Pending
	case p.survives():
		return Dispensable
	case p.safe("") && (p.size()%2 == 0 || slices.ContainsFunc(p.nodes, p.maySucceed)):
		return Pending
	}
	return Indispensable
}
