package sitestate

import (
	"reflect"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/members"
)

func TestLinks(t *testing.T) {
	var mesh members.Mesh
	down, far := members.Route{Down: true}, members.Route{Far: true}
	unreliable := func(peers ...string) Link { return Link{State: Unreliable, Failing: peers} }
	for name, tc := range map[string]struct {
		change func(*Cluster)
		want   [3]Link // of the sites a, b and c; a has the servers a and a2
	}{
		"no fault":            {func(*Cluster) {}, [3]Link{}},
		"one of two is down":  {func(c *Cluster) { c.Servers[3].Alive = false }, [3]Link{}},
		"fault within a site": {func(*Cluster) { mesh["a"] = members.Routes{"a2": down} }, [3]Link{}},
		"silent":              {func(c *Cluster) { c.Servers[2].Alive = false }, [3]Link{2: {State: Silent}}},
		"detached":            {func(c *Cluster) { c.Servers[2].Detached = true }, [3]Link{2: {State: CutOff}}},
		"late response":       {func(c *Cluster) { c.Servers[2].Responded = false }, [3]Link{2: {State: Slow}}},
		"the observer's link has just failed": {
			func(c *Cluster) { c.Servers[1].Responded, c.Servers[2].Responded = false, false },
			[3]Link{{State: Isolated}, {State: Unknown}, {State: Unknown}},
		},
		"seen from an island": {
			func(c *Cluster) {
				c.Servers[0].Alive, c.Servers[1].Alive, c.Servers[3].Alive = false, false, false
				c.Servers[2].Alone = 1
			},
			[3]Link{{State: Unknown}, {State: Unknown}, {State: Isolated}},
		},
		"the others cannot store": {
			func(c *Cluster) {
				c.Servers[0].Room, c.Servers[1].Room, c.Servers[3].Room = "none", "none", "none"
				c.Servers[2].Alone = 1
			},
			[3]Link{{State: DiskFault}, {State: DiskFault}, {State: Connected}},
		},
		"relayed pair": {
			func(*Cluster) { mesh["b"] = members.Routes{"c": {Relayed: true}} },
			[3]Link{1: unreliable("c"), 2: unreliable("b")},
		},
		"spokes of a hub": {func(*Cluster) { mesh["b"] = members.Routes{"c": {Relayed: true, Absent: true}} }, [3]Link{}},
		"no outgoing connections": {
			func(*Cluster) { mesh["c"] = members.Routes{"a": down, "b": down} },
			[3]Link{2: unreliable("a", "b")},
		},
		"distant": {
			func(*Cluster) { mesh = members.Mesh{"b": {"c": far}, "c": {"a": far, "a2": far, "b": far}} },
			[3]Link{2: {State: Slow}},
		},
		"calls": {func(c *Cluster) { c.Calls = []Call{{"c", "b"}, {"a", "a2"}} }, [3]Link{1: {In: true}, 2: {Out: true}}},
	} {
		c := Cluster{Sites: fax.Sites{{ID: "a", Name: "a"}, {ID: "b", Name: "b"}, {ID: "c", Name: "c"}}}
		mesh = members.Mesh{}
		for _, node := range []string{"a", "b", "c", "a2"} {
			status := fax.NodeStatus{Node: fax.Node{Name: node, Site: node[:1]}, Alive: true}
			c.Servers = append(c.Servers, Server{NodeStatus: status, Responded: true})
		}
		tc.change(&c)
		c.Far = mesh.Far
		var all []members.Status
		for _, s := range c.Servers {
			all = append(all, members.Status{Node: s.Node, Alive: s.Alive})
		}
		for i, s := range c.Servers {
			c.Servers[i].Failing = members.FailingPeers(s.Node.Name, mesh.Faults(all))
		}
		for i, want := range tc.want {
			site := c.List()[i]
			if !reflect.DeepEqual(site.Link, want) {
				t.Errorf("%s: site %s has %+v, want %+v", name, site.Name, site.Link, want)
			}
		}
	}
}
