package sip

import (
	"errors"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/modem/sip/internal/media"
)

// guardedPacketConn is the UDP socket as sipgo sees it. It diverts datagrams from addresses that
// are not admitted, before they start a transaction, and it hides errors that concern a single
// datagram, after which sipgo would stop reading.
type guardedPacketConn struct {
	net.PacketConn // nil: sipgo sets no deadlines
	conn           media.Conn
	local          netip.AddrPort
	gate           gate

	once    sync.Once
	reading chan struct{} // closed by the first read, when sipgo has taken the socket over
}

func (c *guardedPacketConn) ReadFrom(b []byte) (int, net.Addr, error) {
	c.once.Do(func() { close(c.reading) })
	for {
		n, from, err := c.conn.ReadFromUDPAddrPort(b)
		if errors.Is(err, net.ErrClosed) {
			return 0, nil, err
		}
		from = unmap(from)
		switch {
		case err != nil:
		case c.gate.Trusts(from.Addr()):
			return n, net.UDPAddrFromAddrPort(from), nil
		default:
			c.gate.refuseDatagram(from.Addr(), b[:n])
		}
	}
}

func (c *guardedPacketConn) WriteTo(b []byte, to net.Addr) (int, error) {
	return c.conn.WriteToUDPAddrPort(b, addrPort(to.String()))
}

func (c *guardedPacketConn) LocalAddr() net.Addr { return net.UDPAddrFromAddrPort(c.local) }
func (c *guardedPacketConn) Close() error        { return c.conn.Close() }

// guardedListener accepts only connections from admitted addresses, and outlasts errors such
// as a lack of file descriptors.
type guardedListener struct {
	net.Listener
	gate gate
}

func (l guardedListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		switch {
		case errors.Is(err, net.ErrClosed):
			return nil, err
		case err != nil:
			time.Sleep(100 * time.Millisecond)
		case l.gate.Trusts(addrPort(conn.RemoteAddr().String()).Addr()):
			return conn, nil
		default:
			l.gate.refuseConn(conn)
		}
	}
}

// addrPort parses the address of a socket. It returns the zero value if s is none.
func addrPort(s string) netip.AddrPort {
	a, _ := netip.ParseAddrPort(s)
	return unmap(a)
}

func unmap(a netip.AddrPort) netip.AddrPort { return netip.AddrPortFrom(a.Addr().Unmap(), a.Port()) }

// sourceAddr returns the local address from which the system reaches remote. It sends nothing.
func sourceAddr(remote netip.AddrPort) (netip.Addr, error) {
	conn, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(remote))
	if err != nil {
		return netip.Addr{}, err
	}
	defer conn.Close()
	return addrPort(conn.LocalAddr().String()).Addr(), nil
}
