package sip

import (
	"net/netip"

	"github.com/faxmesh/faxmesh/modem/sip/internal/media"
)

// Network opens UDP sockets in place of the machine's network, for simulations.
type Network interface {
	ListenUDP(netip.AddrPort) (PacketConn, error)
}

// PacketConn is a socket of a Network. *net.UDPConn implements it.
type PacketConn interface {
	ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error)
	WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error)
	Close() error
}

// UseNetwork makes SIP and media use n. Listen must have an address, and the transport must be UDP.
func (c *Config) UseNetwork(n Network) {
	c.simulatedUDP = func(addr netip.AddrPort) (media.Conn, error) { return n.ListenUDP(addr) }
}
