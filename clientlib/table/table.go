// Package table reads and writes address books as tables of text (CSV), as
// Outlook, Google and others write them.
//
// The first line names the columns. A column that no field is for is kept with
// the entry as a line, X-COLUMN-…, and written again.
package table

import (
	"encoding/csv"
	"errors"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// Limits of a file.
const (
	MaxFile    = 256 << 20 // octets
	MaxColumns = 256
	MaxRows    = 300_000
)

// keptPrefix begins the name of a kept line that was a column.
const keptPrefix = "X-COLUMN-"

// column says what is in one.
type column struct {
	field string         // of an entry; "" keeps it as it is
	kind  fax.NumberKind // of a number
	label string
	name  string // as the file has it
}

// headTries is how many lines may stand above the one that names the columns: a
// title, empty ones.
const headTries = 10

// maxHead is how long a line may be that names columns, in octets.
const maxHead = 64 << 10

// Read reads a table. charset names the code that it is in; "" finds that out.
func Read(r io.Reader) (intake.File, error) { return ReadAs(r, "", nil) }

// ReadAs is Read of a file in a code that is named, as windows-1250, with what is in
// some columns, as Faxnr.=fax: it goes before what their names say.
func ReadAs(r io.Reader, charset string, as map[string]string) (f intake.File, err error) {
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
	comma, text := separator(text)
	if line := unclosed(text, comma); line > 0 {
		return f, fax.Errorf(fax.Invalid, "line %d has a quotation mark (\") that begins a column, and none ends it: what follows would be one entry; add the other one, or take it out", line)
	}
	rows := csv.NewReader(strings.NewReader(text))
	rows.Comma, rows.FieldsPerRecord, rows.LazyQuotes = comma, -1, true
	rows.TrimLeadingSpace = comma != '\t' // people type Anna, "Court, north"
	err = take(&f, as, func() ([]string, int, error) {
		row, err := rows.Read()
		var at *csv.ParseError
		switch {
		case errors.As(err, &at):
			return nil, at.StartLine, err
		case err != nil:
			return nil, 0, err
		}
		line, _ := rows.FieldPos(0)
		return row, line, nil
	})
	return f, err
}

// lines gives the lines of a table one by one, with their numbers. io.EOF is the end;
// after another error there may be more.
type lines func() (row []string, number int, err error)

// take takes the entries of a table into a file.
func take(f *intake.File, as map[string]string, next lines) error {
	columns, err := head(next, as)
	if err != nil {
		return err
	}
	from := len(f.Items)
	defer func() { unread(f, f.Items[from:], columns) }()
	for {
		row, line, err := next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			f.Fault(line, "the line is left out: %v", err)
			continue
		case !strings.ContainsFunc(strings.Join(row, ""), func(r rune) bool { return unicode.In(r, unicode.L, unicode.N) }): // empty, or a rule of dashes
			continue
		}
		if len(f.Items) >= MaxRows {
			return fax.Errorf(fax.TooLarge, "the file has more than %d lines", MaxRows)
		}
		if len(row) > len(columns) {
			f.Fault(line, "the line has %d columns, the first line names %d; the others are left out", len(row), len(columns))
			row = row[:len(columns)]
		}
		f.Items = append(f.Items, intake.Item{Line: line, Entry: entry(f, line, columns, row)})
	}
}

// head finds the line that names the columns.
func head(next lines, as map[string]string) ([]column, error) {
	for range headTries {
		names, _, err := next()
		if err != nil {
			break
		}
		if len(names) > MaxColumns {
			return nil, fax.Errorf(fax.TooLarge, "the file has %d columns; at most %d are allowed", len(names), MaxColumns)
		}
		columns := make([]column, len(names))
		for i, name := range names {
			columns[i] = columnOf(name)
			for given, field := range as {
				if plain(given) == plain(name) {
					columns[i] = columnOf(field)
					columns[i].name = strings.TrimSpace(name)
				}
			}
		}
		if slices.ContainsFunc(columns, func(c column) bool { return slices.Contains([]string{"name", "given", "family", "company"}, c.field) }) {
			if err := unused(as, columns); err != nil {
				return nil, err
			}
			return wholeNames(honorific(columns)), nil
		}
	}
	return nil, fax.Errorf(fax.Invalid, "no line names the columns: none is a name or a company; write as the first line, for example: Name,Company,Fax,Phone,E-mail")
}

// unused is an error if a column is named by hand that is not there, or as what is
// none: its numbers would be lost in silence.
func unused(as map[string]string, columns []column) error {
	for _, given := range slices.Sorted(maps.Keys(as)) {
		if !slices.ContainsFunc(columns, func(c column) bool { return plain(c.name) == plain(given) }) {
			var names []string
			for _, c := range columns {
				names = append(names, strconv.Quote(c.name))
			}
			return fax.Errorf(fax.Invalid, "there is no column %.60q; there are %s", given, strings.Join(names, ", "))
		}
		if columnOf(as[given]).field == "" {
			return fax.Errorf(fax.Invalid, "the column %.60q cannot be %.60q: use fax, home fax, phone, mobile, name, first name, last name, company, department, job title, e-mail, notes or categories", given, as[given])
		}
	}
	return nil
}

// wholeNames takes the only column with a name of a person for the whole name, as Nom
// or Имя is where no other one is beside it.
func wholeNames(columns []column) []column {
	var names []int
	for i, c := range columns {
		if c.field == "name" || c.field == "given" || c.field == "family" {
			names = append(names, i)
		}
	}
	if len(names) == 1 {
		columns[names[0]].field = "name"
	}
	return columns
}

// honorific takes a column Title beside one with the job's title for what it is in
// Outlook: Dr. or Mrs.
func honorific(columns []column) []column {
	isJob := func(c column) bool { return c.field == "title" && plain(c.name) != "title" }
	if slices.ContainsFunc(columns, isJob) {
		for i := range columns {
			if columns[i].field == "title" && !isJob(columns[i]) {
				columns[i].field = ""
			}
		}
	}
	return columns
}

// unread tells which columns nobody understood, and warns of those that are full of
// telephone numbers.
func unread(f *intake.File, items []intake.Item, columns []column) {
	for _, c := range columns {
		if c.field != "" || c.name == "" {
			continue
		}
		numbers, all := 0, 0
		for _, item := range items {
			for _, kept := range item.Entry.Kept {
				name, value, _ := strings.Cut(kept, ":")
				if name != keptName(c.name) {
					continue
				}
				all++
				if n, err := phone.Read(value); err == nil && len(n.Digits) >= 6 {
					numbers++
				}
			}
		}
		if all > 0 && !slices.Contains(f.Unread, c.name) {
			f.Unread = append(f.Unread, c.name)
		}
		if numbers > 0 && 2*numbers > all {
			f.Fault(1, "the column %.60q has numbers, and its name does not say of what: if they are fax numbers, import with --column %.60q", c.name, c.name+"=fax")
		}
	}
}

// separator is the one that Excel's line sep=; names, which is emptied, else the one
// of , ; and tab by which the most columns are understood in a line at the beginning.
func separator(text string) (rune, string) {
	first, _, _ := strings.Cut(text, "\n")
	if named, ok := strings.CutPrefix(strings.TrimRight(first, "\r"), "sep="); ok && len(named) == 1 && strings.Contains(",;\t|", named) {
		return rune(named[0]), text[len(first):] // the line stays, so that lines keep their numbers
	}
	best, most := ',', 0
	for i, line := range strings.SplitN(text, "\n", headTries+1) {
		if i == headTries || len(line) > maxHead {
			break
		}
		for _, c := range []rune{',', ';', '\t'} {
			known := 0
			for name := range strings.SplitSeq(line, string(c)) {
				if columnOf(strings.Trim(name, "\" \r")).field != "" {
					known++
				}
			}
			if known > most {
				best, most = c, known
			}
		}
	}
	return best, text
}

// unclosed is the line with a quotation mark that begins a column and that none
// ends, 0 if there is none. One of a later line ends it only before a separator:
// else that line was to be another entry. Marks within a line are let be, since
// many programs do not double them.
func unclosed(text string, comma rune) int {
	ends := func(at int) bool { // a column does
		return at == len(text) || rune(text[at]) == comma || text[at] == '\n' || strings.HasPrefix(text[at:], "\r\n")
	}
	line, begun := 1, 0 // begun is 0 outside of quotation marks
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\n':
			line++
		case c != '"':
		case begun == 0:
			if before := strings.TrimRight(text[:i], " "); before == "" || rune(before[len(before)-1]) == comma || before[len(before)-1] == '\n' {
				begun = line
			}
		case strings.HasPrefix(text[i:], `""`):
			i++ // stands for one
		case ends(i + 1):
			begun = 0
		case line > begun:
			return begun
		}
	}
	return begun
}

// entry is one line as an entry.
func entry(f *intake.File, line int, columns []column, row []string) fax.Entry {
	e := fax.Entry{}
	texts := map[string]*string{"name": &e.Name, "given": &e.Given, "family": &e.Family, "company": &e.Company, "department": &e.Department,
		"title": &e.Title, "notes": &e.Notes, "uid": &e.UID}
	kind := "" // told by the column before a number
	codes := codesOf(columns, row)
	for i, value := range row {
		c := columns[i]
		if len(value) > 1 && value[0] == '\'' && strings.ContainsRune(formulas, rune(value[1])) {
			value = value[1:] // see WriteRows
		}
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
			e.Favourite = value == "1" || strings.EqualFold(value, "yes") || strings.EqualFold(value, "true")
		case "mail", "mails":
			for _, address := range strings.Split(value, " ::: ") {
				if !strings.Contains(address, "@") { // as of Exchange, or of a column for something else
					keep(f, &e, line, c.name, address)
					continue
				}
				e.Mails = append(e.Mails, fax.Mail{Address: strings.TrimSpace(address)})
			}
		case "type":
			kind = value
		case "ignored", "country", "area":
		case "values":
			for _, n := range strings.Split(value, " ::: ") {
				k, label := kindOf(kind)
				number(f, &e, line, c.name, n, k, label)
			}
			kind = ""
		case "number":
			number(f, &e, line, c.name, codes.before(c.kind, value), c.kind, c.label)
		default:
			keep(f, &e, line, c.name, value)
		}
	}
	if e.Name == "" {
		e.Name = intake.FullName(e.Given, e.Family)
	}
	return e
}

// kindOf reads Google's types, as "Work Fax".
func kindOf(word string) (fax.NumberKind, string) {
	if kind, label := headingOf(strings.TrimPrefix(strings.TrimSpace(word), "* ")).number(); kind != "" {
		return kind, label
	}
	return fax.OtherNumber, strings.ToLower(strings.TrimSpace(word))
}

func number(f *intake.File, e *fax.Entry, line int, name, typed string, kind fax.NumberKind, label string) {
	value := typed
	if whole, ok := strings.CutSuffix(value, ".0"); ok && len(whole) >= 5 && strings.Trim(whole, "0123456789") == "" {
		value = whole // a program took it for a measure
	}
	if !f.Number(e, line, value, fax.Reachable{Kind: kind, Label: label}) {
		keep(f, e, line, name, typed)
	}
}

func keep(f *intake.File, e *fax.Entry, line int, name, value string) {
	f.Keep(e, line, keptPrefix, name, value)
}

// keptName is the name of the line that keeps a column.
func keptName(name string) string { return intake.KeptName(keptPrefix, name) }
