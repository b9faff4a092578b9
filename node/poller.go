package node

import (
	"context"
	"encoding/json"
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
	method       rpc.Method[rpc.None, T]
	every, retry time.Duration        // between polls of one node, after a response and without one
	next         map[string]time.Time // time of each node's next poll

	mu        sync.Mutex
	responses map[string]T
}

func newPoller[T any](method rpc.Method[rpc.None, T], every, retry time.Duration) *poller[T] {
	return &poller[T]{method: method, every: every, retry: retry, responses: map[string]T{}, next: map[string]time.Time{}}
}

// openPoller starts calling an RPC method on all live nodes periodically. It also registers
// this node's handler, which returns localValue().
func openPoller[T any](n *Node, method rpc.Method[rpc.None, T], interval time.Duration, localValue func() T) *poller[T] {
	rpc.Provide(n.cluster, method, localValue)
	a := newPoller(method, interval, interval) // an older node lacks the method, so retrying sooner is useless
	send := func(ctx context.Context, node, name string, body []byte) ([]byte, error) {
		if node == n.Name() { // a node behind NAT may be unable to reach its own address
			return json.Marshal(localValue())
		}
		return n.cluster.Call(ctx, node, name, body)
	}
	n.background(func(ctx context.Context) {
		for wait := time.Duration(0); pause.For(ctx, wait) == nil; wait = pollTick {
			a.poll(ctx, send, n.cluster.Presence().Alive())
		}
	})
	return a
}

// due filters nodes down to those whose next poll is due.
func (a *poller[T]) due(nodes []string) []string {
	return slices.DeleteFunc(nodes, func(node string) bool { return time.Now().Before(a.next[node]) })
}

// poll calls those of the nodes that are due. A missing node keeps its last response.
func (a *poller[T]) poll(ctx context.Context, send rpc.Transport, nodes []string) {
	responses, missing := a.method.All(ctx, send, a.due(nodes), rpc.None{}, pollTimeout)
	for node := range missing {
		a.next[node] = time.Now().Add(a.retry)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for node, response := range responses {
		a.responses[node], a.next[node] = response, time.Now().Add(a.every)
	}
}

// of returns a node's last response, or the zero value.
func (a *poller[T]) of(node string) T {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.responses[node]
}
