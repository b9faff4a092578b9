package table

import (
	"github.com/xuri/excelize/v2"

	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// Row is a non-empty row of a table, without the spaces around its cells.
type Row struct {
	Sheet string // "" outside a workbook
	Line  int
	Cells []string // ends with the last non-empty cell
}

// CSVRows returns the rows of a CSV table that need not be an address book. It detects the
// encoding, and picks the separator that yields the most cells for which isHeader is true.
// Warnings go to f.
func CSVRows(f *intake.File, data []byte, isHeader func(string) bool) ([]Row, error) {
	records, err := readCSV(f, f.Text(data), countOf(isHeader))
	return appendRows(nil, "", records), err
}

// countOf returns a function that counts the column names in a row.
func countOf(isHeader func(string) bool) func([]string) int {
	return func(names []string) (score int) {
		for _, name := range names {
			if isHeader(name) {
				score++
			}
		}
		return score
	}
}

// WorkbookRows returns the rows of the visible sheets of an Excel workbook that expands to at
// most limit bytes. Warnings go to f.
func WorkbookRows(f *intake.File, data []byte, limit int64) (rows []Row, err error) {
	return workbookRows(f, data, inMemory(limit))
}

func workbookRows(f *intake.File, data []byte, options excelize.Options) (rows []Row, err error) {
	err = eachSheet(f, data, options, func(_ *excelize.File, sheet string, records []record) {
		warnHidden(f, sheet, records)
		rows = appendRows(rows, sheet, records)
	})
	return rows, err
}

func appendRows(rows []Row, sheet string, records []record) []Row {
	for _, r := range records {
		rows = append(rows, Row{sheet, r.line, r.texts(r.cells[len(r.cells)-1].column + 1)})
	}
	return rows
}
