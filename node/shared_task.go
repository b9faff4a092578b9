package node

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// sharedTask chooses one node for periodic work that several nodes are configured for, such as
// polling a mailbox. Of the nodes that offer the same work, the one whose name sorts first does
// it. Two nodes may briefly both do it, so the work must be idempotent.
type sharedTask struct {
	node    *Node
	method  rpc.Method[rpc.None, []byte] // returns the work that a node offers
	work    atomic.Value                 // string
	failing atomic.Bool                  // withdraws the offer, so that the next node tries
}

func (n *Node) shareTask(method rpc.Method[rpc.None, []byte]) *sharedTask {
	t := &sharedTask{node: n, method: method}
	t.offer("")
	rpc.Provide(n.cluster, method, func() []byte {
		if n.cluster.IsIsland() || t.failing.Load() {
			return nil
		}
		return []byte(t.work.Load().(string))
	})
	return t
}

// offer names the work that this node is configured for; "" means none.
func (t *sharedTask) offer(work string) {
	t.work.Store(work)
	t.failing.Store(false)
}

// doneElsewhere reports whether another node is responsible for the work that this one offers.
func (t *sharedTask) doneElsewhere(ctx context.Context) bool {
	work := t.work.Load().(string)
	for _, name := range t.node.cluster.OtherLiveNodes() {
		if work == "" || name > t.node.Name() {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, rpc.PollTimeout)
		offered, err := t.method.Call(ctx, t.node.cluster.Call, name, rpc.None{})
		if cancel(); err == nil && string(offered) == work {
			return true
		}
	}
	return false
}

// firstDelay returns the time that other nodes get to apply the same settings and make their offers.
func (t *sharedTask) firstDelay() time.Duration {
	if t.work.Load() == "" || len(t.node.cluster.OtherLiveNodes()) == 0 {
		return 0
	}
	return time.Second
}
