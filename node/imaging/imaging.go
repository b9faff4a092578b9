// Package imaging converts submitted documents to fax pages.
//
// The format is detected from the content, not the file name. The output is a TIFF-F file
// of black-and-white Group 4 pages with a T.4 line width. Pages already in that form keep
// their pixels. layout.go places a page on its sheet, and package threshold converts grey
// to black and white.
package imaging

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/codepage"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
)

// Limits on a document.
const (
	MaxDocument = source.MaxDocument // bytes
	MaxPages    = 1000               // fax pages
)

// Width is the usual page width in pixels: A4 at R8 resolution (T.4 clause 2).
const Width = 1728

// Errors caused by the document. Any other error is not the document's fault.
var (
	ErrUnsupported = source.ErrUnsupported
	ErrDamaged     = source.ErrDamaged
	ErrTooLarge    = source.ErrTooLarge
	ErrPassword    = source.ErrPassword  // the password is missing or wrong
	ErrTooCostly   = source.ErrTooCostly // time or memory limit exceeded
)

// Options controls a conversion. The zero value suits most documents.
type Options struct {
	// Resolution is the output resolution: t4.Standard, t4.Fine or t4.Superfine. Existing
	// fax pages of a higher resolution are reduced to it. Zero means t4.Fine, but leaves
	// existing fax pages unchanged.
	Resolution t4.Resolution
	Paper      Paper
	Fit        Fit
	Margin     int // mm
	Turn       Turn
	Kind       threshold.Kind
	Kinds      map[int]threshold.Kind // replaces Kind for the sources with these indexes
	Pages      Ranges
	Charset    string // encoding of plain text without a BOM, one of codepage.Names; "" detects it
	// Sheets selects the sheets of workbooks: source.AllSheets (the default), source.ActiveSheet, or entries
	// such as "Order/Prices". The entry "2:Order" applies only to the second source.
	Sheets string
	// Country is the ISO 3166 code of the sender's site. It selects the date and number formats
	// that an office document leaves to the reader's system.
	Country string
	// Fonts supplies the characters of plain text that the built-in font lacks. It may be
	// nil.
	Fonts *lettering.Fonts
	// Progress, if not nil, is called after each page with the completed and total counts.
	Progress func(done, of int)
	// Opener opens documents other than plain text. If it is nil, only images are accepted.
	Opener *source.Opener
}

// Info is the result of a conversion.
type Info struct {
	Pages int    // fax pages written
	Kind  string // the source.Kind of the first document
	// Notes are warnings for the sender, such as a guessed encoding or missing characters.
	Notes []string
	// Loss is the first of the Notes that reports missing content, or "". LossIn is the index of
	// its source.
	Loss   string
	LossIn int
	// Losses are all Notes that report missing content. Withdrawn are those that report content
	// which its author meant to remove, such as a tracked deletion. The other Notes are harmless.
	Losses, Withdrawn []string
	// If a workbook has several sheets with content, SheetNote names those on the fax. Sheets then has an
	// entry for Options.Sheets for each sheet of each workbook, and ActiveSheets one for each workbook.
	SheetNote            string
	Sheets, ActiveSheets []string
	// Documents has an element for each source.
	Documents []DocumentInfo
}

// DocumentInfo describes the fax pages of one source.
type DocumentInfo struct {
	Pages    int
	Scanned  bool   // a page is an image or a scan
	Halftone int    // the first such page that threshold.Auto took for a photograph, from 1; or 0
	Advice   string // the element of Info.Notes about that page
}

// Source is a document to be converted.
type Source struct {
	Content io.ReaderAt
	Size    int64  // bytes
	Name    string // for messages
	// Password decrypts the document. It is never stored.
	Password string
}

// Convert reads a document of size bytes and writes its fax pages to out. name is used in
// messages. After an error the output is not a valid file. The caller must limit the number
// of concurrent conversions.
func Convert(ctx context.Context, src io.ReaderAt, size int64, name string, out io.Writer, opt Options) (Info, error) {
	return Join(ctx, []Source{{Content: src, Size: size, Name: name}}, out, opt)
}

// Join converts several documents to one fax and writes it to out. See Convert.
func Join(ctx context.Context, sources []Source, out io.Writer, opt Options) (info Info, err error) {
	if err := opt.validate(); err != nil {
		return Info{}, err
	}
	converting.Add(1)
	defer converting.Add(-1)
	pages := &pageWriter{ctx: ctx, w: tiff.NewWriter(out, tiff.Options{}), progress: opt.Progress}
	sheets := newSheetChoice(opt.Sheets, len(sources))
	for i, s := range sources {
		sheets.file = i + 1
		doc := &document{ctx: ctx, src: s.Content, size: s.Size, password: s.Password, sheets: sheets}
		own, before := opt, pages.n
		if mode, ok := opt.Kinds[i]; ok {
			own.Kind = mode
		}
		kind, err := doc.convertFile(pages, &own)
		if doc.err != nil {
			err = doc.err // a read error overrides the decoder's error
		}
		if err != nil && s.Name != "" {
			return Info{}, fmt.Errorf("%q: %w", s.Name, err)
		}
		if err != nil {
			return Info{}, err
		}
		if i == 0 {
			info.Kind = kind
		}
		info.Documents = append(info.Documents, pages.describeSince(before))
		doc.notes = append(doc.notes, pages.lossNotes()...)
		doc.notes = append(doc.notes, pages.changeNotes()...)
		for k := 0; len(sources) > 1 && k < len(doc.notes); k++ { // by number: results are cached regardless of names
			doc.notes[k].text = fmt.Sprintf("file %d: %s", i+1, doc.notes[k].text)
		}
		info.addNotes(i, doc.notes)
	}
	if err := cmp.Or(sheets.finish(&info), pages.w.Close()); err != nil {
		return Info{}, err
	}
	info.Pages = pages.n
	return info, nil
}

func (o *Options) resolution() t4.Resolution {
	if o.Resolution == (t4.Resolution{}) {
		return t4.Fine
	}
	return o.Resolution
}

// smallestType is the smallest type size in points that is legible at each resolution.
var smallestType = map[t4.Resolution]float64{t4.Standard: 8, t4.Fine: 6, t4.Superfine: 5}

func (o *Options) opener() *source.Opener {
	if o.Opener == nil {
		return &source.Opener{}
	}
	return o.Opener
}

func (o *Options) validate() error {
	_, paper := papers[o.Paper]
	switch {
	case !slices.Contains([]t4.Resolution{{}, t4.Standard, t4.Fine, t4.Superfine}, o.Resolution):
		return fmt.Errorf("imaging: unsupported resolution %d x %d dpi", o.Resolution.X, o.Resolution.Y)
	case o.Paper != "" && o.Paper != OwnSize && !paper:
		return fmt.Errorf("imaging: unknown paper size %.20q", o.Paper)
	case !slices.Contains([]Fit{"", Reduce, Fill, Crop}, o.Fit):
		return fmt.Errorf("imaging: unknown fit mode %.20q", o.Fit)
	case !slices.Contains([]Turn{"", Upright, Right, Over, Left}, o.Turn):
		return fmt.Errorf("imaging: unknown rotation %.20q", o.Turn)
	case o.Margin < 0 || o.Margin > MaxMargin:
		return fmt.Errorf("imaging: margin of %d mm is outside the range 0 to %d", o.Margin, MaxMargin)
	case o.Kind < threshold.Auto || o.Kind > threshold.Darker:
		return fmt.Errorf("imaging: unknown image mode %d", o.Kind)
	}
	if o.Charset != "" && !slices.Contains(codepage.Names(), o.Charset) {
		return fmt.Errorf("imaging: unknown character encoding %.40q", o.Charset)
	}
	return nil
}

// document is a document being converted. It implements io.ReaderAt and records read errors
// in err.
type document struct {
	ctx      context.Context
	src      io.ReaderAt
	size     int64
	password string
	err      error
	notes    []note
	sheets   *sheetChoice
	depth    int // number of enclosing e-mails
}

func (d *document) ReadAt(p []byte, at int64) (int, error) {
	if err := d.ctx.Err(); err != nil {
		d.err = err
		return 0, err
	}
	n, err := d.src.ReadAt(p, at)
	if err != nil && err != io.EOF {
		d.err = fmt.Errorf("read document: %w", err)
	}
	return n, err
}

func (d *document) reader() io.Reader { return io.NewSectionReader(d, 0, d.size) }

// convert writes the document's pages and returns its kind.
func (d *document) convert(pages *pageWriter, o *Options) (string, error) {
	kind, err := source.SniffDocument(d.ctx, d, d.size)
	if err != nil {
		return "", err
	}
	switch kind {
	case source.Text:
		return string(kind), d.fromText(pages, o)
	case source.Mail:
		return string(kind), d.fromMail(pages, o)
	}
	doc, err := o.opener().Open(d.ctx, d, d.size, source.Options{Password: d.password, Country: o.Country, SmallestType: smallestType[o.resolution()],
		Sheets: strings.Join(d.sheets.names(), "/")})
	if err != nil {
		return string(kind), err
	}
	notes, err := d.sheets.add(source.Sheets(doc))
	if err != nil {
		return string(kind), errors.Join(err, doc.Close())
	}
	d.note(harmless, notes...)
	marked := pages.marked
	err = pages.print(d.ctx, doc, o)
	d.notes = append(d.notes, itemNotes(source.Items(doc))...)
	if pages.marked == marked && doc.Kind() != source.TIFF { // fax pages are not always decoded
		d.note(lostContent, "every page of the document is blank; check that it was scanned or saved correctly")
	}
	return string(kind), errors.Join(err, doc.Close())
}
