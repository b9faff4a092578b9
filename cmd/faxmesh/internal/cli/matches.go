package cli

import (
	"cmp"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// EntryRow returns the table row for e, with the number that a fax would be sent to.
func EntryRow(e *fax.Entry) []string {
	number, kind := "", ""
	if to, err := e.FaxTo(); err == nil {
		number = to
	} else if len(e.Numbers) > 0 {
		number = e.Numbers[0].Number
	}
	for _, r := range e.Numbers {
		if r.Number == number {
			kind = string(r.Kind)
			break
		}
	}
	return []string{e.Called(), number, kind, e.Company, e.ID}
}

func FoundRow(f fax.Found) []string {
	book := cmp.Or(f.Book, "your own")
	if f.Group != nil {
		return []string{f.Group.Name, "", "group", "", f.Group.ID, book}
	}
	return append(EntryRow(f.Entry), book)
}

// BestMatches returns the address book search results that searchName may mean: the exact
// matches, plus names that differ only by lookalike letters from another alphabet. Without an
// exact match, it returns all easily confused names (fax.Confused).
func BestMatches(searchName string, found []fax.Found) []fax.Found {
	var exact, confused, near []fax.Found
	for _, f := range found {
		switch f.Likeness {
		case fax.Exact:
			exact = append(exact, f)
		case fax.Confused:
			confused = append(confused, f)
		}
	}
	if len(exact) == 0 {
		return confused
	}
	near = exact
	for _, f := range confused {
		// Different accents are visible, but lookalike letters from another script are not.
		if latin(searchName) != latin(FoundRow(f)[0]) {
			near = append(near, f)
		}
	}
	return near
}

func latin(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return unicode.IsLetter(r) && (!unicode.Is(unicode.Latin, r) || r >= 0xff00) })
}
