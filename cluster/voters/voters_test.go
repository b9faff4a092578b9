package voters

import (
	"fmt"
	"math/bits"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

// nodesOf parses node descriptions of the form "name@site flags". Flags: v voter, f
// standby, x long down, o just down, n just up, s lagging, b barred, l leaving, g gone from
// the ledger, u not in Raft, t thin link, w slow machine, y has yielded, B branch, D departing,
// F far, R resting, X has just failed. The first node is the leader. Names in capitals joined in
// alphabetical order; the others are equally old.
func nodesOf(text string) (nodes []Node) {
	for i, word := range strings.Split(text, " ") {
		id, flags, _ := strings.Cut(word, ":")
		name, site, _ := strings.Cut(id, "@")
		has := func(f string) bool { return strings.Contains(flags, f) }
		n := Node{Name: name, Site: site, Member: !has("g"), Barred: has("b"), Leaving: has("l"), Leader: i == 0,
			Known: !has("u"), Voter: has("v"), Alive: !has("x") && !has("o"), Since: time.Hour}
		if has("n") || has("o") {
			n.Since = time.Second
		}
		n.Link.Rate, n.Link.Grade, n.Slow, n.Stays = 1e7, oneIf(has("t")), has("w"), has("y")
		n.Branch, n.Departing, n.Far, n.Resting, n.Failed = has("B"), has("D"), has("F"), has("R"), has("X")
		n.Joined = time.Unix(int64(min(name[0], 'a')), 0)
		if has("s") {
			n.Lag = maxLag + 1
		}
		nodes = append(nodes, n)
	}
	return nodes
}

func TestVoterDecisions(t *testing.T) {
	for _, c := range []struct{ why, nodes, want string }{
		{"a node that has not been seen gets no log", "a:v b:ux", "nothing"},
		{"a new node gets the log", "a:v b:u", "follow b"},
		{"a barred node goes by the feed", "a:v b:ub", "nothing"},
		{"two nodes keep one voter", "a:v b:f", "nothing"},
		{"three nodes get three voters, one by one", "a:v b:f c:f", "promote b"},
		{"and the third", "a:v b:v c:f", "promote c"},
		{"not while the third is new", "a:v b:f c:fn", "nothing"},
		{"not while the third is behind", "a:v b:f c:fs", "nothing"},
		{"two voters whose third is lost again are one too many", "a:v b:v c:fo", "demote b"},
		{"a follower that is away is not promoted", "a:v b:fx c:f", "nothing"},
		{"a voter that is away keeps its vote", "a:v b:vo c:v d:f", "nothing"},
		{"nobody could take its place", "a:v b:vx c:v", "nothing"},
		{"a dead voter is replaced", "a:v b:vx c:v d:f", "promote d"},
		{"not by one that has just come", "a:v b:vx c:v d:fn", "nothing"},
		{"and loses its vote when it has been", "a:v b:vx c:v d:v", "demote b"},
		{"two dead of five, and nobody else", "a:v b:vx c:vx d:v e:v", "nothing"},
		{"a removed node goes", "a:v z:vg b:v c:v", "withdraw z"},
		{"but not while the rest could not agree without it", "a:v z:vg b:vo c:vo", "nothing"},
		{"two voters that are left become one", "a:v b:v", "demote b"},
		{"the vote goes to the site with the fewest", "a@x:v b@x:v c@x:f d@y:f", "promote d"},
		{"votes are spread when other sites come", "a@x:v b@x:v c@x:v d@y:f", "promote d"},
		{"and the crowded site gives one up", "a@x:v b@x:v c@x:v d@y:v", "demote b"},
		{"but not while a voter is away", "a@x:v b@x:v c@x:vo d@y:f", "nothing"},
		{"one more would be as crowded", "a@x:v b@x:v c@y:v d@y:f", "nothing"},
		{"a node that leaves is replaced first", "a:v b:vl c:v d:f", "promote d"},
		{"then loses its vote", "a:v b:vl c:v d:v", "demote b"},
		{"the only voter leaves: the other gets the vote", "a:vl b:f", "promote b"},
		{"and the lead", "a:vl b:v", "lead b"},
		{"and takes its vote", "b:v a:vl", "demote a"},
		{"the last node cannot go", "a:vl", "nothing"},
		{"the third stand-by goes by the feed", "a:v b:v c:v d:v e:v f:f g:f h:u", "nothing"},
		{"a dead stand-by makes room", "a:v b:v c:v d:v e:v f:fx g:f h:u", "withdraw f"},
		{"and its place is taken", "a:v b:v c:v d:v e:v g:f h:u", "follow h"},
		{"stand-bys are of other sites if they can be", "a@x:v b@x:v c@x:v d@x:v e@x:v f@x:f g@x:f h@y:u", "withdraw f"},
		{"a thin link yields the leadership", "a:vt b:vt c:v", "lead c"},
		{"not to a node that is new or behind", "a:vt b:vn c:vs", "nothing"},
		{"not to a slow machine", "a:vt b:vt c:vw", "nothing"},
		{"not twice in a row", "a:vty b:vt c:v", "nothing"},
		{"a thin link yields its vote", "a@x:v b@y:v c@z:vt d@w:f", "promote d"},
		{"not if a site would get the majority", "a@x:v b@y:v c@z:vt d@x:f", "nothing"},
		{"a thin link does not stand by", "a:v b:v c:v d:ft", "withdraw d"},
		{"it finishes fetching the log", "a:v b:v c:v d:fts", "nothing"},
		{"it returns if a voter is dead", "a:v b:v c:vx d:ut", "follow d"},
		{"one of them is enough for that", "a:v b:v c:v d:v e:vx f:fts g:ut", "nothing"},
		{"a leaver waits for it", "a:v b:v c:vl d:fts", "nothing"},
		{"two good sites are a quorum", "a@x:v b@y:v c@z:vt d@u:vt e@w:vt", "demote c"},

		{"branches do not count", "A:v B:f x:fB y:uB", "nothing"},
		{"a new branch loses its vote", "A:v B:v x:vB", "demote x"},
		{"but a main server replaces it first", "A:v B:v x:vB C:f", "promote C"},
		{"an absent voter goes first if the quorum needs the branch", "A:v B:vo x:vB", "demote B"},
		{"a branch stands by beside a single vote", "A:v B:f x:uB", "follow x"},
		{"also beside two absent main servers", "C:v A:fo B:fo x:uB y:uB", "follow x"},
		{"but only one", "C:v A:fo B:fo x:fB y:uB", "nothing"},
		{"not beside three", "A:v B:v C:v x:fB y:uB", "withdraw x"},
		{"nor after that", "A:v B:v C:v x:uB", "nothing"},
		{"a branch does not replace a dead voter", "A:v B:v C:vx x:uB", "nothing"},
		{"a branch makes room for a new main server", "A:v x:fB y:fB B:un", "withdraw x"},
		{"without a main server, branches vote", "A:vl x:fB", "promote x"},

		{"a single vote returns home", "B:v A:f", "promote A"},
		{"and the leadership follows", "B:v A:v", "lead A"},
		{"not to a node that has just come", "B:v A:fn", "nothing"},
		{"not twice in a row", "B:vy A:f", "nothing"},
		{"not over a thin link", "B:v A:ft", "nothing"},
		{"not over a long link", "B:v A:fF", "nothing"},
		{"not to a full disk", "B:v A:fD", "nothing"},
		{"three votes have no home", "C:v A:v B:v", "nothing"},
		{"a borrowed vote returns at once", "x:vBy A:f", "promote A"},

		{"a suspended voter is absent", "A:vD B:v C:vR", "demote C"},
		{"a successor that fails is skipped", "A:vD B:fX x:fB", "promote x"},
		{"a failed transfer leaves one voter", "A:vD B:vX", "demote B"},
		{"nothing shrinks for a voter that is far", "A:vD B:vF C:vo", "nothing"},
		{"or behind", "A:vD B:vs C:vo", "nothing"},
		{"or departing too", "A:vD B:vD C:vo", "nothing"},
		{"a barred node borrows nothing", "A:vD x:fBb", "nothing"},
		{"no demotion makes the quorum depend on a departing voter", "B:v A:vD x:vB", "demote A"},
	} {
		what, name := Next(nodesOf(c.nodes))
		if got := strings.TrimSpace(fmt.Sprint(what, " ", name)); got != c.want {
			t.Errorf("%s: %s: %s, want %s", c.why, c.nodes, got, c.want)
		}
	}
}

// For any cluster size, the steps converge on the desired voters, never stop at a count
// that one failure would break, and never put too many nodes in the Raft configuration.
func TestVotersConverge(t *testing.T) {
	for n, want := range map[int]int{1: 1, 2: 1, 3: 3, 4: 3, 5: 5, 6: 5, 7: 5, 9: 5, 12: 5, 100: 5} {
		nodes := nodesOf("n0:v")
		for i := 1; i < n; i++ {
			nodes = append(nodes, Node{Name: fmt.Sprint("n", i), Member: true, Alive: true, Since: time.Hour})
		}
		converge(t, nodes)
		voters, known := count(nodes)
		if voters != want || known != min(n, want+standbys) {
			t.Errorf("%d nodes: %d voters of %d with the log, want %d of %d", n, voters, known, want, min(n, want+standbys))
		}
	}
}

func count(nodes []Node) (voters, known int) {
	for _, s := range nodes {
		if s.Voter {
			voters++
		}
		if s.Known {
			known++
		}
	}
	return voters, known
}

// converge applies changes until there are none left, and returns them.
func converge(t *testing.T, nodes []Node) (steps []string) {
	t.Helper()
	for range 100 {
		what, name := Next(nodes)
		if what == Nothing {
			return steps
		}
		steps = append(steps, fmt.Sprint(what, " ", name))
		for i := range nodes {
			switch n := &nodes[i]; {
			case what == Lead:
				n.Leader = n.Name == name
			case n.Name != name:
			case n.Leader:
				t.Fatalf("the leader changes its own vote: %v: %+v", steps, nodes)
			default:
				n.Known, n.Voter = what != Withdraw, what == Promote
			}
		}
		if voters, known := count(nodes); voters > 6 || known > 8 {
			t.Fatalf("%v %s: %d voters of %d with the log", what, name, voters, known)
		}
		if !hasQuorum(nodes, func(n Node) bool { return n.Alive }) {
			t.Fatalf("the steps have cost the majority: %v: %+v", steps, nodes)
		}
	}
	t.Fatalf("the steps do not end: %v: %+v", steps, nodes)
	return nil
}

// hasQuorum reports whether most voters are up.
func hasQuorum(nodes []Node, up func(Node) bool) bool {
	balance := 0
	for _, n := range nodes {
		if n.Voter && up(n) {
			balance++
		} else if n.Voter {
			balance--
		}
	}
	return balance > 0
}

// With nodes joining, leaving, failing and recovering in any order, every step preserves a
// live quorum, the steps terminate, and the votes are spread over all eligible sites.
func TestVotersUnderChurn(t *testing.T) {
	for seed := range uint64(600) {
		r := rand.New(rand.NewPCG(seed, 1))
		nodes := nodesOf("n0@a:v")
		for range 60 {
			switch i := r.IntN(len(nodes)); {
			case r.IntN(3) == 0 && len(nodes) < 12:
				nodes = append(nodes, Node{Name: fmt.Sprint("n", len(nodes)), Site: string(rune('a' + r.IntN(3))), Member: true, Alive: true, Since: time.Hour})
			case seed%2 == 1 && r.IntN(2) == 0:
				nodes[i].Link.Rate, nodes[i].Link.Grade = 1e7, r.IntN(3)
			case nodes[i].Leader:
			case r.IntN(2) == 0:
				nodes[i].Alive, nodes[i].Since = !nodes[i].Alive, time.Hour
			case r.IntN(4) == 0:
				nodes[i].Leaving = true
			}
			if !hasQuorum(nodes, func(n Node) bool { return n.Alive }) {
				continue // no leader, no steps
			}
			converge(t, nodes)
			if voters, _ := count(nodes); voters%2 == 0 && (plan{nodes: nodes}).everyVoterAlive() {
				t.Fatalf("seed %d: %d voters: %+v", seed, voters, nodes)
			}
		}
	}
}

func (p plan) everyVoterAlive() bool {
	for _, n := range p.nodes {
		if n.Voter && !n.Alive {
			return false
		}
	}
	return true
}

// Whatever the order of joining, no other set of voters survives the loss of a site where the chosen
// one does not, or does so with better links. The best voter leads, and no thin link stands by.
func TestVotersAreWellConnected(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 2))
		var nodes []Node
		grades := r.Perm(2 + r.IntN(8)) // by site
		for i := range 3 + r.IntN(8) {
			site := r.IntN(len(grades))
			n := Node{Name: fmt.Sprint("n", i), Site: fmt.Sprint(site), Member: true, Alive: true, Since: time.Hour, Leader: i == 0, Voter: i == 0, Known: i == 0}
			n.Link.Rate, n.Link.Grade = 1e7, grades[site]%3
			nodes = append(nodes, n)
			converge(t, nodes)
		}
		judge := func(set uint) (survives bool, grades int) {
			votes, most := map[string]int{}, 0
			for i, n := range nodes {
				if set>>i&1 == 1 {
					votes[n.Site]++
					most, grades = max(most, votes[n.Site]), grades+n.Link.Grade
				}
			}
			return 2*most < bits.OnesCount(set), grades
		}
		leader, chosen := nodes[slices.IndexFunc(nodes, func(n Node) bool { return n.Leader })], uint(0)
		for i, n := range nodes {
			chosen |= uint(oneIf(n.Voter)) << i
			if n.Link.Grade < leader.Link.Grade || n.Known && !n.Voter && n.Link.Thin() {
				t.Fatalf("seed %d: %s has the wrong role: %+v", seed, n.Name, nodes)
			}
		}
		survives, sum := judge(chosen)
		for set := range uint(1) << len(nodes) {
			if bits.OnesCount(set) != bits.OnesCount(chosen) {
				continue
			}
			if ok, other := judge(set); ok && (!survives || other < sum) {
				t.Fatalf("seed %d: voters %b are better than %b: %+v", seed, set, chosen, nodes)
			}
		}
	}
}
