package threshold

import (
	"image"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// A threshold loses black text on a darkish fill, and white text on a lightish one. Such
// text gets a plate: the fill within about 1 mm of it takes the opposite colour.

func (p *page) drawPlates(b *t4.Bitmap, photoMask grid, e exposure) {
	darkest := uint8(half)
	if p.drawWhitePlates(b, photoMask) { // the plate of a table's black line can reach white text
		darkest = nearlyBlack
	}
	p.drawBlackPlates(b, photoMask, darkest, e)
}

// plainlyVisible is the depth that text on a dark fill needs. Fainter text may have been
// struck out, and stays hidden.
const plainlyVisible = 88

// hasObscuredText reports whether the page has dark text on a nearly black background, outside
// photographs. The sender may not expect to lose such text: black on red is legible in colour,
// but in greyscale it looks like a redaction. word is true if the strokes fill 8 by 1.5 mm.
func (p *page) hasObscuredText(photoMask grid) (found, word bool) {
	const visible, letters = 56, 24 // a depth, and a number of blocks
	// The fill must show between the letters. The soft edges of bold black ones are no fill.
	bare := newGrid(p.dark.w, p.dark.h, 0)
	for i := range p.light.between(0, nearlyBlack) {
		if v := p.light.v[i]; v-p.dark.v[i] <= 2*sameTone {
			bare.v[i] = v
		}
	}
	if bare.isAll(0) {
		return false, false
	}
	bare = bare.dilate(4, 4)
	n, strokes := 0, newGrid(bare.w, bare.h, 0)
	fill := p.background.erode(4, 4) // dense white text lightens the background close to it
	for i := range p.light.between(0, nearlyBlack) {
		if v := fill.v[i]; v < nearlyBlack && int(min(v, bare.v[i]))-int(p.dark.v[i]) >= visible && photoMask.v[p.cellOf(i)] == 0 && !p.isRule(i) {
			n, strokes.v[i] = n+1, 255
		}
	}
	strokes = strokes.dilate(2, 2)
	return n >= letters, n >= letters && !(strokes.erode(10, 3).isAll(0) && strokes.erode(3, 10).isAll(0))
}

// hasBlackFill reports whether an area of 6 by 1.5 mm is nearly black throughout, outside photographs.
func (p *page) hasBlackFill(photoMask grid) bool {
	for _, lightest := range []grid{p.light.dilate(6, 1), p.light.dilate(1, 6)} { // a wide image is turned
		for i := range lightest.between(0, nearlyBlack) {
			if photoMask.v[p.cellOf(i)] == 0 {
				return true
			}
		}
	}
	return false
}

// drawWhitePlates keeps black text on a dark background legible by whitening the background
// around it. Nearly black backgrounds are left alone. It reports whether it may have drawn a plate.
func (p *page) drawWhitePlates(b *t4.Bitmap, photoMask grid) bool {
	var found []int
	for i := range p.ground.between(nearlyBlack, half) {
		if int(p.ground.v[i])-int(p.dark.v[i]) >= plainlyVisible && p.light.v[i] < half {
			found = append(found, i)
		}
	}
	if found == nil {
		return false
	}
	// The fill must continue on both sides of the text, which rules out frames.
	lightest, text := p.light.dilate(1, 1), newGrid(p.ground.w, p.ground.h, 0)
	text.set(slices.DeleteFunc(found, func(i int) bool { return lightest.v[i] >= half || p.isRule(i) }), 255)
	text = text.dilate(4, 3)
	for i := range p.ground.between(nearlyBlack, half) {
		if text.v[i] == 0 || photoMask.v[p.cellOf(i)] != 0 {
			continue
		}
		level := int(p.ground.v[i]) * 3 / 5
		for at := range p.pixels(p.block(i)) {
			if int(p.Row(at.Y)[at.X]) >= level {
				clearInk(b, at)
			}
		}
	}
	return true
}

// isRule reports whether all the dark pixels of block i belong to long, thin, straight lines, as in a
// table. Their plates would be streaks.
func (p *page) isRule(i int) bool {
	const minLength, maxThickness = 20, 1 // blocks
	level := int(p.ground.v[i]) - plainlyVisible/2
	run := func(at, step image.Point, limit int) (n int) {
		for _, to := range [...][2]image.Point{{at, step}, {at.Sub(step), step.Mul(-1)}} {
			for at := to[0]; n < limit && at.In(p.bounds()) && int(p.Row(at.Y)[at.X]) < level; at = at.Add(to[1]) {
				n++
			}
		}
		return n
	}
	for at := range p.pixels(p.block(i)) {
		if int(p.Row(at.Y)[at.X]) >= level {
			continue
		}
		across, down := run(at, image.Pt(1, 0), minLength*blockWidth)/blockWidth, run(at, image.Pt(0, 1), minLength*p.blockHeight)/p.blockHeight
		if short := min(across, down); max(across, down) < minLength || short > maxThickness && short < minLength {
			return false
		}
	}
	return true
}

// lightText is how much lighter than its fill white text is at least.
const lightText = 48

// drawBlackPlates blackens the background around white text, unless it is darker than darkest.
func (p *page) drawBlackPlates(b *t4.Bitmap, photoMask grid, darkest uint8, e exposure) {
	lightest := 255
	if e.Inverted {
		lightest -= nearlyBlack // a lighter fill was nearly black, and may be a redaction
	}
	var t *tracer
	var nearby grid
	for i := range p.ground.between(darkest, 256-lightText) {
		ground, peak := int(p.ground.v[i]), int(p.light.v[i])
		if peak-ground < lightText || ground > lightest || photoMask.v[p.cellOf(i)] != 0 {
			continue
		}
		if t == nil {
			t, nearby = newTracer(p, 0), p.dark.erode(1, 1)
		}
		level := (ground + peak) / 2
		for at := range p.pixels(p.block(i)) {
			if t.grey(at) < peak || t.isTraced(at) {
				continue
			}
			if box, ok := t.letter(at, ground, level); ok && !isGap(box, len(t.queue)) {
				p.drawBlackPlate(b, box, ground, level, nearby)
			}
		}
	}
}

// isGap reports whether a white shape of n pixels is a seam or a cell between fills: a solid rectangle
// that is thinner or thicker than the stem of a letter.
func isGap(box image.Rectangle, n int) bool {
	short, long := min(box.Dx(), box.Dy()), max(box.Dx(), box.Dy())
	return 10*n >= 9*short*long && long > 6*blockWidth && (short == 1 || short > 4*blockWidth && long < 5*short)
}

// drawBlackPlate draws a black backdrop behind the white letter in box, by blackening the nearby
// pixels that are darker than level. ground is the grey value of the letter's background. Pixels
// near black ink, which darkestNearby reveals, are left alone, except those that outline the letter.
func (p *page) drawBlackPlate(b *t4.Bitmap, box image.Rectangle, ground, level int, darkestNearby grid) {
	around := func(dx, dy int) image.Rectangle {
		return image.Rect(box.Min.X-dx, box.Min.Y-dy, box.Max.X+dx, box.Max.Y+dy).Intersect(p.bounds())
	}
	plate, outline := around(5*blockWidth, 2*p.blockHeight), around(3*blockWidth/2, p.blockHeight)
	for y := box.Min.Y; y < box.Max.Y; y++ {
		if int(slices.Min(p.Row(y)[box.Min.X:box.Max.X])) <= ground/2 { // a white frame around black text
			outline = image.Rectangle{}
		}
	}
	if ground < half { // as without a plate
		level = inkLevel(ground)
	}
	for at := range p.pixels(plate) {
		i := p.blockAt(at.X, at.Y)
		if int(p.Row(at.Y)[at.X]) < level && (int(darkestNearby.v[i]) > ground/2 || at.In(outline)) &&
			(int(p.ground.v[i]) <= ground+sameTone || int(p.dark.v[i]) <= ground+sameTone) {
			setInk(b, at)
		}
	}
}
