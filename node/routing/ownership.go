package routing

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/match"
)

// anyNumber is the width of a rule without a called number.
const anyNumber = 2 * fax.MaxNumber

// ownedNumbers returns an index of the owned numbers whose owner is present.
func (r Rules) ownedNumbers() *List {
	var rules []fax.RoutingRule
	for _, o := range r.Owners {
		if o.Owned && !r.Absent.Accounts[fax.Fold(o.Account)] && !r.Absent.Departments[fax.Fold(o.Department)] {
			rules = append(rules, fax.RoutingRule{Called: []string{o.Number}})
		}
	}
	return NewList(rules)
}

// unconfirmedNumbers returns an index of the numbers that await their first call.
func (r Rules) unconfirmedNumbers() *List {
	var rules []fax.RoutingRule
	for _, o := range r.Owners {
		if o.Unconfirmed {
			rules = append(rules, fax.RoutingRule{Called: []string{o.Number}})
		}
	}
	return NewList(rules)
}

// Confirms returns the unconfirmed number, as it is stored, that a call from outside has reached, or "".
// A single number precedes its block. r must be Indexed.
func (r Rules) Confirms(c Call) (number string) {
	x := r.unconfirmed.at(r.SiteOf(c))
	call, least := factsOf(c, x.read(c)), anyNumber
	for _, i := range x.candidates(&call) {
		width := x.rules[i].width(&call)
		if width < least {
			number, least = x.rules[i].Called[0], width
		}
	}
	return number
}

// width returns how many digits of the called number the rule leaves open: 0 if it names that number.
func (r *compiledRule) width(call *facts) int {
	width := anyNumber
	for _, p := range r.patterns[fieldCalled] {
		for _, form := range call[fieldCalled] {
			if p.Matches(form) {
				width = min(width, len(form)-len(p.Prefix))
			}
		}
	}
	return width
}

// narrowest returns the least width of x's rules for a call.
func (x *index) narrowest(call *facts) int {
	width := anyNumber
	for _, i := range x.candidates(call) {
		width = min(width, x.rules[i].width(call))
	}
	return width
}

// wider reports whether the rule matches a call only as one of many numbers, of which the owner's
// entry, with the width owned, selects fewer. Such a rule never takes a fax from its owner.
func (r *compiledRule) wider(call *facts, owned int) bool {
	return !selective(r.RoutingRule) && r.width(call) > owned
}

// yields reports whether the rule hands over a whole block or line, from which the called number is exempt.
func (r *compiledRule) yields(call *facts, owned int) bool {
	return takesAll(r.RoutingRule) && len(r.Called)+len(r.Lines) > 0 && r.wider(call, owned)
}

func assigns(r *fax.RoutingRule) bool { return len(r.Accounts)+len(r.Departments) > 0 || r.ToSender }

// selective reports whether r has a condition other than the called number and the line.
func selective(r *fax.RoutingRule) bool {
	return len(r.Callers)+len(r.Stations)+len(r.Subaddresses) > 0 || r.Hours != "" || r.NeedsReading()
}

// takesAll reports whether r assigns all faxes of its numbers and lines, and ends the search.
func takesAll(r *fax.RoutingRule) bool { return assigns(r) && !r.Continue && !selective(r) }

// forEveryFax reports whether r has no condition and continues. Without Continue, it is a rule for
// the remaining faxes.
func forEveryFax(r *fax.RoutingRule) bool {
	return r.Continue && !selective(r) && len(r.Called)+len(r.Lines) == 0
}

// Overrides reports whether rule would keep all faxes to o's number from o. same compares two numbers.
func Overrides(rule fax.RoutingRule, o fax.NumberOwner, same func(a, b string) bool) bool {
	return takesAll(&rule) && !fax.Names(rule.Accounts, o.Account) && !fax.Names(rule.Departments, o.Department) &&
		slices.ContainsFunc(rule.Called, func(number string) bool { return same(number, o.Number) })
}

// DefaultPlace returns the position in rules for a rule that is saved without one, or 0 for the end
// or its present position. A new rule for every fax precedes the rules that would hide faxes from it.
func DefaultPlace(rules []fax.RoutingRule, rule fax.RoutingRule) (place int) {
	if !forEveryFax(&rule) {
		return 0
	}
	for i, other := range rules {
		switch {
		case fax.Fold(other.Name) == fax.Fold(rule.Name):
			return 0
		case other.Junk && assigns(&rule): // an assigned fax is never junk
			place = 0
		case place == 0 && !other.Continue && !other.Junk:
			place = i + 1
		}
	}
	return place
}

// Lists reports whether c.Called has an owner or a rule of its own. An extension must be listed as
// such, because a few digits may end a longer number by chance. r must be Indexed.
func (r Rules) Lists(c Call) bool {
	site := r.SiteOf(c)
	call := facts{fieldCalled: match.Announced(site, c.Called).Forms()}
	names := func(rule compiledRule) bool { return rule.width(&call) < anyNumber }
	// A rule with further conditions may be indexed by one of those.
	return r.translated.at(site).narrowest(&call) < anyNumber || slices.ContainsFunc(r.List.at(site).rules, names)
}
