package web

import (
	"html/template"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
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
