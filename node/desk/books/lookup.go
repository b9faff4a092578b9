package books

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/addressbook"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// WhoHas looks numbers up in the address books that the caller may read. Each result has
// only the entry's name and the number as given.
func (l Library) WhoHas(ctx context.Context, numbers []string) (found []fax.Found, err error) {
	a, err := l.WhoFor(readScopes, 0)
	if err != nil {
		return nil, err
	}
	books, _, err := l.all.Readable(a)
	if err != nil {
		return nil, err
	}
	asked := map[string][]string{} // by canonical number
	var forms []string
	for _, n := range numbers {
		form, err := l.Numbers.Read(n)
		if err != nil {
			continue // a station identifier can be any text
		}
		if len(asked[form]) == 0 {
			forms = append(forms, form)
		}
		asked[form] = append(asked[form], n)
	}
	names, err := l.all.Listed(ctx, books, l.Numbers.Home(), forms)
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

// Listed looks numbers up in the given address books and returns a map from number to entry
// name; see jointName. An entry also matches if it omits one of localPrefixes, such as the country code.
func (s *All) Listed(ctx context.Context, books []addressbook.Named, localPrefixes, numbers []string) (map[string]string, error) {
	of := map[string]string{} // possible notation -> number
	for _, n := range numbers {
		of[addressbook.Digits(n)] = n
		for _, begin := range localPrefixes {
			if rest, ok := strings.CutPrefix(n, begin); ok {
				of[addressbook.Digits(rest)] = n
			}
		}
	}
	delete(of, "")
	digits := slices.Collect(maps.Keys(of))
	names := map[string]string{}
	for _, b := range books {
		found, err := s.records.Holders(ctx, b.Book, digits, maxMatches)
		if err != nil {
			return nil, err
		}
		matches := map[string][]string{} // entry IDs by number
		for d, ids := range found {
			if names[of[d]] == "" { // an earlier book takes precedence
				matches[of[d]] = append(matches[of[d]], ids...)
			}
		}
		for number, ids := range matches {
			entries, err := s.records.Some(b.Book, ids)
			if err != nil {
				return nil, err
			}
			if len(entries) > 0 {
				names[number] = jointName(entries)
			}
		}
	}
	return names, nil
}

// maxMatches limits the entries that are read for each notation of a number.
const maxMatches = 8

// jointName returns the name for a number that the entries share, as the doctors of a practice do.
// One name alone would suggest that a fax went to, or came from, the wrong person.
func jointName(entries []fax.Entry) string {
	var names []string
	for _, e := range entries {
		names = append(names, e.Called())
	}
	slices.Sort(names)
	const shown = 2
	if names = slices.Compact(names); len(names) > shown {
		names = append(names[:shown], "…")
	}
	joint := strings.Join(names, " / ")
	if len(names) > 1 && len(joint) > fax.MaxCoverText { // a reply puts the name on its cover page
		const more = "…"
		return strings.ToValidUTF8(joint[:fax.MaxCoverText-len(more)], "") + more
	}
	return joint
}

// Index builds or updates the search indexes of the large shared address books.
func (s *All) Index(ctx context.Context) error {
	const large = 5000 // records; a smaller book is indexed without a noticeable delay
	shared, err := s.office.Ledger.Books()
	if err != nil || s.records == nil {
		return err
	}
	for _, b := range shared {
		size, err := s.records.Size(record.SharedBook(b.ID))
		if err == nil && size >= large {
			err = s.records.Prepare(ctx, record.SharedBook(b.ID))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// ProfileOf returns an account's roaming profile with the administrator's default and locked
// settings applied.
func (s *All) ProfileOf(a fax.Account) (own fax.Profile, err error) {
	rules, err := s.office.Policy()
	if err == nil && s.records != nil {
		own, err = s.records.Profile(a.Roams())
	}
	return rules.Profile(own), err
}

// Under returns a copy of s that applies to profiles the default and locked settings of user p's
// site and machine.
func (s *All) Under(p access.Person) *All {
	view := *s
	view.office = p.Office
	return &view
}

// Query parses a fax search. A search word also matches the fax numbers listed under that name
// in the account's readable address books.
func (s *All) Query(ctx context.Context, a fax.Account, typed fax.Search) (search.Query, error) {
	script := a.Key != ""
	if script && typed.Words != "" && !a.Scopes.Has(fax.ScopeView) { // search results would reveal comments and the text of pages
		return search.Query{}, access.ErrScope(a, fax.ScopeView)
	}
	books, err := s.Known(a)
	if err != nil {
		return search.Query{}, err
	}
	if script && a.Scopes&readScopes == 0 {
		books = nil
	}
	now := time.Now().In(cmp.Or(typed.Locale.Zone, time.Local))
	return search.Parse(typed, search.Asker{Texts: s.Texts, Now: now, Language: typed.Locale.Language, Home: s.office.Numbers.Home(), Named: func(word string) (numbers []string, err error) {
		for _, b := range books {
			more, err := s.records.NumbersNamed(ctx, b.Book, word)
			if err != nil {
				return nil, err
			}
			numbers = append(numbers, more...)
		}
		return numbers, nil
	}})
}
