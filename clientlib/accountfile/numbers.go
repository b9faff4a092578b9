package accountfile

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// router is an Admin that can give numbers to accounts.
type router interface {
	Routes(context.Context) ([]fax.Route, error)
	RoutingRules(context.Context) ([]fax.RoutingRule, error)
	PutRoute(context.Context, fax.Route) error
}

func loadNumbers(ctx context.Context, a Admin, departments []fax.Department) ([]fax.NumberOwner, error) {
	r, ok := a.(router)
	if !ok {
		return nil, nil
	}
	rules, err := r.RoutingRules(ctx)
	if err != nil && fax.KindOf(err) != fax.Unsupported {
		return nil, err
	}
	routes, err := r.Routes(ctx)
	return fax.NumberOwners(routes, departments, rules), err
}

// refusals are the kinds of error that concern one number, and so do not stop an import.
var refusals = []fax.Kind{fax.Invalid, fax.Conflict, fax.TooLarge, fax.Busy, fax.Unsupported}

// giveNumbers stores c's numbers as unconfirmed, because a personnel file may list outside machines.
// It returns a warning for each number that the server refuses.
func (c Change) giveNumbers(ctx context.Context, a Admin) (warnings []string, err error) {
	for _, number := range c.Numbers {
		r, ok := a.(router)
		if !ok {
			return nil, errors.ErrUnsupported
		}
		err := r.PutRoute(ctx, fax.Route{Number: number, Accounts: []string{c.Account}, Owned: true, Unconfirmed: true})
		if slices.Contains(refusals, fax.KindOf(err)) {
			warnings = append(warnings, leftOut(c.place, err))
		} else if err != nil {
			return warnings, err
		}
	}
	return warnings, nil
}

func leftOut(place string, reason error) string {
	return fmt.Sprintf("%s: a fax number is left out: %v", place, reason)
}

// numberList finds the conflicts between numbers for the preview, which does not know the sites'
// area codes. Its keys are results of ending.
type numberList map[string][]fax.NumberOwner

// ending returns the part that all spellings of a number share.
func ending(number string) string { return number[max(0, len(number)-5):] }

func newNumberList(owners []fax.NumberOwner) numberList {
	l := numberList{}
	for _, o := range owners {
		l.add(o)
	}
	return l
}

func (l numberList) add(o fax.NumberOwner) { l[ending(o.Number)] = append(l[ending(o.Number)], o) }

// ownersOf returns the entries that differ from number only by a country code or area code.
func (l numberList) ownersOf(number string) []fax.NumberOwner {
	return slices.DeleteFunc(slices.Clone(l[ending(number)]), func(o fax.NumberOwner) bool {
		return !strings.HasSuffix(o.Number, strings.TrimLeft(number, "0")) && !strings.HasSuffix(number, strings.TrimLeft(o.Number, "0"))
	})
}

// has reports whether l lists number for account.
func (l numberList) has(number, account string) bool {
	return slices.ContainsFunc(l.ownersOf(number), fax.NumberOwner{Account: account}.SameOwner)
}

func (r row) numbers() []string { return split(r.cells[faxNumber], commas+separators) }

// readNumber returns the digits of a number, or of a prefix with its *.
func readNumber(typed string) (string, error) {
	digits := strings.TrimSuffix(typed, "*")
	n, err := phone.Read(digits)
	if err != nil || n.After != "" || fax.CheckNumber(n.Digits) != nil || strings.Contains(typed, "..") {
		return "", fax.Errorf(fax.Invalid, "%.80q is not a fax number.", typed)
	}
	return n.Digits + typed[len(digits):], nil
}

// numberPlanner decides which of a file's numbers are imported.
type numberPlanner struct {
	owned   numberList // in the cluster, or given to an earlier row
	claimed numberList // by any row
}

func newNumberPlanner(owners []fax.NumberOwner, rows []row) numberPlanner {
	p := numberPlanner{owned: newNumberList(owners), claimed: numberList{}}
	first, shared := map[string]fax.NumberOwner{}, map[string]bool{}
	for _, r := range rows {
		for _, typed := range r.numbers() {
			number, err := readNumber(typed)
			claim := fax.NumberOwner{Number: number, Account: r.cells[account]}
			earlier, seen := first[number]
			if err != nil || shared[number] || earlier.SameOwner(claim) {
				continue // two claimants suffice, and every row may have the main number
			}
			first[number], shared[number] = claim, seen
			p.claimed.add(claim)
		}
	}
	return p
}

// plan returns the numbers that a row adds to its account, and a warning for each that is left out.
func (p numberPlanner) plan(r row) (numbers, warnings []string) {
	name := r.cells[account]
	for _, typed := range r.numbers() {
		number, err := readNumber(typed)
		if p.owned.has(typed, name) || err == nil && p.owned.has(number, name) { // typed may be an exported range
			continue
		}
		claim := fax.NumberOwner{Number: number, Account: name}
		if err == nil {
			err = p.checkFree(claim)
		}
		if err != nil {
			warnings = append(warnings, leftOut(r.place, err))
			continue
		}
		p.owned.add(claim)
		numbers = append(numbers, number)
	}
	return numbers, warnings
}

// checkFree returns an error if the claimed number has an owner or another claimant.
func (p numberPlanner) checkFree(claim fax.NumberOwner) error {
	if owners := p.owned.ownersOf(claim.Number); len(owners) > 0 {
		return owners[0].Taken()
	}
	if others := slices.DeleteFunc(p.claimed.ownersOf(claim.Number), claim.SameOwner); len(others) > 0 {
		return fax.Errorf(fax.Conflict, "%s is also listed for %.80q; give a shared number to a department",
			claim.Number, others[0].Account)
	}
	return nil
}
