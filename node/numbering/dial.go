package numbering

import (
	"fmt"
	"strings"

	"github.com/nyaruka/phonenumbers"
)

// Line describes how a line dials numbers.
type Line struct {
	Prefix string // dialled before every number except extensions, such as 0 or 9W for an outside line; a leading T or P selects tone or pulse dialling
	Plus   bool   // the line accepts +COUNTRY numbers, as SIP and mobile lines do
}

// Dial returns the dial string with which line l, at location p, calls a canonical number.
func (p Place) Dial(number string, l Line) (string, error) {
	if p.extension(number) {
		return mode(l.Prefix) + number, nil
	}
	if l.Plus && strings.HasPrefix(number, "+") {
		return l.Prefix + number, nil
	}
	digits, err := p.outside(number)
	return l.Prefix + digits, err
}

// mode returns the leading T (tone) or P (pulse) of prefix, if any.
func mode(prefix string) string {
	if strings.HasPrefix(strings.ToUpper(prefix), "T") || strings.HasPrefix(strings.ToUpper(prefix), "P") {
		return prefix[:1]
	}
	return ""
}

// outside returns the digits to dial at location p for a canonical number, without any PBX
// prefix.
func (p Place) outside(number string) (string, error) {
	rest, ok := strings.CutPrefix(number, "+")
	if !ok {
		return number, nil
	}
	code := ""
	if p.Country != "" {
		code = fmt.Sprint(phonenumbers.GetCountryCodeForRegion(p.Country))
	}
	if code == "" || !strings.HasPrefix(rest, code) {
		prefix, err := p.international()
		return prefix + rest, err
	}
	national := rest[len(code):]
	if code == "1" && len(national) == 7 && valid(number) { // Canada's 310-XXXX has no area code
		if p.Country != "CA" {
			return "", fmt.Errorf("the number %s can be called only from Canada", number)
		}
		return national, nil
	}
	if code == "1" {
		return "1" + national, nil // also to the other countries of North America
	}
	dialled, err := p.domestic(number, national)
	if err == nil && p.abroad(dialled) {
		return "", fmt.Errorf("the number %s would be dialled as %s, which is a call abroad: check the number", number, dialled)
	}
	return dialled, err
}

// domestic returns the digits to dial for a number in p's country. number is its canonical form,
// and national is the same number without the country code.
func (p Place) domestic(number, national string) (string, error) {
	if _, carrier := carrierPrefixes[p.Country]; carrier {
		return p.viaCarrier(number, national)
	}
	n, err := parse(number, "ZZ")
	if err != nil || !phonenumbers.IsValidNumber(n) {
		if p.abroad(p.trunk()+national) && strings.HasPrefix(national, p.trunk()) {
			return national, nil // national already has the trunk prefix; a second 0 would call abroad
		}
		return p.trunk() + national, nil
	}
	dialled := written(n)
	if back, err := parse(dialled, p.Country); err != nil || phonenumbers.Format(back, phonenumbers.E164) != number {
		return "", fmt.Errorf("cannot determine how to dial %s in %s", number, p.Country) // mobile telephones in Argentina
	}
	switch {
	case p.Trunk == "", dialled == national && p.writesTrunk(): // service numbers such as 1800 in India take no prefix
		return dialled, nil
	case dialled == national:
		return p.Trunk + national, nil
	}
	return p.Trunk + strings.TrimPrefix(dialled, p.nationalPrefix()), nil
}

// international returns the prefix dialled before a country code.
func (p Place) international() (string, error) {
	switch {
	case p.International != "":
		return p.International, nil
	case p.Country == "":
		return "00", nil
	case p.Country == "HK":
		return "001", nil // the library prefers 00, but the next digit selects a carrier
	}
	abroad := 45 // any country but p's own
	if phonenumbers.GetCountryCodeForRegion(p.Country) == abroad {
		abroad = 46
	}
	n, err := parse(fmt.Sprintf("+%d33123456", abroad), "ZZ")
	if err != nil {
		return "", err
	}
	formatted, _, _ := strings.Cut(phonenumbers.FormatOutOfCountryCallingNumber(n, p.Country), " ")
	if strings.Trim(formatted, "0123456789~") != "" {
		// The library gives the pattern of all prefixes where each carrier has its own.
		return "", fmt.Errorf("in %s the international prefix depends on the carrier: set INTERNATIONALPREFIX", p.Country)
	}
	return strings.ReplaceAll(formatted, "~", "W"), nil // W waits for a second dial tone
}

// carrierPrefixes has an example of the trunk prefix for each country where a
// long-distance call starts with 0 and a two-digit carrier code. Numbers there are written
// without either, and an exchange would take the first digits for a local number.
var carrierPrefixes = map[string]string{"BR": "021", "BO": "010"}

// viaCarrier is like domestic, for countries where long-distance calls need a carrier code.
func (p Place) viaCarrier(number, national string) (string, error) {
	if n, err := parse(number, "ZZ"); err == nil && phonenumbers.IsValidNumber(n) {
		switch phonenumbers.GetNumberType(n) {
		case phonenumbers.FIXED_LINE, phonenumbers.FIXED_LINE_OR_MOBILE:
		case phonenumbers.MOBILE:
			if p.Country == "BO" { // mobile numbers have no area code there
				return national, nil
			}
		default: // toll-free and other numbers that belong to no area
			return written(n), nil
		}
	}
	if local := p.local(number); local != "" && !strings.HasPrefix(local, "0") {
		return local, nil
	}
	example := carrierPrefixes[p.Country]
	if len(p.Trunk) < len(example) {
		return "", fmt.Errorf("in %s a call to another area needs a carrier code: "+
			"set [TELEPHONE] TRUNKPREFIX to 0 followed by the carrier code, such as %s, and AREA to the site's area code",
			p.Country, example)
	}
	return p.Trunk + national, nil
}
