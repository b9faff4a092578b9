package threshold

import (
	"image"
	"math"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// The bars of a small bar code are less than two pixels wide. Rounding each edge by itself
// changes the distances between edges by up to a pixel, which is more than readers accept.
// So the edges of a row are rounded together, keeping those distances as exact as possible.

// unit is the number of steps per pixel in which edges are measured.
const unit = 64

// narrowBar is the width below which bars and gaps need their edges fitted.
const narrowBar = unit * 9 / 4

// barCodes returns a mask of the cells in and around bar codes.
func (p *page) barCodes() grid { return p.bars.dilate(1, 0).erode(4, 1).dilate(5, 1) }

// fitBars redraws bar codes with narrow vertical bars in b, so that the bar widths keep their
// ratios, and reports whether it found any. It skips photographs.
func (p *page) fitBars(b *t4.Bitmap, photoMask grid) (found bool) {
	if p.bars.isAll(0) {
		return false
	}
	bars := p.barCodes()
	var profile, edges []int
	for r := range p.dark.h {
		top, bottom := r*p.blockHeight, min((r+1)*p.blockHeight, p.Height)
		cells := r / 2 * bars.w
		for c := 0; c < bars.w && top < bottom; c++ {
			first := c
			for c < bars.w && bars.v[cells+c] != 0 && photoMask.v[cells+c] == 0 {
				c++
			}
			if c == first {
				continue
			}
			left := first * cellWidth
			profile = append(profile[:0], make([]int, min(c*cellWidth, p.Width)-left)...)
			for y := top; y < bottom; y++ {
				for x := range profile {
					profile[x] += int(p.Pix[y*p.Stride+left+x])
				}
			}
			var black bool
			if edges, black = findEdges(edges[:0], profile, bottom-top); !hasNarrowBars(edges) {
				continue
			}
			found = true
			fitted := roundEdges(edges)
			for k := 1; k < len(fitted); k, black = k+1, !black {
				for at := range p.pixels(image.Rect(left+fitted[k-1], top, left+fitted[k], bottom)) {
					clearInk(b, at)
					if black {
						setInk(b, at)
					}
				}
			}
		}
	}
	return found
}

// findEdges appends to edges the positions of a bar code's edges, and reports whether the
// first edge starts a bar. columnSums holds each column's grey values summed over rowCount
// rows. Low contrast yields no edges.
func findEdges(edges, columnSums []int, rowCount int) (_ []int, startsBlack bool) {
	ink, paper := math.MaxInt, 0
	for _, v := range columnSums {
		ink, paper = min(ink, v), max(paper, v)
	}
	if paper-ink < 160*rowCount {
		return edges, false
	}
	cover := func(x int) int { return (paper - columnSums[x]) * unit / (paper - ink) }
	for x := 1; x < len(columnSums); x++ {
		before, here := cover(x-1), cover(x)
		if (before > unit/2) == (here > unit/2) {
			continue
		}
		if len(edges) == 0 {
			startsBlack = here > unit/2
		}
		if here > unit/2 {
			edges = append(edges, x*unit+unit-before-here)
		} else {
			edges = append(edges, x*unit-unit+before+here)
		}
	}
	return edges, startsBlack
}

// hasNarrowBars reports whether edges, a list of x positions, form a bar code whose narrow
// bars and gaps are between 1.25 and narrowBar pixels wide.
func hasNarrowBars(edges []int) bool {
	narrow := 0
	for k := 2; k < len(edges); k++ {
		if pair := edges[k] - edges[k-2]; pair < 2*narrowBar {
			narrow++
		}
		if edges[k]-edges[k-2] < unit*5/2 {
			narrow-- // too fine to be drawn at all
		}
	}
	return len(edges) >= 24 && narrow*16 >= len(edges)
}

// roundEdges rounds each bar code edge up or down to a whole pixel, by dynamic programming
// over the last two choices. Scanners measure the width of a bar plus a gap (ISO/IEC
// 15417), so errors in that width are weighted most.
func roundEdges(edges []int) []int {
	const impossible = math.MaxInt64 / 4
	pixel := func(k, up int) int { return edges[k]/unit + up }
	shift := func(k, up int) int64 { return int64(pixel(k, up)*unit - edges[k]) }
	// The state after edge k holds the choice for k in bit 0, and that for k-1 in bit 1.
	var cost [4]int64
	from := make([][4]uint8, len(edges))
	for k := 1; k < len(edges); k++ {
		next := [4]int64{impossible, impossible, impossible, impossible}
		for state, before := range cost {
			for up := range 2 {
				width := shift(k, up) - shift(k-1, state&1)
				c := before + width*width*width*width
				if k >= 2 {
					pair := shift(k, up) - shift(k-2, state>>1)
					c += 3 * pair * pair * pair * pair
				}
				if pixel(k, up) <= pixel(k-1, state&1) {
					c += 1 << 32 // a bar or a gap would vanish
				}
				if to := state&1<<1 | up; c < next[to] {
					next[to], from[k][to] = c, uint8(state)
				}
			}
		}
		cost = next
	}
	state := 0
	for s, c := range cost {
		if c < cost[state] {
			state = s
		}
	}
	fitted := make([]int, len(edges))
	for k := len(edges) - 1; k >= 0; k-- {
		fitted[k], state = pixel(k, state&1), int(from[k][state])
	}
	return fitted
}
