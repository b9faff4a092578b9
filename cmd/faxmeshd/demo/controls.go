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
	return template.Must(template.New("panel").Funcs(template.FuncMap{"password": passwordOf, "cast": cast}).Parse(panelSource))
})

type castMember struct{ Account, Role string }

// cast returns the people as whom a visitor can sign in with one click.
func cast() []castMember {
	return []castMember{{"records", "Clerk"}, {"doctor", "Doctor"}, {"evening", "Next shift"}, {admin, "Admin"}}
}

// switches holds the faults that the visitor has caused at a site.
type switches struct {
	Cut, Off bool
	Changing bool  // the server is starting or stopping
	Err      error // of the last start or stop
	stopped  bool  // the value of Off that was last applied
}

// siteControls is a row of the panel.
type siteControls struct {
	switches
	output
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
		row := siteControls{switches: site.switches, output: site.output, Site: site.title, Server: site.name, Here: site.name == server}
		if !site.Off && !site.Changing {
			row.URL = site.url()
		}
		sites = append(sites, row)
	}
	return render("panel", map[string]any{
		"Sites":      sites,
		"CutHere":    slices.ContainsFunc(sites, func(c siteControls) bool { return c.Here && c.Cut }),
		"Tally":      s.tally,
		"HeadOffice": sites[2],
		"Branch":     sites[0],
		"Records":    s.records.url,
		"Partner":    hospice.name,
		"Number":     hospice.number,
	})
}

// SignInHint implements web.Demo.
func (s *env) SignInHint() (template.HTML, error) { return render("accounts", nil) }

// Guide returns an account's step in the story of the referral, and the buttons that switch to another person.
func (s *env) Guide(account string) (template.HTML, error) {
	filed := slices.ContainsFunc(s.records.list(), func(p fax.FiledPaper) bool { return p.Fields[patientNumber] == referredPatient })
	return render("guide", map[string]any{"Account": account, "Records": s.records.url, "Filed": filed})
}

// connectedURL returns the address of a server that runs and is not cut off, or "".
func (s *env) connectedURL() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, site := range s.sites {
		if !site.Cut && !site.Off && !site.Changing {
			return site.url()
		}
	}
	return ""
}

func render(name string, data any) (template.HTML, error) {
	var out strings.Builder
	err := panelTemplate().ExecuteTemplate(&out, name, data)
	return template.HTML(out.String()), err
}

// Control implements web.Demo. A server starts or stops in the background, because it may be the caller's.
func (s *env) Control(action, server string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.site(server)
	if x == nil {
		return fax.Errorf(fax.NotFound, "The demo has no such server.")
	}
	switch action {
	case "cut", "reconnect":
		if !x.Cut {
			x.sentBeforeCut = x.Sent
		}
		x.Cut = action == "cut"
	case "off", "on":
		serves := func(other *site) bool { return other != x && !other.Off && !other.Changing }
		if action == "off" && !slices.ContainsFunc(s.sites, serves) {
			return fax.Errorf(fax.Conflict, "The last server stays on, because it serves these controls.")
		}
		x.Off = action == "off"
	default:
		return fax.Errorf(fax.NotFound, "Unknown action.")
	}
	s.applyLocked(x)
	return nil
}

// applyLocked makes a site follow its switches. A start or stop in progress ends first.
func (s *env) applyLocked(x *site) {
	off := x.Off
	change := off != x.stopped && !x.Changing && s.ctx.Err() == nil
	if change {
		x.stopped, x.Changing = off, true
	}
	x.uplink.set(!x.Cut && !x.stopped)
	if !change {
		return
	}
	s.work.Go(func() {
		err := s.switchPower(x, off)
		s.mu.Lock()
		defer s.mu.Unlock()
		x.Changing, x.Err = false, err
		if err != nil {
			x.Off, x.stopped = true, true
		}
		s.applyLocked(x)
	})
}

// switchPower starts or stops a server. It loses its link and its telephone lines before it stops, so
// it can neither finish a call nor hand anything over.
func (s *env) switchPower(x *site, off bool) error {
	if !off {
		return s.open(s.ctx, x)
	}
	for _, socket := range x.sockets {
		socket.Close()
	}
	return x.stop()
}
