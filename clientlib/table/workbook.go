package table

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"slices"

	"github.com/xuri/excelize/v2"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// ReadWorkbook reads the visible sheets of an Excel workbook (.xlsx). overrides maps column
// names to fields; see ReadAs.
func ReadWorkbook(r io.Reader, overrides map[string]string) (intake.File, error) {
	return readWorkbook(r, overrides, inMemory(2*MaxFile))
}

// ReadSmallWorkbook is like ReadWorkbook, for servers: it refuses a workbook that expands to more
// than limit bytes.
func ReadSmallWorkbook(r io.Reader, overrides map[string]string, limit int64) (intake.File, error) {
	return readWorkbook(r, overrides, inMemory(limit))
}

func inMemory(limit int64) excelize.Options {
	return excelize.Options{UnzipSizeLimit: limit, UnzipXMLSizeLimit: limit}
}

func readWorkbook(r io.Reader, overrides map[string]string, limits excelize.Options) (f intake.File, err error) {
	data, err := io.ReadAll(io.LimitReader(r, MaxFile+1))
	if err != nil {
		return f, err
	}
	if len(data) > MaxFile {
		return f, fax.Errorf(fax.TooLarge, "the file has more than %d bytes", MaxFile)
	}
	none := fax.Errorf(fax.Invalid, "the workbook has no visible sheet with entries")
	err = eachSheet(&f, data, limits, func(_ *excelize.File, name string, rows []record) {
		warnHidden(&f, name, rows)
		if err := addEntries(&f, name, overrides, rows); err != nil {
			none = fax.Errorf(fax.Invalid, "the sheet %.60q is left out: %v", name, err)
			skip(&f, 1, rows, none.Error())
		}
	})
	if err != nil || len(f.Items) > 0 {
		return f, err
	}
	return f, none
}

// warnHidden warns that an import includes the hidden rows of a sheet.
func warnHidden(f *intake.File, sheet string, rows []record) {
	if i := slices.IndexFunc(rows, func(r record) bool { return r.hidden }); i >= 0 {
		f.Fault(rows[i].line, "the sheet %.60q has hidden or filtered rows; they are included", sheet)
	}
}

// eachSheet calls use for each visible, non-empty sheet of a workbook.
func eachSheet(f *intake.File, data []byte, limits excelize.Options, use func(book *excelize.File, name string, rows []record)) (err error) {
	book, err := excelize.OpenReader(bytes.NewReader(data), limits)
	if err != nil {
		return fax.Errorf(fax.Invalid, "the file is not a readable Excel workbook (.xlsx): %v; save it as CSV", err)
	}
	defer func() { err = errors.Join(err, book.Close()) }()
	w := workbook{file: book, formats: prepareFormats(book)}
	for _, name := range book.GetSheetList() {
		if visible, err := book.GetSheetVisible(name); err == nil && !visible {
			f.Fault(1, "the sheet %.60q is hidden and is left out; unhide it to import it", name)
			continue
		}
		if err := w.readSheet(f, name); fax.KindOf(err) == fax.TooLarge {
			return err
		} else if err != nil {
			return fax.Errorf(fax.Invalid, "the sheet %.60q is damaged: %v; save it as CSV", name, err)
		}
		if len(w.rows) > 0 {
			use(book, name, w.rows)
		}
	}
	return nil
}

// maxFarCells limits the cells beyond MaxColumns in all rows together, empty ones
// included: excelize takes time for each.
const maxFarCells = 1 << 27

type workbook struct {
	collector
	file     *excelize.File
	formats  conditionalFormats
	farCells int
}

// readSheet loads a sheet into w.rows as Excel displays it, so that formatted numbers keep
// their leading zeros and merged cells count in each of their rows.
func (w *workbook) readSheet(f *intake.File, name string) (err error) {
	w.rows = nil
	merged, err := readMerged(sheetXML(w.file, name))
	if err != nil {
		return err
	}
	rows, err := w.file.Rows(name)
	if err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, rows.Error(), rows.Close()) }()
	sawWide := false
	for line := 1; rows.Next(); line++ {
		hidden := rows.GetRowOpts().Hidden
		texts, err := rows.Columns()
		if err != nil {
			return err
		}
		if len(texts) > MaxColumns {
			if w.farCells += len(texts); w.farCells > maxFarCells {
				return fax.Errorf(fax.TooLarge, "the sheet %.60q has too many rows with cells beyond column %d; delete those columns", name, MaxColumns)
			}
			if !sawWide {
				f.Fault(line, "the sheet %.60q has cells beyond column %d; they are left out", name, MaxColumns)
			}
			texts, sawWide = texts[:MaxColumns], true
		}
		for i, text := range texts {
			texts[i] = w.formats.resolve(text)
		}
		if err := w.add(line, merged.fill(line, texts), hidden); err != nil {
			return err
		}
	}
	return markStruck(w.file, name, w.rows)
}
