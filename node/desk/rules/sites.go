package rules

import (
	"cmp"
	"context"
	"strconv"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/internal/exposure"
	"github.com/faxmesh/faxmesh/node/internal/sitestate"
)

// SiteManager surveys and removes the cluster's nodes.
type SiteManager interface {
	Sites(context.Context) ([]sitestate.Site, error)
	// RemoveNode records the removal as an action of the given account.
	RemoveNode(ctx context.Context, account, node string, force bool) error
}

// Sites lists the sites. It makes no call to other nodes.
func (r Rules) Sites(context.Context) (fax.Sites, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	return r.Ledger.Sites()
}

// SurveySites returns the state of each site. It works without a quorum.
func (r Rules) SurveySites(ctx context.Context) ([]sitestate.Site, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil || r.cfg.Sites == nil {
		return nil, err
	}
	return r.cfg.Sites.Sites(ctx)
}

// Backups lists the scheduled backups of all nodes.
func (r Rules) Backups(ctx context.Context) ([]fax.NodeBackups, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil || r.cfg.Backups == nil {
		return nil, err
	}
	return r.cfg.Backups(ctx), nil
}

// RenameSite renames a site. The site "" stands for the nodes without one.
func (r Rules) RenameSite(ctx context.Context, site, name string) error {
	name = naming.Composed(name)
	check := func(fax.Account) error {
		if _, err := strconv.Atoi(name); err == nil { // join selects a site by its number in a list
			return fax.Errorf(fax.Invalid, "a site name cannot be a number")
		}
		return naming.CheckSite(name)
	}
	return r.AdministerIf(ctx, check, func(by string, at fax.Millis) ledger.Command {
		return ledger.RenameSite{Site: site, Name: name, By: by, Node: r.Node, At: at}
	})
}

// RemoveSite removes a site without nodes and rules. The removal of its settings can be undone.
func (r Rules) RemoveSite(ctx context.Context, name string) error {
	resetSettings := func(a fax.Account) error {
		sites, sitesErr := r.Ledger.Sites()
		values, _, err := r.Ledger.NodeSettings()
		site, _ := sites.Find(name)
		err = cmp.Or(err, sitesErr)
		if err != nil || site.Settings == 0 || len(site.Nodes)+site.Rules > 0 { // DropSite refuses a site that is in use
			return err
		}
		var edits []fax.SettingEdit
		for _, v := range values {
			if site.HasName(v.Site) {
				edits = append(edits, fax.SettingEdit{Name: v.Name, Site: v.Site, Reset: true})
			}
		}
		_, err = Console{r, a}.Change(ctx, edits)
		return err
	}
	return r.AdministerIf(ctx, resetSettings, func(by string, at fax.Millis) ledger.Command {
		return ledger.DropSite{Site: name, By: by, Node: r.Node, At: at}
	})
}

// RemoveNode removes another node from the cluster, as faxmeshd remove does.
func (r Rules) RemoveNode(ctx context.Context, node string, force bool) error {
	a, err := r.Administrator(ctx)
	if err != nil {
		return err
	}
	if r.cfg.Sites == nil {
		return fax.Errorf(fax.Unsupported, "this server cannot remove servers")
	}
	return r.cfg.Sites.RemoveNode(ctx, a.By(), node, force)
}

// Secrets names the secrets that every node holds.
func (r Rules) Secrets(context.Context) ([]fax.SecretName, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	return exposure.List(r.Ledger)
}
