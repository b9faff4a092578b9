package source

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/faxmesh/faxmesh/node/imaging/jpeg"
)

// Photometric interpretations.
const (
	tiffWhiteIsZero = 0
	tiffBlackIsZero = 1
	tiffRGB         = 2
	tiffPalette     = 3
	tiffCMYK        = 5
	tiffYCbCr       = 6
	tiffLab         = 8
)

// Sample formats.
const (
	tiffSigned  = 2
	tiffFloat   = 3
	tiffUntyped = 4
)

// photometric returns the photometric interpretation. If the tag is missing, it assumes RGB
// for three or more samples, fax polarity for one bit, and otherwise BlackIsZero.
func (d *directory) photometric() int {
	missing := tiffBlackIsZero
	switch {
	case d.number(tagSamples, 1) >= 3:
		missing = tiffRGB
	case d.number(tagBits, 1) == 1:
		missing = tiffWhiteIsZero
	}
	return d.number(tagPhotometric, missing)
}

func (p *tiffImage) pixelRows(ctx context.Context, planes []io.Reader, rowCount int, emit func([]uint8) error) error {
	each := p.samples / len(planes) // samples per plane
	size := (p.across*each*p.bits + 7) / 8
	one := make([]byte, size)
	all, out := one, make([]uint8, p.across)
	if len(planes) > 1 {
		all = make([]byte, size*len(planes))
	}
	nbytes := p.bits / 8
	for range rowCount {
		if err := ctx.Err(); err != nil {
			return err
		}
		for k, r := range planes {
			if _, err := io.ReadFull(r, one); err != nil {
				return decodeError(err, "TIFF")
			}
			if p.predictor {
				p.integrate(one, each)
			}
			for x := 0; len(planes) > 1 && x < p.across; x++ {
				copy(all[(x*len(planes)+k)*nbytes:], one[x*nbytes:(x+1)*nbytes])
			}
		}
		p.grey(out, all)
		if err := emit(out); err != nil {
			return err
		}
	}
	return nil
}

// integrate reverses the horizontal differencing of a row (TIFF 6.0 section 14).
func (p *tiffImage) integrate(b []byte, samples int) {
	switch p.bits {
	case 8:
		for i := samples; i < len(b); i++ {
			b[i] += b[i-samples]
		}
	case 16:
		for i := 2 * samples; i+1 < len(b); i += 2 {
			p.order.PutUint16(b[i:], p.order.Uint16(b[i:])+p.order.Uint16(b[i-2*samples:]))
		}
	case 32:
		for i := 4 * samples; i+3 < len(b); i += 4 {
			p.order.PutUint32(b[i:], p.order.Uint32(b[i:])+p.order.Uint32(b[i-4*samples:]))
		}
	}
}

func (p *tiffImage) grey(row []uint8, b []byte) {
	if p.bits == 8 && p.samples == 1 && p.photometric == tiffBlackIsZero {
		copy(row, b)
		return
	}
	if p.bits < 8 || p.samples == 1 {
		for x := range row {
			row[x] = p.single(b, x*p.samples)
		}
		return
	}
	size := p.bits / 8
	high := 0 // offset of a sample's most significant byte
	if p.order == binary.ByteOrder(binary.LittleEndian) {
		high = size - 1
	}
	n := p.samples * size
	for x := range row {
		px := b[x*n+high : (x+1)*n]
		row[x] = p.pixel(px, size)
	}
}

// single returns the grey value of the pixel at sample index i, for images with one channel
// or fewer than 8 bits per sample.
func (p *tiffImage) single(b []byte, i int) uint8 {
	var v uint8
	switch {
	case p.bits < 8:
		at := i * p.bits
		v = b[at>>3] >> (8 - p.bits - at&7) & (1<<p.bits - 1)
		if p.photometric != tiffPalette {
			v *= uint8(255 / (1<<p.bits - 1))
		}
		if p.photometric == tiffRGB {
			return p.packedRGB(b, i)
		}
	case p.bits == 8:
		v = b[i]
	default:
		all := uint32(0)
		if p.bits == 16 {
			all = uint32(p.order.Uint16(b[2*i:]))
		} else {
			all = p.order.Uint32(b[4*i:])
		}
		if p.used != nil {
			*p.used |= all
		}
		v = uint8(all >> p.low)
	}
	switch p.photometric {
	case tiffWhiteIsZero:
		return 255 - v
	case tiffPalette:
		return p.palette[v]
	}
	return v
}

// packedRGB returns the grey value of an RGB pixel with fewer than 8 bits per sample.
func (p *tiffImage) packedRGB(b []byte, i int) uint8 {
	var c [3]uint8
	for k := range c {
		at := (i + k) * p.bits
		c[k] = b[at>>3] >> (8 - p.bits - at&7) & (1<<p.bits - 1) * uint8(255/(1<<p.bits-1))
	}
	return luma(c[0], c[1], c[2])
}

// pixel returns the grey value of a multi-channel pixel. The high bytes of its samples are
// step bytes apart in px.
func (p *tiffImage) pixel(px []byte, step int) uint8 {
	colours := 1
	var v uint8
	switch p.photometric {
	case tiffWhiteIsZero:
		v = 255 - px[0]
	case tiffRGB:
		colours = 3
		v = luma(px[0], px[step], px[2*step])
	case tiffPalette:
		v = p.palette[px[0]]
	case tiffCMYK:
		colours, v = 4, fromInk(px[0], px[step], px[2*step], px[3*step])
		if p.alpha == 1 { // premultiplied inks already leave the paper white
			return v
		}
	case tiffYCbCr, tiffLab:
		return px[0]
	default:
		v = px[0]
	}
	switch {
	case p.alpha == 1:
		// A premultiplied value cannot exceed alpha.
		a := px[colours*step]
		return min(v, a) + 255 - a
	case p.alpha == 2:
		return onPaper(v, px[colours*step])
	}
	return v
}

func jpegError(err error) error {
	for from, to := range map[error]error{
		jpeg.ErrFormat: ErrDamaged, jpeg.ErrUnsupported: ErrUnsupported, jpeg.ErrTooLarge: ErrTooLarge,
	} {
		if errors.Is(err, from) {
			return fmt.Errorf("%w: cannot read the JPEG image: %w", to, err)
		}
	}
	return err
}
