package pages

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
	"github.com/faxmesh/faxmesh/node/scratch"
)

// Marker is a Drawer that draws marks.
type Marker interface {
	// Mark writes the selected pages of in, with their marks, to out as TIFF-F. It sets no Basis.
	Mark(ctx context.Context, in *tiff.File, m Marking, out io.Writer) (fax.Canvas, error)
	// Signature converts the first page of a document to a bilevel PNG image, cropped to its ink.
	Signature(ctx context.Context, src Original) ([]byte, error)
}

// Marking holds the changes to make to the pages of a fax.
type Marking struct {
	Pages     string // page ranges; "" for all
	Marks     []fax.Mark
	Signature []byte // a result of Marker.Signature, if a mark needs it
}

// Marked is a fax with its marks, in a temporary file. The caller must close it.
type Marked struct {
	*uploads.Document
	Canvas fax.Canvas
	Notes  []string // of the conversion and the marks

	Documents []fax.Rendering // of the uploads among its pages
}

// withMarker calls f as one of the concurrent conversions.
func (m *Maker) withMarker(ctx context.Context, f func(Marker) error) error {
	marker, ok := m.Drawer.(Marker)
	if !ok {
		return fax.Errorf(fax.Unsupported, "node %s cannot draw marks", m.Node)
	}
	select {
	case m.converting <- struct{}{}:
		defer func() { <-m.converting }()
	case <-ctx.Done():
		return ctx.Err()
	}
	return final(f(marker))
}

// final turns an *Unmade into a refusal. A retry would need the unmarked documents to be stored.
func final(err error) error {
	if failed, ok := errors.AsType[*Unmade](err); ok {
		return fax.Errorf(fax.Unsupported, "cannot convert the file to fax pages: %v", failed)
	}
	return err
}

// Signature converts an uploaded signature; see Marker.
func (m *Maker) Signature(ctx context.Context, src *uploads.Document) (image []byte, err error) {
	err = m.withMarker(ctx, func(marker Marker) error {
		image, err = marker.Signature(ctx, Original{Content: src, Size: src.Size, Name: "signature"})
		return err
	})
	return image, err
}

// MarkDocuments converts the documents of o and draws marks on their pages. It stores nothing.
func (m *Maker) MarkDocuments(ctx context.Context, docs []*uploads.Document, o fax.Order, marking Marking) (Marked, error) {
	base, done, err := m.convertUnstored(ctx, docs, o)
	if err != nil {
		return Marked{}, err
	}
	defer base.Remove()
	marked, err := m.mark(ctx, base, marking)
	marked.Notes, marked.Documents = slices.Concat(done.Notes, marked.Notes), done.Documents
	return marked, err
}

// convertUnstored converts the documents of o to a temporary file, which the caller must remove.
func (m *Maker) convertUnstored(ctx context.Context, docs []*uploads.Document, o fax.Order) (_ *scratch.File, _ Drawn, err error) {
	file, done := m.readCached(ctx, m.cache.key(docs, o))
	if file == nil {
		if file, err = scratch.Create(m.Dir, "converted-*"); err != nil {
			return nil, done, fmt.Errorf("cannot create a file for the converted document: %w", err)
		}
		done, err = m.draw(ctx, file, docs, o, nil)
	}
	if err == nil {
		err = checkConsent(o, done, len(docs))
	}
	if err != nil {
		file.Remove()
		return nil, done, final(err)
	}
	return file, done, nil
}

// Append returns marked, which it closes, followed by all pages of the documents of o. It stores nothing.
func (m *Maker) Append(ctx context.Context, marked Marked, docs []*uploads.Document, o fax.Order) (Marked, error) {
	defer marked.Close()
	layout := o.Layout.Or0()
	layout.Pages, o.Layout = "", &layout
	more, done, err := m.convertUnstored(ctx, docs, o)
	if err != nil {
		return Marked{}, err
	}
	defer more.Remove()
	out, err := scratch.Hidden(m.Dir, "marked-*")
	if err != nil {
		return Marked{}, fmt.Errorf("cannot create a file for the converted document: %w", err)
	}
	sum := sha256.New()
	w := tiff.NewWriter(io.MultiWriter(out, sum), tiff.Options{})
	if err := cmp.Or(copyPages(w, marked, marked.Size, nil, nil), copyPages(w, more, more.Size(), nil, nil), w.Close()); err != nil {
		out.Close()
		return Marked{}, err
	}
	marked.Canvas.Appended = done.Pages
	return Marked{
		Document:  &uploads.Document{Content: out, Size: out.Size(), Hash: hex.EncodeToString(sum.Sum(nil))},
		Canvas:    marked.Canvas,
		Notes:     slices.Concat(marked.Notes, done.Notes),
		Documents: done.Documents,
	}, nil
}

// MarkFax draws marks on a copy of the pages of f, as its viewers see them. It stores nothing.
func (m *Maker) MarkFax(ctx context.Context, f fax.ReceivedFax, headed Headed, marking Marking) (Marked, error) {
	base, _, err := m.sendable(ctx, f, headed, nil)
	if err != nil {
		return Marked{}, final(err)
	}
	defer base.Close()
	return m.mark(ctx, base, marking)
}

func (m *Maker) mark(ctx context.Context, base *scratch.File, marking Marking) (marked Marked, err error) {
	in, err := tiff.Open(base, base.Size())
	if err != nil {
		return Marked{}, err
	}
	out, err := scratch.Hidden(m.Dir, "marked-*")
	if err != nil {
		return Marked{}, fmt.Errorf("cannot create a file for the converted document: %w", err)
	}
	before, after := sha256.New(), sha256.New()
	if _, err = io.Copy(before, base.Reader()); err == nil {
		err = m.withMarker(ctx, func(marker Marker) error {
			marked.Canvas, err = marker.Mark(ctx, in, marking, io.MultiWriter(out, after))
			return err
		})
	}
	if err != nil {
		out.Close()
		return Marked{}, err
	}
	for _, mark := range marked.Canvas.Marks {
		if note := fmt.Sprintf("a black box on page %d covers nothing; check its position", mark.Page); mark.Blank && !slices.Contains(marked.Notes, note) {
			marked.Notes = append(marked.Notes, note)
		}
	}
	marked.Canvas.Basis = hex.EncodeToString(before.Sum(nil))
	marked.Document = &uploads.Document{Content: out, Size: out.Size(), Hash: hex.EncodeToString(after.Sum(nil))}
	return marked, nil
}
