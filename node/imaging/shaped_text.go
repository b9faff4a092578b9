package imaging

import (
	"regexp"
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
		end = start + fieldLength(l[start:], t.tabular)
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

// fieldLength returns the length of the text at the start of l, up to the next column. Unless the line is
// tabular, only a rule ends right-to-left text: its parts would change places.
func fieldLength(l []rune, tabular bool) (n int) {
	leftwards := false
	for i, r := range l {
		if r == '|' || r == ' ' && (i == 0 || i > n && (tabular || !leftwards)) {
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

// sharesGap reports whether two lines have several spaces between their words at the same column.
func sharesGap(a, b string) bool {
	one, other := expand(strings.TrimRight(a, " \t")), expand(strings.TrimRight(b, " \t"))
	isText := func(r rune) bool { return r != ' ' }
	for i := max(slices.IndexFunc(one, isText), slices.IndexFunc(other, isText), 1); i < min(len(one), len(other)); i++ {
		if !slices.ContainsFunc(one[i-1:i+1], isText) && !slices.ContainsFunc(other[i-1:i+1], isText) {
			return true
		}
	}
	return false
}

// boundNumber matches groups of digits that a left-to-right mark or no-break spaces keep in order.
var boundNumber = regexp.MustCompile(`[\x{200e}\x{202a}\x{202d}\x{2066}][\d(][\d ()-]*\d|\d+(?:[\x{a0}\x{202f}]\d+)+`)

// normalize applies normalizeRune to text. If it has a complex script, each boundNumber keeps its order
// through no-break spaces.
func normalize(text string) string {
	var out strings.Builder
	if strings.ContainsFunc(text, lettering.IsComplex) {
		for at := boundNumber.FindStringIndex(text); at != nil; at = boundNumber.FindStringIndex(text) {
			out.WriteString(strings.Map(normalizeRune, text[:at[0]]))
			out.WriteString(strings.ReplaceAll(strings.Map(normalizeRune, text[at[0]:at[1]]), " ", "\u00a0"))
			text = text[at[1]:]
		}
	}
	return out.String() + strings.Map(normalizeRune, text)
}
