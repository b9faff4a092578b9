package routing

import (
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/match"
)

// Routes and departments are translated into rules, which are indexed and matched like those of the
// list. They have no positions, so the closest match wins instead of the first.

// Indexed returns r with an index of its routes and departments, which must not be modified
// afterwards. Without it, every decision translates them again.
func (r Rules) Indexed() Rules {
	var rules []fax.RoutingRule
	condition := func(numbers ...string) (values []string) {
		for _, number := range numbers {
			if number = fax.Digits(number); number != "" {
				values = append(values, number)
			}
		}
		return values
	}
	for _, route := range r.Routes {
		rules = append(rules, fax.RoutingRule{Called: condition(route.Number), Callers: condition(route.Caller), Accounts: route.Accounts})
	}
	for _, d := range r.Departments {
		for _, number := range condition(d.Numbers...) {
			rules = append(rules, fax.RoutingRule{Called: []string{number}, Departments: []string{d.Name}})
		}
		if len(d.Lines) > 0 {
			rules = append(rules, fax.RoutingRule{Lines: d.Lines, Departments: []string{d.Name}})
		}
	}
	r.translated, r.owned, r.unconfirmed = NewList(rules), r.ownedNumbers(), r.unconfirmedNumbers()
	return r
}

// A rank orders the matches of translated rules. Its elements are compared in turn; higher wins.
type rank [5]int

// Elements of a rank.
const (
	rankForCaller = iota // 1 if the rule names a caller
	rankEntrance         // viaCalled, viaLine, or 0 for a rule that matches any number
	rankNumber           // score of the number, in whatever notation
	rankNotation         // the same, but higher if the number is written as announced
	rankCaller           // score of the caller

)

// Values of rankEntrance.
const (
	viaLine = 1 + iota
	viaCalled
)

// rankOf rates the match of a translated rule with number, which is the call's called number or
// its line's, as via says. ok is false for a match that only the list's rules accept.
func rankOf(rule *fax.RoutingRule, via int, number, caller match.Number, lineName string) (r rank, ok bool) {
	ok = true
	for _, value := range rule.Callers {
		r[rankForCaller], r[rankCaller] = 1, caller.Score(value)
		ok = r[rankCaller] != match.None
	}
	for _, value := range rule.Called {
		score := number.Score(value)
		r[rankEntrance], r[rankNumber], r[rankNotation] = via, min(score, match.SameNumber), score
		ok = ok && score != match.None
	}
	if len(rule.Lines) > 0 {
		r[rankEntrance] = viaLine
		ok = via == viaLine && slices.ContainsFunc(rule.Lines, func(line string) bool { return fax.OnLine(line, lineName) })
	}
	return r, ok
}

// closest implements Rules.For, and skips the routes and departments that reach nobody but the
// absent. lineName is Call.Place.
func (r Rules) closest(n callNumbers, lineName string, absent Absence) (accounts, departments []string) {
	if r.translated == nil {
		r = r.Indexed()
	}
	x := r.translated.at(n.site)
	type hit struct {
		position int
		rank     rank
	}
	var hits []hit
	for k, number := range []match.Number{n.line, n.called} {
		via := viaLine + k
		call := facts{fieldLine: {plain(lineName)}, fieldCalled: number.Forms(), fieldCaller: n.caller.Forms()}
		for _, i := range x.candidates(&call) {
			if via == viaLine && n.called.Forms()[0] != "" && i < len(r.Routes) && r.Routes[i].Owned {
				continue // a person owns the line's number, not the other numbers that ring it
			}
			rule := &x.rules[i]
			if a, d := absent.present(rule.Accounts, rule.Departments); len(a)+len(d) == 0 || rule.mismatch(&call, time.Time{}) != "" {
				continue
			}
			if rank, ok := rankOf(rule.RoutingRule, via, number, n.caller, lineName); ok {
				hits = append(hits, hit{i, rank})
			}
		}
	}
	slices.SortStableFunc(hits, func(a, b hit) int { return slices.Compare(b.rank[:], a.rank[:]) })
	// Departments share the fax with an equally close route, and the line's with any match on the line.
	var chosen []int
	for _, h := range hits {
		rule, alike := &x.rules[h.position], rankNotation
		if len(rule.Lines) > 0 {
			alike = rankNumber
		}
		if !slices.Equal(h.rank[:alike], hits[0].rank[:alike]) {
			continue
		}
		if chosen = append(chosen, h.position); accounts == nil {
			accounts = rule.Accounts
		}
	}
	for _, i := range slices.Sorted(slices.Values(chosen)) {
		departments = addNew(departments, x.rules[i].Departments)
	}
	return distinct(accounts), departments[:min(len(departments), fax.MaxDepartmentsOf)]
}
