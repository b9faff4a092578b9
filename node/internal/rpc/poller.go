package rpc

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

// Timing of polls.
const (
	PollTick    = 2 * time.Second // between checks for nodes that are due
	PollTimeout = 5 * time.Second // for one response
	minorEvery  = time.Hour       // ±50%, between polls of one of Cluster.MinorPeers
)

// Poller periodically calls one RPC on every node and caches the responses. A cached
// response stays valid until it is replaced, even if its node is down.
type Poller[T any] struct {
	method       Method[None, T]
	every, retry time.Duration        // between polls of one node, after a response and without one
	next         map[string]time.Time // time of each node's next poll
	minor        func() []string      // may be nil; see Cluster.MinorPeers

	mu        sync.Mutex
	responses map[string]T
}

// NewPoller returns a Poller without responses.
func NewPoller[T any](method Method[None, T], every, retry time.Duration) *Poller[T] {
	return &Poller[T]{method: method, every: every, retry: retry, responses: map[string]T{}, next: map[string]time.Time{}}
}

// Cluster is the access to the nodes that Share needs; see cluster.Cluster.
type Cluster interface {
	Server
	Name() string
	Presence() *presence.Table
	MinorPeers() []string
	Call(ctx context.Context, node, method string, body []byte) ([]byte, error)
}

// Share serves method with localValue, and returns a Poller of that method. run polls all live
// nodes until its context is done.
func Share[T any](c Cluster, method Method[None, T], every time.Duration, localValue func() T) (_ *Poller[T], run func(context.Context)) {
	Provide(c, method, localValue)
	p := NewPoller(method, every, every) // an older node lacks the method, so retrying sooner is useless
	p.minor = c.MinorPeers
	send := func(ctx context.Context, node, name string, body []byte) ([]byte, error) {
		if node == c.Name() { // a node behind NAT may be unable to reach its own address
			return json.Marshal(localValue())
		}
		return c.Call(ctx, node, name, body)
	}
	return p, func(ctx context.Context) {
		for wait := time.Duration(0); pause.For(ctx, wait) == nil; wait = PollTick {
			p.Poll(ctx, send, c.Presence().Alive())
		}
	}
}

// Due filters nodes down to those whose next poll is due.
func (p *Poller[T]) Due(nodes []string) []string {
	return slices.DeleteFunc(nodes, func(node string) bool { return time.Now().Before(p.next[node]) })
}

// Poll calls those of the nodes that are due. A missing node keeps its last response.
func (p *Poller[T]) Poll(ctx context.Context, send Transport, nodes []string) {
	responses, missing := p.method.All(ctx, send, p.Due(nodes), None{}, PollTimeout)
	for node := range missing {
		retry := p.retry
		if p.next[node].IsZero() { // a node is alive a moment before it serves its methods
			retry = min(retry, PollTick)
		}
		p.next[node] = time.Now().Add(retry)
	}
	var minor []string
	if p.minor != nil && len(responses) > 0 {
		minor = p.minor()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for node, response := range responses {
		every := p.every
		if slices.Contains(minor, node) {
			every = minorEvery/2 + rand.N(minorEvery)
		}
		p.responses[node], p.next[node] = response, time.Now().Add(every)
	}
}

// Of returns a node's last response, or the zero value.
func (p *Poller[T]) Of(node string) T {
	response, _ := p.Lookup(node)
	return response
}

// Lookup is like Of, and also reports whether the node has ever responded.
func (p *Poller[T]) Lookup(node string) (response T, known bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	response, known = p.responses[node]
	return response, known
}
