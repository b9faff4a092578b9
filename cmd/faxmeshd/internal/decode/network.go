package decode

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/t38"
)

const (
	// Packets are played this long after they are read, so that late ones can be put in order.
	lookahead  = 2 * time.Second
	maxWaiting = 32 << 20 // bytes
	maxCalls   = 1000     // at a time; the one that has been idle longest ends
	maxStreams = 16       // in a call
	maxIdle    = 3 * time.Minute
)

type route struct{ from, to netip.AddrPort }

// network sorts the packets of a capture into calls and streams. Streams belong to one call if
// they are each other's reverse, or if one SIP dialog announces their addresses.
type network struct {
	out       *Output
	calls     []*call // in order of their start
	dialogs   map[string]*call
	announced map[netip.AddrPort]*call
	streams   map[route]*stream
	waiting   []delayed
	size      int // of waiting
	expired   time.Time
}

// delayed is a packet that waits to be played.
type delayed struct {
	at   time.Time
	size int
	call *call
	play func()
}

func newNetwork(out *Output) *network {
	return &network{out: out, dialogs: map[string]*call{}, announced: map[netip.AddrPort]*call{}, streams: map[route]*stream{}}
}

// add takes the next packet, and reports whether to continue.
func (n *network) add(p modem.Packet, udp bool) bool {
	for len(n.waiting) > 0 && (n.size > maxWaiting || p.At.Sub(n.waiting[0].at).Abs() > lookahead) {
		n.playNext()
	}
	if p.At.Sub(n.expired).Abs() > maxIdle/10 {
		n.expired = p.At
		n.endCalls(func(c *call) bool { return p.At.Sub(c.active) > maxIdle })
	}
	if m, ok := parseSIP(p.Data); ok {
		n.addSIP(p, m)
	} else if udp {
		n.addMedia(p)
	}
	return n.out.err == nil
}

func (n *network) addSIP(p modem.Packet, m sipMessage) {
	c := n.dialogs[m.callID]
	if c == nil {
		if m.method != "INVITE" {
			return
		}
		if c = n.inProgress(m); c == nil {
			c = n.begin(p.At, fmt.Sprintf("%s to %s", m.from, m.to))
		}
		n.dialogs[m.callID] = c
	}
	for _, addr := range m.addresses {
		if n.announced[addr] != c && c.addresses < maxStreams {
			n.announced[addr] = c
			c.addresses++
		}
	}
	n.delay(p, c, func() { c.signal(m, p) })
}

// inProgress returns the call whose media m changes, if the capture began after its setup.
func (n *network) inProgress(m sipMessage) (latest *call) {
	if !m.inDialog {
		return nil
	}
	for r, s := range n.streams {
		if c := s.call; c.addresses == 0 && slices.Contains(m.addresses, r.from) && (latest == nil || c.active.After(latest.active)) {
			latest = c
		}
	}
	return latest
}

func (n *network) addMedia(p modem.Packet) {
	r := route{p.From, p.To}
	s, c := n.streams[r], cmp.Or(n.announced[p.To], n.announced[p.From])
	if s != nil && c != nil && n.announced[p.To] != s.call && n.announced[p.From] != s.call && s.call.addresses > 0 {
		s = nil // a later call has the same ports
	}
	audio, isRTP := parseRTP(p.Data)
	isT38 := !(isRTP && s != nil && s.rtp.owns(audio)) && isUDPTL(p.Data) // the two can look alike
	if s == nil {
		if back := n.streams[route{p.To, p.From}]; c == nil && back != nil {
			c = back.call
		}
		if _, g711 := staticLaws[audio.PayloadType]; c == nil && (isT38 || isRTP && g711) {
			c = n.begin(p.At, fmt.Sprintf("%v and %v", p.From, p.To))
		}
		if c == nil || len(c.streams) == maxStreams || !isT38 && !isRTP {
			return
		}
		s = c.newStream(p.From.String())
		n.streams[r] = s
	}
	if isT38 {
		n.delay(p, s.call, func() { s.playT38(p.Data) })
	} else if isRTP {
		s.rtp.insert(audio)
		n.delay(p, s.call, s.playRTP)
	}
}

func isUDPTL(b []byte) bool {
	_, first := t38.Peek(b, 0)
	_, later := t38.Peek(b, 1)
	return first || later
}

func (n *network) begin(at time.Time, parties string) *call {
	if len(n.calls) == maxCalls {
		idlest := slices.MinFunc(n.calls, func(a, b *call) int { return a.active.Compare(b.active) })
		n.endCalls(func(c *call) bool { return c == idlest })
	}
	c := &call{out: n.out, start: at, result: Call{Title: at.UTC().Format(time.DateTime) + " UTC, " + parties}}
	n.calls = append(n.calls, c)
	return c
}

func (n *network) delay(p modem.Packet, c *call, play func()) {
	const overhead = 512
	d := delayed{p.At, cap(p.Data) + overhead, c, play}
	c.active, n.waiting, n.size = p.At, append(n.waiting, d), n.size+d.size
}

func (n *network) playNext() {
	d := n.waiting[0]
	n.waiting[0], n.waiting, n.size = delayed{}, n.waiting[1:], n.size-d.size
	if !d.call.ended {
		d.call.now = d.at.Sub(d.call.start)
		d.play()
	}
}

// endCalls reports and forgets the calls that are over.
func (n *network) endCalls(over func(*call) bool) {
	for _, c := range n.calls {
		if over(c) {
			c.end()
		}
	}
	n.calls = slices.DeleteFunc(n.calls, func(c *call) bool { return c.ended })
	maps.DeleteFunc(n.dialogs, func(_ string, c *call) bool { return c.ended })
	maps.DeleteFunc(n.announced, func(_ netip.AddrPort, c *call) bool { return c.ended })
	maps.DeleteFunc(n.streams, func(_ route, s *stream) bool { return s.call.ended })
}

func (n *network) end() {
	for len(n.waiting) > 0 {
		n.playNext()
	}
	n.endCalls(func(*call) bool { return true })
}
