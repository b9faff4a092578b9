package web

import (
	"github.com/faxmesh/faxmesh/modem/pdf"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

// printFaxes serves the pages of one or more faxes as one PDF file, which opens the print dialog.
// Browsers print a PDF file at its true size, and shrink a web page.
func (r *request) printFaxes() error {
	faxes, err := r.copiedFaxes(r.visit.PrintedInBrowser)
	if err != nil {
		return err
	}
	r.w.Header().Set("Content-Type", "application/pdf")
	r.w.Header().Set("Content-Security-Policy", "frame-ancestors 'none'") // object-src would block the browser's PDF viewer
	out := pdf.NewWriter(r.w, pdf.Info{Title: r.T("%d fax|%d faxes", len(faxes)), Print: true})
	for _, f := range faxes {
		if out.SetNotice(f.Warning); f.Warning != "" && r.Language.Code == "ja" { // a notice has only Latin letters
			out.SetNotice(f.notice)
		}
		r.abortIf(r.useFax(f.ID, func(file *tiff.File) error {
			for _, s := range f.Pages {
				r.abortIf(out.WriteRotated(file, s.Number-1, s.Degrees))
			}
			return nil
		}))
	}
	r.abortIf(out.Close())
	return nil
}
