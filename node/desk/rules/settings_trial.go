package rules

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// A SettingsTester runs a test at the node that the test names.
type SettingsTester interface {
	TestSettings(ctx context.Context, t fax.SettingsTest) (fax.SettingsTestResult, error)
}

// A ClusterTester is a SettingsTester that can test unsaved values, and at several nodes.
type ClusterTester interface {
	// TestSettingsAt tests the settings in force with values on top, at those of the nodes that they
	// concern. If there is none, the result has no steps. Failures at all but the first node get the
	// result othersFail, such as fax.StepWarning.
	TestSettingsAt(ctx context.Context, nodes []string, t fax.SettingsTest, values []ledger.SettingValue, othersFail string) fax.SettingsTestResult
}

var errNoTester = fax.Errorf(fax.Unsupported, "this server cannot test settings")

// TestSettings makes a node try its settings for one topic against the real server or disk. A
// failed test is not an error. If t names no node, the failures of all others are added as warnings.
func (r Rules) TestSettings(ctx context.Context, t fax.SettingsTest) (none fax.SettingsTestResult, err error) {
	everywhere := t.Node == ""
	if _, err := r.beginTest(ctx, &t); err != nil {
		return none, err
	}
	tester, ok := r.cfg.Tester.(ClusterTester)
	if !ok || !everywhere {
		return r.cfg.Tester.TestSettings(ctx, t)
	}
	nodes, err := r.nodesIn(fax.SettingScope{})
	if err != nil {
		return none, err
	}
	return tester.TestSettingsAt(ctx, nodes, t, nil, fax.StepWarning), nil
}

// TestAndChangeSettings tests edits at every node of the scope that they affect, and makes them only
// if no test fails. Without edits, it tests the settings in force. ChangeSettings saves regardless.
func (r Rules) TestAndChangeSettings(ctx context.Context, t fax.SettingsTest, scope fax.SettingScope, edits []fax.SettingEdit) (result fax.SettingsTestResult, change fax.SettingsChange, err error) {
	t.Node = scope.Node
	a, err := r.beginTest(ctx, &t)
	if err != nil {
		return result, change, err
	}
	tester, ok := r.cfg.Tester.(ClusterTester)
	nodes, err := r.nodesIn(scope)
	if err != nil || !ok {
		return result, change, cmp.Or[error](err, errNoTester)
	}
	if console := (Console{r, a}); len(edits) > 0 { // a mere test works without a quorum
		planned, err := console.prepare(ctx, func() (ledger.SettingsRevision, error) { return r.cfg.Settings.Plan(ctx, r.Ledger, edits) })
		if err != nil {
			return result, change, err
		}
		if values := planned.Change.Values; len(values) > 0 {
			if result = tester.TestSettingsAt(ctx, nodes, t, values, fax.StepFailed); !result.OK() {
				return result, change, nil
			}
		}
		if change, err = console.Change(ctx, edits); err != nil {
			return result, change, err
		}
	}
	switch {
	case len(nodes) == 0:
		result.Steps = []fax.TestStep{{Result: fax.StepFailed, Text: "no server could make the test"}}
	case len(result.Steps) == 0, t.Topic == fax.TestLocation, t.Topic == fax.TestBackup: // a number is routed, and a backup written, only with saved settings
		result = tester.TestSettingsAt(ctx, nodes, t, nil, fax.StepFailed)
	}
	return result, change, nil
}

// nodesIn returns the names of the nodes in a scope, with this node first.
func (r Rules) nodesIn(scope fax.SettingScope) (names []string, err error) {
	nodes, err := r.Ledger.Nodes()
	for _, n := range nodes {
		switch {
		case scope.Site != "" && r.Ledger.SiteName(scope.Site) != r.Ledger.SiteName(n.Site), scope.Node != "" && fax.Fold(scope.Node) != fax.Fold(n.Name):
		case n.Name == r.Node:
			names = slices.Insert(names, 0, n.Name)
		default:
			names = append(names, n.Name)
		}
	}
	return names, err
}

// beginTest checks the caller's right, validates and completes t, and adds it to the activity record.
func (r Rules) beginTest(ctx context.Context, t *fax.SettingsTest) (fax.Account, error) {
	a, err := r.Administrator(ctx)
	if err != nil {
		return a, err
	}
	if !slices.Contains(fax.TestTopics(), t.Topic) {
		return a, fax.Errorf(fax.Invalid, "there is no test %.40q; choose one of: %s", t.Topic, strings.Join(fax.TestTopics(), ", "))
	}
	if t.Subject = strings.TrimSpace(t.Subject); len(t.Subject) > fax.MaxMailAddress {
		return a, fax.Errorf(fax.Invalid, "the subject of the test is longer than %d bytes", fax.MaxMailAddress)
	}
	node, err := r.Ledger.Node(cmp.Or(t.Node, r.Node))
	if err != nil {
		return a, err
	}
	if r.cfg.Tester == nil {
		return a, errNoTester
	}
	t.Node = node.Name
	if t.Topic == fax.TestMail && t.Subject == "" {
		own, err := r.Ledger.MailAccount(a.Name)
		if err != nil {
			return a, err
		}
		t.Subject = own.Address
	}
	if t.Topic != fax.TestLocation { // which has no effect, and whose subject may contain a PIN
		r.Note(fax.Activity{At: fax.At(time.Now()), Who: a.By(), Node: r.Node, What: "test-settings", Object: t.Node, Detail: strings.TrimSpace(t.Topic + " " + t.Subject)})
	}
	return a, nil
}
