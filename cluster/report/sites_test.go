package report

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/cluster/members"
)

func TestSiteWarnings(t *testing.T) {
	for _, c := range []struct {
		layout    string // the site of each node; * marks a voter, ! a node that never votes
		atOneSite int
		want      string
	}{
		{"A* A* A*", 0, ""},
		{"A* A* a*", 0, ""},
		{"A* A B* C*", 0, ""},
		{"A* A* B* B* C*", 0, ""},
		{"A* B", 0, "site A, with 1 of 1 voters"},
		{"A* A* B* B", 0, "site A, with 2 of 3 voters"},
		{"A* B* B*", 0, "add a node at a third site"},
		{"A* A* A* B* C*", 0, "VOTE=0 on all but one node there"},
		{"A* B C", 0, "when those at the other sites are up"},
		{"A* A* B* C!", 0, "let nodes at three sites vote"},
		{"* * B*", 0, "the nodes without a [NODE] SITE"},
		{"A* B* C*", 7, "at one site only: 7"},
	} {
		r := Report{AtOneSite: c.atOneSite}
		for node := range strings.FieldsSeq(c.layout) {
			m := Member{Site: strings.Trim(node, "*!"), NoVote: strings.HasSuffix(node, "!")}
			if strings.HasSuffix(node, "*") {
				m.Role = members.Voter
			}
			r.Members = append(r.Members, m)
		}
		got := r.siteWarnings()
		if len(got) != min(len(c.want), 1) || !strings.Contains(strings.Join(got, ""), c.want) {
			t.Errorf("%s: %q, want %q", c.layout, got, c.want)
		}
	}
}
