package sitestate

import (
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// A site that reaches most others is not cut off, even without a quorum.
func TestLinksWithoutQuorum(t *testing.T) {
	const voters = "abc"
	for down, want := range map[string][2]LinkState{ // of the observer a, and of b
		"bc":     {Connected, Silent},
		"bcd":    {CutOff, Unknown},
		"bcdefg": {Isolated, Unknown},
	} {
		var c Cluster
		for i, name := range []string{"a", "b", "c", "d", "e", "f", "g"} {
			alive := i == 0 || i > len(down)
			status := fax.NodeStatus{Node: fax.Node{Name: name, Site: name}, Alive: alive, Voter: i < len(voters)}
			c.Sites = append(c.Sites, fax.Site{ID: name, Name: name})
			c.Servers = append(c.Servers, Server{NodeStatus: status, Responded: alive})
		}
		c.Servers[0].Alone = 1
		if sites := c.List(); [2]LinkState{sites[0].Link.State, sites[1].Link.State} != want {
			t.Errorf("without %s: got %v and %v, want %v", down, sites[0].Link, sites[1].Link, want)
		}
		if missing, _ := MissingVoters(Statuses(c.Servers)); !slices.Equal(missing, []string{"b", "c"}) {
			t.Errorf("without %s: the missing voters are %q", down, missing)
		}
	}
}

func TestOutdated(t *testing.T) {
	server := func(name, version string, level int) Server {
		return Server{NodeStatus: fax.NodeStatus{Node: fax.Node{Name: name, Knows: level}}, Version: version}
	}
	servers := []Server{
		server("newest", "0.9.10, commit 1", ledger.Revision9),
		server("other-build", "0.9.10, commit 2", ledger.Revision9),
		server("patch", "0.9.2", ledger.Revision9),
		server("down", "", ledger.Revision9),
		server("old-and-down", "", ledger.Revision8),
	}
	if got := Outdated(servers); !slices.Equal(got, []string{"patch", "old-and-down"}) {
		t.Errorf("got %q", got)
	}
}
