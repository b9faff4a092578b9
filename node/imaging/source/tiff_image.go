package source

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/bits"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/jpeg"
)

// Compressions.
const (
	tiffPlain      = 1
	tiffRLE        = 2
	tiffGroup3     = 3
	tiffGroup4     = 4
	tiffLZW        = 5
	tiffOldJPEG    = 6
	tiffJPEG       = 7
	tiffDeflate    = 8
	tiffT85        = 9
	tiffJBIG       = 34661
	tiffOldDeflate = 32946
	tiffPackBits   = 32773
)

// maxCoded is the size limit in bytes of a Group 3 or 4 strip or tile.
const maxCoded = 64 << 20

// tiffImage is a TIFF page in any pixel format.
type tiffImage struct {
	src           io.ReaderAt
	end           int64 // file size
	order         binary.ByteOrder
	width, height int
	bits, samples int
	photometric   int
	palette       []uint8
	alpha         int     // 0: none, 1: premultiplied, 2: straight
	low           int     // low bits dropped from a single-channel sample
	used          *uint32 // if not nil, accumulates the OR of all single-channel samples
	tiffCoding
	tiffLayout
}

// tiffCoding describes how an image's data is encoded.
type tiffCoding struct {
	compression int
	predictor   bool
	lsbFirst    bool
	t4Options   int
	tables      []byte
	odd         int    // sample size if 9 to 15 bits, of which 8 are read; else 0
	block       [2]int // chroma subsampling if only Y is read; else 0
}

// tiffLayout describes the tiles or strips of an image.
type tiffLayout struct {
	planes  int // 1, or one per sample in planar configuration
	across  int // tile width, or the image width for strips
	down    int // rows per tile or strip
	offsets []uint32
	counts  []uint32
}

func (d *directory) image(r *raster, size int64) (*tiffImage, error) {
	p := &tiffImage{
		src: d.src, end: size, order: d.order, width: r.width, height: r.height,
		bits: d.number(tagBits, 1), samples: d.number(tagSamples, 1),
		photometric: d.photometric(), alpha: d.number(tagExtra, 0),
		tiffCoding: tiffCoding{
			compression: d.number(tagCompression, tiffPlain), predictor: d.number(tagPredictor, 1) == 2,
			lsbFirst: d.number(tagFillOrder, 1) == 2, t4Options: d.number(tagT4Options, 0),
		},
		tiffLayout: tiffLayout{planes: 1, across: r.width, down: min(d.number(tagRowsPerStrip, r.height), r.height)},
	}
	if d.number(tagPlanar, 1) == 2 {
		p.planes = p.samples
	}
	if err := p.validate(d); err != nil {
		return nil, err
	}
	if err := p.segments(d); err != nil {
		return nil, err
	}
	p.low = p.bits - 8
	return p, p.colours(d)
}

func tiffRefused(detail string) error {
	return fmt.Errorf("%w: %s; save it as PNG or PDF, or as TIFF with 8 bits and LZW", ErrUnsupported, detail)
}

func (p *tiffImage) validate(d *directory) error {
	all, err := d.numbers(tagBits)
	if err != nil {
		return err
	}
	for _, v := range all {
		if int(v) != p.bits {
			return tiffRefused("the TIFF page has channels of different bit depths")
		}
	}
	isJPEG := p.compression == tiffJPEG || p.compression == tiffOldJPEG
	isFax := p.compression >= tiffRLE && p.compression <= tiffGroup4
	if !isJPEG && !isFax && !p.predictor {
		p.narrow(d)
	}
	colours := map[int]int{tiffWhiteIsZero: 1, tiffBlackIsZero: 1, tiffRGB: 3, tiffPalette: 1, tiffCMYK: 4, tiffYCbCr: 3, tiffLab: 3}[p.photometric]
	if p.photometric == tiffLab && p.samples == 1 {
		colours = 1
	}
	sub := d.number(tagSubsampling, 2)
	switch format := d.number(tagSampleFormat, 1); {
	case format == tiffSigned || format == tiffFloat:
		return tiffRefused("the TIFF page has signed or floating-point samples, whose black and white levels are undefined")
	case format > tiffFloat && format != tiffUntyped:
		return tiffRefused("the TIFF page has an unsupported sample format")
	case colours == 0 || p.samples < colours || p.samples > 8,
		p.bits != 1 && p.bits != 2 && p.bits != 4 && p.bits != 8 && p.bits != 16 && p.bits != 32,
		isFax && (p.bits != 1 || p.samples != 1), isJPEG && (p.bits != 8 || p.planes > 1),
		p.planes > 1 && p.bits < 8, p.photometric == tiffPalette && (p.bits > 8 || p.planes > 1),
		p.photometric == tiffYCbCr && !isJPEG && (sub != 1 || p.bits != 8):
		return tiffRefused(fmt.Sprintf("the TIFF page has an unsupported colour format (photometric %d, %d x %d bits, compression %d)", p.photometric, p.samples, p.bits, p.compression))
	}
	if predictor := d.number(tagPredictor, 1); predictor > 2 || predictor == 2 && p.bits < 8 {
		return tiffRefused(fmt.Sprintf("the TIFF page uses unsupported predictor %d", predictor))
	}
	switch p.compression {
	case tiffPlain, tiffRLE, tiffGroup3, tiffGroup4, tiffLZW, tiffOldJPEG, tiffJPEG, tiffDeflate, tiffOldDeflate, tiffPackBits:
	case tiffT85, tiffJBIG:
		return tiffRefused("the TIFF page uses JBIG, which is supported only for black-and-white pages of fax size in strips")
	default:
		return tiffRefused(fmt.Sprintf("the TIFF page uses unsupported compression %d", p.compression))
	}
	if p.samples == colours {
		p.alpha = 0
	}
	return nil
}

// narrow simplifies two rare pixel formats for the decoder: it configures p to read 9- to 15-bit
// samples as 8 bits, and subsampled YCbCr as greyscale (only the Y channel).
func (p *tiffImage) narrow(d *directory) {
	if p.bits > 8 && p.bits < 16 && p.photometric != tiffPalette {
		p.odd, p.bits = p.bits, 8
		return
	}
	v, err := d.numbers(tagSubsampling)
	if len(v) == 0 {
		v = []uint32{2, 2}
	}
	if err != nil || len(v) < 2 || v[0]*v[1] == 1 || p.photometric != tiffYCbCr || p.samples != 3 || p.bits != 8 || p.planes > 1 {
		return
	}
	if known := []uint32{1, 2, 4}; slices.Contains(known, v[0]) && slices.Contains(known, v[1]) {
		p.block, p.samples, p.photometric = [2]int{int(v[0]), int(v[1])}, 1, tiffBlackIsZero
	}
}

func (p *tiffImage) segments(d *directory) (err error) {
	offsets, counts := uint16(tagStripOffsets), uint16(tagStripCounts)
	if _, tiled := d.fields[tagTileWidth]; tiled {
		p.across, p.down = d.number(tagTileWidth, 0), d.number(tagTileLength, 0)
		if p.across < 1 || p.down < 1 || p.across > MaxSide || p.down > MaxSide || p.across > MaxPixels/p.down {
			return tiffDamaged("invalid tile size")
		}
		if _, own := d.fields[tagTileOffsets]; own {
			offsets, counts = tagTileOffsets, tagTileCounts
		}
	}
	if p.down < 1 {
		return tiffDamaged("invalid number of rows per strip")
	}
	if at := d.number(tagOldJPEG, 0); p.compression == tiffOldJPEG && at > 0 {
		// The whole page is one JPEG image, regardless of the strips.
		p.across, p.down = p.width, p.height
		p.offsets, p.counts = []uint32{uint32(at)}, []uint32{uint32(d.number(tagOldJPEGSize, 0))}
		return nil
	}
	if p.offsets, err = d.numbers(offsets); err != nil {
		return err
	}
	if p.counts, err = d.numbers(counts); err != nil {
		return err
	}
	n := p.columns() * ((p.height + p.down - 1) / p.down) * p.planes
	if len(p.offsets) < n {
		return tiffDamaged(fmt.Sprintf("%d of the page's %d strips or tiles are missing", n-len(p.offsets), n))
	}
	return nil
}

// columns returns the number of tiles across the page.
func (p *tiffImage) columns() int { return (p.width + p.across - 1) / p.across }

// colours converts the palette to grey and reads the JPEG tables.
func (p *tiffImage) colours(d *directory) (err error) {
	if p.photometric == tiffPalette {
		v, err := d.numbers(tagColourMap)
		if err != nil {
			return err
		}
		n := 1 << p.bits
		if len(v) < 3*n {
			return tiffDamaged("missing palette")
		}
		for i := range n {
			p.palette = append(p.palette, luma(uint8(v[i]>>8), uint8(v[n+i]>>8), uint8(v[2*n+i]>>8)))
		}
	}
	if f := d.fields[tagJPEGTables]; f.typ == tiffUndefined || f.typ == tiffByte {
		p.tables, err = d.raw(tagJPEGTables, 1)
	}
	return err
}

// rows passes the page's grey rows to emit. It brightens a 16- or 32-bit grey image whose
// samples are all below a quarter of the range: many programs store 10- to 14-bit sensor data
// that way without declaring the white level.
func (p *tiffImage) rows(ctx context.Context, emit func([]uint8) error) error {
	if p.bits < 16 || p.samples > 1 {
		return p.decode(ctx, emit)
	}
	look := *p
	look.used = new(uint32)
	light := errors.New("the TIFF page's pixel values use the full range of their bit depth")
	err := look.decode(ctx, func([]uint8) error {
		if bits.Len32(*look.used) > p.bits-2 {
			return light
		}
		return nil
	})
	if err == light || *look.used == 0 {
		return p.decode(ctx, emit)
	} else if err != nil {
		return err
	}
	look.used, look.low = nil, max(0, bits.Len32(*look.used)-8)
	return look.decode(ctx, emit)
}

// decode passes the page's grey rows to emit, without adjusting their brightness.
func (p *tiffImage) decode(ctx context.Context, emit func([]uint8) error) error {
	columns := p.columns()
	perPlane := columns * ((p.height + p.down - 1) / p.down)
	var band []uint8
	if columns > 1 || p.across != p.width {
		band = make([]uint8, p.width*min(p.down, p.height))
	}
	for y := 0; y < p.height; y += p.down {
		rows := min(p.down, p.height-y)
		for c := range columns {
			i := y/p.down*columns + c
			n := 0
			err := p.segment(ctx, i, perPlane, rows, func(row []uint8) error {
				if n++; n > rows {
					return errEnough
				}
				if band == nil {
					return emit(row)
				}
				copy(band[(n-1)*p.width+c*p.across:n*p.width], row)
				return nil
			})
			if err != nil && !errors.Is(err, errEnough) {
				return err
			}
			if n < rows {
				return tiffDamaged("a strip or tile has too few rows")
			}
		}
		for i := 0; band != nil && i < rows; i++ {
			if err := emit(band[i*p.width : (i+1)*p.width]); err != nil {
				return err
			}
		}
	}
	return nil
}

// errEnough stops the decoding of a tile that extends past the bottom of the page.
var errEnough = errors.New("enough")

// segment decodes strip or tile i, combining all colour planes. perPlane is the number of
// strips or tiles in each plane.
func (p *tiffImage) segment(ctx context.Context, i, perPlane, rowCount int, emit func([]uint8) error) error {
	switch p.compression {
	case tiffJPEG, tiffOldJPEG:
		return p.jpegRows(i, emit)
	case tiffRLE, tiffGroup3, tiffGroup4:
		return p.faxRows(ctx, i, rowCount, emit)
	}
	planes := make([]io.Reader, p.planes)
	for k := range planes {
		r, err := p.samplesOf(i + k*perPlane)
		if err != nil {
			return err
		}
		planes[k] = r
	}
	return p.pixelRows(ctx, planes, rowCount, emit)
}

func (p *tiffImage) jpegRows(i int, emit func([]uint8) error) error {
	opt := jpeg.Options{Tables: p.tables, Colours: jpeg.Direct}
	if i > 0 { // some programs write tables into the first strip only
		first, _ := io.ReadAll(io.LimitReader(p.encoded(0), 4<<10)) // decoding that strip has reported any error
		opt.Tables = slices.Concat(p.tables, first)
	}
	switch p.photometric {
	case tiffYCbCr:
		opt.Colours = jpeg.YCbCr
	case tiffCMYK:
		opt.UprightCMYK = true
	}
	info, err := jpeg.ReadInfo(p.encoded(i))
	if err != nil {
		return jpegError(err)
	}
	if info.Width > MaxSide || info.Width < min(p.across, p.width) {
		return tiffDamaged("a JPEG strip or tile has the wrong width")
	}
	negative := p.photometric == tiffWhiteIsZero
	var wrong error
	err = jpeg.Decode(p.encoded(i), opt, func(row []uint8) error {
		if negative {
			for x := range row {
				row[x] = 255 - row[x]
			}
		}
		wrong = emit(row[:min(len(row), p.across)])
		return wrong
	})
	if err == wrong {
		return wrong
	}
	return jpegError(err)
}

// faxRows decodes a Group 3 or 4 strip or tile of a page that package tiff does not
// support.
func (p *tiffImage) faxRows(ctx context.Context, i, rowCount int, emit func([]uint8) error) error {
	data, err := io.ReadAll(io.LimitReader(p.encoded(i), maxCoded))
	if err != nil {
		return err
	}
	if p.lsbFirst {
		t4.Reverse(data)
	}
	var b *t4.Bitmap
	switch {
	case p.compression == tiffRLE:
		b, err = t4.DecodeRLE(data, p.across, rowCount)
	case p.compression == tiffGroup4:
		if b, err = t4.DecodeMMR(data, p.across, rowCount); errors.Is(err, t4.ErrTooLarge) && b != nil {
			err = nil // the tile extends past the bottom of the page
		}
	case p.t4Options&1 != 0:
		b, _ = t4.DecodeMR(data, p.across, rowCount)
	default:
		b, _ = t4.DecodeMH(data, p.across, rowCount)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return bitmapRows(b)(ctx, func(row []uint8) error {
		if p.photometric == tiffBlackIsZero {
			for x := range row {
				row[x] = 255 - row[x]
			}
		}
		return emit(row)
	})
}
