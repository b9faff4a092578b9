package books

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/likeness"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/node/addressbook"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
)

func hasFaxNumber(e fax.Entry, number string) bool {
	return slices.ContainsFunc(e.Numbers, func(n fax.Reachable) bool { return intake.IsFax(n) && fax.Digits(n.Number) == fax.Digits(number) })
}

func contactOf(b record.Book, e fax.Entry, number string) fax.Contact {
	return fax.Contact{
		Name:    e.Called(),
		Number:  number,
		Shared:  b.Kind == roaming.Shared,
		Book:    b.Owner,
		Entry:   e.ID,
		Changed: e.Changed,
	}
}

// ContactsNamed links to with each entry that a may read and that has its name, whatever the entry's numbers.
func (s *All) ContactsNamed(ctx context.Context, a fax.Account, to fax.Recipient) (found []fax.Contact, err error) {
	if likeness.Look(to.Name).Empty() {
		return nil, nil
	}
	books, err := s.Known(a)
	for _, b := range books {
		matches, err := s.records.Find(ctx, []addressbook.Named{b}, to.Name, fax.Begins, MaxFound)
		if err != nil {
			return nil, err
		}
		for _, m := range matches {
			if m.Entry != nil && m.Entry.Called() == to.Name {
				found = append(found, contactOf(b.Book, *m.Entry, to.Number))
			}
		}
	}
	return found, err
}

// Contacts returns the entries that a may read, and that have a fax number with exactly the digits of number.
func (s *All) Contacts(ctx context.Context, a fax.Account, number string) (found []fax.Contact, err error) {
	books, err := s.Known(a)
	digits := addressbook.Digits(number)
	for _, b := range books {
		ids, err := s.records.Holders(ctx, b.Book, []string{digits}, MaxFound)
		if err != nil {
			return nil, err
		}
		entries, err := s.records.Some(b.Book, ids[digits])
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			if hasFaxNumber(e, number) {
				found = append(found, contactOf(b.Book, e, number))
			}
		}
	}
	return found, err
}

// FaxNumbers returns the current fax numbers of a contact, or none if its entry has been deleted.
func (s *All) FaxNumbers(c fax.Contact) (numbers []string, err error) {
	book := record.Own(c.Book)
	if c.Shared {
		book = record.SharedBook(c.Book)
	}
	entries, err := s.records.Some(book, []string{c.Entry})
	if len(entries) == 0 {
		return nil, err
	}
	if entries[0].Changed < c.Changed { // this node has not received the linked version yet
		return []string{c.Number}, nil
	}
	for _, n := range entries[0].Numbers {
		if intake.IsFax(n) {
			numbers = append(numbers, n.Number)
		}
	}
	return numbers, nil
}
