// Package printed simulates text recognition for tests.
package printed

import (
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The size of a character, in the unit of fax.Box. Two spaces end a field.
const width, height = 110, 160

// Reading returns the faultless reading of a text in a fixed-width font. A form feed starts a page.
func Reading(text string) *fax.Reading {
	r := &fax.Reading{OCR: true}
	for page := range strings.SplitSeq(text, "\f") {
		var words []fax.PageWord
		for row, line := range strings.Split(page, "\n") {
			column := 0
			for word := range strings.SplitSeq(line, " ") {
				length := len([]rune(word))
				if length > 0 {
					box := fax.Box{X: column * width, Y: row * height, W: length * width, H: height}
					words = append(words, fax.PageWord{Text: word, Line: row, Box: box})
				}
				column += length + 1
			}
		}
		r.Pages = append(r.Pages, fax.PageReading{Words: words})
	}
	return r
}
