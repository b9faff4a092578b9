package connectivity

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// chain returns a table with 37 branches of one server each, except that b00 shares its site with twin.
func chain() (table *Table, nodes []string) {
	outposts := map[string]string{"twin": "b00"}
	for i := range 37 {
		name := fmt.Sprintf("b%02d", i)
		outposts[name] = name
	}
	return &Table{Outposts: func() map[string]string { return outposts }}, append(slices.Sorted(maps.Keys(outposts)), "office", "standby")
}

func TestSkips(t *testing.T) {
	table, nodes := chain()
	for _, c := range []struct {
		name, self     string
		table          *Table
		stride, rounds int
		always         string // the peers that are checked in every round; the others are checked once
	}{
		{"a branch", "b07", table, 1, 13, "office standby"},
		{"a branch with two servers", "b00", table, 1, 12, "twin office standby"},
		{"a longer stride", "b07", table, 6, 6 * 13, "office standby"},
		{"a main server", "office", table, 6, 10, strings.Join(nodes, " ")},
		{"no branches", "b07", nil, 6, 10, strings.Join(nodes, " ")},
	} {
		always := strings.Fields(c.always)
		peers := slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return n == c.self })
		checks := map[string]int{}
		for round := range c.rounds {
			skips := c.table.Skips(c.self, peers, round, c.stride)
			due := slices.DeleteFunc(slices.Clone(peers), func(n string) bool { return skips[n] })
			if len(due) > len(always)+minorPerTurn {
				t.Errorf("%s checks %v in one round", c.name, due)
			}
			for _, node := range due {
				checks[node]++
			}
		}
		for _, node := range peers {
			want := 1
			if slices.Contains(always, node) {
				want = c.rounds
			}
			if checks[node] != want {
				t.Errorf("%s checks %s %d times, want %d", c.name, node, checks[node], want)
			}
		}
	}
}

// Whatever the length of a lap, sparing a thin link must not skip each of its turns.
func TestThinMinorLinksGetTheirTurn(t *testing.T) {
	table, nodes := chain()
	table.Learn("b00", []byte(`{"rate":100000}`))
	for n := 1; n < 37; n++ {
		peers, checks := nodes[1:1+n], map[string]int{}
		for round := range thinRounds * Lap(peers) {
			for node, skipped := range table.Skips("b00", peers, round, 1) {
				if !skipped {
					checks[node]++
				}
			}
		}
		if len(checks) != n || slices.Max(slices.Collect(maps.Values(checks))) != 1 {
			t.Errorf("checks of %d peers: %v, want one each", n, checks)
		}
	}
}

func TestIdles(t *testing.T) {
	table, _ := chain()
	for node, want := range map[string]int{"b00": 2, "office": 2 * thinRounds} {
		runs := 0
		for round := range 2 * thinRounds {
			if !table.Idles(node, round) {
				runs++
			}
		}
		if runs != want {
			t.Errorf("%s runs %d rounds, want %d", node, runs, want)
		}
	}
}
