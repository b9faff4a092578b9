package table

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// maxHeaderRows is the number of rows that are searched for the header.
const maxHeaderRows = 20

// ignore is the field of a column that the user wants kept as text only.
const ignore = "ignore"

// findHeader returns the index and columns of the header row, the row with the most recognized
// column names. Rows above it count as a title. The index is -1 for a plain list of telephone
// numbers without a header.
func findHeader(rows []record, overrides map[string]string) (at int, columns []column, err error) {
	best := 0
	for i, row := range rows[:min(len(rows), maxHeaderRows)] {
		if hasNumber(row) {
			if slices.ContainsFunc(columns, column.isNumber) {
				break // the data has begun
			}
			continue
		}
		if row.width > MaxColumns {
			return 0, nil, fax.Errorf(fax.TooLarge, "the file has %d columns; at most %d are allowed", row.width, MaxColumns)
		}
		candidate := columnsOf(row.texts(row.width), overrides)
		if score := headerScore(candidate); score > best {
			at, columns, best = i, candidate, score
		}
	}
	switch {
	case best > 0:
		return at, columns, checkOverrides(overrides, columns)
	case len(overrides) == 0 && isNumberList(rows):
		return -1, []column{{name: "Fax", field: "number", kind: fax.FaxNumber}}, nil
	}
	return 0, nil, fax.Errorf(fax.Invalid, "no header row with a name, company or fax column was found; add a first line such as: Name,Company,Fax,Phone,E-mail")
}

func columnsOf(names []string, overrides map[string]string) []column {
	columns := make([]column, len(names))
	for i, name := range names {
		columns[i] = columnOf(name)
		for given, field := range overrides {
			if normalize(given) == normalize(name) {
				columns[i] = columnOf(field)
				columns[i].name, columns[i].forced = strings.TrimSpace(name), true
			}
		}
	}
	return wholeNames(honorific(withFallbacks(markReplaced(columns))))
}

// headerScore rates how likely a row is to be the table's header. It returns 0 if no column is
// a name, company or fax number.
func headerScore(columns []column) (score int) {
	hasFax := slices.ContainsFunc(columns, column.isFax)
	if !hasFax && !hasField(columns, "name", "given", "family", "company") {
		return 0
	}
	for _, c := range columns {
		switch {
		case c.isFax() && !c.forced && !onlySaysFax(c.name): // may be a title, as "Fax list"
			score++
		case c.field != "":
			score += 3
		}
	}
	if hasFax {
		score++
	}
	return score
}

func hasField(columns []column, fields ...string) bool {
	return slices.ContainsFunc(columns, func(c column) bool { return slices.Contains(fields, c.field) })
}

func isNumberList(rows []record) bool {
	numbers := 0
	for _, row := range rows {
		if len(row.cells) > 1 || row.cells[0].column > 0 {
			return false
		}
		if isFullNumber(row.cells[0].text) {
			numbers++
		}
	}
	return 2*numbers > len(rows)
}

// withFallbacks uses a column such as Recipient or Practice as the name or company if the
// table has no better column.
func withFallbacks(columns []column) []column {
	for i, c := range columns {
		switch name := normalize(c.name); {
		case c.field != "" || c.forced:
		case slices.Contains(fallbackNames, name) && !hasField(columns, "name", "given", "family"):
			columns[i].field = "name"
		case slices.Contains(fallbackCompanies, name) && !hasField(columns, "company"):
			columns[i].field = "company"
		}
	}
	return columns
}

// checkOverrides returns an error if a column override names a missing column or an unknown
// field. Ignoring it would silently lose numbers.
func checkOverrides(overrides map[string]string, columns []column) error {
	for _, given := range slices.Sorted(maps.Keys(overrides)) {
		if !slices.ContainsFunc(columns, func(c column) bool { return normalize(c.name) == normalize(given) }) {
			var names []string
			for _, c := range columns {
				names = append(names, strconv.Quote(c.name))
			}
			return fax.Errorf(fax.Invalid, "there is no column %.60q; the file's columns are %s", given, strings.Join(names, ", "))
		}
		if columnOf(overrides[given]).field == "" && overrides[given] != ignore {
			return fax.Errorf(fax.Invalid, "the column %.60q cannot be imported as %.60q: "+
				"use fax, home fax, phone, mobile, name, first name, last name, "+
				"company, department, job title, e-mail, notes, categories or ignore",
				given, overrides[given])
		}
	}
	return nil
}

// wholeNames treats a table's only name column, such as Nom or Имя, as the full name.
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

// honorific stops a column named Title from being imported as the job title if another column holds
// that. As in Outlook, Title then holds Dr. or Mrs.
func honorific(columns []column) []column {
	isJob := func(c column) bool { return c.field == "title" && normalize(c.name) != "title" }
	if slices.ContainsFunc(columns, isJob) {
		for i := range columns {
			if columns[i].field == "title" && !isJob(columns[i]) {
				columns[i].field = ""
			}
		}
	}
	return columns
}
