// Package match compares the called number or caller ID of an incoming call with the numbers
// that an administrator has given to trunks, routes, departments and routing rules.
//
// Both sides are expanded to the forms that they can have at the receiving site: as written, and
// international. They match if they share a form.
package match

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// Number is a telephone number of an incoming call.
type Number struct {
	site  numbering.Place
	forms []string // as announced, then the canonical forms, most likely first; nil if there is no number
}

// Announced reads a number as a line at site has reported it.
func Announced(site numbering.Place, text string) Number {
	digits := fax.Digits(text)
	if !strings.ContainsAny(digits, "0123456789") {
		return Number{site: site}
	}
	return Number{site, append([]string{digits}, site.Announced(text)...)}
}

// Forms returns the spellings of n. If n has no digits, as for a withheld caller ID, the only
// spelling is "".
func (n Number) Forms() []string {
	if n.forms == nil {
		return []string{""}
	}
	return n.forms
}

// Results of Number.Score; higher is closer. A prefix scores below SameNumber, by how many digits
// its * stands for.
const (
	None       = 0
	SameNumber = 2 * fax.MaxNumber
	SameDigits = SameNumber + 1 // written exactly as announced
)

// Score rates how closely n matches a configured number, which may end in *.
func (n Number) Score(configured string) (best int) {
	configured = fax.Digits(configured)
	// All forms of a number end alike, and parsing thousands of routes is slow.
	endsAlike := func(form string) bool { return strings.HasSuffix(form, configured[max(0, len(configured)-3):]) }
	switch {
	case configured == "" || n.forms == nil:
		return None
	case configured == n.forms[0]:
		return SameDigits
	case !strings.HasSuffix(configured, "*") && !slices.ContainsFunc(n.forms, endsAlike):
		return None
	}
	for _, p := range Patterns(n.site, configured) {
		for _, form := range n.forms {
			switch {
			case !p.Matches(form):
			case p.open:
				best = max(best, SameNumber-1-len(form)+len(p.Prefix))
			default:
				return SameNumber
			}
		}
	}
	return best
}

// Patterns returns the forms of a configured number, prefix or range at site, starting with the
// form as written. configured has no separators.
func Patterns(site numbering.Place, configured string) []Pattern {
	p := Parse(configured)
	patterns := []Pattern{p}
	if p.open {
		for _, prefix := range site.Prefixes(p.Prefix) {
			patterns = append(patterns, Pattern{Prefix: prefix, open: true})
		}
	} else if first, err := phone.Read(p.Prefix + p.first); err == nil {
		if prefix, ok := strings.CutSuffix(site.Canonical(first), p.first); ok && prefix != p.Prefix {
			patterns = append(patterns, Pattern{Prefix: prefix, first: p.first, last: p.last})
		}
	}
	return patterns
}

// Same reports whether two configured numbers, prefixes or ranges are spellings of each other at site.
func Same(site numbering.Place, a, b string) bool {
	forms := Patterns(site, a)
	return slices.ContainsFunc(Patterns(site, b), func(p Pattern) bool { return slices.Contains(forms, p) })
}

// Spell returns a canonical number in the notation of n, such as with a trunk prefix in place of the
// country code. A number that has no such notation is unchanged.
func (n Number) Spell(canonical string) string {
	if len(n.forms) < 2 {
		return canonical
	}
	significant := strings.TrimLeft(n.forms[0], "0")
	shortest := slices.MinFunc(n.forms[1:], func(a, b string) int { return len(a) - len(b) }) // 4930… may also be read as a local number
	omitted, alike := strings.CutSuffix(shortest, significant)
	if rest, ok := strings.CutPrefix(canonical, omitted); ok && alike && rest != "" {
		return strings.TrimSuffix(n.forms[0], significant) + rest
	}
	return canonical
}

// Incomplete reports whether a configured number lacks a prefix that it needs: the nodes' areas
// complete it differently, or it is doubtful in all of them. Extensions and blocks pass.
func Incomplete(number string, nodes []fax.Node) bool {
	if len(number) <= maxExtension || number[0] == '0' || strings.ContainsAny(number, "+*") {
		return false
	}
	n, located, readings := phone.Number{Digits: number}, false, map[string]bool{}
	for _, node := range nodes {
		if site := numbering.Place(node.Location); site.Country != "" {
			if located = true; site.Doubt(n) == nil {
				readings[site.Canonical(n)] = true
			}
		}
	}
	return located && len(readings) != 1
}
