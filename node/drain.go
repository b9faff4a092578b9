package node

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// Control RPCs for draining. Each returns the states of the node's drained lines, including
// those that are still in a call, as []fax.LineState.
const (
	MethodDrain   = "drain"   // the request is a DrainOrder
	MethodResume  = "resume"  // the request is a DrainOrder without Limit
	MethodDrained = "drained" // changes nothing
)

// DrainOrder is the request of MethodDrain and MethodResume.
type DrainOrder struct {
	Lines []string `json:"lines,omitempty"` // empty means all lines
	// Limit is how long calls in progress may continue. Nil means Config.DrainLimit.
	Limit *time.Duration `json:"limit,omitempty"`
}

// methodDrainFor is the RPC with which a node passes on an administrator's request.
const methodDrainFor rpc.Method[drainRequest, rpc.None] = "drain-for"

type drainRequest struct {
	Account string    `json:"account"`
	Drain   fax.Drain `json:"drain"`
}

// Drain implements rules.Drainer.
func (p *parts) Drain(ctx context.Context, account string, d fax.Drain) error {
	_, err := methodDrainFor.Call(ctx, p.cluster.Call, d.Node, drainRequest{account, d})
	return rpc.Explain(d.Node, err)
}

func (n *Node) handleDrainFor(_ context.Context, _ string, r drainRequest) (rpc.None, error) {
	order := DrainOrder{Lines: r.Drain.Lines}
	if r.Drain.Seconds > 0 {
		order.Limit = new(time.Duration(r.Drain.Seconds) * time.Second)
	}
	return rpc.None{}, n.setDrained(r.Account, !r.Drain.Resume, order)
}

func (n *Node) openDrain() {
	methodDrainFor.Handle(n.cluster, n.handleDrainFor)
	for _, method := range []rpc.Method[DrainOrder, []fax.LineState]{MethodDrain, MethodResume, MethodDrained} {
		rpc.HandleOwn(n.cluster, method, func(_ context.Context, order DrainOrder) ([]fax.LineState, error) {
			if method != MethodDrained {
				if err := n.setDrained(n.Name(), method == MethodDrain, order); err != nil {
					return nil, err
				}
			}
			drained := slices.DeleteFunc(n.lines.States(), func(l fax.LineState) bool { return !n.lines.Drained(l.Name) })
			slices.SortFunc(drained, func(a, b fax.LineState) int { return cmp.Compare(a.Name, b.Name) })
			return drained, nil
		})
	}
}

// setDrained takes telephone lines out of service or, if drain is false, returns them to it. It
// adds the action to the activity record, with the given user name.
func (n *Node) setDrained(who string, drain bool, order DrainOrder) (err error) {
	what := "line-resume"
	if drain {
		limit := n.DrainLimit()
		if order.Limit != nil {
			limit = *order.Limit
		}
		what, err = "line-drain", n.lines.Drain(limit, order.Lines...)
	} else {
		err = n.lines.Resume(order.Lines...)
	}
	if err != nil {
		return err
	}
	names := cmp.Or(strings.Join(order.Lines, ", "), "all lines")
	n.log.Info(what, "lines", names, "by", who)
	if err := n.cluster.Keep(ledger.Note{Activity: fax.Activity{At: fax.At(time.Now()), Who: who, Node: n.Name(), What: what, Detail: names}}); err != nil {
		n.log.Warn("cannot add "+what+" to the activity record", "err", err)
	}
	return nil
}

// DrainLimit returns the current value of Config.DrainLimit.
func (n *Node) DrainLimit() time.Duration { return n.reloaded.Load().DrainLimit }

// Drain prepares for Close: the node starts and answers no more calls, and reports that it is
// not ready. Drain returns when the calls in progress have ended, DrainLimit has passed, the
// node has failed or ctx is done. Clients are served until Close.
func (n *Node) Drain(ctx context.Context) {
	n.stopping.Store(true)
	ctx, cancel := context.WithTimeout(ctx, n.DrainLimit())
	defer cancel()
	go func() {
		select {
		case <-n.Failed():
			cancel()
		case <-ctx.Done():
		}
	}()
	if slices.ContainsFunc(n.lines.States(), func(l fax.LineState) bool { return l.InCall() }) {
		n.log.Info("waiting for the calls in progress to end", "limit", n.DrainLimit())
	}
	if calls := n.lines.Quiesce(ctx); calls > 0 {
		n.log.Warn("hanging up calls that are still in progress; outgoing faxes resume at their first unconfirmed page", "calls", calls)
	}
}
