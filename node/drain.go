package node

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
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

// DrainLimit returns the current value of Config.DrainLimit.
func (n *Node) DrainLimit() time.Duration { return n.reloaded.Load().DrainLimit }

// Drain prepares for Close: the node starts and answers no more calls, gives up its part in the
// quorum, and reports that it is not ready. Drain returns when the calls in progress have ended, DrainLimit has passed, the
// node has failed or ctx is done. Clients are served until Close.
func (n *Node) Drain(ctx context.Context) {
	n.stopping.Store(true)
	n.cluster.AnnounceStop() // first, because the machine may be switched off before the calls end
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

func (n *Node) serveDrain() {
	for _, method := range []rpc.Method[DrainOrder, []fax.LineState]{MethodDrain, MethodResume, MethodDrained} {
		rpc.HandleOwn(n.cluster, method, func(_ context.Context, order DrainOrder) (_ []fax.LineState, err error) {
			if method != MethodDrained {
				err = n.control.SetDrained(n.Name(), method == MethodDrain, order.Limit, order.Lines)
			}
			return n.control.Drained(), err
		})
	}
}
