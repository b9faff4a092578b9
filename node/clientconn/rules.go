package clientconn

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Rules manages dial rules, routes, cluster settings, the activity record and reports.
type Rules interface {
	DialRules(ctx context.Context) ([]fax.DialRule, error)
	PutDialRule(ctx context.Context, rule fax.DialRule) error
	DropDialRule(ctx context.Context, prefix string) error
	// DialPlan lists the rules that select lines. TestNumber explains how they apply to a
	// number.
	DialPlan(ctx context.Context) ([]fax.PlanRule, error)
	PutPlanRule(ctx context.Context, rule fax.PlanRule) error
	MovePlanRule(ctx context.Context, name string, place int) error
	DropPlanRule(ctx context.Context, name string) error
	TestNumber(ctx context.Context, number string) (fax.NumberTest, error)
	// BlockedNumbers lists the numbers that are never dialled. Numbers are passed as typed.
	BlockedNumbers(ctx context.Context) ([]fax.BlockedNumber, error)
	BlockNumber(ctx context.Context, number, why string) error
	UnblockNumber(ctx context.Context, number string) error
	// Dialogue returns the call log of a fax's last call and the node that handled the
	// call.
	Dialogue(ctx context.Context, id string) (node, text string, err error)
	// Station returns the station IDs that have answered at a number. forget clears them.
	Station(ctx context.Context, number string, forget bool) ([]string, error)
	// ClusterSettings lists the cluster-wide settings.
	ClusterSettings(ctx context.Context) ([]fax.ClusterSetting, error)
	SetClusterSetting(ctx context.Context, name, value string) error
	ResetClusterSetting(ctx context.Context, name string) error
	PolicyRules(ctx context.Context) ([]fax.PolicyRule, error)
	PutPolicy(ctx context.Context, rules []fax.PolicyRule) error
	Routes(ctx context.Context) ([]fax.Route, error)
	PutRoute(ctx context.Context, route fax.Route) error
	// Activity searches the activity record. more is the cursor for the next call, or 0 at
	// the end.
	Activity(ctx context.Context, f fax.ActivityFilter) (entries []fax.Activity, more uint64, err error)
	ActivityHead(ctx context.Context, after uint64) (fax.ActivityHead, error)
	// Report returns fax statistics and a cursor for further rows.
	Report(ctx context.Context, f fax.ReportFilter) (fax.Report, error)
}

// ruleCommands are the commands for rules, settings and the activity record.
var ruleCommands = []entry{
	listAll(wire.AskDialRules, fullVisit.DialRules),
	action(wire.AskPutDialRule, func(ctx context.Context, v fullVisit, q *wire.PutDialRule) error { return v.PutDialRule(ctx, q.Rule) }),
	action(wire.AskDropDialRule, func(ctx context.Context, v fullVisit, q *wire.DropDialRule) error {
		return v.DropDialRule(ctx, q.Prefix)
	}),
	listAll(wire.AskDialPlan, fullVisit.DialPlan),
	action(wire.AskPutPlanRule, func(ctx context.Context, v fullVisit, q *wire.PutPlanRule) error { return v.PutPlanRule(ctx, q.Rule) }),
	action(wire.AskMovePlanRule, func(ctx context.Context, v fullVisit, q *wire.MovePlanRule) error {
		return v.MovePlanRule(ctx, q.Name, q.Place)
	}),
	action(wire.AskDropPlanRule, func(ctx context.Context, v fullVisit, q *wire.PlanRuleByName) error {
		return v.DropPlanRule(ctx, q.Name)
	}),
	unary(wire.AskTestSettings, func(ctx context.Context, v fullVisit, q *wire.TestSettings) (a wire.SettingsTested, err error) {
		a.Result, err = v.TestSettings(ctx, q.Test)
		return a, err
	}),
	unary(wire.AskTestNumber, func(ctx context.Context, v fullVisit, q *wire.TestNumber) (a wire.NumberTest, err error) {
		a.Test, err = v.TestNumber(ctx, q.Number)
		return a, err
	}),
	listAll(wire.AskOwnNumbers, fullVisit.OwnNumbers),
	listAll(wire.AskBlockedNumbers, fullVisit.BlockedNumbers),
	action(wire.AskBlockNumber, func(ctx context.Context, v fullVisit, q *wire.BlockNumber) error {
		return v.BlockNumber(ctx, q.Number, q.Why)
	}),
	action(wire.AskUnblockNumber, func(ctx context.Context, v fullVisit, q *wire.UnblockNumber) error {
		return v.UnblockNumber(ctx, q.Number)
	}),
	unary(wire.AskDialogue, func(ctx context.Context, v fullVisit, q *wire.ByID) (a wire.Dialogue, err error) {
		a.Node, a.Text, err = v.Dialogue(ctx, q.ID)
		return a, err
	}),
	unary(wire.AskStation, func(ctx context.Context, v fullVisit, q *wire.Station) (a wire.StationNames, err error) {
		a.Names, err = v.Station(ctx, q.Number, q.Forget)
		return a, err
	}),
	listAll(wire.AskClusterSettings, fullVisit.ClusterSettings),
	action(wire.AskPutClusterSetting, func(ctx context.Context, v fullVisit, q *wire.PutClusterSetting) error {
		if q.Default {
			return v.ResetClusterSetting(ctx, q.Name)
		}
		return v.SetClusterSetting(ctx, q.Name, q.Value)
	}),
	listAll(wire.AskPolicy, fullVisit.PolicyRules),
	action(wire.AskPutPolicy, func(ctx context.Context, v fullVisit, q *wire.Policy) error { return v.PutPolicy(ctx, q.Rules) }),
	listAll(wire.AskRoutes, fullVisit.Routes),
	action(wire.AskPutRoute, func(ctx context.Context, v fullVisit, q *wire.PutRoute) error { return v.PutRoute(ctx, q.Route) }),
	paged(wire.AskActivity, func(ctx context.Context, v fullVisit, q *wire.ActivityQuery) ([]fax.Activity, func(*wire.ActivityList), error) {
		entries, more, err := findActivity(ctx, v, q.ActivityFilter)
		return entries, func(a *wire.ActivityList) { a.More = more }, err
	}),
	unary(wire.AskActivityHead, func(ctx context.Context, v fullVisit, q *wire.ActivityAfter) (a wire.ActivityHead, err error) {
		if q.Before == 0 {
			a.ActivityHead, err = v.ActivityHead(ctx, q.After)
		} else {
			a.ActivityHead, err = v.ActivityHeadBetween(ctx, q.After, q.Before)
		}
		return a, err
	}),
	paged(wire.AskReport, func(ctx context.Context, v fullVisit, q *wire.ReportQuery) ([]fax.ReportRow, func(*wire.Report), error) {
		r, err := v.Report(ctx, q.ReportFilter)
		return r.Rows, func(a *wire.Report) { a.Total, a.Next = r.Total, r.Next }, err
	}),
}

// findActivity searches the activity record. An export by a first-release client fails at a
// redacted entry, because that client would report the record as damaged. Such an export is
// recognized by its filter, which has only a range, and by its session, which has no client key.
func findActivity(ctx context.Context, v Visit, f fax.ActivityFilter) ([]fax.Activity, uint64, error) {
	oldExport := f.Before != 0 && f == fax.ActivityFilter{After: f.After, Before: f.Before, Limit: f.Limit} && len(v.Session().Holder) == 0
	f.Vouched = f.Vouched || oldExport
	entries, more, err := v.Activity(ctx, f)
	if oldExport && slices.ContainsFunc(entries, func(a fax.Activity) bool { return a.Vouched != "" }) {
		return nil, 0, fax.Errorf(fax.Unsupported, "this client is too old to export an activity record from which comment texts are withheld: upgrade the client")
	}
	return entries, more, err
}
