package voters

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestDepartures(t *testing.T) {
	for _, c := range []struct {
		nodes   string // A departs
		outlook Outlook
		steps   string
	}{
		{"A:vD", Indispensable, ""},
		{"A:vD B:f", Pending, "promote B, lead B, demote A"},
		{"A:vD B:fn", Pending, "promote B, lead B, demote A"},
		{"B:v A:fD", Dispensable, ""},
		{"A:vD B:fD", Indispensable, ""},
		{"A:vD B:vD", Pending, "demote B"},
		{"A:vD B:fF", Indispensable, ""},
		{"A:vD B:fs", Pending, ""},
		{"A:vD B:v C:v", Pending, "lead B"},
		{"B:v A:vD C:v", Dispensable, ""},
		{"A:vD B:v C:vo", Pending, "demote C, lead B, demote A"},
		{"B:v A:vD C:vo", Pending, "demote C, demote A"},
		{"A:vD B:vD C:v", Pending, "lead C, demote A, demote B"},
		{"A:vD B:vD C:vD", Indispensable, ""},
		{"A:vD B:v C:vo D:f", Pending, "promote D, demote C, lead B"},
		{"A:vD B:v C:v D:vo E:vo", Pending, "demote D, demote E, lead B"},
		{"A:vD B:f x:fB", Pending, "promote B, lead B, demote A"},
		{"A:vD B:fo x:fB", Pending, "promote x, lead x, demote A"},
		{"A:vD B:fo C:fo x:uB", Pending, "follow x, promote x, lead x, demote A"},
		{"A:vD B:fD C:fo x:uB", Pending, "follow x, promote x, lead x, demote A"},
		{"A:vD B:fo x:uBb", Indispensable, ""},
		{"A:vD B:vD C:vo x:fB", Indispensable, "withdraw x"},
	} {
		nodes := nodesOf(c.nodes)
		outlook := OutlookOf(nodes, "A")
		if steps := strings.Join(converge(t, nodes), ", "); steps != c.steps || outlook != c.outlook {
			t.Errorf("%s: outlook %d, steps %q; want %d, %q", c.nodes, outlook, steps, c.outlook, c.steps)
		}
	}
}

// Main servers and branches depart, fail and return in any order. Whenever one main server remains
// in the Raft group, the quorum survives; voters are given up only for that; and all is restored in the end.
func TestDeparturesUnderChurn(t *testing.T) {
	remains := func(n Node) bool { return n.Alive && !n.Departing }
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 3))
		nodes, mains := nodesOf("A:v"), 1+r.IntN(6)
		for i := 1; i < mains+int(seed%4); i++ {
			name := fmt.Sprint("n", i)
			nodes = append(nodes, Node{Name: name, Site: name, Joined: time.Unix(int64(100+i), 0), Branch: i >= mains, Member: true, Alive: true, Since: time.Hour})
		}
		converge(t, nodes)
		for range 30 {
			n := &nodes[r.IntN(len(nodes))]
			n.Alive, n.Departing, n.Since = n.Leader || r.IntN(3) > 0, r.IntN(2) == 0, time.Minute
			if !hasQuorum(nodes, func(n Node) bool { return n.Alive }) {
				n.Alive = true // there would be no leader
			}
			survived, before := hasQuorum(nodes, remains), slices.Clone(nodes)
			steps := converge(t, nodes)
			was, _ := count(before)
			voters, _ := count(nodes)
			departs := slices.ContainsFunc(nodes, func(n Node) bool { return n.Voter && n.Alive && n.Departing })
			switch survives := hasQuorum(nodes, remains); {
			case voters%2 == 0, voters < was && (survived || !survives):
				t.Fatalf("seed %d: %v leaves %d voters: %+v", seed, steps, voters, before)
			case !survives && slices.ContainsFunc(nodes, func(n Node) bool { return n.Known && !n.Branch && remains(n) }):
				t.Fatalf("seed %d: %v does not save the quorum: %+v", seed, steps, before)
			case slices.ContainsFunc(nodes, func(n Node) bool { return n.Branch && n.Voter }) && (voters > 1 || departs && survives):
				t.Fatalf("seed %d: %v leaves a branch a standing vote: %+v", seed, steps, before)
			}
		}
		for i := range nodes {
			nodes[i].Alive, nodes[i].Departing = true, false
		}
		converge(t, nodes)
		voters, _ := count(nodes)
		if want := []int{1, 1, 3, 3, 5, 5}[mains-1]; voters != want || want == 1 && !nodes[0].Leader {
			t.Fatalf("seed %d: %d voters in the end: %+v", seed, voters, nodes)
		}
	}
}
