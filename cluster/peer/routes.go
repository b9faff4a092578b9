package peer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// The network between two sites may fail while both still reach a third. A node then sends
// all its traffic for the other through a relay (relay.go) and returns to the direct route
// once that recovers. Open connections do not report a network failure, so a route is
// probed whenever a response is overdue.
const (
	checkInterval    = 500 * time.Millisecond  // between checks of the open connections
	stallTimeout     = 1500 * time.Millisecond // without traffic while a response is pending
	probeTimeout     = 2 * time.Second         // for a probe of the direct route to connect
	reprobeHealthy   = 10 * time.Second        // before reprobing a working route to a slow node
	reprobeFailed    = 5 * time.Second         // between probes of a failed route
	recoveryProbes   = 3                       // consecutive successful probes that restore a route
	relayIdleTimeout = time.Second             // idle time before an unneeded relayed connection is closed
	directHeadStart  = time.Second             // head start of the direct route over the first relay
	relayStagger     = 250 * time.Millisecond  // head start of each relay over the next
	maxRelays        = 4                       // relays tried for one connection
	minRelayBackoff  = 5 * time.Second         // initial backoff after no relay could reach a node
	maxRelayBackoff  = time.Minute             // maximum of that backoff
)

// direct stands for the route that uses no relay.
const direct = ""

// routeTable records how each node is reached. It is safe for concurrent use.
type routeTable struct {
	mu      sync.Mutex
	to      map[string]*route
	noRelay map[string]time.Time // nodes that do not relay, and when to try them again
}

type route struct {
	relay     string    // relay in use, or direct
	successes int       // consecutive successful probes of the direct route
	next      time.Time // earliest time of the next probe
	probing   bool
	backoff   time.Duration // current backoff after no relay could reach the node
	until     time.Time     // end of that backoff
}

func (l *routeTable) of(node string) *route {
	if l.to[node] == nil {
		l.to[node] = &route{}
	}
	return l.to[node]
}

// Detours maps each node that is reached through a relay to the name of that relay.
func (m *Mux) Detours() map[string]string {
	m.routes.mu.Lock()
	defer m.routes.mu.Unlock()
	all := map[string]string{}
	for node, l := range m.routes.to {
		if l.relay != direct {
			all[node] = l.relay
		}
	}
	return all
}

// RetryRelays ends the backoff for relaying to and through node, because it has returned.
func (m *Mux) RetryRelays(node string) {
	m.routes.mu.Lock()
	defer m.routes.mu.Unlock()
	delete(m.routes.noRelay, node)
	l := m.routes.of(node)
	l.backoff, l.until = 0, time.Time{}
}

// preferredRoutes returns the routes to node to try first: its current relay, if any, then a
// direct connection.
func (m *Mux) preferredRoutes(node string) []string {
	m.routes.mu.Lock()
	defer m.routes.mu.Unlock()
	if l := m.routes.to[node]; l != nil && l.relay != direct {
		return []string{l.relay, direct}
	}
	return []string{direct}
}

// fallbackRelays returns the untried members that could relay a connection to node.
func (m *Mux) fallbackRelays(node string, tried []string) []string {
	m.routes.mu.Lock()
	backingOff := time.Now().Before(m.routes.of(node).until)
	m.routes.mu.Unlock()
	if backingOff || m.cfg.Around == nil {
		return nil
	}
	others := m.activeFirst(m.cfg.Around(node))
	m.routes.mu.Lock()
	defer m.routes.mu.Unlock()
	others = slices.DeleteFunc(others, func(o string) bool {
		return o == node || o == m.cfg.Identity.Name || slices.Contains(tried, o) || time.Now().Before(m.routes.noRelay[o]) || m.routes.to[o] != nil && m.routes.to[o].relay != direct
	})
	return others[:min(len(others), maxRelays)]
}

func (m *Mux) activeFirst(nodes []string) []string {
	active := map[string]bool{}
	m.mu.Lock()
	for c := range m.conns {
		if _, moved := c.activity.state(); !c.stalled() && time.Since(moved) < 2*probeTimeout {
			active[c.Peer] = true
		}
	}
	m.mu.Unlock()
	first := slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return !active[n] })
	return append(first, slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return active[n] })...)
}

// dialAnyRoute is raceRoutes, and reports the outcome to Config.Dialled.
func (m *Mux) dialAnyRoute(ctx context.Context, node string, p Proto, headStart time.Duration) (*Conn, error) {
	begun := time.Now()
	conn, err := m.raceRoutes(ctx, node, p, headStart)
	if m.cfg.Dialled != nil {
		m.cfg.Dialled(node, begun, err == nil && conn.relay == direct, err)
	}
	return conn, err
}

// raceRoutes races the routes to node and returns the first connection. The second route
// starts after headStart, and each further one after relayStagger or as soon as an earlier
// one fails.
func (m *Mux) raceRoutes(ctx context.Context, node string, p Proto, headStart time.Duration) (*Conn, error) {
	if _, _, known := m.cfg.Locate(node); !known {
		return nil, fmt.Errorf("node %q is not a known cluster member", node)
	}
	ctx, cancel := context.WithTimeout(ctx, HandshakeTime+m.slack(node))
	defer cancel()
	type result struct {
		over string
		conn *Conn
		err  error
		took time.Duration
	}
	routes, all := m.preferredRoutes(node), false
	results := make(chan result, len(routes)+maxRelays)
	started, inFlight := 0, 0
	tryNext := func() bool {
		if started == len(routes) && !all {
			routes, all = append(routes, m.fallbackRelays(node, routes)...), true
		}
		if started == len(routes) || ctx.Err() != nil {
			return false
		}
		over := routes[started]
		started, inFlight = started+1, inFlight+1
		go func() {
			begun := time.Now()
			conn, err := m.dialBy(ctx, over, node, p)
			results <- result{over, conn, err, time.Since(begun)}
		}()
		return true
	}
	if !tryNext() {
		return nil, ctx.Err()
	}
	later := time.NewTimer(headStart + m.slack(node))
	defer later.Stop()
	var failure error
	var asked []string // relays that could not reach the node either
	for {
		select {
		case <-later.C:
			if tryNext() {
				later.Reset(relayStagger + m.slack(node))
			}
		case r := <-results:
			inFlight--
			if r.err == nil {
				go func() {
					for range inFlight {
						if late := <-results; late.err == nil {
							late.conn.Close()
						}
					}
				}()
				if r.over != direct && routes[0] == direct {
					r.conn = m.preferDirect(ctx, r.conn, r.took)
				}
				// A direct attempt that the caller has cut short is no evidence against the route.
				if deadline, _ := ctx.Deadline(); ctx.Err() == nil && time.Now().Before(deadline) {
					m.markReached(node, r.conn.relay)
				}
				return r.conn, nil
			}
			if failure == nil || r.over == direct { // the direct route gives the most useful error
				failure = r.err
			}
			if r.over != direct {
				if m.noteRelayError(r.over, r.err); ctx.Err() == nil {
					asked = append(asked, r.over)
				}
			}
			if tryNext() {
				later.Reset(relayStagger)
			} else if inFlight == 0 {
				return nil, m.markUnreachable(node, asked, failure)
			}
		}
	}
}

// preferDirect replaces a relayed connection, which took the given time to open, with a direct one
// if that opens about as fast. A relay also wins the race if the node has just begun to listen, or
// if a full queue has dropped one packet.
func (m *Mux) preferDirect(ctx context.Context, relayed *Conn, took time.Duration) *Conn {
	ctx, cancel := context.WithTimeout(ctx, took+relayStagger+m.slack(relayed.Peer))
	defer cancel()
	conn, err := m.dialDirect(ctx, relayed.Peer, relayed.proto)
	if err != nil {
		return relayed
	}
	relayed.Close()
	return conn
}

func (m *Mux) dialBy(ctx context.Context, over, node string, p Proto) (*Conn, error) {
	if over == direct {
		return m.dialDirect(ctx, node, p)
	}
	return m.dialMember(ctx, relayed{m, over, node}, over, node, p)
}

// noteRelayError stops using relayNode for a while if err shows that it does not support
// relaying.
func (m *Mux) noteRelayError(relayNode string, err error) {
	if !errors.Is(err, errNoRelay) {
		return
	}
	m.routes.mu.Lock()
	defer m.routes.mu.Unlock()
	m.routes.noRelay[relayNode] = time.Now().Add(maxRelayBackoff)
}

// markUnreachable handles a failed dial to node and returns the error to report. If relays
// were tried too, it suspends relaying to node, with exponential backoff.
func (m *Mux) markUnreachable(node string, triedRelays []string, err error) error {
	if len(triedRelays) == 0 {
		return err
	}
	m.routes.mu.Lock()
	defer m.routes.mu.Unlock()
	l := m.routes.of(node)
	l.relay = direct
	l.backoff = min(max(2*l.backoff, minRelayBackoff), maxRelayBackoff)
	l.until = time.Now().Add(l.backoff)
	return fmt.Errorf("%w (also unreachable via %s)", err, strings.Join(triedRelays, ", "))
}

func (m *Mux) markReached(node, over string) {
	m.routes.mu.Lock()
	l := m.routes.of(node)
	l.backoff, l.until = 0, time.Time{}
	changed := over != direct && over != l.relay
	if changed {
		l.relay, l.successes, l.next = over, 0, time.Now().Add(reprobeFailed)
	}
	m.routes.mu.Unlock()
	if changed {
		m.cfg.Logger.Warn("direct connection to node failed; relaying through another node", "peer", node, "over", over)
		m.closeObsolete()
	}
}

func (m *Mux) connsWhere(is func(*Conn) bool) (found []*Conn) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for c := range m.conns {
		if is(c) {
			found = append(found, c)
		}
	}
	return found
}

func (m *Mux) watchRoutes() {
	tick := time.NewTicker(checkInterval)
	defer tick.Stop()
	for {
		idleSince := time.Now()
		select {
		case <-tick.C:
		case <-m.ctx.Done():
			return
		}
		if time.Since(idleSince) > 2*checkInterval {
			tick.Reset(checkInterval)
			continue // this process was paused, and responses may be waiting to be read
		}
		silent := map[string]bool{}
		for _, c := range m.connsWhere(func(c *Conn) bool { return c.expectsReplies() && c.stalled() }) {
			silent[c.Peer] = true
		}
		for _, node := range m.dueForProbe(silent) {
			m.work.Go(func() { m.probe(node) })
		}
		m.closeObsolete()
	}
}

// dueForProbe returns the unresponsive or relayed nodes whose direct route should be tested
// now.
func (m *Mux) dueForProbe(unresponsive map[string]bool) (nodes []string) {
	m.routes.mu.Lock()
	defer m.routes.mu.Unlock()
	for node := range maps.Keys(unresponsive) {
		m.routes.of(node)
	}
	for node, l := range m.routes.to {
		if !l.probing && (unresponsive[node] || l.relay != direct) && !time.Now().Before(l.next) {
			l.probing = true
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// probe tests the direct connection to node.
func (m *Mux) probe(node string) {
	ctx, cancel := context.WithTimeout(m.ctx, probeTimeout+m.slack(node))
	defer cancel()
	m.routes.mu.Lock()
	around := m.routes.of(node).relay != direct
	m.routes.mu.Unlock()
	var conn *Conn
	var err error
	if around {
		conn, err = m.dialDirect(ctx, node, Request)
	} else {
		conn, err = m.dialAnyRoute(m.ctx, node, Request, relayStagger)
	}
	if err == nil {
		conn.Close()
	}
	_, _, member := m.cfg.Locate(node)
	m.routes.mu.Lock()
	defer m.routes.mu.Unlock()
	l := m.routes.of(node)
	l.probing = false
	if !member {
		delete(m.routes.to, node)
		return
	}
	switch {
	case !around:
		if l.relay == direct {
			l.next = time.Now().Add(reprobeHealthy)
		}
		return
	case err != nil:
		l.successes = 0
	default:
		l.successes++
	}
	l.next = time.Now().Add(reprobeFailed)
	if l.successes >= recoveryProbes {
		m.cfg.Logger.Info("direct connection to node restored", "peer", node)
		l.relay = direct
	}
}

// closeObsolete closes stalled connections on failed routes. It also closes idle
// connections whose relay is no longer needed or whose packets are too large.
func (m *Mux) closeObsolete() {
	var narrow map[string]time.Time
	if m.cfg.Narrow != nil {
		narrow = m.cfg.Narrow.Since()
	}
	m.routes.mu.Lock()
	around := map[string]bool{}
	for node, l := range m.routes.to {
		around[node] = l.relay != direct
	}
	m.routes.mu.Unlock()
	for _, c := range m.connsWhere(func(c *Conn) bool {
		return around[c.Peer] && c.stalled() || !around[c.Peer] && c.unusedRelay() || c.exceedsMTU(narrow)
	}) {
		if c.relay == direct {
			discardOnClose(c) // the caller retries or has given up
		}
		c.Close()
	}
}
