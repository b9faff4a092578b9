package reading

import (
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// Sizes of the ruled lines of forms and tables, in inches.
const (
	minRuleLength    = 0.35
	maxRuleThickness = 0.035
	// A rule is untouched for this length somewhere, unlike the stroke that joins the letters of a
	// Devanagari or Arabic word.
	minRuleBare = 0.15
)

// eraseRules erases ruled lines, except where letters cross them. Tesseract misreads or skips the
// words that touch a line, and on a form those are the entries.
func eraseRules(b *t4.Bitmap, res t4.Resolution) {
	from := &t4.Bitmap{Width: b.Width, Height: b.Height, Stride: b.Stride, Pix: slices.Clone(b.Pix)}
	axis{from, b, false, b.Width, b.Height, float64(res.X), float64(res.Y)}.eraseRules()
	copy(from.Pix, b.Pix)
	axis{from, b, true, b.Height, b.Width, float64(res.Y), float64(res.X)}.eraseRules()
}

// An axis presents a page so that the rules of one direction run along x.
type axis struct {
	from, to      *t4.Bitmap
	transposed    bool
	width, height int
	dpiX, dpiY    float64
}

func (a axis) bit(x, y int) (index int, mask byte) {
	if a.transposed {
		x, y = y, x
	}
	return y*a.from.Stride + x>>3, 0x80 >> (x & 7)
}

func (a axis) black(x, y int) bool {
	i, mask := a.bit(x, y)
	return x >= 0 && x < a.width && y >= 0 && y < a.height && a.from.Pix[i]&mask != 0
}

func (a axis) erase(x, top, bottom int) {
	for y := top; y < bottom; y++ {
		i, mask := a.bit(x, y)
		a.to.Pix[i] &^= mask
	}
}

// stroke returns the run of black pixels that crosses the axis at x, y, as far as limit from there.
func (a axis) stroke(x, y, limit int) (top, bottom int) {
	for top = y; top > y-limit && a.black(x, top-1); {
		top--
	}
	for bottom = y + 1; bottom <= y+limit && a.black(x, bottom); {
		bottom++
	}
	return top, bottom
}

func (a axis) eraseRules() {
	length := max(int(minRuleLength*a.dpiX), 1)
	for y := range a.height {
		for x := 0; x < a.width; x += length {
			if !a.black(x, y) {
				continue
			}
			left := x
			for a.black(left-1, y) {
				left--
			}
			for a.black(x, y) {
				x++
			}
			if x-left >= length {
				a.eraseRule(left, x, y)
			}
		}
	}
}

// eraseRule erases the rule to which a long run of black pixels belongs, if it belongs to one.
func (a axis) eraseRule(left, right, y int) {
	limit := int(maxRuleThickness*a.dpiY) + 1
	var strokes []int
	for x := left; x < right; x++ {
		top, bottom := a.stroke(x, y, limit)
		strokes = append(strokes, bottom-top)
	}
	thickness := slices.Sorted(slices.Values(strokes))[len(strokes)/2] + 1 // edges are ragged
	bare, longest := 0, 0
	for _, s := range strokes {
		if bare++; s > thickness {
			bare = 0
		}
		longest = max(longest, bare)
	}
	if thickness > limit || float64(longest) < minRuleBare*a.dpiX {
		return
	}
	for x := left; x < right; x++ {
		switch top, bottom := a.stroke(x, y, limit); {
		case bottom-top <= thickness:
			a.erase(x, top, bottom)
		case bottom-y < thickness: // a letter stands on the rule
			a.erase(x, y, bottom)
		case y+1-top < thickness:
			a.erase(x, top, y+1)
		}
	}
	a.eraseTail(left-1, y, -1, thickness)
	a.eraseTail(right, y, 1, thickness)
}

// eraseTail follows a skewed or worn rule from the end of a straight run, until it meets other ink.
func (a axis) eraseTail(x, y, step, thickness int) {
	const maxGap = 3 // pixels
	for gap := 0; gap <= maxGap; x += step {
		gap++
		for _, at := range [...]int{y, y - 1, y + 1} {
			if !a.black(x, at) {
				continue
			}
			top, bottom := a.stroke(x, at, thickness)
			if i, mask := a.bit(x, at); bottom-top > thickness || a.to.Pix[i]&mask == 0 {
				return
			}
			a.erase(x, top, bottom)
			y, gap = at, 0
			break
		}
	}
}
