package selfcheck

import (
	"context"
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// Tests at the called node.
const (
	MethodTest rpc.Method[fax.SettingsTest, fax.SettingsTestResult] = "test-settings"
	methodTry  rpc.Method[trialRequest, fax.SettingsTestResult]     = "try-settings"
)

// Client has tests run at any nodes.
type Client struct{ Cluster *cluster.Cluster }

// TestSettings implements rules.SettingsTester.
func (c Client) TestSettings(ctx context.Context, t fax.SettingsTest) (r fax.SettingsTestResult, err error) {
	r, err = MethodTest.Call(ctx, c.Cluster.Call, t.Node, t)
	return r, rpc.Explain(t.Node, err)
}

// TestSettingsAt implements rules.ClusterTester. The first node concerned makes the full test. The
// others follow passively, and only if it passes, so that a wrong password is tried once.
func (c Client) TestSettingsAt(
	ctx context.Context, nodes []string, t fax.SettingsTest, values []ledger.SettingValue, othersFail string,
) (r fax.SettingsTestResult) {
	q, steps := trialRequest{SettingsTest: t, Values: values}, testSteps{}
	untested := func(node string, err error) {
		steps.add(fax.TestStep{Result: fax.StepWarning, Text: rpc.Explain(node, err).Error()})
	}
	call := func(ctx context.Context, node, method string, body []byte) ([]byte, error) {
		if node != c.Cluster.Name() && !slices.Contains(c.Cluster.Presence().Alive(), node) {
			return nil, peer.ErrUnsent // saves the timeout
		}
		return c.Cluster.Call(ctx, node, method, body)
	}
	for ; r.Node == "" && len(nodes) > 0; nodes = nodes[1:] {
		got, err := methodTry.Call(ctx, call, nodes[0], q)
		if err != nil {
			untested(nodes[0], err)
		}
		for _, step := range got.Steps {
			r.Node = got.Node
			steps.add(step)
		}
	}
	if r.Node == "" && len(steps) > 0 {
		steps.add(fax.TestStep{Result: fax.StepFailed, Text: "no server could make the test"})
	}
	if steps.failure() == "" {
		q.Passive, q.Password = true, ""
		results, missing := methodTry.All(ctx, rpc.Transport(call), nodes, q, peer.CallTime)
		for _, node := range nodes {
			if err := missing[node]; err != nil {
				untested(node, err)
			}
			steps.summarize(results[node], othersFail)
		}
		if steps.failure() != "" {
			r.Node = "" // it has passed, and the failed steps name their nodes
		}
	}
	r.Steps = steps
	return r
}

// summarize adds another node's failed steps with the given result, or else that its test has passed.
func (s *testSteps) summarize(r fax.SettingsTestResult, result string) {
	for _, step := range r.Steps {
		if step.Result == fax.StepFailed {
			step.Result, step.Text = result, fmt.Sprintf("at node %s: %s", r.Node, step.Text)
			s.add(step)
		}
	}
	if r.OK() && len(r.Steps) > 0 {
		s.add(fax.TestStep{Result: fax.StepOK, Text: fmt.Sprintf("the test also passed at node %s", r.Node)})
	}
}
