package table

import (
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// List is a table read as the recipients of a fax. Unlike an import, it has one sheet and one fax
// number per row. If the table leaves the sheet or the column open, List has the candidates and no
// rows.
type List struct {
	Sheet   string   // "" outside a workbook, or if the sheet must be chosen
	Sheets  []string // the visible sheets with numbers
	Header  int      // line of the header row; 0 if there is none
	Used    []string // the fax columns, best first; empty if the column must be chosen
	Columns []string // the columns that may hold fax numbers
	Ignored []string // the columns whose meaning is unknown
	Rows    []ListRow
}

// ListRow is a row of a List.
type ListRow struct {
	Line          int
	Name, Company string
	Fax           string   // as written, with the dialling codes from other columns; "" if the row has none, or a date
	Countries     []string // as written
	Hidden        bool
	OptedOut      bool  // a column says that the recipient accepts no faxes
	Unclear       error // such a column has an unknown value
}

// ErrNoTable reports text that has neither a header row nor a column of numbers beside others.
var ErrNoTable = fax.Errorf(fax.Invalid, "no column with fax numbers was found; add a first line such as: Name,Fax")

// CSVList reads a CSV table as a List. column is the heading or the letter of the fax column, or ""
// to detect it. Warnings go to f.
func CSVList(f *intake.File, data []byte, column string) (List, error) {
	rows, err := readCSV(f, f.Text(data), func(cells []string) int {
		score := 2 * headerScore(columnsOf(cells, nil))
		if len(cells) > 1 && slices.ContainsFunc(cells, isFullNumber) { // a row of a table without a header
			score++
		}
		return score
	})
	if err != nil {
		return List{}, err
	}
	return List{}.read(f, rows, nil, column)
}

// WorkbookList is like CSVList for an Excel workbook that expands to at most limit bytes. sheet is ""
// to use the only visible sheet with numbers.
func WorkbookList(f *intake.File, data []byte, limit int64, sheet, column string) (l List, err error) {
	var chosen []record
	var hidden hiddenParts
	var errHidden error
	err = eachSheet(f, data, inMemory(limit), func(book *excelize.File, name string, rows []record) {
		_, columns, _ := findHeader(rows, nil)
		if !slices.ContainsFunc(rows, hasNumber) && (len(rows) < 2 || !hasField(columns, "number")) {
			return
		}
		if l.Sheets = append(l.Sheets, name); sheet == "" || strings.EqualFold(name, sheet) {
			l.Sheet, chosen = name, rows
			hidden, errHidden = readHidden(book, name)
		}
	})
	switch {
	case err != nil:
		return List{}, err
	case len(l.Sheets) == 0:
		return List{}, fax.Errorf(fax.Invalid, "the workbook has no visible sheet with entries")
	case chosen == nil, sheet == "" && len(l.Sheets) > 1:
		return List{Sheets: l.Sheets}, nil
	case errHidden != nil:
		return List{}, fax.Errorf(fax.Invalid, "the sheet %.60q is damaged: %v; save it as CSV", l.Sheet, errHidden)
	}
	for i, row := range chosen {
		chosen[i].hidden = row.hidden || hidden.flat[row.line]
	}
	return l.read(f, chosen, hidden.columns, column)
}

// read fills l from rows. A hidden column gives no names, and fax numbers only if it is the chosen one.
func (l List) read(f *intake.File, rows []record, hidden map[int]bool, chosen string) (List, error) {
	at, columns, err := findListHeader(rows)
	if err != nil {
		return l, err
	}
	header, rows := cutHeader(f, at, rows)
	l.Header = header.line
	checkValues(&intake.File{}, 0, columns, rows) // its warnings are about imports; such a column is among l.Columns or l.Ignored
	labels := columnLabels(columns)
	candidates, named := faxCandidates(columns, rows)
	for _, i := range candidates {
		if l.Columns = append(l.Columns, labels[i]); hidden[i] {
			f.Fault(max(l.Header, 1), "the column %.60q is hidden, and is used only if you choose it", labels[i])
		}
	}
	named = slices.DeleteFunc(named, func(i int) bool { return hidden[i] })
	var used []int
	switch {
	case chosen != "":
		i := findColumn(labels, chosen)
		if i < 0 {
			return l, nil
		}
		used = []int{i}
	case at < 0 && len(candidates) == 1 && !hidden[candidates[0]]:
		used = candidates
	case len(named) > 0:
		if used = byPrecedence(columns, named); used == nil {
			return l, nil
		}
	case hasField(columns, "values"): // Google's export gives the kind of each number in another column
		l.Used = []string{labels[slices.IndexFunc(columns, func(c column) bool { return c.field == "values" })]}
	case len(candidates) > 0:
		return l, nil
	default:
		return l, ErrNoTable
	}
	for _, i := range used {
		l.Used = append(l.Used, labels[i])
		if !columns[i].isFax() {
			columns[i] = column{name: columns[i].name, field: "number", kind: fax.FaxNumber}
		}
	}
	if l.Sheet == "" {
		rows = withoutShifted(f, columns, rows)
	}
	for i, c := range columns {
		if c.field == "" && !c.isCountry() && slices.ContainsFunc(rows, func(row record) bool { return row.has(i) }) {
			l.Ignored = append(l.Ignored, labels[i])
		}
	}
	markOptOuts(f, max(l.Header, 1), columns, rows)
	order := readingOrder(columns)
	for _, row := range rows {
		l.Rows = append(l.Rows, listRow(columns, order, used, hidden, row))
	}
	return l, nil
}

// listRow reads the recipient in a row. used lists the fax columns, best first.
func listRow(columns []column, order, used []int, hidden map[int]bool, row record) ListRow {
	texts := row.values(columns)
	shown := slices.Clone(texts)
	for i := range shown {
		if hidden[i] {
			shown[i] = ""
		}
	}
	e := entry(&intake.File{}, row.line, columns, order, shown) // faults of other fields do not affect a fax
	r := ListRow{Line: row.line, Name: e.Name, Company: e.Company, Hidden: row.hidden, OptedOut: row.optedOut, Unclear: row.unclear}
	for _, i := range used {
		if value := strings.TrimSpace(Unescape(texts[i])); date.MatchString(value) {
			break
		} else if !isPlaceholder(value) {
			r.Fax = codesOf(columns, texts).prepend(columns[i].kind, value)
			break
		}
	}
	if len(used) == 0 {
		r.Fax, _ = e.FaxTo() // "" without a fax number
	}
	r.Countries = countriesOf(columns, texts)
	return r
}

// countriesOf returns the values of a row's country columns.
func countriesOf(columns []column, texts []string) (names []string) {
	for i, c := range columns {
		if texts[i] != "" && c.isCountry() {
			names = append(names, c.country(texts[i]))
		}
	}
	return names
}

func (r record) has(column int) bool {
	return slices.ContainsFunc(r.cells, func(c cell) bool { return c.column == column })
}

// isCountry reports whether the column holds the country of an address.
func (c column) isCountry() bool {
	return c.field == "" && !c.forced && slices.Contains(addressCountries, normalize(c.name))
}

// germanStates are the codes of German states that are also codes of countries.
var germanStates = words(`BB BE BW BY MV NI SH SL SN ST TH`)

// country returns the value of a country column. In German, Land also means a federal state, so
// a code with both meanings is returned in a form that names no country.
func (c column) country(value string) string {
	if normalize(c.name) == "land" && slices.Contains(germanStates, strings.ToUpper(value)) {
		return c.name + " " + value
	}
	return value
}
