package node

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Timing of polls.
const (
	pollTick    = 2 * time.Second // between checks for nodes that are due
	pollTimeout = 5 * time.Second // for one response
)

// poller periodically calls one RPC on every node and caches the responses. A cached
// response stays valid until it is replaced, even if its node is down.
type poller[T any] struct {
	every     time.Duration // interval between polls of one node
	mu        sync.Mutex
	responses map[string]T
	polled    map[string]time.Time // time of each node's last poll
}

func newPoller[T any](every time.Duration) *poller[T] {
	return &poller[T]{every: every, responses: map[string]T{}, polled: map[string]time.Time{}}
}

// openPoller starts calling an RPC method on all live nodes periodically. It also registers
// this node's handler, which returns localValue() as JSON.
func openPoller[T any](n *Node, method string, interval time.Duration, localValue func() T) *poller[T] {
	n.cluster.Handle(method, func(context.Context, string, []byte) ([]byte, error) { return json.Marshal(localValue()) })
	a := newPoller[T](interval)
	n.background(func(ctx context.Context) {
		for wait := time.Duration(0); pause.For(ctx, wait) == nil; wait = pollTick {
			for _, node := range n.cluster.Presence().Alive() {
				a.poll(ctx, node, func(ctx context.Context) ([]byte, error) {
					if node == n.cluster.Name() {
						return json.Marshal(localValue())
					}
					return n.cluster.Call(ctx, node, method, nil)
				})
			}
		}
	})
	return a
}

func (a *poller[T]) poll(ctx context.Context, node string, call func(context.Context) ([]byte, error)) {
	a.mu.Lock()
	due := time.Since(a.polled[node]) >= a.every
	a.mu.Unlock()
	if !due {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	var response T
	answer, err := call(ctx)
	if err == nil {
		err = json.Unmarshal(answer, &response)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.polled[node] = time.Now() // also on error: an older node lacks the method, so retrying sooner is useless
	if err == nil {
		a.responses[node] = response
	}
}

// of returns a node's last response, or the zero value.
func (a *poller[T]) of(node string) T {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.responses[node]
}
