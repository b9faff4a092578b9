package drawers

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/pdf"
	"github.com/faxmesh/faxmesh/node/faxfile"
	"github.com/faxmesh/faxmesh/node/scratch"
)

// OpenPDF is like OpenFax, but returns a PDF file with the fax's rotation, text and warning.
func (d Drawers) OpenPDF(ctx context.Context, id string) (doc fax.Document, _ io.ReadCloser, err error) {
	_, r, err := d.OpenFax(ctx, id)
	if err != nil {
		return doc, nil, err
	}
	defer r.Close()
	pages, err := faxfile.Read(d.cfg.Dir, r)
	if err != nil {
		return doc, nil, err
	}
	defer pages.Close()
	file, err := scratch.Hidden(d.cfg.Dir, "pdf-*")
	if err != nil {
		return doc, nil, err
	}
	sum := sha256.New()
	if err := d.writePDF(ctx, io.MultiWriter(file, sum), id, pages); err != nil {
		file.Close()
		return doc, nil, err
	}
	return fax.Document{Hash: hex.EncodeToString(sum.Sum(nil)), Size: file.Size(), Pages: pages.Len()}, struct {
		io.Reader
		io.Closer
	}{file.Reader(), file}, nil
}

func (d Drawers) writePDF(ctx context.Context, w io.Writer, id string, pages *faxfile.File) error {
	warning, warningErr := d.FaxWarning(ctx, id)
	rotation, err := d.FaxRotation(ctx, id)
	if err := cmp.Or(warningErr, err); err != nil {
		return err
	}
	reading, _ := d.Reading(ctx, id) // the pages are still worth having without their text
	out := faxfile.NewPDF(w, pdf.Info{Notice: warning}, reading)
	for i := range pages.Len() {
		if err := out.WriteRotated(pages.TIFF, i, rotation.Of(i+1)); err != nil {
			return err
		}
	}
	return out.Close()
}
