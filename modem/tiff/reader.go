package tiff

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// File is an open TIFF file. It reads pages on demand and does not cache them. It is safe
// for concurrent use if the underlying reader is.
type File struct {
	r     io.ReaderAt
	size  int64
	order binary.ByteOrder
	pages []directoryPage
	dirs  []uint32 // offsets of all directories
}

// directoryPage holds the fields of a page's image file directory (IFD).
type directoryPage struct {
	at            uint32 // offset of the directory
	width, height uint32
	bits, samples uint32
	compression   uint32
	photometric   uint32
	fillOrder     uint32
	orientation   uint32
	t4Options     uint32
	unit          uint32
	xRes, yRes    float64
	tiled         bool
	strips        strips
}

// strips locates the image data of a page.
type strips struct {
	rows            uint32 // RowsPerStrip
	offsets, counts field
}

// field is a TIFF directory entry. inline holds the value if it fits in four bytes, and
// otherwise the value's file offset.
type field struct {
	typ    uint16
	count  uint32
	inline [4]byte
}

// Open reads the directories of a TIFF file of size bytes. Errors wrap ErrFormat,
// ErrUnsupported, ErrTooLarge or an error from r.
func Open(r io.ReaderAt, size int64) (*File, error) {
	f, err := OpenPartial(r, size)
	if err != nil {
		return nil, err
	}
	return f, nil
}

// OpenPartial is like Open. If a directory is damaged, as in a file that was cut off, it returns the
// pages before it, if there are any, together with the error.
func OpenPartial(r io.ReaderAt, size int64) (*File, error) {
	f := &File{r: r, size: size}
	if size > MaxFile {
		return nil, fmt.Errorf("%w: the file has more than %d bytes", ErrTooLarge, int64(MaxFile))
	}
	var head [8]byte
	if err := f.read(head[:], 0); err != nil {
		return nil, fmt.Errorf("header: %w", err)
	}
	switch string(head[:4]) {
	case "II*\x00":
		f.order = binary.LittleEndian
	case "MM\x00*":
		f.order = binary.BigEndian
	case "II+\x00", "MM\x00+":
		return nil, fmt.Errorf("%w: BigTIFF is not supported; save it as a classic TIFF file", ErrUnsupported)
	default:
		return nil, fmt.Errorf("%w: no TIFF header", ErrFormat)
	}
	if err := f.readDirectories(int64(f.order.Uint32(head[4:]))); errors.Is(err, ErrFormat) && len(f.pages) > 0 {
		return f, err
	} else if err != nil {
		return nil, err
	}
	if len(f.pages) == 0 {
		return nil, fmt.Errorf("%w: the file has no pages", ErrFormat)
	}
	return f, nil
}

// Len returns the number of pages.
func (f *File) Len() int { return len(f.pages) }

func (f *File) readDirectories(offset int64) error {
	seen := map[int64]bool{}
	for offset != 0 {
		n := len(seen) + 1
		if seen[offset] {
			return fmt.Errorf("%w: image directory %d links back to an earlier one", ErrFormat, n-1)
		}
		if n > MaxPages {
			return fmt.Errorf("%w: the file has more than %d pages", ErrTooLarge, MaxPages)
		}
		seen[offset] = true
		f.dirs = append(f.dirs, uint32(offset))
		page, isPage, next, err := f.readDirectory(offset)
		if err != nil {
			return fmt.Errorf("directory %d: %w", n, err)
		}
		if isPage {
			page.at = uint32(offset)
			f.pages = append(f.pages, page)
		}
		offset = next
	}
	return nil
}

// readDirectory reads the directory at offset and returns the next directory's offset. isPage
// is false for thumbnails and masks.
func (f *File) readDirectory(offset int64) (p directoryPage, isPage bool, next int64, err error) {
	var n [2]byte
	if err := f.read(n[:], offset); err != nil {
		return p, false, 0, err
	}
	fields := int(f.order.Uint16(n[:]))
	if fields > MaxFields {
		return p, false, 0, fmt.Errorf("%w: the image directory has %d fields; the limit is %d", ErrTooLarge, fields, MaxFields)
	}
	b := make([]byte, fields*12+4)
	if err := f.read(b, offset+2); err != nil {
		return p, false, 0, err
	}
	p = directoryPage{
		bits: 1, samples: 1, compression: compressionNone, fillOrder: fillMSBFirst,
		orientation: 1, unit: unitInch, strips: strips{rows: 1<<32 - 1},
	}
	isPage = true
	for ; len(b) > 4; b = b[12:] {
		v := field{typ: f.order.Uint16(b[2:]), count: f.order.Uint32(b[4:])}
		copy(v.inline[:], b[8:])
		switch tag := f.order.Uint16(b); tag {
		case tagNewSubfileType:
			kind := f.number(v)
			isPage = isPage && (kind == noNumber || kind&(subfileReduced|subfileMask) == 0)
		case tagSubfileType:
			isPage = isPage && f.number(v) != oldReduced
		default:
			f.set(&p, tag, v)
		}
	}
	return p, isPage, int64(f.order.Uint32(b)), nil
}

func (f *File) set(p *directoryPage, tag uint16, v field) {
	switch tag {
	case tagImageWidth:
		p.width = f.number(v)
	case tagImageLength:
		p.height = f.number(v)
	case tagBitsPerSample:
		p.bits = f.number(v)
	case tagCompression:
		p.compression = f.number(v)
	case tagPhotometric:
		p.photometric = f.number(v)
	case tagFillOrder:
		p.fillOrder = f.number(v)
	case tagStripOffsets:
		p.strips.offsets = v
	case tagOrientation:
		p.orientation = f.number(v)
	case tagSamplesPerPixel:
		p.samples = f.number(v)
	case tagRowsPerStrip:
		p.strips.rows = f.number(v)
	case tagStripByteCounts:
		p.strips.counts = v
	case tagXResolution:
		p.xRes = f.rational(v)
	case tagYResolution:
		p.yRes = f.rational(v)
	case tagT4Options:
		p.t4Options = f.number(v)
	case tagResolutionUnit:
		p.unit = f.number(v)
	case tagTileWidth:
		p.tiled = true
	}
}

// noNumber is the result of number for a field that is not a single integer.
const noNumber = 1<<32 - 1

// number returns the value of a field that holds a single integer. For other fields, such
// as BitsPerSample of a colour page, it returns noNumber, which fails validation.
func (f *File) number(v field) uint32 {
	switch {
	case v.typ == typeByte && v.count == 1:
		return uint32(v.inline[0])
	case v.typ == typeShort && v.count == 1:
		return uint32(f.order.Uint16(v.inline[:]))
	case v.typ == typeLong && v.count == 1:
		return f.order.Uint32(v.inline[:])
	}
	return noNumber
}

// rational returns the value of a RATIONAL field, or 0 if it is invalid. It also accepts an
// integer, which some writers use.
func (f *File) rational(v field) float64 {
	if n := f.number(v); n != noNumber {
		return float64(n)
	}
	var b [8]byte
	if v.typ != typeRational || v.count != 1 || f.read(b[:], int64(f.order.Uint32(v.inline[:]))) != nil {
		return 0
	}
	num, den := f.order.Uint32(b[:]), f.order.Uint32(b[4:])
	if den == 0 {
		return 0
	}
	return float64(num) / float64(den)
}

func (f *File) numbers(v field, maxCount int) ([]uint32, error) {
	size := map[uint16]int{typeShort: 2, typeLong: 4}[v.typ]
	if size == 0 {
		return nil, fmt.Errorf("%w: a required TIFF field is missing or has the wrong type", ErrFormat)
	}
	n := int(min(int64(v.count), int64(maxCount)))
	b := v.inline[:]
	if int64(v.count)*int64(size) > int64(len(b)) {
		b = make([]byte, n*size)
		if err := f.read(b, int64(f.order.Uint32(v.inline[:]))); err != nil {
			return nil, err
		}
	}
	out := make([]uint32, n)
	for i := range out {
		if size == 2 {
			out[i] = uint32(f.order.Uint16(b[2*i:]))
		} else {
			out[i] = f.order.Uint32(b[4*i:])
		}
	}
	return out, nil
}

// read fills b from the given file offset. Reading outside the file returns ErrFormat.
func (f *File) read(b []byte, offset int64) error {
	if offset < 0 || offset > f.size || int64(len(b)) > f.size-offset {
		return fmt.Errorf("%w: data at offset %d extends outside the file", ErrFormat, offset)
	}
	if n, err := f.r.ReadAt(b, offset); n < len(b) {
		return fmt.Errorf("tiff: read: %w", err)
	}
	return nil
}
