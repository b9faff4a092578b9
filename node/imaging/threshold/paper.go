package threshold

import (
	"bytes"
	"image"
	"slices"
)

// exposure records the adjustments made to a whole image, such as inverting or whitening
// it.
type exposure struct {
	Changes
	adjusted bool // pixels were changed
	onPaper  bool // the page is light: it is mostly light, or its paper was made white
	uneven   bool // the paper was lit unevenly
}

// expose corrects the image within area and returns the corrections made. It inverts a dark
// screenshot, makes paper white, and clears the background around a photographed sheet. In
// Picture mode it only whitens light paper.
func (p *page) expose(area image.Rectangle, mode Kind) (e exposure) {
	cells := area.Dx() * area.Dy() / (2 * p.blockHeight * cellWidth)
	nonWhite := len(p.tone.v) - bytes.Count(p.tone.v, []uint8{255})
	if nonWhite*3 <= cells {
		return exposure{onPaper: true}
	}
	// A PDF page may hold a single image with margins around it.
	q, framed := p, false
	if inner := p.trim(area); inner != area && !inner.Empty() {
		q = measure(p.sub(inner), p.blockHeight)
		framed = q.isSolid()
	}
	if !framed {
		if nonWhite*4 <= cells*3 {
			return exposure{onPaper: true}
		}
		if q = p; area != p.bounds() {
			q = measure(p.sub(area), p.blockHeight)
		}
	}
	if mode != Picture && q.isDarkScreen() {
		q.invert()
		q = measure(q.Gray, q.blockHeight)
		e.Inverted, e.adjusted = true, true
	}
	sheet := q.findSheet(mode, framed)
	if sheet == nil {
		light := q.tone.mask(func(i int) bool { return q.tone.v[i] >= lightPaper })
		e.onPaper = bytes.Count(light.v, []uint8{255})*2 >= len(light.v)
		return e
	}
	sheet = q.withoutFills(sheet)
	low, _, high := q.tone.deciles(sheet)
	e.onPaper, e.adjusted, e.uneven = true, true, high-low > high/12
	var surround grid
	if mode != Picture && !e.Inverted {
		surround, e.Cropped = q.findSurround(sheet)
	}
	if e.Cropped {
		q.clearSurround(surround)
	}
	q.whiten(q.illumination(sheet, e))
	return e
}

// trim returns area without its white margins.
func (p *page) trim(area image.Rectangle) (inner image.Rectangle) {
	for y := area.Min.Y; y < area.Max.Y; y++ {
		row := p.Row(y)
		left, right := area.Min.X, area.Max.X
		for left < right && row[left] == 255 {
			left++
		}
		for left < right && row[right-1] == 255 {
			right--
		}
		inner = inner.Union(image.Rect(left, y, right, y+1))
	}
	return inner
}

// isSolid reports whether the image has no white margin: it covers at least 90 % of each
// page edge.
func (p *page) isSolid() bool {
	covered := p.tone.mask(func(i int) bool { return p.darkest.v[i] < 250 && p.tone.v[i] < 255 }).dilate(1, 1)
	for _, side := range covered.sides() {
		if covered.count(side)*10 < len(side)*9 {
			return false
		}
	}
	return true
}

// Greys of paper.
const (
	lightPaper  = 176 // even paper this light needs no writing to be recognized
	framedPaper = 72  // a darker image between white margins may be one large redaction
)

// findSheet returns the cells (1 mm squares) that show a photographed or scanned sheet of
// paper, or nil. It picks the lightest large area with writing on it, or else a light, even
// area. If the image has white margins, dark areas never count as paper.
func (p *page) findSheet(mode Kind, hasMargins bool) (sheet []int) {
	best, contrast := 0, usualWriting
	if mode == Darker {
		contrast = paleWriting
	}
	for _, patch := range p.unscreened.regions(p.continues) {
		if len(patch)*10 < len(p.tone.v) {
			continue
		}
		low, median, high := p.tone.deciles(patch)
		rank := 0
		switch {
		case median < lightPaper && len(patch)*5 < len(p.tone.v): // may be a part of a photograph
		case mode != Picture && (!hasMargins || median >= framedPaper) && p.isWritten(patch, 2, contrast) && (median >= half || !p.outshines(high)):
			rank = 256 + median
		case median >= lightPaper && high-low <= 32:
			rank = median
		}
		if rank > best {
			// No shadow is this dark, but a redaction with soft edges may be.
			best, sheet = rank, slices.DeleteFunc(patch, func(i int) bool { return int(p.tone.v[i])*3 < high })
		}
	}
	return sheet
}

// outshines reports whether over 1 % of the image is much lighter than level. If so, an area
// of that grey level is a dark object, not dimly lit paper.
func (p *page) outshines(level int) bool {
	n := 0
	for _, v := range p.tone.v {
		if int(v) > level*3/2+8 {
			n++
		}
	}
	return n*100 > len(p.tone.v)
}

// withoutFills returns the cells (1 mm squares) of a paper sheet except those with printed
// shading, which could be mistaken for a shadow. Unlike a shadow, shading has sharp edges all
// round and does not reach the sheet's edge.
func (p *page) withoutFills(sheet []int) []int {
	t := p.tone
	isStep := func(a, b int) bool {
		return a >= 0 && b < len(t.v) && abs(int(t.v[a])-int(t.v[b])) > 2*drift(max(t.v[a], t.v[b]))
	}
	smooth, fills := newGrid(t.w, t.h, 0), newGrid(t.w, t.h, 0)
	for _, i := range sheet {
		if !isStep(i-1, i+1) && !isStep(i-t.w, i+t.w) {
			smooth.v[i] = 255
		}
	}
	inner := p.hull(sheet)
	for _, side := range inner.sides() {
		inner.set(side, 0)
	}
	inner = inner.erode(3, 3)
	for _, patch := range smooth.regions(p.continues) {
		if len(patch) >= minPanel && len(patch)*2 < len(sheet) && inner.count(patch) == len(patch) {
			fills.set(patch, 255)
		}
	}
	fills = fills.dilate(2, 2)
	return slices.DeleteFunc(sheet, func(i int) bool { return fills.v[i] != 0 })
}

// illumination estimates the lighting: the grey value that white paper would have in each cell
// (1 mm square).
func (p *page) illumination(sheet []int, e exposure) grid {
	white := newGrid(p.tone.w, p.tone.h, 0)
	for _, i := range sheet {
		white.v[i] = max(p.tone.v[i], 1)
	}
	rest := newGrid(white.w, white.h, 255)
	rest.set(sheet, 0)
	rest.take(append(make([]int, 0, len(rest.v)), sheet...), func(from, to int) bool {
		white.v[to] = white.v[from]
		return true
	})
	// Restore pale fills that passed for paper. JPEG lightens the paper around strong ink,
	// which must not make the gaps between lines look like such fills.
	const fringe = 16
	nearby, clean := p.darkest.erode(2, 2), white.clone()
	for i, v := range white.v {
		if !e.uneven && int(v)-int(nearby.v[i]) > 4*fringe { // uneven paper tolerates fringes, see paperTone
			clean.v[i] -= fringe
		}
	}
	for i, v := range clean.dilate(6, 6).erode(6, 6).v {
		white.v[i] = max(white.v[i], v)
	}

	// Whitening must not erase white text or white fields on tinted paper, so the paper
	// around them keeps its tint. Cameras add light fringes to dark strokes: those do not count.
	lighter := p.light.halve(allWhite)
	for i, v := range lighter.v {
		paper := int(white.v[i])
		isField := int(p.darkest.v[i]) > paper+sameTone
		isText := int(v)-paper >= max(36, p.noise(i)) && (int(v)-paper)*2 >= paper-int(nearby.v[i])
		if !isField && !isText {
			lighter.v[i] = 0
		}
	}
	if e.uneven { // nor does a white margin beside a photographed sheet
		inner := p.hull(sheet)
		for _, side := range inner.sides() {
			inner.set(side, 0)
		}
		for i := range inner.erode(2, 2).between(0, 1) {
			if lighter.v[i] > palestTint {
				lighter.v[i] = 0
			}
		}
	}
	for i, v := range lighter.dilate(4, 4).v {
		white.v[i] = max(white.v[i], v)
	}
	return white
}

// whiten evens out the lighting. paperGrey holds the grey of blank paper in each cell (1 mm
// square); that grey becomes white.
func (p *page) whiten(paperGrey grid) {
	parallel(paperGrey.h, func(r int) {
		gains := make([]uint32, paperGrey.w)
		for c, grey := range paperGrey.row(r) {
			gains[c] = 255<<16/uint32(grey) + 1
		}
		for y := r * 2 * p.blockHeight; y < min((r+1)*2*p.blockHeight, p.Height); y++ {
			amplify(p.Row(y), gains)
		}
	})
}

// amplify multiplies the pixels of row by the gain of their cell, which has 16 fractional bits.
func amplify(row []uint8, gains []uint32) {
	for x := amplifyVector(row, gains); x < len(row); x++ {
		row[x] = uint8(min(uint32(row[x])*gains[x/cellWidth]>>16, 255))
	}
}
