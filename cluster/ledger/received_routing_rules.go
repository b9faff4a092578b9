package ledger

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for the ordered list of routing rules. The order is stored apart from the rules, so
// that inserting a rule does not rewrite those after it.
type (
	// PutRoutingRule adds a rule or replaces the rule with the same name. With Place 0, a new
	// rule is appended and an existing rule keeps its position.
	PutRoutingRule struct {
		Rule fax.RoutingRule `msgpack:"r"`
		By   string          `msgpack:"b"`
		Node string          `msgpack:"d"`
		At   fax.Millis      `msgpack:"t"`
	}
	// MoveRoutingRule moves a rule to a position, counted from 1. A position beyond the last
	// means the end.
	MoveRoutingRule struct {
		Name  string     `msgpack:"n"`
		Place int        `msgpack:"p"`
		By    string     `msgpack:"b"`
		Node  string     `msgpack:"d"`
		At    fax.Millis `msgpack:"t"`
	}
	// DropRoutingRule removes a rule. It fails with NotFound if there is none.
	DropRoutingRule struct {
		Name string     `msgpack:"n"`
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
)

// routingRecord is the stored form of a routing rule.
type routingRecord struct {
	fax.RoutingRule `msgpack:",inline"`
	Author          owner `msgpack:"au"` // the account that last saved the rule

	Unconfirmed []string `msgpack:"uc,omitempty"` // those of Mail that may be a leaver's; see UnconfirmedAddresses
	Exempt      bool     `msgpack:"ex,omitempty"` // the author had left before Revision10; see ruleSuspended
}

// keyRuleOrder is the key, in the meta bucket, of a ruleOrder.
const keyRuleOrder = "ruleorder"

// ruleOrder lists the folded names of the routing rules in evaluation order.
type ruleOrder struct {
	Names []string `msgpack:"n"`
}

// RoutingRules returns the routing rules in evaluation order.
func (l *Ledger) RoutingRules() (rules []fax.RoutingRule, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		for i, key := range d.ruleOrder() {
			r, err := readIn[routingRecord](st, inRouting, key)
			if err != nil {
				return err
			}
			r.Place = i + 1
			rules = append(rules, r.RoutingRule)
		}
		return d.fault
	})
	return rules, err
}

// OrphanedRules returns the names of the routing rules that mail or forward faxes on behalf of a
// disabled or removed account, keyed by that account: the rule's author, or else its ForwardAs.
func (l *Ledger) OrphanedRules() (map[string][]string, error) {
	orphans := map[string][]string{}
	err := inspect(l.view, func(d *delta) {
		hasLeft := d.attendance().absent
		for _, r := range all[routingRecord](d, inRouting) {
			switch {
			case len(r.Mail)+len(r.Forward) == 0:
			case r.Author.Name != "" && hasLeft(r.Author):
				orphans[r.Author.Name] = append(orphans[r.Author.Name], r.Name)
			case r.ForwardAs != "" && hasLeft(d.owner(r.ForwardAs)):
				orphans[r.ForwardAs] = append(orphans[r.ForwardAs], r.Name)
			}
		}
	})
	return orphans, err
}

func (d *delta) ruleOrder() []string {
	if order := load[ruleOrder](d, inMeta, keyRuleOrder); order != nil {
		return order.Names
	}
	return nil
}

// placeRule inserts or moves the rule with the given key to a position, counted from 1.
func (d *delta) placeRule(key string, place int) {
	order := slices.DeleteFunc(d.ruleOrder(), func(k string) bool { return k == key })
	d.store(inMeta, keyRuleOrder, ruleOrder{slices.Insert(order, min(place-1, len(order)), key)})
}

func (c PutRoutingRule) apply(d *delta) (*fax.Job, error) {
	r, key := c.Rule, fax.Fold(c.Rule.Name)
	if err := r.Check(); err != nil {
		return nil, err
	}
	if err := d.resolveRuleNames(&r); err != nil {
		return nil, err
	}
	if !d.has(inRouting, key) {
		if len(d.ruleOrder()) >= fax.MaxRoutingRules {
			return nil, fax.Errorf(fax.Busy, "the limit of %d routing rules is reached; remove some", fax.MaxRoutingRules)
		}
		if r.Place == 0 {
			r.Place = fax.MaxRoutingRules
		}
	}
	if r.Place != 0 {
		d.placeRule(key, r.Place)
	}
	r.Place = 0
	author, _, _ := strings.Cut(c.By, "/")                // without the name of an API token
	removed := filter(r.Mail, func(address string) bool { // as when an old configuration file is applied
		return d.has(inMeta, removedAddressKey(address)) && len(d.accountsWith(address)) == 0
	})
	d.store(inRouting, key, routingRecord{RoutingRule: r, Author: d.owner(author), Unconfirmed: removed})
	detail := r.Conditions() + ": " + r.Actions()
	d.record(stamp{c.By, c.Node, c.At}.entry("set-routing-rule", r.Name, detail), d.accountsNamed(r.Accounts...)...)
	return nil, d.releaseRuleMail(stamp{c.By, c.Node, c.At})
}

// resolveRuleNames checks that the accounts, departments and nodes in r exist, and replaces the
// names of accounts and departments with their stored spelling.
func (d *delta) resolveRuleNames(r *fax.RoutingRule) error {
	accounts, missing := d.lookupAccounts(r.Accounts)
	if missing != "" || slices.Contains(r.Accounts, "") {
		return fax.Errorf(fax.NotFound, "there is no account %.80q to assign faxes to", missing)
	}
	departments, err := d.lookupDepartments(r.Departments)
	if err != nil {
		return err
	}
	r.Accounts, r.Departments = namesOf(accounts), namesOfDepartments(departments)
	if len(r.Forward) == 0 {
		r.ForwardAs = ""
	} else if r.ForwardAs, err = d.forwarder(r.ForwardAs); err != nil {
		return err
	}
	var nodes []string
	for _, line := range r.Lines {
		node, _ := fax.CutLine(line)
		nodes = append(nodes, node)
	}
	targets, _ := r.Targets() // validated by Check
	for _, t := range targets {
		if t.Node != "" {
			nodes = append(nodes, t.Node)
		}
	}
	for _, node := range nodes {
		if !d.has(inNodes, node) {
			return fax.Errorf(fax.NotFound, "the rule refers to node %.80q, which is not in the cluster", node)
		}
	}
	return nil
}

func errNoRoutingRule(name string) error {
	return fax.Errorf(fax.NotFound, "there is no routing rule %.80q", name)
}

func (c MoveRoutingRule) apply(d *delta) (*fax.Job, error) {
	switch {
	case !d.has(inRouting, fax.Fold(c.Name)):
		return nil, errNoRoutingRule(c.Name)
	case c.Place < 1:
		return nil, fax.Errorf(fax.Invalid, "a rule's position must be 1 or more, not %d", c.Place)
	}
	d.placeRule(fax.Fold(c.Name), c.Place)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "move-routing-rule", Object: c.Name, Detail: strconv.Itoa(c.Place)})
	return nil, nil
}

func (c DropRoutingRule) apply(d *delta) (*fax.Job, error) {
	if !d.has(inRouting, fax.Fold(c.Name)) {
		return nil, errNoRoutingRule(c.Name)
	}
	d.dropRule(c.Name, stamp{c.By, c.Node, c.At})
	return nil, nil
}

func (d *delta) dropRule(name string, s stamp) {
	key := fax.Fold(name)
	d.delete(inRouting, key)
	d.store(inMeta, keyRuleOrder, ruleOrder{slices.DeleteFunc(d.ruleOrder(), func(k string) bool { return k == key })})
	d.record(s.entry("drop-routing-rule", name, ""))
}

// removeFromRules removes a deleted account or department from all routing rules, so that a
// later one with the same name gets no faxes by them. Exactly one of the names is set, in its
// stored spelling.
func (d *delta) removeFromRules(account, department string, s stamp) {
	c := d.state.cursor(inRouting)
	for key, value := c.Seek(nil); key != nil; key, value = c.Next() {
		if !bytes.Contains(value, []byte(account+department)) { // avoids decoding every rule
			continue
		}
		r := load[routingRecord](d, inRouting, string(key))
		if r == nil {
			continue
		}
		wasPersonal, hadActions := r.IsPersonal(), r.hasActions()
		r.Accounts = slices.DeleteFunc(r.Accounts, func(name string) bool { return name == account })
		r.Departments = slices.DeleteFunc(r.Departments, func(name string) bool { return name == department })
		if r.ForwardAs == account {
			r.ForwardAs = ""
		}
		d.store(inRouting, string(key), *r)
		if d.usesRevision10() && hadActions && d.isSpent(*r, wasPersonal) {
			d.dropRule(r.Name, s)
		}
	}
}

func (r routingRecord) hasActions() bool {
	return len(r.Accounts)+len(r.Departments)+len(r.Mail)+len(r.Printers)+len(r.Folders)+len(r.Forward) > 0 || r.ToSender
}

// isSpent reports whether a rule that has lost an action must be removed. A rule without actions stays if it
// keeps its faxes from a later rule that would file them as junk, or send them out of the cluster.
func (d *delta) isSpent(r routingRecord, wasPersonal bool) bool {
	if r.hasActions() || r.Continue || wasPersonal || !d.usesRevision10() {
		return !r.hasActions()
	}
	order := d.ruleOrder()
	return !slices.ContainsFunc(order[slices.Index(order, fax.Fold(r.Name))+1:], func(key string) bool {
		later := orZero(load[routingRecord](d, inRouting, key))
		return later.Junk || len(later.Mail)+len(later.Printers)+len(later.Folders)+len(later.Forward) > 0
	})
}
