package web

import (
	"cmp"
	"html/template"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/internal/sitestate"
)

// Dimensions of a site's drawing, in pixels. Each site is an SVG element of its own, which hangs from
// a line that stands for the network. The browser wraps them into rows, so text never shrinks.
const (
	linkHeight   = 72
	titleHeight  = 40
	titleLine    = 22 // added for a name of more than titleBytes, which may wrap
	titleBytes   = 18
	serverHeight = 54 // without its lines
	lineWidth    = 58
	lineHeight   = 34
	linesPerRow  = 3
)

// maxDetailed is the most sites or trunks that a page shows in detail. More are listed, one on each line.
const maxDetailed = 6

// networkPicture is the data of the template "network".
type networkPicture struct {
	Faults   []siteFault
	Notices  []badge
	Sites    []siteDrawing
	Main     []siteLine // if there are too many to draw
	Branches []siteLine
	Linked   bool // there are several sites
	Demo     template.HTML
}

type siteDrawing struct {
	Name        string
	Address     string // of the site's page; "" for the servers without a site
	Link        badge
	Detail      string // of the link
	Out, In     bool   // see sitestate.Link
	Top, Height int    // of the site's box
	Servers     []serverDrawing
	Effects     []sectionNote // of an outage, if the user has chosen the site
}

type serverDrawing struct {
	Y      int
	Name   string
	Leader bool
	State  badge
	Lines  []lineDrawing
}

type lineDrawing struct {
	X, Y int
	lineRow
}

var linkBadges = map[sitestate.LinkState]badge{
	sitestate.Connected:  {Colour: "good", Text: msg("Connected#link")},
	sitestate.Slow:       {Colour: "warn", Sign: "clock", Text: msg("Slow#link")},
	sitestate.Unreliable: {Colour: "warn", Sign: "alarm", Text: msg("Unreliable link")},
	sitestate.CutOff:     {Colour: "bad", Sign: "cut", Text: msg("Cut off")},
	sitestate.Isolated:   {Colour: "bad", Sign: "cut", Text: msg("Sees no other site")},
	sitestate.Silent:     {Colour: "bad", Sign: "cut", Text: msg("Cut off or down")},
	sitestate.DiskFault:  {Colour: "bad", Sign: "alarm", Text: msg("Disk fault")},
	sitestate.Unknown:    {Colour: "unknown", Sign: "ask", Text: msg("Not visible here")},
}

// drawNetwork draws or lists the sites that have a server. chosen is the name of a site, or "".
func (r *panelRequest) drawNetwork(sites []sitestate.Site, chosen string) *networkPicture {
	sites = slices.DeleteFunc(slices.Clone(sites), func(s sitestate.Site) bool { return len(s.Servers) == 0 })
	mainSites := slices.DeleteFunc(slices.Clone(sites), func(s sitestate.Site) bool { return s.Branch })
	p := &networkPicture{Linked: len(sites) > 1, Notices: r.siteNotices(sites)}
	for _, site := range sites {
		d := r.drawSite(site, p.Linked)
		if d.Name == chosen {
			d.Effects = r.outageNotes(site)
		}
		line := r.siteLine(d)
		p.addFault(line)
		switch {
		case site.Branch:
			p.Branches = append(p.Branches, line)
		case len(mainSites) > maxDetailed && site.Name != "":
			p.Main = append(p.Main, line)
		default:
			p.Sites = append(p.Sites, d)
		}
	}
	slices.SortStableFunc(p.Faults, func(a, b siteFault) int { return worseFirst(a.State, b.State) })
	return p
}

func (r *panelRequest) drawSite(site sitestate.Site, linked bool) siteDrawing {
	d := siteDrawing{
		Name:    cmp.Or(site.Name, r.T("Servers without a site")),
		Address: siteAddress(site.Name),
		Link:    linkBadges[site.Link.State],
		Detail:  r.linkDetail(site.Link),
		Out:     site.Link.Out,
		In:      site.Link.In,
		Top:     2,
		Height:  titleHeight,
	}
	if linked {
		d.Top = linkHeight
	}
	if len(d.Name) > titleBytes {
		d.Height += titleLine
	}
	for _, s := range site.Servers {
		server := r.drawServer(s, d.Height)
		d.Servers = append(d.Servers, server)
		d.Height += serverHeight + lineHeight*(1+(len(server.Lines)-1)/linesPerRow)
	}
	if demo, ok := r.cfg.Demo.(guidedDemo); ok {
		r.revealSite(&d, demo)
	}
	return d
}

func (r *panelRequest) linkDetail(l sitestate.Link) string {
	switch {
	case len(l.Failing) > 0:
		return "↔ " + strings.Join(l.Failing, ", ")
	case l.RoundTrip > 0 && l.State == sitestate.Connected:
		return r.T("Round trip %d ms", max(1, l.RoundTrip.Milliseconds()))
	}
	return ""
}

func (r *panelRequest) drawServer(s sitestate.Server, y int) serverDrawing {
	row := serverRowOf(s.NodeStatus, r.Locale)
	d := serverDrawing{Y: y, Name: row.Name, Leader: s.Leader && s.Alive && !s.Apart(), State: row.State}
	for i, l := range row.Lines {
		d.Lines = append(d.Lines, lineDrawing{i % linesPerRow * lineWidth, serverHeight + i/linesPerRow*lineHeight, l})
		if l.Class == "busy" && (d.State.Colour == "good" || s.Apart()) {
			d.State = l.State
		}
	}
	if cannotStore(s.NodeStatus) {
		d.State = badBadge(r.T("Disk fault"))
	} else if s.Apart() && d.State.Colour != "work" {
		d.State = warnBadge(r.T("Working alone"))
	} else if s.Alive && !s.Apart() && len(s.Failing) > 0 {
		d.State = warnBadge(r.T("Unreliable link"))
	}
	return d
}
