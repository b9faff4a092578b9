package cluster

import (
	"context"
	"encoding/json"
	"net"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/internal/history"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// ErrReopen is the failure of a node that has found a newer history at a peer, or has become active
// or inactive. The caller should close the node and open it again.
var ErrReopen = history.ErrReopen

// MethodReview is the control RPC that lists, releases or cancels the jobs that are held because the
// history may have gone backwards.
const MethodReview = "review"

// The request and response of MethodReview.
type (
	ReviewOrder = history.Order
	Review      = history.Review
)

func (c *Cluster) historyConfig() history.Config {
	commit := func(ctx context.Context, cmd ledger.Command) error {
		_, err := c.commit(ctx, cmd)
		return err
	}
	return history.Config{
		Node: c.opt.Node(), ID: c.id, Addr: c.PeerAdvertised(), HoldQueue: c.opt.HoldQueue, Ledger: c.ledger, Raft: c.raft, Island: c.island, Positions: c.positions,
		Queue: history.Queue{Node: c.id.Name, Ledger: c.ledger, Commit: commit}, Others: c.roster.Others, Fresh: c.Fresh, Call: c.Call, Dial: c.port.mux.Dial,
		Backups: func() []time.Time { return c.backups().Made(c.opt.Node().Own(), c.opt.BackupFolder) },
	}
}

// dialReplica returns a function that opens a stream for log entries, unless the peer has another history.
func (c *Cluster) dialReplica(proto peer.Proto) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, node string) (net.Conn, error) {
		if err := c.history.Admit(ctx, node); err != nil {
			return nil, err
		}
		return c.dialPaced(ctx, node, proto)
	}
}

// MayDial reports whether this node may assign and start calls. It may not while its queue could
// still hold faxes that were sent in a period that it has forgotten, or while it AwaitsUpgrade.
// MayDial does not block.
func (c *Cluster) MayDial() bool { return c.history.MayDial() && !c.AwaitsUpgrade() }

// HistoryFault describes a lost period that this node could not yet report to a leader, or returns "".
func (c *Cluster) HistoryFault() string {
	if d := c.history.Doubt(); d.Scope > history.Idle {
		return d.String() + "; the waiting faxes are dealt with once the node has a quorum"
	}
	return ""
}

// HistoryReviewed reports whether the cluster's fax.AlarmHistory may end.
func (c *Cluster) HistoryReviewed() bool { return c.history.Queue.Reviewed() }

func (c *Cluster) handleReview(ctx context.Context, body []byte) ([]byte, error) {
	var o ReviewOrder
	if err := json.Unmarshal(body, &o); err != nil {
		return nil, fax.Errorf(fax.Invalid, "malformed review request: %v", err)
	}
	if fault := c.HistoryFault(); fault != "" {
		return nil, fax.Errorf(fax.Unavailable, "%s", fault)
	}
	r, err := c.history.Queue.Review(ctx, o)
	if err != nil {
		return nil, err
	}
	return json.Marshal(r)
}
