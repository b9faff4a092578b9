package delivery

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

const (
	// methodOffer asks whether a node would try a target at which the caller has failed.
	methodOffer rpc.Method[fax.Target, bool] = "offer-delivery"

	offerTimeout = 3 * time.Second
	declineFor   = time.Minute // see noteFailure
)

// Network connects a Runner to those of the other nodes.
type Network interface {
	rpc.Server
	Call(ctx context.Context, node, method string, body []byte) ([]byte, error)
	// Others returns the other nodes that are up, of this site or of all. Without a quorum there are none.
	Others(sameSite bool) []string
	// Events returns the pending deliveries to destinations, including all that are committed.
	Events(context.Context) ([]ledger.Delivery, error)
}

func (r *Runner) serve() {
	methodOffer.Handle(r.cfg.Network, func(_ context.Context, _ string, t fax.Target) (bool, error) {
		return r.kinds[t.Kind].serves(t) && !r.failedLately(t), nil
	})
	methodForward.Handle(r.cfg.Network, r.handleForward)
}

// noteFailure makes this node decline t for declineFor, plus the time in which every other node could
// fail as slowly. A delivery that no node can make therefore goes round once, and then waits for its retry.
func (r *Runner) noteFailure(t fax.Target, took time.Duration) {
	var round time.Duration
	if r.cfg.Network != nil {
		round = took * time.Duration(len(r.cfg.Network.Others(r.kinds[t.Kind].Local)))
	}
	r.failures.Store(t.String(), time.Now().Add(declineFor+round))
}

func (r *Runner) failedLately(t fax.Target) bool {
	until, ok := r.failures.Load(t.String())
	return ok && time.Now().Before(until.(time.Time))
}

// volunteers returns the nodes that would try t. The list starts after this node's name and wraps
// around, so that a delivery that is passed on repeatedly reaches every node.
func (r *Runner) volunteers(ctx context.Context, t fax.Target) []string {
	if r.cfg.Network == nil || t.Node != "" {
		return nil
	}
	nodes := r.cfg.Network.Others(r.kinds[t.Kind].Local)
	willing, _ := methodOffer.All(ctx, r.cfg.Network, nodes, t, offerTimeout) // a silent node is no volunteer
	nodes = slices.DeleteFunc(nodes, func(node string) bool { return !willing[node] })
	slices.Sort(nodes)
	i, _ := slices.BinarySearch(nodes, r.cfg.Node)
	return slices.Concat(nodes[i:], nodes[:i])
}

// planMove returns the command that passes a failed delivery to another node, with those that wait
// behind it. The command has no IDs if they all stay.
func (r *Runner) planMove(ctx context.Context, c choice, fault error, took time.Duration) ledger.MoveDeliveries {
	move := ledger.MoveDeliveries{From: r.cfg.Node, Unsent: true}
	if c.Event.Node != r.cfg.Node { // events for destinations belong to no node; see forward
		return move
	}
	r.noteFailure(c.Target(), took)
	nodes := r.volunteers(ctx, c.Target())
	if len(nodes) == 0 {
		return move
	}
	move.To = nodes[0]
	staying := map[string]bool{} // by fax, whose deliveries keep their order
	for _, d := range c.unsent[:min(len(c.unsent), ledger.MaxMoved)] {
		if staying[d.Fax()] || r.mayHaveMade(d) {
			staying[d.Fax()] = true
		} else if d.Fax() == c.Fax() || errors.As(fault, &unavailable{}) {
			move.IDs = append(move.IDs, d.Event.ID)
		}
	}
	return move
}

// passOn commits move, and returns the receiver's new state at this node.
func (r *Runner) passOn(ctx context.Context, move ledger.MoveDeliveries, to receiver, fault error) receiver {
	if _, err := r.cfg.Cluster.Propose(ctx, move); err != nil { // it may be committed yet, so all deliveries wait
		r.cfg.Log.Warn("cannot pass deliveries to another node", "to", move.To, "err", err)
		return receiver{failed: max(to.failed, 1), next: time.Now().Add(LostAfter), fault: fault}
	}
	r.cfg.Log.Info("moved deliveries to another node", "from", move.From, "to", move.To, "count", len(move.IDs))
	to.next = time.Time{} // a new delivery can follow them at once
	return to
}
