package threshold

import (
	"encoding/binary"
	"math/bits"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// hold is how much the pels that are set already pull the next one towards
// their colour: the more, the larger the dots are.
const hold = 56

// dots renders the pictures. Each pel's error goes to its neighbours to come, as
// Floyd and Steinberg share it. Rows alternate in direction, so that the error
// drifts to neither side.
func (s *survey) dots(b *t4.Bitmap) {
	any := false
	for i := range s.tiles {
		any = any || s.tiles[i].tone
	}
	if !any {
		return
	}
	curve := s.curve()
	d := dotter{pels: make([]dot, s.Width+2), step: 1}
	for y := range s.Height {
		tiles := s.tiles[y/s.tileHeight*s.cols:][:s.cols]
		row, out := s.Row(y), b.Row(y)
		for i := range tiles {
			if tiles[i].tone {
				x := i * tileWidth
				d.wish(x, row[x:min(x+tileWidth, s.Width)], &curve)
			}
		}
		for k := range tiles {
			i := k
			if d.step < 0 {
				i = s.cols - 1 - k
			}
			x := i * tileWidth
			n := min(tileWidth, s.Width-x)
			if !tiles[i].tone {
				d.leave(x, n)
				continue
			}
			black := d.render(x, n)
			if n == tileWidth {
				binary.BigEndian.PutUint32(out[x/8:], black)
				continue
			}
			for ; n > 0; n, x, black = n-8, x+8, black<<8 {
				out[x/8] = uint8(black >> 24)
			}
		}
		d.turn()
	}
}

// dot is a pel that is being rendered.
type dot struct {
	wish int32 // its grey with the errors of the row above, in sixteenths
	err  int32 // its error, of the row above until it is rendered
	pull int32 // towards its colour; 0 where there is no picture
}

// dotter renders rows.
type dotter struct {
	pels []dot // with a neighbour at each end
	step int   // 1 or -1: the direction of the row

	// Of the pel that comes next, if the one before is rendered.
	beside     bool
	grey, pull int32
}

// turn begins another row.
func (d *dotter) turn() { d.step, d.beside = -d.step, false }

// wish prepares pels from x on, before any of the row is rendered. The row above went
// the other way.
func (d *dotter) wish(x int, greys []uint8, curve *[256]int32) {
	n := len(greys)
	to, last, next := d.pels[x+1:][:n], d.pels[x+1-d.step:][:n], d.pels[x+1+d.step:][:n]
	for i, v := range greys {
		to[i].wish = curve[v] + 3*last[i].err + 5*to[i].err + next[i].err
	}
}

// leave leaves n pels from x on as they are.
func (d *dotter) leave(x, n int) {
	clear(d.pels[x+1:][:n])
	d.beside = false
}

// render returns which of n pels from x on are black, the first in the highest bit.
func (d *dotter) render(x, n int) (blacks uint32) {
	pels, step, i, end := d.pels, d.step, x+1, x+1+n
	if step < 0 {
		i, end = x+n, x
	}
	grey, pull := d.grey, d.pull // of which 128 is taken
	if !d.beside {
		grey, pull = (pels[i].wish+7*255)>>4, -128
	}
	for i != end {
		p := &pels[i]
		black := (grey + (pull + p.pull)) >> 31 // -1, or 0 for white
		p.err = grey + 255&black - 255
		i += step
		grey = (pels[i].wish + 7*grey + 7*255&black) >> 4
		pull = hold/2 - 128 + black&-hold
		p.pull = pull + 128
		blacks = blacks<<1 - uint32(black)
	}
	d.beside, d.grey, d.pull = true, grey, pull
	if step < 0 {
		return bits.Reverse32(blacks)
	}
	return blacks << (tileWidth - n)
}

// curve is the grey of each level in a picture, in sixteenths, to be rounded: paper,
// though grey, is white. The pel before is taken for a white one, whose error is by 255
// less than that of a black one.
func (s *survey) curve() (c [256]int32) {
	white := int32(s.white())
	for v := range c {
		c[v] = 16*min(255, int32(v)*255/white) + 8 - 7*255
	}
	return c
}
