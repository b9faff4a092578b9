package table

import (
	"bytes"
	"encoding/xml"
	"io"

	"github.com/xuri/excelize/v2"
)

// struckStyles returns the indexes of a workbook's cell formats whose font has strikethrough.
func struckStyles(book *excelize.File) map[int]bool {
	s := book.Styles
	if s == nil || s.CellXfs == nil || s.Fonts == nil {
		return nil
	}
	struck := map[int]bool{}
	for i, xf := range s.CellXfs.Xf {
		if id := xf.FontID; id != nil && *id >= 0 && *id < len(s.Fonts.Font) {
			if strike := s.Fonts.Font[*id].Strike; strike != nil && (strike.Val == nil || *strike.Val) {
				struck[i] = true
			}
		}
	}
	return struck
}

// markStruck records in the rows of a sheet which cells are struck out. The excelize method for a cell's
// style would load all cells.
func markStruck(book *excelize.File, sheet string, rows []record) error {
	styles := struckStyles(book)
	if len(styles) == 0 {
		return nil
	}
	d := xml.NewDecoder(bytes.NewReader(sheetXML(book, sheet)))
	d.CharsetReader = book.CharsetReader
	for len(rows) > 0 {
		token, err := d.RawToken()
		if err == io.EOF {
			break
		} else if err != nil {
			return err
		}
		if e, _ := token.(xml.StartElement); e.Name.Local == "c" && styles[int(numberOr(e, "s", 0))] {
			column, line, _ := excelize.CellNameToCoordinates(attribute(e, "r")) // -1 if invalid
			for len(rows) > 0 && rows[0].line < line {
				rows = rows[1:]
			}
			if len(rows) > 0 && rows[0].line == line && rows[0].has(column-1) {
				rows[0].struck = append(rows[0].struck, column-1)
			}
		}
	}
	return nil
}
