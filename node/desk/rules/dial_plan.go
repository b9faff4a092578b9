package rules

import (
	"context"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Planner evaluates the dial plan against the current lines.
type Planner interface {
	// Planned returns all rules, with the dial rules last.
	Planned() ([]fax.PlanRule, error)
	// TestNumber explains how a fax to a typed number would be routed.
	TestNumber(ctx context.Context, typed string) (fax.NumberTest, error)
	// TestNumberFrom is TestNumber for a user of the node origin; see fax.Session.Origin.
	TestNumberFrom(ctx context.Context, origin, typed string) (fax.NumberTest, error)
}

var errNoPlan = fax.Errorf(fax.Unavailable, "the dial plan is not available on this node")

// DialPlan lists the rules by which lines are chosen, in their order.
func (r Rules) DialPlan(_ context.Context) ([]fax.PlanRule, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	if r.cfg.Plan == nil {
		return nil, errNoPlan
	}
	return r.cfg.Plan.Planned()
}

// OwnNumbers lists the cluster's own numbers, and when each last received a call.
func (r Rules) OwnNumbers(context.Context) ([]fax.OwnNumber, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil || r.cfg.OwnNumbers == nil {
		return nil, err
	}
	return r.cfg.OwnNumbers()
}

// TestNumber explains how a fax to a number would be routed.
func (r Rules) TestNumber(ctx context.Context, number string) (fax.NumberTest, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return fax.NumberTest{}, err
	}
	if r.cfg.Plan == nil {
		return fax.NumberTest{}, errNoPlan
	}
	return r.cfg.Plan.TestNumberFrom(ctx, r.OriginName(), number)
}

// PutPlanRule adds or changes a dial plan rule. Its numbers are stored in canonical form:
// 030 in Berlin becomes +4930.
func (r Rules) PutPlanRule(ctx context.Context, rule fax.PlanRule) error {
	check := func(fax.Account) error {
		sites, err := r.Ledger.Sites()
		if err != nil {
			return err
		}
		rule.Site, rule.Inside = sites.ID(rule.Site), sites.ID(rule.Inside)
		rule.Numbers = r.pattern(rule.Numbers, rule.Inside)
		rule.Rewrite, err = r.rewriteTarget(rule.Rewrite)
		return err
	}
	return r.AdministerIf(ctx, check, func(by string, at fax.Millis) ledger.Command {
		return ledger.PutPlanRule{Rule: rule, By: by, Node: r.Node, At: at}
	})
}

// MovePlanRule moves a rule to another position.
func (r Rules) MovePlanRule(ctx context.Context, name string, place int) error {
	return r.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.MovePlanRule{Name: name, Place: place, By: by, Node: r.Node, At: at}
	})
}

// DropPlanRule removes a rule.
func (r Rules) DropPlanRule(ctx context.Context, name string) error {
	return r.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.DropPlanRule{Name: name, By: by, Node: r.Node, At: at}
	})
}

// pattern returns the stored form of a dial plan rule's number pattern. It appends * to a
// pattern without wildcards and makes the leading digits canonical. In a rule for PBX
// extensions (pbxSite is not empty), the digits stay as typed.
func (r Rules) pattern(typed, pbxSite string) string {
	typed = fax.Digits(typed)
	if !strings.ContainsAny(typed, "?*") {
		typed += "*"
	}
	at := strings.IndexByte(typed, '?')
	if at < 0 {
		at = len(typed) - 1
	}
	if pbxSite != "" || at == 0 {
		return typed
	}
	begins := phone.Plus(r.canonicalPrefix(typed[:at]))
	if begins == "00" { // all international numbers
		begins = "+"
	}
	return begins + typed[at:]
}

// rewriteTarget returns the stored form of a dial plan rule's replacement number. It rejects a
// blocked number; patterns with * are checked only when dialled.
func (r Rules) rewriteTarget(typed string) (string, error) {
	typed = fax.Digits(typed)
	begins, rest, open := strings.Cut(typed, "*")
	if open && begins != "" {
		return r.canonicalPrefix(begins) + "*" + rest, nil
	}
	if open || typed == "" {
		return typed, nil
	}
	return r.Numbers.Read(typed)
}
