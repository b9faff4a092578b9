package node

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/task"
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

func (n *Node) openSites() {
	var recorded uint64 // ledger.Ways after the last success, plus one
	n.repeat(task.Task{Name: "record-sites", When: n.cluster.Leads, Every: settingsRetry, Retry: 2 * time.Second, Wake: n.cluster.StateChanged,
		Step: func(ctx context.Context) error {
			ways := n.cluster.Ledger().Ways() + 1
			if ways == recorded {
				return nil
			}
			err := n.recordSites(ctx)
			if err == nil {
				recorded = ways
			}
			return err
		}})
}

// recordSites stores each site with its servers. A removed server first leaves its trunks and location to its site.
func (n *Node) recordSites(ctx context.Context) error {
	l := n.cluster.Ledger()
	sites, sitesErr := l.Sites()
	records, recordsErr := l.SiteRecords()
	members, err := l.Nodes()
	if err = cmp.Or(err, sitesErr, recordsErr); err != nil {
		return err
	}
	for _, site := range sites {
		var old ledger.SiteRecord
		if i := slices.IndexFunc(records, func(r ledger.SiteRecord) bool { return r.Site.ID == site.ID }); i >= 0 {
			old = records[i]
		}
		if err := n.recordSite(ctx, site, old, members); err != nil {
			return err
		}
	}
	return nil
}

func (n *Node) recordSite(ctx context.Context, site fax.Site, old ledger.SiteRecord, members []fax.Node) error {
	record := ledger.RecordSite{ID: site.ID}
	for _, m := range members {
		if site.HasName(m.Site) {
			record.Servers = append(record.Servers, ledger.SiteServer{Name: m.Name, Location: m.Location})
		}
	}
	if slices.Equal(record.Servers, old.Servers) {
		return nil
	}
	for _, server := range old.Servers {
		if slices.ContainsFunc(members, func(m fax.Node) bool { return m.Name == server.Name }) {
			continue
		}
		change, err := n.settings.PlanSuccession(ctx, old, server)
		if err == nil && len(change.Values) > 0 {
			err = n.cluster.Commit(ctx, change)
		}
		if err != nil {
			return err
		}
	}
	return n.cluster.Commit(ctx, record)
}
