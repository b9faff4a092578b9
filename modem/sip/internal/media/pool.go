// Package media carries the media of SIP calls: G.711 in RTP or SRTP, and T.38 in UDPTL.
//
// A Pool owns a range of UDP ports and the clock of all its calls. A Session is the media
// of one call. It has one port, which serves audio and T.38 alike, so a NAT binding survives
// the switch between them.
package media

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"runtime"
	"sync"
	"time"

	"golang.org/x/net/ipv4"
	"golang.org/x/net/ipv6"

	"github.com/faxmesh/faxmesh/modem/t38"
)

// ErrNoPort means that no port of the range could be opened.
var ErrNoPort = errors.New("no free media port")

// maxCatchUp limits the ticks that are run back to back after a stall. Line time loses the
// rest, so that a stall of this process does not expire the timers of its calls.
const maxCatchUp = 10

// Conn is a UDP socket. *net.UDPConn implements it.
type Conn interface {
	ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error)
	WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error)
	Close() error
}

// Config configures a Pool.
type Config struct {
	// Addr is the local address to bind. The zero value means all addresses.
	Addr netip.Addr
	// MinPort and MaxPort are the inclusive port range. Each call takes one even port. If
	// both are 0, the operating system chooses the ports.
	MinPort, MaxPort uint16
	// DSCP is the code point with which real sockets mark their packets (RFC 2474).
	DSCP int
	// Listen opens a socket. If nil, real sockets are used. Simulations replace it.
	Listen func(netip.AddrPort) (Conn, error)
}

// Pool opens Sessions and drives them from one shared clock. It is safe for concurrent use.
type Pool struct {
	cfg          Config
	first, count int // the lowest even port, and the number of even ports

	mu       sync.Mutex
	next     int // index of the next port to try
	sessions map[*Session]struct{}
	ticking  bool
}

// NewPool returns a Pool. It holds no socket or goroutine while no Session is open, so it
// needs no closing.
func NewPool(cfg Config) (*Pool, error) {
	first := int(cfg.MinPort) + int(cfg.MinPort)%2
	if first > int(cfg.MaxPort) || first == 0 && cfg.MaxPort != 0 {
		return nil, fmt.Errorf("media port range %d-%d is invalid: it must start above 0 and include an even port", cfg.MinPort, cfg.MaxPort)
	}
	if cfg.Listen == nil {
		cfg.Listen = cfg.listenUDP
	}
	return &Pool{cfg: cfg, first: first, count: (int(cfg.MaxPort)-first)/2 + 1, sessions: map[*Session]struct{}{}}, nil
}

func (c Config) listenUDP(addr netip.AddrPort) (Conn, error) {
	conn, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(addr))
	if err != nil {
		return nil, err
	}
	// A socket may lack one of the IP versions, and Windows marks packets only by policy.
	_ = ipv4.NewConn(conn).SetTOS(c.DSCP << 2)
	_ = ipv6.NewConn(conn).SetTrafficClass(c.DSCP << 2)
	return conn, nil
}

// Open reserves a media port for a call and returns its Session, which must be closed. calling
// is true for an outgoing call. Ports are used in rotation, so that late packets of one call do
// not reach the next. The error wraps ErrNoPort.
func (p *Pool) Open(calling bool) (*Session, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var err error
	for range p.count {
		port := uint16(p.first + 2*p.next)
		p.next = (p.next + 1) % p.count
		var conn Conn
		if conn, err = p.cfg.Listen(netip.AddrPortFrom(p.cfg.Addr, port)); err != nil {
			continue
		}
		if udp, ok := conn.(*net.UDPConn); ok {
			port = udp.LocalAddr().(*net.UDPAddr).AddrPort().Port()
		}
		s := newSession(p, conn, port, calling)
		p.sessions[s] = struct{}{}
		if !p.ticking {
			p.ticking = true
			go p.run()
		}
		return s, nil
	}
	return nil, fmt.Errorf("%w in the range %d-%d: %w", ErrNoPort, p.cfg.MinPort, p.cfg.MaxPort, err)
}

func (p *Pool) remove(s *Session) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.sessions, s)
}

// run ticks all sessions until none is left.
func (p *Pool) run() {
	var sessions []*Session
	for due := time.Now(); ; {
		due = due.Add(t38.Tick)
		late := time.Since(due)
		if late > maxCatchUp*t38.Tick {
			due = time.Now()
		}
		time.Sleep(time.Until(due))
		if sessions = p.appendSessions(sessions[:0]); len(sessions) == 0 {
			return
		}
		if late > maxCatchUp*t38.Tick {
			for _, s := range sessions {
				s.noteStall(late)
			}
		}
		tickAll(sessions)
		clear(sessions)
	}
}

// appendSessions appends the open sessions to dst. If there are none, it marks the pool's ticker
// goroutine as stopped, so that Open starts a new one.
func (p *Pool) appendSessions(dst []*Session) []*Session {
	p.mu.Lock()
	defer p.mu.Unlock()
	for s := range p.sessions {
		dst = append(dst, s)
	}
	p.ticking = len(dst) > 0
	return dst
}

// tickAll ticks each session once, on several processors if there are many.
func tickAll(sessions []*Session) {
	const minShare = 32
	share := max(minShare, len(sessions)/runtime.GOMAXPROCS(0)+1)
	tick := func(part []*Session) {
		for _, s := range part {
			s.tick()
		}
	}
	var wg sync.WaitGroup
	for ; len(sessions) > share; sessions = sessions[share:] {
		part := sessions[:share]
		wg.Go(func() { tick(part) })
	}
	tick(sessions)
	wg.Wait()
}
