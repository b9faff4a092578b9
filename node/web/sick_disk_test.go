package web

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestSickDiskIsShown(t *testing.T) {
	english := localeOf(httptest.NewRequest(http.MethodGet, "/", nil), nil)
	for room, want := range map[string]string{
		"scarce": "Online, Free",
		"full":   "Disk full or not responding, Free",
		"none":   "Disk full or not responding, Out of service",
	} {
		row := serverRowOf(fax.NodeStatus{Alive: true, Room: room, Lines: []fax.LineState{{State: "free"}}}, english)
		if got := row.State.Text + ", " + row.Lines[0].State.Text; got != want {
			t.Errorf("%s: %q, want %q", room, got, want)
		}
	}
}

// static/roam.js moves a page at this status.
func TestProbeOfSickDisk(t *testing.T) {
	for sick, want := range map[bool]int{true: 507, false: 204} {
		s, w := Server{cfg: Config{Sheds: func() bool { return sick }}}, httptest.NewRecorder()
		s.serveProbe(w, httptest.NewRequest(http.MethodGet, probePath, nil))
		if w.Code != want {
			t.Errorf("sick disk %t: status %d, want %d", sick, w.Code, want)
		}
	}
}

func TestOverviewCountsSickDisk(t *testing.T) {
	r := request{Locale: localeOf(httptest.NewRequest(http.MethodGet, "/", nil), nil)}
	nodes := []fax.NodeStatus{{Alive: true, Room: "none", Lines: []fax.LineState{{State: "free"}}}}
	if got := r.sitesTile(nodes).State.Text + ", " + r.linesTile(nodes).State.Text; got != "Disk fault, 1 out of service" {
		t.Error(got)
	}
}
