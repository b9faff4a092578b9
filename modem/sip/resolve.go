package sip

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/miekg/dns"
)

const (
	// maxServers limits the number of server addresses that are tried and trusted.
	maxServers   = 64
	dnsTimeout   = 20 * time.Second
	naptrTimeout = 2 * time.Second
	routeTimeout = time.Second // a call waits for this lookup
)

// hop is the address and transport of a SIP server.
type hop struct {
	transport Transport
	addr      netip.AddrPort
}

func (h hop) String() string { return fmt.Sprintf("%v (%s)", h.addr, h.transport.upper()) }

func (t Transport) upper() string { return strings.ToUpper(string(t)) }

func (t Transport) defaultPort() uint16 {
	if t == TLS {
		return 5061
	}
	return 5060
}

// service is the name of the SRV records for a transport.
type service struct {
	transport Transport
	name      string
}

var (
	srvPrefixes   = map[Transport]string{UDP: "_sip._udp.", TCP: "_sip._tcp.", TLS: "_sips._tcp."}
	naptrServices = map[string]Transport{"SIP+D2U": UDP, "SIP+D2T": TCP, "SIPS+D2T": TLS}
)

// origin is the place of a server address in the configuration and in DNS.
type origin struct {
	entry string // of Config.destinations
	rank  int    // 0 for the primary servers; servers of one rank share the load
}

// resolve returns the addresses of the servers in the order in which to try them. It fails if there is none.
func resolve(ctx context.Context, cfg *Config) (hops []hop, origins map[hop]origin, err error) {
	ctx, cancel := context.WithTimeout(ctx, dnsTimeout)
	defer cancel()
	origins = map[hop]origin{}
	for _, entry := range cfg.destinations() {
		groups, failure := resolveEntry(ctx, cfg, entry)
		err = cmp.Or(err, failure)
		for _, group := range groups {
			rank := len(hops)
			for _, h := range group {
				if len(hops) < maxServers && !slices.Contains(hops, h) {
					hops, origins[h] = append(hops, h), origin{entry, rank}
				}
			}
		}
	}
	if len(hops) > 0 {
		err = nil
	}
	return hops, origins, err
}

// resolveEntry returns the addresses of one server, grouped and sorted by priority (RFC 3263).
func resolveEntry(ctx context.Context, cfg *Config, entry string) ([][]hop, error) {
	host, port, _ := splitHost(entry)
	transport := cmp.Or(cfg.Transport, UDP)
	if addr, err := netip.ParseAddr(host); err == nil {
		return [][]hop{{{transport, netip.AddrPortFrom(addr.Unmap(), cmp.Or(port, transport.defaultPort()))}}}, nil
	}
	var (
		resolver = newResolver(cfg.DNS)
		groups   [][]hop
		lastErr  error
	)
	find := func(transport Transport, host string, port uint16) (hops []hop) {
		addrs, err := resolver.LookupNetIP(ctx, ipNetwork(cfg.Listen.Addr()), host)
		lastErr = err
		for _, addr := range addrs {
			hops = append(hops, hop{transport, netip.AddrPortFrom(addr.Unmap(), port)})
		}
		return hops
	}
	if port == 0 {
		for _, s := range services(ctx, cfg, host) {
			_, records, _ := resolver.LookupSRV(ctx, "", "", s.name) // sorted by priority and weight
			for i, r := range records[:min(len(records), maxServers)] {
				if i == 0 || r.Priority != records[i-1].Priority {
					groups = append(groups, nil)
				}
				groups[len(groups)-1] = append(groups[len(groups)-1], find(s.transport, r.Target, r.Port)...)
			}
		}
	}
	if len(slices.Concat(groups...)) > 0 {
		return groups, nil
	}
	hops := find(transport, host, cmp.Or(port, transport.defaultPort()))
	if len(hops) == 0 {
		return nil, fmt.Errorf("the SIP server %s was not found in DNS (%w); check its name and this machine's name servers", host, lastErr)
	}
	return [][]hop{hops}, nil
}

// routeHost is the cached result of resolveRoute.
type routeHost struct {
	hops []hop
	at   time.Time
}

// resolveRoute returns the addresses of a route that has a host name, or none if DNS is slow.
func (t *Trunk) resolveRoute(host string, port int, transport Transport) []hop {
	if port != 0 {
		host = fmt.Sprint(host, ":", port)
	}
	if t.cfg.simulatedUDP != nil {
		return t.cfg.simulatedHosts[host]
	}
	key := host + ";" + string(transport)
	t.mu.Lock()
	cached := t.routeHosts[key]
	t.mu.Unlock()
	if time.Since(cached.at) < lookupInterval {
		return cached.hops
	}
	ctx, cancel := context.WithTimeout(t.ctx, routeTimeout)
	defer cancel()
	hops, _, _ := resolve(ctx, &Config{Server: host, Transport: transport, DNS: t.cfg.DNS, Listen: t.cfg.Listen})
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.routeHosts) == maxServers {
		clear(t.routeHosts)
	}
	t.routeHosts[key] = routeHost{hops, time.Now()}
	return hops
}

// ipNetwork returns the address family that a socket bound to local can reach.
func ipNetwork(local netip.Addr) string {
	switch {
	case !local.IsValid() || local.IsUnspecified():
		return "ip"
	case local.Is4():
		return "ip4"
	}
	return "ip6"
}

// newResolver returns a resolver that queries the given servers in turn, or the system's.
func newResolver(servers []netip.AddrPort) *net.Resolver {
	if len(servers) == 0 {
		return net.DefaultResolver
	}
	var turn atomic.Uint32
	return &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, servers[(turn.Add(1)-1)%uint32(len(servers))].String())
	}}
}

// services returns the SRV names of a domain in order of preference.
func services(ctx context.Context, cfg *Config, domain string) (found []service) {
	if cfg.Transport != "" {
		return []service{{cfg.Transport, srvPrefixes[cfg.Transport] + domain}}
	}
	for _, r := range lookupNAPTR(ctx, cfg.DNS, domain) {
		if transport, ok := naptrServices[strings.ToUpper(r.Service)]; ok && strings.EqualFold(r.Flags, "s") {
			found = append(found, service{transport, r.Replacement})
		}
	}
	if found == nil {
		for _, transport := range []Transport{UDP, TCP, TLS} {
			found = append(found, service{transport, srvPrefixes[transport] + domain})
		}
	}
	return found
}

// lookupNAPTR returns the NAPTR records of a domain in order of preference. The records are
// optional, so a failure returns none. Package net cannot query them.
func lookupNAPTR(ctx context.Context, servers []netip.AddrPort, domain string) (records []*dns.NAPTR) {
	var addrs []string
	for _, s := range servers {
		addrs = append(addrs, s.String())
	}
	if system, err := dns.ClientConfigFromFile("/etc/resolv.conf"); addrs == nil && err == nil {
		for _, s := range system.Servers {
			addrs = append(addrs, net.JoinHostPort(s, system.Port))
		}
	}
	query := new(dns.Msg).SetQuestion(dns.Fqdn(domain), dns.TypeNAPTR).SetEdns0(1232, false)
	for _, addr := range addrs {
		reply, _, err := (&dns.Client{Timeout: naptrTimeout}).ExchangeContext(ctx, query, addr)
		if err != nil {
			continue
		}
		for _, rr := range reply.Answer {
			if r, ok := rr.(*dns.NAPTR); ok {
				records = append(records, r)
			}
		}
		break
	}
	slices.SortStableFunc(records, func(a, b *dns.NAPTR) int {
		return cmp.Or(cmp.Compare(a.Order, b.Order), cmp.Compare(a.Preference, b.Preference))
	})
	return records
}
