package imaging

import (
	"encoding/csv"
	"errors"
	"html"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/node/imaging/internal/htmltext"
)

// asTable lays out text as a table if it is CSV. wide reports whether the table needs a landscape
// page, which it gets only if mayTurn is set.
func asTable(text string, mayTurn bool) (table string, wide, ok bool) {
	var rows [][]string
	var separator rune
	for _, separator = range ";,\t" {
		if rows = readCSV(text, separator); rows != nil {
			break
		}
	}
	if first, _, _ := strings.Cut(text, "\n"); separator == '\t' && len(expand(first)) <= listColumns && !isExported(rows) {
		rows = nil
	}
	if rows == nil {
		return "", false, false
	}
	titles, rows := cutTitles(rows)
	render := func(width int) (htmltext.Result, error) {
		var page strings.Builder
		for _, title := range titles {
			page.WriteString(html.EscapeString(strings.Join(title, string(separator))) + "<br>")
		}
		parts := splitColumns(rows, width)
		for _, part := range parts {
			writeTable(&page, rows, part, len(parts) > 1)
		}
		return htmltext.Render(page.String(), htmltext.Options{Columns: width})
	}
	out, err := render(listColumns)
	wide = slices.ContainsFunc(strings.Split(out.Text, "\n"), func(line string) bool { return len(expand(line)) > columns })
	if wide && !mayTurn {
		out, err = render(columns)
	}
	return out.Text, wide && mayTurn, err == nil
}

// cutTitles separates the short lines that a bank or report puts above a wide table.
func cutTitles(rows [][]string) (titles, table [][]string) {
	const maxTitles, minColumns = 12, 5
	widest := len(slices.MaxFunc(rows, func(a, b []string) int { return len(a) - len(b) }))
	n := slices.IndexFunc(rows, func(row []string) bool { return 2*len(row) > widest })
	if n > maxTitles || widest < minColumns || slices.ContainsFunc(rows[n], spacedNumbers.MatchString) {
		n = 0
	}
	return rows[:n], rows[n:]
}

// isExported reports whether the tabs of a text separate fields, and do not align them: all rows have the
// fields of the first, which names each, and a field is wider or narrower than its heading by a tab stop.
func isExported(rows [][]string) bool {
	const tabStop = 8
	var stops []int // of each heading
	shifted := false
	for y, row := range rows {
		if len(row) != len(rows[0]) {
			return false
		}
		for i, field := range row[:len(row)-1] {
			n := len(expand(field)) / tabStop
			if y == 0 {
				stops = append(stops, n)
			}
			shifted = shifted || n != stops[i]
		}
	}
	return shifted && !slices.Contains(rows[0], "")
}

// writeTable writes the given columns of rows as HTML.
func writeTable(page *strings.Builder, rows [][]string, indexes []int, numbered bool) {
	page.WriteString("<table>")
	cell := "<th>"
	for y, row := range rows {
		filled := func(i int) bool { return i < len(row) && strings.TrimSpace(row[i]) != "" }
		if numbered && y > 0 && indexes[1] > 1 && !slices.ContainsFunc(indexes[1:], filled) {
			continue // the first part has its first field
		}
		page.WriteString("<tr>")
		if numbered {
			page.WriteString(cell + "#" + strconv.Itoa(y+1))
		}
		for _, i := range indexes {
			if i < len(row) {
				page.WriteString(cell + strings.ReplaceAll(html.EscapeString(row[i]), "\n", "<br>"))
			}
		}
		cell = "<td>"
	}
	page.WriteString("</table><br>")
}

// splitColumns returns the column indexes of each part of a table. There are several parts if its
// longest words do not fit in width, and each repeats the first column after room for a row number.
func splitColumns(rows [][]string, width int) (parts [][]int) {
	const gap, number, ample = len(" | "), len("#9999 | "), 36
	var all, words, fields []int // by column: its index, its longest word and its longest field
	for _, row := range rows {
		for i, field := range row {
			if i == len(all) {
				all, words, fields = append(all, i), append(words, 0), append(fields, 0)
			}
			fields[i] = max(fields[i], len(expand(strings.TrimSpace(field))))
			for word := range strings.FieldsSeq(field) {
				words[i] = max(words[i], len(expand(word)))
			}
		}
	}
	least := -gap
	for _, n := range words {
		least += gap + n
	}
	if least <= width || fields[0] > width/2 {
		return [][]int{all}
	}
	room := 0
	for _, i := range all[1:] {
		need := gap + max(words[i], min(fields[i], ample))
		if need > room {
			parts, room = append(parts, []int{0}), width-number-fields[0]
		}
		parts[len(parts)-1], room = append(parts[len(parts)-1], i), room-need
	}
	return parts
}

// readCSV returns the records of text, or nil if it may be something else, such as prose or a column
// of numbers with decimal commas. Title lines and totals may have fewer fields than the table.
func readCSV(text string, separator rune) [][]string {
	const minColumns, manyColumns, minSpacedRows = 3, 6, 5
	read := func(lazy bool) ([][]string, error) {
		r := csv.NewReader(strings.NewReader(strings.TrimPrefix(text, "sep="+string(separator))))
		r.Comma, r.FieldsPerRecord, r.LazyQuotes = separator, -1, lazy
		return r.ReadAll()
	}
	rows, err := read(false)
	if errors.Is(err, csv.ErrBareQuote) && !strings.Contains(text, string(separator)+` "`) { // as in 4" or ="001"
		if rows, err = read(true); slices.ContainsFunc(rows, func(row []string) bool { return len(row) != len(rows[0]) }) {
			return nil
		}
	}
	if err != nil || len(rows) < 2 || strings.Contains(text, "\f") {
		return nil
	}
	all := rows
	_, rows = cutTitles(rows)
	heading := slices.MaxFunc(rows, func(a, b []string) int { return len(a) - len(b) }) // the first of the longest
	full, spaced, mixed := 0, 0, false                                                  // mixed: some commas have no space, as in "2,5 mg"
	for _, row := range rows {
		if slices.ContainsFunc(row, func(field string) bool { // two ditto marks would enclose the text between them
			return strings.Contains(field, "\n") && (field[0] == byte(separator) || field[0] == '\n' && field[len(field)-1] == byte(separator))
		}) {
			return nil
		}
		if len(row) == len(heading) {
			full++
		}
		if len(row) > 1 && strings.HasPrefix(row[1], " ") {
			spaced++
			mixed = mixed || slices.ContainsFunc(row[2:], func(field string) bool { return field != "" && field[0] != ' ' })
		}
	}
	named := separator == ';' ||
		strings.Contains(text, `","`) ||
		!slices.ContainsFunc(heading, mayContinueNumber) ||
		len(heading) >= manyColumns && full == len(rows) && !slices.ContainsFunc(heading, spacedNumbers.MatchString)
	prose := 2*spaced > len(rows) && (mixed || full < len(rows) || full < minSpacedRows)
	if len(heading) < minColumns || !named || full < 2 || 3*full < 2*len(rows) || prose {
		return nil
	}
	return all
}

var (
	// period matches a year, a date or a span of them.
	period = regexp.MustCompile(`^(?:(?:19|20)\d\d[\d./-]*|\d\d?[./-]\d\d?[./-]\d+)$`)
	// spacedNumbers matches the text between the commas of two numbers.
	spacedNumbers = regexp.MustCompile(`^\d{1,3}(?:\.\d+)?(?:[^\d/.:-].*)?[^\d/.:]\d{1,3}$`)
)

// mayContinueNumber reports whether a field may be a part of a number with commas, rather than a heading.
func mayContinueNumber(field string) bool {
	return field != "" && !strings.ContainsFunc(field, unicode.IsLetter) && !period.MatchString(field)
}
