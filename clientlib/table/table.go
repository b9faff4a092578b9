// Package table reads address books from CSV files and Excel workbooks, such as those of
// Outlook and Google, and writes them as CSV.
//
// A header row near the top names the columns, and the values must fit the names. An
// unrecognized column is stored in Entry.Kept as X-COLUMN-… and written back on export.
package table

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// Limits of a file.
const (
	MaxFile    = 256 << 20 // bytes
	MaxColumns = 256
	MaxRows    = 300_000
)

// keptPrefix starts the property name under which an unrecognized column is stored in
// Entry.Kept.
const keptPrefix = "X-COLUMN-"

type column struct {
	field string         // entry field; "" stores the value in Entry.Kept
	kind  fax.NumberKind // for number columns
	label string
	name  string // as written in the file

	forced   bool // the user has named the field
	replaced bool // a column has new fax numbers
	long     bool // most values are long enough to be telephone numbers
	reported bool // a fault explains why the column is kept as text
}

// maxHeaderLine is the maximum length of a header line, in bytes.
const maxHeaderLine = 64 << 10

// Read reads a CSV table and detects its encoding.
func Read(r io.Reader) (intake.File, error) { return ReadAs(r, "", nil) }

// ReadAs reads a CSV table. charset names the encoding, such as windows-1250, or is empty to
// detect it. overrides maps column names to fields, such as "Faxnr." to "fax".
func ReadAs(r io.Reader, charset string, overrides map[string]string) (f intake.File, err error) {
	data, err := io.ReadAll(io.LimitReader(r, MaxFile+1))
	if err != nil {
		return f, err
	}
	if len(data) > MaxFile {
		return f, fax.Errorf(fax.TooLarge, "the file has more than %d bytes", MaxFile)
	}
	text := ""
	if charset == "" {
		text = f.Text(data)
	} else if text, err = intake.TextIn(data, charset); err != nil {
		return f, err
	}
	rows, err := readCSV(&f, text, func(names []string) int { return headerScore(columnsOf(names, nil)) })
	if err == nil {
		err = addEntries(&f, "", overrides, rows)
	}
	return f, err
}

// readCSV returns the rows of CSV text. score rates a possible header row; see separator.
func readCSV(f *intake.File, text string, score func(names []string) int) ([]record, error) {
	comma, text := separator(text, score)
	return parseCSV(f, text, comma)
}

func parseCSV(f *intake.File, text string, comma rune) ([]record, error) {
	if line := unclosedQuote(text, comma); line > 0 {
		return nil, fax.Errorf(fax.Invalid, "line %d has an unclosed quotation mark (\"), which would merge the following lines into one entry; close or remove it", line)
	}
	rows := csv.NewReader(strings.NewReader(text))
	rows.Comma, rows.FieldsPerRecord, rows.LazyQuotes = comma, -1, true
	rows.TrimLeadingSpace = comma != '\t' // allows: Anna, "Court, north"
	rows.ReuseRecord = true
	var all collector
	for {
		row, err := rows.Read()
		var at *csv.ParseError
		switch {
		case errors.Is(err, io.EOF):
			return all.rows, nil
		case errors.As(err, &at):
			f.Omit(at.StartLine, "the line is left out: %v", err)
			continue
		case err != nil:
			return nil, err
		}
		line, _ := rows.FieldPos(0)
		if err := all.add(line, row, false); err != nil {
			return nil, err
		}
	}
}

// addEntries adds the entries of a table to f. sheet is "" outside a workbook.
func addEntries(f *intake.File, sheet string, overrides map[string]string, rows []record) error {
	at, columns, err := findHeader(rows, overrides)
	if err != nil {
		return err
	}
	header, rows := cutHeader(f, at, rows)
	checkValues(f, max(header.line, 1), columns, rows)
	if sheet == "" {
		rows = withoutShifted(f, columns, rows)
	}
	markOptOuts(f, max(header.line, 1), columns, rows)
	from, order, used := len(f.Items), readingOrder(columns), make([]bool, len(columns))
	room := faxRoom(columns)
	for _, row := range rows {
		for i, c := range row.cells {
			if c.column >= len(columns) {
				extra := []record{{cells: row.cells[i:]}}
				skip(f, row.line, extra, fmt.Sprintf("the line has %d columns, but the header has only %d; the extra columns are left out", row.width, len(columns)))
				break
			}
			used[c.column] = true
		}
		if row.unclear != nil && !row.optedOut {
			f.Omit(row.line, "the line is left out: %v", row.unclear)
			continue
		}
		texts := row.values(columns)
		f.Items = append(f.Items, intake.Item{
			Line:      row.line,
			Entry:     entry(f, row.line, columns, order, texts),
			Countries: countriesOf(columns, texts),
			FaxRoom:   room,
			OptedOut:  row.optedOut,
		})
	}
	for i, c := range columns {
		if used[i] {
			f.Columns = append(f.Columns, intake.Column{Sheet: sheet, Line: header.line, Name: c.name, Field: c.describe()})
		}
	}
	reportUnrecognized(f, f.Items[from:], columns)
	return nil
}

// cutHeader returns the header row, whose index is at, and the rows of data. at is -1 if the table
// has no header.
func cutHeader(f *intake.File, at int, rows []record) (header record, data []record) {
	if at < 0 {
		return header, rows
	}
	header = rows[at]
	for _, row := range rows[:at] {
		if hasNumber(row) {
			f.Omit(row.line, "the line has a telephone number but is above the header row; it is left out")
		}
	}
	// Joined exports repeat the header.
	return header, slices.DeleteFunc(rows[at+1:], func(row record) bool { return len(header.cells) > 1 && slices.Equal(row.cells, header.cells) })
}

func hasNumber(row record) bool {
	return slices.ContainsFunc(row.cells, func(c cell) bool { return isFullNumber(c.text) })
}

// skip records a warning that rows are left out of the import. If they contain a telephone
// number, it also increments f.Omitted.
func skip(f *intake.File, line int, rows []record, message string) {
	if slices.ContainsFunc(rows, hasNumber) {
		f.Omitted++
	}
	f.Fault(line, "%s", message)
}

// reportUnrecognized records the unrecognized columns, and warns of those that mostly
// contain telephone numbers.
func reportUnrecognized(f *intake.File, items []intake.Item, columns []column) {
	for _, c := range columns {
		if c.field != "" || c.name == "" {
			continue
		}
		numbers, all, want := 0, 0, keptName(c.name)
		for _, item := range items {
			for _, kept := range item.Entry.Kept {
				name, value, _ := strings.Cut(kept, ":")
				if name != want {
					continue
				}
				all++
				if isFullNumber(value) {
					numbers++
				}
			}
		}
		if all > 0 && !slices.Contains(f.Unread, c.name) {
			f.Unread = append(f.Unread, c.name)
		}
		if 2*numbers > all && !c.forced && !c.reported {
			f.AddFault(intake.Faultf(1, "the column %.60q has numbers, but its name is not recognized; if they are fax numbers, rename it to Fax", c.name).
				Suggesting(", or import with ", intake.OptionColumn, c.name))
		}
	}
}

// separator detects the field separator of CSV text and returns it with the text to parse.
// If Excel's "sep=;" line is present, it is used and removed. Otherwise separator picks the
// comma, semicolon, bar or tab that splits an early line into the best-rated column names.
func separator(text string, rate func(names []string) int) (rune, string) {
	first, _, _ := strings.Cut(text, "\n")
	if named, ok := strings.CutPrefix(strings.TrimRight(first, "\r"), "sep="); ok && len(named) == 1 && strings.Contains(",;\t|", named) {
		return rune(named[0]), text[len(first):] // keep the newline to preserve line numbers
	}
	best, most, width, at := ',', 0, 0, 0
	for i, line := range strings.SplitN(text, "\n", maxHeaderRows+1) {
		if i == maxHeaderRows || len(line) > maxHeaderLine {
			break
		}
		for _, c := range []rune{',', ';', '\t', '|'} {
			names := strings.SplitN(line, string(c), MaxColumns)
			for i, name := range names {
				names[i] = strings.Trim(name, "\" \r")
			}
			if score := rate(names); score > most || score == most && score > 0 && i == at && len(names) > width {
				best, most, width, at = c, score, len(names), i
			}
		}
	}
	return best, text
}

// unclosedQuote returns the line number of the first quoted CSV field that is never closed, or
// 0. Only a quote at the end of a field closes it. Other unescaped quotes are tolerated in the
// field's first line, because many programs write them; on a later line they mean that the
// field was not closed.
func unclosedQuote(text string, delimiter rune) int {
	ends := func(at int) bool { // reports whether a field ends at this offset
		return at == len(text) || rune(text[at]) == delimiter || text[at] == '\n' || strings.HasPrefix(text[at:], "\r\n")
	}
	line, begun := 1, 0 // begun is 0 outside quotes
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\n':
			line++
		case c != '"':
		case begun == 0:
			if before := strings.TrimRight(text[:i], " "); before == "" || rune(before[len(before)-1]) == delimiter || before[len(before)-1] == '\n' {
				begun = line
			}
		case strings.HasPrefix(text[i:], `""`):
			i++ // an escaped quote
		case ends(i + 1):
			begun = 0
		case line > begun:
			return begun
		}
	}
	return begun
}

// entry converts a table row to an address book entry, reading the columns in the given order.
func entry(f *intake.File, line int, columns []column, order []int, row []string) fax.Entry {
	e := fax.Entry{}
	texts := map[string]*string{"name": &e.Name, "given": &e.Given, "family": &e.Family, "company": &e.Company, "department": &e.Department,
		"title": &e.Title, "notes": &e.Notes, "uid": &e.UID}
	codes := codesOf(columns, row)
	for _, i := range order {
		c, value := columns[i], Unescape(row[i])
		if value = strings.TrimSpace(value); value == "" {
			continue
		}
		if text := texts[c.field]; text != nil {
			if *text == "" {
				*text = value
			} else if *text != value {
				keep(f, &e, line, c.name, value)
			}
			continue
		}
		switch c.field {
		case "categories":
			for word := range strings.FieldsFuncSeq(strings.ReplaceAll(value, ":::", ";"), func(r rune) bool { return r == ';' || r == ',' }) {
				if word = strings.TrimPrefix(strings.TrimSpace(word), "* "); word != "" && !slices.Contains(e.Categories, word) {
					e.Categories = append(e.Categories, word)
				}
			}
		case "favourite":
			var err error
			e.Favourite, err = YesNo(c.name, value, false)
			if err != nil {
				f.Fault(line, "%v", err)
			}
		case "mail", "mails":
			for _, address := range strings.Split(value, " ::: ") {
				if !strings.Contains(address, "@") { // such as an Exchange address, or a misidentified column
					keep(f, &e, line, c.name, address)
					continue
				}
				e.Mails = append(e.Mails, fax.Mail{Address: strings.TrimSpace(address)})
			}
		case "type", "values", "ignored", "country", "area":
		case "number":
			if !c.forced && (isPlaceholder(value) || c.long && countDigits(value) == 1) {
				if strings.Trim(value, "0 -./()+") != "" { // more than a mark for "none"
					f.BadNumber(&e, line, fax.Reachable{Kind: c.kind}, fmt.Errorf("%.40q is not a telephone number", value))
					keep(f, &e, line, c.name, value)
				}
				continue
			}
			if c.isFormer() && !slices.ContainsFunc(e.Numbers, intake.IsFax) {
				f.BadNumber(&e, line, fax.Reachable{Kind: c.kind}, fmt.Errorf("the column name %.60q marks the number as out of date, and the row has no current fax number", c.name))
				keep(f, &e, line, c.name, value)
				continue
			}
			addNumber(f, &e, line, c.name, codes.prepend(c.kind, value), c.kind, c.label)
		default:
			keep(f, &e, line, c.name, value)
		}
	}
	addLabelledNumbers(f, &e, line, columns, row)
	if e.Name == "" {
		e.Name = intake.FullName(e.Given, e.Family)
	}
	return e
}

func addNumber(f *intake.File, e *fax.Entry, line int, name, typed string, kind fax.NumberKind, label string) {
	if !f.Cell(e, line, typed, fax.Reachable{Kind: kind, Label: label}) {
		keep(f, e, line, name, phone.Mask(typed)) // books are shared and exported
	}
}

func keep(f *intake.File, e *fax.Entry, line int, name, value string) {
	f.Keep(e, line, keptPrefix, name, value)
}

func keptName(name string) string { return intake.KeptName(keptPrefix, name) }
