package sending

import (
	"context"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/numbering"
)

var contactFollowed = fax.DeclareMessage("draft-contact-followed",
	"the address book has a new fax number for %s, and this draft now uses it")

// linkContacts returns d, the next version of old, with a link for each recipient that has the name and
// number of an address book entry. Other local numbers get their area code, because the draft may be sent
// from another site.
func (s Sending) linkContacts(ctx context.Context, a fax.Account, d, old fax.Draft) (fax.Draft, error) {
	shown, err := s.followContacts(old)
	if err != nil {
		return d, err
	}
	d.To, d.Contacts = slices.Clone(d.To), nil
	for i, to := range d.To {
		found, err := s.cfg.Books.Contacts(ctx, a, to.Number)
		if err != nil {
			return d, err
		}
		found = slices.Concat(found, old.Contacts, shown.Contacts) // these may be deleted, or in a colleague's book
		at := slices.IndexFunc(found, func(c fax.Contact) bool { return c.Name == to.Name && c.Number == to.Number })
		isName := strings.IndexFunc(to.Number, unicode.IsLetter) == 0 && !phone.Meant(to.Number)
		switch {
		case at >= 0 && s.Ledger.Supports(ledger.Revision10):
			d.Contacts = append(d.Contacts, found[at])
		case at < 0 && !isName && d.Signature == "": // a signature covers the numbers as written
			d.To[i].Number = numbering.WithArea(s.Numbers, to.Number)
		}
	}
	return d, nil
}

// followContacts returns d with the new number of each contact that has exactly one. For other changes the
// sender chooses a number; see choice. A colleague's signature does not cover a new number.
func (s Sending) followContacts(d fax.Draft) (fax.Draft, error) {
	d.To, d.Contacts = slices.Clone(d.To), slices.Clone(d.Contacts)
	for i, c := range d.Contacts {
		current, changed, err := s.currentNumbers(c)
		if err != nil {
			return d, err
		}
		if !changed || len(current) == 0 {
			continue
		}
		d = checkedSignature(d, fax.Draft{})
		at := slices.IndexFunc(d.To, func(to fax.Recipient) bool { return to.Name == c.Name && to.Number == c.Number })
		if len(current) == 1 && at >= 0 {
			d.To[at].Number, d.Contacts[i].Number = current[0], current[0]
			d.Note = contactFollowed.With(c.Name).String()
		}
	}
	return d, nil
}

// currentNumbers returns the fax numbers of a contact, and whether the linked one is no longer among them.
func (s Sending) currentNumbers(c fax.Contact) (numbers []string, changed bool, err error) {
	numbers, err = s.cfg.Books.FaxNumbers(c)
	linked, _ := s.Numbers.Read(c.Number) // sending reports the error
	return numbers, !slices.ContainsFunc(numbers, func(number string) bool {
		canonical, err := s.Numbers.Read(number)
		return number == c.Number || err == nil && canonical == linked
	}), err
}
