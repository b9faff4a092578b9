package threshold

import (
	"encoding/binary"
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// halftoneRank is the order in which the pixels of a photograph turn black as it gets darker.
// Dots grow downwards until they join to upright lines, 0.6 mm apart. The lines widen, and then
// the gaps between them break up into white dots. Most edges thus continue those of the row above,
// which is what MMR and JBIG code best, and no dot or gap is under 0.25 mm, which printers lose.
//
// A row of the table is a row at standard resolution. Finer pages repeat it, so they keep their
// tones if a call reduces them.
var halftoneRank = [4][halftoneWidth]uint8{
	{0, 0, 16, 24, 24, 14, 14, 23, 38, 38},
	{4, 4, 18, 28, 28, 10, 10, 21, 34, 34},
	{12, 12, 22, 36, 36, 2, 2, 17, 26, 26},
	{8, 8, 20, 32, 32, 6, 6, 19, 30, 30},
}

const halftoneWidth = 10

// rowsPerDot returns the number of pixel rows in 0.25 mm, the height of a row at standard resolution.
func (p *page) rowsPerDot() int { return max(p.blockHeight/2, 1) }

// The pattern shows the mean grey around a pixel, because grain would fray its edges. A difference
// from the mean that exceeds the grain is amplified, so that fine detail cuts through the pattern.
// Around strokes every difference is amplified, which outlines lettering in the opposite colour.
const (
	minGrain   = 14
	maxGrain   = 24 // a deeper texture may be dense text
	detailGain = 6
	strokeGain = 24
)

// cutoffs holds the grey below which a pixel is black, by the mean grey around it and its row and
// column in the pattern. The columns repeat, so that those of a block are adjacent.
type cutoffs [256][len(halftoneRank)][halftoneWidth + blockWidth]uint8

// newCutoffs returns the cutoffs with which a difference from the mean is multiplied by gain as far
// as it exceeds grain. Both apply after curve. Ink and paper stay solid.
func newCutoffs(curve *[256]int, grain, gain int) *cutoffs {
	var inverse [256]uint8 // the darkest grey that curve maps to the index or above
	for v, grey := 0, 0; grey < len(inverse); grey++ {
		for curve[v] < grey {
			v++
		}
		inverse[grey] = uint8(v)
	}
	var reach [2*255 + 1]int // the difference from the mean that is amplified to the index less 255
	for d := range 256 {
		reach[255+d] = grain + (d+gain-1)/gain
		reach[255-d] = -grain - d/gain
	}
	c := new(cutoffs)
	for y, ranks := range halftoneRank {
		for x := range c[0][y] {
			level := 255 - 255*(int(ranks[x%halftoneWidth])+1)/(len(halftoneRank)*halftoneWidth) // darker greys are black
			for v, mean := range curve {
				c[v][y][x] = inverse[min(max(mean+reach[255+level-mean], 1), 255)]
			}
		}
	}
	return c
}

// dither draws the page's photographs into b as a clustered-dot halftone.
func (p *page) dither(b *t4.Bitmap, photoMask grid, e exposure) {
	if photoMask.isAll(0) {
		return
	}
	curve, strokes := toneCurve(e), p.findStrokes()
	onDemand := func(grain, gain int) func() *cutoffs {
		return sync.OnceValue(func() *cutoffs { return newCutoffs(&curve, grain, gain) })
	}
	var detailed, plain [maxGrain + 1]func() *cutoffs
	for grain := range detailed {
		detailed[grain], plain[grain] = onDemand(grain, detailGain), onDemand(grain, 1)
	}
	outlined, blockMeans := onDemand(0, strokeGain), p.blockMeans(photoMask.dilate(1, 1))
	parallel((p.Height+p.blockHeight-1)/p.blockHeight, func(r int) {
		cells, texture, unscreened := photoMask.row(r/2), p.texture.row(r/2), p.unscreened.row(r/2)
		if !slices.Contains(cells, 255) {
			return
		}
		top, means, stroke, light := r*p.blockHeight, blockMeans.around(r), strokes.row(r), p.light.row(r)
		var buffer [4 * blockWidth]int
		patternRows := buffer[:min(p.blockHeight, p.Height-top)]
		for k := range patternRows {
			patternRows[k] = (top + k) / p.rowsPerDot() % len(halftoneRank)
		}
		for c, isPhoto := range cells {
			if isPhoto == 0 {
				continue
			}
			var halves [2]*[len(halftoneRank)][halftoneWidth + blockWidth]uint8
			for k, grain := 0, min(max(minGrain, texture[c]), maxGrain); k < 2; k++ {
				i, table := 2*c+k, detailed[grain]
				if stroke[i] != 0 {
					table = outlined
				} else if light[i] < nearlyBlack || unscreened[c] == 0 { // a redaction, or a printed halftone
					table = plain[grain]
				}
				halves[k] = &table()[means[i]]
			}
			x := c * cellWidth
			left, right, mask := x%halftoneWidth, (x+blockWidth)%halftoneWidth, within(x, p.Width)
			for k, y := range patternRows {
				limits := uint64(binary.LittleEndian.Uint32(halves[0][y][left:])) | uint64(binary.LittleEndian.Uint32(halves[1][y][right:]))<<32
				b.Pix[(top+k)*b.Stride+c] = pack(less(load(p.Row(top+k), x), limits)) & mask
			}
		}
	})
}

// blockMeans returns the mean grey of each block (0.5 mm square) in the cells of the mask wanted.
func (p *page) blockMeans(wanted grid) grid {
	const evenBytes = 0x00ff00ff00ff00ff
	means, scale := newGrid(p.dark.w, p.dark.h, 0), uint64(1<<20/(blockWidth*p.blockHeight)+1)
	parallel(means.h, func(r int) {
		top, out := r*p.blockHeight, means.row(r)
		rows := make([][]uint8, 0, 4*blockWidth)
		for y := top; y < top+p.blockHeight; y++ {
			rows = append(rows, p.Row(min(y, p.Height-1)))
		}
		for c, isWanted := range wanted.row(r / 2) {
			if isWanted == 0 {
				continue
			}
			var sums uint64 // of pairs of columns
			for _, row := range rows {
				w := load(row, c*cellWidth)
				sums += w&evenBytes + w>>8&evenBytes
			}
			sums += sums >> 16
			out[2*c], out[2*c+1] = uint8(sums&0xffff*scale>>20), uint8(sums>>32&0xffff*scale>>20)
		}
	})
	return means
}

// around returns the mean of the three by three values centred on each value of row y. The edges
// are repeated.
func (g grid) around(y int) []uint8 {
	above, row, below, means := g.row(max(y-1, 0)), g.row(y), g.row(min(y+1, g.h-1)), make([]uint8, g.w)
	column := func(x int) uint32 { return uint32(above[x]) + uint32(row[x]) + uint32(below[x]) }
	left, centre := column(0), column(0)
	for x := range means {
		right := column(min(x+1, g.w-1))
		means[x], left, centre = uint8((left+centre+right)/9), centre, right
	}
	return means
}

// toneCurve returns the table that maps the page's greys to those of the halftone. On a light
// page, the darkest greys become solid black, so that dithering cannot reveal redacted text. Noise
// on whitened paper becomes white.
func toneCurve(e exposure) (c [256]int) {
	const black, linear = nearlyBlack - 16, half
	white := 255
	if e.adjusted {
		white -= sameTone
	}
	for i := range c {
		v := i
		if e.onPaper && v < linear {
			v = max(v-black, 0) * linear / (linear - black)
		}
		c[i] = min(255, v*255/white)
	}
	return c
}
