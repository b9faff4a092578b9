package media

import "net/netip"

// tap copies the packets of a Session. The zero value copies none.
type tap struct {
	out   func(from, to netip.AddrPort, data []byte)
	local netip.AddrPort
	// incoming is the packet being received. It is replaced if it can be decrypted.
	incoming []byte
}

// Tap passes each packet that is sent or that arrives to out, decrypted. addr stands for this side.
// Post-dial digits are left out. out must not block, call s or retain the data.
func (s *Session) Tap(addr netip.Addr, out func(from, to netip.AddrPort, data []byte)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tap = tap{out: out, local: netip.AddrPortFrom(addr, s.port)}
}

func (t *tap) received(from netip.AddrPort) {
	if t.out != nil {
		t.out(from, t.local, t.incoming)
	}
}

// tapSent copies a packet that was just encoded and sent.
func (s *Session) tapSent(packet []byte, to netip.AddrPort) {
	if s.tap.out == nil || s.confidential() {
		return
	}
	if len(s.rtp.sealed) > 0 && &packet[0] == &s.rtp.sealed[0] {
		packet = s.rtp.plain
	}
	s.tap.out(s.tap.local, to, packet)
}
