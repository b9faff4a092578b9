package cluster

import (
	"cmp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Site returns the ID of this node's site, or "" if it has none; see fax.Sites.Place.
func (c *Cluster) Site() string {
	self, _ := c.roster.Find(c.id.Name)
	stored, storedErr := c.ledger.Node(c.id.Name)
	sites, err := c.ledger.Sites()
	if cmp.Or(storedErr, err) != nil || stored.Joined != self.Joined { // the ledger has yet to reach this node's join
		return cmp.Or(self.Site, c.opt.Site)
	}
	return sites.Place(c.opt.Site, self.Site)
}

// sites returns the site of each member. Names that differ only in case are one site.
func (c *Cluster) sites() map[string]string {
	nodes, err := c.roster.Nodes()
	if err != nil {
		c.opt.Logger.Warn("cannot list cluster members", "err", err)
	}
	sites := make(map[string]string, len(nodes))
	for _, m := range nodes {
		sites[m.Name] = fax.Fold(m.Site)
	}
	return sites
}

// Branches returns the set of members whose site is a branch.
func (c *Cluster) Branches() map[string]bool {
	sites, _ := c.ledger.Sites() // an unreadable ledger stops the node
	branches := map[string]bool{}
	for _, s := range sites {
		if s.Branch {
			for _, name := range s.Nodes {
				branches[name] = true
			}
		}
	}
	return branches
}

// IsBranch reports whether this node's site is a branch.
func (c *Cluster) IsBranch() bool { return c.Branches()[c.id.Name] }
