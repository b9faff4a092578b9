package web

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// scanChoice is the choice among Automatic, Darker and Photo for a document; see static/image-modes.js.
type scanChoice struct {
	Document int    `json:"document"` // index among the uploads
	Page     int    `json:"page"`     // index of its first page in the preview
	Mode     string `json:"mode"`     // in force; "" while the user must choose
	// Samples holds, while the user must choose, the URL of the doubtful page in each proposed mode.
	Samples map[string]string `json:"samples,omitempty"`
}

// scanChoices returns the choices for p, a preview of o.
func (r *request) scanChoices(o fax.Order, p fax.Preview) (choices []scanChoice, err error) {
	variants := map[string]fax.Preview{}
	ids := map[string]string{}
	if slices.ContainsFunc(p.Documents, fax.Rendering.Undecided) {
		for _, mode := range []string{fax.ImageDarker, fax.ImagePicture} {
			ids[mode] = r.cfg.NewID()
			if variants[mode], err = r.previewInMode(ids[mode], o, p.Documents, mode); err != nil {
				return nil, err
			}
		}
	}
	for i, doc := range p.Documents {
		choice := scanChoice{Document: i, Page: pagesBefore(p, i), Mode: cmp.Or(doc.Image, "auto")}
		if doc.Undecided() {
			choice.Mode, choice.Samples = "", map[string]string{}
			for mode, v := range variants {
				page := pagesBefore(v, i) + min(doc.Halftone, v.Documents[i].Pages)
				choice.Samples[mode] = sheets("/preview/"+ids[mode], page)[page-1].Picture
			}
		}
		if doc.Scanned {
			choices = append(choices, choice)
		}
	}
	return choices, nil
}

// previewInMode stores a preview of o under id, in which the undecided documents have the given mode.
func (r *request) previewInMode(id string, o fax.Order, documents []fax.Rendering, mode string) (fax.Preview, error) {
	for i, doc := range documents {
		if doc.Undecided() {
			o.Layout = new(o.Layout.WithImage(i, mode))
		}
	}
	p, err := r.visit.PreviewFax(r.Context(), o)
	if err == nil {
		r.visit.storePreview(id, preview{doc: p.Pages, open: p.Open})
	}
	return p, err
}

// pagesBefore returns the number of pages in p that precede those of document i.
func pagesBefore(p fax.Preview, i int) int {
	n := p.Pages.Pages
	for _, doc := range p.Documents[i:] {
		n -= doc.Pages
	}
	return n
}
