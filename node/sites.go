package node

import (
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// ownSite is this node's site according to the cluster.
type ownSite struct {
	id, name string
	misspelt bool // [NODE] SITE names no site
}

func (n *Node) ownSite() ownSite {
	id := n.cluster.Site()
	sites, _ := n.cluster.Ledger().Sites() // an unreadable ledger stops the node
	site, known := sites.Find(id)
	return ownSite{id, site.Name, known && n.configuredSite != "" && !site.HasName(n.configuredSite)}
}

// applySite puts the node's site into cfg, in place of the one that its file names.
func (n *Node) applySite(cfg *Config) {
	site := n.ownSite()
	cfg.Cluster.Site = site.id
	if cfg.Header != nil && cfg.Values != nil && cfg.Values.Text("HEADER", "NAME") == "" && site.name != n.configuredSite {
		cfg.Header = new(*cfg.Header)
		cfg.Header.Name = site.name
	}
	if !site.misspelt {
		n.conditions.Clear(fax.AlarmSettings, "site")
		return
	}
	n.conditions.Raise(fax.AlarmSettings, "site", fmt.Sprintf("[NODE] SITE is %q, but there is no such site, so the server stays at the site %s and keeps its settings; "+
		"rename the site under Administration, or correct the file", n.configuredSite, site.name))
}
