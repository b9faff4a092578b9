package trunks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/linekind"
)

// MethodTest is the RPC that diagnoses the trunk of a line.
const MethodTest rpc.Method[string, []linekind.Check] = "test-trunk"

// settleTime is how long a test waits for a trunk to be reopened. The registration gets twice
// as long to be assigned to a node.
const settleTime = 6 * time.Second

// ServeTest serves MethodTest.
func (s *Set) ServeTest(ctx context.Context, from, line string) ([]linekind.Check, error) {
	if err := s.CatchUp(ctx); err != nil {
		return nil, err
	}
	if from == s.Cluster.Name() { // a command on this machine, not another node's Diagnose
		return s.Diagnose(ctx, line), nil
	}
	return s.diagnoseHere(ctx, line), nil
}

// diagnoseHere checks the trunk of a line, once it is open with the settings in force.
func (s *Set) diagnoseHere(ctx context.Context, line string) []linekind.Check {
	state, err := s.awaitSettings(ctx, line)
	d, ok := state.trunk.(linekind.Diagnoser)
	switch {
	case err != nil:
		return []linekind.Check{{Topic: "settings", Text: err.Error()}}
	case !ok:
		return []linekind.Check{{Topic: "settings", Text: "the running node has no such SIP trunk"}}
	}
	return d.Diagnose(ctx)
}

// Diagnose checks the trunk of a line, and has the registration checked by the node that holds it. A
// second registration would divert incoming calls.
func (s *Set) Diagnose(ctx context.Context, line string) (checks []linekind.Check) {
	defer func() { checks = append(checks, s.checkRefused(line)...) }()
	conclusive := func(c linekind.Check) bool { return !c.OK || c.Topic == "registration" }
	var unreachable error
	for end := time.Now().Add(2 * settleTime); ; {
		checks = s.diagnoseHere(ctx, line)
		trunk := s.state(line).trunk
		if slices.ContainsFunc(checks, conclusive) || trunk != nil && !trunk.Info().Registers {
			return checks
		}
		if holder := s.holder(line); holder.Node != "" && holder.Node != s.Cluster.Name() {
			theirs, err := MethodTest.Call(ctx, s.Cluster.Call, holder.Node, holder.Line)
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
	cause := cmp.Or(unreachable,
		errors.New("no node holds the registration; check that the line is not drained and that the cluster has a quorum"))
	return append(checks, linekind.Check{Topic: "registration", Text: cause.Error()})
}

// holder returns the line that registers the trunk of a local line, or the zero value.
func (s *Set) holder(line string) ledger.TrunkLine {
	all, _ := s.Cluster.Ledger().Trunks() // the supervisor logs the error
	for _, t := range all {
		for _, l := range t.Lines {
			if l.Node == t.Holder && t.Has(s.Cluster.Name(), line) {
				return l
			}
		}
	}
	return ledger.TrunkLine{}
}
