package table

import (
	"slices"
	"strings"
	"unicode"

	"github.com/xuri/excelize/v2"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// findListHeader is like findHeader, but also accepts a header of unknown words, and
// a table of several columns without a header.
func findListHeader(rows []record) (at int, columns []column, err error) {
	at, columns, err = findHeader(rows, nil)
	if fax.KindOf(err) != fax.Invalid && at >= 0 {
		return at, columns, err
	}
	if len(rows) > 1 && !slices.ContainsFunc(rows[0].cells, isDialled) && len(rows[0].cells) > 1 && slices.ContainsFunc(rows[1:], hasNumber) {
		return 0, columnsOf(rows[0].texts(min(rows[0].width, MaxColumns)), nil), nil
	}
	for _, row := range rows {
		for len(columns) < min(row.cells[len(row.cells)-1].column+1, MaxColumns) {
			columns = append(columns, column{})
		}
	}
	isCountry := func(c cell) bool { return len(c.text) > 3 && intake.Country(c.text) != "" } // codes may be states or initials
	isName := func(c cell) bool { return !isDialled(c) && strings.ContainsFunc(c.text, unicode.IsLetter) }
	for i := range columns {
		switch {
		case mostly(rows, i, isCountry):
			columns[i].name = "Country"
		case mostly(rows, i, isName) && !hasField(columns, "name"):
			columns[i].field = "name"
		}
	}
	return -1, columns, nil
}

// isDialled reports whether a cell looks like a complete telephone number, valid or not.
func isDialled(c cell) bool {
	return isFullNumber(c.text) || phone.Meant(c.text) && !isPlaceholder(c.text)
}

// mostly reports whether more than half of the non-empty cells of a column pass a test.
func mostly(rows []record, column int, test func(cell) bool) bool {
	balance := 0
	for _, row := range rows {
		if i := slices.IndexFunc(row.cells, func(c cell) bool { return c.column == column }); i >= 0 && test(row.cells[i]) {
			balance++
		} else if i >= 0 {
			balance--
		}
	}
	return balance > 0
}

// faxCandidates returns the indexes of the columns that may hold fax numbers, and of those among
// them that are named as fax columns. A column named as a voice number is no candidate.
func faxCandidates(columns []column, rows []record) (all, named []int) {
	for i, c := range columns {
		switch {
		case c.isFax() && slices.ContainsFunc(rows, func(row record) bool { return row.has(i) }):
			if all = append(all, i); !c.isFormer() {
				named = append(named, i)
			}
		case c.field == "" && mostly(rows, i, isDialled):
			all = append(all, i)
		}
	}
	return all, named
}

// byPrecedence sorts fax columns whose names put them in order, as Fax, Home Fax and Fax 2 do. It
// returns nil if the names leave the order open or may mean different receivers, as Fax and
// Pharmacy Fax do.
func byPrecedence(columns []column, indexes []int) []int {
	precedence := func(i int) int {
		if columns[i].kind == fax.FaxHome {
			return 4 + columns[i].rank() // as in fax.Entry.FaxTo
		}
		return columns[i].rank()
	}
	sorted := slices.SortedStableFunc(slices.Values(indexes), func(a, b int) int { return precedence(a) - precedence(b) })
	if len(sorted) > 1 && (precedence(sorted[0]) == precedence(sorted[1]) || slices.ContainsFunc(sorted, func(i int) bool { return namesReceiver(columns[i].name) })) {
		return nil
	}
	return sorted
}

// namesReceiver reports whether the name of a fax column has a word that may say whose fax it is.
func namesReceiver(name string) bool {
	return slices.ContainsFunc(headingOf(name).words, func(word string) bool {
		h := headingOf(word)
		return !h.hasWord(slices.Concat(faxNumberWords, secondaryWords)) && !intake.SaysCurrent(h.words) && !h.has(homeWords) && !h.has(workWords)
	})
}

// columnLabels returns the heading of each column, or its letter if it has no heading of its own.
func columnLabels(columns []column) []string {
	labels := make([]string, len(columns))
	for i, c := range columns {
		same := func(other column) bool { return normalize(other.name) == normalize(c.name) }
		if labels[i] = c.name; c.name == "" || slices.ContainsFunc(columns[:i], same) || slices.ContainsFunc(columns[i+1:], same) {
			labels[i], _ = excelize.ColumnNumberToName(i + 1) // i is below MaxColumns
		}
	}
	return labels
}

// findColumn returns the index of the column with the given label or letter, or -1.
func findColumn(labels []string, chosen string) int {
	if i := slices.IndexFunc(labels, func(label string) bool { return normalize(label) == normalize(chosen) }); i >= 0 {
		return i
	}
	if n, err := excelize.ColumnNameToNumber(chosen); err == nil && n <= len(labels) {
		return n - 1
	}
	return -1
}
