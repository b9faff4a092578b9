package web

import (
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// previewLink shows the page that asks to confirm linking a local account to an external login.
func (r *request) previewLink() error {
	q := r.URL.Query()
	link, err := r.visit.PreviewLink(r.Context(), q.Get("name"), q.Get("login"))
	if kind := fax.KindOf(err); kind == fax.NotFound || kind == fax.Conflict {
		return r.renderPerson(httpStatus(err), q.Get("name"), form{Wrong: r.ErrorText(err)})
	} else if err != nil {
		return err
	}
	return r.render(http.StatusOK, "person-link", link.Account, "/admin/people", link)
}

func (r *request) link(name string) error {
	return r.visit.LinkAccount(r.Context(), fax.AccountLink{Account: name, Person: fax.External{Login: r.field("login"), ID: r.field("id")}, Replaces: r.field("replaces")})
}

func (r *request) unlink(name string) error {
	return r.visit.UnlinkAccount(r.Context(), name)
}
