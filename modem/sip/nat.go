package sip

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	sipgo "github.com/emiago/sipgo/sip"
)

// mapping is a local SIP address, and the address at which the server sees it.
type mapping struct{ local, public netip.AddrPort }

// learnsAddress reports whether the trunk announces the address that its server reports.
func (c *Config) learnsAddress() bool { return c.Register && !c.Advertise.IsValid() }

// publicAddr returns the address for Contact and SDP. Via keeps the local address, so that the server
// still recognizes the NAT and reports its changes.
func (t *Trunk) publicAddr(local netip.AddrPort) netip.AddrPort {
	switch m := t.nat.Load(); {
	case !t.cfg.learnsAddress():
	case m == nil:
		if addr, _ := netip.ParseAddr(t.cfg.Memory.Recall(topicAddress)[""]); translates(local.Addr(), addr) {
			return netip.AddrPortFrom(addr, local.Port())
		}
	case m.local == local:
		return m.public
	case m.local.Addr() == local.Addr(): // another connection
		return netip.AddrPortFrom(m.public.Addr(), local.Port())
	}
	return local
}

// announcedAddr returns the publicAddr for the given server.
func (t *Trunk) announcedAddr(ctx context.Context, to hop) (netip.AddrPort, error) {
	local, err := t.endpoint.localAddr(ctx, to)
	return t.publicAddr(local), err
}

// ownAddr returns the address of this machine from which a server is reached, or the zero value.
func (c *Config) ownAddr(server hop) netip.Addr {
	if addr, ok := c.mediaAddr(server.addr.Addr()); ok {
		return addr
	}
	return c.Listen.Addr()
}

// PrivateAddr returns the local address and true if the Trunk announces a public address that it
// has learned, and the router has changed the SIP port. It may change the media ports too, so that the
// announced ones are closed. Many routers change only a port that another machine uses.
func (t *Trunk) PrivateAddr() (netip.Addr, bool) {
	m := t.nat.Load()
	if m == nil || m.local.Port() == m.public.Port() {
		return netip.Addr{}, false
	}
	return m.local.Addr(), true
}

func portRemedy(private netip.Addr) string {
	return fmt.Sprintf("make the router keep source ports, or set ADVERTISE=%v so that the server recognizes the NAT", private)
}

// mediaRemedy returns advice for a call in which no media has arrived.
func (t *Trunk) mediaRemedy() string {
	if private, changesPorts := t.PrivateAddr(); changesPorts {
		return portRemedy(private)
	}
	return "open the media ports in the firewall and, behind NAT, advertise the public address"
}

// translates reports whether a NAT on this side can explain that the server sees local as seen. If
// a public address turns into a private one, a load balancer stands before the server.
func translates(local, seen netip.Addr) bool {
	return seen != local && seen.IsGlobalUnicast() && seen.Is4() == local.Is4() && (local.IsPrivate() || !seen.IsPrivate())
}

// reportedSource returns the source of a request as its response reports it (RFC 3581). The address
// and the port may each be missing.
func reportedSource(res *sipgo.Response) netip.AddrPort {
	via := value(res, "Via")
	addr, _ := netip.ParseAddr(strings.Trim(param(via, "received"), "[]"))
	port, _ := strconv.ParseUint(param(via, "rport"), 10, 16)
	return netip.AddrPortFrom(addr.Unmap().WithZone(""), uint16(port))
}

// learnAddress takes the public address from a server's response, and reports whether it has changed.
func (t *Trunk) learnAddress(ctx context.Context, server hop, res *sipgo.Response) (changed bool) {
	local, err := t.endpoint.localAddr(ctx, server)
	if err != nil || !t.cfg.learnsAddress() {
		return false
	}
	m, lesson := mapping{local, local}, ""
	if seen := reportedSource(res); translates(local.Addr(), seen.Addr()) {
		m.public, lesson = netip.AddrPortFrom(seen.Addr(), cmp.Or(seen.Port(), local.Port())), seen.Addr().String()
	}
	changed = t.publicAddr(local) != m.public
	t.nat.Store(&m)
	// Machines with different routes must not keep overwriting each other's lesson.
	if changed || oneOf(t.cfg.Memory.Recall(topicAddress)[""], "", lesson) {
		t.cfg.Memory.Learn(topicAddress, "", lesson, registrationMemory)
	}
	return changed
}
