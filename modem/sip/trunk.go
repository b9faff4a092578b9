// Package sip connects fax calls to a SIP trunk or PBX.
//
// A Trunk owns the sockets and the registration of one account. Its Channels implement
// modem.Phone, one call at a time each. A call starts in G.711 and switches to T.38 where the
// peer agrees; the T.30 engine sees one line.Line throughout.
//
// Parsing, transports and transactions come from github.com/emiago/sipgo. Dialogs, session
// timers, server lookup and the SDP negotiation are implemented here.
//
// SIP is accepted only from the server's addresses and from Config.Allow. Media is accepted
// from those and from the address in the SDP.
package sip

import (
	"context"
	"crypto/rand"
	"errors"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/sip/internal/media"
)

// closeTimeout is how long Close waits for the responses to BYE and to the last REGISTER.
const closeTimeout = 4 * time.Second

// keysInClear is the warning for SRTP without TLS.
const keysInClear = "without TLS, anyone who can read the SIP messages can decrypt the SRTP audio"

// ErrClosed is returned by the Channels of a closed Trunk.
var ErrClosed = errors.New("the SIP trunk is closed")

// Trunk is the connection to a carrier or PBX. It is safe for concurrent use.
type Trunk struct {
	onOverflow atomic.Pointer[func(modem.Ring)]

	cfg      Config
	endpoint *endpoint
	ports    *media.Pool
	secret   string       // makes the tags of incoming calls unpredictable
	rings    chan *ring   // to the Channels that wait
	serving  atomic.Int32 // the number of server transactions
	warnings rate.Sometimes
	refusals refusalLog

	tryingFrom  chan struct{}             // holds a token during a fromTrial
	failedLogin atomic.Pointer[time.Time] // when NumberInFrom last caused one
	nat         atomic.Pointer[mapping]   // nil until the server has responded

	strangeDatagrams, strangeConns chan struct{} // hold a token for each that is being examined

	// closing ends when Close is called, and ctx when the last requests have had their time.
	closing, ctx   context.Context
	startClose     context.CancelCauseFunc
	stop           context.CancelCauseFunc
	closeOnce      sync.Once
	tasks, endings tasks

	trusted atomic.Pointer[[]netip.Addr] // the server's recent addresses, oldest first

	mu           sync.Mutex
	calls        map[string]*call // by Dialog.ID; nil while an incoming call rings
	servers      []hop            // the one that responded last comes first
	origins      map[hop]origin   // of the servers
	resolved     time.Time
	primaryTried time.Time // see Trunk.contactServers
	serviceRoute []string  // from the registrar (RFC 3608)
	routeHosts   map[string]routeHost
	tls          tlsUse
	strangers    []Stranger
	state        State
	standby      bool
	interrupt    context.CancelFunc // ends the monitor's current round; see monitor
	recheck      chan struct{}      // asks the monitor to check the server now
}

// Open binds the SIP port and returns. Registration proceeds in the background; see State.
func Open(cfg Config) (*Trunk, error) {
	t, err := open(cfg)
	if err != nil {
		return nil, err
	}
	if cfg.SRTP == SRTPRequire && cfg.Transport != TLS {
		t.cfg.Log.Warn("SRTP is required, but the transport is not set to TLS; " + keysInClear)
	}
	t.spawnEnding(t.monitor)
	return t, nil
}

// open returns a Trunk that neither registers nor checks its server.
func open(cfg Config) (*Trunk, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	t := &Trunk{
		cfg:              cfg.withDefaults(),
		secret:           rand.Text(),
		rings:            make(chan *ring),
		calls:            map[string]*call{},
		warnings:         rate.Sometimes{Interval: 10 * time.Minute},
		recheck:          make(chan struct{}, 1),
		standby:          cfg.Standby,
		state:            State{Err: ErrStarting},
		interrupt:        func() {},
		tryingFrom:       make(chan struct{}, 1),
		strangeDatagrams: make(chan struct{}, maxExamined),
		strangeConns:     make(chan struct{}, maxExamined),
		routeHosts:       map[string]routeHost{},
	}
	t.trusted.Store(new([]netip.Addr))
	for _, entry := range cfg.destinations() {
		host, _, _ := splitHost(entry)
		if addr, err := netip.ParseAddr(host); err == nil {
			t.trust(addr.Unmap())
		}
	}
	var err error
	t.ports, err = media.NewPool(media.Config{Addr: cfg.Listen.Addr(), MinPort: cfg.MinPort, MaxPort: cfg.MaxPort, DSCP: cfg.DSCP, Listen: cfg.simulatedUDP})
	if err != nil {
		return nil, err
	}
	if t.endpoint, err = listen(&t.cfg, t); err != nil {
		return nil, err
	}
	t.ctx, t.stop = context.WithCancelCause(context.Background())
	t.closing, t.startClose = context.WithCancelCause(t.ctx)
	t.endpoint.serve(t.observe, t.handle)
	return t, nil
}

// Addr returns the local SIP address. With TLS and no certificate, nothing listens there.
func (t *Trunk) Addr() netip.AddrPort { return t.endpoint.addr }

// Close hangs up all calls, removes the registration and releases the sockets. It waits a few
// seconds at most for the server's responses.
func (t *Trunk) Close() error {
	t.closeOnce.Do(func() {
		t.startClose(ErrClosed)
		for _, c := range t.activeCalls() {
			c.hangUp(ErrClosed)
		}
		timeout := time.AfterFunc(closeTimeout, func() { t.stop(ErrClosed) })
		t.endings.wait()
		timeout.Stop()
		t.stop(ErrClosed)
		t.endpoint.close()
		t.tasks.wait()
	})
	return nil
}

func (t *Trunk) activeCalls() (calls []*call) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, c := range t.calls {
		if c != nil {
			calls = append(calls, c)
		}
	}
	return calls
}

// spawn runs f in a goroutine, or returns false if the Trunk is closed. f must return when t.ctx
// is done.
func (t *Trunk) spawn(f func()) bool { return t.tasks.start(f) }

// spawnEnding is like spawn for work that ends a call or the registration, which Close lets
// finish within closeTimeout.
func (t *Trunk) spawnEnding(f func()) bool { return t.endings.start(f) || t.spawn(f) }

// tasks is a group of goroutines that takes no new ones once it has been waited for.
type tasks struct {
	mu      sync.Mutex
	running int
	idle    chan struct{} // set by wait; closed when running reaches 0
}

func (g *tasks) start(f func()) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.idle != nil && g.running == 0 {
		return false
	}
	g.running++
	go func() {
		f()
		g.mu.Lock()
		defer g.mu.Unlock()
		if g.running--; g.running == 0 && g.idle != nil {
			close(g.idle)
		}
	}()
	return true
}

func (g *tasks) wait() {
	g.mu.Lock()
	g.idle = make(chan struct{})
	if g.running == 0 {
		close(g.idle)
	}
	g.mu.Unlock()
	<-g.idle
}

// Trusts reports whether addr belongs to the trunk.
func (t *Trunk) Trusts(addr netip.Addr) bool {
	return slices.Contains(*t.trusted.Load(), addr) ||
		slices.ContainsFunc(t.cfg.Allow, func(p netip.Prefix) bool { return p.Contains(addr) })
}

// trust adds addr to the server addresses from which SIP is accepted. Earlier addresses are
// kept, up to a limit, because calls may continue with a server that DNS no longer lists.
func (t *Trunk) trust(addr netip.Addr) {
	t.mu.Lock()
	defer t.mu.Unlock()
	list := append(slices.DeleteFunc(slices.Clone(*t.trusted.Load()), func(a netip.Addr) bool { return a == addr }), addr)
	list = list[max(0, len(list)-2*maxServers):]
	t.trusted.Store(&list)
}

// sleep waits for d and reports whether ctx is still active.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
