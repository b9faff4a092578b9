package imaging

import (
	"encoding/csv"
	"html"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/node/imaging/internal/htmltext"
)

// asTable lays out text as a table if it is CSV. wide reports whether the table needs a landscape
// page, which it gets only if mayTurn is set.
func asTable(text string, mayTurn bool) (table string, wide, ok bool) {
	var rows [][]string
	for _, separator := range ";," {
		if rows == nil {
			rows = readCSV(text, separator)
		}
	}
	if rows == nil {
		return "", false, false
	}
	var page strings.Builder
	page.WriteString("<table>")
	for i, row := range rows {
		cell := "<td>"
		if i == 0 {
			cell = "<th>"
		}
		page.WriteString("<tr>")
		for _, field := range row {
			page.WriteString(cell + strings.ReplaceAll(html.EscapeString(field), "\n", "<br>"))
		}
	}
	render := func(width int) (htmltext.Result, error) {
		return htmltext.Render(page.String(), htmltext.Options{Columns: width})
	}
	out, err := render(listColumns)
	wide = slices.ContainsFunc(strings.Split(out.Text, "\n"), func(line string) bool { return len(expand(line)) > columns })
	if wide && !mayTurn {
		out, err = render(columns)
	}
	return out.Text, wide && mayTurn, err == nil
}

// readCSV returns the records of text, or nil if it may be something else, such as prose or a column
// of numbers with decimal commas. Title lines and totals may have fewer fields than the table.
func readCSV(text string, separator rune) [][]string {
	const minColumns = 3
	r := csv.NewReader(strings.NewReader(text))
	r.Comma, r.FieldsPerRecord = separator, -1
	rows, err := r.ReadAll()
	if err != nil || len(rows) < 2 || strings.Contains(text, "\f") {
		return nil
	}
	heading := slices.MaxFunc(rows, func(a, b []string) int { return len(a) - len(b) }) // the first of the longest
	full, spaced := 0, 0
	for _, row := range rows {
		if len(row) == len(heading) {
			full++
		}
		if len(row) > 1 && strings.HasPrefix(row[1], " ") {
			spaced++
		}
	}
	named := separator == ';' || !slices.ContainsFunc(heading, func(name string) bool { return name != "" && !strings.ContainsFunc(name, unicode.IsLetter) })
	if len(heading) < minColumns || !named || full < 2 || 3*full < 2*len(rows) || 2*spaced > len(rows) {
		return nil
	}
	return rows
}
