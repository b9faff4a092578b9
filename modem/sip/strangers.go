package sip

import (
	"bytes"
	"crypto/tls"
	"net"
	"net/netip"
	"slices"
	"time"

	sipgo "github.com/emiago/sipgo/sip"
)

// Limits on the work that addresses outside the trunk can cause.
const (
	maxStrangers    = 16 // addresses that are listed
	maxExamined     = 16 // datagrams, and connections, that are examined at a time
	maxStrangerHead = 8 << 10
	strangerTimeout = 2 * time.Second
)

// Stranger is an address outside the trunk that has called one of the trunk's numbers. It got no
// response. The source of a datagram can be forged.
type Stranger struct {
	Addr   netip.Addr
	Called string
	Last   time.Time
}

// Strangers returns the addresses whose calls were ignored, the latest last.
func (t *Trunk) Strangers() []Stranger {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(t.strangers), func(s Stranger) bool { return t.Trusts(s.Addr) })
}

// gate decides which addresses reach the SIP stack, and takes the traffic of all others without blocking.
type gate interface {
	Trusts(netip.Addr) bool
	refuseDatagram(from netip.Addr, data []byte)
	refuseConn(net.Conn)
}

func (t *Trunk) refuseDatagram(from netip.Addr, data []byte) {
	if bytes.HasPrefix(data, []byte("INVITE ")) {
		head := bytes.Clone(data[:min(len(data), maxStrangerHead)])
		t.examine(t.strangeDatagrams, func() { t.noteStranger(from, head) })
	}
}

// refuseConn reads the headers of the first request, and closes conn.
func (t *Trunk) refuseConn(conn net.Conn) {
	read := func() {
		defer conn.Close()
		conn.SetDeadline(time.Now().Add(strangerTimeout))
		stream, head, size := conn, make([]byte, maxStrangerHead), 0
		if t.cfg.Transport == TLS {
			stream = tls.Server(conn, t.cfg.TLS)
		}
		for size < len(head) && !bytes.Contains(head[:size], []byte("\r\n\r\n")) {
			n, err := stream.Read(head[size:])
			size += n
			if err != nil {
				break
			}
		}
		t.noteStranger(addrPort(conn.RemoteAddr().String()).Addr(), head[:size])
	}
	if !t.examine(t.strangeConns, read) {
		conn.Close()
	}
}

// examine runs f in the background, or returns false if none of the slots is free.
func (t *Trunk) examine(slots chan struct{}, f func()) bool {
	select {
	case slots <- struct{}{}:
	default:
		return false
	}
	return t.spawn(func() {
		f()
		<-slots
	})
}

// noteStranger lists an address if head starts an INVITE for the trunk. Scanners call other numbers,
// so they cannot displace the carrier.
func (t *Trunk) noteStranger(from netip.Addr, head []byte) {
	m, _, _ := newParser().ParseHeaders(head, false) // the headers before an error will do
	invite, ok := m.(*sipgo.Request)
	if !ok || !invite.IsInvite() {
		return
	}
	cfg := &t.cfg
	called := cfg.calledNumber(invite)
	switch {
	case called != "" && (passes(cfg.OwnNumber, called) || passes(cfg.Listed, called)):
	case cfg.User != "" && invite.Recipient.User == cfg.User:
		called = cfg.User
	default:
		t.warnings.Do(func() {
			cfg.Log.Warn("ignoring a call to an unknown number from an address outside the trunk", "address", from)
		})
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	others := slices.DeleteFunc(t.strangers, func(s Stranger) bool { return s.Addr == from })
	t.strangers = append(others[max(0, len(others)-maxStrangers+1):], Stranger{from, called, time.Now()})
}
