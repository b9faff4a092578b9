package cluster

import (
	"context"

	"github.com/faxmesh/faxmesh/cluster/internal/connectivity"
)

// Links returns how well each member is connected. The caller must not modify the map.
func (c *Cluster) Links() map[string]connectivity.Link { return c.connectivity.Links() }

// grade returns 0 for the best-connected members, and more for the others.
func (c *Cluster) grade(node string) int { return c.Links()[node].Grade }

// learnLink stores the link that a member has published. It does not block.
func (c *Cluster) learnLink(node string, published []byte) {
	if c.connectivity.Learn(node, published) {
		c.documents.Repair()
	}
}

func (c *Cluster) measureLink(ctx context.Context) {
	g := c.gossip.Load()
	c.connectivity.SetMembers(c.sites())
	connectivity.Meter{
		Name:    c.id.Name,
		Table:   &c.connectivity,
		Sites:   c.sites,
		Others:  c.table.Others,
		Echo:    g.Echo,
		Publish: g.SetMeta,
		Limit:   c.rateLimit.Load,
	}.Run(ctx)
}
