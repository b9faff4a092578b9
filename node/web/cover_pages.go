package web

import (
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/node/cover"
)

const (
	coversPath   = "/admin/covers"
	maxCoverForm = 8 << 20 // generous, so that a logo above the limit gets its own message
)

// coversPage is the data of the page "Cover pages".
type coversPage struct {
	Pages       []fax.CoverPage
	Edited      fax.CoverPage // shown in the form; without a name, a new one
	Stored      bool          // Edited exists
	Loaded      string        // see mergeEdit
	Departments []departmentChoice
	Form        form
}

type departmentChoice struct {
	Name   string
	Chosen bool
}

var coverActions = map[string]formAction{
	"save":   {(*request).saveCover, msg("The cover page is saved.")},
	"remove": {func(r *request) error { return r.visit.DropCoverPage(r.Context(), r.field("name")) }, msg("The cover page is removed.")},
}

func (r *request) covers() error {
	return r.renderCovers(http.StatusOK, form{Done: coverActions[r.URL.Query().Get("done")].done})
}

func (r *request) coverAction() error { return r.runAction(coverActions, coversPath, r.renderCovers) }

func (r *request) renderCovers(code int, f form) error {
	if !r.session().Rights.Has(fax.MayAdminister) {
		return fax.Errorf(fax.NotAllowed, "This page is for administrators.")
	}
	pages, err := r.visit.CoverPages(r.Context())
	if err != nil {
		return err
	}
	departments, err := r.visit.Departments(r.Context())
	if err != nil {
		return err
	}
	p := coversPage{Pages: pages, Form: f}
	if i := indexOfCover(pages, r.FormValue("name")); i >= 0 && !f.Typed.Has("new") {
		p.Edited, p.Stored, p.Loaded = pages[i], true, coverValues(pages[i]).Encode()
	}
	if f.Name == "save" {
		p.Edited = r.typedCover(p.Edited.Logo)
	}
	for _, d := range departments {
		p.Departments = append(p.Departments, departmentChoice{d.Name, fax.Names(p.Edited.Departments, d.Name)})
	}
	return r.render(code, "covers", r.T("Cover pages"), coversPath, p)
}

func indexOfCover(pages []fax.CoverPage, name string) int {
	return slices.IndexFunc(pages, func(p fax.CoverPage) bool { return fax.Fold(p.Name) == fax.Fold(name) })
}

// coverValues returns the form values for editing p.
func coverValues(p fax.CoverPage) url.Values {
	values := url.Values{"template": {p.Template}, "footer": {p.Footer}, "language": {p.Language}, "department": p.Departments}
	if p.Default {
		values.Set("default", "on")
	}
	return values
}

func (r *request) typedCover(logo []byte) fax.CoverPage {
	return fax.CoverPage{Name: r.field("name"), Template: strings.ReplaceAll(r.field("template"), "\r\n", "\n"), Language: r.field("language"),
		Footer: r.field("footer"), Logo: logo, Departments: r.PostForm["department"], Default: r.PostForm.Has("default")}
}

func (r *request) saveCover() error {
	if err := r.ParseMultipartForm(maxCoverForm); err != nil {
		return formError(err)
	}
	if err := mergeRecord(r, r.visit.CoverPages, func(p fax.CoverPage) bool { return fax.Fold(p.Name) == fax.Fold(r.field("name")) }, coverValues); err != nil {
		return err
	}
	pages, err := r.visit.CoverPages(r.Context())
	if err != nil {
		return err
	}
	p := r.typedCover(nil)
	switch i := indexOfCover(pages, p.Name); {
	case i >= 0 && r.PostForm.Has("new"):
		return fax.Errorf(fax.Exists, "There is already a cover page with this name.")
	case i >= 0 && !r.PostForm.Has("no-logo"):
		p.Logo = pages[i].Logo
	}
	if file, _, missing := r.FormFile("logo"); missing == nil {
		defer file.Close()
		if p.Logo, err = io.ReadAll(io.LimitReader(file, cover.MaxLogoFile+1)); err != nil {
			return formError(err)
		}
	}
	err = r.visit.PutCoverPage(r.Context(), p)
	if kind := fax.KindOf(err); kind == fax.TooLarge || kind == fax.Unsupported { // shown beside the form
		return fax.Errorf(fax.Invalid, "%v", err)
	}
	return err
}

// coverSample serves the first page of a cover page with sample text.
func (r *request) coverSample() error {
	doc, open, err := api.CoverSample(r.visit.PreviewCoverPage(r.Context(), r.FormValue("name"), r.FormValue("language")))
	if err != nil {
		return err
	}
	return r.servePage("1.png", doc, open, nil)
}
