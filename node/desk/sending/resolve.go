package sending

import (
	"context"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// ResolveNumber returns the canonical form of the number of a recipient in country, which is an ISO
// 3166 code, or "" for the caller's location. If a fax to the number would be refused as invalid or
// blocked, it returns the reason instead.
func (s Sending) ResolveNumber(_ context.Context, typed, country string) (canonical, refusal string, err error) {
	if _, err := s.Who(fax.MaySend); err != nil {
		return "", "", err
	}
	_, canonical, err = s.checkNumber(typed, country)
	return orRefusal(canonical, err)
}

// checkNumber is the check of the numbers in lists and imports. It applies the recipient's country,
// and then reads the number as a submission does.
func (s Sending) checkNumber(typed, country string) (number, canonical string, err error) {
	if number, err = numbering.InCountry(s.Numbers, typed, country); err != nil {
		return "", "", fax.Errorf(fax.Invalid, "%v", err)
	}
	canonical, err = s.Numbers.Read(number)
	return number, canonical, err
}

// areaAmongSeveral returns the caller's area, such as +4930, if a node has another one, and otherwise "".
func (s Sending) areaAmongSeveral() string {
	home := s.Numbers.Home()
	nodes, _ := s.Ledger.Nodes() // a damaged ledger accepts neither drafts nor faxes
	for _, n := range nodes {
		if other := numbering.Place(n.Location).Home(); len(home) > 1 && len(other) > 1 && other[1] != home[1] {
			return home[1]
		}
	}
	return ""
}

// withArea returns recipients with area before each local number. Everything else stays as typed.
func (s Sending) withArea(area string, recipients []fax.Recipient) []fax.Recipient {
	recipients = slices.Clone(recipients)
	for i, r := range recipients {
		n, _ := phone.Read(r.Number) // Numbers reports the error
		isName := strings.IndexFunc(r.Number, unicode.IsLetter) == 0 && !phone.Meant(r.Number)
		if to, err := s.Numbers.Read(r.Number); err == nil && !isName && phone.Unmark(to) == area+n.Digits+n.After {
			recipients[i].Number = area + n.String()
		}
	}
	return recipients
}

// orRefusal returns number, or the text of err if the error is about the number.
func orRefusal(number string, err error) (_, refusal string, _ error) {
	if kind := fax.KindOf(err); kind == fax.Invalid || kind == fax.NotAllowed {
		return "", err.Error(), nil
	}
	return number, "", err
}

// implausible reports whether a canonical number is too long for an extension or a short code, but is
// not in any numbering plan. That cannot be known at a location without a country.
func (k knownNumbers) implausible(canonical string) bool {
	const minComplete = 7
	number, _, _ := strings.Cut(canonical, ",")
	return len(k.home) > 0 && len(number) >= minComplete && !strings.ContainsAny(number, "*#") && strings.ContainsAny(number[:1], "+0") && !numbering.Valid(number)
}
