package web

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/sitestate"
)

// siteLine shows a site by its name and its worst state.
type siteLine struct {
	link
	State badge
}

// siteFault is a fault with the sites that have it.
type siteFault struct {
	State badge
	Sites []link
}

// severity is 2 for a failure, 1 for a warning, and otherwise 0.
func (b badge) severity() int { return slices.Index([]string{"warn", "bad"}, b.Colour) + 1 }

func worseFirst(a, b badge) int { return cmp.Compare(b.severity(), a.severity()) }

// siteLine summarizes a drawing. A fault of the link explains those of the servers and lines.
func (r *panelRequest) siteLine(d siteDrawing) siteLine {
	line := siteLine{link{d.Name, d.Address}, d.Link}
	line.State.Text = r.T(d.Link.Text)
	if d.Link.Colour != "good" {
		line.State.Text = strings.TrimSpace(line.State.Text + " " + d.Detail)
		return line
	}
	states := []badge{goodBadge(line.State.Text)}
	for _, s := range d.Servers {
		states = append(states, s.State)
		if slices.ContainsFunc(s.Lines, func(l lineDrawing) bool { return l.Class == "dead" }) {
			states = append(states, badBadge(r.T("Line down")))
		}
	}
	line.State = slices.MinFunc(states, worseFirst)
	return line
}

// addFault notes the fault of a site, if it has one.
func (p *networkPicture) addFault(site siteLine) {
	if i := slices.IndexFunc(p.Faults, func(f siteFault) bool { return f.State == site.State }); i >= 0 {
		p.Faults[i].Sites = append(p.Faults[i].Sites, site.link)
	} else if site.State.severity() > 0 {
		p.Faults = append(p.Faults, siteFault{site.State, []link{site.link}})
	}
}

// siteNotices returns the warnings and notes that concern the whole cluster.
func (r *panelRequest) siteNotices(sites []sitestate.Site) (notices []badge) {
	if len(sites) == 0 {
		return nil
	}
	var servers []sitestate.Server
	for _, site := range sites {
		servers = append(servers, site.Servers...)
	}
	for _, warning := range sites[0].ClusterWarnings {
		notices = append(notices, warnBadge(r.Sentence(warning)))
	}
	if names := sitestate.Outdated(servers); names != nil {
		notices = append(notices, warnBadge(r.T("Not yet upgraded (%d of %d servers): %s", len(names), len(servers), strings.Join(names, ", "))))
	}
	for _, site := range sites {
		if slices.ContainsFunc(site.Servers, func(s sitestate.Server) bool { return s.Collects }) {
			notices = append(notices, badge{Sign: "file", Text: r.T("The branch %s keeps a copy of the main site's faxes, because there is no second main site.", site.Name)})
		}
	}
	return notices
}

// quorumBanner explains why this server has no quorum although it reaches most others, or returns "".
func (r *request) quorumBanner() string {
	var nodes []fax.NodeStatus
	if r.visit.CutOff() {
		nodes, _ = r.visit.Cluster(r.Context()) // after an error, the banner has its general text
	}
	switch voters, onlyVotersLack := sitestate.MissingVoters(nodes); {
	case !onlyVotersLack:
		return ""
	case voters == nil:
		return r.T("This server reaches most others, but has no quorum.")
	default:
		return r.T("There is no quorum, because these voting servers are missing: %s.", strings.Join(voters, ", "))
	}
}
