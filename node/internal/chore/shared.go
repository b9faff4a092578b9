package chore

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// Shared chooses one node for periodic work that several nodes are configured for, such as
// polling a mailbox. Of the nodes that offer the same work, the one whose name sorts first does
// it. Two nodes may briefly both do it, so the work must be idempotent.
type Shared struct {
	cluster Cluster
	method  rpc.Method[rpc.None, []byte] // returns the work that a node offers
	work    atomic.Value                 // string
	failing atomic.Bool
}

// Cluster is the access to the nodes that Shared needs; see cluster.Cluster.
type Cluster interface {
	rpc.Cluster
	IsIsland() bool
	OtherLiveNodes() []string
}

// Share serves method with this node's offer, which is empty at first.
func Share(c Cluster, method rpc.Method[rpc.None, []byte]) *Shared {
	t := &Shared{cluster: c, method: method}
	t.Offer("")
	rpc.Provide(c, method, func() []byte {
		if c.IsIsland() || t.failing.Load() {
			return nil
		}
		return []byte(t.work.Load().(string))
	})
	return t
}

// Offer names the work that this node is configured for; "" means none.
func (t *Shared) Offer(work string) {
	t.work.Store(work)
	t.failing.Store(false)
}

// SetFailing withdraws the offer while failing is true, so that the next node tries.
func (t *Shared) SetFailing(failing bool) { t.failing.Store(failing) }

// DoneElsewhere reports whether another node is responsible for the work that this one offers.
func (t *Shared) DoneElsewhere(ctx context.Context) bool { return t.DoneBy(ctx) != "" }

// DoneBy returns the other node that is responsible for the work that this one offers, or "".
func (t *Shared) DoneBy(ctx context.Context) string {
	work := t.work.Load().(string)
	for _, name := range slices.Sorted(slices.Values(t.cluster.OtherLiveNodes())) {
		if work == "" || name > t.cluster.Name() {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, rpc.PollTimeout)
		offered, err := t.method.Call(ctx, t.cluster.Call, name, rpc.None{})
		cancel()
		if err == nil && string(offered) == work {
			return name
		}
	}
	return ""
}

// FirstDelay returns the time that other nodes get to apply the same settings and make their offers.
func (t *Shared) FirstDelay() time.Duration {
	if t.work.Load() == "" || len(t.cluster.OtherLiveNodes()) == 0 {
		return 0
	}
	return time.Second
}
