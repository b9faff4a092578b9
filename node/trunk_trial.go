package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/linekind"
)

// MethodTestTrunk is the RPC that diagnoses the trunk of a line. It takes the name of the line
// and returns []linekind.Check, both as JSON.
const MethodTestTrunk = "test-trunk"

const methodTestTrunk rpc.Method[string, []linekind.Check] = MethodTestTrunk

// trunkSettleTime is how long a test waits for a trunk to be reopened. The registration gets twice
// as long to be assigned to a node.
const trunkSettleTime = 6 * time.Second

func (t *trial) trunks(ctx context.Context) {
	chosen := slices.DeleteFunc(slices.Clone(t.cfg.Trunks), func(c TrunkConfig) bool { return t.Subject != "" && !strings.EqualFold(t.Subject, c.Name) })
	if len(chosen) == 0 {
		t.lacks(strings.TrimSpace("SIP trunk "+t.Subject), "SERVER")
	}
	results := make([][]linekind.Check, len(chosen))
	var testing sync.WaitGroup
	for i, c := range chosen {
		if !t.Passive && !t.unsaved() {
			testing.Go(func() { results[i] = t.node.trunks.diagnoseShared(ctx, c.Name) })
		} else if c.Probe != nil {
			testing.Go(func() { results[i] = c.Probe(ctx) })
		}
	}
	testing.Wait()
	for i, checks := range results {
		for _, c := range checks {
			result := fax.StepFailed
			if c.OK {
				result = fax.StepOK
			}
			t.add(result, fmt.Sprintf("%s: %s: %s", chosen[i].Name, c.Topic, c.Text), c.Settings...)
		}
	}
}

func (n *Node) handleTestTrunk(ctx context.Context, from, line string) ([]linekind.Check, error) {
	if err := n.catchUpSettings(ctx); err != nil {
		return nil, err
	}
	if from == n.Name() { // a command on this machine, not another node's diagnoseShared
		return n.trunks.diagnoseShared(ctx, line), nil
	}
	return n.trunks.diagnose(ctx, line), nil
}

// diagnose checks the trunk of a line, once it is open with the settings in force.
func (s *trunkSet) diagnose(ctx context.Context, line string) []linekind.Check {
	var state trunkState
	current := pollUntil(ctx, trunkSettleTime, func() bool {
		digest, _ := s.node.config().trunkDigest(line)
		state = s.state(line)
		return state.digest == digest && !state.retiring
	})
	d, ok := state.trunk.(linekind.Diagnoser)
	switch {
	case !current:
		return []linekind.Check{{Topic: "settings", Text: "the changed settings take effect when the calls in progress have ended; test again then"}}
	case state.err != nil:
		return []linekind.Check{{Topic: "settings", Text: state.err.Error()}}
	case !ok:
		return []linekind.Check{{Topic: "settings", Text: "the running node has no such SIP trunk"}}
	}
	return d.Diagnose(ctx)
}

// diagnoseShared is like diagnose, but has the registration checked by the node that holds it. A
// second registration would divert incoming calls.
func (s *trunkSet) diagnoseShared(ctx context.Context, line string) (checks []linekind.Check) {
	conclusive := func(c linekind.Check) bool { return !c.OK || c.Topic == "registration" }
	var unreachable error
	for end := time.Now().Add(2 * trunkSettleTime); ; {
		checks = s.diagnose(ctx, line)
		trunk := s.state(line).trunk
		if slices.ContainsFunc(checks, conclusive) || trunk != nil && !trunk.Info().Registers {
			return checks
		}
		if holder := s.holder(line); holder.Node != "" && holder.Node != s.node.Name() {
			theirs, err := methodTestTrunk.Call(ctx, s.node.cluster.Call, holder.Node, holder.Line)
			unreachable = rpc.Explain(holder.Node, err)
			if i := slices.IndexFunc(theirs, conclusive); i >= 0 {
				theirs[i].Text = fmt.Sprintf("at node %s: %s", holder.Node, theirs[i].Text)
				return append(checks, theirs[i])
			}
		}
		if time.Now().After(end) || pause.For(ctx, time.Second) != nil {
			break
		}
	}
	cause := cmp.Or(unreachable, errors.New("no node holds the registration; check that the line is not drained and that the cluster has a quorum"))
	return append(checks, linekind.Check{Topic: "registration", Text: cause.Error()})
}

// holder returns the line that registers the trunk of a local line, or the zero value.
func (s *trunkSet) holder(line string) ledger.TrunkLine {
	all, _ := s.node.cluster.Ledger().Trunks() // the supervisor logs the error
	for _, t := range all {
		for _, l := range t.Lines {
			if l.Node == t.Holder && t.Has(s.node.Name(), line) {
				return l
			}
		}
	}
	return ledger.TrunkLine{}
}
