package node

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem/status"
)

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
			if f, suspect := n.control.History.Failure(t.Lines[i].Line, calls.Out); !suspect || f.Status.OfLine() == status.LineSuspect {
				continue
			}
			recent, _ := n.control.Calls(ctx, calls.Filter{Direction: calls.Out, Limit: 20}) // fails only for an unknown line
			if good := slices.IndexFunc(recent.Calls, func(c calls.Call) bool { return c.Pages > 0 && t.Has(c.Node, c.Line) }); good >= 0 {
				n.control.History.Acquit(t.Lines[i].Line, recent.Calls[good])
			}
		}
	}
}
