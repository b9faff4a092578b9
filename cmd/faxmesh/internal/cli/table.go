package cli

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/width"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// minColumnWidth is the width below which columns are not truncated.
const minColumnWidth = 8

// idColumns are never truncated, because users retype their values.
var idColumns = []string{"ID", "FAX", "SESSION", "ENTRY", "KEY"}

// TruncateLine truncates line to the terminal's width if output is a terminal.
func (a *App) TruncateLine(line string) string {
	if !a.Lively() {
		return line
	}
	return Truncate(line, a.Width())
}

func Truncate(line string, width int) string {
	if Cells(line) <= width {
		return line
	}
	used := 0
	for i, r := range line {
		if used += cell(r); used >= width {
			return line[:i] + "…"
		}
	}
	return line
}

func Cells(text string) (n int) {
	for _, r := range text {
		n += cell(r)
	}
	return n
}

// cell returns the display width of r: 2 for East Asian wide characters (Unicode Standard
// Annex #11), 0 for combining marks.
func cell(r rune) int {
	if unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf) {
		return 0
	}
	switch width.LookupRune(r).Kind() {
	case width.EastAsianWide, width.EastAsianFullwidth:
		return 2
	}
	return 1
}

// optionalColumns are dropped from fax lists, in this order, if truncation is not enough.
var optionalColumns = []string{"SUBMITTED", "NODE", "CALLED", "TITLE"}

// fitColumns shrinks a table's rows in place to maxWidth and returns the remaining headings.
// It abbreviates times, then truncates the widest columns, then drops optional columns.
func fitColumns(head []string, rows [][]string, maxWidth int, now time.Time) []string {
	wide, total := widths(head, rows)
	times := make([]bool, len(head))
	if total > maxWidth {
		for _, row := range rows {
			for i, cell := range row {
				row[i] = abbreviateTime(cell, now)
				times[i] = times[i] || row[i] != cell
			}
		}
		wide, total = widths(head, rows)
	}
	for total > maxWidth {
		widest := -1
		for i, h := range head {
			if !times[i] && !slices.Contains(idColumns, h) && wide[i] > max(minColumnWidth, len(h)) && (widest < 0 || wide[i] > wide[widest]) {
				widest = i
			}
		}
		if widest < 0 {
			i := expendable(head)
			if i < 0 {
				break
			}
			head, times = slices.Delete(head, i, i+1), slices.Delete(times, i, i+1)
			for n := range rows {
				rows[n] = slices.Delete(rows[n], i, i+1)
			}
			wide, total = widths(head, rows)
			continue
		}
		wide[widest]--
		total--
	}
	for _, row := range rows {
		for i := range row {
			row[i] = Truncate(row[i], wide[i])
		}
	}
	return head
}

// expendable returns the index of the next column to drop from a table that is too wide, or
// -1.
func expendable(head []string) int {
	if head[0] != "FAX" {
		return -1
	}
	for _, name := range optionalColumns {
		if i := slices.Index(head, name); i >= 0 {
			return i
		}
	}
	return -1
}

// UntilWord separates the state of a delayed fax from its start time.
const UntilWord = " until "

// widths returns the width of each table column and of a whole row.
func widths(head []string, rows [][]string) (wide []int, total int) {
	wide, total = make([]int, len(head)), 2*(len(head)-1)
	for i, h := range head {
		wide[i] = Cells(h)
		for _, row := range rows {
			if i < len(row) {
				wide[i] = max(wide[i], Cells(Dash(row[i])))
			}
		}
		total += wide[i]
	}
	return wide, total
}

// abbreviateTime shortens a timestamp in a table cell by dropping the seconds, and the date or
// year if current. "queued until T" becomes "until T". Other text is unchanged.
func abbreviateTime(cell string, now time.Time) string {
	if state, until, waits := strings.Cut(cell, UntilWord); waits && state == string(fax.Queued) {
		if at := abbreviateTime(until, now); at != until {
			return strings.TrimSpace(UntilWord) + " " + at
		}
	}
	at, err := time.ParseInLocation(time.DateTime, cell, now.Location())
	switch {
	case err != nil:
		return cell
	case at.Year() != now.Year():
		return at.Format(time.DateOnly)
	case at.YearDay() != now.YearDay():
		return at.Format("01-02 15:04")
	}
	return at.Format("15:04")
}
