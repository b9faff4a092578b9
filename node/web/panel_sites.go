package web

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/sitestate"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

const sitesPath = "/admin/nodes"

var (
	aboutSites   = msg("The effects of an outage assume that the running servers still reach their PBX or carrier. Drained lines start and answer no calls until you resume them.")
	drainAction  = panelAction{func(r *panelRequest) error { return r.drain(false) }, msg("Draining. Calls in progress continue until the time limit.")}
	resumeAction = panelAction{func(r *panelRequest) error { return r.drain(true) }, msg("The lines are back in service.")}
)

var sitesPanel = panel{
	Path: sitesPath, Title: msg("Sites"),
	about:    aboutSites,
	sections: (*panelRequest).siteSections,
	actions: map[string]panelAction{
		"drain":  drainAction,
		"resume": resumeAction,
		"rename": {func(r *panelRequest) error {
			return r.visit.RenameSite(r.Context(), r.field("site"), r.field("name"))
		}, msg("Saved.")},
		"remove-site": {func(r *panelRequest) error { return r.visit.RemoveSite(r.Context(), r.field("site")) }, msg("Removed.")},
		"remove": {func(r *panelRequest) error {
			if r.field("node") == "" {
				return fax.Errorf(fax.Invalid, "Choose a server.")
			}
			if err := r.visit.RemoveNode(r.Context(), r.field("node"), r.PostForm.Has("force")); err != nil {
				return err
			}
			r.next = r.removalPanel()
			return nil
		}, ""},
	},
}

func (r *panelRequest) drain(resume bool) error {
	minutes, err := r.number("minutes")
	if err != nil {
		return err
	}
	return r.visit.Drain(r.Context(), fax.Drain{Node: r.field("node"), Lines: splitList(r.field("lines")), Resume: resume, Seconds: 60 * minutes})
}

// roleLabels holds the display names of the values of fax.NodeStatus.Role.
var roleLabels = map[string]string{"leader": msg("leader#role"), "voter": msg("voter#role"), "stand-by": msg("stand-by#role"), "follower": msg("follower#role")}

var unseenLines = msg("A server that does not respond may still be faxing. Its lines are not visible here.")

func (r *panelRequest) siteSections() (sections []section, err error) {
	sites, err := r.visit.SurveySites(r.Context())
	r.picture = r.drawNetwork(sites, r.URL.Query().Get("site"))
	if err == nil && r.cfg.Demo != nil {
		r.picture.Demo, err = r.cfg.Demo.Panel(r.cfg.Node)
	}
	vacant := section{Title: msg("Sites without a server"), Hint: msg("A server that joins such a site takes over its trunk and location."), Columns: []string{msg("Site")}}
	var names, removable []option
	for _, site := range sites {
		name := cmp.Or(site.Name, r.T("Servers without a site"))
		names = append(names, option{site.Name, name})
		if len(site.Servers) == 0 {
			vacant.Rows = append(vacant.Rows, tableRow{
				Cells:  []string{name},
				Note:   r.T(kindOf(site).Name),
				Link:   siteAddress(name),
				Remove: removalAddress(fax.ObjectSite, name),
			})
			continue
		}
		if site.Name == "" || !site.Branch && len(sites) <= maxDetailed {
			tables := r.serverTables(site)
			tables[0].Name, tables[0].Link = name, siteAddress(site.Name)
			sections = append(sections, tables...)
		}
		for _, s := range site.Servers {
			if s.Node.Name != r.cfg.Node {
				removable = append(removable, option{s.Node.Name, s.Node.Name + " · " + serverRowOf(s.NodeStatus, r.Locale).State.Text})
			}
		}
	}
	if len(vacant.Rows) > 0 {
		sections = append(sections, vacant)
	}
	sections = append(sections, section{Title: msg("Rename a site"), Hint: msg("The site keeps its servers, settings, trunks and rules. Files and scripts may keep its former name."),
		Form: &panelForm{Action: "rename", Button: msg("Rename"), Inputs: []input{
			{Name: "site", Label: msg("Site"), Type: "select", Options: names},
			{Name: "name", Label: msg("New name"), Required: true},
		}}})
	if len(removable) > 0 {
		sections = append(sections, section{
			Title: msg("Remove a server"),
			Hint: msg("Remove only a server that will not return. This cannot be undone. " +
				"To retire a running server, run faxmeshd leave on it."),
			Form: &panelForm{Action: "remove", Button: msg("Remove"), Inputs: []input{
				{Name: "node", Label: msg("Server"), Type: "select", Options: append([]option{{"", r.T("Choose a server.")}}, removable...)},
				{Name: "force", Label: msg("Even if it is running, or has the only copy of a document (--force)"), Type: "checkbox"},
			}},
		})
	}
	return sections, err
}

// serverTables returns the tables of a site's servers and of their lines.
func (r *panelRequest) serverTables(site sitestate.Site) []section {
	servers := section{Live: true, Columns: []string{msg("Server"), msg("Status"), msg("Version"), msg("Link#network"), msg("Storage"), msg("Copies owed")}}
	lines := section{Live: true, Columns: []string{msg("Line"), msg("Number"), msg("Status")}, Empty: msg("No telephone line")}
	for _, s := range site.Servers {
		servers.Rows = append(servers.Rows, r.siteServerRow(s))
		if !s.Alive {
			lines.Empty = unseenLines
		}
		shown := serverRowOf(s.NodeStatus, r.Locale)
		for i, l := range s.Lines {
			lines.Rows = append(lines.Rows, tableRow{
				Cells:  []string{l.Node + "/" + l.Name, r.Phone(l.Number), shown.Lines[i].State.Text},
				Button: drainButton(l.Node, l.Name, l.Drained()),
			})
		}
	}
	return []section{servers, lines}
}

func (r *panelRequest) siteServerRow(s sitestate.Server) tableRow {
	var link, owed string
	if s.Alive && s.Rate > 0 {
		link = r.T("%d ms, about %d Mbit/s", max(1, s.RoundTrip.Milliseconds()), max(1, (s.Rate*8+500_000)/1_000_000))
	}
	if s.Alive && len(s.Failing) > 0 {
		link = r.T("Unreliable link") + ": " + strings.Join(s.Failing, ", ")
	}
	if s.Responded {
		owed = strconv.Itoa(s.Owed)
	}
	shown := serverRowOf(s.NodeStatus, r.Locale)
	if s.Detached && s.Alone == 0 {
		shown.State.Text = r.T("Running, but cut off from the cluster")
	}
	row := tableRow{
		Cells: []string{s.Node.Name, shown.State.Text, s.ShortVersion(), link, shown.Disk, owed},
		Note:  r.T(cmp.Or(roleLabels[s.Role], s.Role)) + " · " + s.Node.PeerAddr,
	}
	if len(s.Lines) > 1 {
		row.Button = drainButton(s.Node.Name, "", slices.ContainsFunc(s.Lines, func(l fax.LineState) bool { return l.Drained() }))
	}
	return row
}

// drainButton returns the button that drains or resumes a line, or all lines of the node if line is "".
func drainButton(node, line string, drained bool) *button {
	values := url.Values{"node": {node}, "lines": {line}}
	if drained {
		return &button{Label: msg("Resume#line"), Action: "resume", Values: values}
	}
	return &button{Label: msg("Drain"), Action: "drain", Values: values}
}

// outageNotes describes the effects of losing a site, and of losing the connection to it.
func (r *panelRequest) outageNotes(site sitestate.Site) []sectionNote {
	o, ifLost := site.Outage, r.T("If this site is lost")
	if !slices.ContainsFunc(site.Servers, func(s sitestate.Server) bool { return s.Alive }) {
		return []sectionNote{{r.T("Cut off or down"), []string{r.T(unseenLines)}}}
	} else if o.Total {
		return []sectionNote{{ifLost, []string{r.T("Everything stops: no other site has a server online.")}}}
	}
	var lost []string
	for _, number := range o.Numbers {
		lost = append(lost, r.T("Calls to %s are not answered.", r.Phone(number)))
	}
	if o.Documents > 0 {
		lost = append(lost, r.T("%d document may have no copy elsewhere.|%d documents may have no copy elsewhere.", o.Documents))
	}
	var refused []string
	for _, clause := range o.Refusals {
		action := strings.TrimSuffix(r.Phrase(clause), r.T("needs a quorum#ending")) // the heading says so
		refused = append(refused, locale.Capitalize(strings.TrimSpace(action)))
	}
	return []sectionNote{
		{ifLost, append(r.sideEffects(o.Others), lost...)},
		{r.T("If it is cut off: at this site"), r.sideEffects(o.Inside)},
		{r.T("If it is cut off: at the other sites"), r.sideEffects(o.Others)},
		{r.T("What stops without a quorum"), refused},
	}
}

func (r *panelRequest) sideEffects(s sitestate.Side) (effects []string) {
	if len(s.CannotSend) > 0 {
		effects = append(effects, r.T("Faxes from %s wait, because no line is available.", strings.Join(s.CannotSend, ", ")))
	} else {
		effects = append(effects, r.T("New faxes are sent."))
	}
	for _, rule := range s.Rules {
		effects = append(effects, r.T("Faxes that match the dial plan rule %s wait.", rule))
	}
	if s.NoQuorum {
		effects = append(effects, r.T("There is no quorum: earlier faxes wait, and everything listed below stops."))
	}
	if s.NoMail {
		effects = append(effects, r.T("No mail is sent."))
	}
	return effects
}
