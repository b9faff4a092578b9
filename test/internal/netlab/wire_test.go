//go:build linux

package netlab

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"
)

func TestArrival(t *testing.T) {
	now := time.Unix(1000, 0)
	rng := rand.New(rand.NewPCG(1, 1))
	good := &lane{}
	if at := good.arrival(now, 1500, rng); !at.Equal(now) {
		t.Errorf("on a good line a packet takes %v", at.Sub(now))
	}
	slow := &lane{Condition: Condition{Rate: 12000}}
	for n := range 3 {
		if at := slow.arrival(now, 1500, rng); at.Sub(now) != time.Duration(n+1)*time.Second {
			t.Errorf("packet %d at 12 kbit/s takes %v", n, at.Sub(now))
		}
	}
	far := &lane{Condition: Condition{Delay: 50 * time.Millisecond, Jitter: 20 * time.Millisecond}}
	last := now
	for range 200 {
		at := far.arrival(now, 100, rng)
		if at.Before(last) || at.Sub(now) < 30*time.Millisecond || at.Sub(now) > 70*time.Millisecond {
			t.Errorf("a packet comes after %v, the one before after %v", at.Sub(now), last.Sub(now))
		}
		last = at
	}
}

func TestReadRoute(t *testing.T) {
	packet := make([]byte, 28)
	packet[0], packet[3], packet[9] = 0x45, 28, protocolUDP
	copy(packet[12:], []byte{10, 77, 0, 1, 10, 77, 0, 2})
	if r, ok := readRoute(packet); !ok || r != (route{HostAddr(1), HostAddr(2), protocolUDP}) {
		t.Errorf("%+v, %v", r, ok)
	}
	packet[0] = 0x60
	for _, bad := range [][]byte{nil, packet, packet[:19], {0x45, 0, 0xff, 0xff}} {
		if r, ok := readRoute(bad); ok {
			t.Errorf("%x is read as %+v", bad, r)
		}
	}
}

func TestTooBig(t *testing.T) {
	packet := make([]byte, 1400)
	packet[0], packet[6], packet[9] = 0x45, ipDontFragment, protocolTCP
	binary.BigEndian.PutUint16(packet[2:], 1400)
	copy(packet[12:], []byte{10, 77, 0, 1, 10, 77, 0, 2})
	say := tooBig(packet, 1280)
	r, ok := readRoute(say)
	if !ok || r.from != netip.MustParseAddr("10.77.0.2") || r.to != netip.MustParseAddr("10.77.0.1") || r.protocol != protocolICMP {
		t.Fatalf("%x: %+v", say, r)
	}
	if checksum(say[:ipHead]) != 0 || checksum(say[ipHead:]) != 0 {
		t.Errorf("a wrong sum in %x", say)
	}
	if !bytes.Equal(say[20:22], []byte{3, 4}) || binary.BigEndian.Uint16(say[26:]) != 1280 || !bytes.Equal(say[28:], packet[:28]) {
		t.Errorf("%x", say)
	}
	for name, change := range map[string]func([]byte){"that may be split": func(p []byte) { p[6] = 0 }, "about a packet": func(p []byte) { p[9] = protocolICMP }} {
		p := bytes.Clone(packet)
		change(p)
		if say := tooBig(p, 1280); say != nil {
			t.Errorf("a packet %s: %x", name, say)
		}
	}
	if tooBig(packet[:27], 20) != nil {
		t.Error("an answer to a packet that is cut off")
	}
}

func TestOpensConnection(t *testing.T) {
	tcp, udp := route{protocol: protocolTCP}, route{protocol: protocolUDP}
	for flags, want := range map[byte]bool{0x02: true, 0xc2: true, 0x12: false, 0x10: false} {
		packet := make([]byte, 40)
		packet[0], packet[33] = 0x45, flags
		if opensConnection(tcp, packet) != want || opensConnection(udp, packet) || opensConnection(tcp, packet[:33]) {
			t.Errorf("flags %#x: want %v, and only for a complete TCP header", flags, want)
		}
	}
}
