package intake

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// CountryOf returns the code of the country that names agree on, or "" if there are none or the number
// has a country code.
func CountryOf(number string, names []string) (code string, err error) {
	if n, err := phone.Read(number); err != nil || n.International() {
		return "", err
	}
	for _, name := range names {
		switch c := Country(name); {
		case !strings.ContainsFunc(name, unicode.IsLetter) && !strings.ContainsFunc(name, unicode.IsDigit): // a mark for "none"
		case c == "", code != "" && c != code:
			if strings.HasPrefix(number, "00") {
				return "", nil
			}
			return "", fmt.Errorf("%.40q does not identify the country of %s; write the number with + and the country code", strings.Join(names, ", "), phone.Redact(number))
		default:
			code = c
		}
	}
	return code, nil
}

// addressCountry matches the country in an extra field of an entry: the last of the seven parts of a
// vCard address (RFC 6350, section 6.3.1), or an LDAP attribute.
var addressCountry = regexp.MustCompile(`(?i)^(?:(?:[\w-]+\.)?ADR(?:;(?:[^:"]|"[^"]*")*)?:(?:(?:[^;\\]|\\.)*;){6}|X-LDAP-(?:c|co|countryname):)([^;]+)`)

// CountryNames returns the countries, as written, that the file gives for an entry.
func (in *Item) CountryNames() []string {
	names := slices.Clone(in.Countries)
	for _, field := range in.Entry.Kept {
		if m := addressCountry.FindStringSubmatch(field); m != nil {
			names = append(names, m[1])
		}
	}
	return names
}

// NationalNumber is an imported fax number for the server to check.
type NationalNumber struct {
	Number  string
	Country string // ISO 3166 code, if the file gives one and Number has no country code
	Problem string // why Number cannot be dialled in Country

	item, index int
	sent        string // the original Number
}

// UseCountries converts the fax numbers of entries in another country to international form. convert
// receives up to fax.MaxRecipients numbers at a time, and replaces each foreign Number or sets its
// Problem. A number with a Problem is left out. If convert returns fax.Unsupported, all numbers stay as
// they are, with a warning.
func (f *File) UseCountries(convert func([]NationalNumber) error) error {
	return f.check(slices.DeleteFunc(f.faxNumbers(), func(n NationalNumber) bool { return n.Country == "" }), convert)
}

// CheckNumbers is like UseCountries, but passes every fax number to the server, as a list of
// recipients does. An import calls it before it makes a Plan.
func (f *File) CheckNumbers(server func([]NationalNumber) error) error {
	return f.check(f.faxNumbers(), server)
}

func (f *File) check(all []NationalNumber, convert func([]NationalNumber) error) error {
	for batch := range slices.Chunk(all, fax.MaxRecipients) {
		if err := convert(batch); fax.KindOf(err) == fax.Unsupported {
			if i := slices.IndexFunc(all, func(n NationalNumber) bool { return n.Country != "" }); i >= 0 {
				f.Fault(f.Items[all[i].item].Line, "this server is too old to use the country of a row; write the number with + and the country code")
			}
			return nil
		} else if err != nil {
			return err
		}
	}
	for _, n := range all {
		in := &f.Items[n.item]
		r := &in.Entry.Numbers[n.index]
		if n.Problem == "" {
			if n.Number != n.sent {
				in.noteLocal(n.Number, fax.Digits(r.Number))
				r.Number = n.Number
			}
			continue
		}
		f.BadNumber(&in.Entry, in.Line, *r, errors.New(n.Problem))
		f.Keep(&in.Entry, in.Line, "X-COLUMN-", "Fax", r.Number)
		r.Number = ""
	}
	for _, n := range all {
		e := &f.Items[n.item].Entry
		e.Numbers = slices.DeleteFunc(e.Numbers, func(r fax.Reachable) bool { return r.Number == "" })
	}
	return nil
}

// noteLocal records the digits of a number that had no prefix before it was completed.
func (in *Item) noteLocal(completed, digits string) {
	if in.local == nil {
		in.local = map[string]string{}
	}
	if strings.IndexAny(digits, "+0") != 0 {
		in.local[completed] = digits
	}
}

// keepAreas gives each local number the area code that it has in the entry of the same name or UID, which
// another site may have imported.
func keepAreas(items []Item, entries []fax.Entry) {
	stored := map[string][]fax.Reachable{}
	for _, e := range entries {
		for _, key := range []string{nameOf(&e), e.UID} {
			stored[key] = append(stored[key], e.Numbers...)
		}
	}
	delete(stored, "")
	for _, in := range items {
		have := slices.Concat(stored[in.Entry.UID], stored[nameOf(&in.Entry)])
		for i, n := range in.Entry.Numbers {
			digits := in.local[n.Number]
			same := func(r fax.Reachable) bool { return IsFax(r) && r.Number == n.Number }
			extends := func(r fax.Reachable) bool { return IsFax(r) && strings.HasSuffix(fax.Digits(r.Number), digits) }
			if at := slices.IndexFunc(have, extends); digits != "" && at >= 0 && !slices.ContainsFunc(have, same) {
				in.Entry.Numbers[i].Number = have[at].Number
			}
		}
	}
}

// faxNumbers returns the fax numbers of f, with the countries on which they depend. It warns once
// about each text that names no country, such as a federal state.
func (f *File) faxNumbers() (all []NationalNumber) {
	warned := map[string]bool{}
	for i := range f.Items {
		in := &f.Items[i]
		names := in.CountryNames()
		for k, r := range in.Entry.Numbers {
			if !IsFax(r) {
				continue
			}
			country, err := CountryOf(r.Number, names)
			if text := strings.Join(names, ", "); err != nil && !warned[text] {
				warned[text] = true
				f.Fault(in.Line, "%.40q names no single country, so the fax numbers beside it are dialled in your own country", text)
			}
			if len(f.Columns) > 0 {
				r.Number = AsCell(r.Number)
			}
			all = append(all, NationalNumber{Number: r.Number, Country: country, item: i, index: k, sent: r.Number})
		}
	}
	return all
}
