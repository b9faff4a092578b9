// Package threshold decides for each dot of a grey page whether it is black.
//
// What is written on grey paper, in bad light or on a dark screen is made black on white
// first (light.go). Then the page is looked at in tiles of some 4 mm. Where it is text or
// drawing, ink is told from paper by a grey that is chosen for the tile; strokes too thin
// to blacken a pel do it all the same. Where it is a picture, dots are set so that their density is the grey:
// by error diffusion, whose dots hold together (R. Levien, "Output dependent
// feedback in error diffusion halftoning", 1993) and so cost less on the line
// than single ones. Everything is integers: the same page gives the same pels on
// every machine.
package threshold

import "github.com/faxmesh/faxmesh/modem/t4"

// Gray is a page: 0 is black, 255 white.
type Gray struct {
	Width, Height int // pels
	Stride        int // octets from one row to the next
	Pix           []uint8
}

// NewGray returns a black page.
func NewGray(width, height int) Gray {
	return Gray{Width: width, Height: height, Stride: width, Pix: make([]uint8, width*height)}
}

// Row returns row y.
func (g Gray) Row(y int) []uint8 { return g.Pix[y*g.Stride : y*g.Stride+g.Width] }

// Kind is what a page holds.
type Kind int

// The kinds. With Auto each region is looked at.
const (
	Auto Kind = iota
	Text
	Picture
)

// share is how far from ink to paper a pel still becomes black, in percent. It
// is more than half, because ink spreads less over pels than light does.
const share = 66

// Page makes the page black and white, and may change g for that. The pels are res.X by
// res.Y to the inch, which sets the size of the tiles alone.
func Page(g Gray, res t4.Resolution, as Kind) *t4.Bitmap {
	b := t4.NewBitmap(g.Width, g.Height)
	if g.Width == 0 || g.Height == 0 {
		return b
	}
	s := look(g, res)
	if as != Picture {
		s.brighten(res, as == Text)
	}
	switch as {
	case Text:
	case Picture:
		for i := range s.tiles {
			s.tiles[i].tone = s.tiles[i].darkest < 255
		}
	default:
		if s.findPictures() && s.blacken(res, false) {
			s.blacken(res, true) // what was on a ground, as the frame of a table in grey
		}
	}
	s.cut(b)
	s.dots(b)
	return b
}
