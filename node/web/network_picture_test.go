package web

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/sitestate"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// sampleSites returns sites of all states. The first has two servers, one of them with a busy trunk.
func sampleSites(count int) (sites []sitestate.Site) {
	for i := range count {
		link := sitestate.Link{State: sitestate.LinkState(i % 10 % 7), RoundTrip: 12 * time.Millisecond}
		server := sitestate.Server{NodeStatus: fax.NodeStatus{Node: fax.Node{Name: fmt.Sprint("fax", i)}, Alive: true, Leader: i == 0}}
		for range i % 5 {
			server.Lines = append(server.Lines, fax.LineState{State: "free"})
		}
		sites = append(sites, sitestate.Site{Name: fmt.Sprintf("A&E <%d>", i), Link: link, Servers: []sitestate.Server{server}})
	}
	sites[0].Outage.Refusals = []string{"filing a fax needs a quorum"}
	trunk := fax.LineState{State: "free", Channels: &fax.ChannelCounts{Total: 4, Out: 1}}
	second := fax.NodeStatus{Node: fax.Node{Name: "second"}, Alive: true, Lines: []fax.LineState{trunk}}
	sites[0].Servers = append(sites[0].Servers, sitestate.Server{NodeStatus: second})
	return append(sites, sitestate.Site{Name: "without a server"})
}

func TestNetworkPicture(t *testing.T) {
	r := &panelRequest{request: &request{Server: &Server{}, Locale: catalog().Locale(locale.Match("en"), time.Now())}}
	for count, wants := range map[int]map[string]int{
		1: {`<svg class="site`: 1, "wire": 0, "<mark>": 1, "passing out": 1, "If this site is lost": 1},
		6: {`<svg class="site`: 6, "wire": 6, "site bad": 3, "state warn": 2, "If this site is lost": 1,
			"Filing a fax<": 1, "A&E": 0, "?site=A%26E": 5},
		30: {`<svg class="site`: 0, "Main sites": 1, `<li class="state`: 5, "<li><a": 30, "A&E": 0},
	} {
		var out strings.Builder
		err := pageTemplates(r.Locale)["panel"].ExecuteTemplate(&out, "network", r.drawNetwork(sampleSites(count), "A&E <0>"))
		if err != nil {
			t.Fatal(err)
		}
		for text, want := range wants {
			got := strings.Count(out.String(), text)
			if got != want {
				t.Errorf("%d sites: %q occurs %d times, want %d", count, text, got, want)
			}
		}
	}
}

func TestControlsExistOnlyInTheDemo(t *testing.T) {
	q := httptest.NewRequest("POST", "/admin/demo?do=off&server=north", nil)
	r := &panelRequest{request: &request{Server: &Server{}, Request: q}}
	if err := r.controlDemo(); fax.KindOf(err) != fax.NotFound {
		t.Errorf("got %v, want NotFound", err)
	}
}

// The forecast removes this ending, so each translation must have it.
func TestRefusalsShareTheirEnding(t *testing.T) {
	for _, language := range []string{"en", "de", "fr", "es", "ja"} {
		l := catalog().Locale(locale.Match(language), time.Now())
		for _, clause := range ledger.IslandRefusals(false) {
			if !strings.HasSuffix(l.Phrase(clause), l.T("needs a quorum#ending")) {
				t.Errorf("%s: %q has another ending", language, l.Phrase(clause))
			}
		}
	}
}
