package web

import (
	"html/template"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/sitestate"
)

// Demo adds the controls of faxmeshd demo to the page Sites. No setting enables it.
type Demo interface {
	// Panel returns the markup beside the picture of the network, for a page of the named server.
	Panel(server string) (template.HTML, error)
	// SignInHint returns the markup below the sign-in form.
	SignInHint() (template.HTML, error)
	// Control handles the fields of a form that the panel has posted to /admin/demo.
	Control(action, server string) error
}

// guidedDemo holds the optional methods of a Demo.
type guidedDemo interface {
	// Guide returns the markup above an account's pages.
	Guide(account string) (template.HTML, error)
	// Inspect returns a server's status as that server reports it. If its site is cut off, cutOff describes its work since.
	Inspect(server string) (status fax.NodeStatus, cutOff string)
}

// Guide returns the demo's instructions for the user, if any.
func (s pageData) Guide() (template.HTML, error) {
	if demo, ok := s.Demo.(guidedDemo); ok {
		return demo.Guide(s.Me.Account)
	}
	return "", nil
}

// revealServer returns the overview's row of a server. In the demo, that of a cut-off server shows its work.
func (r *request) revealServer(row serverRow) serverRow {
	demo, ok := r.cfg.Demo.(guidedDemo)
	if !ok {
		return row
	}
	status, cutOff := demo.Inspect(row.Name)
	if status.Alive && cutOff != "" {
		row.Lines, row.Away = serverRowOf(status, r.Locale).Lines, false
		row.State = warnBadge(r.T("Cut off") + " " + cutOff)
	}
	return row
}

// revealSite redraws a site of the demo, which has one server, with facts that no other server can observe.
func (r *panelRequest) revealSite(d *siteDrawing, demo guidedDemo) {
	status, cutOff := demo.Inspect(d.Servers[0].Name)
	if status.Node.Name == "" { // the visitor has added this server
		return
	}
	d.Servers[0] = r.drawServer(sitestate.Server{NodeStatus: status}, d.Servers[0].Y)
	switch {
	case !status.Alive:
		d.Link, d.Detail = linkBadges[sitestate.Silent], ""
	case cutOff != "" || status.Alone != 0:
		d.Link, d.Detail = linkBadges[sitestate.CutOff], cutOff
		d.Link.Colour, d.Out, d.In = "warn", false, false
	case d.Link.Colour != "good":
		d.Link, d.Detail = linkBadges[sitestate.Connected], ""
	}
}

func (r *panelRequest) controlDemo() error {
	if r.cfg.Demo == nil {
		return fax.Errorf(fax.NotFound, "Unknown action.")
	}
	if err := r.cfg.Demo.Control(r.FormValue("do"), r.FormValue("server")); err != nil {
		return err
	}
	r.w.WriteHeader(http.StatusNoContent) // the page stays, even if its server stops
	return nil
}
