package demo

import (
	_ "embed"
	"html/template"
	"slices"
	"strings"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

//go:embed panel.html
var panelSource string

var panelTemplate = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("panel").Funcs(template.FuncMap{"password": passwordOf}).Parse(panelSource))
})

// switches holds the faults that the visitor has caused at a site.
type switches struct {
	Cut, Off bool
	Changing bool  // the server is starting or stopping
	Err      error // of the last start or stop
}

// siteControls is a row of the panel.
type siteControls struct {
	switches
	Site, Server string
	URL          string // "" unless the server runs
	Here         bool
}

// Panel implements web.Demo.
func (s *env) Panel(server string) (template.HTML, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var sites []siteControls
	for _, site := range slices.Backward(s.sites) { // by name, as in the picture
		row := siteControls{switches: site.switches, Site: site.title, Server: site.name, Here: site.name == server}
		if !site.Off && !site.Changing {
			row.URL = site.url()
		}
		sites = append(sites, row)
	}
	var out strings.Builder
	err := panelTemplate().Execute(&out, map[string]any{
		"Sites":      sites,
		"Tally":      s.tally,
		"HeadOffice": sites[2],
		"Branch":     sites[0],
		"Partner":    hospice.name,
		"Number":     hospice.number,
	})
	return template.HTML(out.String()), err
}

// SignInHint implements web.Demo.
func (*env) SignInHint() (template.HTML, error) {
	var out strings.Builder
	err := panelTemplate().ExecuteTemplate(&out, "accounts", nil)
	return template.HTML(out.String()), err
}

// Control implements web.Demo. A server starts or stops in the background, because it may be the caller's.
func (s *env) Control(action, server string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.site(server)
	if x == nil || s.ctx.Err() != nil {
		return fax.Errorf(fax.NotFound, "The demo has no such server.")
	}
	switch action {
	case "cut", "reconnect":
		x.Cut = action == "cut"
	case "off", "on":
		off := action == "off"
		switch {
		case x.Off == off:
			return nil
		case x.Changing:
			return fax.Errorf(fax.Conflict, "The server is still starting or stopping.")
		case off && !slices.ContainsFunc(s.sites, func(other *site) bool { return other != x && !other.Off && !other.Changing }):
			return fax.Errorf(fax.Conflict, "The last server stays on, because it serves these controls.")
		}
		x.Off, x.Changing = off, true
		defer s.work.Go(func() { s.switchPower(x, off) }) // after the uplink has changed
	default:
		return fax.Errorf(fax.NotFound, "Unknown action.")
	}
	x.uplink.set(!x.Cut && !x.Off)
	return nil
}

// switchPower starts or stops a server. It loses its link and its telephone lines before it stops, so
// it can neither finish a call nor hand anything over.
func (s *env) switchPower(x *site, off bool) {
	var err error
	if off {
		for _, socket := range x.sockets {
			socket.Close()
		}
		err = x.stop()
	} else {
		err = s.open(s.ctx, x)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	x.Off, x.Changing, x.Err = off || err != nil, false, err
}
