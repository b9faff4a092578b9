package join

import (
	"maps"
	"net"
	"net/netip"
	"sync"

	"golang.org/x/time/rate"
)

// Rate limits for failed join attempts. A 128-bit secret cannot be guessed; the limits only
// keep attempts cheap for the cluster.
const (
	addrBurst       = 10   // failures from one address
	globalBurst     = 100  // failures from all addresses
	addrRate        = 1.0  // per second, from one address
	globalRate      = 10.0 // per second, from all addresses
	maxTrackedAddrs = 1024
	noteBurst       = 10  // activity entries
	noteRate        = 0.1 // activity entries per second
)

// failureLimiter rate-limits failed join attempts. Successful joins are not counted, so
// many nodes can join at once. It is safe for concurrent use.
type failureLimiter struct {
	mu    sync.Mutex
	from  map[netip.Prefix]*rate.Limiter
	all   *rate.Limiter
	notes *rate.Limiter
}

func newFailureLimiter() *failureLimiter {
	return &failureLimiter{
		from:  map[netip.Prefix]*rate.Limiter{},
		all:   rate.NewLimiter(globalRate, globalBurst),
		notes: rate.NewLimiter(noteRate, noteBurst),
	}
}

// origin returns the rate-limiting key for addr: the IPv4 address or the IPv6 /64.
func origin(addr net.Addr) netip.Prefix {
	tcp, ok := addr.(*net.TCPAddr)
	if !ok {
		return netip.Prefix{}
	}
	ip := tcp.AddrPort().Addr().Unmap().WithZone("")
	bits := 32
	if ip.Is6() {
		bits = 64
	}
	p, _ := ip.Prefix(bits) // bits is valid for the address
	return p
}

func (g *failureLimiter) allow(from netip.Prefix) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	own := g.from[from]
	return g.all.Tokens() >= 1 && (own == nil || own.Tokens() >= 1)
}

// recordFailure counts a failed attempt and reports whether to add it to the activity
// record.
func (g *failureLimiter) recordFailure(from netip.Prefix) (note bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	own := g.from[from]
	if own == nil {
		if len(g.from) >= maxTrackedAddrs {
			g.evict()
		}
		own = rate.NewLimiter(addrRate, addrBurst)
		g.from[from] = own
	}
	own.Allow()
	g.all.Allow()
	return g.notes.Allow()
}

// evict shrinks the per-address rate limit table, dropping idle addresses first. Dropped
// addresses remain subject to the global limit.
func (g *failureLimiter) evict() {
	maps.DeleteFunc(g.from, func(_ netip.Prefix, l *rate.Limiter) bool { return l.Tokens() >= addrBurst })
	for from := range g.from {
		if len(g.from) < maxTrackedAddrs {
			return
		}
		delete(g.from, from)
	}
}
