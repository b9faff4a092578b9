package numbering

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/nyaruka/phonenumbers"

	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// dashExtension lists the countries where a dash separates a number from its direct-dial
// extension.
var dashExtension = []string{"", "AT", "DE", "LI", "LU"}

// SetupError is a refusal that is caused by the settings of the cluster, not by the number.
type SetupError struct{ Err error }

func (e SetupError) Error() string { return e.Err.Error() }

// Unwrap returns e.Err.
func (e SetupError) Unwrap() error { return e.Err }

// Read parses a number entered at location p. It rejects input that might reach the wrong
// telephone.
func (p Place) Read(input string) (phone.Number, error) {
	n, err := phone.Read(input)
	if err != nil {
		return n, err
	}
	first, row := phone.Row(input, slices.Contains(dashExtension, p.Country))
	if row && (p.Country == "" || valid(p.Canonical(first)) || !valid(p.Canonical(n))) { // 500 600 - 601 in Poland is one number
		return n, errors.New("these may be two numbers; enter each fax number separately")
	}
	if err := p.Doubt(n); err != nil {
		return n, err
	}
	return n, p.checkLayout(n, phone.LayoutOf(input))
}

// checkLayout rejects a number whose formatting, such as its digit groups, suggests a
// different number than p would dial.
func (p Place) checkLayout(n phone.Number, l phone.Layout) error {
	digits, canonical := n.Digits, p.Canonical(n)
	if national := p.strayPlus(n, l); national != "" {
		return fmt.Errorf("the + makes %s a call abroad, but its digits are grouped like those of %s: write that number, or put a space after the country code", digits, national)
	}
	if p.Country == "" || strings.ContainsAny(digits, "+*#") || digits[0] == '0' || p.extension(digits) || p.short(digits) {
		return nil
	}
	withZero := p.Canonical(phone.Number{Digits: "0" + digits})
	lostZero := withZero != canonical && valid(withZero)
	local := canonical == digits || p.local(canonical) == digits
	switch {
	case l.Spreadsheet && lostZero:
		return fmt.Errorf("the number %s comes from a spreadsheet, which may have removed a leading 0, "+
			"so it may be %s or %s: write it with the area code, or with + and the country code",
			digits, canonical, withZero)
	case local && (l.Area || lostZero && startsWithArea(l, withZero) || p.truncated(l)):
		return fmt.Errorf("%s looks like an area code, but %s would be dialled as a local number: write the complete number, or + and the country code", l.Groups[0], digits)
	}
	return nil
}

// strayPlus detects a + before a national number, as in +(646) 555-0142 in New York, and returns
// that number in canonical form, or else "". Digits that are not grouped, or whose first group is
// the country code of a valid number, are taken as written.
func (p Place) strayPlus(n phone.Number, l phone.Layout) string {
	digits, plus := strings.CutPrefix(n.Digits, "+")
	if !plus || p.Country == "" || len(l.Groups) < 2 {
		return ""
	}
	national, abroad := p.national(digits), international(n.Digits)
	if national == abroad || !valid(national) || !asWritten(digits, national) {
		return ""
	}
	if parsed, err := parse(abroad, "ZZ"); err == nil && valid(abroad) && len(l.Groups[0]) <= len(fmt.Sprint(parsed.GetCountryCode())) {
		return ""
	}
	return national
}

// startsWithArea reports whether a number was typed as an area code without its 0, followed
// by a full subscriber number, as in 89 123456.
func startsWithArea(l phone.Layout, canonical string) bool {
	const subscriber = 6
	return len(l.Groups) == 2 && len(l.Groups[1]) >= subscriber && l.Groups[0] == strings.TrimPrefix(PlaceOf(canonical).Area, "0")
}

// truncated reports whether a North American number stops after seven digits grouped 3-3-1.
// That happens when letters, as in 415-555-2 FAX, are parsed as a label or an extension.
func (p Place) truncated(l phone.Layout) bool {
	g := l.Groups
	return phonenumbers.IsNANPACountry(p.Country) && len(g) == 3 && len(g[0]) == 3 && len(g[1]) == 3 && len(g[2]) == 1
}
