package web

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/pdf"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

// printFaxes serves the pages of one or more faxes as one PDF file, which opens the print dialog.
// Browsers print a PDF file at its true size, and shrink a web page.
func (r *request) printFaxes() error {
	ids := r.URL.Query()["fax"]
	if len(ids) == 0 || len(ids) > fax.MaxTriage {
		return fax.Errorf(fax.Invalid, "specify 1 to %d faxes", fax.MaxTriage)
	}
	var faxes []*faxView
	for _, id := range ids {
		f, err := r.viewFax(id, true)
		if err != nil {
			return err
		}
		if f.Pages, err = r.chosenPages(f.Pages); err != nil {
			return err
		}
		if len(f.Pages) == 0 {
			return fax.Errorf(fax.Invalid, "the fax %.80q has no pages", id)
		}
		faxes = append(faxes, f)
	}
	for _, f := range faxes {
		if err := r.recordCopy(r.visit.PrintedInBrowser, f.ID, f.Pages); err != nil {
			return err
		}
	}
	r.w.Header().Set("Content-Type", "application/pdf")
	r.w.Header().Set("Content-Security-Policy", "frame-ancestors 'none'") // object-src would block the browser's PDF viewer
	out := pdf.NewWriter(r.w, pdf.Info{Title: r.T("%d fax|%d faxes", len(faxes)), Print: true})
	for i, f := range faxes {
		err := r.printFax(out, f)
		if err != nil && i == 0 { // nothing has been written
			return err
		}
		r.abortIf(err)
	}
	r.abortIf(out.Close())
	return nil
}

func (r *request) printFax(out *pdf.Writer, f *faxView) error {
	doc, _, open, err := r.visit.Peek(r.Context(), f.ID)
	if err != nil {
		return err
	}
	if out.SetNotice(f.Warning); f.Warning != "" && r.Language.Code == "ja" { // a notice has only Latin letters
		out.SetNotice(f.received.Warning())
	}
	return r.documents.use(r.Context(), doc, open, func(file *tiff.File) error {
		for _, s := range f.Pages {
			r.abortIf(out.WriteRotated(file, s.Number-1, s.Degrees))
		}
		return nil
	})
}
