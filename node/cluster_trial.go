package node

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/node/desk/rules"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/trunks"
)

// Tests at the called node. Release 0.5 has only the first, and would ignore the second one's fields.
const (
	methodTestSettings rpc.Method[fax.SettingsTest, fax.SettingsTestResult] = "test-settings"
	methodTrySettings  rpc.Method[trialRequest, fax.SettingsTestResult]     = "try-settings"
)

// Timing of selfTest.
const (
	selfTestDelay = 5 * time.Second
	selfTestRetry = 30 * time.Minute
)

// MethodTestSettings is the RPC that runs a fax.SettingsTest at one node.
const MethodTestSettings = string(methodTestSettings)

var _ rules.ClusterTester = (*parts)(nil)

func (n *Node) openSettingsTests(p *parts) {
	trunks.MethodTest.Handle(n.cluster, n.trunks.ServeTest)
	methodTestSettings.Handle(n.cluster, func(ctx context.Context, _ string, t fax.SettingsTest) (fax.SettingsTestResult, error) {
		return n.runTrial(ctx, p, trialRequest{SettingsTest: t}), nil
	})
	methodTrySettings.Handle(n.cluster, func(ctx context.Context, _ string, q trialRequest) (fax.SettingsTestResult, error) {
		return n.runTrial(ctx, p, q), nil
	})
	// Trunks, backups and the object store are monitored by their own components.
	for _, topic := range []string{fax.TestMail, fax.TestDirectory, fax.TestOIDC} {
		section := strings.ToUpper(topic)
		n.follow(func(ctx context.Context, cfg *Config, tasks *sync.WaitGroup) {
			if cfg.Follow != nil {
				tasks.Go(func() { n.selfTest(ctx, p, topic) })
			}
		}, section)
	}
}

// TestSettings implements rules.SettingsTester.
func (p *parts) TestSettings(ctx context.Context, t fax.SettingsTest) (r fax.SettingsTestResult, err error) {
	r, err = methodTestSettings.Call(ctx, p.cluster.Call, t.Node, t)
	return r, rpc.Explain(t.Node, err)
}

// TestSettingsAt implements rules.ClusterTester. The first node concerned makes the full test. The
// others follow passively, and only if it passes, so that a wrong password is tried once.
func (p *parts) TestSettingsAt(ctx context.Context, nodes []string, t fax.SettingsTest, values []ledger.SettingValue, othersFail string) (r fax.SettingsTestResult) {
	q, steps := trialRequest{SettingsTest: t, Values: values}, testSteps{}
	untested := func(node string, err error) {
		steps.add(fax.TestStep{Result: fax.StepWarning, Text: rpc.Explain(node, err).Error()})
	}
	call := func(ctx context.Context, node, method string, body []byte) ([]byte, error) {
		if node != p.cluster.Name() && !slices.Contains(p.cluster.Presence().Alive(), node) {
			return nil, peer.ErrUnsent // saves the timeout
		}
		return p.cluster.Call(ctx, node, method, body)
	}
	for ; r.Node == "" && len(nodes) > 0; nodes = nodes[1:] {
		got, err := methodTrySettings.Call(ctx, call, nodes[0], q)
		if rpc.Older(err) && !q.unsaved() {
			got, err = methodTestSettings.Call(ctx, call, nodes[0], t)
		}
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
		results, missing := methodTrySettings.All(ctx, call, nodes, q, peer.CallTime)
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

// selfTest tries settings that are new to this node, as after a join, and keeps an alarm raised until
// they work. Otherwise the other nodes would hide the fault, by doing the work, until they are lost.
func (n *Node) selfTest(ctx context.Context, p *parts, topic string) {
	defer n.conditions.TestPassed(topic)
	if pause.For(ctx, selfTestDelay) != nil || len(n.cluster.OtherNodes()) == 0 || n.config().Off[strings.ToUpper(topic)] != nil { // see watchOff
		return
	}
	raised := func(c alarm.Condition) bool { return c.Subject == alarm.TestSubject(topic) }
	for wait := 30 * time.Second; ; wait = min(4*wait, selfTestRetry) {
		t := &trial{trialRequest: trialRequest{SettingsTest: fax.SettingsTest{Topic: topic}, Passive: true}, node: n, parts: p}
		t.run(ctx)
		failure := t.steps.failure()
		if failure == "" || ctx.Err() != nil {
			return
		}
		n.conditions.TestFailed(n.Name(), topic, failure)
		if t.loginRefused { // retries by every node could lock the account
			<-ctx.Done()
			return
		}
		if pause.For(ctx, wait) != nil || !slices.ContainsFunc(n.conditions.Current(), raised) {
			return
		}
	}
}
