// Package faxstore opens the stored pages and text of a fax. It checks no rights.
package faxstore

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/replica"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/faxfile"
	"github.com/faxmesh/faxmesh/node/header"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
)

// Store opens the documents of one node's cluster.
type Store struct {
	Blobs   Blobs
	Scratch string           // directory for temporary files
	Fonts   *lettering.Fonts // of page headers; nil means only the built-in font
}

// Open returns the pages of doc. The caller must close them.
func (s Store) Open(ctx context.Context, doc fax.Document) (*faxfile.File, error) {
	r, err := s.Blobs.Open(ctx, doc.Hash)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return faxfile.Read(s.Scratch, r)
}

// OpenReceived returns the pages of f as they are shown. A fax that was delivered without a call
// shares the sender's document. Its page header was fixed at delivery, and is drawn here.
func (s Store) OpenReceived(ctx context.Context, f *fax.ReceivedFax) (*faxfile.File, error) {
	if f.Header != nil {
		return s.openWithHeader(ctx, f.Fax, *f.Header)
	}
	return s.Open(ctx, f.Fax)
}

func (s Store) openWithHeader(ctx context.Context, doc fax.Document, h fax.PageHeader) (*faxfile.File, error) {
	plain, err := s.Open(ctx, doc)
	if err != nil {
		return nil, err
	}
	defer plain.Close()
	line := header.Line{
		At:         h.At.Time().In(time.FixedZone(h.Zone, h.Offset)),
		Name:       h.Name,
		Number:     h.Number,
		To:         h.To,
		Language:   h.Language,
		AnswerCode: h.AnswerCode,
		CodeOnly:   h.At == 0 && h.AnswerCode != "",
	}
	f, err := faxfile.Make(s.Scratch, WithHeader(plain, s.Fonts, line))
	if err != nil {
		return nil, fmt.Errorf("cannot add the page header: %w", err)
	}
	return f, nil
}

// Download opens doc for download, with the header h on each page.
func (s Store) Download(ctx context.Context, doc fax.Document, h fax.PageHeader) (fax.Document, io.ReadCloser, error) {
	d, err := s.openWithHeader(ctx, doc, h)
	if err != nil {
		return fax.Document{}, nil, err
	}
	sum := sha256.New()
	size, err := io.Copy(sum, d.Reader())
	if err != nil {
		d.Close()
		return fax.Document{}, nil, fmt.Errorf("cannot read the pages after adding the page header: %w", err)
	}
	return fax.Document{Hash: hex.EncodeToString(sum.Sum(nil)), Size: size, Pages: doc.Pages}, tempReader{d.Reader(), d}, nil
}

type tempReader struct {
	io.Reader
	io.Closer
}

// LoadReading returns the text and bar codes that are stored as doc.
func (s Store) LoadReading(ctx context.Context, doc fax.Document) (*fax.Reading, error) {
	return pages.LoadReading(ctx, s.Blobs, doc.Hash)
}

// WithHeader returns plain with line printed at the top of each page.
func WithHeader(plain modem.Pages, fonts *lettering.Fonts, line header.Line) modem.Pages {
	printer := header.New(fonts, line)
	return printedPages{plain, func(page modem.Page, i int) (*t4.Bitmap, error) {
		return printer.Print(page.Image, page.Resolution, i+1, plain.Len())
	}}
}

// WithNotice returns plain with text added to each page by place, which is header.NoticeAbove or header.NoticeBelow.
func WithNotice(plain modem.Pages, text string, place func(*t4.Bitmap, t4.Resolution, string) (*t4.Bitmap, error)) modem.Pages {
	return printedPages{plain, func(page modem.Page, _ int) (*t4.Bitmap, error) { return place(page.Image, page.Resolution, text) }}
}

// printedPages replaces the image of each page by the result of print.
type printedPages struct {
	modem.Pages
	print func(page modem.Page, i int) (*t4.Bitmap, error)
}

func (p printedPages) Page(i int) (modem.Page, error) {
	page, err := p.Pages.Page(i)
	if err != nil {
		return page, err
	}
	page.Image, err = p.print(page, i)
	return page, err
}

// Blobs is the document store with errors for people: a lost document is Gone.
type Blobs struct{ *replica.Replica }

var _ pages.LocalBlobs = Blobs{}

func (b Blobs) Open(ctx context.Context, hash string) (io.ReadCloser, error) {
	r, err := b.Replica.Open(ctx, hash)
	if errors.Is(err, replica.ErrLost) {
		return nil, fax.Errorf(fax.Gone, "no node has an intact copy of this document; ask an administrator to restore it from a backup")
	} else if err != nil {
		return nil, err
	}
	return documentReader{r}, nil
}

type documentReader struct{ *blob.Reader }

func (r documentReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	if errors.Is(err, blob.ErrDamaged) {
		err = fax.Errorf(fax.Unavailable, "this node's copy of the document is damaged; open it again to look for another copy")
	}
	return n, err
}
