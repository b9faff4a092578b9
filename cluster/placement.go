package cluster

import (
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
