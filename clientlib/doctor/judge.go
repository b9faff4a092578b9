package doctor

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/path"
)

// Thresholds for warnings.
const (
	MaxAhead   = 5 * time.Second // clock skew between a node and this machine
	FewFree    = 3               // ports left in a range
	expireSoon = 14 * 24 * time.Hour
)

// Judge turns the test results in f into a report of findings and suggested firewall rules.
// now is the current time.
func Judge(f Facts, now time.Time) Report {
	f.Calls = slices.Clone(f.Calls)
	r := Report{Facts: f}
	r.servers(now)
	r.listen()
	r.calls()
	r.clocks()
	r.nat()
	if f.Login != "" {
		r.addFinding(Well, "only the checks that need no login were run: %s", f.Login)
	}
	for _, text := range f.Troubles {
		r.addFinding(Degraded, "%s", text)
	}
	return r
}

func (r *Report) addFinding(s Status, format string, args ...any) {
	r.Status = max(r.Status, s)
	r.Findings = append(r.Findings, Finding{s, fmt.Sprintf(format, args...)})
}

func (r *Report) servers(now time.Time) {
	works := 0
	var blocked []string
	var port uint16
	for _, s := range r.Facts.Servers {
		if s.Works() {
			works++
			r.server(s, now)
			continue
		}
		r.addFinding(Degraded, "%s", brokenServer(s, r.Facts.Bound.Addr().IsLoopback()))
		if at, err := netip.ParseAddrPort(s.Addr); err == nil && s.Stage == clientlib.StageConnect && !s.Dead && usable(at.Addr()) {
			if port != 0 && port != at.Port() {
				r.addServerRule(blocked, port)
				blocked = nil
			}
			blocked, port = append(blocked, at.Addr().String()), at.Port()
		}
	}
	r.addServerRule(blocked, port)
	switch {
	case len(r.Facts.Servers) == 0:
		r.addFinding(Unusable, "no server is known: log in first, or give its address, as in faxmesh doctor fax.example")
	case works == 0:
		r.addFinding(Unusable, "no server can be used, so this client can neither send nor view faxes")
	case works == len(r.Facts.Servers):
		r.addFinding(Well, "every known server answers on its client port (%d addresses)", works)
	}
}

func (r *Report) server(s Server, now time.Time) {
	if s.Node != "" && s.Shows != s.Node {
		r.addFinding(Degraded, "%s is advertised as node %s, but node %s answers there: "+
			"set [NETWORK] ADVERTISETCP of node %s to the address that clients use, or fix the router's port forwarding",
			s.Name, s.Node, s.Shows, s.Node)
	}
	if left := s.Expires.Time().Sub(now); s.Expires != 0 && left < expireSoon {
		r.addFinding(Degraded, "the certificate of node %s at %s expires in %v: run faxmeshd status on that node for details", s.Shows, s.Addr, left.Round(time.Hour))
	}
}

// brokenServer explains why a server's client port does not work. If sameMachine is true, the
// client runs on the server's machine, so a loopback address is valid.
func brokenServer(s Server, sameMachine bool) string {
	who := "server " + s.Name
	if s.Node != "" {
		who += " (node " + s.Node + ")"
	}
	if s.Dead && s.Stage == clientlib.StageConnect {
		return fmt.Sprintf("%s does not answer, and the other servers cannot reach it either: start it, or check its network (%s)", who, s.Error)
	}
	if at, err := netip.ParseAddrPort(s.Addr); err == nil && s.Node != "" && !usable(at.Addr()) && !(sameMachine && at.Addr().IsLoopback()) {
		return fmt.Sprintf("%s has an address that other machines cannot use: set [NETWORK] ADVERTISETCP of node %s to the HOST:PORT that clients use", who, s.Node)
	}
	switch s.Stage {
	case clientlib.StageName:
		return fmt.Sprintf("the name of %s cannot be resolved (%s): add it to this machine's DNS, or log in by IP address", who, s.Error)
	case clientlib.StageConnect:
		return fmt.Sprintf("%s at %s does not answer (%s)", who, s.Addr, s.Error)
	case clientlib.StageTLS:
		if s.Segment > 0 {
			return fmt.Sprintf("%s at %s accepts connections, but large packets are lost (MTU problem): %s", who, s.Addr, path.Advice(s.Segment))
		}
	case clientlib.StageIdentity:
		if s.Alien {
			return fmt.Sprintf("%s at %s belongs to another cluster; no credentials were sent: %s", who, s.Addr, s.Error)
		}
		return fmt.Sprintf("%s at %s failed to authenticate as a node of the cluster: %s", who, s.Addr, s.Error)
	case clientlib.StageVersion:
		return fmt.Sprintf("%s at %s: %s", who, s.Addr, s.Error)
	}
	return fmt.Sprintf("%s at %s answers, but not as a faxmesh server: check that this is its client port and that no proxy intercepts TLS (%s)", who, s.Addr, s.Error)
}

// usable reports whether other machines can connect to an address: it is not loopback,
// multicast or unspecified.
func usable(a netip.Addr) bool {
	return !a.IsUnspecified() && !a.IsLoopback() && !a.IsMulticast()
}

func (r *Report) listen() {
	l, p := r.Facts.Listen, r.Facts.Port
	if l.Error != "" {
		text := l.Error
		if l.Holder != "" {
			text += "; it is held by " + l.Holder + ". If that process is your own fax client, nothing is wrong; to test notifications, stop it and run faxmesh doctor again"
		}
		r.addFinding(Degraded, "cannot bind a notification port: %s", text)
	}
	switch {
	case p.Fixed != 0 && r.Facts.Terminal:
		r.addFinding(Degraded,
			"the notification port is fixed at %d, so only one client on this terminal server can use it: "+
				"terminal servers must use dynamic ports (faxmesh settings set USETCPDYNAMICPORT=1)",
			p.Fixed)
	case p.Low != 0 && l.Error == "" && l.Free < FewFree:
		r.addFinding(Degraded, "only %d more of the notification ports %d to %d are free: widen the range before starting more clients on this machine", l.Free, p.Low, p.High)
	case l.Port != 0:
		text := fmt.Sprintf("the notification port is TCP %d", l.Port)
		if l.Advertised != l.Port {
			text += fmt.Sprintf(", advertised to nodes as %d", l.Advertised)
		}
		if p.Low != 0 {
			text += fmt.Sprintf("; the port range %d to %d has %d free ports", p.Low, p.High, l.Free)
		}
		r.addFinding(Well, "%s", text)
	}
}

// calls adds a finding for each node that cannot connect to the client, and records how events
// reach the client.
func (r *Report) calls() {
	calls := r.Facts.Calls
	home := slices.ContainsFunc(calls, func(c Call) bool { return c.Node == r.Facts.Home && c.Open() })
	open := 0
	var blocked []Call
	for i := range calls {
		c := &calls[i]
		switch {
		case c.Open():
			c.Path = ByCallback
			open++
		case home:
			c.Path = ByHome
		default:
			c.Path = ByConnection
		}
		if !c.Open() {
			blocked = append(blocked, *c)
			r.addFinding(Degraded, "node %s cannot call this client back: %s", c.Node, failureReason(*c))
		}
	}
	r.addCallbackRule(blocked)
	switch {
	case r.Status == Unusable:
		r.Path, r.Says = PathNone, "this client cannot receive events, because no server can be used"
	case r.Facts.Account == "":
		r.Path, r.Says = PathUnknown, "not logged in, so notifications were not tested; log in and run faxmesh doctor again"
	case r.Facts.Listen.Error != "":
		r.Path, r.Says = ByConnection, "without a notification port, faxmesh watch cannot start; other clients receive events over their connection to the server"
	case len(calls) == 0 || open == 0:
		r.Path, r.Says = ByConnection, "no node can connect to this client, so events arrive over the client's own connection, after a short delay"
	case open == len(calls):
		r.Path, r.Says = ByCallback, fmt.Sprintf("events arrive by callback: each of the %d nodes connects to this client directly", open)
	case home:
		r.Path, r.Says = PathMixed, fmt.Sprintf("%d of %d nodes deliver events by connecting to this client; node %s relays the events of the other nodes", open, len(calls), r.Facts.Home)
	default:
		r.Path, r.Says = PathMixed, fmt.Sprintf("%d of %d nodes deliver events by connecting to this client; events from the other nodes arrive over the client's own connection", open, len(calls))
	}
}

func failureReason(c Call) string {
	to, _ := netip.ParseAddrPort(c.To)
	switch {
	case c.Reach == fax.ReachOpen:
		return fmt.Sprintf("the node reports that it connected to %s, but no authenticated connection arrived at this client: a proxy or another host may be intercepting connections", c.To)
	case !to.IsValid():
		return c.Error
	}
	return c.Reach.Missing(c.Node, to)
}

func (r *Report) clocks() {
	var wrong []string
	for _, c := range r.Facts.Calls {
		ahead, off := time.Duration(c.Ahead)*time.Millisecond, time.Duration(c.Off)*time.Millisecond
		if c.Ahead != 0 && (ahead.Abs()-off) > MaxAhead {
			direction := "ahead of"
			if ahead < 0 {
				direction = "behind"
			}
			wrong = append(wrong, fmt.Sprintf("the clock of node %s is %v %s this machine's clock", c.Node, ahead.Abs().Round(time.Second/10), direction))
		}
	}
	if len(wrong) > 0 {
		r.addFinding(Degraded, "clocks differ: %s; synchronize all machines with the same time servers (NTP, UDP 123)", strings.Join(wrong, ", "))
	}
}

func (r *Report) nat() {
	bound, seen := r.Facts.Bound, r.Facts.Seen
	switch {
	case !bound.IsValid() || !seen.IsValid():
	case bound == seen:
		r.addFinding(Well, "no address translation: node %s sees this client as %s", r.Facts.Home, seen.Addr())
	case bound.Addr() == seen.Addr():
		r.addFinding(Well, "node %s sees this client's real IP address, but source port %d instead of %d: a router or firewall changes the port", r.Facts.Home, seen.Port(), bound.Port())
	case bound.Port() == seen.Port():
		r.addFinding(Well, "address translation (NAT): this client has address %s, but node %s sees it as %s; the port was kept", bound.Addr(), r.Facts.Home, seen.Addr())
	default:
		r.addFinding(Well, "address translation (NAT): this client has address %s, but node %s sees it as %s; "+
			"the port was rewritten from %d to %d",
			bound.Addr(), r.Facts.Home, seen.Addr(), bound.Port(), seen.Port())
	}
}

func hosts(addrs []string) []string {
	var all []string
	for _, a := range addrs {
		if h, _, err := net.SplitHostPort(a); err == nil {
			a = h
		}
		if a != "" && !slices.Contains(all, a) {
			all = append(all, a)
		}
	}
	slices.Sort(all)
	return all
}
