package source

import (
	"context"
	"errors"
	"fmt"
	"image"
	"io"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
)

// pdfDocument is a document rendered by a PDF worker.
type pdfDocument struct {
	kind Kind // before conversion
	doc  *pdf.Document
	done func() // removes the converted file; may be nil

	items   []inventory.Item // found before conversion
	checked bool             // items covers the appearance of each word
	sheets  []inventory.Sheet
}

// Items returns the parts of doc that its sender must be told about, because they are not drawn as
// their author saw them. Of the pages, it covers those that have been rendered.
func Items(doc Document) []inventory.Item {
	d, is := doc.(*pdfDocument)
	if !is {
		return nil // an image has only pixels
	}
	return slices.Concat(d.items, d.doc.Items())
}

// Sheets returns the sheets of doc if it is a workbook.
func Sheets(doc Document) []inventory.Sheet {
	if d, is := doc.(*pdfDocument); is {
		return d.sheets
	}
	return nil
}

// HasPatterns returns false.
//
// Deprecated: Colours are no longer replaced by patterns.
func HasPatterns(Document) bool { return false }

// FadedText lists the typed text on page i that is lost in its background, unless Items does. It is
// slow. Dark text on a nearly black fill may be a redaction, and counts only if obscured is set.
func FadedText(ctx context.Context, doc Document, i int, obscured bool) ([]inventory.Item, error) {
	d, is := doc.(*pdfDocument)
	var inks []inventory.Ink
	if is && !d.checked {
		inks = append(inks, inventory.Faint)
	}
	if is && obscured {
		inks = append(inks, inventory.Dark)
	}
	if inks == nil {
		return nil, nil
	}
	words, err := d.doc.PageWords(ctx, i)
	listed := func(item inventory.Item) bool { return slices.Contains(d.items, item) }
	return slices.DeleteFunc(inventory.Faded(words, inks...), listed), pdfError(err)
}

// Outside returns the number of external images that the document references. It implements
// Linked.
func (d *pdfDocument) Outside() (n int) {
	for _, item := range d.items {
		if item.Kind == inventory.LinkedImage || item.Kind == inventory.MainImage {
			n++
		}
	}
	return n
}

func (o *Opener) openPDF(ctx context.Context, src io.ReaderAt, size int64, opt Options) (Document, error) {
	if o.PDF == nil {
		return nil, fmt.Errorf("%w: PDF rendering is not available", ErrUnsupported)
	}
	doc, err := o.PDF.Open(ctx, src, size, opt.Password)
	if err != nil {
		return nil, pdfError(err)
	}
	return &pdfDocument{kind: PDF, doc: doc}, nil
}

func (d *pdfDocument) Kind() Kind { return d.kind }

func (d *pdfDocument) Len() int { return d.doc.Len() }

func (d *pdfDocument) Page(ctx context.Context, i int) (Page, error) {
	if i < 0 || i >= d.doc.Len() {
		return nil, errNoPages
	}
	width, height, images, err := d.doc.Measure(ctx, i)
	if err != nil {
		return nil, pdfError(err)
	}
	return &pdfPage{d.doc, i, Size{width * point, height * point}, images}, nil
}

func (d *pdfDocument) Close() error {
	err := d.doc.Close()
	if d.done != nil {
		d.done()
	}
	return err
}

const point = inch / 72

type pdfPage struct {
	doc    *pdf.Document
	i      int
	size   Size
	images []threshold.Image
}

// Images returns the raster images that page shows, as they lie on a page of MaxSide by MaxSide pixels.
func Images(page Page) []threshold.Image {
	if p, is := page.(*pdfPage); is {
		return p.images
	}
	width, height := page.Pixels()
	return []threshold.Image{{Box: image.Rect(0, 0, MaxSide, MaxSide), Pixels: width * height}}
}

func (p *pdfPage) Size() Size                  { return p.size }
func (p *pdfPage) Pixels() (width, height int) { return 0, 0 }

func (p *pdfPage) Gray(ctx context.Context, width, height int, band func(y int, rows []uint8) error) error {
	return pdfError(p.doc.Gray(ctx, p.i, width, height, band))
}

func (p *pdfPage) Lost() Lost {
	l := p.doc.Lost(p.i)
	return Lost{l.Count, l.First, l.Pictures, l.InFields, l.FirstInFields}
}

func (p *pdfPage) Bitmap(context.Context) (*t4.Bitmap, t4.Resolution, error) {
	return nil, t4.Resolution{}, nil
}

func pdfError(err error) error {
	if errors.Is(err, pdf.ErrPassword) {
		return fmt.Errorf("%w: the password is missing or wrong; give it with --password-file, or save the document without one", ErrPassword)
	}
	if errors.Is(err, pdf.ErrForm) {
		return fmt.Errorf("%w: the file is an XFA form, which only Adobe's programs can show; open it in Adobe Reader, print it to a PDF file, and send that", ErrUnsupported)
	}
	if errors.Is(err, pdf.ErrPortfolio) {
		return fmt.Errorf("%w: the file is a PDF portfolio (a container of other files); extract the files with a PDF reader and send them (--join combines them into one fax)", ErrUnsupported)
	}
	for from, to := range map[error]error{
		pdf.ErrDamaged: ErrDamaged, pdf.ErrDied: ErrDamaged, pdf.ErrSecurity: ErrUnsupported, pdf.ErrTooLarge: ErrTooLarge,
		pdf.ErrTime: ErrTooCostly, pdf.ErrMemory: ErrTooCostly,
	} {
		if errors.Is(err, from) {
			return fmt.Errorf("%w: %w", to, err)
		}
	}
	return err
}
