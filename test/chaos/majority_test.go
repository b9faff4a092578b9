//go:build linux

package main

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// viewOf parses the conditions of main nodes and, after a space, of branches: w is working, s stopped and
// f failed. The first node leads. Each cut is a one-way link.
func viewOf(text string, cuts ...[2]int) view {
	mains, branches, _ := strings.Cut(text, " ")
	v := view{mains: len(mains), reach: func(i, j int) bool { return !slices.Contains(cuts, [2]int{i, j}) }}
	for _, letter := range mains + branches {
		v.nodes = append(v.nodes, map[rune]condition{'w': working, 's': stopped, 'f': failed}[letter])
	}
	return v
}

func TestQuorumPossible(t *testing.T) {
	type way = [2]int
	for _, c := range []struct {
		why  string
		view view
		want bool
	}{
		{"one node", viewOf("w"), true},
		{"two of three are frozen", viewOf("ffw"), false},
		{"two of three work", viewOf("wfw"), true},
		{"two of five are frozen", viewOf("ffwww"), true},
		{"three of five are", viewOf("fffww"), false},
		{"nobody hears anybody", viewOf("www", way{0, 1}, way{1, 2}, way{2, 0}), false},
		{"two reach each other by way of the third", viewOf("www", way{0, 1}, way{1, 0}), true},
		{"which is frozen", viewOf("wwf", way{0, 1}, way{1, 0}), false},
		{"of two only the leader votes", viewOf("wf"), true},
		{"and has failed", viewOf("fw www"), false},
		{"branches are not needed", viewOf("wwf ffff"), true},
		{"and do not count", viewOf("wff wwww"), false},
		{"but may relay", viewOf("wwf w", way{0, 1}), true},
		{"there is no node", viewOf(""), false},
	} {
		if got := c.view.quorumPossible(); got != c.want {
			t.Errorf("%s: %v", c.why, got)
		}
	}
}

func TestPlannedStopKeepsQuorum(t *testing.T) {
	for _, c := range []struct {
		why         string
		before, now view
		want        bool
	}{
		{"a stop beside an absent node", viewOf("wwf"), viewOf("swf"), true},
		{"a crash there", viewOf("wwf"), viewOf("fwf"), false},
		{"a crash after the stop", viewOf("sww w"), viewOf("sfw w"), false},
		{"a branch borrows the vote", viewOf("w w"), viewOf("s w"), true},
		{"no node is left", viewOf("wf"), viewOf("sf"), false},
		{"the vote cannot reach its successor", viewOf("ww"), viewOf("sw", [2]int{0, 1}), false},
		{"nothing was stopped", viewOf("wff"), viewOf("wff"), false},
	} {
		if got := c.now.keepsQuorumOf(c.before); got != c.want {
			t.Errorf("%s: %v", c.why, got)
		}
	}
}

// TestWithoutMajority checks that an outage counts from the moment a quorum is possible
// again, and that a cluster that stays down is reported.
func TestWithoutMajority(t *testing.T) {
	frozen := event{Fault: "freeze-two", From: 10 * second, To: 24 * second}
	for _, c := range []struct {
		why             string
		down            outage // no write commits
		none            []outage
		longest, absent time.Duration
		bad             int
	}{
		{"soon back", outage{10 * second, 26 * second}, []outage{{10 * second, 24 * second}}, 2 * second, 14 * second, 0},
		{"it stays down", outage{10 * second, 36 * second}, []outage{{10 * second, 24 * second}}, 12 * second, 14 * second, 1},
		{"there was a majority", outage{10 * second, 22 * second}, nil, 12 * second, 0, 1},
		{"now and then", outage{10 * second, 24 * second}, []outage{{9 * second, 12 * second}, {15 * second, 16 * second}, {23 * second, 25 * second}}, 7 * second, 4 * second, 0},
		{"changes were taken all the while", outage{10 * second, 10 * second}, []outage{{10 * second, 24 * second}}, 0, 0, 0},
	} {
		var writes []time.Duration
		for at := time.Duration(0); at <= 60*second; at += second / 2 {
			if at <= c.down.from || at >= c.down.to {
				writes = append(writes, at)
			}
		}
		s := &service{}
		s.account(writes, []event{frozen}, c.none, 0, 60*second)
		v := &verdict{}
		s.checkOutages(v, nil)
		if got, want := [3]int64{s.LongestMS, s.NoMajorityMS, int64(len(v.Violations))}, [3]int64{c.longest.Milliseconds(), c.absent.Milliseconds(), int64(c.bad)}; got != want {
			t.Errorf("%s: longest, without a majority, violations %v, want %v: %v", c.why, got, want, v.Violations)
		}
	}
}
