package pdf

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"math"
	"strconv"
	"time"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

// Info is the document's metadata (ISO 32000-1, 14.3.3). Empty fields are omitted.
type Info struct {
	Title   string
	Author  string
	Subject string
	Created time.Time
	// Notice is printed above every page, in Latin-1. The pixels stay unchanged.
	Notice string
	// Print asks the viewer to open its print dialog. PDF/A forbids that, so a searchable file ignores it.
	Print bool
}

const producer = "faxmesh"

// Numbers of the fixed objects. Three objects per page follow: the page, its content stream
// and its image.
const (
	catalogObject = 1 + iota
	treeObject
	infoObject
	firstPage
)

// Writer writes a file page by page.
type Writer struct {
	w       io.Writer
	info    Info
	sum     hash.Hash // hash of the output, used as the file ID
	pos     int64     // bytes written
	offsets []int64   // offset of object i+1
	pages   []int     // object numbers
	coded   []byte    // reusable encoding buffer
	err     error     // first error; stops all writing
	done    bool

	searchable *searchable // nil for a file without text
}

// NewWriter returns a Writer to w. Close completes the file; w stays open.
func NewWriter(w io.Writer, info Info) *Writer {
	return &Writer{w: w, info: info, sum: sha256.New(), offsets: make([]int64, firstPage-1)}
}

// WritePage encodes and appends a page. It does not retain b.
func (w *Writer) WritePage(b *t4.Bitmap, res t4.Resolution) error {
	return w.writeBitmap(b, res, "")
}

// SetNotice replaces Info.Notice for the following pages. It has no effect on a searchable file.
func (w *Writer) SetNotice(text string) {
	if w.searchable == nil {
		w.info.Notice = text
	}
}

func (w *Writer) writeBitmap(b *t4.Bitmap, res t4.Resolution, text string) error {
	w.coded = t4.AppendMMR(w.coded[:0], b)
	return w.writeGroup4(w.coded, b.Width, b.Height, res, text)
}

// WriteFrom appends page i of a TIFF file, counting from 0. It copies a single Group 4
// strip unchanged and re-encodes anything else. It always decodes the page first, so that
// corrupt data causes an error instead of an unviewable page.
func (w *Writer) WriteFrom(f *tiff.File, i int) error {
	b, res, err := f.Page(i)
	if err != nil {
		return err
	}
	strip, ok, err := f.Group4(i)
	switch {
	case err != nil:
		return err
	case ok:
		return w.writeGroup4(strip, b.Width, b.Height, res, w.searchable.layer(i, 0))
	}
	return w.writeBitmap(b, res, w.searchable.layer(i, 0))
}

// WriteRotated is like WriteFrom, but turns the page clockwise by 0, 90, 180 or 270 degrees.
func (w *Writer) WriteRotated(f *tiff.File, i, degrees int) error {
	if degrees == 0 {
		return w.WriteFrom(f, i)
	}
	b, res, err := f.RotatedPage(i, degrees)
	if err != nil {
		return err
	}
	return w.writeBitmap(b, res, w.searchable.layer(i, degrees))
}

// WriteGroup4 appends a page of width x height pixels from T.6 data, MSB first, with or
// without the end marker EOFB. It does not retain the slice. A page without a resolution gets
// A4 width and square pixels.
func (w *Writer) WriteGroup4(encoded []byte, width, height int, res t4.Resolution) error {
	return w.writeGroup4(encoded, width, height, res, "")
}

// writeGroup4 is WriteGroup4 with the operators that draw the page's text.
func (w *Writer) writeGroup4(encoded []byte, width, height int, res t4.Resolution, text string) error {
	switch {
	case w.err != nil:
		return w.err
	case w.done:
		return errors.New("pdf: cannot add a page after the file is closed")
	case width < 1 || width > t4.MaxWidth || height < 1 || height > t4.MaxRows:
		return fmt.Errorf("%w: invalid size of %d x %d pixels", ErrPage, width, height)
	case len(w.pages) == MaxPages:
		return fmt.Errorf("%w: the limit is %d pages", ErrPage, MaxPages)
	}
	if len(w.pages) == 0 {
		// The comment's bytes above 127 mark the file as binary.
		w.put("%%PDF-1.4\n%%\xe2\xe3\xcf\xd3\n")
	}
	x, y := box(width, height, res)
	draw, resources := fmt.Sprintf("%s 0 0 %s 0 0 cm /P Do%s", x, y, text), ""
	if w.info.Notice != "" {
		y, draw = withNotice(w.info.Notice, "/P Do"+text, x, y)
		resources = noticeFont
	}
	if s := w.searchable; s != nil {
		resources, s.oddSize = searchableResources(w.info), s.oddSize || !fitsPDFA(x) || !fitsPDFA(y)
	}
	first := len(w.offsets) + 1
	w.pages = append(w.pages, first)
	w.object()
	w.put("<</Type/Page/Parent %d 0 R/MediaBox[0 0 %s %s]/Contents %d 0 R/Resources<</XObject<</P %d 0 R>>%s>>>>\nendobj\n",
		treeObject, x, y, first+1, first+2, resources)
	if text != "" {
		w.compressed("", []byte(draw))
	} else {
		w.object()
		w.put("<</Length %d>>\nstream\n%s\nendstream\nendobj\n", len(draw), draw)
	}
	w.object()
	// The filter outputs 0 for black, as DeviceGray expects. It stops after Rows rows or at
	// the end of the data, with or without EOFB.
	w.put("<</Type/XObject/Subtype/Image/Width %d/Height %d/ColorSpace/DeviceGray/BitsPerComponent 1"+
		"/Filter/CCITTFaxDecode/DecodeParms<</K -1/Columns %d/Rows %d/EndOfBlock false/BlackIs1 false>>/Length %d>>\nstream\n",
		width, height, width, height, len(encoded))
	w.write(encoded)
	w.put("\nendstream\nendobj\n")
	return w.err
}

// pointsPerInch is the unit of page boxes.
const pointsPerInch = 72

// assumedWidth is the width in inches of a page without a resolution: A4.
const assumedWidth = 210 / 25.4

// box returns the page size in points, rounded to the next lower thousandth so that
// rendering at the fax's resolution does not add a row or column.
func box(width, height int, res t4.Resolution) (x, y string) {
	across, down := float64(res.X), float64(res.Y)
	if res.X < 1 || res.Y < 1 {
		across = float64(width) / assumedWidth
		down = across
	}
	points := func(pels int, perInch float64) string {
		return strconv.FormatFloat((math.Ceil(float64(pels)*pointsPerInch/perInch*1000)-1)/1000, 'f', -1, 64)
	}
	return points(width, across), points(height, down)
}

// Close writes the catalog, page tree and trailer. It fails if the file has no pages. Later
// calls return the same result.
func (w *Writer) Close() error {
	if w.done || w.err != nil {
		return w.err
	}
	w.done = true
	if len(w.pages) == 0 {
		w.err = errors.New("pdf: a file needs at least one page")
		return w.err
	}
	metadata := ""
	if w.searchable != nil {
		w.writeSearchable()
		metadata = fmt.Sprintf("/Metadata %d 0 R", metadataObject)
	} else if w.info.Print {
		metadata = "/OpenAction<</S/Named/N/Print>>"
	}
	w.objectAt(catalogObject)
	w.put("<</Type/Catalog/Pages %d 0 R%s>>\nendobj\n", treeObject, metadata)
	w.objectAt(treeObject)
	w.put("<</Type/Pages/Count %d/Kids[", len(w.pages))
	for _, page := range w.pages {
		w.put("%d 0 R\n", page)
	}
	w.put("]>>\nendobj\n")
	w.objectAt(infoObject)
	w.put("<<%s>>\nendobj\n", w.info.encode())
	id := fmt.Sprintf("%x", w.sum.Sum(nil)[:16])
	table := w.pos
	w.put("xref\n0 %d\n0000000000 65535 f \n", len(w.offsets)+1)
	for _, at := range w.offsets {
		w.put("%010d 00000 n \n", at)
	}
	w.put("trailer\n<</Size %d/Root %d 0 R/Info %d 0 R/ID[<%s><%s>]>>\nstartxref\n%d\n%%%%EOF\n",
		len(w.offsets)+1, catalogObject, infoObject, id, id, table)
	return w.err
}

func (w *Writer) object() {
	w.offsets = append(w.offsets, w.pos)
	w.put("%d 0 obj\n", len(w.offsets))
}

func (w *Writer) objectAt(number int) {
	w.offsets[number-1] = w.pos
	w.put("%d 0 obj\n", number)
}

func (w *Writer) put(format string, args ...any) { w.write(fmt.Appendf(nil, format, args...)) }

func (w *Writer) write(p []byte) {
	if w.err != nil {
		return
	}
	if w.pos+int64(len(p)) > MaxFile {
		w.err = fmt.Errorf("%w: the file would have more than %d bytes", ErrPage, int64(MaxFile))
		return
	}
	if _, err := w.w.Write(p); err != nil {
		w.err = fmt.Errorf("pdf: write: %w", err)
		return
	}
	w.sum.Write(p)
	w.pos += int64(len(p))
}
