package clientconn

import (
	"cmp"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// Limits caps the number of open connections. Zero values select the defaults.
type Limits struct {
	PerAddress int // connections not yet logged in, per address
	Unknown    int // connections not yet logged in, in total
	Known      int // logged-in connections
}

// Default limits. PerAddress excludes logged-in clients, because a terminal server has many
// clients behind one address.
const (
	DefaultPerAddress = 64
	DefaultUnknown    = 1000
	DefaultKnown      = 20_000
)

func (l Limits) withDefaults() Limits {
	l.PerAddress = cmp.Or(l.PerAddress, DefaultPerAddress)
	l.Unknown = cmp.Or(l.Unknown, DefaultUnknown)
	l.Known = cmp.Or(l.Known, DefaultKnown)
	return l
}

type admission struct {
	limits Limits

	mu      sync.Mutex
	pending map[netip.Prefix][]*pendingConn // by address, oldest first
	unknown int                             // total of pending
	known   int
	queue   admissionQueue
}

// pendingConn is a connection that has not logged in.
type pendingConn struct {
	peer     netip.AddrPort
	accepted time.Time
	close    func()
	expected int           // clients that the cluster knows at the peer's address
	admitted chan struct{} // closed when it leaves the admission queue; nil if it was never queued
	// authenticating is set while the desk checks its login. The admission's mutex guards
	// it.
	authenticating bool
}

func newAdmission(l Limits) *admission {
	return &admission{limits: l.withDefaults(), pending: map[netip.Prefix][]*pendingConn{}, queue: newAdmissionQueue()}
}

// enter admits a connection that has yet to log in. If too many are waiting, it evicts one
// from the busiest address, so that a few addresses cannot lock out all others. The caller
// must close the evicted connection. A connection from the address of logged-in clients may be
// queued instead, so the caller must call await before serving it.
func (a *admission) enter(s *pendingConn) (evicted *pendingConn, err error) {
	who := addressGroup(s.peer.Addr())
	a.mu.Lock()
	defer a.mu.Unlock()
	// Clients that fail over together wait for each other, and evict only strangers.
	mayQueue := a.queue.from[s.peer.Addr()] < s.expected && a.queue.size < a.limits.Known
	if n := len(a.pending[who]); n >= a.limits.PerAddress {
		if mayQueue {
			a.queue.push(s)
			return nil, nil
		}
		return nil, fmt.Errorf("too many connections from this address are waiting to log in (limit %d)", n)
	}
	if a.unknown >= a.limits.Unknown {
		if evicted = a.victimLocked(len(a.pending[who]), mayQueue); evicted == nil {
			if mayQueue {
				a.queue.push(s)
				return nil, nil
			}
			return nil, fmt.Errorf("too many connections are waiting to log in (limit %d)", a.unknown)
		}
		a.removeLocked(evicted)
	}
	a.addLocked(s)
	return evicted, nil
}

func (a *admission) addLocked(s *pendingConn) {
	who := addressGroup(s.peer.Addr())
	a.pending[who] = append(a.pending[who], s)
	a.unknown++
}

// victimLocked returns the pending connection to evict: the oldest from the address with the most
// pending logins. It returns nil unless that address has more than newAddrCount, the count for
// the new connection's address. Connections that are authenticating are exempt; if onlyStrangers
// is set, so are those from the addresses of logged-in clients.
func (a *admission) victimLocked(newAddrCount int, onlyStrangers bool) (found *pendingConn) {
	most := newAddrCount
	for _, here := range a.pending {
		i := slices.IndexFunc(here, func(s *pendingConn) bool { return !s.authenticating && (!onlyStrangers || s.expected == 0) })
		if i < 0 || len(here) < most || len(here) == newAddrCount {
			continue
		}
		if found == nil || len(here) > most || here[i].accepted.Before(found.accepted) {
			most, found = len(here), here[i]
		}
	}
	return found
}

func (a *admission) setAuthenticating(s *pendingConn, authenticating bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	s.authenticating = authenticating
}

func (a *admission) leave(s *pendingConn) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.leaveLocked(s)
}

// leaveLocked removes a connection that has not logged in, and gives its slot to a queued one.
func (a *admission) leaveLocked(s *pendingConn) {
	a.removeLocked(s)
	if a.unknown >= a.limits.Unknown {
		return
	}
	if next := a.queue.pop(func(who netip.Prefix) bool { return len(a.pending[who]) < a.limits.PerAddress }); next != nil {
		a.addLocked(next)
		close(next.admitted)
	}
}

// removeLocked frees the slot of a connection. It is idempotent, because an evicted connection
// is removed again when it ends.
func (a *admission) removeLocked(s *pendingConn) {
	who := addressGroup(s.peer.Addr())
	here := a.pending[who]
	i := slices.Index(here, s)
	if i < 0 {
		return
	}
	a.unknown--
	if a.pending[who] = slices.Delete(here, i, i+1); len(here) == 1 {
		delete(a.pending, who)
	}
}

// full reports whether the limit on logged-in connections is reached. Concurrent logins can
// exceed it by at most Limits.Unknown, the number of connections that may wait to log in.
func (a *admission) full() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.known >= a.limits.Known
}

// promote counts a connection as logged in from now on.
func (a *admission) promote(s *pendingConn) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.known++
	a.leaveLocked(s)
}

func (a *admission) retire() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.known--
}

// addressGroup returns the prefix that counts as one address. An IPv6 host can use a whole
// /64.
func addressGroup(addr netip.Addr) netip.Prefix {
	addr = addr.Unmap().WithZone("")
	bits := addr.BitLen()
	if addr.Is6() {
		bits = 64
	}
	p, err := addr.Prefix(bits)
	if err != nil { // zero addresses all count as one
		return netip.Prefix{}
	}
	return p
}

// Rate limit for logging rejected connections.
const (
	refusalsPerSecond = 2
	refusalBurst      = 20
)

// refusals is a rate-limited log of connections closed by the server.
type refusals struct {
	log   *slog.Logger
	limit *rate.Limiter

	mu         sync.Mutex
	suppressed int
}

func newRefusals(log *slog.Logger) *refusals {
	return &refusals{log: log, limit: rate.NewLimiter(refusalsPerSecond, refusalBurst)}
}

func (r *refusals) note(peer netip.AddrPort, reason error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.limit.Allow() {
		r.suppressed++
		return
	}
	r.log.Warn("client connection closed", "peer", peer, "reason", reason, "others_not_logged", r.suppressed)
	r.suppressed = 0
}
