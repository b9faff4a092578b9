package threshold

import (
	"encoding/binary"
	"math/bits"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// flat is the distance of two greys under which they are one with some noise.
const flat = 40

// By how much a thin stroke is darker than what it is on, at least: faint on white,
// noisy on what may have noise itself.
const (
	faint = 20
	noisy = 36
)

// separate finds the grey between ink and paper in a tile: between the means of
// what is darker and of what is lighter than the middle.
func (t *tile) separate() {
	if t.written {
		t.level, t.pale = 255*share/100, 255-faint
		return
	}
	if t.darkest == 255 { // what there is is too little to be seen; on white, all the same
		t.level, t.pale = 255*share/100, 255-faint
		return
	}
	middle := (int(t.darkest) + int(t.lightest)) / 2
	var n, sum [2]int
	for b, c := range t.count {
		v, side := b*(256/bins)+256/bins/2, 0
		if v > middle {
			side = 1
		}
		n[side] += int(c)
		sum[side] += int(c) * min(max(v, int(t.darkest)), int(t.lightest))
	}
	paper, dark := int(t.lightest), int(t.darkest)
	if n[1] > 0 {
		paper = sum[1] / n[1]
	}
	if n[0] > 0 {
		dark = sum[0] / n[0]
	}
	margin := noisy
	if t.lightest == 255 {
		margin = faint
	}
	t.level, t.pale = 0, uint8(max(paper-margin, 0))
	switch {
	case paper-dark >= flat:
		t.level = uint8(dark + (paper-dark)*share/100)
	case t.lightest < 112: // a black area
		t.level, t.pale = 255, 0
	}
}

// cut blackens what is darker than each tile's level, and thin strokes.
func (s *survey) cut(b *t4.Bitmap) {
	s.abreast(func(tiles []tile, top, bottom int) {
		for i := range tiles {
			if t := &tiles[i]; !t.tone {
				t.separate()
			}
		}
		for y := top; y < bottom; y++ {
			s.cutRow(y, tiles, b.Row(y))
		}
	})
}

func (s *survey) cutRow(y int, tiles []tile, out []byte) {
	row := s.Row(y)
	for i := range tiles {
		t := &tiles[i]
		if t.tone {
			continue
		}
		x, end := i*tileWidth, min((i+1)*tileWidth, s.Width)
		for ; x+8 <= end; x += 8 {
			w := binary.BigEndian.Uint64(row[x:])
			if w == allWhite {
				continue
			}
			black := under(w, t.level)
			if pale := under(w, t.pale) &^ black; pale != 0 {
				black |= s.strokes(x, y, pale)
				if t.written {
					black |= s.peaks(x, y, under(w, 255-quiet)&^black)
				}
			}
			out[x>>3] = black
		}
		for ; x < end; x++ {
			if row[x] < t.level {
				out[x>>3] |= 0x80 >> (x & 7)
			}
		}
	}
}

// under tells which of eight greys are less than level, the first in the most
// significant bit.
func under(w uint64, level uint8) uint8 {
	return uint8(less(w, level) >> 7 * 0x0102040810204080 >> 56)
}

// strokes tells which of the pels from x on, those in pale, are the middle of a
// thin stroke: darker than what is on both sides of it, across or upright. Of
// two that are equal it is the first.
func (s *survey) strokes(x, y int, pale uint8) (black uint8) {
	row := s.Row(y)
	for ; pale != 0; pale &= pale - 1 {
		i := 7 - bits.TrailingZeros8(pale)
		u := x + i
		v := int(row[u])
		if u >= 2 && u+2 < s.Width && isValley(int(row[u-2]), int(row[u-1]), v, int(row[u+1]), int(row[u+2])) ||
			y >= 2 && y+2 < s.Height && isValley(s.at(u, y-2), s.at(u, y-1), v, s.at(u, y+1), s.at(u, y+2)) {
			black |= 0x80 >> i
		}
	}
	return black
}

// peaks tells which of the pels from x on, those in pale, have none beside them that is
// much darker: they are no edge of a stroke, but a weak one beside strong ones.
func (s *survey) peaks(x, y int, pale uint8) (black uint8) {
	for ; pale != 0; pale &= pale - 1 {
		i := 7 - bits.TrailingZeros8(pale)
		u := x + i
		if s.at(u, y)-even <= min(s.at(max(u-1, 0), y), s.at(min(u+1, s.Width-1), y), s.at(u, max(y-1, 0)), s.at(u, min(y+1, s.Height-1))) {
			black |= 0x80 >> i
		}
	}
	return black
}

func (s *survey) at(x, y int) int { return int(s.Pix[y*s.Stride+x]) }

// isValley reports whether v is the darkest of five greys and the outer ones are
// lighter by as much as a stroke is.
func isValley(a, b, v, c, d int) bool {
	return v < b && v <= c && min(a, d)-v >= faint
}
