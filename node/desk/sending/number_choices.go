package sending

import (
	"context"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// Reasons why the sender must choose a number.
var (
	entryLacksArea = fax.DeclareMessage("number-without-area", "%s has no area code in the address book entry %s.")
	contactChanged = fax.DeclareMessage("number-contact-changed", "Your address books do not have %s as the fax number of %s.")
)

func newChoice(code fax.MessageCode, c fax.Contact, numbers []string) *fax.Doubt {
	why := code.With(phone.Redact(c.Number), naming.Clip(c.Name, fax.MaxJobNote/3))
	return &fax.Doubt{Number: c.Number, Why: why.String(), WhyCode: why, Choices: numbers}
}

func (s Sending) areas() numbering.Areas {
	nodes, _ := s.Ledger.Nodes() // a damaged ledger accepts no faxes
	return numbering.AreasOf(nodes)
}

// choices returns, for each number, the choice that its sender must make, or nil.
func (s Sending) choices(ctx context.Context, a fax.Account, numbers []string) ([]*fax.Doubt, error) {
	drafts, err := s.storedDrafts(a)
	linked, named := map[string][]fax.Contact{}, map[string]fax.Recipient{}
	for _, d := range drafts {
		for _, c := range d.Contacts {
			linked[c.Number] = append(linked[c.Number], c)
		}
		for _, to := range d.To {
			if to.Name != "" {
				named[to.Number] = to
			}
		}
	}
	all := make([]*fax.Doubt, len(numbers))
	for i := 0; i < len(numbers) && err == nil; i++ {
		all[i], err = s.choice(ctx, a, numbers[i], named[numbers[i]], linked[numbers[i]])
	}
	return all, err
}

// choice is choices for one number. to and linked are its recipient and its contacts in the caller's drafts, if any.
// A recipient without a link is compared with the entries of its name.
func (s Sending) choice(ctx context.Context, a fax.Account, number string, to fax.Recipient, linked []fax.Contact) (*fax.Doubt, error) {
	named, err := s.namedNumbers(ctx, a, to)
	if err != nil {
		return nil, err
	}
	for _, c := range linked {
		current, changed, err := s.currentNumbers(c)
		if len(current) == 0 { // the contact may have been added again
			current, changed = named, !s.includes(named, number)
		}
		if changed || err != nil {
			return newChoice(contactChanged, c, append(current, number)), err
		}
	}
	if len(linked) == 0 && len(named) > 0 && !s.includes(named, number) {
		return newChoice(contactChanged, fax.Contact{Name: to.Name, Number: number}, append(named, number)), nil
	}
	return s.areaChoice(ctx, a, number, linked)
}

// namedNumbers returns the fax numbers of the entries that have the name of to.
func (s Sending) namedNumbers(ctx context.Context, a fax.Account, to fax.Recipient) (all []string, err error) {
	contacts, err := s.cfg.Books.ContactsNamed(ctx, a, to)
	for _, c := range contacts {
		numbers, err := s.cfg.Books.FaxNumbers(c)
		if err != nil {
			return nil, err
		}
		all = append(all, numbers...)
	}
	return all, err
}

// chosen returns the choice of d that confirmed has, or "". Any notation with the area code counts.
func (s Sending) chosen(d *fax.Doubt, confirmed []string) string {
	complete := slices.DeleteFunc(slices.Clone(confirmed), func(n string) bool { return numbering.WithArea(s.Numbers, n) != n })
	number := d.Chosen(confirmed)
	for _, choice := range d.Choices {
		if number == "" && s.includes(complete, choice) {
			number = choice
		}
	}
	return number
}

// areaChoice returns a choice if number could be in several areas, and is in an address book of a or in linked.
func (s Sending) areaChoice(ctx context.Context, a fax.Account, number string, linked []fax.Contact) (*fax.Doubt, error) {
	readings, certain := s.areas().Readings(number)
	if certain || readings == nil {
		return nil, nil
	}
	found, err := s.cfg.Books.Contacts(ctx, a, number)
	found = append(found, linked...)
	if len(found) == 0 {
		return nil, err
	}
	return newChoice(entryLacksArea, found[0], readings), err
}

// chosenNumber returns the number that confirmed has chosen for a resend or a correction, or else number
// itself. Unlike a new fax, these are refused if their area is open.
func (s Sending) chosenNumber(ctx context.Context, a fax.Account, number string, confirmed []string) (string, error) {
	all, err := s.choices(ctx, a, []string{number})
	switch d := all[0]; {
	case err != nil || d == nil:
	case s.chosen(d, confirmed) != "":
		return s.chosen(d, confirmed), nil
	case d.WhyCode.Is(entryLacksArea):
		return "", errUnchosen(d)
	}
	return number, err
}

// checkAreaChosen refuses a correction or resend of j that leaves open the area for which j was held.
func (s Sending) checkAreaChosen(j fax.Job, number string) error {
	if readings, certain := s.areas().Readings(number); j.To == "" && j.Number != "" && readings != nil && !certain {
		return fax.Errorf(fax.Invalid, "the number needs its area code; send the fax to one of these: %s", phone.Mask(strings.Join(readings, ", ")))
	}
	return nil
}

func errUnchosen(d *fax.Doubt) error {
	return fax.Errorf(fax.Invalid, "%s Confirm one of these numbers: %s", d.Why, phone.Mask(strings.Join(d.Choices, ", ")))
}

// applyChoices replaces the recipients of r for which the sender has chosen a number, and records those
// whose area is open. It refuses a draft whose contact has changed, unless the sender has chosen.
func (s Sending) applyChoices(ctx context.Context, r *request) (warnings []string, err error) {
	r.written, r.to = r.recipients(), slices.Clone(r.to)
	var numbers []string
	for _, to := range r.written {
		numbers = append(numbers, to.Number)
	}
	all, err := s.choices(ctx, r.account, numbers)
	if err != nil {
		return nil, err
	}
	for i, d := range all {
		if d == nil {
			continue
		}
		var j fax.Job
		switch chosen := s.chosen(d, r.Confirm); {
		case chosen != "" && r.to != nil:
			r.to[i].Number = chosen
		case chosen != "":
			r.Number = chosen
		case d.WhyCode.Is(contactChanged):
			if sent, _ := s.draftOf(r); sent.ID != "" { // choices has read the drafts
				return nil, errUnchosen(d)
			}
		case s.Number(&j, d.Number) == nil:
			r.noArea, warnings = append(r.noArea, j.Number), append(warnings, d.Why)
		}
	}
	// An older node cannot hold single jobs of an order, and a command has no room for a long list.
	r.holdAll = len(r.noArea) > fax.MaxRecipients || len(r.noArea) > 0 && !s.Ledger.Supports(ledger.Revision10)
	return warnings[:min(len(warnings), fax.MaxJobNotes/4)], nil
}
