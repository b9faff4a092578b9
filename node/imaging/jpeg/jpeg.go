// Package jpeg decodes JPEG images (ITU-T T.81) to greyscale, row by row.
//
// Fax has no colour, so chroma is not stored and, where the format allows, not decoded. A
// baseline image needs a few rows of memory, a progressive image two bytes per pixel. RGB,
// CMYK and YCCK images are converted to luminance.
package jpeg

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"image"
	stdjpeg "image/jpeg"
	"io"
	"sync"
)

// Limits on an image.
const (
	MaxSide         = 65_535
	MaxPixels       = 110_000_000
	MaxCoefficients = 256 << 20 // bytes, for a progressive image
	MaxScans        = 200       // per image; encoders write about ten
	MaxSegments     = 10_000
)

// Errors wrapped by ReadInfo and Decode.
var (
	ErrFormat      = errors.New("jpeg: damaged image")
	ErrUnsupported = errors.New("jpeg: unsupported image")
	ErrTooLarge    = errors.New("jpeg: too large")
)

// Colours is the colour space of an image's components.
type Colours byte

// Colour spaces. Guess infers it from the image's markers, for use when no container
// specifies it.
const (
	Guess Colours = iota
	YCbCr
	Direct // grey, RGB or CMYK; YCbCr mislabelled as RGB is common and is detected
)

// Options holds parameters supplied by a container such as a TIFF file.
type Options struct {
	Tables  []byte // abbreviated table-specification stream (T.81 annex B.5), or the start of an earlier image
	Colours Colours
	// UprightCMYK means that 0 is no ink. Images with an Adobe marker are inverted.
	UprightCMYK bool
}

// Info describes an image.
type Info struct {
	Width, Height int
	Components    int
	PerInchX      float64 // 0 if unknown
	PerInchY      float64
	EXIF          []byte // EXIF data in TIFF format, or nil
}

// Markers (T.81 table B.1).
const (
	sof0 = 0xC0
	sof1 = 0xC1
	sof2 = 0xC2
	dht  = 0xC4
	rst0 = 0xD0
	rst7 = 0xD7
	soi  = 0xD8
	eoi  = 0xD9
	sos  = 0xDA
	dqt  = 0xDB
	dri  = 0xDD
	app0 = 0xE0
	appE = 0xEE
)

// component is one colour component of an image.
type component struct {
	id, h, v  int
	tq        int
	wanted    bool // needed to compute luminance
	across    int  // blocks per row in an interleaved scan
	down      int
	ownAcross int // blocks per row in a non-interleaved scan
	ownDown   int
	dc        int // previous DC coefficient

	rows   []uint8 // decoded samples, across*8 wide: one MCU row or the whole image
	coeffs []int16 // progressive images only
}

type decoder struct {
	r    *bufio.Reader
	opt  Options
	info Info

	frame
	quant      [4][64]uint16 // in zigzag order
	huff       [2][4]huffman // DC, AC
	interval   int           // MCUs between restarts
	adobe      int           // Adobe colour transform, or -1
	jfif       bool
	bits       bits
	eobRun     int
	scans      int
	segmentBuf []byte
	output
}

type frame struct {
	sof        int
	comps      []component
	hmax, vmax int
}

// output is the destination of decoded rows.
type output struct {
	emit    func(row []uint8) error
	row     []uint8
	emitted int
}

// ReadInfo reads an image's header.
func ReadInfo(r io.Reader) (Info, error) {
	d := &decoder{r: bufio.NewReader(r), adobe: -1}
	for {
		m, err := d.header()
		if err != nil {
			return Info{}, err
		}
		if d.comps != nil {
			return d.info, nil
		}
		if m == sos || m == eoi {
			return Info{}, fmt.Errorf("%w: missing frame header", ErrFormat)
		}
	}
}

// Decode decodes a JPEG image to greyscale and calls emit for each row from top to bottom. 0
// is black and 255 white. The slice is valid only during the call.
func Decode(r io.Reader, opt Options, emit func([]uint8) error) error {
	d := &decoder{adobe: -1, opt: opt, output: output{emit: emit}}
	if len(opt.Tables) > 0 {
		if err := d.tables(opt.Tables); err != nil {
			return fmt.Errorf("tables: %w", err)
		}
	}
	d.r = bufio.NewReaderSize(r, 64<<10)
	for n := 0; ; n++ {
		m, err := d.header()
		switch {
		case err != nil:
			return err
		case m == eoi:
			return d.finish()
		case m == sos:
			if err := d.scan(); err != nil {
				return err
			}
			if d.emitted == d.info.Height {
				return nil
			}
		case n > MaxSegments:
			return fmt.Errorf("%w: the file has more than %d marker segments", ErrTooLarge, MaxSegments)
		}
	}
}

// tables reads the quantization and Huffman tables that precede the first scan in b.
func (d *decoder) tables(b []byte) error {
	d.r = bufio.NewReader(bytes.NewReader(b))
	for {
		if m, err := d.header(); m == sos || errors.Is(err, io.ErrUnexpectedEOF) {
			d.frame, d.interval = frame{}, 0
			return nil
		} else if err != nil {
			return err
		}
	}
}

// standardTables returns the Huffman tables of T.81 annex K.3, which cameras may omit. The standard
// library writes them into every colour image.
var standardTables = sync.OnceValue(func() *[2][4]huffman {
	var b bytes.Buffer
	var d decoder
	_ = stdjpeg.Encode(&b, image.NewRGBA(image.Rect(0, 0, 1, 1)), nil) // a buffer cannot fail
	_ = d.tables(b.Bytes())
	return &d.huff
})

func (d *decoder) marker() (int, error) {
	if m := d.bits.marker; m != 0 {
		d.bits.marker = 0
		return m, nil
	}
	for {
		c, err := d.r.ReadByte()
		if err != nil {
			return 0, truncated(err)
		}
		if c != 0xFF {
			continue // garbage between segments is common
		}
		for c == 0xFF {
			if c, err = d.r.ReadByte(); err != nil {
				return 0, truncated(err)
			}
		}
		if c != 0 {
			return int(c), nil
		}
	}
}

// truncated reports an unexpected EOF as ErrFormat.
func truncated(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("%w: file is truncated: %w", ErrFormat, io.ErrUnexpectedEOF)
	}
	return err
}

// header reads the next marker segment and returns its marker code.
func (d *decoder) header() (int, error) {
	m, err := d.marker()
	if err != nil || m == soi || m == eoi || m == 0x01 || m >= rst0 && m <= rst7 || m == sos {
		return m, err
	}
	b, err := d.segment()
	if err != nil {
		return m, err
	}
	switch {
	case m == dqt:
		err = d.readQuant(b)
	case m == dht:
		err = d.readHuffman(b)
	case m == dri:
		if len(b) < 2 {
			return m, fmt.Errorf("%w: invalid restart interval", ErrFormat)
		}
		d.interval = int(binary.BigEndian.Uint16(b))
	case m == sof0 || m == sof1 || m == sof2:
		err = d.readFrame(m, b)
	case m > sof2 && m <= 0xCF && m != 0xC8 && m != 0xCC:
		err = fmt.Errorf("%w: the image uses an uncommon compression method (frame type SOF%d); save it as a baseline JPEG", ErrUnsupported, m-sof0)
	case m >= app0 && m <= appE:
		d.readApp(m, b)
	}
	return m, err
}

// segment reads the payload after a marker. The result is valid until the next call.
func (d *decoder) segment() ([]byte, error) {
	var size [2]byte
	if _, err := io.ReadFull(d.r, size[:]); err != nil {
		return nil, truncated(err)
	}
	n := int(binary.BigEndian.Uint16(size[:])) - 2
	if n < 0 {
		return nil, fmt.Errorf("%w: invalid segment length %d", ErrFormat, n)
	}
	if cap(d.segmentBuf) < n {
		d.segmentBuf = make([]byte, 1<<16)
	}
	b := d.segmentBuf[:n]
	if _, err := io.ReadFull(d.r, b); err != nil {
		return nil, truncated(err)
	}
	return b, nil
}

// readApp parses the JFIF, EXIF and Adobe application segments.
func (d *decoder) readApp(m int, b []byte) {
	switch {
	case m == app0 && len(b) >= 12 && string(b[:5]) == "JFIF\x00":
		d.jfif = true
		x, y := float64(binary.BigEndian.Uint16(b[8:])), float64(binary.BigEndian.Uint16(b[10:]))
		switch b[7] {
		case 1:
			d.info.PerInchX, d.info.PerInchY = x, y
		case 2:
			d.info.PerInchX, d.info.PerInchY = x*2.54, y*2.54
		}
	case m == app0+1 && len(b) > 6 && string(b[:6]) == "Exif\x00\x00" && d.info.EXIF == nil:
		d.info.EXIF = append([]byte(nil), b[6:]...)
	case m == appE && len(b) >= 12 && string(b[:5]) == "Adobe":
		d.adobe = int(b[11])
	}
}

// readQuant parses a DQT segment (B.2.4.1).
func (d *decoder) readQuant(b []byte) error {
	for len(b) > 0 {
		precision, id := b[0]>>4, b[0]&15
		b = b[1:]
		if id > 3 || precision > 1 || len(b) < 64*(1+int(precision)) {
			return fmt.Errorf("%w: invalid quantization table", ErrFormat)
		}
		for i := range 64 {
			if precision == 0 {
				d.quant[id][i] = uint16(b[i])
			} else {
				d.quant[id][i] = binary.BigEndian.Uint16(b[2*i:])
			}
		}
		b = b[64*(1+int(precision)):]
	}
	return nil
}

// readFrame reads the frame header (B.2.2).
func (d *decoder) readFrame(m int, b []byte) error {
	if d.comps != nil {
		return fmt.Errorf("%w: the JPEG file has more than one frame", ErrUnsupported)
	}
	if len(b) < 6 || len(b) < 6+3*int(b[5]) {
		return fmt.Errorf("%w: invalid frame header", ErrFormat)
	}
	if b[0] != 8 {
		return fmt.Errorf("%w: the image has %d bits per sample, not 8", ErrUnsupported, b[0])
	}
	d.sof = m
	d.info.Height, d.info.Width = int(binary.BigEndian.Uint16(b[1:])), int(binary.BigEndian.Uint16(b[3:]))
	n := int(b[5])
	d.info.Components = n
	switch {
	case d.info.Width == 0 || d.info.Height == 0:
		return fmt.Errorf("%w: invalid size %d x %d pixels", ErrFormat, d.info.Width, d.info.Height)
	case d.info.Width > MaxPixels/d.info.Height:
		return fmt.Errorf("%w: the image has %d x %d pixels, the limit is %d pixels", ErrTooLarge, d.info.Width, d.info.Height, MaxPixels)
	case n != 1 && n != 3 && n != 4:
		return fmt.Errorf("%w: the image has %d colour components, not 1, 3 or 4", ErrUnsupported, n)
	}
	comps := make([]component, n)
	for i := range comps {
		c := &comps[i]
		c.id, c.h, c.v, c.tq = int(b[6+3*i]), int(b[7+3*i]>>4), int(b[7+3*i]&15), int(b[8+3*i])
		if c.h < 1 || c.h > 4 || c.v < 1 || c.v > 4 || c.tq > 3 {
			return fmt.Errorf("%w: invalid parameters for colour component %d", ErrFormat, i+1)
		}
		if n == 1 {
			c.h, c.v = 1, 1 // a single component is never interleaved
		}
		d.hmax, d.vmax = max(d.hmax, c.h), max(d.vmax, c.v)
	}
	for i := range comps {
		c := &comps[i]
		c.across = ceil(d.info.Width, 8*d.hmax) * c.h
		c.down = ceil(d.info.Height, 8*d.vmax) * c.v
		c.ownAcross = ceil(ceil(d.info.Width*c.h, d.hmax), 8)
		c.ownDown = ceil(ceil(d.info.Height*c.v, d.vmax), 8)
	}
	d.comps = comps
	return nil
}

func ceil(a, b int) int { return (a + b - 1) / b }
