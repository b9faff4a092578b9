package rules

import (
	"context"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/internal/match"
	"github.com/faxmesh/faxmesh/node/routing"
)

// maxRange limits the numbers of a range, which are stored one by one.
const maxRange = 50

// NumberOwners returns the list of numbers.
func (r Rules) NumberOwners(context.Context) ([]fax.NumberOwner, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	return r.Ledger.NumberOwners()
}

// FreeNumbers returns the numbers that GiveNumber would store for o, or its refusal. The owner need
// not exist yet.
func (r Rules) FreeNumbers(ctx context.Context, o fax.NumberOwner) ([]string, error) {
	typed, err := r.readNumber(ctx, o.Number)
	if err != nil {
		return nil, err
	}
	numbers := match.Expand(typed, maxRange)
	if numbers == nil {
		return nil, fax.Errorf(fax.Invalid, "a range may have at most %d numbers; write a larger block as a prefix, such as 0305550*", maxRange)
	}
	for _, o.Number = range numbers {
		if err := r.checkFree(o); err != nil {
			return nil, err
		}
	}
	return numbers, nil
}

// readNumber authorizes an administrator's change, and returns a number, prefix or range in its stored form.
func (r Rules) readNumber(ctx context.Context, typed string) (string, error) {
	if _, err := r.Administrator(ctx); err != nil {
		return "", err
	}
	if !strings.ContainsFunc(typed, unicode.IsDigit) {
		return "", fax.Errorf(fax.Invalid, "%.80q is not a fax number.", typed)
	}
	rule, err := routing.Normalize(fax.RoutingRule{Called: []string{typed}}, r.RuleNumber)
	return rule.Called[0], err
}

// checkFree returns an error if o's number has another owner, or is new and might not reach o.
func (r Rules) checkFree(o fax.NumberOwner) error {
	owners, err := r.OwnersOf(o.Number)
	for _, other := range owners {
		if !other.SameOwner(o) {
			return other.Taken()
		}
	}
	if err != nil || slices.ContainsFunc(owners, func(e fax.NumberOwner) bool { return e.Number == o.Number }) {
		return err
	}
	rules, err := r.Ledger.RoutingRules()
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(rules, func(rule fax.RoutingRule) bool { return routing.Overrides(rule, o, r.Collide) }); i >= 0 {
		return fax.Errorf(fax.Conflict, "The rule %q already takes the faxes to %s. Change it under Routing.", rules[i].Name, o.Number)
	}
	nodes, err := r.Ledger.Nodes()
	if match.Incomplete(o.Number, nodes) {
		return fax.Errorf(fax.Invalid, "%s may lack its area code or its first 0; write it with + and the country code", o.Number)
	}
	return err
}

// GiveNumber gives a free number, prefix or range to an account or a department. It replaces the
// owner's earlier entries for it, unless o is unconfirmed: those entries then stay as they are.
func (r Rules) GiveNumber(ctx context.Context, o fax.NumberOwner) error {
	o.Account, o.Department = naming.Composed(o.Account), naming.Composed(o.Department)
	numbers, err := r.FreeNumbers(ctx, o)
	if err != nil {
		return err
	}
	if (o.Account == "") == (o.Department == "") {
		return fax.Errorf(fax.Invalid, "choose either an account or a department")
	}
	earlier, err := r.OwnersOf(append([]string{o.Number}, numbers...)...)
	if err != nil {
		return err
	}
	if o.Unconfirmed && len(earlier) > 0 {
		return nil
	}
	for _, number := range numbers {
		if err := r.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
			if o.Department != "" {
				edit := fax.DepartmentEdit{Numbers: []string{number}}
				return ledger.PutDepartment{Name: o.Department, Edit: edit, Own: true, By: by, Node: r.Node, At: at}
			}
			route := fax.Route{Number: number, Accounts: []string{o.Account}, Owned: true, Unconfirmed: o.Unconfirmed}
			return ledger.PutRoute{Route: route, By: by, Node: r.Node, At: at}
		}); err != nil {
			return err
		}
	}
	return r.dropEntries(ctx, slices.DeleteFunc(earlier, func(e fax.NumberOwner) bool {
		return !e.SameOwner(o) || e.Rule == "" && slices.Contains(numbers, e.Number)
	}))
}

// ReleaseNumber takes a number, as it is stored or listed, from the given account, or from all its
// owners if account is "".
func (r Rules) ReleaseNumber(ctx context.Context, number, account string) error {
	if _, err := r.Administrator(ctx); err != nil {
		return err
	}
	owners, err := r.OwnersOf(number)
	if err != nil {
		return err
	}
	literal := account != "" || !strings.HasPrefix(number, "+") // a local number collides with those of every site
	return r.dropEntries(ctx, slices.DeleteFunc(owners, func(o fax.NumberOwner) bool {
		return literal && o.Number != number || account != "" && fax.Fold(o.Account) != fax.Fold(account)
	}))
}

func (r Rules) releaseFromSoleOwner(ctx context.Context, typed string) error {
	number, err := r.readNumber(ctx, typed)
	if err != nil {
		return err
	}
	owners, err := r.OwnersOf(number)
	if err != nil {
		return err
	}
	if len(owners) == 0 || slices.ContainsFunc(owners, func(o fax.NumberOwner) bool { return !o.SameOwner(owners[0]) }) {
		return fax.Errorf(fax.NotFound, "%s has no owner, or several", number)
	}
	return r.dropEntries(ctx, owners)
}

func (r Rules) dropEntries(ctx context.Context, entries []fax.NumberOwner) error {
	for _, o := range entries {
		drop := r.dropFromRoute
		if o.Department != "" {
			drop = r.dropFromDepartment
		} else if o.Rule != "" {
			drop = r.dropFromRule
		}
		if err := drop(ctx, o); err != nil {
			return err
		}
	}
	return nil
}

func (r Rules) dropFromDepartment(ctx context.Context, o fax.NumberOwner) error {
	return r.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.PutDepartment{Name: o.Department, Edit: fax.DepartmentEdit{NotNumbers: []string{o.Number}}, By: by, Node: r.Node, At: at}
	})
}

func (r Rules) dropFromRoute(ctx context.Context, o fax.NumberOwner) error {
	routes, err := r.Ledger.Routes()
	for _, route := range routes {
		if route.Number == o.Number && route.Caller == "" {
			others := slices.DeleteFunc(route.Accounts, func(name string) bool { return name == o.Account })
			return r.PutRoute(ctx, fax.Route{Number: o.Number, Accounts: others})
		}
	}
	return err
}

func (r Rules) dropFromRule(ctx context.Context, o fax.NumberOwner) error {
	rules, err := r.Ledger.RoutingRules()
	for _, rule := range rules {
		if rule.Name != o.Rule {
			continue
		}
		if rule.Called = slices.DeleteFunc(rule.Called, func(n string) bool { return n == o.Number }); len(rule.Called) == 0 {
			return r.DropRoutingRule(ctx, rule.Name) // it would match every fax
		}
		return r.PutRoutingRule(ctx, rule)
	}
	return err
}
