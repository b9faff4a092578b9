package node

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/modem/sip"
)

// udpNetwork simulates UDP in memory. It implements sip.Network. Private addresses are behind a router
// that changes their ports.
type udpNetwork struct{ sockets sync.Map }

type udpPacket struct {
	from netip.AddrPort
	data []byte
}

type udpSocket struct {
	network *udpNetwork
	public  netip.AddrPort
	in      chan udpPacket
	closed  chan struct{}
}

func (n *udpNetwork) ListenUDP(addr netip.AddrPort) (sip.PacketConn, error) {
	if addr.Addr().IsPrivate() {
		addr = netip.AddrPortFrom(netip.MustParseAddr("198.51.100.99"), addr.Port()+30000)
	}
	s := &udpSocket{network: n, public: addr, in: make(chan udpPacket, 256), closed: make(chan struct{})}
	if _, taken := n.sockets.LoadOrStore(addr, s); taken {
		return nil, errors.New("address in use")
	}
	return s, nil
}

func (s *udpSocket) WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error) {
	if peer, ok := s.network.sockets.Load(to); ok {
		select {
		case peer.(*udpSocket).in <- udpPacket{s.public, bytes.Clone(b)}:
		default:
		}
	}
	return len(b), nil
}

func (s *udpSocket) ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error) {
	select {
	case p := <-s.in:
		return copy(b, p.data), p.from, nil
	case <-s.closed:
		return 0, netip.AddrPort{}, net.ErrClosed
	}
}

func (s *udpSocket) Close() error {
	if s.network.sockets.CompareAndDelete(s.public, s) {
		close(s.closed)
	}
	return nil
}

// sipMessage is a SIP message with one line for each header.
type sipMessage struct {
	first, headers, body string
	source               netip.AddrPort
}

func parseSIP(p udpPacket) sipMessage {
	head, body, _ := strings.Cut(string(p.data), "\r\n\r\n")
	first, headers, _ := strings.Cut(head, "\r\n")
	return sipMessage{first, "\r\n" + headers, body, p.from}
}

func between(text, start, ends string) string {
	_, text, _ = strings.Cut(text, start)
	return text[:strings.IndexAny(text+ends, ends)]
}

func (m sipMessage) get(name string) string  { return between(m.headers, "\r\n"+name+": ", "\r") }
func (m sipMessage) tag(name string) string  { return between(m.get(name), "tag=", ";") }
func (m sipMessage) user(name string) string { return between(m.get(name), "sip:", "@") }
func (m sipMessage) number() string          { return between(m.first, "sip:", "@") }
func (m sipMessage) is(start string) bool    { return strings.HasPrefix(m.first, start) }

func (m *sipMessage) set(name, value string) {
	m.headers = strings.Replace(m.headers, "\r\n"+name+": "+m.get(name), "", 1) + "\r\n" + name + ": " + value
}

// response returns a response to m that reports its source.
func (m sipMessage) response(code int) sipMessage {
	r := sipMessage{first: fmt.Sprintf("SIP/2.0 %d Response", code)}
	for _, name := range []string{"From", "To", "Call-ID", "CSeq"} {
		r.set(name, m.get(name))
	}
	r.set("Via", strings.Replace(m.get("Via"), ";rport", fmt.Sprintf(";received=%v;rport=%d", m.source.Addr(), m.source.Port()), 1))
	return r
}

func (s *udpSocket) send(m sipMessage, to netip.AddrPort) {
	m.set("Content-Length", strconv.Itoa(len(m.body)))
	s.WriteToUDPAddrPort([]byte(m.first+m.headers+"\r\n\r\n"+m.body), to)
}

// The addresses and numbers at the simulated carrier.
const (
	borderIP, edgeIP, partnerIP = "198.51.100.11", "198.51.100.13", "198.51.100.20"
	trunkNumber, partnerNumber  = "+14155550100", "+12125550123"
)

// habits distinguishes one carrier from another.
type habits struct {
	screen      func(c *carrier, invite sipMessage) int // returns the code of a refusal, or 0
	editSDP     func(body string, toCaller, first bool) string
	fromEdge    bool // delivers calls from edgeIP
	loopsBack   bool // keeps the Call-ID
	asksForT38  bool // refuses the caller's own request
	holdsFirst  bool // offers T.38 at 0.0.0.0 before it gives an address
	dropsT38    bool
	callerID    string // replaces the caller's
	lostToOther bool   // routes trunkNumber to the partner
}

// carrier is a border controller with a registrar and a media relay. It sends 100 Trying before any
// refusal, and follows the source of the media only if Contact has a private address.
type carrier struct {
	network      udpNetwork
	border, edge *udpSocket

	mu sync.Mutex // held while a packet is handled
	habits
	customer netip.AddrPort        // where calls to trunkNumber go
	calls    map[string]*[2]*leg   // by the caller's tag; the caller's leg comes first
	requests map[string]sipMessage // as received, by the branch with which they were passed on
	invites  int
	serial   int
	own      []*udpSocket
}

// leg is one side of a call.
type leg struct {
	callID         string
	signals, relay *udpSocket
	peer, media    netip.AddrPort
	latches, t38   bool
	responded      bool
	deferred       *sipMessage // see habits.holdsFirst
}

func newCarrier(h habits, customerIP string) *carrier {
	c := &carrier{habits: h, customer: sipPort(customerIP), calls: map[string]*[2]*leg{}, requests: map[string]sipMessage{}}
	c.border, c.edge = c.serve(sipPort(borderIP), c.handle), c.serve(sipPort(edgeIP), c.handle)
	return c
}

func sipPort(ip string) netip.AddrPort { return netip.MustParseAddrPort(ip + ":5060") }

func (c *carrier) locked(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}

func (c *carrier) close() {
	c.locked(func() {
		for _, s := range c.own {
			s.Close()
		}
	})
}

func (c *carrier) serve(addr netip.AddrPort, handle func(udpPacket)) *udpSocket {
	conn, _ := c.network.ListenUDP(addr) // no address is used twice
	s := conn.(*udpSocket)
	c.own = append(c.own, s)
	go func() {
		for {
			select {
			case p := <-s.in:
				c.locked(func() { handle(p) })
			case <-s.closed:
				return
			}
		}
	}()
	return s
}

func (c *carrier) handle(p udpPacket) {
	m := parseSIP(p)
	switch {
	case m.is("REGISTER"), m.is("OPTIONS"):
		r := m.response(200)
		if m.is("REGISTER") && m.get("Contact") != "" && m.get("Expires") != "0" && !strings.Contains(m.get("Contact"), "expires=0") {
			c.customer = m.source
			r.set("Contact", m.get("Contact")+";expires=120")
		}
		c.border.send(r, m.source)
	case m.is("INVITE") && m.tag("To") == "":
		c.connect(m)
	case c.calls[m.tag("From")] != nil:
		c.pass(m, c.calls[m.tag("From")], m.is("SIP/"))
	case c.calls[m.tag("To")] != nil:
		c.pass(m, c.calls[m.tag("To")], !m.is("SIP/"))
	}
}

func (c *carrier) connect(m sipMessage) {
	c.invites++
	c.border.send(m.response(100), m.source)
	refusal, number := 0, trunkNumber
	if c.screen != nil {
		refusal = c.screen(c, m)
	}
	if refusal != 0 {
		time.AfterFunc(200*time.Millisecond, func() { c.border.send(m.response(refusal), m.source) })
		return
	}
	caller := &leg{callID: m.get("Call-ID"), signals: c.border, peer: m.source}
	called := &leg{callID: "leg2-" + caller.callID, signals: c.border, peer: c.customer}
	switch {
	case c.lostToOther || !strings.HasSuffix(m.number(), "5550100"):
		called.peer, number = sipPort(partnerIP), partnerNumber
	case c.fromEdge:
		called.signals = c.edge
	case c.loopsBack:
		called.callID = caller.callID
	}
	c.relay(caller, called)
	c.relay(called, caller)
	c.calls[m.tag("From")] = &[2]*leg{caller, called}
	timeout := m.response(480)
	time.AfterFunc(10*time.Second, func() {
		c.locked(func() {
			if !called.responded {
				c.border.send(timeout, caller.peer)
			}
		})
	})
	shown := cmp.Or(c.callerID, m.user("P-Asserted-Identity"), m.user("P-Preferred-Identity"), m.user("From"))
	m.first = fmt.Sprintf("INVITE sip:%s@%v SIP/2.0", number, called.peer)
	m.set("From", fmt.Sprintf("<sip:%s@%s>;tag=%s", shown, borderIP, m.tag("From")))
	m.set("To", fmt.Sprintf("<sip:%s@%s>", number, borderIP))
	c.pass(m, c.calls[m.tag("From")], false)
}

func (c *carrier) relay(from, to *leg) {
	from.relay = c.serve(netip.AddrPortFrom(c.border.public.Addr(), uint16(10000+2*len(c.own))), func(p udpPacket) {
		if from.latches {
			from.media = p.from
		}
		if !c.dropsT38 || !from.t38 || !to.t38 {
			to.relay.WriteToUDPAddrPort(p.data, to.media)
		}
	})
}

var (
	sdpOrigin  = regexp.MustCompile(`o=.*\r`)
	sdpAddress = regexp.MustCompile(`c=IN IP4 (\S+)`)
	sdpStream  = regexp.MustCompile(`m=(audio|image) ([1-9]\d*)`)
)

// pass passes a message on to the other leg. It doubles each CSeq, to leave room for its own requests.
func (c *carrier) pass(m sipMessage, legs *[2]*leg, toCaller bool) {
	from, to := legs[0], legs[1]
	if toCaller {
		from, to = to, from
	}
	from.responded = true
	branch, switches := between(m.get("Via"), "branch=", ";"), m.is("INVITE") && m.tag("To") != "" && strings.Contains(m.body, "m=image")
	count, method, _ := strings.Cut(m.get("CSeq"), " ")
	seq, _ := strconv.Atoi(count)
	switch {
	case switches && c.asksForT38 && !toCaller:
		from.signals.send(m.response(488), from.peer)
		return
	case strings.HasSuffix(branch, "hold"):
		from.resume(m)
		return
	case m.is("SIP/"):
		m.set("Via", c.requests[branch].get("Via"))
		m.set("CSeq", fmt.Sprint(seq/2, " ", method))
	default:
		c.requests[branch+"2"] = m
		m.set("Via", fmt.Sprintf("SIP/2.0/UDP %v;branch=%s2", to.signals.public, branch))
		m.set("CSeq", fmt.Sprint(2*seq, " ", method))
	}
	from.latches = from.latches || strings.Contains(m.get("Contact"), "192.168.")
	m.set("Call-ID", to.callID)
	m.set("Contact", fmt.Sprintf("<sip:%v>", to.signals.public))
	if stream := sdpStream.FindStringSubmatch(m.body); stream != nil {
		from.media, from.t38 = netip.MustParseAddrPort(sdpAddress.FindStringSubmatch(m.body)[1]+":"+stream[2]), stream[1] == "image"
		if c.editSDP != nil {
			m.body = c.editSDP(m.body, toCaller, m.tag("To") == "")
		}
		if switches && c.holdsFirst {
			hold := m
			hold.set("Via", m.get("Via")+"hold")
			hold.set("CSeq", fmt.Sprint(2*seq-1, " INVITE"))
			hold.body, m.body = c.anchor(m.body, "0.0.0.0", to), c.anchor(m.body, borderIP, to)
			to.deferred = &m
			to.signals.send(hold, to.peer)
			return
		}
		m.body = c.anchor(m.body, borderIP, to)
	}
	to.signals.send(m, to.peer)
}

// anchor makes a session description refer to the relay of a leg.
func (c *carrier) anchor(body, ip string, to *leg) string {
	c.serial++
	body = sdpOrigin.ReplaceAllString(body, fmt.Sprintf("o=- 1 %d IN IP4 %s\r", c.serial, borderIP))
	body = sdpAddress.ReplaceAllString(body, "c=IN IP4 "+ip)
	return sdpStream.ReplaceAllString(body, fmt.Sprint("m=$1 ", to.relay.public.Port()))
}

// resume acknowledges the response to an offer without an address, and sends the real offer.
func (l *leg) resume(response sipMessage) {
	if response.is("SIP/2.0 1") {
		return
	}
	ack := sipMessage{first: fmt.Sprintf("ACK sip:%v SIP/2.0", l.peer), headers: response.headers}
	ack.set("CSeq", strings.Replace(ack.get("CSeq"), "INVITE", "ACK", 1))
	l.signals.send(ack, l.peer)
	l.signals.send(*l.deferred, l.peer)
}
