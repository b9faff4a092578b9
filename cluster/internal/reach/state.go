// Package reach decides whether each peer can be reached.
//
// The evidence is the outcome of this node's requests and new connections, memberlist's view, and the
// peer's own report. An ordinary failure only raises a doubt, because its caller may have been impatient
// or its handler slow. A check settles the doubt: a request that is answered at once, on a new connection.
package reach

import (
	"cmp"
	"time"

	"github.com/faxmesh/faxmesh/cluster/members"
)

const (
	// patience is the time after a first failure at which a check must still fail for the peer to be down.
	patience = 4 * time.Second
	// lifeSign is how long a peer that gossip has lost is checked after any contact.
	lifeSign = 10 * time.Second

	// congestedTrip is the round trip from which a peer is down. The limits of clients and leases do not
	// grow with it, so the node is better off as an island.
	congestedTrip = 3500 * time.Millisecond

	// A route flaps while it has had flapCount outages within flapWindow. Failures within outageGap are one outage.
	flapCount  = 3
	flapWindow = 10 * time.Minute
	outageGap  = 20 * time.Second
)

// series holds the outcomes of one kind of attempt since its last success.
type series struct {
	succeeded time.Time
	since     time.Time // start of the first failed attempt; zero if there is none
	checked   time.Time // start of the last failed check; zero if there is none
}

func (s *series) succeed(now time.Time) { *s = series{succeeded: now} }

// fail records a failed attempt, unless another has succeeded meanwhile.
func (s *series) fail(begun time.Time, isCheck bool) {
	if begun.Before(s.succeeded) {
		return
	}
	s.since = cmp.Or(s.since, begun)
	if isCheck && begun.After(s.checked) {
		s.checked = begun
	}
}

func (s series) doubtful() bool { return !s.since.IsZero() }

func (s series) failing() bool { return !s.checked.IsZero() }

// broken needs two attempts, one after the other, so a pause of this process cannot cause it.
func (s series) broken() bool { return s.failing() && s.checked.Sub(s.since) >= patience }

// State is the evidence about one peer. Its methods use no clock and no I/O.
type State struct {
	RoundTrip time.Duration // the last measurement; 0 before the first
	Gossip    bool          // memberlist counts the peer as alive

	requests series
	dials    series    // new connections
	inbound  series    // the peer's reports of whether it reaches this node
	prompt   series    // round trips below congestedTrip
	vouched  bool      // the peer has responded although gossip has lost it
	contact  time.Time // of any kind

	direct  bool // a direct connection has worked at some time
	relayed bool
	outages [flapCount]time.Time // the latest first

	run    uint64         // identifies the peer's process
	routes members.Routes // as the peer last reported them; nil if it never has
}

// Up reports whether the peer can be reached: it responds in time, and accepts new connections.
func (s State) Up() bool {
	return (s.Gossip || s.vouched) && !s.requests.broken() && !s.dials.broken() && !s.Congested()
}

// Congested reports whether the peer responds, but too slowly for working together.
func (s State) Congested() bool { return s.prompt.broken() && !s.requests.broken() }

// Barred reports whether the peer keeps reporting that it cannot reach this node.
func (s State) Barred() bool { return s.inbound.broken() }

// Lost returns since when attempts to reach the peer have failed, or zero unless a check has failed
// too. If bothWays is set, the peer's attempts to reach this node count as well.
func (s State) Lost(bothWays bool) time.Time {
	switch {
	case s.Congested():
		return s.prompt.since
	case s.dials.failing() && (!s.requests.failing() || s.dials.since.Before(s.requests.since)):
		return s.dials.since
	case s.requests.failing():
		return s.requests.since
	case bothWays && s.Barred():
		return s.inbound.since
	}
	return time.Time{}
}

func (s State) route(now time.Time) members.Route {
	return members.Route{
		Down:    !s.Up(),
		Barred:  s.Barred(),
		Relayed: s.relayed,
		Absent:  !s.direct,
		Flaps:   now.Sub(s.outages[flapCount-1]) < flapWindow,
		Far:     s.RoundTrip >= time.Second,
	}
}

func (s State) doubtful() bool { return s.requests.doubtful() || s.dials.doubtful() }

// needsCheck reports whether the evidence is contradictory. A peer that is plainly up or down costs nothing.
func (s State) needsCheck(now time.Time) bool {
	if s.Gossip {
		return s.doubtful() || s.inbound.doubtful()
	}
	return s.vouched || now.Sub(s.contact) < lifeSign
}

// gossiped records memberlist's view. Its time limits suit a LAN, so a response from a distant
// peer that is only a few round trips old outweighs it.
func (s *State) gossiped(now time.Time, alive bool) {
	s.Gossip = alive
	s.vouched = !alive && s.RoundTrip >= distant && now.Sub(s.requests.succeeded) < 4*s.RoundTrip
}

func (s *State) responded(now, begun time.Time) {
	s.requests.succeed(now)
	s.contact = now
	if now.Sub(begun) < congestedTrip {
		s.prompt.succeed(now)
	}
}

func (s *State) timed(now time.Time, trip time.Duration) {
	s.RoundTrip = min(trip, maxRoundTrip)
	if trip < congestedTrip {
		s.prompt.succeed(now)
	} else {
		s.prompt.fail(now.Add(-trip), true)
	}
}

func (s *State) connected(now time.Time, direct bool) {
	s.dials.succeed(now)
	s.direct = s.direct || direct
}

// checked records the result of a check, which has used a new connection if dialled is set.
func (s *State) checked(now, begun time.Time, dialled, ok bool) {
	s.vouched = ok
	if ok {
		s.responded(now, begun)
		return
	}
	s.requests.fail(begun, true)
	if dialled && s.dials.doubtful() {
		s.dials.fail(begun, true)
	}
}

// reported records the peer's own routes. A restart explains its earlier outages.
func (s *State) reported(now time.Time, self string, run uint64, routes members.Routes) {
	if run != s.run {
		clear(s.outages[:])
	}
	s.run, s.routes, s.contact = run, routes, now
	if routes[self].Down {
		s.inbound.fail(now, true)
	} else {
		s.inbound.succeed(now)
	}
}

// countOutage records an outage if the route has just become worse than before.
func (s *State) countOutage(now time.Time, before State) {
	worse := before.Up() && (!s.Up() || s.relayed && !before.relayed)
	if worse && s.direct && !before.relayed && now.Sub(s.outages[0]) >= outageGap {
		copy(s.outages[1:], s.outages[:])
		s.outages[0] = now
	}
}
