package source

import (
	"context"
	"fmt"
	"image"
	"math"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/scale"
)

// rowDecoder decodes an image and emits its greyscale rows from top to bottom. A row is
// valid until emit returns.
type rowDecoder func(ctx context.Context, emit func(row []uint8) error) error

// raster is a page that is a raster image.
type raster struct {
	width, height int     // as stored
	perMetreX     float64 // resolution as stored, 0 if unknown
	perMetreY     float64
	orientation   int // EXIF and TIFF orientation, 1 to 8
	bilevel       bool
	rows          rowDecoder
	inColour      func() (image.Image, error) // may be nil
}

const (
	inch       = 25.4 // mm
	metreInch  = 39.3700787
	minPerInch = 10 // resolutions outside this range are encoder errors
	maxPerInch = 9600

	// An image that is shorter than minLength only because of a high resolution has no known size either.
	minLength       = 50 // mm
	maxSmallPerInch = 450
)

func checkPixels(width, height int) error {
	switch {
	case width < 1 || height < 1:
		return fmt.Errorf("%w: the image has no pixels", ErrDamaged)
	case width > MaxSide || height > MaxSide || width > MaxPixels/height:
		return fmt.Errorf("%w: the image has %d x %d pixels, the limit is %d pixels; save it at a smaller size", ErrTooLarge, width, height, MaxPixels)
	}
	return nil
}

func (r *raster) transposed() bool { return r.orientation >= 5 }

func (r *raster) Size() Size {
	ok := func(perMetre float64) bool {
		return perMetre >= minPerInch*metreInch && perMetre <= maxPerInch*metreInch
	}
	if !ok(r.perMetreX) || !ok(r.perMetreY) {
		return Size{}
	}
	s := Size{float64(r.width) / r.perMetreX * 1000, float64(r.height) / r.perMetreY * 1000}
	if max(s.Width, s.Height) < minLength && r.perMetreX > maxSmallPerInch*metreInch {
		return Size{}
	}
	if r.transposed() {
		s.Width, s.Height = s.Height, s.Width
	}
	return s
}

func (r *raster) Pixels() (width, height int) {
	if r.transposed() {
		return r.height, r.width
	}
	return r.width, r.height
}

func (r *raster) Gray(ctx context.Context, width, height int, band func(y int, rows []uint8) error) error {
	if width < 1 || height < 1 || width > MaxSide || height > MaxSide || width > MaxPixels/height {
		return fmt.Errorf("source: cannot render a page at %d x %d pixels", width, height)
	}
	if r.orientation > 1 {
		return r.reorient(ctx, width, height, band)
	}
	y := 0
	return r.scaled(ctx, width, height, func(row []uint8) error {
		y++
		return band(y-1, row)
	})
}

// scaled emits the rows in stored orientation, resized to width x height.
func (r *raster) scaled(ctx context.Context, width, height int, emit func(row []uint8) error) error {
	s := scale.New(r.width, r.height, width, height, emit)
	n := 0
	err := r.rows(ctx, func(row []uint8) error {
		if n++; n > r.height {
			return fmt.Errorf("source: decoder produced row %d of an image with only %d rows", n, r.height)
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		return s.Push(row[:r.width])
	})
	if err == nil && n != r.height {
		err = fmt.Errorf("%w: the image has only %d of %d rows", ErrDamaged, n, r.height)
	}
	return err
}

// reorient buffers the image at its output size and applies the orientation by flipping and
// transposing.
func (r *raster) reorient(ctx context.Context, width, height int, band func(y int, rows []uint8) error) error {
	o := r.orientation
	right := o == 2 || o == 3 || o == 6 || o == 7
	bottom := o == 3 || o == 4 || o == 7 || o == 8
	w, h := width, height
	if r.transposed() {
		w, h = height, width
	}
	pix := make([]uint8, 0, w*h)
	if err := r.scaled(ctx, w, h, func(row []uint8) error {
		pix = append(pix, row...)
		return nil
	}); err != nil {
		return err
	}
	row := make([]uint8, width)
	for y := range height {
		v := y
		if bottom {
			v = height - 1 - y
		}
		for x := range row {
			u := x
			if right {
				u = width - 1 - x
			}
			if r.transposed() {
				row[x] = pix[u*w+v]
			} else {
				row[x] = pix[v*w+u]
			}
		}
		if err := band(y, row); err != nil {
			return err
		}
	}
	return nil
}

func (r *raster) Bitmap(ctx context.Context) (*t4.Bitmap, t4.Resolution, error) {
	width, height := r.Pixels()
	if !r.bilevel || width > t4.MaxWidth || height > t4.MaxRows {
		return nil, t4.Resolution{}, nil
	}
	b := t4.NewBitmap(width, height)
	err := r.Gray(ctx, width, height, func(y int, rows []uint8) error {
		bits := b.Row(y)
		for x, v := range rows {
			if v < 128 {
				bits[x>>3] |= 0x80 >> (x & 7)
			}
		}
		return nil
	})
	if err != nil {
		return nil, t4.Resolution{}, err
	}
	res := t4.Resolution{}
	if size := r.Size(); size.Width > 0 {
		res.X = int(math.Round(float64(width) / size.Width * inch))
		res.Y = int(math.Round(float64(height) / size.Height * inch))
	}
	return b, res, nil
}

// luma converts RGB to grey with JPEG's weights (ITU-T T.871), which sum to 65536.
func luma(r, g, b uint8) uint8 {
	return uint8((19595*uint32(r) + 38470*uint32(g) + 7471*uint32(b) + 1<<15) >> 16)
}

// onPaper composites a grey value with the given alpha over white.
func onPaper(v, alpha uint8) uint8 {
	a := uint32(alpha)
	return uint8((uint32(v)*a + 255*(255-a) + 127) / 255)
}
