package sending

import (
	"context"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// ResolveNumber returns the canonical form of the number of a recipient in country, which is an ISO
// 3166 code, or "" for the caller's location. If a fax to the number would be refused as invalid or
// blocked, it returns the reason instead. A number whose area the sender must choose stays as typed.
func (s Sending) ResolveNumber(ctx context.Context, typed, country string) (canonical, refusal string, err error) {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return "", "", err
	}
	number, canonical, err := s.checkNumber(typed, country)
	if choice, _ := s.areaChoice(ctx, a, number, nil); choice != nil { // sending reports the error
		canonical = number
	}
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
