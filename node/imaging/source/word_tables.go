package source

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
)

var (
	// floatingTable matches a table from its position to its end, or to that of its first inner table.
	// It captures the position, the rest up to the end of the column widths, and the rows.
	floatingTable = regexp.MustCompile(`(?s)(<w:tblpPr [^<>]*/>)(.*?</w:tblGrid>)(.*?</w:tbl>)`)
	columnWidth   = regexp.MustCompile(`<w:gridCol w:w="(\d+)`)
)

// a4Width is in twips.
const a4Width = 11906

// inlineLongTables moves long floating tables into the text if they leave no room beside them. Word
// continues such a table on the next page, but LibreOffice before 7.6 cuts it off.
func inlineLongTables(part []byte) []byte {
	const minRows, maxSpare = 10, 3500 // twips beside the table, with the margins
	minWidth := slices.Max(append(capturedNumbers(pageWidth, part), a4Width)) - maxSpare
	return floatingTable.ReplaceAllFunc(part, func(table []byte) []byte {
		m, width := floatingTable.FindSubmatch(table), 0
		for _, column := range capturedNumbers(columnWidth, m[2]) {
			width += column
		}
		// A lowered table may belong below the text that follows it.
		if width < minWidth || bytes.Count(m[3], []byte("</w:tr>")) < minRows || lowered.Match(m[1]) {
			return table
		}
		return append([]byte(`<w:jc w:val="center"/>`), table[len(m[1]):]...)
	})
}

// lowered matches a position that is a line (200 twips) or more below its anchor.
var lowered = regexp.MustCompile(`tblpY="(?:[2-9]|\d\d)\d\d|tblpYSpec="(?:center|bottom)`)

// capturedNumbers returns the digits that pattern captures in each match.
func capturedNumbers(pattern *regexp.Regexp, b []byte) (all []int) {
	for _, m := range pattern.FindAllSubmatch(b, -1) {
		v, _ := strconv.Atoi(string(m[1])) // only digits
		all = append(all, v)
	}
	return all
}
