package lettering

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/go-text/typesetting/language"
	"golang.org/x/image/font/sfnt"
	"golang.org/x/image/math/fixed"
)

// Line is the outline of a line of text, at a size of Em. y points down from the baseline.
type Line struct {
	Segments sfnt.Segments
	Advance  fixed.Int26_6
}

// add appends a glyph to the right end of l.
func (l *Line) add(glyph sfnt.Segments, offset fixed.Point26_6, advance fixed.Int26_6) {
	offset.X += l.Advance
	for _, segment := range glyph {
		for k := range segment.Args {
			segment.Args[k] = segment.Args[k].Add(offset)
		}
		l.Segments = append(l.Segments, segment)
	}
	l.Advance += advance
}

// IsComplex reports whether r cannot be drawn letter by letter from left to right, and needs ShapeLine.
func IsComplex(r rune) bool {
	const first = 0x590 // Hebrew
	return r >= first && (!standsAlone(r) || unicode.In(r, unicode.Thai, unicode.Lao))
}

// groupedNumber matches a number whose groups read from left to right in any text: an international
// telephone number, or one with no-break spaces.
var groupedNumber = regexp.MustCompile(`\+\d[\d \x{a0}()-]{6,}\d|\(?\d[\d()-]*(?:\x{a0}[\d()-]*\d)+`)

// ShapeLine lays out a line in any script, for a paragraph with the given direction. ok is false if the
// fonts cannot draw all of it.
func (f *Fonts) ShapeLine(text []rune, rightToLeft bool) (l Line, ok bool) {
	joined := groupedNumber.ReplaceAllStringFunc(string(text), func(n string) string { return strings.Repeat("0", utf8.RuneCountInString(n)) })
	for _, run := range visualRuns([]rune(joined), rightToLeft) {
		pieces := splitWords(text[run.Start:run.End])
		if !run.IsLeftToRight() {
			slices.Reverse(pieces)
		}
		for _, piece := range pieces {
			switch r := piece[0]; {
			case IsComplex(r):
				ok = f.appendWord(&l, piece)
			case run.IsLeftToRight():
				ok = f.appendRune(&l, r)
			default:
				ok = f.appendRune(&l, cmp.Or(mirrored[r], r))
			}
			if !ok {
				return Line{}, false
			}
		}
	}
	return l, true
}

// splitWords divides text into words of one complex script, and other single characters.
func splitWords(text []rune) (pieces [][]rune) {
	for len(text) > 0 {
		n, script := 1, language.LookupScript(text[0])
		for ; IsComplex(text[0]) && n < len(text); n++ {
			own := language.LookupScript(text[n])
			if own != language.Inherited && !(IsComplex(text[n]) && (own == script || own == language.Common)) {
				break
			}
		}
		pieces, text = append(pieces, text[:n]), text[n:]
	}
	return pieces
}

// appendRune adds r to the right end of l. It reports false if no font has r.
func (f *Fonts) appendRune(l *Line, r rune) bool {
	segments, advance, ok := f.glyphOutline(r, false)
	l.add(segments, fixed.Point26_6{}, advance)
	return ok
}
