package imaging

import (
	"math"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/scale"
)

// plane is a greyscale image. 0 is black and 255 white.
type plane struct {
	width, height int
	pix           []uint8
}

func newPlane(width, height int) plane {
	return plane{width, height, make([]uint8, width*height)}
}

func (p plane) row(y int) []uint8 { return p.pix[y*p.width : (y+1)*p.width] }

func fromBitmap(b *t4.Bitmap) plane {
	p := newPlane(b.Width, b.Height)
	for y := range p.height {
		bits, row := b.Row(y), p.row(y)
		for x := range row {
			if bits[x>>3]<<(x&7)&0x80 == 0 {
				row[x] = 255
			}
		}
	}
	return p
}

func (p plane) scale(width, height int) plane {
	out := plane{width: width, height: height, pix: make([]uint8, 0, width*height)}
	s := scale.New(p.width, p.height, width, height, func(row []uint8) error {
		out.pix = append(out.pix, row...)
		return nil
	})
	for y := range p.height {
		_ = s.Push(p.row(y)) // only the callback could fail
	}
	return out
}

// rowsFor returns the height that preserves p's aspect ratio when its width is scaled by s
// and its resolution changes from oldRes to newRes.
func rowsFor(p plane, s float64, oldRes, newRes t4.Resolution) int {
	shape := float64(oldRes.X) / float64(oldRes.Y) * float64(newRes.Y) / float64(newRes.X)
	return max(1, int(math.Round(float64(p.height)*s*shape)))
}
