package node

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/callhistory"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/lines"
)

const (
	// methodCallLog is the RPC that returns the log of a call, or of a node's last call for a fax.
	methodCallLog rpc.Method[[]byte, []byte] = "call-dialogue"
	// methodCalls is the RPC that returns a node's recent calls.
	methodCalls rpc.Method[calls.Filter, calls.List] = "calls"
	// callsTimeout limits the wait for one node's list.
	callsTimeout = 3 * time.Second
)

func (n *Node) openCallHistory(cfg Config, channels int) (err error) {
	hooks := callhistory.Hooks{OrderOf: n.orderOf, Changed: func() { n.lines.Republish() }}
	if n.history, err = callhistory.Open(filepath.Join(cfg.Cluster.Dir, "calls"), lines.Kept(channels), hooks); err != nil {
		return fmt.Errorf("cannot open the list of calls: %w", err)
	}
	return nil
}

// recordCall implements lines.Config.Ended.
func (n *Node) recordCall(c calls.Call, log string) {
	if c.ID == "" {
		c.ID = ids.New(c.At.Time())
	}
	if err := n.history.Add(c, log); err != nil {
		n.log.Warn("cannot store the call log", "call", c.ID, "err", err)
	}
}

// serveCalls answers other nodes' requests for calls and logs, and watches each line for a series
// of failed calls.
func (n *Node) serveCalls(configured []dialling.Line) {
	methodCallLog.Handle(n.cluster, func(_ context.Context, _ string, id []byte) ([]byte, error) {
		return []byte(n.ownCallLog(string(id))), nil
	})
	methodCalls.Handle(n.cluster, func(_ context.Context, _ string, f calls.Filter) (calls.List, error) { return n.history.List(f), nil })
	for _, l := range configured {
		n.watchCalls(l)
	}
}

func (n *Node) watchCalls(l dialling.Line) {
	n.conditions.Watch(fax.AlarmLine, calls.IncomingPrefix+l.Name, func() string { return n.callFault(l, calls.In) })
	n.conditions.Watch(fax.AlarmLine, fax.OutgoingPrefix+l.Name, func() string { return n.callFault(l, calls.Out) })
}

func (n *Node) unwatchCalls(line string) {
	n.conditions.Clear(fax.AlarmLine, calls.IncomingPrefix+line)
	n.conditions.Clear(fax.AlarmLine, fax.OutgoingPrefix+line)
}

// callFault returns the text of the alarm for a line whose calls in one direction keep failing,
// or "".
func (n *Node) callFault(l dialling.Line, direction string) string {
	f, failing := n.history.Failure(l.Name, direction)
	// No call can end the series of a line that is down, drained or on standby.
	inUse := func(s fax.LineState) bool {
		return fax.OnLine(l.Name, s.Name) && s.State != lines.Down && s.Fault != fax.FaultStandby
	}
	switch {
	case !failing || !slices.ContainsFunc(n.lines.States(), inUse):
		return ""
	case f.Status == status.TrunkRefused && l.Trunk != nil:
		return fmt.Sprintf("SIP trunk %s refuses all outgoing calls, most recently with %s; "+
			"ask the carrier whether the account is suspended or out of credit, and check the password and the caller ID", l.Trunk.Info().Name, f.Outcome)
	case direction == calls.In:
		return fmt.Sprintf("%d incoming calls in a row have failed on line %s of node %s, the last with %s; faxmesh admin calls --failed lists them", f.Calls, l.Name, n.Name(), f.Outcome)
	}
	return fmt.Sprintf("%d outgoing calls in a row have failed on line %s of node %s, the last with %s; faxmesh admin calls --failed lists them", f.Calls, l.Name, n.Name(), f.Outcome)
}

// listCalls collects the calls that f selects from all members, or from the one that f names.
func (n *Node) listCalls(ctx context.Context, f calls.Filter) (calls.List, error) {
	others := n.cluster.OtherNodes()
	if only, _, _ := strings.Cut(f.Line, "/"); only != "" {
		others = slices.DeleteFunc(others, func(node string) bool { return !strings.EqualFold(only, node) })
		if len(others) == 0 && !strings.EqualFold(only, n.Name()) {
			return calls.List{}, fax.Errorf(fax.NotFound, "there is no node %q: write the line as NODE or NODE/LINE", only)
		}
	}
	byNode, missing := methodCalls.All(ctx, n.cluster.Call, others, f, callsTimeout)
	lists := []calls.List{{Missing: slices.Sorted(maps.Keys(missing))}}
	for _, node := range others {
		lists = append(lists, byNode[node])
	}
	return calls.Merge(f.Size(), append(lists, n.history.List(f))...), nil
}

func (n *Node) ownCallLog(id string) string {
	if text, ok := n.lines.Transcript(id); ok {
		return text
	}
	return n.history.Log(id)
}

// callLog returns the log of a call handled by node, or "" if it is no longer stored. id names the
// call or its fax.
func (n *Node) callLog(ctx context.Context, node, id string) (string, error) {
	if node == n.Name() {
		return n.ownCallLog(id), nil
	}
	text, err := methodCallLog.Call(ctx, n.cluster.Call, node, []byte(id))
	if err != nil {
		return "", fax.Errorf(fax.Unavailable, "cannot get the call log from node %s, which handled the call: %v", node, err)
	}
	return string(text), nil
}
