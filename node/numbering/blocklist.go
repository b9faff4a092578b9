package numbering

import (
	"fmt"
	"slices"
	"strings"

	"github.com/nyaruka/phonenumbers"

	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// commonEmergency lists the emergency numbers that are refused when the country is unknown.
var commonEmergency = []string{"112", "911", "999", "000", "110"}

// Never returns why dialString must not be dialled, or "" if it may be. dialString includes
// prefix, the line's outside-line prefix. blocklist holds entries normalized by Blocked.
// Digits in braces, such as a PIN, are checked but masked in the result. The prefix is checked
// too, because an exchange connects an emergency number as soon as it is complete: prefix 9
// followed by 11... calls 911.
func (p Place) Never(dialString, prefix string, blocklist []string) string {
	heard := tones(dialString)
	inside := strings.TrimPrefix(heard, tones(prefix))
	behind := append(behindCodes(inside), p.behindCallerID(inside)...)
	if p.emergency(inside, true) || !p.abroad(inside) && p.emergency(heard, false) || p.outsideLine(inside) || p.prefixedEmergency(inside) ||
		slices.ContainsFunc(behind, func(digits string) bool { return p.emergency(digits, true) }) {
		return fmt.Sprintf("%s reaches an emergency number", tones(phone.Mask(dialString)))
	}
	calls := []dialForms{p.networkForms(inside)}
	if inside != heard {
		calls = append(calls, p.forms(heard))
	}
	for _, digits := range behind {
		calls = append(calls, p.networkForms(digits))
	}
	for _, blocked := range blocklist {
		if slices.ContainsFunc(calls, func(c dialForms) bool { return c.matches(blocked) }) {
			return fmt.Sprintf("%s is on the list of numbers that are never dialled", blocked)
		}
	}
	for _, blocked := range blocklist {
		for _, c := range calls {
			if key := c.missingSetting(blocked); key != "" {
				return fmt.Sprintf("the number cannot be told apart from %s, which is never dialled, until an administrator sets [TELEPHONE] %s for this server", blocked, key)
			}
		}
	}
	return ""
}

// dialForms holds every form in which a dialled number may appear on the blocklist. The
// forms are computed once because the list may be long.
type dialForms struct {
	place     Place
	dialled   string
	canonical string
	local     string
	abroad    string   // the international prefix; "" if unknown
	begins    []string // all dialled digits, read as an international, a national and a local number
}

func (p Place) forms(dialled string) dialForms {
	c := dialForms{place: p, dialled: dialled, canonical: p.Canonical(phone.Number{Digits: dialled})}
	c.local = p.local(c.canonical)
	if abroad, err := p.international(); err == nil {
		c.abroad = tones(abroad)
	}
	return c
}

func (c dialForms) matches(blocked string) bool {
	if begins, all := strings.CutSuffix(blocked, "*"); all {
		code, international := strings.CutPrefix(begins, "+")
		return strings.HasPrefix(c.dialled, begins) || strings.HasPrefix(c.canonical, begins) || strings.HasPrefix(c.local, begins) ||
			international && c.abroad != "" && strings.HasPrefix(c.dialled, c.abroad+code)
	}
	if c.dialled == blocked || c.canonical == blocked || c.local == blocked && !c.place.extension(blocked) || c.extends(blocked) {
		return true
	}
	// All forms of a number end in the same digits.
	if digits := strings.TrimPrefix(blocked, "+"); len(c.dialled) > 3 && !strings.HasSuffix(c.dialled, digits[max(0, len(digits)-3):]) {
		return false
	}
	here, err := c.place.outside(blocked)
	return err == nil && tones(here) == c.dialled
}

// networkForms returns the spellings of a dialled number to compare with the blocklist. The
// number must not include a PBX prefix.
func (p Place) networkForms(dialled string) dialForms {
	c := p.forms(dialled)
	c.begins = []string{c.canonical}
	if code := phonenumbers.GetCountryCodeForRegion(p.Country); code != 0 {
		c.begins = append(c.begins, fmt.Sprintf("+%d%s", code, strings.TrimPrefix(dialled, p.trunk())))
		if p.Area != "" {
			c.begins = append(c.begins, fmt.Sprintf("+%d%s%s", code, p.area(), dialled))
		}
	}
	return c
}

// extends reports whether the dialled number is the blocked number followed by extra
// digits, which an exchange would ignore.
func (c dialForms) extends(blocked string) bool {
	return slices.ContainsFunc(c.begins, func(s string) bool { return strings.HasPrefix(s, blocked) }) &&
		strings.HasPrefix(blocked, "+") && valid(blocked)
}

// Blocked returns the canonical form of a blocklist entry. A trailing * marks a prefix.
func (p Place) Blocked(entry string) (string, error) {
	begins, all := strings.CutSuffix(strings.TrimSpace(entry), "*")
	n, err := phone.Read(begins)
	switch {
	case err != nil:
		return "", err
	case n.After != "":
		return "", fmt.Errorf("%q has an extension; give the number without the extension", phone.Redact(entry))
	case all && n.International():
		return n.Digits + "*", nil
	case all:
		return p.canonicalPrefix(n.Digits) + "*", nil
	}
	return p.Canonical(n), nil
}

// local returns canonical without its country and area code, or "" if it is outside p's
// area.
func (p Place) local(canonical string) string {
	rest, ok := strings.CutPrefix(canonical, fmt.Sprintf("+%d%s", phonenumbers.GetCountryCodeForRegion(p.Country), p.area()))
	if !ok || p.Area == "" {
		return ""
	}
	return rest
}

// canonicalPrefix returns the canonical form of a number prefix, as far as it can be
// determined.
func (p Place) canonicalPrefix(digits string) string {
	if abroad, err := p.international(); err == nil {
		if rest, ok := strings.CutPrefix(digits, tones(abroad)); ok && rest != "" && rest[0] != '0' {
			return "+" + rest
		}
	}
	code, trunk := phonenumbers.GetCountryCodeForRegion(p.Country), p.trunk()
	if code == 1 && len(digits) == 3 && digits[0] >= '2' && !strings.HasSuffix(digits, "11") {
		return "+1" + digits // an area code, usually typed without the 1
	}
	if code != 0 && trunk != "" {
		if rest, ok := strings.CutPrefix(digits, trunk); ok && rest != "" && !strings.HasPrefix(rest, trunk) {
			return fmt.Sprintf("+%d%s", code, rest)
		}
	}
	return digits
}

// abroad reports whether digits begin with p's international prefix. For such numbers the
// emergency check ignores the outside-line prefix: otherwise, in Australia, 0 plus 0011 would
// match the emergency number 000.
func (p Place) abroad(digits string) bool {
	prefix, err := p.international()
	return err == nil && strings.HasPrefix(digits, tones(prefix))
}

// tones returns the digits, * and # of a dial string.
func tones(dialled string) string {
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' || r == '*' || r == '#' {
			return r
		}
		return -1
	}, dialled)
}

// emergency reports whether dialling digits at location p reaches an emergency service. If p has no
// country, it compares with a list of common emergency numbers; unless exact is set, anything that
// starts with 112 or 911 then matches too. Pass exact as false if digits includes an outside-line
// prefix.
func (p Place) emergency(digits string, exact bool) bool {
	if p.Country != "" {
		return p.connects(digits)
	}
	for _, e := range commonEmergency {
		if digits == e || !exact && (e == "112" || e == "911") && strings.HasPrefix(digits, e) {
			return true
		}
	}
	return false
}

// connects reports whether digits start with an emergency number in p's country. It returns
// false for a valid number with a trunk prefix, because package phonenumbers lists obsolete
// emergency numbers, such as Lithuania's 03, that now begin ordinary numbers.
func (p Place) connects(digits string) bool {
	if slices.Contains(services[p.Country], digits) {
		return true
	}
	if !phonenumbers.ConnectsToEmergencyNumber(digits, p.Country) {
		return false
	}
	n, err := parse(digits, p.Country)
	return err != nil || p.trunk() == "" || !strings.HasPrefix(digits, p.trunk()) || !phonenumbers.IsValidNumber(n) || written(n) != digits
}
