package sitestate

import (
	"reflect"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
)

// TestOutageHappensAsPredicted in package node compares the quorum and sending with real partitions.
func TestOutage(t *testing.T) {
	server := func(name, trunkState, number string) Server {
		return Server{NodeStatus: fax.NodeStatus{Node: fax.Node{Name: name, Site: name}, Alive: true, Voter: true,
			Lines: []fax.LineState{{Node: name, Name: "line1", State: trunkState}, {Node: name, Name: "line2", Number: number, State: "answer-only"}}}}
	}
	c := Cluster{Servers: []Server{server("a", "free", "20"), server("b", "down", "20"), server("c", "down", "+4930123")},
		Trunks: []trunkstate.Trunk{{Name: "fax@pbx", Servers: []trunkstate.Server{{Node: "a", Line: "line1"}, {Node: "b", Line: "line1", State: trunkstate.Standby}}}}}
	c.Servers[0].SendsMail, c.Servers[0].Owed = true, 2
	want := Outage{Others: Side{NoMail: true}, Inside: Side{NoQuorum: true}, Numbers: []string{"20"}, Documents: 2}
	check := func(name string) {
		if got := c.Outage(fax.Site{ID: "a", Name: "a"}); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
	check("the standby takes over the trunk, but not the extension")
	c.Servers[1].Alive = false
	want.Others, want.Numbers = Side{NoQuorum: true, NoMail: true, CannotSend: []string{"c"}}, []string{"a/line1", "20"}
	check("the standby is down")
	c.Servers[1].Alive, c.Servers[1].Room = true, "none"
	want.Others.CannotSend = []string{"b", "c"}
	check("the standby cannot store")
}

func TestOutageUsesExistingLinks(t *testing.T) {
	var c Cluster
	for _, name := range []string{"h", "a", "b", "c"} {
		c.Servers = append(c.Servers, Server{NodeStatus: fax.NodeStatus{Node: fax.Node{Name: name, Site: name}, Alive: true, Voter: name != "c"}})
	}
	c.Servers[1].Lines = []fax.LineState{{Node: "a", Name: "line1", State: "free"}}
	for _, tc := range []struct {
		links, lost string
		want        Side
	}{
		{"ha hb hc", "b", Side{}},
		{"ha hb hc", "h", Side{NoQuorum: true, CannotSend: []string{"b", "c"}}},
		{"ha hb hc ab", "h", Side{CannotSend: []string{"c"}}},
		{"ha hb hc ac bc", "h", Side{}},
	} {
		c.Direct = func(a, b string) bool { return strings.Contains(tc.links, a+b) || strings.Contains(tc.links, b+a) }
		if got := c.Outage(fax.Site{ID: tc.lost, Name: tc.lost}).Others; !reflect.DeepEqual(got, tc.want) {
			t.Errorf("with the links %s and without %s: got %+v, want %+v", tc.links, tc.lost, got, tc.want)
		}
	}
}
