package routing

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/forwarded"
	"github.com/faxmesh/faxmesh/node/internal/match"
)

// Decide returns the routing decision for the fax received in call c.
//
// Matching rules apply in list order, up to the first one without Continue. A rule that marks the
// fax as junk discards the actions collected so far, but is skipped if an earlier rule has assigned
// the fax. If no rule assigns the fax, Rules.For chooses the recipients. Absent recipients are
// replaced; see replaceAbsent.
//
// The owner of the called number gets the fax wherever the rules stand, unless a rule for that very
// number, or for certain senders, hours or contents, assigns it.
func (r Rules) Decide(c Call) fax.RoutingDecision {
	pages := contentOf(c)
	return r.decide(c, &pages)
}

func (r Rules) decide(c Call, pages *content) fax.RoutingDecision {
	var d fax.RoutingDecision
	x := r.List.at(r.SiteOf(c))
	numbers := x.read(c)
	call := factsOf(c, numbers)
	rest := x.candidates(&call)
	owned, redirected := r.owned.at(x.site).narrowest(&call), false
	for len(rest) > 0 {
		rule := &x.rules[rest[0]]
		rest = rest[1:]
		if rule.mismatch(&call, c.At) != "" || rule.yields(&call, owned) || rule.Junk && (c.NotJunk || len(d.Accounts)+len(d.Departments) > 0) {
			continue
		}
		if rule.NeedsReading() && c.Reading == nil {
			d.Wait = max(d.Wait, cmp.Or(rule.Wait, fax.DefaultRuleWait))
		}
		if rule.contentMismatch(pages) != "" {
			continue
		}
		if rule.Junk {
			return fax.RoutingDecision{Rules: []string{rule.Name}, Junk: true, Wait: d.Wait}
		}
		addActions(&d, rule.forSender(c.Sender))
		redirected = redirected || assigns(rule.RoutingRule) && !rule.wider(&call, owned)
		if rule.IsPersonal() { // its position was nobody's choice
			for _, i := range rest {
				if later := x.rules[i].RoutingRule; forEveryFax(later) {
					addActions(&d, later)
				}
			}
		}
		if !rule.Continue {
			break
		}
	}
	if len(d.Accounts)+len(d.Departments) == 0 {
		d.Accounts, d.Departments = r.recipients(numbers, c.Place)
		d.ByRoutes = len(d.Accounts)+len(d.Departments) > 0
	} else if !redirected {
		accounts, departments := r.recipients(numbers, c.Place)
		d.Accounts, d.Departments = addNew(accounts, d.Accounts), addNew(departments, d.Departments)
	}
	r.replaceAbsent(&d, func(yield func(*fax.RoutingRule) bool) {
		for _, i := range rest {
			if rule := &x.rules[i]; !d.ByRoutes && rule.mismatch(&call, c.At) == "" && rule.contentMismatch(pages) == "" && !yield(rule.forSender(c.Sender)) {
				return
			}
		}
	}, numbers, c.Place)
	d.Accounts, d.Departments = truncate(&d, d.Accounts, fax.MaxAssign), truncate(&d, d.Departments, fax.MaxDepartmentsOf)
	d.Targets, d.Forwards = truncate(&d, d.Targets, fax.MaxTargets), truncate(&d, d.Forwards, fax.MaxForwards)
	for i := range d.Forwards {
		d.Forwards[i].Hold = loopRisk(c, &call, d.Forwards[i].Number)
	}
	return d
}

// addActions adds the actions of rule r to d, except those that d already has.
func addActions(d *fax.RoutingDecision, r *fax.RoutingRule) {
	d.Rules = append(d.Rules, r.Name)
	d.Accounts, d.Departments = addNew(d.Accounts, r.Accounts), addNew(d.Departments, r.Departments)
	targets, _ := r.Targets() // the ledger stores only valid rules
	for _, t := range targets {
		i := slices.IndexFunc(d.Targets, func(have fax.Target) bool { return have.String() == t.String() })
		if i < 0 {
			d.Targets = append(d.Targets, t)
		} else if t.Link { // confidentiality wins
			d.Targets[i].Link = true
		}
	}
	for _, number := range r.Forward {
		if !slices.ContainsFunc(d.Forwards, func(have fax.Forward) bool { return have.Number == number }) {
			d.Forwards = append(d.Forwards, fax.Forward{Rule: r.Name, Account: r.ForwardAs, Number: number})
		}
	}
}

func addNew(names, more []string) []string {
	for _, name := range more {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

func truncate[T any](d *fax.RoutingDecision, list []T, limit int) []T {
	d.Truncated = d.Truncated || len(list) > limit
	return list[:min(len(list), limit)]
}

// loopRisk returns why forwarding the fax from call c to the canonical number could start a
// forwarding loop, or "". It detects only direct loops; the ledger detects those that span several
// calls.
func loopRisk(c Call, call *facts, number string) string {
	number, _, _ = strings.Cut(number, ",")
	switch {
	case slices.Contains(call[fieldCalled], number):
		return "This fax was received on the same number."
	case slices.Contains(call[fieldCaller], number), slices.Contains(match.Announced(c.site(), c.Station).Forms(), number):
		return "This fax came from the same number."
	}
	return ""
}

// of returns c with the facts that f records.
func (c Call) of(f *fax.ReceivedFax) Call {
	c.Caller, c.Called, c.Station, c.Subaddress = cmp.Or(c.Caller, f.Caller), f.Called, f.Remote, f.Subaddress
	return c
}

// Route calls Decide for the received fax f, records the decision in f, and returns it. It first
// copies f's called number, station ID and sub-address to c, and f's caller ID if c has none. A
// called number that stands for one in c.Blocks is recorded in full. If a rule waits for the fax's
// reading, Route also sets f.RouteBy.
func (r Rules) Route(f *fax.ReceivedFax, c Call) fax.RoutingDecision {
	c = c.of(f)
	d := r.Decide(c)
	await(f, c, d.Wait)
	if len(c.Blocks) > 0 {
		f.Called = cmp.Or(r.List.at(r.SiteOf(c)).read(c).full, f.Called)
	}
	f.Rules, f.Junk = d.Rules[:min(len(d.Rules), fax.MaxMatchedRules)], d.Junk
	f.Assigned, f.Departments, f.Targets, f.Forwards = d.Accounts, d.Departments, d.Targets, d.Forwards
	for i := range f.Forwards {
		f.Forwards[i].Notes = forwarded.Notes(*f)
	}
	return d
}

// Explain is like Decide, but also reports why each rule was or was not applied. It reports at most
// fax.MaxRoutingSteps rules, preferring those that match. The result's Call field is not set.
func (r Rules) Explain(c Call) fax.RoutingTest {
	t := fax.RoutingTest{Decision: r.Decide(c)}
	x := r.List.at(r.SiteOf(c))
	call, pages := factsOf(c, x.read(c)), contentOf(c)
	owned := r.owned.at(x.site).narrowest(&call)
	var matching, others []fax.RoutingStep
	ended := "" // the rule that ended the search
	for i := range x.rules {
		rule := &x.rules[i]
		step := fax.RoutingStep{Place: i + 1, Rule: rule.Name}
		if failed := cmp.Or(rule.mismatch(&call, c.At), rule.contentMismatch(&pages)); failed != "" {
			step.Reason = "the " + failed + " does not match"
			others = append(others, step)
			continue
		}
		switch step.Applied = slices.Contains(t.Decision.Rules, rule.Name); {
		case step.Applied:
			if step.Reason = rule.Actions(); !rule.Continue {
				ended = rule.Name
			}
		case rule.yields(&call, owned):
			step.Reason = "matches, but the number has an owner"
		case ended != "":
			step.Reason = "matches, but rule " + ended + " has ended the search"
		case t.Decision.Junk:
			step.Reason = "matches, but a later rule files the fax as junk"
		default:
			step.Reason = "matches, but a fax that an earlier rule has assigned is not junk"
		}
		matching = append(matching, step)
	}
	t.Steps = append(matching, others...)[:min(len(x.rules), fax.MaxRoutingSteps)]
	t.Omitted = len(x.rules) - len(t.Steps)
	slices.SortFunc(t.Steps, func(a, b fax.RoutingStep) int { return a.Place - b.Place })
	return t
}
