package tiff

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// Coding is the compression used for the pages of a file.
type Coding int

// The codings that Writer supports.
const (
	Group4   Coding = iota // T.6
	Group3                 // T.4 in one dimension
	Group3MR               // T.4 in two dimensions
)

// Options configures a Writer.
type Options struct {
	Coding   Coding
	LSBFirst bool // FillOrder 2
	AlignEOL bool // Group 3 EOLs end on a byte boundary (T4Options)
}

const software = "faxmesh\x00"

// Writer writes a TIFF file page by page. It buffers the latest page, because its directory
// must record whether another follows.
type Writer struct {
	w     io.Writer
	opt   Options
	pos   int64 // bytes written
	pages int   // pages given to WritePage
	held  heldPage
	texts directory // the fields from AddText
	err   error     // first error; stops all writing
	done  bool
}

type heldPage struct {
	strip         []byte
	width, height int
	res           t4.Resolution
}

// NewWriter returns a Writer to w. Close completes the file; w stays open.
func NewWriter(w io.Writer, opt Options) *Writer {
	return &Writer{w: w, opt: opt}
}

// AddText adds an ASCII field to every page, unless text is empty. Call it before the first page,
// and once for each tag.
func (w *Writer) AddText(tag uint16, text string) {
	count, padded := uint32(len(text)+1), []byte(text+"\x00\x00\x00")
	if count > 4 {
		w.texts.outside(tag, typeASCII, count, padded[:count+count&1]) // values begin at even offsets
	} else if text != "" {
		w.texts.add(tag, typeASCII, count, binary.LittleEndian.Uint32(padded))
	}
}

// WritePage appends a page. It does not retain b.
func (w *Writer) WritePage(b *t4.Bitmap, res t4.Resolution) error {
	if err := w.begin(b.Width, b.Height, res); err != nil {
		return err
	}
	strip := w.opt.appendStrip(w.held.strip[:0], b, res)
	w.held = heldPage{strip: strip, width: b.Width, height: b.Height, res: res}
	return nil
}

// WriteGroup4 appends a page already encoded in T.6 with EOFB, as by t4.AppendMMR. It copies
// strip without validating it. w must have been created with default Options.
func (w *Writer) WriteGroup4(strip []byte, width, height int, res t4.Resolution) error {
	if w.opt != (Options{}) {
		return errors.New("tiff: cannot write a Group 4 strip to a file that uses another compression")
	}
	if err := w.begin(width, height, res); err != nil {
		return err
	}
	w.held = heldPage{strip: append(w.held.strip[:0], strip...), width: width, height: height, res: res}
	return nil
}

// begin validates the size of a new page and writes the previous page.
func (w *Writer) begin(width, height int, res t4.Resolution) error {
	switch {
	case w.err != nil:
		return w.err
	case w.done:
		return errors.New("tiff: cannot add a page after the file is closed")
	case width < 1 || width > t4.MaxWidth || height < 1 || height > t4.MaxRows:
		return fmt.Errorf("%w: cannot write a page of %d x %d pixels", ErrTooLarge, width, height)
	case res.X < 1 || res.Y < 1:
		return fmt.Errorf("%w: cannot write a page without a resolution", ErrUnsupported)
	case w.pages == MaxPages:
		return fmt.Errorf("%w: cannot write more than %d pages", ErrTooLarge, MaxPages)
	}
	if err := w.flush(true); err != nil {
		return err
	}
	w.pages++
	return nil
}

func (o Options) appendStrip(strip []byte, b *t4.Bitmap, res t4.Resolution) []byte {
	switch o.Coding {
	case Group3:
		strip = t4.AppendMH(strip, b, t4.MHOptions{AlignEOL: o.AlignEOL})
	case Group3MR:
		k := min(res.K(), t4.MaxPlainK)
		strip = t4.AppendMR(strip, b, t4.MROptions{K: k, AlignEOL: o.AlignEOL})
	default:
		strip = t4.AppendMMR(strip, b)
	}
	if o.LSBFirst {
		t4.Reverse(strip)
	}
	return strip
}

func (o Options) compressionFields() (compression uint32, tag uint16, options uint32) {
	switch o.Coding {
	case Group3:
	case Group3MR:
		options |= t4TwoDimensional
	default:
		return compressionGroup4, tagT6Options, 0
	}
	if o.AlignEOL {
		options |= t4AlignedEOL
	}
	return compressionGroup3, tagT4Options, options
}

// Close writes the last page. It fails if the file has no pages. Later calls return the
// same result.
func (w *Writer) Close() error {
	if w.done || w.err != nil {
		return w.err
	}
	w.done = true
	if w.pages == 0 {
		w.err = errors.New("tiff: a file needs at least one page")
		return w.err
	}
	return w.flush(false)
}

// flush writes the buffered page: its directory, the field values too large for the directory,
// then the image data.
func (w *Writer) flush(morePages bool) error {
	if w.pages == 0 {
		w.put([]byte("II*\x00\x08\x00\x00\x00"))
		return w.err
	}
	dir := w.directory()
	next := w.pos + int64(dir.size()+len(w.held.strip))
	next += next & 1 // a directory begins at an even offset
	if next > MaxFile {
		w.err = fmt.Errorf("%w: the file would have more than %d bytes", ErrTooLarge, int64(MaxFile))
		return w.err
	}
	pad := next - w.pos - int64(dir.size()+len(w.held.strip))
	link := next
	if !morePages {
		link = 0
	}
	w.put(dir.encode(w.pos, link))
	w.put(w.held.strip)
	w.put(make([]byte, pad))
	return w.err
}

func (w *Writer) put(p []byte) {
	if w.err != nil || len(p) == 0 {
		return
	}
	if _, err := w.w.Write(p); err != nil {
		w.err = fmt.Errorf("tiff: write: %w", err)
	}
	w.pos += int64(len(p))
}

// directory returns the IFD of the buffered page, with tags in ascending order.
func (w *Writer) directory() directory {
	p := w.held
	compression, optionsTag, options := w.opt.compressionFields()
	fill := uint32(fillMSBFirst)
	if w.opt.LSBFirst {
		fill = fillLSBFirst
	}
	d := directory{slices.Clone(w.texts.entries), slices.Clone(w.texts.values)}
	d.long(tagNewSubfileType, subfilePage)
	d.long(tagImageWidth, uint32(p.width))
	d.long(tagImageLength, uint32(p.height))
	d.short(tagBitsPerSample, 1)
	d.short(tagCompression, compression)
	d.short(tagPhotometric, whiteIsZero)
	d.short(tagFillOrder, fill)
	d.long(tagStripOffsets, 0) // set by encode
	d.short(tagOrientation, 1)
	d.short(tagSamplesPerPixel, 1)
	d.long(tagRowsPerStrip, uint32(p.height))
	d.long(tagStripByteCounts, uint32(len(p.strip)))
	d.outside(tagXResolution, typeRational, 1, rational(p.res.X))
	d.outside(tagYResolution, typeRational, 1, rational(p.res.Y))
	d.long(optionsTag, options)
	d.short(tagResolutionUnit, unitInch)
	// A total of 0 means unknown (TIFF 6.0, PageNumber).
	d.add(tagPageNumber, typeShort, 2, uint32(w.pages-1))
	d.outside(tagSoftware, typeASCII, uint32(len(software)), []byte(software))
	slices.SortFunc(d.entries, func(a, b entry) int { return int(a.tag) - int(b.tag) })
	return d
}

func rational(n int) []byte {
	b := binary.LittleEndian.AppendUint32(nil, uint32(n))
	return binary.LittleEndian.AppendUint32(b, 1)
}

type directory struct {
	entries []entry
	values  []byte // values too large to store inline
}

type entry struct {
	tag, typ     uint16
	count, value uint32
	outside      bool // value is an offset into directory.values
}

func (d *directory) add(tag, typ uint16, count, value uint32) {
	d.entries = append(d.entries, entry{tag, typ, count, value, false})
}

func (d *directory) long(tag uint16, v uint32)  { d.add(tag, typeLong, 1, v) }
func (d *directory) short(tag uint16, v uint32) { d.add(tag, typeShort, 1, v) }

func (d *directory) outside(tag, typ uint16, count uint32, value []byte) {
	d.entries = append(d.entries, entry{tag, typ, count, uint32(len(d.values)), true})
	d.values = append(d.values, value...)
}

func (d *directory) size() int { return 2 + 12*len(d.entries) + 4 + len(d.values) }

// encode serializes d to be written at offset, linked to the directory at nextOffset. The
// image strip must directly follow it.
func (d *directory) encode(offset, nextOffset int64) []byte {
	le := binary.LittleEndian
	b := le.AppendUint16(nil, uint16(len(d.entries)))
	strip := uint32(offset) + uint32(d.size())
	for _, e := range d.entries {
		v := e.value
		switch {
		case e.tag == tagStripOffsets:
			v = strip
		case e.outside:
			v += strip - uint32(len(d.values))
		}
		b = le.AppendUint16(b, e.tag)
		b = le.AppendUint16(b, e.typ)
		b = le.AppendUint32(b, e.count)
		b = le.AppendUint32(b, v)
	}
	b = le.AppendUint32(b, uint32(nextOffset))
	return append(b, d.values...)
}
