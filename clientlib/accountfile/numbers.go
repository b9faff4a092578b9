package accountfile

import (
	"context"
	"errors"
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

func (c Change) giveNumbers(ctx context.Context, a Admin) error {
	for _, number := range c.Numbers {
		r, ok := a.(router)
		if !ok {
			return errors.ErrUnsupported
		}
		if err := r.PutRoute(ctx, fax.Route{Number: number, Accounts: []string{c.Account}, Owned: true}); err != nil {
			return err
		}
	}
	return nil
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

// claim returns the numbers in a cell that account does not have yet, and adds them to l.
func (l numberList) claim(cell, account string) (numbers []string, err error) {
	has := func(number string) bool {
		return slices.ContainsFunc(l.ownersOf(number), fax.NumberOwner{Account: account}.SameOwner)
	}
	for _, typed := range split(cell, commas+separators) {
		if has(typed) { // as exported, perhaps a range
			continue
		}
		digits := strings.TrimSuffix(typed, "*")
		n, err := phone.Read(digits)
		if err != nil || n.After != "" || fax.CheckNumber(n.Digits) != nil || strings.Contains(typed, "..") {
			return nil, fax.Errorf(fax.Invalid, "%.80q is not a fax number.", typed)
		}
		number := n.Digits + typed[len(digits):]
		if owners := l.ownersOf(number); len(owners) == 0 {
			l.add(fax.NumberOwner{Number: number, Account: account})
			numbers = append(numbers, number)
		} else if !has(number) {
			return nil, owners[0].Taken()
		}
	}
	return numbers, nil
}
