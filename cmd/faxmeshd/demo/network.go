package demo

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/gossip"
)

// Limits of the data in flight, in one direction of a connection.
const (
	segmentSize = 32 << 10
	maxSegments = 64
)

// uplink is a site's simulated link to the others. It delays the traffic of real loopback sockets.
// While it is down, it drops datagrams and holds back streams, without notifying either end.
type uplink struct {
	delay time.Duration // in each direction

	mu       sync.Mutex
	restored chan struct{} // nil while the link is up
}

func (u *uplink) set(up bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if up && u.restored != nil {
		close(u.restored)
		u.restored = nil
	} else if !up && u.restored == nil {
		u.restored = make(chan struct{})
	}
}

// route is the uplinks between two nodes.
type route []*uplink

func (r route) delay() (sum time.Duration) {
	for _, u := range r {
		sum += u.delay
	}
	return sum
}

// outage returns nil if the route is up, and otherwise a channel that is closed when that may have changed.
func (r route) outage() <-chan struct{} {
	for _, u := range r {
		u.mu.Lock()
		restored := u.restored
		u.mu.Unlock()
		if restored != nil {
			return restored
		}
	}
	return nil
}

func (r route) waitUp(ctx context.Context) error {
	for restored := r.outage(); restored != nil; restored = r.outage() {
		select {
		case <-restored:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// carry copies one direction of a connection until it ends, and then closes to.
func (r route) carry(to, from net.Conn) {
	type segment struct {
		data []byte // empty at the end of the stream
		due  time.Time
	}
	inFlight := make(chan segment, maxSegments)
	go func() {
		defer close(inFlight)
		buf := make([]byte, segmentSize)
		for {
			n, err := from.Read(buf)
			inFlight <- segment{slices.Clone(buf[:n]), time.Now().Add(r.delay())}
			if err != nil {
				return
			}
		}
	}()
	defer to.Close()
	for s := range inFlight {
		time.Sleep(time.Until(s.due))
		if r.waitUp(context.Background()) == nil && len(s.data) > 0 {
			_, _ = to.Write(s.data) // if to is closed, the opposite direction closes from
		}
	}
}

// siteNetwork is the cluster.Network of one node.
type siteNetwork struct {
	cluster.Machine
	routeTo func(addr string) route
}

func (n siteNetwork) Dial(ctx context.Context, addr string) (net.Conn, error) {
	r := n.routeTo(addr)
	if err := r.waitUp(ctx); err != nil {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: err}
	}
	socket, err := n.Machine.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	near, far := net.Pipe()
	go r.carry(socket, far)
	go r.carry(far, socket)
	return routedConn{near, socket}, nil
}

// routedConn is a pipe with the addresses of the socket behind it.
type routedConn struct {
	net.Conn
	socket net.Conn
}

func (c routedConn) LocalAddr() net.Addr  { return c.socket.LocalAddr() }
func (c routedConn) RemoteAddr() net.Addr { return c.socket.RemoteAddr() }

func (n siteNetwork) Packets(at netip.AddrPort) (gossip.Packets, error) {
	socket, err := n.Machine.Packets(at)
	if err != nil {
		return nil, err
	}
	return routedPackets{socket, n.routeTo}, nil
}

type routedPackets struct {
	gossip.Packets
	routeTo func(addr string) route
}

func (p routedPackets) WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error) {
	r := p.routeTo(netip.AddrPortFrom(to.Addr().Unmap(), to.Port()).String())
	if r.outage() == nil {
		b = slices.Clone(b)
		time.AfterFunc(r.delay(), func() { _, _ = p.Packets.WriteToUDPAddrPort(b, to) }) // a datagram may be lost
	}
	return len(b), nil
}

// networkOf returns the network as the node of a site sees it.
func (s *env) networkOf(from *site) siteNetwork {
	return siteNetwork{routeTo: func(addr string) route {
		for _, to := range s.sites {
			if to.peerAddr == addr && to != from {
				return route{&from.uplink, &to.uplink}
			}
		}
		return nil
	}}
}
