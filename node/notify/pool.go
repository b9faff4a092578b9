package notify

import (
	"container/list"
	"context"
	"sync"
)

// Limits on callback connections.
const (
	MaxConnections = 1024 // per node; idle connections are evicted
	MaxDialing     = 256  // dials in progress; at most half to clients that failed before
)

// pool limits a node's callback connections. Unreachable clients must not delay the others,
// so clients whose last callback failed get at most half of the concurrent dials.
type pool struct {
	live     chan struct{} // one slot per connection
	dialing  chan struct{}
	suspects chan struct{}

	mu      sync.Mutex
	waiters int        // callers waiting for a connection slot
	idle    *list.List // idle *caller values, longest idle first
}

func newPool(live, dialing int) *pool {
	return &pool{live: make(chan struct{}, live), dialing: make(chan struct{}, dialing),
		suspects: make(chan struct{}, max(1, dialing/2)), idle: list.New()}
}

// acquire waits until a connection may be opened. Call dialDone when the dial has ended,
// successfully or not, and release when the connection is closed.
func (p *pool) acquire(ctx context.Context, failedBefore bool) (dialDone, release func(), err error) {
	var held []chan struct{}
	free := func(from int) {
		for _, c := range held[from:] {
			<-c
		}
		held = held[:from]
	}
	if err := p.acquireConn(ctx); err != nil {
		return nil, nil, err
	}
	held = append(held, p.live)
	wanted := []chan struct{}{p.dialing}
	if failedBefore {
		wanted = []chan struct{}{p.suspects, p.dialing}
	}
	for _, c := range wanted {
		select {
		case c <- struct{}{}:
			held = append(held, c)
		case <-ctx.Done():
			free(0)
			return nil, nil, ctx.Err()
		}
	}
	return func() { free(1) }, func() { free(0) }, nil
}

// acquireConn takes a connection slot, evicting an idle connection if none is free.
func (p *pool) acquireConn(ctx context.Context) error {
	select {
	case p.live <- struct{}{}:
		return nil
	default:
	}
	p.mu.Lock()
	p.waiters++
	if e := p.idle.Front(); e != nil {
		c := p.idle.Remove(e).(*caller)
		c.idleEntry = nil
		signal(c.evict)
	}
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		p.waiters--
		p.mu.Unlock()
	}()
	select {
	case p.live <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// markIdle lets the pool evict an idle callback connection. It returns false if other
// callbacks are already waiting for a connection.
func (p *pool) markIdle(c *caller) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.waiters > 0 {
		return false
	}
	c.idleEntry = p.idle.PushBack(c)
	return true
}

func (p *pool) markBusy(c *caller) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.idleEntry != nil {
		p.idle.Remove(c.idleEntry)
		c.idleEntry = nil
	}
}
