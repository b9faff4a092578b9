package report

import (
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/cluster/members"
)

func TestAdviceCountsOnlyMainServers(t *testing.T) {
	const third, borrowed = "make three sites main sites", "node x is at a branch"
	for layout, want := range map[string][]string{ // each node's site; lower case is a branch, * a voter, ! never votes
		"A* B* C* x y":  nil,
		"A* B":          {"with three nodes", "add a node at a third site"},
		"A* x y":        {"only one main server", third},
		"A* B x":        {"one of the two main servers", third},
		"A* B C! x":     {"one of the two main servers", "let nodes at three sites vote"},
		"A* A* B* x y":  {third},
		"A x* y":        {"only one main server", borrowed, third},
		"A* B* C x*":    {borrowed},
		"A! x* y* z* w": {"no main site has a server"},
	} {
		var r Report
		for node := range strings.FieldsSeq(layout) {
			m := Member{Name: node[:1], Site: node[:1], Branch: node >= "a", NoVote: strings.HasSuffix(node, "!")}
			if strings.HasSuffix(node, "*") {
				m.Role = members.Voter
			}
			r.Members = append(r.Members, m)
		}
		if got := r.Advice(); !slices.EqualFunc(got, want, strings.Contains) {
			t.Errorf("%s: got %q, want %q", layout, got, want)
		}
	}
}
