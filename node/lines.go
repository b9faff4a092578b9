package node

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/lines"
)

// MethodTake is the cluster.Control RPC that makes a line take over a call answered on a
// telephone that shares the line. The request is a TakeOrder.
const MethodTake = "take-call"

// TakeOrder is the RPC request that makes a line take over a call answered on a telephone;
// see MethodTake.
type TakeOrder struct {
	Line string `json:"line"`
}

func (n *Node) handleTake(ctx context.Context, order TakeOrder) (TakeOrder, error) {
	return order, n.lines.Take(ctx, order.Line)
}

// alarm adds a line's failure or recovery to the activity record.
func (p *parts) alarm(_ context.Context, a lines.Alarm) error {
	what := "line-up"
	if a.Down {
		what = "line-down"
	}
	return p.cluster.Keep(ledger.Note{Activity: fax.Activity{At: a.At, Who: p.cluster.Name(), Node: p.cluster.Name(),
		What: what, Object: a.Line, Detail: a.Cause}})
}
