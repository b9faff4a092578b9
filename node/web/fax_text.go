package web

import (
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

type textPage struct {
	Fax *faxView
	fax.FaxText
}

// faxText shows the recognized text and bar codes of a fax, for copying.
func (r *request) faxText() error {
	f, err := r.loadFax(r.PathValue("id"))
	if err != nil {
		return err
	}
	state, reading, err := r.visit.OpenReading(r.Context(), f.ID)
	if err != nil {
		return err
	}
	page := textPage{Fax: f}
	if reading != nil {
		page.FaxText = reading.Text()
	}
	page.State = state
	return r.render(http.StatusOK, "text", r.T("Text and bar codes"), "", page)
}
