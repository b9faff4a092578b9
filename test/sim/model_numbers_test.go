package sim

import (
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestModelNumbers follows the owners of numbers under a rule for their whole block, through
// departures, namesakes, a partition and a restore.
func TestModelNumbers(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	do := func(f func(*world, step)) *action { return &action{do: f} }
	check, rest := step{action: do((*world).checkNumbers)}, step{action: do(func(w *world, _ step) { w.settle() })}
	r := play(t, layouts[0], []step{
		{action: do((*world).addBlockRules)}, {action: do((*world).sendInside), who: 3, which: 2}, {action: do((*world).receive), who: 14}, rest, check,
		{action: do((*world).block)}, {action: do((*world).offboard), who: 1, how: 1},
		{action: do((*world).replaceAccount), who: 2, how: 1}, {action: do((*world).replaceDepartment), who: 1, how: 1}, rest, check,
		{action: do((*world).cutSite), where: 1, how: 1}, {action: do((*world).receive), who: 15, where: 1}, check, rest,
		{action: do((*world).backUpAndRestore)}, rest, check,
	})
	if len(r.faults) > 0 || !r.commands["Deliver"] {
		t.Errorf("faults: %v; a fax needed no call: %t\n%s", r.faults, r.commands["Deliver"], r)
	}
}

// addBlockRules gives all numbers to the administrator, and then adds a rule for every fax.
func (w *world) addBlockRules(s step) {
	u := w.office(s)
	w.must("add a rule", u.PutRoutingRule(w.within(), fax.RoutingRule{Name: "block", Called: []string{"+4930" + ownExchange + "*"}, Accounts: []string{admin.name}}))
	w.must("add a rule", u.PutRoutingRule(w.within(), fax.RoutingRule{Name: "every", Accounts: []string{admin.name}, Continue: true}))
	second := fax.Route{Number: "00" + w.people[0].number[1:], Accounts: []string{admin.name}, Owned: true}
	if err := u.PutRoute(w.within(), second); fax.KindOf(err) != fax.Conflict {
		w.fault(keepsWorking, "a second owner for %s: %v", second.Number, err)
	}
}

// checkNumbers requires of every node that a number reaches its owner, and otherwise its block.
func (w *world) checkNumbers(step) {
	for _, h := range w.up() {
		u, err := w.login(admin, h)
		w.must("log in", err)
		numbers, err := u.OwnNumbers(w.within())
		w.must("list the numbers", err)
		for _, p := range w.people {
			i := slices.IndexFunc(numbers, func(n fax.OwnNumber) bool { return n.Number == p.number && n.Owner != "" })
			if present := w.works(p); i < 0 && present || i >= 0 && !w.exists(p) {
				w.fault(takesEffect, "%s lists an owner for the number of %v: %t", h.name, p, i >= 0)
			} else if i >= 0 && (numbers[i].Unconfirmed || !strings.Contains(numbers[i].Rules, "every") || strings.Contains(numbers[i].Rules, "block") == present) {
				w.fault(keepsWorking, "%s lists the number of %v as %+v", h.name, p, numbers[i])
			}
		}
	}
}
