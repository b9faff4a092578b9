package htmltext

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
)

// Inline marks in a paragraph in progress. Text has no control characters of its own.
const (
	superscript = 1
	subscript   = 2
	scriptEnd   = 3
	struckStart = 4
	struckEnd   = 5
	colourEnd   = 6
)

var (
	// adjacent matches the seam between two runs with the same mark.
	adjacent = strings.NewReplacer("\x05\x04", "", "\x05 \x04", " ")
	// blankScript matches a script without visible text.
	blankScript = regexp.MustCompile(`[\x01\x02]([ \x{a0}]*)\x03`)
	// ornament matches a raised text that means the same on the line: an ordinal's ending, or a sign.
	ornament = regexp.MustCompile(`(\d)\x01(st|nd|rd|th|er|ère|ème)\x03|\x01([\p{Sc}®™])\x03`)
	// shortScript matches a script whose end is clear without parentheses.
	shortScript = regexp.MustCompile(`([\x01\x02])([-+−]?[\pL\pN]+|[-+*])\x03($|[ \x{a0}/)\x05]|[.,;:](?: |$))`)
	spelled     = strings.NewReplacer("\x01", "^(", "\x02", "_(", "\x03", ")", "\x04 ", " [struck out: ", "\x04", "[struck out: ", " \x05", "] ", "\x05", "]", " \x06", "] ", "\x06", "]")
)

// resolveMarks writes superscripts, subscripts and strikeouts as plain text: 10^5, H_(2)O,
// [struck out: not].
func resolveMarks(line []byte) string {
	if !bytes.ContainsAny(line, "\x01\x02\x03\x04\x06") {
		return string(line)
	}
	text := blankScript.ReplaceAllString(adjacent.Replace(string(line)), "$1")
	text = shortScript.ReplaceAllStringFunc(ornament.ReplaceAllString(text, "$1$2$3"), func(m string) string {
		sign := "^"
		if m[0] == subscript {
			sign = "_"
		}
		return sign + strings.Replace(m[1:], "\x03", "", 1)
	})
	return spelled.Replace(text)
}

// openColour begins a run such as [red: yes], or continues the one before it. spaced is set if the run
// begins with a space.
func (b *builder) openColour(name string, spaced bool) {
	end := len(bytes.TrimRight(b.line, " "))
	if end > 0 && b.line[end-1] == colourEnd && b.opened == name {
		b.line = slices.Delete(b.line, end-1, end)
		return
	}
	if spaced && end > 0 && end == len(b.line) {
		b.line = append(b.line, ' ')
	}
	b.line, b.opened = append(b.line, "["+name+": "...), name
}
