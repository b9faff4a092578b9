package ledger

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for the dial plan.
type (
	// PutPlanRule adds a rule to the dial plan or replaces the rule with the same name.
	// With Place 0, a new rule is appended and an existing rule keeps its position.
	PutPlanRule struct {
		Rule fax.PlanRule `msgpack:"r"`
		By   string       `msgpack:"b"`
		Node string       `msgpack:"d"`
		At   fax.Millis   `msgpack:"t"`
	}
	// DropPlanRule removes a rule. It fails with NotFound if there is none.
	DropPlanRule struct {
		Name string     `msgpack:"n"`
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
	// MovePlanRule moves a rule to a position, counted from 1. A position beyond the last
	// means the end.
	MovePlanRule struct {
		Name  string     `msgpack:"n"`
		Place int        `msgpack:"p"`
		By    string     `msgpack:"b"`
		Node  string     `msgpack:"d"`
		At    fax.Millis `msgpack:"t"`
	}
)

func (c PutPlanRule) apply(d *delta) (*fax.Job, error) {
	r := c.Rule
	r.Older, r.Gone = false, false
	if err := r.Check(); err != nil {
		return nil, err
	}
	if err := d.checkRuleTargets(&r); err != nil {
		return nil, err
	}
	rules := d.planRules()
	at, there := findRule(rules, r.Name)
	switch {
	case !there && len(rules) >= fax.MaxPlanRules:
		return nil, fax.Errorf(fax.Busy, "the dial plan already has the maximum of %d rules; remove some", fax.MaxPlanRules)
	case there:
		if r.Place == 0 {
			r.Place = at + 1
		}
		rules = slices.Delete(rules, at, at+1)
	case r.Place == 0:
		r.Place = len(rules) + 1
	}
	d.storePlan(slices.Insert(rules, min(r.Place, len(rules)+1)-1, r), r.Name)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-plan-rule", Object: r.Name, Detail: clip(r.String(), maxDetail)})
	return nil, nil
}

func (c DropPlanRule) apply(d *delta) (*fax.Job, error) {
	rules := d.planRules()
	at, there := findRule(rules, c.Name)
	if !there {
		return nil, fax.Errorf(fax.NotFound, "the dial plan has no rule %.80q", c.Name)
	}
	d.delete(inPlan, fax.Fold(c.Name))
	d.storePlan(slices.Delete(rules, at, at+1), "")
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "drop-plan-rule", Object: c.Name})
	return nil, nil
}

func (c MovePlanRule) apply(d *delta) (*fax.Job, error) {
	rules := d.planRules()
	at, there := findRule(rules, c.Name)
	switch {
	case !there:
		return nil, fax.Errorf(fax.NotFound, "the dial plan has no rule %.80q", c.Name)
	case c.Place < 1 || c.Place > fax.MaxPlanRules:
		return nil, fax.Errorf(fax.Invalid, "the position of a dial plan rule must be 1 to %d, not %d", fax.MaxPlanRules, c.Place)
	}
	r := rules[at]
	rules = slices.Delete(rules, at, at+1)
	place := min(c.Place, len(rules)+1)
	if place == at+1 {
		return nil, nil
	}
	d.storePlan(slices.Insert(rules, place-1, r), "")
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "move-plan-rule", Object: r.Name, Detail: strconv.Itoa(place)})
	return nil, nil
}

// checkRuleTargets returns an error if a rule names an unknown site or node.
func (d *delta) checkRuleTargets(r *fax.PlanRule) error {
	nodes := all[fax.Node](d, inNodes)
	for _, site := range []string{r.Site, r.Inside} {
		if site != "" && !slices.ContainsFunc(nodes, func(n fax.Node) bool { return n.Site == site }) {
			return fax.Errorf(fax.NotFound, "no node is at site %q; check the SITE setting of the nodes", site)
		}
	}
	named := []string{}
	if r.Node != "" {
		named = append(named, r.Node)
	}
	for _, l := range r.Lines {
		node, _ := fax.CutLine(l)
		named = append(named, node)
	}
	for _, name := range named {
		if load[fax.Node](d, inNodes, name) == nil {
			return fax.Errorf(fax.NotFound, "the dial plan rule refers to node %q, which is not in the cluster", name)
		}
	}
	return nil
}

func (d *delta) planRules() []fax.PlanRule {
	rules := all[fax.PlanRule](d, inPlan)
	sortPlan(rules)
	return rules
}

func sortPlan(rules []fax.PlanRule) {
	slices.SortFunc(rules, func(a, b fax.PlanRule) int { return cmp.Compare(a.Place, b.Place) })
}

func findRule(rules []fax.PlanRule, name string) (at int, there bool) {
	at = slices.IndexFunc(rules, func(r fax.PlanRule) bool { return fax.Fold(r.Name) == fax.Fold(name) })
	return at, at >= 0
}

// storePlan renumbers the dial plan and writes the rules that moved, plus the one named
// editedRule.
func (d *delta) storePlan(rules []fax.PlanRule, editedRule string) {
	for i, r := range rules {
		if r.Place != i+1 || r.Name == editedRule {
			r.Place = i + 1
			d.store(inPlan, fax.Fold(r.Name), r)
		}
	}
}

// Commands for the list of blocked numbers.
type (
	// BlockNumber adds a number to the block list, or changes its reason.
	BlockNumber struct {
		Number fax.BlockedNumber `msgpack:"n"`
		Node   string            `msgpack:"d"`
	}
	// UnblockNumber removes a number from the block list. It fails with NotFound if the
	// number is not listed.
	UnblockNumber struct {
		Number string     `msgpack:"n"`
		By     string     `msgpack:"b"`
		Node   string     `msgpack:"d"`
		At     fax.Millis `msgpack:"t"`
	}
)

// MaxBlocked limits the block list, which is scanned for every call.
const MaxBlocked = 10_000

// BlockedNumbers returns the block list, sorted by number.
func (l *Ledger) BlockedNumbers() ([]fax.BlockedNumber, error) {
	c, err := l.Calling()
	if err != nil {
		return nil, err
	}
	return slices.Clone(c.Blocked), nil
}

func (c BlockNumber) apply(d *delta) (*fax.Job, error) {
	b := c.Number
	if digits := strings.TrimSuffix(b.Number, "*"); !dialable(digits) {
		return nil, fax.Errorf(fax.Invalid, "%.80q is not a telephone number", b.Number)
	}
	if len(b.Why) > fax.MaxWhy || !utf8.ValidString(b.Why) {
		return nil, fax.Errorf(fax.Invalid, "the reason for blocking the number must be valid UTF-8 of at most %d bytes", fax.MaxWhy)
	}
	old := load[fax.BlockedNumber](d, inBlocked, b.Number)
	switch {
	case old != nil && old.Why == b.Why:
		return nil, nil
	case old == nil && d.size(inBlocked, "") >= MaxBlocked:
		return nil, fax.Errorf(fax.Busy, "the limit of %d blocked numbers is reached; remove some, or block a prefix with *", MaxBlocked)
	}
	d.store(inBlocked, b.Number, b)
	d.record(fax.Activity{At: b.At, Who: who(b.By, c.Node), Node: c.Node, What: "block-number", Object: b.Number, Detail: clip(b.Why, maxDetail)})
	return nil, nil
}

func (c UnblockNumber) apply(d *delta) (*fax.Job, error) {
	if load[fax.BlockedNumber](d, inBlocked, c.Number) == nil {
		return nil, fax.Errorf(fax.NotFound, "%.80q is not on the list of blocked numbers", c.Number)
	}
	d.delete(inBlocked, c.Number)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "unblock-number", Object: c.Number})
	return nil, nil
}

// dialable reports whether s consists of digits, *, # and pauses (commas), with an optional
// leading +.
func dialable(s string) bool {
	rest := strings.TrimPrefix(s, "+")
	return rest != "" && len(s) <= fax.MaxNumber && strings.Trim(rest, "0123456789*#,") == ""
}

// Calling holds everything that decides which line dials a number and which numbers are
// blocked. It is shared and must not be modified.
type Calling struct {
	Plan    []fax.PlanRule // in plan order
	Rules   []fax.DialRule // sorted by prefix
	Blocked []fax.BlockedNumber
	Nodes   []fax.Node
}

// Calling returns the current dial rules, dial plan and block list. It returns the same
// pointer until they change.
func (l *Ledger) Calling() (*Calling, error) {
	return cached(&l.cache, &l.cache.calling, l.readCalling)
}

func (l *Ledger) readCalling() (*Calling, error) {
	var c Calling
	err := l.view(func(st state) error {
		var errs [4]error
		c.Plan, errs[0] = scan[fax.PlanRule](st, inPlan, "", 0)
		c.Rules, errs[1] = scan[fax.DialRule](st, inRules, "", 0)
		c.Blocked, errs[2] = scan[fax.BlockedNumber](st, inBlocked, "", 0)
		c.Nodes, errs[3] = scan[fax.Node](st, inNodes, "", 0)
		return errors.Join(errs[:]...)
	})
	sortPlan(c.Plan)
	return &c, err
}

// DialRules returns all dial rules, sorted by prefix.
func (l *Ledger) DialRules() ([]fax.DialRule, error) {
	c, err := l.Calling()
	if err != nil {
		return nil, err
	}
	return slices.Clone(c.Rules), nil
}
