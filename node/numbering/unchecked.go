package numbering

import (
	"slices"
	"strconv"
	"strings"

	"github.com/nyaruka/phonenumbers"
)

// A node that lacks its country or area code cannot convert every number to the form of the
// blocklist. It then refuses the numbers that might be blocked at some location, and dials the rest.

const (
	tailDigits    = 5 // final digits that are dialled for a number from anywhere
	maxAreaDigits = 5
)

// internationalPrefixes lists the widespread prefixes for calls abroad. Some SIP trunks need none.
var internationalPrefixes = []string{"", "00", "011", "0011", "001", "010", "810"}

// missingSetting returns the key of [TELEPHONE] that is needed to tell whether the dialled number
// is blocked, or "" if no location could make it match the entry blocked.
func (c dialForms) missingSetting(blocked string) string {
	p, complete := c.place, strings.HasPrefix(c.canonical, "+")
	switch international := strings.HasPrefix(blocked, "+"); {
	case p.Area != "" || p.extension(c.dialled) || complete == international:
	case p.Country == "" && c.mayMatch(blocked):
		return "COUNTRY"
	case p.Country != "" && strings.HasPrefix(blocked, p.Home()[0]) && c.mayMatch(blocked):
		return "AREA"
	}
	return ""
}

// mayMatch compares a number and an entry of which only one has a country code.
func (c dialForms) mayMatch(blocked string) bool {
	begins, all := strings.CutSuffix(blocked, "*")
	digits, international := strings.CutPrefix(begins, "+")
	switch {
	case !all:
		return len(digits) >= tailDigits && strings.Contains(c.dialled, digits[len(digits)-tailDigits:]) ||
			len(c.dialled) > 2 && strings.HasSuffix(digits, c.dialled)
	case !international:
		there, _ := splitCountry(c.canonical[1:])
		domestic, err := there.outside(c.canonical)
		return err == nil && strings.HasPrefix(domestic, begins)
	case c.place.Country == "" && slices.ContainsFunc(internationalPrefixes, func(abroad string) bool { return strings.HasPrefix(c.dialled, abroad+digits) }):
		return true
	}
	there, national := splitCountry(digits)
	if national == "" { // an organisation does not block its own country
		return false
	}
	if strings.HasPrefix(c.dialled, there.trunk()+national) || there.forms(c.dialled).matches(blocked) {
		return true
	}
	for length := 1; length <= min(len(national), maxAreaDigits) && !strings.HasPrefix(c.dialled, "0"); length++ {
		there.Area = national[:length]
		local, _ := there.nearby(c.dialled)
		if n, err := parse(local, "ZZ"); err == nil && strings.HasPrefix(local, begins) && phonenumbers.GetLengthOfGeographicalAreaCode(n) == length {
			return true
		}
	}
	return false
}

// splitCountry splits digits that start with a country code. It returns zero values if they do not.
func splitCountry(digits string) (country Place, national string) {
	for length := 1; length <= min(len(digits), 3); length++ {
		code, _ := strconv.Atoi(digits[:length]) // 0 is no country's code
		if region := phonenumbers.GetRegionCodeForCountryCode(code); phonenumbers.GetSupportedRegions()[region] {
			return Place{Country: region}, digits[length:]
		}
	}
	return Place{}, ""
}
