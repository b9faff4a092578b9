package books

import (
	"context"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/addressbook"
)

// WhoHas finds whose numbers these are, in the address books that the account may read.
// Each is an entry with its name and the number as it was asked for, nothing more.
func (l Library) WhoHas(ctx context.Context, numbers []string) (found []fax.Found, err error) {
	a, err := l.WhoFor(reading, 0)
	if err != nil {
		return nil, err
	}
	books, _, err := l.on.Readable(a)
	if err != nil {
		return nil, err
	}
	asked := map[string][]string{} // in their one form
	var forms []string
	for _, n := range numbers {
		form, err := l.Numbers.Read(n)
		if err != nil {
			continue // a station may call itself anything
		}
		if len(asked[form]) == 0 {
			forms = append(forms, form)
		}
		asked[form] = append(asked[form], n)
	}
	names, err := l.on.Listed(ctx, books, l.Numbers.Home(), forms)
	if err != nil {
		return nil, err
	}
	for _, form := range forms {
		for _, n := range asked[form] {
			if name := names[form]; name != "" && fax.CheckNumber(n) == nil {
				found = append(found, fax.Found{Likeness: fax.Exact, Entry: &fax.Entry{ID: "0", Name: name, Numbers: []fax.Reachable{{Number: n, Kind: fax.FaxNumber}}}})
			}
		}
	}
	return found, nil
}

// Listed are those of some numbers that are in address books, with whose they are; home
// is how numbers begin that people here leave out.
func (s *All) Listed(ctx context.Context, books []addressbook.Named, home, numbers []string) (map[string]string, error) {
	of := map[string]string{} // digits as somebody may have written them -> number
	for _, n := range numbers {
		of[addressbook.Digits(n)] = n
		for _, begin := range home {
			if rest, ok := strings.CutPrefix(n, begin); ok {
				of[addressbook.Digits(rest)] = n
			}
		}
	}
	delete(of, "")
	var digits []string
	for d := range of {
		digits = append(digits, d)
	}
	names := map[string]string{}
	for _, b := range books {
		found, err := s.records.Listed(ctx, b.Book, digits)
		if err != nil {
			return nil, err
		}
		for d, id := range found {
			entries, err := s.records.Some(b.Book, []string{id})
			if err != nil {
				return nil, err
			}
			if len(entries) > 0 && names[of[d]] == "" {
				names[of[d]] = entries[0].Called()
			}
		}
	}
	return names, nil
}

// ProfileOf is the settings that follow an account.
func (s *All) ProfileOf(a fax.Account) (fax.Profile, error) {
	if s.records == nil {
		return nil, nil
	}
	return s.records.Profile(a.Roams())
}
