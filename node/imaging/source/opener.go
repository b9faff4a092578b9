package source

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"io"

	"github.com/faxmesh/faxmesh/node/imaging/compound"
	"github.com/faxmesh/faxmesh/node/imaging/mail"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
)

// Opener opens documents. PDF requires workers, and other page formats also require
// external converters. The zero value opens only images.
type Opener struct {
	PDF      *pdf.Workers
	Programs Programs
	Scratch  string // parent of the converters' working directories; os.TempDir if empty
}

// Options holds the options for opening a document.
type Options struct {
	// Password decrypts the document. It is held in memory until the document is closed and
	// never appears in errors.
	Password string
	// Country is the ISO 3166 code that selects the default date and number formats of an office
	// document. Without it they are those of the United States.
	Country string
	// SmallestType is the size in points to which the type of a spreadsheet may be reduced so that
	// it is one page wide.
	SmallestType float64
	// Sheets selects the sheets of a workbook by their names, which slashes separate. Empty means
	// AllSheets. If none has such a name, function Sheets reports none as drawn, and the pages must not be used.
	Sheets string
}

// Values of Options.Sheets. No sheet can have these names.
const (
	AllSheets   = "*"
	ActiveSheet = "?"
)

// Open opens a document of size bytes, of any kind except Text (see ReadText) and Mail. src
// must stay readable until the document is closed. ctx applies only to opening.
func (o *Opener) Open(ctx context.Context, src io.ReaderAt, size int64, opt Options) (Document, error) {
	kind, err := SniffDocument(ctx, src, size)
	if err != nil {
		return nil, err
	}
	r := reader{context.WithoutCancel(ctx), src}
	d := &imageDocument{kind: kind}
	var pic *raster
	switch kind {
	case PDF, PostScript:
		inner, size, err := unwrapPJL(r, size)
		if err != nil {
			return nil, err
		}
		if kind == PDF {
			return o.openPDF(ctx, inner, size, opt)
		}
		return o.convert(ctx, kind, inner, size, opt)
	case Office, HTML, SVG, HEIC, AVIF:
		return o.convert(ctx, kind, r, size, opt)
	case Text, Mail:
		return nil, errNoText
	case PWG:
		d.pages, err = openPWG(ctx, r, size)
	case URF:
		d.pages, err = openURF(ctx, r, size)
	case PNM:
		d.pages, err = openPNM(r, size)
	case TIFF:
		d.pages, err = openTIFF(r, size)
	case PNG:
		pic, err = openPNG(r, size)
	case JPEG:
		pic, err = openJPEG(r, size)
	case GIF:
		pic, err = openGIF(r, size)
	case BMP:
		pic, err = openBMP(r, size)
	case WebP:
		pic, err = openWebP(r, size)
	}
	if err != nil {
		return nil, err
	}
	if pic != nil {
		pic.inColour = func() (image.Image, error) { return colourDecoders[kind](io.NewSectionReader(r, 0, size)) }
		d.pages = []Page{pic}
	}
	return d, nil
}

// SniffDocument detects the file format of a document of size bytes.
func SniffDocument(ctx context.Context, src io.ReaderAt, size int64) (Kind, error) {
	switch {
	case size <= 0:
		return "", fmt.Errorf("%w: it is empty", ErrUnsupported)
	case size > MaxDocument:
		return "", fmt.Errorf("%w: the file has %d bytes, the limit is %d", ErrTooLarge, size, MaxDocument)
	}
	head, err := readHead(reader{ctx, src}, size)
	if err != nil {
		if errors.Is(err, io.ErrUnexpectedEOF) {
			err = fmt.Errorf("%w: the file is shorter than the expected %d bytes", errReading, size)
		}
		return "", err
	}
	if bytes.HasPrefix(head, []byte(compound.Magic)) {
		if root, err := compound.Open(reader{ctx, src}, size); err == nil && mail.IsOutlook(root) {
			return Mail, nil
		}
	}
	return Sniff(head)
}

// imageDocument is a document whose pages are raster images.
type imageDocument struct {
	kind  Kind
	pages []Page
	done  func() error // removes the backing file; may be nil
}

func (d *imageDocument) Kind() Kind { return d.kind }

func (d *imageDocument) Len() int { return len(d.pages) }

func (d *imageDocument) Page(_ context.Context, i int) (Page, error) {
	if i < 0 || i >= len(d.pages) {
		return nil, errNoPages
	}
	return d.pages[i], nil
}

func (d *imageDocument) Close() error {
	if d.done == nil {
		return nil
	}
	return d.done()
}
