package sip

import (
	"cmp"
	"context"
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
