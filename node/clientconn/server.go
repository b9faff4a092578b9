package clientconn

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// acceptPause is the delay after a failed accept, for example when out of file descriptors.
const acceptPause = 100 * time.Millisecond

// Config configures a Server.
type Config struct {
	Desk Desk
	// TLS holds the node's certificate chain. The server enforces TLS 1.3 and requests no
	// client certificate.
	TLS    *tls.Config
	Logger *slog.Logger
	Limits Limits
	// ClientsFrom, if not nil, returns the number of clients that are logged in from an
	// address at any node, including failed ones. That many connections from the address
	// may queue for admission instead of being refused.
	ClientsFrom func(netip.Addr) int
	// WebURL, if not nil, returns fax.Session.Web for a client at the given address.
	WebURL func(peer netip.Addr) string
	// Refuse, if not nil, can reject a command before it reaches the desk. Tests use it to
	// inject failures.
	Refuse func(command string) error
	// Sheds, if not nil, reports whether clients should move to other nodes.
	Sheds func() bool
}

// Server serves the client protocol.
type Server struct {
	desk     Desk
	tls      *tls.Config
	log      *slog.Logger
	refusals *refusals
	admit    *admission
	refuse   func(command string) error
	webURL   func(peer netip.Addr) string
	expected func(netip.Addr) int // Config.ClientsFrom
	ctx      context.Context      // canceled by Close
	cancel   context.CancelFunc
	wg       sync.WaitGroup // connections, listeners

	sheds   func() bool
	welcome atomic.Pointer[context.Context] // done when the present clients must leave

	mu        sync.Mutex
	listeners map[net.Listener]bool
	closed    bool
}

// New returns a Server, which is idle until Serve is called.
func New(c Config) (*Server, error) {
	if c.Desk == nil || c.TLS == nil || c.Logger == nil {
		return nil, errors.New("clientconn: Desk, TLS and Logger are required")
	}
	config := c.TLS.Clone()
	config.MinVersion = tls.VersionTLS13
	config.ClientAuth = tls.NoClientCert
	config.SessionTicketsDisabled = true // clients never resume: every connection authenticates afresh
	if c.Refuse == nil {
		c.Refuse = func(string) error { return nil }
	}
	if c.ClientsFrom == nil {
		c.ClientsFrom = func(netip.Addr) int { return 0 }
	}
	ctx, cancel := context.WithCancel(context.Background())
	s := &Server{
		desk:     c.Desk,
		tls:      config,
		log:      c.Logger,
		refusals: newRefusals(c.Logger),
		admit:    newAdmission(c.Limits),
		refuse:   c.Refuse, webURL: c.WebURL,
		expected:  c.ClientsFrom,
		ctx:       ctx,
		cancel:    cancel,
		listeners: map[net.Listener]bool{},
		sheds:     c.Sheds,
	}
	dismiss := s.renewWelcome()
	if s.sheds != nil {
		s.wg.Go(func() { s.shed(dismiss) })
	}
	return s, nil
}

// Serve accepts connections until Close, and then returns nil. It takes ownership of the
// listener.
func (s *Server) Serve(ln net.Listener) error {
	if !s.addListener(ln) {
		_ = ln.Close()
		return nil
	}
	defer s.wg.Done()
	defer s.dropListener(ln)
	for {
		conn, err := ln.Accept()
		switch {
		case err == nil:
			s.handleConn(conn)
		case s.ctx.Err() != nil:
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("cannot accept clients on %s: %w", ln.Addr(), err)
		default:
			s.log.Error("cannot accept a connection on the client port; will retry", "listener", ln.Addr().String(), "err", err)
			if pause.For(s.ctx, acceptPause) != nil {
				return nil
			}
		}
	}
}

// Close tells all clients to reconnect elsewhere and waits for their connections to end.
func (s *Server) Close() error {
	s.mu.Lock()
	s.closed = true
	s.cancel() // first, so that Serve treats the Accept error as a shutdown
	for ln := range s.listeners {
		_ = ln.Close()
	}
	s.mu.Unlock()
	s.wg.Wait()
	return nil
}

func (s *Server) addListener(ln net.Listener) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return false
	}
	s.listeners[ln] = true
	s.wg.Add(1)
	return true
}

func (s *Server) dropListener(ln net.Listener) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.listeners, ln)
	_ = ln.Close()
}

func (s *Server) handleConn(raw net.Conn) {
	peer := addrPort(raw.RemoteAddr())
	pending := &pendingConn{peer: peer, accepted: time.Now(), expected: s.expected(peer.Addr()), close: func() { _ = raw.Close() }}
	evicted, err := s.admit.enter(pending)
	if err != nil {
		s.refusals.note(peer, err)
		_ = raw.Close()
		return
	}
	if evicted != nil {
		s.refusals.note(evicted.peer, errEvicted)
		evicted.close()
	}
	s.wg.Go(func() {
		if err := s.admit.await(s.ctx, pending); err != nil {
			if s.ctx.Err() == nil {
				s.refusals.note(peer, err)
			}
			_ = raw.Close()
			return
		}
		if s.sheds != nil && s.sheds() {
			_ = pause.For(s.ctx, shedDelay) // serve notices a shutdown
		}
		wire.LimitSocket(raw)
		c := &conn{server: s, peer: peer, pending: pending, log: s.log.With("peer", peer),
			transfers: make(chan struct{}, wire.MaxTransfers), lists: make(chan struct{}, maxLists), streams: map[uint32]*stream{}}
		err := c.serve(raw)
		c.leave()
		if err != nil {
			s.refusals.note(peer, err)
		}
	})
}

// errEvicted is logged for a connection that was evicted before login.
var errEvicted = errors.New("this connection was closed to make room for a new one: too many connections are waiting to log in, most of them from this address")

func addrPort(a net.Addr) netip.AddrPort {
	if tcp, ok := a.(*net.TCPAddr); ok {
		p := tcp.AddrPort()
		return netip.AddrPortFrom(p.Addr().Unmap(), p.Port())
	}
	return netip.AddrPort{} // non-TCP addresses all count as one
}
