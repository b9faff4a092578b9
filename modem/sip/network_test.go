package sip

import (
	"bytes"
	"errors"
	"net"
	"net/netip"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/modem/sip/internal/media"
)

// The addresses on the simulated network.
var (
	trunkAddr   = netip.MustParseAddrPort("192.0.2.1:5060")
	carrierAddr = netip.MustParseAddrPort("192.0.2.2:5060")
)

// network simulates UDP in memory, for tests in virtual time.
type network struct {
	mu      sync.Mutex
	sockets map[netip.AddrPort]*socket
	drop    func(to netip.AddrPort, data []byte) bool // may be nil; called under mu
}

// simulate runs a subtest in virtual time. It fails if a socket or goroutine is left behind.
//
//go:noinline
func simulate(t *testing.T, name string, test func(*testing.T, *network)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			n := &network{sockets: map[netip.AddrPort]*socket{}}
			t.Cleanup(func() {
				time.Sleep(time.Minute) // virtual: lets the last timers expire
				n.mu.Lock()
				defer n.mu.Unlock()
				for addr := range n.sockets {
					t.Errorf("the socket %v is still open", addr)
				}
			})
			test(t, n)
		})
	})
}

// open opens a Trunk on the network. By default it is at trunkAddr and has the carrier as server.
func (n *network) open(t *testing.T, cfg Config) *Trunk {
	t.Helper()
	trunk, err := Open(n.attach(cfg))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { trunk.Close() })
	return trunk
}

func (n *network) attach(cfg Config) Config {
	if !cfg.Listen.IsValid() {
		cfg.Listen = trunkAddr
	}
	if cfg.Server == "" {
		cfg.Server = carrierAddr.Addr().String()
	}
	if cfg.MaxPort == 0 {
		cfg.MinPort, cfg.MaxPort = 10000, 10999
	}
	cfg.simulatedUDP = n.listen
	return cfg
}

type datagram struct {
	from netip.AddrPort
	data []byte
}

type socket struct {
	*network
	addr   netip.AddrPort
	in     chan datagram
	closed chan struct{}
}

func (n *network) listen(addr netip.AddrPort) (media.Conn, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.sockets[addr] != nil {
		return nil, errors.New("address in use")
	}
	n.sockets[addr] = &socket{network: n, addr: addr, in: make(chan datagram, 1024), closed: make(chan struct{})}
	return n.sockets[addr], nil
}

func (s *socket) WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if peer := s.sockets[to]; peer != nil && len(peer.in) < cap(peer.in) && (s.drop == nil || !s.drop(to, b)) {
		peer.in <- datagram{s.addr, bytes.Clone(b)}
	}
	return len(b), nil
}

func (s *socket) ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error) {
	select {
	case d := <-s.in:
		return copy(b, d.data), d.from, nil
	case <-s.closed:
		return 0, netip.AddrPort{}, net.ErrClosed
	}
}

func (s *socket) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sockets[s.addr] == s {
		delete(s.sockets, s.addr)
		close(s.closed)
	}
	return nil
}
