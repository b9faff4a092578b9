// Package voters decides which nodes of a cluster are Raft voters and which are standbys.
//
// Next is a pure function of the leader's view of the nodes. It returns one step, which the
// leader applies before calling it again. There are one, three or five voters, spread
// across well-connected main sites, and no step loses an existing quorum. Each step changes one
// voter, after the previous step has committed, so successive majorities overlap.
package voters

import (
	"cmp"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/cluster/internal/connectivity"
)

// Parameters of voter selection.
const (
	// standbys is the number of non-voters that replicate the log, ready for promotion.
	standbys = 2
	// steadyFirst is how long a node must be up before it fills a vacant voter slot, and
	// steadyLater before it replaces another voter.
	steadyFirst = 2 * time.Second
	steadyLater = 30 * time.Second
	// deadAfter is how long a voter must be down before it is replaced.
	deadAfter = 10 * time.Minute
	// maxLag is how many entries a node may be behind and still be promoted.
	maxLag = 250
)

// Node is the leader's view of one node.
type Node struct {
	Name    string
	Site    string
	Joined  time.Time
	Branch  bool // its site is a branch
	Member  bool // listed in the ledger
	Barred  bool // configured never to vote
	Leaving bool // about to be removed
	Leader  bool
	Known   bool // in the Raft configuration
	Voter   bool
	Alive   bool          // the leader can reach it
	Since   time.Duration // how long it has been up, or else down, Resting or Departing
	Lag     uint64        // entries behind; large if unknown

	Link    connectivity.Link
	Resting bool // its disk is full or stalled, so it counts as down
	Slow    bool // its disk or processor is too slow for a leader
	Apart   bool // it is not connected to a majority of the voters, in both directions
	Far     bool // it is Apart, or needs a second or more for a round trip to a majority
	Stays   bool // a leader that has yielded recently, and must not do so again yet

	Departing bool // it is stopping, or its disk is nearly full
	Failed    bool // it has just failed to take a vote or the leadership
}

func (s Node) dead() bool { return !s.Alive && s.Since >= deadAfter }

// permitted reports whether the node may vote at all. A branch only borrows a vote.
func (s Node) permitted() bool { return s.Member && !s.Barred && !s.Leaving }

// eligible reports whether the node may have a standing vote.
func (s Node) eligible() bool { return s.permitted() && !s.Branch }

// available reports whether the node is up and is expected to remain so.
func (s Node) available() bool { return s.Alive && !s.Departing }

func (s Node) steady() bool { return s.available() && s.Since >= steadyLater }

// ready reports whether a change can rely on the node at once.
func (s Node) ready() bool { return s.Lag <= maxLag && !s.Failed }

func (s Node) candidate() bool { return s.eligible() && s.available() && !s.Voter }

// promotable reports whether the node is a standby that has been up for minUptime and can
// become a voter.
func (s Node) promotable(minUptime time.Duration) bool {
	return s.candidate() && s.Known && !s.Apart && s.Since >= minUptime && s.ready()
}

// Change is one step towards the desired Raft configuration.
type Change int

// Configuration changes.
const (
	Nothing  Change = iota
	Follow          // add a node as a non-voter
	Promote         // make a non-voter a voter
	Demote          // make a voter a non-voter
	Withdraw        // remove a node from the Raft configuration
	HandOver        // transfer leadership to any voter; Next returns Lead instead
	Lead            // transfer leadership to the given voter
)

func (c Change) String() string {
	return [...]string{"nothing", "follow", "promote", "demote", "withdraw", "hand over", "lead"}[c]
}

// wanted returns how many of n nodes should vote: 1, 3 or 5. Even numbers are avoided: with
// two voters, for example, losing either loses the quorum.
func wanted(n int) int {
	switch {
	case n < 3:
		return 1
	case n < 5:
		return 3
	}
	return 5
}

// Next returns the next Raft configuration change and the node it applies to. It never removes
// a member; only an administrator does that. A voter that is down is demoted only if a better
// node replaces it, or if the departure of another would end the quorum.
func Next(nodes []Node) (Change, string) {
	p := planOf(nodes)
	for _, step := range []func(plan) (Change, string){
		plan.replaceLeader, plan.withdrawGone,
		plan.promoteSuccessor, plan.demoteAbsent, plan.relieveLeader, plan.demoteDeparting,
		plan.promoteLacking, plan.moveLeader, plan.demoteSurplus, plan.replaceVoter, plan.adjustStandbys,
	} {
		if what, name := step(p); what != Nothing {
			return what, name
		}
	}
	return Nothing, ""
}

// plan holds the nodes, sorted by name, and their vote counts.
type plan struct {
	nodes  []Node
	seats  int            // desired number of voters once all candidates have the log
	want   int            // desired number of voters now
	voters int            // current eligible voters
	votes  map[string]int // eligible voters per site
}

func planOf(nodes []Node) plan {
	p := plan{nodes: slices.Clone(nodes), votes: map[string]int{}}
	slices.SortFunc(p.nodes, func(a, b Node) int { return cmp.Compare(a.Name, b.Name) })
	hasMain := slices.ContainsFunc(p.nodes, Node.eligible)
	for i, n := range p.nodes {
		p.nodes[i].Branch = n.Branch && hasMain // some node must vote
		p.nodes[i].Alive = n.Alive && !n.Resting
	}
	able := 0
	for _, n := range p.nodes {
		if n.Voter && n.eligible() {
			p.voters++
			p.votes[n.Site]++
		}
		if n.Voter && n.eligible() || n.promotable(steadyFirst) {
			able++
		}
	}
	present := p.where(func(n Node) bool { return n.eligible() && (n.Voter || n.Alive) })
	if p.seats = wanted(len(present)); p.onlyTwoConnected(present) {
		p.seats = min(p.seats, 3)
	}
	p.want = min(wanted(able), p.seats)
	return p
}

// onlyTwoConnected reports whether just two of the nodes are well connected, at two sites. They are
// a quorum of three voters, whereas every quorum of five would wait for a poor link. Five voters
// are not reduced while one of them is new, down or unmeasured.
func (p plan) onlyTwoConnected(nodes []Node) bool {
	good := slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return n.Link.Grade > 0 })
	unsettled := slices.ContainsFunc(nodes, func(n Node) bool { return n.Voter && !(n.steady() && n.Link.Measured()) })
	return len(good) == 2 && good[0].Site != good[1].Site && (p.voters < 5 || !unsettled)
}

func (p plan) vacancies() int { return max(p.seats-p.voters, 0) }

func (p plan) where(is func(Node) bool) (found []Node) {
	for _, n := range p.nodes {
		if is(n) {
			found = append(found, n)
		}
	}
	return found
}

// majority reports whether is holds for most of the voters other than excludedNode.
func (p plan) majority(is func(Node) bool, excludedNode string) bool {
	voters := p.where(func(n Node) bool { return n.Voter && n.Name != excludedNode })
	all := len(voters)
	return 2*len(slices.DeleteFunc(voters, is)) < all
}

// safe reports whether the voters other than excludedNode have a quorum. If the present one
// survives the departures, theirs must too.
func (p plan) safe(excludedNode string) bool {
	if p.survives() {
		return p.majority(Node.available, excludedNode)
	}
	return p.majority(func(n Node) bool { return n.Alive }, excludedNode)
}

// withdrawGone removes former members from the Raft configuration.
func (p plan) withdrawGone() (Change, string) {
	for _, n := range p.nodes {
		if n.Known && !n.Member && !n.Leader && (!n.Voter || p.safe(n.Name)) {
			return Withdraw, n.Name
		}
	}
	return Nothing, ""
}

func (p plan) promoteLacking() (Change, string) {
	if p.voters >= p.want {
		return Nothing, ""
	}
	if n, ok := cheapest(p.where(func(n Node) bool { return n.promotable(steadyFirst) }), p.voterCost); ok {
		return Promote, n.Name
	}
	return Nothing, ""
}

// replaceLeader passes the leadership on if the leader is Apart, or Far while another voter is not. Its heartbeats
// may still arrive, so no election starts. The successor need not be Alive: it has reported its Lag on an open connection.
func (p plan) replaceLeader() (Change, string) {
	fit := p.where(func(n Node) bool { return n.Voter && n.eligible() && !n.Apart && !n.Resting && n.Lag <= maxLag })
	best, ok := cheapest(fit, func(n Node) []int { return []int{oneIf(n.Far), oneIf(n.Departing), oneIf(n.Slow), n.Link.Grade} })
	if ok && slices.ContainsFunc(p.nodes, func(n Node) bool { return n.Leader && (n.Apart || n.Far && !best.Far) }) {
		return Lead, best.Name
	}
	return Nothing, ""
}

// moveLeader passes the leadership to a better-connected voter, or to the home of a single vote.
func (p plan) moveLeader() (Change, string) {
	fit := p.where(func(n Node) bool {
		return n.Voter && n.eligible() && n.steady() && !n.Far && !n.Slow && n.ready()
	})
	best, ok := cheapest(fit, p.leaderCost)
	if ok && slices.ContainsFunc(p.nodes, func(n Node) bool { return n.Leader && p.yields(n, best) }) {
		return Lead, best.Name
	}
	return Nothing, ""
}

// yields reports whether the leader should make way for n.
func (p plan) yields(leader, n Node) bool {
	return !leader.Stays && !n.Slow && !n.Far && slices.Compare(p.leaderCost(n), p.leaderCost(leader)) < 0
}

func (p plan) leaderCost(n Node) []int { return []int{n.Link.Grade, p.homeRank(n)} }

// homeRank orders equally connected nodes for a single vote, whose home is the oldest. With more
// voters, all nodes are equal.
func (p plan) homeRank(n Node) int {
	if p.want > 1 {
		return 0
	}
	return len(p.where(func(o Node) bool { return o.Joined.Before(n.Joined) }))
}

// demoteSurplus demotes surplus voters: first ineligible ones, then those that are down or
// departing, then those with the highest voterCost. The leader goes last, and transfers
// leadership first.
func (p plan) demoteSurplus() (Change, string) {
	surplus := slices.ContainsFunc(p.nodes, func(n Node) bool { return n.Voter && n.Member && !n.eligible() })
	if p.voters < 1 || !surplus && p.voters <= p.want {
		return Nothing, ""
	}
	if surplus && p.vacancies() > 0 && slices.ContainsFunc(p.nodes, func(n Node) bool { return n.candidate() && n.Link.Thin() }) {
		return Nothing, "" // the successor was no standby, and must fetch the log first
	}
	demotable := func(n Node) bool {
		return n.Voter && n.Member && (!n.eligible() || p.voters > p.want) && p.safe(n.Name)
	}
	var worst Node
	for _, n := range p.where(demotable) {
		if worst.Name == "" || p.worse(n, worst) {
			worst = n
		}
	}
	if worst.Name == "" {
		return Nothing, ""
	}
	if !worst.Leader {
		return Demote, worst.Name
	}
	heirs := p.where(func(n Node) bool { return n.Voter && n.eligible() && n.Alive && !n.Leader && n.ready() })
	if n, ok := cheapest(heirs, p.heirCost); ok {
		return Lead, n.Name
	}
	return Nothing, ""
}

// worse reports whether a should be demoted before b.
func (p plan) worse(a, b Node) bool {
	if a.eligible() != b.eligible() {
		return b.eligible()
	}
	if a.Leader != b.Leader {
		return b.Leader
	}
	if a.Alive != b.Alive {
		return b.Alive
	}
	if !a.Alive && a.Since != b.Since {
		return a.Since > b.Since
	}
	if a.Departing != b.Departing {
		return a.Departing
	}
	return slices.Compare(p.voterCost(a), p.voterCost(b)) > 0
}

// replaceVoter promotes an extra voter, so that another can be demoted next.
func (p plan) replaceVoter() (Change, string) {
	n, ok := cheapest(p.where(func(n Node) bool { return n.promotable(steadyLater) && p.improves(n) }), p.voterCost)
	if ok && p.voters == p.want {
		return Promote, n.Name
	}
	return Nothing, ""
}

// improves reports whether n should replace a voter: one that has long been down or, if all are up,
// one with a higher cost.
func (p plan) improves(n Node) bool {
	if !n.candidate() || !n.steady() {
		return false
	}
	if slices.ContainsFunc(p.nodes, func(v Node) bool { return v.Voter && !v.Alive }) {
		return slices.ContainsFunc(p.nodes, func(v Node) bool { return v.Voter && v.dead() })
	}
	return slices.ContainsFunc(p.nodes, func(v Node) bool {
		return v.Voter && v.eligible() && (!v.Leader || p.yields(v, n)) && slices.Compare(p.costInPlaceOf(n, v), p.voterCost(v)) < 0
	})
}

// voterCost ranks n as a voter, beside the other current ones.
func (p plan) voterCost(n Node) []int { return p.costInPlaceOf(n, n) }

// costInPlaceOf ranks n as a voter if old has no vote. Most important is that the quorum survives
// the loss of any site, then the link, then an even spread over the sites, and then the home.
func (p plan) costInPlaceOf(n, old Node) []int {
	beside := p.votes[n.Site] - oneIf(old.Voter && old.eligible() && old.Site == n.Site)
	return []int{max(beside+1-p.want/2, 0), n.Link.Grade, beside, p.homeRank(n)}
}

// cheapest returns the first node with the lowest cost, in lexicographic order.
func cheapest(nodes []Node, cost func(Node) []int) (Node, bool) {
	if len(nodes) == 0 {
		return Node{}, false
	}
	return slices.MinFunc(nodes, byCost(cost)), true
}

func byCost(cost func(Node) []int) func(a, b Node) int {
	return func(a, b Node) int { return slices.Compare(cost(a), cost(b)) }
}

func oneIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}
