package worker

import (
	"image"
	"math"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/node/imaging/internal/legend"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
)

// underlines returns the lower edges of the highlighter in the rendered rows p.
func (e *engine) underlines(p strip) (lines []image.Rectangle) {
	const thickness = 0.8 // points
	for _, r := range e.annotated[e.page].Highlights {
		r.Top = r.Bottom + thickness
		lines = append(lines, e.areasOf(p, r)...)
	}
	return lines
}

// underline blackens the parts of line that lie on a tint and clear of ink, so that it strikes out nothing.
// A short part could pass for a minus sign, and is left out.
func (p strip) underline(line image.Rectangle) {
	const minLength, clearance = 40, 5 // pixels
	length := max(line.Dx(), line.Dy())
	part := func(from, to int) image.Rectangle {
		if length == line.Dx() {
			return image.Rect(line.Min.X+from, line.Min.Y, line.Min.X+to, line.Max.Y)
		}
		return image.Rect(line.Min.X, line.Min.Y+from, line.Max.X, line.Min.Y+to)
	}
	start := 0
	for i := 1; i < length-1; i++ { // the ends may lie beside the tint
		if darkest, _ := p.extremes(part(i, i+1)); darkest < 0x80 || darkest == 0xFF {
			if i-clearance-start >= minLength {
				p.blacken([]image.Rectangle{part(start, i-clearance)})
			}
			start = i + clearance
		}
	}
	if start == 0 || length-start >= minLength {
		p.blacken([]image.Rectangle{part(start, length)})
	}
}

// redPhrase is the place of a red text in a strip, with the dashes below it. A solid line would
// make < into ≤, and could pass for the author's.
type redPhrase struct {
	text   image.Rectangle
	dashes []image.Rectangle
}

// hasLevelWord reports whether b has upright letters or digits. Dashes would make a lone + into ±, and
// beside a turned number they could pass for a 1.
func (t *textPage) hasLevelWord(b legend.Box) bool {
	const maxUnits, inset = 4096, 0.5 // of UTF-16; points, because a neighbour may touch b
	f := math.Float64bits
	first := t.number("FPDFText_GetCharIndexAtPos", t.handle, f(b.Left+1), f((b.Bottom+b.Top)/2), f(8), f(4))
	angle := t.real("FPDFText_GetCharAngle", t.handle, uint64(first))
	if first < 0 || math.Cos(angle) <= 0.9 { // italics may be slanted
		return false
	}
	buffer := t.allocate(2 * maxUnits)
	defer t.call("free", buffer)
	n := t.call("FPDFText_GetBoundedText", t.handle, f(b.Left+inset), f(b.Top), f(b.Right-inset), f(b.Bottom), buffer, maxUnits)
	inWord := func(r rune) bool { return unicode.In(r, unicode.Letter, unicode.Digit) }
	return strings.ContainsFunc(fromWide(t.view(buffer, 2*int(n))), inWord)
}

// redPhrases returns the red texts in the rendered rows p.
func (e *engine) redPhrases(p strip) (phrases []redPhrase) {
	const gap, thickness, dash, pitch, overhang = 1, 0.75, 1.4, 2.6, 1.5 // points
	const maxDashes = 500
	for _, r := range e.annotated[e.page].RedText {
		var dashes []annot.Rect
		for x := r.Left - overhang; x+dash < r.Right+overhang && len(dashes) < maxDashes; x += pitch {
			dashes = append(dashes, annot.Rect{Left: x, Right: x + dash, Top: r.Bottom - gap, Bottom: r.Bottom - gap - thickness})
		}
		phrases = append(phrases, redPhrase{e.areasOf(p, r)[0], e.areasOf(p, dashes...)})
	}
	return phrases
}

// markRed draws the dashes of a visible phrase, unless most of them would touch ink.
func (p strip) markRed(phrase redPhrase) {
	const minDashes = 2 // one could pass for a decimal point
	var free []image.Rectangle
	for _, dash := range phrase.dashes {
		if darkest, _ := p.extremes(dash); darkest >= 0x80 {
			free = append(free, dash)
		}
	}
	if darkest, _ := p.extremes(phrase.text); darkest < 0xC0 && len(free) >= minDashes && 2*len(free) > len(phrase.dashes) {
		p.blacken(free)
	}
}

// areasOf converts places on the current page to pixels within p.
func (e *engine) areasOf(p strip, places ...annot.Rect) (areas []image.Rectangle) {
	for _, r := range places {
		areas = append(areas, e.toStrip(p, r).Intersect(p.bounds()))
	}
	return areas
}
