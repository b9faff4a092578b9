package web

import (
	"cmp"
	"net/url"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/sitestate"
)

const sitePath = "/admin/site/"

// siteKind describes main sites or branches. Value names the kind in forms; the other fields are messages.
type siteKind struct{ Value, Name, About, Button string }

var (
	mainSite = siteKind{
		Value:  "main",
		Name:   msg("Main site"),
		About:  msg("A head office or data centre with a locked room and reliable power. The other sites rely on it: its servers vote, keep copies of their faxes, and make backups."),
		Button: msg("Make it a main site"),
	}
	branchSite = siteKind{
		Value: "branch",
		Name:  msg("Branch#site"),
		About: msg("A small office whose server may be switched off or stolen. " +
			"It sends and receives as usual, but has no standing vote, makes no backups, " +
			"and keeps other sites' faxes only if no main site can."),
		Button: msg("Make it a branch"),
	}
)

func kindOf(site sitestate.Site) siteKind {
	if site.Branch {
		return branchSite
	}
	return mainSite
}

// siteAddress returns the URL of a site's page. The servers without a site have none.
func siteAddress(name string) string {
	if name == "" {
		return ""
	}
	return sitePath + url.PathEscape(name)
}

// serveSite serves the page of one site.
func (r *request) serveSite() error {
	sites, err := r.visit.Sites(r.Context())
	site, found := sites.Find(r.PathValue("name"))
	if !found {
		return cmp.Or(err, fax.Errorf(fax.NotFound, "there is no site %q", site.Name))
	}
	name := site.Name
	p := panel{
		Path:     siteAddress(name),
		Title:    name,
		parent:   sitesPath,
		about:    aboutSites,
		sections: func(r *panelRequest) ([]section, error) { return r.siteDetails(name) },
		actions: map[string]panelAction{
			"drain":          drainAction,
			"resume":         resumeAction,
			mainSite.Value:   {func(r *panelRequest) error { return r.setBranch(name, false) }, msg("Saved.")},
			branchSite.Value: {func(r *panelRequest) error { return r.setBranch(name, true) }, msg("Saved.")},
		},
	}
	return p.admit(p.serve)(r)
}

func (r *panelRequest) siteDetails(name string) (sections []section, err error) {
	sites, err := r.visit.SurveySites(r.Context())
	i := slices.IndexFunc(sites, func(s sitestate.Site) bool { return s.Name == name })
	if i < 0 {
		return nil, err
	}
	site, other := sites[i], branchSite
	if site.Branch {
		other = mainSite
	}
	if len(site.Servers) > 0 {
		sections = append(r.serverTables(site), section{Live: true, Notes: r.outageNotes(site)})
		sections[0].Title = msg("Servers and lines")
	}
	kind := section{Title: kindOf(site).Name, Hint: kindOf(site).About, Form: &panelForm{Action: other.Value, Button: other.Button}}
	return append(sections, kind), nil
}

// setBranch makes a site a branch or a main site.
func (r *request) setBranch(site string, branch bool) error {
	_, err := r.visit.ChangeSettings(r.Context(), []fax.SettingEdit{{Name: fax.BranchSetting, Site: site, Value: "1", Reset: !branch}})
	return err
}
