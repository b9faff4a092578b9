package inventory

import (
	"regexp"
	"strings"
	"unicode"
)

// gridLabel matches the row numbers and column letters around a split sheet, which overlap at narrow rows.
var gridLabel = regexp.MustCompile(`^(?:\d{1,3}|[A-Z]{1,2}|[A-Z]{20,})$`)

// clippedCopies returns the Cut words of a spreadsheet that the reader does not miss. A cell or chart
// that crosses a page break is drawn on both pages, clipped to each. Such a word is legible on another
// page, in line with its copy, and as often as the cells have it. A word that the break itself divides
// counts as legible, unless its halves could be read as numbers.
func (t *Text) clippedCopies(words []Word) map[Word]bool {
	if !t.AllCells {
		return nil
	}
	type line struct {
		text     string
		axis, at int
	}
	const several, longestNumber = -1, 40
	wanted, legible, pageOf := map[string]int{}, map[string]int{}, map[line]int{}
	for _, passage := range t.Passages {
		for word := range strings.FieldsSeq(passage) {
			wanted[word]++
		}
	}
	halves, divided := map[line]Word{}, map[Word]bool{}
	for _, w := range words {
		if l := (line{w.Text, 1, w.Box.Min.Y}); w.Ink == Cut && t.Split && (!strings.ContainsFunc(w.Text, unicode.IsDigit) || len(w.Text) > longestNumber) {
			if left := halves[l]; left.Page > 0 && left.Page < w.Page && left.Box.Min.X > w.Box.Min.X {
				divided[left], divided[w] = true, true
				legible[w.Text]++
			}
			halves[l] = w
		}
		if w.Ink != Legible {
			continue
		}
		legible[w.Text]++
		for axis, at := range [...]int{w.Box.Min.X, w.Box.Min.Y} {
			if l := (line{w.Text, axis, at}); pageOf[l] == 0 {
				pageOf[l] = w.Page
			} else if pageOf[l] != w.Page {
				pageOf[l] = several
			}
		}
	}
	inLine := func(w Word) bool {
		for axis, at := range [...]int{w.Box.Min.X, w.Box.Min.Y} {
			for near := at - 1; near <= at+1; near++ {
				if page := pageOf[line{w.Text, axis, near}]; page != 0 && page != w.Page {
					return true
				}
			}
		}
		return false
	}
	copies := map[Word]bool{}
	for _, w := range words {
		if w.Ink == Cut && legible[w.Text] >= wanted[w.Text] {
			copies[w] = inLine(w) || divided[w] || t.Split && wanted[w.Text] == 0 && gridLabel.MatchString(w.Text)
		}
	}
	return copies
}
