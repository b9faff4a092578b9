package notify

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

// A client acknowledges events to the node that called it. That node forwards the
// acknowledgements to the session's home node, which would otherwise redeliver the events
// after Patience. Forwarding is batched, so that clients need not each contact their home
// node.
const (
	ackBatchDelay = Patience / 4 // how long acknowledgements are batched
	MaxHad        = 1024         // clients per message
	maxQueuedAcks = 16 * MaxHad  // queued per home node; beyond that, events are redelivered
)

// Had is an acknowledgement of events by the client with the given presence.Key.
type Had struct {
	Key  string   `json:"session"`
	Seqs []uint64 `json:"seqs"`
}

// forwardAcks queues a client's acknowledgements for its home node, the node where it is
// logged in.
func (n *Notifier) forwardAcks(s presence.Session, seqs []uint64) {
	if s.Node == n.cfg.Node {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.acks[s.Node]) >= maxQueuedAcks {
		return
	}
	if len(n.acks[s.Node]) == 0 {
		n.done.Go(func() { n.flushAcks(s.Node) })
	}
	n.acks[s.Node] = append(n.acks[s.Node], Had{s.Key(), seqs})
}

// flushAcks sends the queued acknowledgements to a home node. If that fails, the home node
// redelivers the events and the clients deduplicate them.
func (n *Notifier) flushAcks(home string) {
	if pause.For(n.ctx, ackBatchDelay) != nil {
		return
	}
	n.mu.Lock()
	had := n.acks[home]
	delete(n.acks, home)
	n.mu.Unlock()
	ctx, cancel := context.WithTimeout(n.ctx, Patience)
	defer cancel()
	for some := range slices.Chunk(had, MaxHad) {
		if err := n.cfg.Word(ctx, home, some); err != nil {
			n.cfg.Log.Debug("cannot forward event acknowledgements to the node where the client logged in; that node will resend the events", "home", home, "clients", len(some), "err", err)
			return
		}
	}
}

// Heard applies event acknowledgements from clients that are logged in here but sent them to
// another node.
func (n *Notifier) Heard(acks []Had) error {
	if len(acks) > MaxHad {
		return fax.Errorf(fax.TooLarge, "too many clients in one acknowledgement batch: %d, limit %d", len(acks), MaxHad)
	}
	for _, h := range acks {
		if len(h.Seqs) > MaxPending {
			return fax.Errorf(fax.TooLarge, "too many events acknowledged by one client: %d, limit %d", len(h.Seqs), MaxPending)
		}
		n.ack(h.Key, h.Seqs)
	}
	return nil
}
