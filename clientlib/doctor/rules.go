package doctor

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func (r *Report) addServerRule(to []string, port uint16) {
	to = hosts(to)
	if len(to) == 0 {
		return
	}
	rule := Rule{To: to, Low: port, High: port,
		Text: fmt.Sprintf("Allow connections to the servers: from the clients (this one is %s) to %s, TCP port %d, including return traffic.", r.clientAddr(), list(to), port)}
	rule.Lines = clientLines(r.Facts.System, true, to, port, port)
	r.Rules = append(r.Rules, rule)
}

func (r *Report) addCallbackRule(blocked []Call) {
	var from []string
	for _, c := range blocked {
		if c.Reach == fax.ReachRefused || c.Reach == fax.ReachSilent || c.Reach == fax.ReachNoWay || c.Reach == fax.ReachStranger {
			from = append(from, c.From)
		}
	}
	from = hosts(from)
	seen, bound := r.Facts.Seen, r.Facts.Bound
	if len(from) == 0 || !seen.IsValid() {
		return
	}
	low, high := r.advertisedPorts()
	translated := bound.IsValid() && bound.Addr() != seen.Addr()
	if translated {
		r.addForwardingRule(from, low, high)
		low, high = r.localPorts()
	}
	me := r.clientAddr()
	rule := Rule{
		From: from,
		To:   []string{me},
		Low:  low,
		High: high,
		Text: fmt.Sprintf("Allow callbacks to the clients: from %s to %s, TCP %s, including return traffic. "+
			"The servers' firewall only needs to allow outgoing connections. UDP is not needed by clients.",
			list(from), me, portText(low, high)),
	}
	rule.Lines = clientLines(r.Facts.System, false, from, low, high)
	r.Rules = append(r.Rules, rule)
}

func (r *Report) addForwardingRule(from []string, low, high uint16) {
	seen, me := r.Facts.Seen.Addr().String(), r.clientAddr()
	bound := r.Facts.Listen.Port
	rule := Rule{From: from, To: []string{seen}, Low: low, High: high}
	if r.Facts.Port.Fixed != 0 {
		rule.Text = fmt.Sprintf("On the router %s forward TCP port %d to %s, port %d, for connections from %s. "+
			"To use another port on the router, run: faxmesh settings set ADVERTISECLIENTTCPPORT=PORT.",
			seen, low, me, bound, list(from))
	} else {
		rule.Text = fmt.Sprintf("On the router %s forward TCP %s to the same ports of %s, for connections from %s. "+
			"If several clients are behind the router, give each its own port: "+
			"run faxmesh settings set USETCPDYNAMICPORT=0 CLIENTTCPSERVERPORT=7485 ADVERTISECLIENTTCPPORT=PORT, "+
			"and forward that PORT to port 7485 of the client.",
			seen, portText(low, high), me, list(from))
		bound = 0
	}
	target := me
	if strings.Contains(me, ":") {
		target = "[" + me + "]"
	}
	if bound != 0 {
		target = fmt.Sprintf("%s:%d", target, bound)
	}
	family := "ip"
	if r.Facts.Seen.Addr().Is6() {
		family = "ip6"
	}
	rule.Lines = []Line{
		{
			Tool:  "nft",
			Where: "a Linux router",
			Command: fmt.Sprintf("nft add rule %s nat prerouting %s saddr { %s } %s daddr %s tcp dport %s dnat to %s",
				family, family, strings.Join(from, ", "), family, seen, portRange(low, high, "-"), target),
		},
	}
	r.Rules = append(r.Rules, rule)
}

func (r *Report) clientAddr() string {
	switch {
	case r.Facts.Bound.IsValid():
		return r.Facts.Bound.Addr().String()
	case r.Facts.Seen.IsValid():
		return r.Facts.Seen.Addr().String()
	}
	return "this machine"
}

// advertisedPorts returns the range of the client's ports that nodes connect to.
func (r *Report) advertisedPorts() (low, high uint16) {
	if p := r.Facts.Port; p.Low != 0 {
		return p.Low, p.High
	}
	return r.Facts.Listen.Advertised, r.Facts.Listen.Advertised
}

func (r *Report) localPorts() (low, high uint16) {
	if p := r.Facts.Port; p.Low != 0 {
		return p.Low, p.High
	}
	return r.Facts.Listen.Port, r.Facts.Listen.Port
}

func portText(low, high uint16) string {
	if low == high {
		return fmt.Sprintf("port %d", low)
	}
	return fmt.Sprintf("ports %d to %d", low, high)
}

func portRange(low, high uint16, dash string) string {
	if low == high {
		return fmt.Sprint(low)
	}
	return fmt.Sprintf("%d%s%d", low, dash, high)
}

func list(words []string) string {
	if n := len(words); n > 1 {
		return strings.Join(words[:n-1], ", ") + " and " + words[n-1]
	}
	return strings.Join(words, "")
}

// clientLines returns firewall commands for the client's machine. They allow connections to
// the servers if outgoing is set, and from the servers otherwise.
func clientLines(system string, outgoing bool, servers []string, low, high uint16) []Line {
	var lines []Line
	const here = "this machine, if its own firewall blocks the traffic"
	add := func(tool, format string, args ...any) {
		lines = append(lines, Line{Tool: tool, Where: here, Command: fmt.Sprintf(format, args...)})
	}
	for _, family := range []struct {
		six        bool
		nft, table string
	}{{false, "ip", "iptables"}, {true, "ip6", "ip6tables"}} {
		of := ofFamily(servers, family.six)
		if len(of) == 0 {
			continue
		}
		chain, end, side := "input", "saddr", "-s"
		if outgoing {
			chain, end, side = "output", "daddr", "-d"
		}
		switch system {
		case "linux":
			add("nft", "nft add rule inet filter %s %s %s { %s } tcp dport %s accept", chain, family.nft, end, strings.Join(of, ", "), portRange(low, high, "-"))
			add("iptables", "%s -I %s -p tcp %s %s --dport %s -j ACCEPT", family.table, strings.ToUpper(chain), side, strings.Join(of, ","), portRange(low, high, ":"))
		case "windows":
			direction, local := "in", "localport"
			if outgoing {
				direction, local = "out", "remoteport"
			}
			add("netsh", `netsh advfirewall firewall add rule name="faxmesh" dir=%s action=allow protocol=TCP %s=%s remoteip=%s`, direction, local, portRange(low, high, "-"), strings.Join(of, ","))
		default: // macOS and the BSDs
			if outgoing {
				add("pf", "pass out quick proto tcp from any to { %s } port %s", strings.Join(of, ", "), portRange(low, high, ":"))
			} else {
				add("pf", "pass in quick proto tcp from { %s } to any port %s", strings.Join(of, ", "), portRange(low, high, ":"))
			}
		}
	}
	return lines
}

// ofFamily returns the IPv6 addresses in servers if ipv6 is set, and otherwise the IPv4
// addresses. Host names count as IPv4, so that they still appear in a suggested firewall
// command.
func ofFamily(servers []string, ipv6 bool) []string {
	var of []string
	for _, s := range servers {
		a, err := netip.ParseAddr(s)
		if is6 := err == nil && a.Is6(); is6 == ipv6 {
			of = append(of, s)
		}
	}
	return of
}
