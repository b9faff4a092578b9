package threshold

import (
	"math/bits"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// nearlyBlack is the grey below which a background is never lightened, whatever is on it.
const nearlyBlack = 96

// How much darker than its background a stroke must be to become black.
const (
	faintStroke    = 22  // on a clean page
	scannedStroke  = 30  // on paper, where the back of the sheet may show through
	wideStroke     = 56  // if it is over 1 mm wide; a paler one is shading, such as a watermark
	invertedStroke = 56  // on a dark screen, where fainter text may have been painted over
	certainStroke  = 112 // on any texture
)

// faintest returns the minimum contrast at which a stroke counts as ink.
func (e exposure) faintest() int {
	switch {
	case e.Inverted:
		return invertedStroke
	case e.adjusted:
		return scannedStroke
	}
	return faintStroke
}

// inkLevel returns the grey value below which a pixel is black, given the background grey
// (ground). It is mid-grey, unless the background is close to mid-grey.
func inkLevel(ground int) int {
	if ground < half {
		return max(half, ground+16)
	}
	return min(half, ground*2/3)
}

// inkLimits decides which pixels of a block are black. The zero value makes none black. The
// assembly depends on its layout.
type inkLimits struct {
	level       uint8 // darker pixels are black
	faint       uint8 // darker pixels are black if they are in a thin stroke
	ground      uint8 // the background
	minContrast uint8 // of a thin stroke
}

// drawInk draws into the white bitmap b the dark pixels outside photographs, and the strokes
// that are too thin or faint for a 50 % threshold.
func (p *page) drawInk(b *t4.Bitmap, photoMask grid, e exposure) {
	nearby := p.darkest.erode(2, min(p.zoom, 2))
	parallel(p.tone.h, func(cellRow int) {
		limits := slices.Grow(make([]inkLimits, 0, 2*usualCells), p.dark.w)[:p.dark.w]
		for r := 2 * cellRow; r < 2*cellRow+2; r++ {
			if !p.findInkLimits(limits, r, photoMask, nearby, e) {
				continue
			}
			for y := r * p.blockHeight; y < min((r+1)*p.blockHeight, p.Height); y++ {
				p.inkRow(b.Row(y), y, limits)
			}
			clear(limits)
		}
	})
}

// findInkLimits stores in limits the black/white thresholds for row r of the page's blocks (0.5 mm
// squares). It skips blocks that cannot hold ink, and reports whether it stored any. darkestNearby
// holds the darkest pixel around each cell (1 mm square).
func (p *page) findInkLimits(limits []inkLimits, r int, photoMask, darkestNearby grid, e exposure) (found bool) {
	dark, grounds, wides := p.dark.row(r), p.ground.row(r), p.wide.row(r)
	photos, nears, textures := photoMask.row(r/2), darkestNearby.row(r/2), p.texture.row(r/2)
	faintest := e.faintest()
	blackOnWhite := newInkLimits(255, 255, 0, faintest, e.adjusted)
	for first := 0; first < len(dark); first += 8 {
		darks := load(dark, first)
		if darks == allWhite {
			continue
		}
		ground, eight := load(grounds, first), limits[first:min(first+8, len(limits))]
		if cell := first / 2; ground&load(wides, first) == allWhite && uint32(load(photos, cell)|load(nears, cell)|load(textures, cell)) == 0 {
			for k := range eight {
				eight[k] = blackOnWhite
			}
			found = true
			continue
		}
		const lightestLevel = (255 + nearlyBlack) / 2 // lighter pixels are black only by their contrast
		for inked := less(darks, lowBits*lightestLevel) | exceeds(ground, darks, uint8(faintest-1)); inked != 0; inked &= inked - 1 {
			c := first + bits.TrailingZeros64(inked)/8
			if c >= len(dark) || photos[c/2] != 0 {
				continue
			}
			l := newInkLimits(int(grounds[c]), int(wides[c]), int(nears[c/2]), max(faintest, p.noise(r/2*p.tone.w+c/2)+12), e.adjusted)
			if dark[c] < max(l.level, l.faint) {
				limits[c], found = l, true
			}
		}
	}
	return found
}

// newInkLimits returns the limits of a block from its page.ground and page.wide, the darkest pixel near it,
// and the lowest contrast that counts as ink.
func newInkLimits(ground, wide, near, faintest int, adjusted bool) inkLimits {
	// JPEG leaves ripples around strong ink.
	least := min(max(faintest, (ground-near)/7), certainStroke)
	level, faint := inkLevel(ground), 0
	if ground >= half {
		faint = ground - least + 1
		if wide > 255-wideStroke { // the corners of a watermark are no strokes
			faint = min(faint, wide-sameTone)
		}
		if near >= nearlyBlack { // beside black ink, a wide pale stroke is a highlighter
			level = max(level, min((ground+near)/2, ground-max(least, wideStroke)))
		} else if adjusted { // whitening the paper has lightened the ink, which would thin its strokes
			level = max(level, min((ground+near)/2, near+ground/3))
		}
	}
	return inkLimits{uint8(level), uint8(faint), uint8(ground), uint8(least)}
}

// inkRow converts pixel row y to black and white and writes the bits to out. limits holds the
// thresholds for each block (0.5 mm square) along the row.
func (p *page) inkRow(out []uint8, y int, limits []inkLimits) {
	// The vector code takes an even number of cells that are a block or more from all edges.
	inner, reach := ((p.Width-blockWidth)/cellWidth-1)&^1, p.blockHeight
	c := 0
	if inner > 0 && y >= reach && y < p.Height-reach &&
		inkVector(out[1:1+inner], limits[2:], p.Pix[(y-reach)*p.Stride+cellWidth-blockWidth:], p.Stride, reach) {
		out[0], c = p.inkCell(0, y, limits), 1+inner
	}
	for ; c < len(out); c++ {
		out[c] = p.inkCell(c*cellWidth, y, limits[2*c:])
	}
}

// inkCell converts the eight pixels starting at x, y to a bitmap byte in which ink is 1. limits[0]
// holds the thresholds for the left four pixels, and limits[1] for the right four.
func (p *page) inkCell(x, y int, limits []inkLimits) (black uint8) {
	for i, l := range limits[:2] {
		if l == (inkLimits{}) {
			continue
		}
		w, mine := load(p.Row(y), x), 0xf0>>(i*blockWidth)&within(x, p.Width)
		black |= below(w, l.level) & mine
		for pale := below(w, l.faint) & mine &^ black; pale != 0; pale &= pale - 1 {
			if k := 7 - bits.TrailingZeros8(pale); p.isThinStroke(x+k, y, int(l.ground), int(l.minContrast)) {
				black |= 0x80 >> k
			}
		}
	}
	return black
}

// isThinStroke reports whether pixel x, y is in a stroke under 1 mm wide that is at least
// minContrast darker than background. The pixel itself needs only 3/8 of the stroke's
// contrast, which keeps thin parts of letters connected.
func (p *page) isThinStroke(x, y, background, minContrast int) bool {
	if x == 0 || y == 0 || x == p.Width-1 || y == p.Height-1 {
		return false
	}
	at := y*p.Stride + x
	v := int(p.Pix[at])
	left, right, up, down := int(p.Pix[at-1]), int(p.Pix[at+1]), int(p.Pix[at-p.Stride]), int(p.Pix[at+p.Stride])
	core := min(v, left, right, up, down)
	if 8*v > 3*core+5*background { // the soft edge of a darker stroke
		return false
	}
	if min(max(left, right), max(up, down)) < min(v-minContrast, half) { // the gap between two strokes
		return false
	}
	isValley := func(step, reach int) bool {
		before, after, core := 0, 0, core
		for k := 1; k <= reach; k++ {
			a, b := int(p.Pix[at-k*step]), int(p.Pix[at+k*step])
			before, after = max(before, a), max(after, b)
			if k == 2 && reach > 2 {
				core = min(core, a, b)
			}
		}
		sides := min(before, after)
		return sides-v >= minContrast && 8*v <= 3*core+5*sides
	}
	return isValley(1, min(blockWidth, x, p.Width-1-x)) || isValley(p.Stride, min(p.blockHeight, y, p.Height-1-y))
}
