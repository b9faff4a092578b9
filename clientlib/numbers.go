package clientlib

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// DialPlan lists, in evaluation order, the rules that choose a line for an outgoing fax.
// The prefix rules (see DialRules) come last.
func (c *Client) DialPlan(ctx context.Context) ([]fax.PlanRule, error) {
	return collect(ctx, c, wire.AskDialPlan, &wire.Done{})
}

// PutPlanRule adds a dial plan rule or replaces the one with the same name. If rule.Place is
// 0, a new rule is appended and an existing rule keeps its position.
func (c *Client) PutPlanRule(ctx context.Context, rule fax.PlanRule) error {
	return do(ctx, c, wire.AskPutPlanRule, &wire.PutPlanRule{Rule: rule})
}

// MovePlanRule moves a dial plan rule to a position, counted from 1.
func (c *Client) MovePlanRule(ctx context.Context, name string, place int) error {
	return do(ctx, c, wire.AskMovePlanRule, &wire.MovePlanRule{Name: name, Place: place})
}

// DropPlanRule removes a dial plan rule.
func (c *Client) DropPlanRule(ctx context.Context, name string) error {
	return do(ctx, c, wire.AskDropPlanRule, &wire.PlanRuleByName{Name: name})
}

// TestNumber explains how a fax to a number would be routed now.
func (c *Client) TestNumber(ctx context.Context, number string) (fax.NumberTest, error) {
	t, err := ask(ctx, c, wire.AskTestNumber, &wire.TestNumber{Number: number})
	return t.Test, err
}

// OwnNumbers lists the cluster's own numbers, and when each last received a call.
func (c *Client) OwnNumbers(ctx context.Context) ([]fax.OwnNumber, error) {
	return collect(ctx, c, wire.AskOwnNumbers, &wire.Done{})
}

// DialRules lists the rules that assign number prefixes to nodes.
func (c *Client) DialRules(ctx context.Context) ([]fax.DialRule, error) {
	return collect(ctx, c, wire.AskDialRules, &wire.Done{})
}

// PutDialRule adds or replaces the rule that chooses the sending node for a number prefix.
func (c *Client) PutDialRule(ctx context.Context, rule fax.DialRule) error {
	return do(ctx, c, wire.AskPutDialRule, &wire.PutDialRule{Rule: rule})
}

// DropDialRule removes the rule that chooses the sending node for a number prefix.
func (c *Client) DropDialRule(ctx context.Context, prefix string) error {
	return do(ctx, c, wire.AskDropDialRule, &wire.DropDialRule{Prefix: prefix})
}

// Routes lists the rules that route received faxes to accounts by called number.
func (c *Client) Routes(ctx context.Context) ([]fax.Route, error) {
	return collect(ctx, c, wire.AskRoutes, &wire.Done{})
}

// PutRoute sets which accounts get the faxes received at a number. A route without accounts is
// removed.
func (c *Client) PutRoute(ctx context.Context, route fax.Route) error {
	return do(ctx, c, wire.AskPutRoute, &wire.PutRoute{Route: route})
}

// BlockedNumbers lists the numbers that must never be dialled. Emergency numbers are always
// blocked and are not listed.
func (c *Client) BlockedNumbers(ctx context.Context) ([]fax.BlockedNumber, error) {
	return collect(ctx, c, wire.AskBlockedNumbers, &wire.Done{})
}

// BlockNumber blocks a number. A trailing * blocks all numbers with that prefix.
func (c *Client) BlockNumber(ctx context.Context, number, reason string) error {
	return do(ctx, c, wire.AskBlockNumber, &wire.BlockNumber{Number: number, Why: reason})
}

// UnblockNumber removes a number from the block list.
func (c *Client) UnblockNumber(ctx context.Context, number string) error {
	return do(ctx, c, wire.AskUnblockNumber, &wire.UnblockNumber{Number: number})
}

// Doubts returns warnings about fax numbers that have not been used before and may be
// mistyped. Older nodes return Unsupported.
func (c *Client) Doubts(ctx context.Context, numbers []string) (all []fax.Doubt, err error) {
	const batchSize = 100 // a warning for each number fits into one response
	for batch := range slices.Chunk(numbers, batchSize) {
		answer, err := ask(ctx, c, wire.AskDoubts, &wire.Numbers{Numbers: batch})
		if err != nil {
			return nil, err
		}
		all = append(all, answer.Doubts...)
	}
	return all, nil
}

// Station returns the station IDs of the fax machines that have accepted faxes at a number,
// newest first. If forget is set, it clears that history.
func (c *Client) Station(ctx context.Context, number string, forget bool) ([]string, error) {
	answer, err := ask(ctx, c, wire.AskStation, &wire.Station{Number: number, Forget: forget})
	return answer.Names, err
}
