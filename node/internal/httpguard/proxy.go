package httpguard

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// Client returns the address of the client that made r. If the peer is one of the trusted
// proxies, that is the last address in X-Forwarded-For that is not a trusted proxy too.
// Earlier entries come from the client and are ignored. The port is always the peer's.
func Client(r *http.Request, trusted []netip.Prefix) netip.AddrPort {
	peer, _ := netip.ParseAddrPort(r.RemoteAddr) // the zero value for a peer without an IP address
	client := peer.Addr().Unmap()
	hops := strings.Split(strings.Join(r.Header.Values("X-Forwarded-For"), ","), ",")
	for _, hop := range slices.Backward(hops) {
		if !contains(trusted, client) {
			break
		}
		addr, ok := parseHop(strings.TrimSpace(hop))
		if !ok {
			break
		}
		client = addr.Unmap().WithZone("")
	}
	return netip.AddrPortFrom(client, peer.Port())
}

func contains(networks []netip.Prefix, addr netip.Addr) bool {
	return slices.ContainsFunc(networks, func(p netip.Prefix) bool { return p.Contains(addr.WithZone("")) })
}

// parseHop parses an entry of X-Forwarded-For, to which some proxies add a port.
func parseHop(hop string) (netip.Addr, bool) {
	if withPort, err := netip.ParseAddrPort(hop); err == nil {
		return withPort.Addr(), true
	}
	addr, err := netip.ParseAddr(hop)
	return addr, err == nil
}

// Forwarded reports whether r has a header that proxies add, whether or not its peer is
// trusted.
func Forwarded(r *http.Request) bool {
	return slices.ContainsFunc([]string{"Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-Ip"},
		func(name string) bool { return r.Header[name] != nil })
}
