package books

import (
	"context"
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// withAreas returns changes with the caller's area code before each new local fax number. A number that an
// entry had before may come from another site, and stays.
func (l Library) withAreas(changes []fax.EntryChange) []fax.EntryChange {
	changes = slices.Clone(changes)
	for i, c := range changes {
		if c.Now == nil {
			continue
		}
		changes[i].Now = mapFaxNumbers(*c.Now, func(number string) string {
			if c.Was != nil && hasFaxNumber(*c.Was, number) {
				return number
			}
			return numbering.WithArea(l.Numbers, number)
		})
	}
	return changes
}

// mapFaxNumbers returns a copy of e whose fax numbers are converted.
func mapFaxNumbers(e fax.Entry, convert func(string) string) *fax.Entry {
	e.Numbers = slices.Clone(e.Numbers)
	for i, n := range e.Numbers {
		if intake.IsFax(n) {
			e.Numbers[i].Number = convert(n.Number)
		}
	}
	return &e
}

// CompleteNumbers adds the area code to the local fax numbers of all books, if edit is set and areas leave no doubt.
// It describes the numbers in doubt for administrators, who do not see the names in a personal book.
func (s *All) CompleteNumbers(ctx context.Context, areas numbering.Areas, edit bool) (ambiguous []string, err error) {
	books := map[record.Book]string{}
	accounts, err := s.office.Ledger.Accounts()
	if err != nil {
		return nil, err
	}
	for _, a := range accounts {
		books[record.Own(a.Roams())] = a.Name
	}
	shared, err := s.office.Ledger.Books()
	if err != nil {
		return nil, err
	}
	for _, b := range shared {
		books[record.SharedBook(b.ID)] = b.Name
	}
	for b, name := range books {
		more, err := s.completeBook(ctx, areas, edit, b, name)
		if err != nil {
			return nil, err
		}
		ambiguous = append(ambiguous, more...)
	}
	slices.Sort(ambiguous)
	return ambiguous, nil
}

func (s *All) completeBook(ctx context.Context, areas numbering.Areas, edit bool, b record.Book, name string) ([]string, error) {
	const batch = 100
	var ambiguous []string
	for after := ""; ctx.Err() == nil; {
		entries, err := s.records.Entries(b, after, batch)
		if err != nil || len(entries) == 0 {
			return ambiguous, err
		}
		var changes []fax.EntryChange
		var keys []roaming.Key
		for _, e := range entries {
			now := mapFaxNumbers(e, func(number string) string {
				switch readings, certain := areas.Readings(number); {
				case certain:
					return readings[0]
				case readings != nil && b.Kind == roaming.Shared:
					ambiguous = append(ambiguous, fmt.Sprintf("%s (%s, %.40s)", phone.Redact(number), name, e.Called()))
				case readings != nil:
					ambiguous = append(ambiguous, fmt.Sprintf("%s (%s)", phone.Redact(number), name))
				}
				return number
			})
			if edit && !slices.Equal(now.Numbers, e.Numbers) {
				changes, keys = append(changes, fax.EntryChange{Was: &e, Now: now}), append(keys, b.Entry(e.ID))
			}
			after = e.ID
		}
		if err := s.records.Edit(b, changes); err != nil {
			return nil, err
		}
		s.news.Changed(keys, "")
	}
	return nil, ctx.Err()
}
