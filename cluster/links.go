package cluster

import (
	"context"
	"maps"

	"github.com/faxmesh/faxmesh/cluster/internal/connectivity"
)

// Links returns how well each member is connected. The caller must not modify the map.
func (c *Cluster) Links() map[string]connectivity.Link { return c.connectivity.Links() }

// grade returns 0 for the best-connected members, and more for the others.
func (c *Cluster) grade(node string) int { return c.Links()[node].Grade }

// outposts implements connectivity.Table.Outposts.
func (c *Cluster) outposts() map[string]string {
	branches := c.Branches()
	if len(branches) == 0 {
		return nil
	}
	sites, parts := c.sites(), c.feed.Parts()
	maps.DeleteFunc(sites, func(node, _ string) bool {
		_, inRaft := parts[node]
		return inRaft || !branches[node]
	})
	return sites
}

// MinorPeers returns the live peers that this node should rarely contact without cause: if it is at a
// branch, those at other branches, except members of the Raft group.
func (c *Cluster) MinorPeers() []string {
	_, minor := c.connectivity.Split(c.id.Name, c.table.Others())
	return minor
}

// majorPeers returns the live peers that are not MinorPeers.
func (c *Cluster) majorPeers() []string {
	major, _ := c.connectivity.Split(c.id.Name, c.table.Others())
	return major
}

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
