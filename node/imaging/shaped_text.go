package imaging

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/image/math/fixed"

	"github.com/faxmesh/faxmesh/node/imaging/lettering"
)

// setShaped draws the fields of line l whose script has no fixed-width form, such as Arabic or
// Devanagari, each within its own columns. It returns the rest of the line, which includes the fields
// that no font can shape.
func (t *typesetter) setShaped(l []rune, baseline int) []rune {
	if t.face.more == nil || !slices.ContainsFunc(l, lettering.IsComplex) {
		return l
	}
	l = slices.Clone(l)
	for l[len(l)-1] == ' ' {
		l = l[:len(l)-1]
	}
	indent := slices.IndexFunc(l, func(r rune) bool { return r != ' ' })
	for start, end := indent, 0; start < len(l); start = end + 1 {
		end = start + fieldLength(l[start:])
		field := slices.DeleteFunc(slices.Clone(l[start:end]), func(r rune) bool { return r == wideFiller })
		if !slices.ContainsFunc(field, lettering.IsComplex) {
			continue
		}
		alone := start == indent && end == len(l)
		line, ok := t.face.more.ShapeLine(field, t.rightToLeft || !alone && isRightToLeft(string(field)))
		if !ok {
			continue
		}
		room := t.column * float64(end-start)
		if end == len(l) {
			room = t.column * float64(t.columns-start)
		}
		em := float32(fixed.I(lettering.Em))
		scale, x := min(t.face.sx/em, float32(room)/float32(max(line.Advance, 1))), t.margin+t.column*float64(start)
		width := float64(scale) * float64(line.Advance)
		if t.rightToLeft && alone {
			x = t.margin + room - width
		}
		plot(t.page, int(x+0.5), baseline, t.face.rasterize(line.Segments, width, scale, t.face.sy/em))
		t.boxes.of += len(field)
		for i := start; i < end; i++ {
			l[i] = ' '
		}
	}
	return l
}

// fieldLength returns the length of the text at the start of l, up to the next column. Only a rule ends
// right-to-left text: columns that spaces separate keep their order from right to left.
func fieldLength(l []rune) (n int) {
	leftwards := false
	for i, r := range l {
		if r == '|' || r == ' ' && (i == 0 || i > n && !leftwards) {
			break
		}
		if r != ' ' {
			n, leftwards = i+1, leftwards || lettering.RightToLeft(string(r))
		}
	}
	return n
}

// isRightToLeft reports whether text begins with a right-to-left word, or consists mostly of such words.
func isRightToLeft(text string) bool {
	if !strings.ContainsFunc(text, lettering.IsComplex) {
		return false
	}
	balance := 0
	for word := range strings.FieldsSeq(text) {
		if lettering.RightToLeft(word) {
			balance++
		} else if strings.ContainsFunc(word, unicode.IsLetter) {
			balance--
		}
	}
	return balance > 0 || lettering.RightToLeft(text)
}
