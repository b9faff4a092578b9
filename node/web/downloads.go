package web

import (
	"archive/zip"
	"cmp"
	"context"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/pdf"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/faxfile"
)

var (
	documentExtension = regexp.MustCompile(`(?i)\.(pdf|tiff?|txt|rtf|docx?|xlsx?|od[ts]|png|jpe?g)$`)
	windowsDevice     = regexp.MustCompile(`(?i)^(con|prn|aux|nul|com\d|lpt\d)(\.|$)`)
)

// FileName returns the name of a download without an extension: the subject, or else the sender or
// recipient and the ID.
func (p *faxView) FileName() string {
	title := documentExtension.ReplaceAllString(cmp.Or(p.Title, strings.TrimSpace(p.person+" "+p.heading)), "")
	switch name := strings.Trim(fileName(strings.ReplaceAll(title, "/", "-")), ".- "); {
	case name == "":
		return fileName("fax " + p.Name + " " + p.ID[:min(len(p.ID), 8)])
	case windowsDevice.MatchString(name):
		return "fax " + name
	default:
		return name
	}
}

// downloadFaxes serves a ZIP archive with a PDF file for each selected fax.
func (r *request) downloadFaxes() error {
	faxes, err := r.copiedFaxes(r.visit.Downloaded)
	if err != nil {
		return err
	}
	r.w.Header().Set("Content-Type", "application/zip")
	r.w.Header().Set("Content-Disposition", "attachment; filename=faxes-"+r.Now.Format(time.DateOnly)+".zip")
	archive, uses := zip.NewWriter(r.w), map[string]int{}
	for _, f := range faxes {
		name := f.FileName()
		key := fax.Fold(name)
		if uses[key]++; uses[key] > 1 {
			name += fmt.Sprintf(" (%d)", uses[key]) // no other name has brackets
		}
		w, err := archive.CreateHeader(&zip.FileHeader{Name: name + ".pdf", Method: zip.Deflate, Modified: f.at.Time().In(r.Zone)})
		r.abortIf(err)
		r.abortIf(r.useFax(f.ID, func(file *tiff.File) error { return writePDF(r.newPDF(w, f), file, f.Pages) }))
	}
	r.abortIf(archive.Close())
	return nil
}

// copiedFaxes returns the faxes and pages that the URL selects, and records the copy; see recordCopy.
// It opens each document first, because an error cannot be explained once the response has begun.
func (r *request) copiedFaxes(record func(context.Context, string, []int) error) (faxes []*faxView, err error) {
	ids := r.URL.Query()["fax"]
	if len(ids) == 0 || len(ids) > fax.MaxTriage {
		return nil, fax.Errorf(fax.Invalid, "specify 1 to %d faxes", fax.MaxTriage)
	}
	for _, id := range ids {
		f, err := r.viewFax(id, true)
		if err != nil {
			return nil, err
		}
		if len(f.Pages) == 0 {
			return nil, fax.Errorf(fax.Invalid, "the fax %.80q has no pages", id)
		}
		f.Pages, err = r.chosenPages(f.Pages)
		if err = cmp.Or(err, r.useFax(f.ID, func(*tiff.File) error { return nil })); err != nil {
			return nil, err
		}
		faxes = append(faxes, f)
	}
	for _, f := range faxes {
		if err := r.recordCopy(record, f.ID, f.Pages); err != nil {
			return nil, err
		}
	}
	return faxes, nil
}

// useFax calls use with the pages of a fax.
func (r *request) useFax(id string, use func(*tiff.File) error) error {
	doc, _, open, err := r.visit.Peek(r.Context(), id)
	if err != nil {
		return err
	}
	return r.documents.use(r.Context(), doc, open, use)
}

// newPDF starts the PDF file of f, with its warning and its recognized text.
func (r *request) newPDF(w io.Writer, f *faxView) *pdf.Writer {
	title := cmp.Or(f.Title, f.person, f.Name)
	return faxfile.NewPDF(w, pdf.Info{Title: title, Subject: "Fax " + f.ID, Notice: f.Warning}, r.reading(f.ID))
}
