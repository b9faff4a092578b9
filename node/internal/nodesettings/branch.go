package nodesettings

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// checkSite refuses an edit that names no site, or a new one that no server could join.
func (p *plan) checkSite(e fax.SettingEdit) error {
	if e.Site == "" {
		return fax.Errorf(fax.Invalid, "%s describes a site; name the site with --site", e.Name)
	}
	if _, known := p.before.Sites.Find(e.Site); known {
		return nil
	}
	return fax.CheckName("site", e.Site)
}

// checkBranches refuses a change of fax.BranchSetting that takes the last main site away.
// A cluster that has lost its main sites may still add and remove branches.
func (p *plan) checkBranches(changed []ledger.SettingValue) error {
	values := p.after().Values
	mayVote := func(n fax.Node) bool {
		makesBranch := func(v ledger.SettingValue) bool {
			return v.Name == fax.BranchSetting && v.Value == "1" && sameName(v.Site, n.Site)
		}
		return !n.NoVote && !n.Leaving && !slices.ContainsFunc(values, makesBranch)
	}
	for _, v := range changed {
		hasServers := slices.ContainsFunc(p.members, func(n fax.Node) bool { return sameName(n.Site, v.Site) })
		switch {
		case v.Name != fax.BranchSetting || v.Unset:
		case v.Value == "1" && hasServers && !slices.ContainsFunc(p.members, mayVote):
			return fax.Errorf(fax.Invalid, "%s cannot become a branch: one main site with a server that may vote must remain", p.before.Sites.Name(v.Site))
		}
	}
	return nil
}
