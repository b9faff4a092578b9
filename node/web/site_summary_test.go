package web

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/report"
	"github.com/faxmesh/faxmesh/node/internal/sitestate"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// chainOf returns healthy sites S0, S1 and so on, each with one server. All but the first mainSites are branches.
func chainOf(count, mainSites int) (sites []sitestate.Site) {
	for i := range count {
		status := fax.NodeStatus{Node: fax.Node{Name: fmt.Sprint("fax", i), Knows: 2}, Alive: true, Branch: i >= mainSites}
		sites = append(sites, sitestate.Site{Name: fmt.Sprint("S", i), Branch: status.Branch, Servers: []sitestate.Server{{NodeStatus: status}}})
	}
	return sites
}

func TestSiteSummary(t *testing.T) {
	sites := chainOf(7, 1)
	sites[1].Link.State = sitestate.Slow
	sites[2].Link.State, sites[4].Link.State = sitestate.Silent, sitestate.Silent
	sites[2].Servers[0].Node.Knows = 1
	sites[3].Servers[0].Lines = []fax.LineState{{State: "down"}}
	sites[0].ClusterWarnings = report.Report{Members: []report.Member{{}, {Name: "fax5", Branch: true, Role: members.Leader}}}.BranchWarnings()
	sites[6].Servers[0].Collects = true
	summary := func(language string) (lines []string) {
		r := &panelRequest{request: &request{Server: &Server{}, Locale: catalog().Locale(locale.Match(language), time.Now())}}
		p := r.drawNetwork(sites, "")
		equal(t, []int{len(p.Sites), len(p.Main), len(p.Branches)}, []int{1, 0, 6})
		for _, f := range p.Faults {
			for _, site := range f.Sites {
				f.State.Text += " " + site.Name
			}
			lines = append(lines, f.State.Text)
		}
		for _, n := range p.Notices {
			lines = append(lines, n.Text)
		}
		return lines
	}
	equal(t, summary("en"), []string{
		"Cut off or down S2 S4",
		"Line down S3",
		"Slow S1",
		"There is only one main server: if it fails, the cluster loses its quorum; with three main servers any one may fail.",
		"Server fax5 is at a branch, and holds a vote until a main server can take it.",
		"Not yet upgraded (1 of 7 servers): fax2",
		"The branch S6 keeps a copy of the main site's faxes, because there is no second main site.",
	})
	if text := strings.Join(summary("ja"), "\n"); strings.Contains(text, "main") {
		t.Errorf("not translated:\n%s", text)
	}
}

func TestBannerNamesMissingVoters(t *testing.T) {
	b, o := open(t)
	b.signIn()
	o.cut = true
	o.nodes = []fax.NodeStatus{{Alone: 1, Alive: true}, {Alive: true}, {Alive: true}, {Node: fax.Node{Name: "office"}, Voter: true}}
	page := b.get("/received").Body.String()
	if !strings.Contains(page, "voting servers are missing: office.") || strings.Contains(page, "disconnected") {
		t.Error(page)
	}
}

func TestArrangeTrunks(t *testing.T) {
	for _, tc := range []struct {
		count, mainSites, faults int
		want                     string // the trunks in order; those in brackets are folded
	}{
		{4, 2, 0, "1 0 (3) 2"},
		{5, 1, 1, "4 0 (3) 2 (1)"},
		{7, 7, 0, "(6) (5) (4) (3) 2 (1) (0)"},
		{10, 1, 7, "(9) (8) (7) (6) (5) (4) (3) 0 2 (1)"},
	} {
		var cards []trunkCard
		var nodes []fax.NodeStatus
		for i, site := range chainOf(tc.count, tc.mainSites) {
			c := trunkCard{Trunk: trunkstate.Trunk{Name: fmt.Sprint(i), Servers: []trunkstate.Server{{Node: site.Servers[0].Node.Name}}}}
			if i >= tc.count-tc.faults {
				c.Summary = badBadge("down")
			}
			cards, nodes = append([]trunkCard{c}, cards...), append(nodes, site.Servers[0].NodeStatus)
		}
		var got []string
		for _, c := range arrangeTrunks(cards, nodes, func(c trunkCard) bool { return c.Name == "2" }) {
			if c.Folded {
				c.Name = "(" + c.Name + ")"
			}
			got = append(got, c.Name)
		}
		equal(t, strings.Join(got, " "), tc.want)
	}
}

func TestAddASiteAsksForItsKind(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.MayAdminister)
	c.setUp(c.admin.RenameSite(t.Context(), "", "Office"))
	for _, step := range []struct{ form, want, branch string }{
		{"site=Ashby", "Choose whether", ""},
		{"uses=1", "faxmeshd join --token", ""},
		{"kind=branch", "Enter the name", ""},
		{"site=Office&kind=branch", "Office already has a server", ""},
		{"site=Office", "--site Office", ""},
		{"site=Ashby&kind=branch", "--site Ashby", "Ashby"},
		{"site=Ashby", "--site Ashby", "Ashby"},
		{"site=Ashby&kind=main", "--site Ashby", ""},
		{"site=Bexley&kind=branch", "--site Bexley", "Bexley"},
	} {
		if page := b.post("/admin/join/token", fields(step.form)).Body.String(); !strings.Contains(page, step.want) {
			t.Errorf("%s: %q is missing:\n%s", step.form, step.want, page)
		}
		branch := ""
		for _, s := range must(c.admin.Sites(t.Context()))(t) {
			if s.Branch {
				branch += s.Name
			}
		}
		equal(t, branch, step.branch)
	}
	b.submit("/admin/nodes/remove-site", "site=Bexley")
	equal(t, b.post("/admin/site/Bexley/branch", nil).Code, http.StatusNotFound)
	equal(t, len(must(c.admin.Sites(t.Context()))(t)), 1)
}
