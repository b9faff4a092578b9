package recipients

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/bookfile"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/table"
)

// maxRows limits the rows of a list that are not hidden. It leaves room for duplicates.
const maxRows = 4 * fax.MaxOrder

// Options control how a file is read.
type Options struct {
	Sheet       string // of a workbook
	Column      string // heading or letter of the column with the fax numbers
	MaxWorkbook int64  // size limit of a workbook after decompression, in bytes
}

// Read reads a plain list, a CSV table, an Excel workbook or another address book file. name helps to
// detect the format.
func Read(data []byte, name string, o Options) (l *List, err error) {
	format, err := bookfile.Detect(data[:min(len(data), bookfile.SniffLen)], name)
	if err != nil {
		return nil, err
	}
	var file intake.File
	var t table.List
	switch format {
	case "xlsx":
		t, err = table.WorkbookList(&file, data, o.MaxWorkbook, o.Sheet, o.Column)
		l = fromTable(t, &file)
	case "csv", "":
		t, err = table.CSVList(&file, data, o.Column)
		text := intake.Text(data)
		damaged := err != nil && !errors.Is(err, table.ErrNoTable) && (fax.KindOf(err) == fax.TooLarge || hasCells(text))
		if !damaged && o.Column == "" && !isTable(text, t) {
			l, err = fromText(text, strings.EqualFold(path.Ext(name), ".csv")), nil
		} else {
			l = fromTable(t, &file)
		}
	default:
		l, err = fromContacts(data, format)
	}
	if err != nil {
		return nil, err
	}
	if shown := len(l.Rows) - len(slices.DeleteFunc(slices.Clone(l.Rows), func(r Row) bool { return r.LeftOut == "" })); shown > maxRows {
		return nil, errTooMany(shown)
	}
	return l, nil
}

func fromTable(t table.List, file *intake.File) *List {
	l := &List{Sheet: t.Sheet, Sheets: t.Sheets, Used: t.Used, Columns: t.Columns, Ignored: t.Ignored, incomplete: file.Omitted > 0}
	switch {
	case t.Sheet == "" && len(t.Sheets) > 0:
		l.Choose = ChooseSheet
	case len(t.Used) == 0:
		l.Choose = ChooseColumn
	}
	for _, in := range t.Rows {
		r := Row{Line: in.Line, Name: in.Name, Company: in.Company, Number: in.Fax}
		switch {
		case in.Hidden:
			r.LeftOut = "the row is hidden or filtered out"
		case in.OptedOut:
			r.LeftOut = "the recipient accepts no faxes"
		case in.Unclear != nil:
			r.Problem = in.Unclear.Error()
		default:
			r.setNumber(in.Fax, in.Countries)
			r.cell = true
			r.showRemark(file, intake.Remark(in.Fax))
		}
		l.Rows = append(l.Rows, r)
	}
	l.Warnings = file.Faults
	return l
}

// showRemark adds a warning to file if the number of r is used in spite of a remark.
func (r Row) showRemark(file *intake.File, remark string) {
	if remark != "" && r.Problem == "" {
		file.Fault(r.Line, "the fax number has the remark %.60q, and is used all the same", remark)
	}
}

// setNumber sets the number of r from the text of a cell, or sets r.Problem. countries are the names
// that the file gives for the recipient's country.
func (r *Row) setNumber(text string, countries []string) {
	if text == "" {
		r.Problem = fmt.Sprintf("%.60q has no fax number", cmp.Or(r.Name, r.Company, "-"))
		return
	}
	number, err := intake.ReadNumber(intake.WithoutDecimals(text))
	if err == nil {
		r.Number = number
		r.Country, err = intake.CountryOf(number, countries)
	}
	if err != nil {
		r.Problem = err.Error()
	}
}

// fromContacts reads the fax number of each contact in an address book file. It never uses a voice
// number.
func fromContacts(data []byte, format string) (*List, error) {
	read, err := bookfile.Options{Format: format}.Reader(nil)
	if err != nil {
		return nil, err
	}
	file, err := read(bytes.NewReader(data))
	if err != nil {
		return nil, fax.Errorf(fax.Invalid, "%v", err)
	}
	l := &List{incomplete: file.Omitted > 0}
	for _, in := range file.Items {
		e := in.Entry
		number, _ := e.FaxTo() // "" without a fax number
		r := Row{Line: in.Line, Name: e.Name, Company: e.Company}
		r.setNumber(number, in.CountryNames())
		if i := slices.IndexFunc(e.Numbers, func(n fax.Reachable) bool { return intake.IsFax(n) && n.Number == number }); i >= 0 && intake.IsRemark(e.Numbers[i].Label) {
			r.showRemark(&file, e.Numbers[i].Label)
		}
		l.Rows = append(l.Rows, r)
	}
	l.Warnings = file.Faults
	return l, nil
}
