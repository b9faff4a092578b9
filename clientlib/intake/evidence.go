package intake

import (
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// minSubscriber is how many digits two notations of a number must have in common.
const minSubscriber = 7

// sameTelephone reports whether two numbers are equal, or are the national and the
// international form of one number. Use it only to match contacts, never to choose what to
// dial.
func sameTelephone(a, b string) bool {
	if a, b = fax.Digits(a), fax.Digits(b); a == b {
		return true
	}
	if !international(a) {
		a, b = b, a
	}
	long, short := strings.TrimLeft(a, "+0"), strings.TrimLeft(b, "+0")
	if international(b) {
		return long == short
	}
	maxPrefix := 4 // a country code with a significant zero
	if !strings.HasPrefix(b, "0") {
		maxPrefix = 8 // and the area code that a local number gets when it is stored
	}
	return international(a) && len(short) >= minSubscriber && len(long)-len(short) <= maxPrefix && strings.HasSuffix(long, short)
}

func international(number string) bool {
	return strings.HasPrefix(number, "+") || strings.HasPrefix(number, "00")
}

func overlap[T any](a, b []T, equal func(T, T) bool) bool {
	return slices.ContainsFunc(a, func(x T) bool { return slices.ContainsFunc(b, func(y T) bool { return equal(x, y) }) })
}

func shareFax(a, b *fax.Entry) bool {
	return overlap(a.Numbers, b.Numbers, func(x, y fax.Reachable) bool { return IsFax(x) && IsFax(y) && sameTelephone(x.Number, y.Number) })
}

func shareContact(a, b *fax.Entry) bool {
	return overlap(a.Numbers, b.Numbers, func(x, y fax.Reachable) bool { return sameTelephone(x.Number, y.Number) }) ||
		overlap(a.Mails, b.Mails, func(x, y fax.Mail) bool { return strings.EqualFold(x.Address, y.Address) })
}

// place matches the names of kept lines that locate an entry.
var place = regexp.MustCompile(`(?i)(^|[-.])(adr|l|ort|plz|zip|cap|cp|site|ward|station)($|[-;])|city|town|postal|postcode|location|branch|stadt|standort|filiale|ville|ciudad|plaats`)

// relocated reports whether two address book entries have different departments or locations.
func relocated(a, b *fax.Entry) bool {
	return differ(a.Department, b.Department) || keptDiffer(a, b, place.MatchString)
}

// contradict reports whether two entries are probably different contacts: both have a given
// name, department, email address, voice number or extra property, and the values differ. The
// caller has checked that they share no number or email address.
func contradict(a, b *fax.Entry) bool {
	voice := func(r fax.Reachable) bool { return !IsFax(r) }
	return differ(a.Department, b.Department) || differ(a.Given, b.Given) || len(a.Mails) > 0 && len(b.Mails) > 0 ||
		slices.ContainsFunc(a.Numbers, voice) && slices.ContainsFunc(b.Numbers, voice) || keptDiffer(a, b, func(string) bool { return true })
}

func differ(a, b string) bool { return a != "" && b != "" && !strings.EqualFold(a, b) }

// keptDiffer reports whether two entries have entirely different values for some extra
// property (Entry.Kept). It compares only properties whose names filter accepts.
func keptDiffer(a, b *fax.Entry, filter func(name string) bool) bool {
	return slices.ContainsFunc(a.Kept, func(line string) bool {
		name, _, _ := strings.Cut(line, ":")
		return slices.ContainsFunc(b.Kept, func(other string) bool { return sameProperty(line, other) }) && filter(name) &&
			!overlap(a.Kept, b.Kept, func(x, y string) bool { return sameProperty(line, x) && strings.EqualFold(x, y) })
	})
}

// sameArea reports whether two entries have numbers that appear to share an area code.
func sameArea(a, b *fax.Entry) bool {
	return overlap(a.Numbers, b.Numbers, func(x, y fax.Reachable) bool {
		return strings.HasPrefix(fax.Digits(x.Number), areaPrefix(y.Number)) && strings.HasPrefix(fax.Digits(y.Number), areaPrefix(x.Number))
	})
}

// leadingGroups matches the codes of a number that is written in groups.
var leadingGroups = regexp.MustCompile(`^((?:\+|00)[0-9]{1,3}[ .-]+\(?[0-9]{1,5}|\(?(?:0[1-9][0-9]{0,4}|[1-9][0-9]{1,4}))[ )/.-]`)

// areaPrefix estimates the country and area code of a number: its leading groups, or
// else the first half of its digits.
func areaPrefix(number string) string {
	if m := leadingGroups.FindStringSubmatch(number); m != nil {
		return fax.Digits(m[1])
	}
	digits := fax.Digits(number)
	return digits[:len(digits)/2]
}
