// Package numbering converts telephone numbers between the form that users type, a
// canonical form, and the digits that a line dials.
//
// Each site has a location (Place). The cluster stores numbers in canonical form, +COUNTRY
// followed by the national number, and converts them again for the line that dials.
// Extensions and short codes stay as typed. Validity according to libphonenumber is only a
// hint, because its tables lack some real numbers.
package numbering

import (
	"errors"
	"fmt"
	"strings"

	"github.com/nyaruka/phonenumbers"

	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// Place is a site's location in the telephone network. The zero Place has no country:
// numbers keep their digits, and the international prefix is 00.
type Place struct {
	Country       string // ISO 3166 two-letter code, such as DE
	Area          string // area code without the trunk prefix, such as 30
	International string // international prefix, such as 00 or 011; empty for the country's default
	Trunk         string // trunk prefix, such as 0; empty for the country's default
	Extensions    int    // numbers up to this length are extensions of the site's PBX
}

// Check validates p.
func (p Place) Check() error {
	switch {
	case p.Country == "UK":
		return errors.New("the country code of the United Kingdom is GB")
	case p.Country != "" && !phonenumbers.GetSupportedRegions()[p.Country]:
		return fmt.Errorf("unknown country %q: use a two-letter ISO 3166 code, such as DE or US", p.Country)
	case strings.Trim(p.Area+p.Trunk, "0123456789") != "":
		return fmt.Errorf("the area code and trunk prefix must be digits only, not %q", p.Area+p.Trunk)
	case p.Area != "" && p.Country == "":
		return fmt.Errorf("the area code %s needs a country: set COUNTRY too", p.Area)
	case strings.Trim(p.International, "0123456789W,") != "":
		return fmt.Errorf("the international prefix may contain only digits, W and commas, not %q", p.International)
	case p.Extensions < 0 || p.Extensions > 6:
		return fmt.Errorf("the length of a PBX extension must be 1 to 6 digits, not %d", p.Extensions)
	}
	return nil
}

// Canonical returns the cluster-wide form of n: + and the country code for a public number,
// otherwise the digits unchanged. Applying Canonical again, at any Place, does not change
// the result.
func (p Place) Canonical(n phone.Number) string {
	digits := n.Digits
	switch {
	case strings.ContainsAny(digits, "*#"), p.extension(digits), p.short(digits):
		return digits
	case n.International():
		return international(digits)
	case p.Country == "":
		if rest, ok := strings.CutPrefix(digits, "00"); ok && !strings.HasPrefix(rest, "0") {
			if c := international("+" + rest); valid(c) {
				return c
			}
		}
		return digits
	}
	if rest, ok := strings.CutPrefix(digits, tones(p.International)); ok && p.International != "" && rest != "" && rest[0] != '0' { // no country code begins with 0
		return international("+" + rest)
	}
	return p.national(digits)
}

// Home returns the prefixes that users at location p omit when writing numbers: the country
// code, alone and with the area code.
func (p Place) Home() []string {
	if p.Country == "" {
		return nil
	}
	country := fmt.Sprintf("+%d", phonenumbers.GetCountryCodeForRegion(p.Country))
	if p.Area == "" {
		return []string{country}
	}
	return []string{country, country + p.area()}
}

func (p Place) extension(digits string) bool {
	return !strings.HasPrefix(digits, "+") && len(digits) <= p.Extensions
}

// short reports whether digits are a short code, such as 112, or start with an emergency
// number, which no local number does.
func (p Place) short(digits string) bool {
	if p.Country == "" || strings.HasPrefix(digits, "+") {
		return false
	}
	n, err := parse(digits, p.Country)
	return p.connects(digits) || p.prefixedEmergency(digits) || err == nil && phonenumbers.IsValidShortNumberForRegion(n, p.Country)
}

// international normalizes a number that starts with +. It removes a trunk prefix after the
// country code and updates an obsolete number.
func international(digits string) string {
	if today, sure := former(digits); sure {
		return today
	}
	for range 3 { // each pass removes one 0, as in +61 0 0...
		n, err := parse(digits, "ZZ")
		if err != nil {
			return digits
		}
		shorter, ok := reachable(n)
		if !ok || shorter == digits {
			return digits
		}
		digits = shorter
	}
	return digits
}

// reachable returns the canonical form of n and whether its length is possible.
func reachable(n *phonenumbers.PhoneNumber) (string, bool) {
	s := phonenumbers.Format(n, phonenumbers.E164)
	return s, len(s) <= 1+15 && phonenumbers.IsPossibleNumberWithReason(n) == phonenumbers.IS_POSSIBLE
}

func valid(e164 string) bool {
	n, err := parse(e164, "ZZ")
	return err == nil && phonenumbers.IsValidNumber(n)
}

// national returns the canonical form of digits as dialled in p's country.
func (p Place) national(digits string) string {
	if today, ok := p.formerTrunk(digits); ok {
		return today
	}
	n, err := parse(digits, p.Country)
	if err != nil {
		return digits
	}
	whole, possible := reachable(n)
	whole = international(whole)
	trunk := p.trunk()
	if trunk == "" || p.hasTrunk(digits) || possible && fromAbroad(n, p.Country) {
		switch local, ok := p.nearby(digits); {
		case trunk == "" && !valid(whole) && ok && valid(local): // still written locally, although the area code is now part of the number
			return local
		case !possible:
			return digits
		}
		return whole
	}
	if phonenumbers.IsValidNumberForRegion(n, p.Country) && written(n) == digits {
		return whole // written without a trunk prefix, as 1800 123 4567 in India and 1544-1234 in Korea
	}
	// Without a trunk prefix, prefer a local call. But where numbers have a fixed length,
	// 212 123 45 67 in Istanbul already has its area code, and 7 495 123 45 67 in Moscow
	// its country code.
	if local, ok := p.nearby(digits); ok && (valid(local) || !phonenumbers.IsValidNumber(n) || variableLength(whole)) {
		return international(local)
	}
	if possible && phonenumbers.IsValidNumber(n) && (p.Area != "" || fixedLength(n) || written(n) == digits) {
		return whole
	}
	return digits
}

// nearby returns the canonical form of digits as a local number in p's area, and whether
// that is a possible number.
func (p Place) nearby(digits string) (string, bool) {
	if p.Area == "" {
		return "", false
	}
	n, err := parse(fmt.Sprintf("+%d%s%s", phonenumbers.GetCountryCodeForRegion(p.Country), p.area(), digits), "ZZ")
	if err != nil {
		return "", false
	}
	return reachable(n)
}

// fromAbroad reports whether a number was typed with the country's international
// prefix.
func fromAbroad(n *phonenumbers.PhoneNumber, country string) bool {
	return int(n.GetCountryCode()) != phonenumbers.GetCountryCodeForRegion(country)
}

// fixedLength reports whether numbers in n's country appear to have a fixed length, unlike
// in Germany. It tests whether n without its last two digits has an impossible length.
func fixedLength(n *phonenumbers.PhoneNumber) bool {
	digits := phonenumbers.GetNationalSignificantNumber(n)
	if len(digits) < 4 {
		return false
	}
	shorter, err := parse(fmt.Sprintf("+%d%s", n.GetCountryCode(), digits[:len(digits)-2]), "ZZ")
	return err != nil || phonenumbers.IsPossibleNumberWithReason(shorter) != phonenumbers.IS_POSSIBLE
}

// written returns the digits of n's national format, which includes the trunk prefix if one
// is dialled.
func written(n *phonenumbers.PhoneNumber) string {
	return phonenumbers.NormalizeDigitsOnly(phonenumbers.Format(n, phonenumbers.NATIONAL))
}

// trunk returns the prefix dialled before an area code.
func (p Place) trunk() string {
	if p.Trunk != "" {
		return p.Trunk
	}
	return p.nationalPrefix()
}

// nationalPrefix is the country's usual trunk prefix, without a carrier code.
func (p Place) nationalPrefix() string { return phonenumbers.GetNddPrefixForRegion(p.Country, true) }

// hasTrunk reports whether digits start with the site's or the country's trunk prefix.
func (p Place) hasTrunk(digits string) bool {
	usual := p.nationalPrefix()
	return p.Trunk != "" && strings.HasPrefix(digits, p.Trunk) || usual != "" && strings.HasPrefix(digits, usual)
}

// area returns p's area code in the form that follows the country code. It drops a leading 0
// from the AREA setting, except where, as in Italy, the 0 belongs to the number.
func (p Place) area() string {
	switch bare := strings.TrimPrefix(p.Area, "0"); {
	case bare == "":
		return ""
	case p.Country == "IT" || p.Country == "VA":
		return "0" + bare
	case p.nationalPrefix() == "0":
		return bare
	}
	return p.Area
}
