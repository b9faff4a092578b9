package web

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A person's fax numbers are an ordinary routing rule, which the page Routing also shows.

// numberRule returns the first rule that does nothing but give the faxes for some numbers to
// account. If there is none, it returns such a rule without numbers and with an unused name.
func numberRule(rules []fax.RoutingRule, account string) fax.RoutingRule {
	taken := map[string]bool{}
	for _, rule := range rules {
		plain := fax.RoutingRule{Name: rule.Name, Place: rule.Place, Called: rule.Called, Accounts: []string{account}, ForwardAs: rule.ForwardAs}
		if len(rule.Called) > 0 && reflect.DeepEqual(rule, plain) {
			return rule
		}
		taken[fax.Fold(rule.Name)] = true
	}
	name := account
	for n := 2; taken[fax.Fold(name)]; n++ {
		name = fmt.Sprintf("%.14s %d", account, n) // 14 characters of any script fit fax.MaxName
	}
	return fax.RoutingRule{Name: name, Accounts: []string{account}}
}

// checkNumbersFree returns an error if another rule or a department gets the faxes for a newly
// entered number. The person's rule would take those faxes away, or never apply.
func (r *request) checkNumbersFree(p personForm) error {
	own := numberRule(p.rules, p.Account.Name)
	for _, number := range splitList(r.field("number")) {
		if slices.Contains(own.Called, number) {
			continue
		}
		if !strings.ContainsFunc(number, unicode.IsDigit) {
			return fax.Errorf(fax.Invalid, "%.80q is not a fax number.", number)
		}
		test, err := r.visit.TestRouting(r.Context(), fax.RoutingCall{Called: number})
		if err != nil {
			return err
		}
		for _, rule := range p.rules {
			always := rule.Hours == "" && len(rule.Callers)+len(rule.Stations)+len(rule.Subaddresses) == 0
			if always && !rule.Continue && rule.Name != own.Name && slices.Contains(test.Decision.Rules, rule.Name) {
				return fax.Errorf(fax.Conflict, "The rule %q already takes the faxes to %s. Change it under Routing.", rule.Name, number)
			}
		}
		for _, d := range p.Departments {
			if test.Decision.ByRoutes && len(d.Numbers) > 0 && slices.Contains(test.Decision.Departments, d.Name) {
				return fax.Errorf(fax.Conflict, "The department %q already gets the faxes to %s. Change it under Routing.", d.Name, number)
			}
		}
	}
	return nil
}

func (r *request) storeNumbers(p personForm) error {
	rule := numberRule(p.rules, p.Account.Name)
	if rule.Called = splitList(r.field("number")); len(rule.Called) == 0 { // the rule would match every fax
		return r.visit.DropRoutingRule(r.Context(), rule.Name)
	}
	return r.visit.PutRoutingRule(r.Context(), rule)
}
