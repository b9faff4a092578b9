package node

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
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

// ownLines converts the lines of Config for the components.
func ownLines(configured []Line) (all []dialling.Line) {
	for _, l := range configured {
		all = append(all, dialling.Line(l))
	}
	return all
}

func (n *Node) diallingSettings() dialling.Settings {
	cfg := n.config()
	return dialling.Settings{
		Place:   cfg.Place,
		Site:    cfg.Cluster.Site,
		Station: cfg.Station,
		Header:  (*dialling.Header)(cfg.Header),
		Inside:  cfg.Inside,
	}
}
