package delivery

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// LostAfter is how long a node must be down before others take over its deliveries. It is long
// enough for a restart, after which the node's marker files prevent duplicates.
const LostAfter = time.Minute

// Peer is a member of the cluster as this node sees it.
type Peer struct {
	Site string
	Down time.Duration // for how long the member has been unreachable; 0 if it is up
}

// Handover redistributes pending deliveries. It releases those that this node cannot make, and
// claims those that it can make and that are unassigned or belong to a node that is long down or
// removed. If several nodes claim one, the first wins. peers must have all members, including
// this node, by name. It must be called regularly, and not concurrently.
//
// A delivery of a member that is down must also have been pending for LostAfter. One that appears
// during the outage may come from an island that is merging its work through another node. The
// island then makes the delivery itself, although this node does not yet see that it is back.
func (r *Runner) Handover(ctx context.Context, l *ledger.Ledger, peers map[string]Peer) error {
	owners, err := l.DeliveryNodes()
	if err != nil {
		return err
	}
	now, seenBefore := time.Now(), r.stranded
	r.stranded = map[string]time.Time{}
	for _, owner := range owners {
		move := ledger.MoveDeliveries{From: owner, To: r.cfg.Node}
		peer, mayReturn := peers[owner]
		if owner == r.cfg.Node {
			move.To, mayReturn = "", false
		}
		if mayReturn && peer.Down == 0 {
			continue
		}
		waiting, err := l.Deliveries(owner, 0)
		if err != nil {
			return err
		}
		var ids []string
		for _, d := range waiting {
			if t := d.Event.Target; t.IsZero() || !r.moves(t, owner, peers) {
				continue
			}
			since := cmp.Or(seenBefore[d.Event.ID], now)
			r.stranded[d.Event.ID] = since
			if !mayReturn || min(peer.Down, now.Sub(since)) >= LostAfter {
				ids = append(ids, d.Event.ID)
			}
		}
		for move.IDs = range slices.Chunk(ids, ledger.MaxMoved) {
			if _, err := r.cfg.Cluster.Propose(ctx, move); err != nil {
				return err
			}
			r.cfg.Log.Info("moved deliveries to another node", "from", move.From, "to", move.To, "count", len(move.IDs))
		}
	}
	return nil
}

// moves reports whether a delivery to t should change nodes. If owner is this node, that means
// releasing it; otherwise owner is unavailable, and it means claiming it.
func (r *Runner) moves(t fax.Target, owner string, peers map[string]Peer) bool {
	k := r.kinds[t.Kind]
	peer, member := peers[owner]
	switch {
	case t.Node != "":
		return false
	case owner == r.cfg.Node:
		return !k.serves(t)
	}
	return k.serves(t) && (!k.Local || member && peer.Site == peers[r.cfg.Node].Site)
}
