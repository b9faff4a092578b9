package table

import (
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// record is a row of a table. It stores non-empty cells only, so memory grows with the
// content and not with the width of a sheet.
type record struct {
	line  int
	cells []cell // at least one
	width int    // number of columns, with empty ones at the end

	hidden bool  // by hand or by a filter, in a workbook
	struck []int // the columns whose cells are struck out

	optedOut bool  // the recipient accepts no faxes
	unclear  error // why that is not known
}

type cell struct {
	column int
	text   string
}

func (r record) texts(n int) []string {
	all := make([]string, n)
	for _, c := range r.cells {
		if c.column < n {
			all[c.column] = c.text
		}
	}
	return all
}

// cellSize is the memory that a cell takes beside its text, in bytes.
const cellSize = 24

type collector struct {
	rows  []record // of the current sheet
	count int      // rows of all sheets
	size  int      // bytes of all sheets
}

// add stores a row, unless it is empty or only a line of dashes.
func (c *collector) add(line int, texts []string, hidden bool) error {
	hasText := func(s string) bool {
		return strings.ContainsFunc(s, func(r rune) bool { return unicode.In(r, unicode.L, unicode.N) })
	}
	if !slices.ContainsFunc(texts, hasText) {
		return nil
	}
	row := record{line: line, width: len(texts), hidden: hidden}
	for i, text := range texts {
		if text = strings.TrimSpace(text); text == "" {
			continue
		}
		row.cells = append(row.cells, cell{i, text})
		if c.size += len(text) + cellSize; c.size > 2*MaxFile {
			return fax.Errorf(fax.TooLarge, "the table's cells take more than %d bytes of memory; split the file", 2*MaxFile)
		}
	}
	if c.count++; c.count > MaxRows+1 { // with the header
		return fax.Errorf(fax.TooLarge, "the file has more than %d lines; split it", MaxRows)
	}
	c.rows = append(c.rows, row)
	return nil
}
