// Package siterecords keeps the records and settings of the sites in step with the members, so that a
// site outlasts its servers.
package siterecords

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/nodesettings"
)

const interval = 10 * time.Second

// Config holds the dependencies of the chores.
type Config struct {
	Cluster  *cluster.Cluster
	Settings *nodesettings.Store
}

// Chores returns the work of the leader.
func (c Config) Chores() []chore.Chore {
	var recorded uint64 // ledger.Ways after the last success, plus one
	record := chore.Chore{
		Name:  "record-sites",
		When:  c.Cluster.Leads,
		Every: interval,
		Retry: 2 * time.Second,
		Wake:  c.Cluster.StateChanged,
		Step: func(ctx context.Context) error {
			ways := c.Cluster.Ledger().Ways() + 1
			if ways == recorded {
				return nil
			}
			err := c.recordSites(ctx)
			if err == nil {
				recorded = ways
			}
			return err
		},
	}
	return []chore.Chore{record, {Name: "assign-area-codes", When: c.Cluster.Leads, Every: interval, Step: c.confineSettings}}
}

// recordSites stores each site with its servers. A removed server first leaves its trunks and location to its site.
func (c Config) recordSites(ctx context.Context) error {
	l := c.Cluster.Ledger()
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
		if err := c.recordSite(ctx, site, old, members); err != nil {
			return err
		}
	}
	return nil
}

func (c Config) recordSite(ctx context.Context, site fax.Site, old ledger.SiteRecord, members []fax.Node) error {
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
		change, err := c.Settings.PlanSuccession(ctx, old, server)
		if err == nil && len(change.Values) > 0 {
			err = c.Cluster.Commit(ctx, change)
		}
		if err != nil {
			return err
		}
	}
	return c.Cluster.Commit(ctx, record)
}

// confineSettings gives a cluster-wide area code to the sites that use it.
func (c Config) confineSettings(ctx context.Context) error {
	change, err := c.Settings.PlanConfine()
	if err != nil || len(change.Values) == 0 {
		return err
	}
	return c.Cluster.Commit(ctx, change)
}
