package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/gossip"
	"github.com/faxmesh/faxmesh/cluster/internal/address"
	"github.com/faxmesh/faxmesh/cluster/link"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// port holds the TCP and UDP sockets of the cluster port and this node's advertised
// addresses.
type port struct {
	mux *peer.Mux
	udp gossip.Packets
	own *address.Own

	mu         sync.Mutex
	clientAddr string // set by Advertise; overrides own
}

// Network provides streams and unreliable datagrams between nodes.
type Network interface {
	peer.Network
	// Packets opens a UDP socket at the given address.
	Packets(at netip.AddrPort) (gossip.Packets, error)
}

// Machine is the host's real network.
type Machine struct{ peer.Machine }

// Packets opens a UDP socket for gossip on addr.
func (Machine) Packets(addr netip.AddrPort) (gossip.Packets, error) {
	return net.ListenUDP("udp", net.UDPAddrFromAddrPort(addr))
}

func (o Options) network() Network {
	if o.Network == nil {
		return Machine{}
	}
	return o.Network
}

// bindAttempts limits the search for a port that is free for both TCP and UDP when the
// configured port is 0.
const bindAttempts = 20

// openPort binds the cluster port and determines its advertised address.
func (c *Cluster) openPort(string) error {
	network, err := c.memberNetwork()
	if err != nil {
		return err
	}
	_, real := network.(Machine)
	known, names := c.opt.loadAddresses()
	c.names = names
	c.links = link.New(link.Config{
		ID:        c.id,
		Site:      c.Site(),
		Network:   network,
		Resolving: names.Over,
		Real:      real,
		Starved:   c.measured.starved,
		Members:   c.roster,
		Others:    c.table.Others,
		Ask:       c.positions.Ask,
		AskOne:    c.positions.Of,
		Logger:    c.opt.Logger,
		Ping:      func(node string) bool { g := c.gossip.Load(); return g != nil && g.Ping(node) },
		Links:     &c.connectivity,
		Dialled:   c.dialled,
	})
	listen := cmp.Or(c.opt.PeerListen, fmt.Sprintf(":%d", peer.Port))
	own := func(name, key string) bool { return name == c.id.Name && c.id.Holds(key) } // regardless of the ledger
	cfg := peer.Config{
		Identity: c.id, Locate: c.roster.Locate, Around: c.links.Around, Network: c.links.Network(), Narrow: c.links.Narrow(), Slack: c.connectSlack, Logger: c.opt.Logger,
		PeerSlack: c.reach.Slack,
		Dialled:   c.dialled,
		Member: func(name, key string) bool {
			if own(name, key) || c.roster.Member(name, key) {
				return true
			}
			if revoked, err := c.ledger.Revoked(key); err == nil && revoked {
				c.knocks.Add(key)
			}
			return false
		},
		Stays: func(name, key string) bool { return own(name, key) || c.roster.Stays(name, key) },
	}
	p := &port{}
	for try := 1; ; try++ {
		var err error
		if p.mux, err = peer.Listen(listen, cfg); err != nil {
			return fax.Errorf(fax.Unavailable, "cannot listen on the cluster port; is another program using it? %v", err)
		}
		p.udp, err = c.opt.network().Packets(p.mux.Addr().AddrPort())
		if err == nil {
			break
		}
		p.mux.Close()
		if _, number, _ := net.SplitHostPort(listen); number != "0" || try == bindAttempts {
			return fax.Errorf(fax.Unavailable, "cannot listen on the cluster port (UDP); is another program using it? %v", err)
		}
	}
	c.port = p
	c.life.onClose(p.mux.Close)
	// Gossip owns the UDP socket once it starts. This covers failures before then; closing
	// twice is harmless.
	c.life.onClose(func() error { p.udp.Close(); return nil })
	c.openAddresses(known)
	return nil
}

// gossipAddr returns the numeric form of this node's advertised address. If its name cannot be
// resolved, it returns the listen address: peers resolve the name themselves.
func (c *Cluster) gossipAddr() (netip.AddrPort, error) {
	ctx, cancel := context.WithTimeout(c.life.ctx, peer.HandshakeTime)
	defer cancel()
	advertised := c.PeerAdvertised()
	all, err := c.names.Resolve(ctx, advertised)
	var dns *net.DNSError
	switch {
	case errors.As(err, &dns):
		c.opt.Logger.Warn("cannot resolve this node's advertised name; starting anyway", "err", err)
		return c.PeerAddr().AddrPort(), nil
	case err != nil || all[0].Port() == 0:
		return netip.AddrPort{}, fax.Errorf(fax.Invalid, "the advertised cluster address %q is not host:port", advertised)
	}
	return all[0], nil
}

// raftStream adapts the multiplexer to Raft's stream layer.
type raftStream struct {
	mux  *peer.Mux
	dial func(ctx context.Context, node string) (net.Conn, error)
}

func (s raftStream) Accept() (net.Conn, error) { return s.mux.Listener(peer.Raft).Accept() }
func (s raftStream) Close() error              { return s.mux.Listener(peer.Raft).Close() }

func (s raftStream) Dial(node string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return s.dial(ctx, node)
}

// gossipStream adapts one protocol of the multiplexer for gossip.
type gossipStream struct {
	net.Listener
	mux   *peer.Mux
	proto peer.Proto
}

func (p *port) gossip(proto peer.Proto) gossipStream {
	return gossipStream{p.mux.Listener(proto), p.mux, proto}
}

func (s gossipStream) DialNode(ctx context.Context, node string) (net.Conn, error) {
	return s.mux.Dial(ctx, node, s.proto)
}
