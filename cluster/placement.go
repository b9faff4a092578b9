package cluster

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/cluster/replica"
)

// traits describes a member for the placement of copies.
func (c *Cluster) traits(node string) replica.Traits {
	link := c.Links()[node]
	t := replica.Traits{Grade: link.BulkGrade(), Distant: link.Grade > 0, OwnSite: c.table.OwnSite(node)}
	load, _ := c.table.Load(node)
	for level := range diskspace.Full + 1 {
		if load.Room == level.String() || load.Room == presence.NoRoom {
			t.Room = level
		}
	}
	return t
}

// branchesByAge returns the members at branches, oldest first, so that a new branch does not change
// which one collects copies.
func (c *Cluster) branchesByAge() (names []string) {
	branches := c.Branches()
	nodes, _ := c.roster.Nodes() // an unreadable ledger stops the node
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n fax.Node) bool { return !branches[n.Name] })
	slices.SortStableFunc(nodes, func(a, b fax.Node) int { return cmp.Compare(a.Joined, b.Joined) })
	for _, n := range nodes {
		names = append(names, n.Name)
	}
	return names
}

// CollectingBranch returns the branch server that collects copies because there is no second main
// site to take them, or "" if there is none.
func (c *Cluster) CollectingBranch() (node string) { return c.documents.Collector() }
