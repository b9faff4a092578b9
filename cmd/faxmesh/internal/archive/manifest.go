package archive

import (
	"cmp"
	"errors"
	"fmt"
	"html"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/faxmesh/faxmesh/clientlib/bookfile"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/table"
)

// maxWorkbook limits an Excel manifest, which is held in memory, in bytes after decompression.
const maxWorkbook = 128 << 20

// columns lists the names of each column. The first is the canonical one.
var columns = [][]string{{"file", "files", "filename", "path"}, {"time", "datetime", "timestamp"}, {"date"}, {"direction"}, {"id"},
	{"from"}, {"to"}, {"name"}, {"stationid"}, {"accounts", "account", "owner", "owners"}, {"departments", "department"},
	{"title", "subject"}, {"labels", "label"}, {"note", "notes", "comment"}, {"htmlnote"}, {"state"}, {"error"}}

var (
	directions = map[string]fax.Drawer{"received": fax.Received, "in": fax.Received, "inbound": fax.Received, "incoming": fax.Received,
		"sent": fax.Sent, "out": fax.Sent, "outbound": fax.Sent, "outgoing": fax.Sent, "failed": fax.Failed}
	rounded   = regexp.MustCompile(`^\d([.,]\d+)?[eE]\+\d+$`)
	decorated = regexp.MustCompile(`^="(.*)"$|^(\d+)\.0$`) // as spreadsheets and pandas write digits
	entity    = regexp.MustCompile(`&#?\w+;`)              // in names from AvantFAX; its semicolon separates nothing
	nonWord   = regexp.MustCompile(`[^\pL\pN]`)
)

// columnOf returns the canonical name of a column, or "".
func columnOf(heading string) string {
	heading = strings.ToLower(nonWord.ReplaceAllString(heading, ""))
	if i := slices.IndexFunc(columns, func(names []string) bool { return slices.Contains(names, heading) }); i >= 0 {
		return columns[i][0]
	}
	return ""
}

// row holds the cells of a manifest's row by column.
type row map[string]string

func (r row) time() string {
	if len(r["time"]) > len("12:00:00 p.m.") { // includes the date
		return r["time"]
	}
	return strings.TrimSpace(r["date"] + " " + r["time"])
}

// openManifest reads a manifest ahead, to count and compare its rows and to infer the order of its dates.
func openManifest(path string, o Options) (*Source, error) {
	var notes intake.File
	s, orders := &Source{}, map[string]bool{}
	err := eachRow(path, &notes, func(_ string, r row, _ error) bool {
		s.Total++
		orders[evidentOrder(r.time())] = true
		return true
	})
	for _, fault := range notes.Faults {
		s.Warnings = append(s.Warnings, fault.Text)
	}
	if orders[DayFirst] && !orders[MonthFirst] {
		o.DateOrder = cmp.Or(o.DateOrder, DayFirst)
	} else if orders[MonthFirst] && !orders[DayFirst] {
		o.DateOrder = cmp.Or(o.DateOrder, MonthFirst)
	}
	refused, errAgain := contested(path, s.Total)
	s.Each = func(use func(Entry) bool) error {
		return eachRow(path, &intake.File{}, func(place string, r row, err error) bool {
			if refused[r.claim().fax] {
				err = cmp.Or(err, errOwnersDiffer)
			}
			e := r.entry(filepath.Dir(path), o)
			e.Place, e.Err = place, cmp.Or(err, e.Err)
			return use(e)
		})
	}
	if err == nil && s.Total == 0 {
		err = fmt.Errorf("%s lists no faxes; it needs a header row with the columns File, Time and Direction, and a row for each fax", path)
	}
	return s, cmp.Or(err, errAgain)
}

// eachRow calls use for each row below a header, until that returns false.
func eachRow(path string, notes *intake.File, use func(place string, r row, err error) bool) error {
	var header []string
	var sheet string
	var badHeader error
	err := scanTable(path, notes, func(t table.Row, err error) bool {
		if t.Sheet != sheet {
			header, sheet = nil, t.Sheet
		}
		if names := headerOf(t.Cells); names != nil { // joined exports repeat the header
			header, badHeader = names, checkHeader(notes, t, names)
			return badHeader == nil
		}
		if header == nil {
			if len(t.Cells) > 2 { // more than a title
				notes.Fault(t.Line, "%s has no header row above it and is left out", placeOf(t))
			}
			return true
		}
		if len(t.Cells) > len(header) {
			err = errors.New("the row has more cells than the header; put text that contains the separator in quotation marks")
		}
		r := row{}
		for i, text := range t.Cells[:min(len(t.Cells), len(header))] {
			if header[i] != "file" {
				text = norm.NFC.String(text)
			}
			if text != "NULL" && text != `\N` {
				r[header[i]] = table.Unescape(text)
			}
		}
		return use(placeOf(t), r, err)
	})
	return cmp.Or(err, badHeader)
}

func placeOf(t table.Row) string { return strings.TrimSpace(fmt.Sprintf("%s row %d", t.Sheet, t.Line)) }

// headerOf returns the canonical column names if cells are a header row, and otherwise nil.
func headerOf(cells []string) (names []string) {
	for _, cell := range cells {
		names = append(names, columnOf(cell))
	}
	if slices.Contains(names, "file") && slices.Contains(names, "direction") && (slices.Contains(names, "time") || slices.Contains(names, "date")) {
		return names
	}
	return nil
}

func checkHeader(notes *intake.File, t table.Row, names []string) error {
	for i, name := range names {
		if first := slices.Index(names, name); name != "" && first < i {
			return fmt.Errorf("%s: the columns %.60q and %.60q mean the same; remove or rename one", placeOf(t), t.Cells[first], t.Cells[i])
		} else if name == "" && t.Cells[i] != "" {
			notes.Fault(t.Line, "the column %.60q is not imported", t.Cells[i])
		}
	}
	return nil
}

// scanTable calls use for each row of a CSV file or workbook, until that returns false.
func scanTable(path string, notes *intake.File, use func(table.Row, error) bool) error {
	f, err := openFile(path)
	if err != nil {
		return err
	}
	defer f.Close()
	head := make([]byte, bookfile.SniffLen)
	n, _ := f.ReadAt(head, 0) // a read error recurs below
	if format, err := bookfile.Detect(head[:n], ""); err != nil {
		return fmt.Errorf("%s is not a manifest; save the list of faxes as CSV, or as .xlsx without a password", path)
	} else if format != "xlsx" {
		return table.ScanCSV(notes, f.content, func(s string) bool { return columnOf(s) != "" }, use)
	}
	data, err := io.ReadAll(io.LimitReader(f, maxWorkbook))
	if err != nil {
		return err
	}
	rows, err := table.DatedWorkbookRows(notes, data, maxWorkbook)
	for _, r := range rows {
		if !use(r, nil) {
			break
		}
	}
	return err
}

// entry converts a row of a manifest in dir.
func (r row) entry(dir string, o Options) (e Entry) {
	for _, column := range []string{"id", "from", "to", "stationid"} {
		if r[column] = decorated.ReplaceAllString(r[column], "$1$2"); rounded.MatchString(r[column]) {
			return Entry{Err: fmt.Errorf("a spreadsheet has rounded the number %s; export it again with the column formatted as text", r[column])}
		}
	}
	for _, name := range split(strings.ReplaceAll(r["file"], `\`, "/"), "|") {
		if !filepath.IsAbs(name) {
			name = filepath.Join(dir, name)
		}
		e.Files = append(e.Files, name)
	}
	at, err := parseTime(r.time(), o)
	drawer, state := directions[strings.ToLower(r["direction"])], strings.ToLower(r["state"])
	switch {
	case len(e.Files) == 0:
		return Entry{Err: errors.New("the row names no file")}
	case drawer == "":
		return Entry{Err: fmt.Errorf("the direction must be received, sent or failed, not %.40q", r["direction"])}
	case drawer == fax.Sent && r["error"] != "" && !strings.EqualFold(r["direction"], "sent"):
		return Entry{Err: fmt.Errorf("the outgoing fax has the error %.40q; write its direction as sent or failed", r["error"])}
	case state != "" && state != "open" && state != "done":
		return Entry{Err: fmt.Errorf("the state must be open or done, not %.40q", r["state"])}
	case err != nil:
		return Entry{Err: err}
	}
	r["departments"] = entity.ReplaceAllStringFunc(r["departments"], html.UnescapeString)
	const separators = ",;|\n"
	e.Import = fax.Import{Origin: cmp.Or(r["id"], filepath.Base(e.Files[0])), Drawer: drawer, At: fax.At(at), Open: state == "open",
		From: r["from"], To: r["to"], Name: r["name"], Remote: r["stationid"], Title: strings.Join(strings.Fields(r["title"]), " "), Fault: r["error"],
		Accounts: split(r["accounts"], separators), Departments: split(r["departments"], separators), Labels: split(r["labels"], separators),
		Note: strings.TrimSpace(r["note"] + "\n" + html.UnescapeString(r["htmlnote"]))}
	// The key survives a spreadsheet, which drops leading zeros, plus signs and seconds.
	e.Key = strings.TrimLeft(cmp.Or(r["id"], at.Format("2006-01-02 15:04 ")+e.Origin), "0") + " " + strings.TrimLeft(fax.Digits(e.To), "+0")
	return e
}

// split returns the non-empty items of a list.
func split(list, separators string) (items []string) {
	for item := range strings.FieldsFuncSeq(list, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}
