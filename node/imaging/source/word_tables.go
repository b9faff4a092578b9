package source

import (
	"bytes"
	"regexp"
	"strconv"
)

var (
	// floatingTable matches a table from its position to its end, or to that of its first inner table.
	// It captures the position, the rest up to the end of the column widths, and the rows.
	floatingTable = regexp.MustCompile(`(?s)(<w:tblpPr [^<>]*/>)(.*?</w:tblGrid>)(.*?</w:tbl>)`)
	columnWidth   = regexp.MustCompile(`<w:gridCol w:w="(\d+)`)
)

// inlineLongTables moves long floating tables into the text if they leave no room beside them. Word
// continues such a table on the next page, but LibreOffice before 7.6 cuts it off.
func inlineLongTables(part []byte) []byte {
	const minRows, minWidth = 10, 8500 // twips
	return floatingTable.ReplaceAllFunc(part, func(table []byte) []byte {
		m, width := floatingTable.FindSubmatch(table), 0
		for _, column := range capturedNumbers(columnWidth, m[2]) {
			width += column
		}
		// A table at a fixed height may belong below the text that follows it.
		if width < minWidth || bytes.Count(m[3], []byte("</w:tr>")) < minRows || lowered.Match(m[1]) {
			return table
		}
		return append([]byte(`<w:jc w:val="center"/>`), table[len(m[1]):]...)
	})
}

// lowered matches a position that is at least 1000 twips below its anchor.
var lowered = regexp.MustCompile(`tblpY="\d{4}|tblpYSpec="(?:center|bottom)`)

// capturedNumbers returns the digits that pattern captures in each match.
func capturedNumbers(pattern *regexp.Regexp, b []byte) (all []int) {
	for _, m := range pattern.FindAllSubmatch(b, -1) {
		v, _ := strconv.Atoi(string(m[1])) // only digits
		all = append(all, v)
	}
	return all
}
