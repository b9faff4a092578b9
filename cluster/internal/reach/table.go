package reach

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

const (
	checkInterval = time.Second // at least, between the checks of one peer
	// The round trip is measured after each failure, and every measureInterval while it is distant or more.
	measureInterval = 30 * time.Second
	distant         = 100 * time.Millisecond
	maxRoundTrip    = 6 * time.Second

	startupTime = 6 * time.Second // in which a node finds its running peers
)

// Network is the access to the peers that Table.Run needs.
type Network interface {
	// Peers returns the other members.
	Peers() []string
	// Detours returns the relay for each peer that has one.
	Detours() map[string]string
	// Check reports whether node responds in time, on a new connection if dial is set.
	Check(ctx context.Context, node string, dial bool) bool
	// Echo measures the round trip without a connection.
	Echo(ctx context.Context, node string) (time.Duration, bool)
}

// Table holds the State of each peer. It is safe for concurrent use.
type Table struct {
	self    string
	changed func(node string, up bool)
	wake    chan struct{}
	settled atomic.Bool // Run has lasted for startupTime

	mu    sync.Mutex
	peers map[string]*entry
}

type entry struct {
	State
	checking, measuring bool
	seen                bool      // it has been up
	measured            time.Time // zero if a measurement is due
}

// New returns the table of the node self. changed receives each change of State.Up, in order. It
// must neither block nor use the table.
func New(self string, changed func(node string, up bool)) *Table {
	return &Table{self: self, changed: changed, wake: make(chan struct{}, 1), peers: map[string]*entry{}}
}

// Of returns the state of a peer.
func (t *Table) Of(node string) State {
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.peers[node]; e != nil {
		return e.State
	}
	return State{}
}

// Awaited reports whether this node has started too recently to know whether a peer is up.
func (t *Table) Awaited(node string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !t.settled.Load() && (t.peers[node] == nil || !t.peers[node].seen)
}

// Slack returns the time to add to a limit for node, or for any peer if node is "". It covers the
// round trips of a handshake and a request, and one more for a lost packet.
func (t *Table) Slack(node string) (slack time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for name, e := range t.peers {
		if e.RoundTrip >= distant && (node == name || node == "") {
			slack = max(slack, 4*e.RoundTrip)
		}
	}
	return slack
}

// Mesh returns the routes of this node to the given peers, and those that they have reported.
func (t *Table) Mesh(peers []string) members.Mesh {
	mesh, now := members.Mesh{t.self: {}}, time.Now()
	for _, node := range peers {
		s := t.Of(node)
		mesh[node] = s.routes
		if r := s.route(now); r != (members.Route{}) {
			mesh[t.self][node] = r
		}
	}
	return mesh
}

// Route returns one route of Mesh.
func (t *Table) Route(from, to string) members.Route {
	if from == t.self && to != t.self {
		return t.Of(to).route(time.Now())
	}
	return t.Of(from).routes[to]
}

// Gossiped records that memberlist has found or lost a peer.
func (t *Table) Gossiped(node string, alive bool) {
	t.update(node, func(e *entry, now time.Time) { e.gossiped(now, alive) })
}

// Requested records whether a request got a response.
func (t *Table) Requested(node string, begun time.Time, ok bool) {
	t.update(node, func(e *entry, now time.Time) {
		if ok {
			e.responded(now, begun)
		} else {
			e.requests.fail(begun, false)
			e.measured = time.Time{}
		}
	})
}

// Dialled records whether a new connection was opened, and whether without a relay.
func (t *Table) Dialled(node string, begun time.Time, ok, direct bool) {
	t.update(node, func(e *entry, now time.Time) {
		if ok {
			e.connected(now, direct)
		} else {
			e.dials.fail(begun, false)
			e.measured = time.Time{}
		}
	})
}

// Pinged records the result of a check on an open connection.
func (t *Table) Pinged(node string, begun time.Time, ok bool) {
	t.update(node, func(e *entry, now time.Time) { e.checked(now, begun, false, ok) })
}

// Measured records a round trip.
func (t *Table) Measured(node string, trip time.Duration) {
	t.update(node, func(e *entry, now time.Time) { e.timed(now, trip) })
}

// Reported records the routes that a peer has reported. run identifies its process.
func (t *Table) Reported(node string, run uint64, routes members.Routes) {
	t.update(node, func(e *entry, now time.Time) { e.reported(now, t.self, run, routes) })
}

func (t *Table) update(node string, edit func(e *entry, now time.Time)) {
	if node == t.self {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.peers[node]
	if e == nil {
		e = &entry{}
		t.peers[node] = e
	}
	before, now := e.State, time.Now()
	edit(e, now)
	e.countOutage(now, before)
	if e.Up() != before.Up() {
		e.seen = true
		t.changed(node, e.Up())
	}
	if !e.checking && e.needsCheck(now) {
		select {
		case t.wake <- struct{}{}:
		default:
		}
	}
}

// Run checks the peers that are in doubt and measures round trips, until ctx is done.
func (t *Table) Run(ctx context.Context, network Network) {
	var work sync.WaitGroup
	defer work.Wait()
	defer time.AfterFunc(startupTime, func() { t.settled.Store(true) }).Stop()
	for tick := time.Tick(checkInterval); ctx.Err() == nil; {
		detours := network.Detours()
		for _, node := range t.retain(network.Peers()) {
			t.update(node, func(e *entry, now time.Time) {
				e.relayed = detours[node] != ""
				if !e.checking && e.needsCheck(now) {
					e.checking = true
					dial := e.doubtful()
					work.Go(func() { t.check(ctx, network, node, dial) })
				}
				due := e.measured.IsZero() || e.prompt.doubtful() || e.RoundTrip >= distant && now.Sub(e.measured) >= measureInterval
				if due && !e.measuring {
					e.measuring, e.measured = true, now
					work.Go(func() { t.measure(ctx, network, node) })
				}
			})
		}
		select {
		case <-tick:
		case <-t.wake:
		case <-ctx.Done():
		}
	}
}

// retain forgets the nodes that are down and no longer members, and returns the others.
func (t *Table) retain(peers []string) []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.peers, func(node string, e *entry) bool { return !e.Gossip && !e.Up() && !slices.Contains(peers, node) })
	return slices.Collect(maps.Keys(t.peers))
}

func (t *Table) check(ctx context.Context, network Network, node string, dial bool) {
	begun := time.Now()
	ok := network.Check(ctx, node, dial)
	if ctx.Err() == nil {
		t.update(node, func(e *entry, now time.Time) { e.checked(now, begun, dial, ok) })
	}
	if pause.For(ctx, checkInterval-time.Since(begun)) == nil {
		t.update(node, func(e *entry, _ time.Time) { e.checking = false })
	}
}

// measure takes the shorter of two round trips, because a busy machine may delay one.
func (t *Table) measure(ctx context.Context, network Network, node string) {
	shortest := maxRoundTrip
	for i := 0; i < 2 && shortest >= distant; i++ {
		within, cancel := context.WithTimeout(ctx, maxRoundTrip)
		if took, ok := network.Echo(within, node); ok {
			shortest = min(shortest, took)
			t.Measured(node, shortest)
		}
		cancel()
	}
	if pause.For(ctx, checkInterval) == nil {
		t.update(node, func(e *entry, _ time.Time) { e.measuring = false })
	}
}
