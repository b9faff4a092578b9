package node

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// Timing of polls.
const (
	pollTick    = 2 * time.Second // between checks for nodes that are due
	pollTimeout = 5 * time.Second // for one response
)

// poller periodically calls one RPC on every node and caches the responses. A cached
// response stays valid until it is replaced, even if its node is down.
type poller[T any] struct {
	method rpc.Method[rpc.None, T]
	every  time.Duration        // interval between polls of one node
	polled map[string]time.Time // time of each node's last poll

	mu        sync.Mutex
	responses map[string]T
}

func newPoller[T any](method rpc.Method[rpc.None, T], every time.Duration) *poller[T] {
	return &poller[T]{method: method, every: every, responses: map[string]T{}, polled: map[string]time.Time{}}
}

// openPoller starts calling an RPC method on all live nodes periodically. It also registers
// this node's handler, which returns localValue().
func openPoller[T any](n *Node, method rpc.Method[rpc.None, T], interval time.Duration, localValue func() T) *poller[T] {
	rpc.Provide(n.cluster, method, localValue)
	a := newPoller(method, interval)
	a.responses[n.Name()] = localValue() // in case the node cannot reach its own address
	n.background(func(ctx context.Context) {
		for wait := time.Duration(0); pause.For(ctx, wait) == nil; wait = pollTick {
			a.poll(ctx, n.cluster.Call, n.cluster.Presence().Alive())
		}
	})
	return a
}

// poll calls those of the nodes that are due.
func (a *poller[T]) poll(ctx context.Context, send rpc.Transport, nodes []string) {
	due := slices.DeleteFunc(nodes, func(node string) bool { return time.Since(a.polled[node]) < a.every })
	responses, _ := a.method.All(ctx, send, due, rpc.None{}, pollTimeout) // a missing node keeps its last response
	for _, node := range due {
		a.polled[node] = time.Now() // also on error: an older node lacks the method, so retrying sooner is useless
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.Copy(a.responses, responses)
}

// of returns a node's last response, or the zero value.
func (a *poller[T]) of(node string) T {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.responses[node]
}
