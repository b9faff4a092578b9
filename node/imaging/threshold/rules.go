package threshold

import (
	"image"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// drawWhiteRules draws the white lines between the tinted cells of a table in black. The dots of the
// shading are too far apart to show them.
func (p *page) drawWhiteRules(b *t4.Bitmap, photoMask grid) {
	const (
		minLength = 20 // blocks; longer than the strokes of white letters
		spacing   = 6  // blocks between the places at which a rule is looked for
	)
	// probe draws the rule in the given direction through block i, whose neighbours across it are step away.
	probe := func(i, step int, along image.Point) {
		if tint := max(p.light.v[i-2*step], p.light.v[i+2*step]); tint > palestTint || p.light.v[i] < tint+minRuleContrast || photoMask.v[p.cellOf(i)] != 0 {
			return
		}
		across, depth, length := image.Pt(along.Y, along.X), p.blockHeight, blockWidth
		if along.Y == 1 {
			depth, length = length, depth
		}
		isRule := func(at image.Point) bool { return p.isWhiteRule(at, across, depth+depth/2) }
		for k := range depth {
			start := p.block(i).Min.Add(across.Mul(k))
			if isRule(start) && !isInk(b, start) {
				drawRule(b, start, along, minLength*length, cellWidth, isRule)
			}
		}
	}
	for y, w := 2, p.light.w; y < p.light.h-2; y++ {
		for x := 0; x < w; x += spacing {
			if p.light.v[(y-2)*w+x] <= palestTint {
				probe(y*w+x, w, image.Pt(1, 0))
			}
		}
		for x := 2; x < w-2 && y%spacing == 0; x++ {
			if p.light.v[y*w+x-2] <= palestTint {
				probe(y*w+x, 1, image.Pt(0, 1))
			}
		}
	}
}

// completePaleRules continues the pale lines of a table where drawInk has dropped them, beside black
// text and on tinted rows. A fragment behind an amount could pass for a 1.
func (p *page) completePaleRules(b *t4.Bitmap) {
	const minLength = 20 * blockWidth
	inner := p.bounds().Inset(2 * max(blockWidth, p.blockHeight))
	for i := range p.dark.between(lightPaper, 256-faintStroke) {
		if p.light.v[i] == p.dark.v[i] || p.texture.v[p.cellOf(i)] != 0 {
			continue
		}
		box := p.block(i)
		for _, along := range [...]image.Point{{X: 1}, {Y: 1}} {
			across, next := image.Pt(along.Y, along.X), image.Pt(along.X*box.Dx(), along.Y*box.Dy())
			side := 3 * (across.Y*p.Stride + across.X)
			isRule := func(at image.Point) bool {
				k := at.Y*p.Stride + at.X
				return at.In(inner) && p.Pix[k] >= half && int(min(p.Pix[k-side], p.Pix[k+side]))-int(p.Pix[k]) >= minRuleContrast
			}
			isGap := func(at image.Point) bool { return isRule(at) && !isInk(b, at) }
			for at := box.Min; at.In(box) && at.In(inner); at = at.Add(across) {
				if isInk(b, at) && isRule(at) && (isGap(at.Add(next)) || isGap(at.Sub(next))) {
					drawRule(b, at, along, minLength, 2, isRule)
				}
			}
		}
	}
}

// Limits of the tints beside a white rule.
const palestTint, minRuleContrast = 247, 5

// isWhiteRule reports whether at is the first pixel, in the direction across, of a white line that is at
// most width pixels wide and has flat tints on both sides.
func (p *page) isWhiteRule(at, across image.Point, width int) bool {
	const flat = 4 // pixels
	if !at.In(p.bounds().Inset(width + flat + 2)) {
		return false
	}
	i, step := at.Y*p.Stride+at.X, across.Y*p.Stride+across.X
	v := p.Pix[i]
	if v <= p.Pix[i-step] || v < p.Pix[i+step] {
		return false
	}
	isTint := func(from, step int) bool {
		tint := p.Pix[from]
		for k := 1; k < flat; k++ {
			if p.Pix[from+k*step] != tint {
				return false
			}
		}
		return tint >= half && tint <= palestTint && v >= tint+max(minRuleContrast, (255-tint)/2)
	}
	n := 1
	for n <= width && p.Pix[i+n*step] == v {
		n++
	}
	return n <= width && isTint(i-2*step, -step) && isTint(i+(n+1)*step, step)
}

// drawRule blackens the line through start on which isRule holds, if it is at least minLength pixels
// long. Other rules may cross it, if they are narrower than maxGap.
func drawRule(b *t4.Bitmap, start, along image.Point, minLength, maxGap int, isRule func(image.Point) bool) {
	extent := func(step image.Point) (n int) {
		for k := 1; k <= n+maxGap; k++ {
			if isRule(start.Add(step.Mul(k))) {
				n = k
			}
		}
		return n
	}
	before, after := extent(along.Mul(-1)), extent(along)
	for k := -before; k <= after && before+after >= minLength; k++ {
		at := start.Add(along.Mul(k))
		setInk(b, at)
	}
}
