package table

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// Minimum lengths of telephone numbers, in digits.
const (
	minShort    = 3  // of an extension
	minFull     = 6  // of a subscriber's number
	minNational = 10 // of a number with area code, if nothing else marks it as one
)

var date = regexp.MustCompile(`^((19|20)\d\d[-/.][01]?\d[-/.][0-3]?\d|[0-3]?\d[-/.][0-3]?\d[-/.](19|20)\d\d|[0-3]?\d/[0-3]?\d/\d\d)([ T]\d\d?:.*)?$`)

func countDigits(s string) (n int) {
	for _, r := range s {
		if unicode.IsDigit(r) {
			n++
		}
	}
	return n
}

// isPlaceholder reports whether a value is a date, or zeros that stand for "none".
func isPlaceholder(s string) bool {
	return strings.Trim(s, "0 -./()+") == "" || date.MatchString(s)
}

// isFullNumber reports whether a value is a telephone number longer than an extension.
func isFullNumber(s string) bool {
	if countDigits(s) < minFull || isPlaceholder(s) {
		return false
	}
	_, err := phone.Read(s)
	return err == nil
}

// profile counts a column's values by type, such as numbers and dates.
type profile struct {
	values  int
	numeric int // with a digit, and no placeholder
	short   int // of those, with at least minShort digits and few letters
	full    int // of those, with at least minFull digits
	written int // of those, formatted unlike a customer number
	dates   int
	zeros   int
}

func (p *profile) add(value string) {
	p.values++
	digits := countDigits(value)
	switch {
	case digits == 0:
		return
	case date.MatchString(value):
		p.dates++
		return
	case isPlaceholder(value):
		p.zeros++
		return
	}
	p.numeric++
	if digits < minShort || strings.ContainsFunc(value, unicode.IsLetter) && !phone.Meant(value) {
		return
	}
	p.short++
	if digits < minFull {
		return
	}
	p.full++
	if digits >= minNational || digits > minFull && strings.ContainsAny(value[:1], "+(0") && !strings.HasPrefix(value, "000") || strings.ContainsAny(value, " ") {
		p.written++
	}
}

// mostly reports whether n is more than half of the column's cells that hold a number or a date.
func (p profile) mostly(n int) bool { return 2*n > p.numeric+p.dates }

// checkValues reclassifies a fax column as plain text if its values are not fax numbers.
func checkValues(f *intake.File, line int, columns []column, rows []record) {
	profiles := make([]profile, len(columns))
	for _, row := range rows {
		for _, c := range row.cells {
			if c.column < len(columns) && (columns[c.column].isFax() || columns[c.column].isCode()) {
				profiles[c.column].add(c.text)
			}
		}
	}
	named, full := false, false // whether a column is named as fax, and whether it has full numbers
	for i, c := range columns {
		if c.isFax() && !c.isBareNumber() {
			named, full = true, full || profiles[i].mostly(profiles[i].full)
		}
	}
	for i, c := range columns {
		p := profiles[i]
		columns[i].long = p.mostly(p.short)
		text := column{name: c.name}
		switch {
		case c.forced || p.values == 0:
		case c.isCode() && p.numeric == 0: // as the country code DE
			columns[i] = text
		case !c.isFax():
		case c.isBareNumber():
			if named || !p.mostly(p.written) && len(columns) > 1 {
				columns[i] = text
			}
		case slices.Contains([]string{"no fax", "nofax"}, headingOf(c.name).phrase()) && p.short == 0: // with numbers, No stands for "number"
			columns[i] = column{name: c.name, field: optOut}
		case !holdsFaxNumbers(c, p, full):
			columns[i], columns[i].reported = text, true
			f.AddFault(intake.Faultf(line, "the column %.60q is kept as text: its values are not fax numbers", c.name).
				Suggesting("; if they are, import with ", intake.OptionColumn, c.name))
		}
	}
}

// holdsFaxNumbers reports whether a column whose name mentions fax contains fax numbers.
// anyComplete says whether any fax column of the table has complete numbers, not only
// extensions.
func holdsFaxNumbers(c column, p profile, anyComplete bool) bool {
	switch {
	case onlySaysFax(c.name): // short values may be extensions, unless they look like flags
		return p.mostly(p.numeric) && (p.short > 0 || p.zeros == 0 && !anyComplete)
	case anyComplete:
		return p.mostly(p.full)
	}
	return p.mostly(p.short)
}
