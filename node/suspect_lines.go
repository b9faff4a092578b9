package node

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/lines"
	"github.com/faxmesh/faxmesh/node/queue"
)

// lineWatch passes the call history's verdict on each line to the cluster and the dispatcher.
type lineWatch struct {
	node  *Node
	parts *parts
}

// standing implements dispatch.Config.Standing.
func (w lineWatch) standing(channel string) queue.Standing {
	switch f, suspect := w.node.history.Failure(w.parts.dialling.LineOf(channel), calls.Out); {
	case suspect:
		return queue.Suspect
	case f.Repeated:
		return queue.Doubtful
	}
	return queue.Sound
}

// publish implements lines.Config.Publish.
func (w lineWatch) publish(l fax.LineState) {
	if l.Fault == "" && l.State != lines.Down && w.standing(l.Name) == queue.Suspect {
		l.Fault = queue.FaultSuspect
	}
	w.parts.publish(l)
}

// dial implements dispatch.Config.Dial.
func (w lineWatch) dial(ctx context.Context, channel, job string, out modem.Outgoing) modem.Report {
	history, line, stage := w.node.history, w.parts.dialling.LineOf(channel), out.Stage
	defer history.SetCarrying(line, channel, false)
	out.Stage = func(s modem.Stage) {
		if stage(s); s.Name == "page" {
			history.SetCarrying(line, channel, true)
		}
	}
	return w.node.lines.Dial(ctx, channel, job, out)
}

// acquitInterval is the time between two checks of acquitTrunks.
const acquitInterval = 10 * time.Second

// acquitTrunks ends the suspicion of a shared trunk that has refused this node's calls, once it
// connects another node's. Calls that connect and then fail may do so at one site only.
func (n *Node) acquitTrunks(ctx context.Context) {
	for pause.For(ctx, acquitInterval) == nil {
		all, _ := n.cluster.Ledger().Trunks() // sharedTrunks logs the error
		for _, t := range all {
			i := slices.IndexFunc(t.Lines, func(l ledger.TrunkLine) bool { return l.Node == n.Name() })
			if i < 0 || len(t.Lines) == 1 {
				continue
			}
			if f, suspect := n.history.Failure(t.Lines[i].Line, calls.Out); !suspect || f.Status.OfLine() == status.LineSuspect {
				continue
			}
			recent, _ := n.listCalls(ctx, calls.Filter{Direction: calls.Out, Limit: 20}) // fails only for an unknown line
			if good := slices.IndexFunc(recent.Calls, func(c calls.Call) bool { return c.Pages > 0 && t.Has(c.Node, c.Line) }); good >= 0 {
				n.history.Acquit(t.Lines[i].Line, recent.Calls[good])
			}
		}
	}
}

// orderOf returns the ID of the broadcast to which a fax belongs, or "".
func (n *Node) orderOf(faxID string) string {
	if j, err := n.cluster.Ledger().Job(faxID); err == nil && j.Order != nil {
		return j.Order.Order
	}
	return ""
}
