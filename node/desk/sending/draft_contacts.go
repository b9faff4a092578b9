package sending

import (
	"cmp"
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

// storedDrafts returns the drafts of a with their links; see linkOlderDrafts.
func (s Sending) storedDrafts(a fax.Account) ([]fax.Draft, error) {
	drafts, err := s.Ledger.Drafts(a)
	return drafts, cmp.Or(err, s.linkOlderDrafts(a, drafts))
}

// linkOlderDrafts gives each named recipient in a draft of release 0.9, which stored no links, that of a
// deleted entry. It causes a question unless an entry of that name has the number.
func (s Sending) linkOlderDrafts(a fax.Account, drafts []fax.Draft) error {
	upgraded, err := s.Ledger.UpgradedTo10()
	for i, d := range drafts {
		for _, to := range d.To {
			if d.Updated < upgraded && d.Contacts == nil && to.Name != "" {
				drafts[i].Contacts = append(drafts[i].Contacts, fax.Contact{Name: to.Name, Number: to.Number, Book: a.Roams()})
			}
		}
	}
	return err
}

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
		named, err := s.cfg.Books.ContactsNamed(ctx, a, to)
		if err != nil {
			return d, err
		}
		earlier := slices.Concat(old.Contacts, shown.Contacts) // these may be deleted, or in a colleague's book
		link := s.linkOf(to, named, earlier)
		isName := strings.IndexFunc(to.Number, unicode.IsLetter) == 0 && !phone.Meant(to.Number)
		if link == nil && !isName && d.Signature == "" { // a signature covers the numbers as written
			d.To[i].Number = numbering.WithArea(s.Numbers, to.Number)
			link = s.linkOf(d.To[i], named, nil)
		}
		if link != nil && s.Ledger.Supports(ledger.Revision10) {
			d.Contacts = append(d.Contacts, *link)
		}
	}
	return d, nil
}

// resolveNames replaces each recipient that is a name with its numbers in the caller's address books. It refuses an
// unknown name, because a colleague's books may have a namesake.
func (s Sending) resolveNames(ctx context.Context, recipients []fax.Recipient) (resolved []fax.Recipient, err error) {
	for _, to := range recipients {
		if !strings.ContainsFunc(to.Number, unicode.IsLetter) {
			resolved = append(resolved, to)
			continue
		}
		named, err := s.cfg.Books.For(s.Person).Resolve(ctx, to.Number)
		_, notNumber := fax.ReadNumber(to.Number)
		switch {
		case err == nil:
			resolved = append(resolved, named...)
		case fax.KindOf(err) != fax.NotFound:
			return nil, err
		case notNumber == nil, strings.Contains(to.Number, ":"): // a number with an extension, or the token of a group or reply
			resolved = append(resolved, to)
		default:
			return nil, fax.Errorf(fax.Invalid, "%v", err)
		}
	}
	if len(resolved) > fax.MaxRecipients {
		return nil, errTooManyInDraft()
	}
	return resolved, nil
}

// linkOf returns the first of the named entries that has the number of to, or else its earlier link, or nil.
func (s Sending) linkOf(to fax.Recipient, named, earlier []fax.Contact) *fax.Contact {
	for _, c := range named {
		c.Number = to.Number
		if _, changed, err := s.currentNumbers(c); !changed && err == nil {
			return &c
		}
	}
	if i := slices.IndexFunc(earlier, isLinkOf(to)); i >= 0 {
		return &earlier[i]
	}
	return nil
}

func isLinkOf(to fax.Recipient) func(fax.Contact) bool {
	return func(c fax.Contact) bool { return c.Name == to.Name && c.Number == to.Number }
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
// A local number has changed once the entry has an area code, whichever that is.
func (s Sending) currentNumbers(c fax.Contact) (numbers []string, changed bool, err error) {
	numbers, err = s.cfg.Books.FaxNumbers(c)
	if numbering.WithArea(s.Numbers, c.Number) != c.Number {
		return numbers, !slices.ContainsFunc(numbers, func(n string) bool { return fax.Digits(n) == fax.Digits(c.Number) }), err
	}
	return numbers, !s.includes(numbers, c.Number), err
}

// includes reports whether number is among numbers, in any notation.
func (s Sending) includes(numbers []string, number string) bool {
	wanted, _ := s.Numbers.Read(number) // sending reports the error
	return slices.ContainsFunc(numbers, func(n string) bool {
		canonical, err := s.Numbers.Read(n)
		return n == number || err == nil && canonical == wanted
	})
}
