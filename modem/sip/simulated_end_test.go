package sip

import (
	"encoding/binary"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/faxmesh/faxmesh/test/interop/lab"
)

// This file has the simulated network and the libspandsp ends of TestCalls. It shares no code with
// the product. Times are in ticks of 20 ms.

const second = 50

var quiet = slices.Repeat([]byte{0xD5}, 160) // one tick of A-law

// path describes one direction of the network.
type path struct {
	Latency        int
	StallAt, Stall int     // packets are held for Stall ticks, and then all delivered
	Reorder, Loss  float64 // shares of packets that are up to 100 ms late, and lost
}

// link carries packets along a path.
type link struct {
	path
	random *rand.Rand
	due    map[int][][]byte

	burst, longest int // consecutive lost packets
}

func newLink(p path, seed, stream uint64) *link {
	return &link{path: p, random: rand.New(rand.NewPCG(seed, stream)), due: map[int][][]byte{}}
}

// carry takes the packets sent at the time now, and returns those that arrive.
func (l *link) carry(now int, packets [][]byte) [][]byte {
	for _, b := range packets {
		at := now + l.Latency
		if l.random.Float64() < l.Reorder {
			at += 1 + l.random.IntN(5)
		}
		if at >= l.StallAt {
			at = max(at, l.StallAt+l.Stall)
		}
		if l.burst++; l.random.Float64() >= l.Loss {
			l.due[at], l.burst = append(l.due[at], b), 0
		}
		l.longest = max(l.longest, l.burst)
	}
	defer delete(l.due, now)
	return l.due[now]
}

// sipSignal is a step of the signalling. Signalling is delayed, but never lost.
type sipSignal string

const (
	offerT38  sipSignal = "INVITE"
	accepted  sipSignal = "200 OK"
	refused   sipSignal = "488 Not Acceptable Here"
	collided  sipSignal = "491 Request Pending"
	hangingUp sipSignal = "BYE"
)

// traffic is the input or output of one end in one tick.
type traffic struct {
	signals []sipSignal
	packets [][]byte
}

// equipment is the kind of a libspandsp end.
type equipment string

const (
	audioOnly  equipment = "G.711"    // refuses T.38, while the machine keeps running
	viaGateway equipment = "gateway"  // the machine keeps running during the switch
	terminal   equipment = "terminal" // starts afresh in T.38, as Asterisk and FreeSWITCH do
)

// conduct describes how a libspandsp end takes part in the switch.
type conduct struct {
	Kind    equipment
	Starts  int  // when the machine goes on line
	Asks    int  // when the end offers T.38; negative: never
	NoCED   bool // the machine's first 2.8 s are muted
	Refuses bool // it refuses the other end's offer
}

// spanEnd adds to libspandsp what it lacks: signalling, RTP and UDPTL with a redundancy of three.
type spanEnd struct {
	conduct
	fax     *lab.SpanFax
	calling bool

	offering, committed, t38, ended bool
	input                           [][]byte // for the next tick of fax

	held    map[uint16][]byte // received payloads, by sequence number
	next    uint16
	begun   bool
	waited  int
	history [][]byte // sent IFP packets, each with its length
}

func (e *spanEnd) step(now int, in traffic) (out traffic) {
	if e.ended {
		return out
	}
	out.signals = e.signal(now, in.signals)
	if now < e.Starts {
		if !e.t38 {
			out.packets = append(out.packets, rtpOf(now, quiet))
		}
		return out
	}
	for _, b := range in.packets {
		e.receive(b)
	}
	e.deliver()
	sent, up := e.fax.Tick(e.input)
	e.input = nil
	for _, b := range sent {
		switch {
		case len(b) == 1:
			e.committed = true
		case e.t38:
			out.packets = append(out.packets, e.withRedundancy(b))
		case e.NoCED && now < e.Starts+140:
			out.packets = append(out.packets, rtpOf(now, quiet))
		default:
			out.packets = append(out.packets, rtpOf(now, b))
		}
	}
	if !up || slices.Contains(in.signals, hangingUp) {
		e.ended, out.signals = true, append(out.signals, hangingUp)
	}
	return out
}

// signal negotiates the switch. Like faxmesh, the end neither offers nor accepts T.38 after DCS.
func (e *spanEnd) signal(now int, in []sipSignal) (out []sipSignal) {
	willing := e.Kind != audioOnly && !e.committed
	for _, s := range in {
		switch {
		case s == offerT38 && e.offering:
			out = append(out, collided)
		case s == offerT38 && !e.t38 && (e.Refuses || !willing):
			out = append(out, refused)
		case s == offerT38:
			out = append(out, accepted)
			e.useT38()
		case s == accepted:
			e.useT38()
		case s == collided && e.calling: // RFC 3261 section 14.1
			e.Asks = now + 3*second
		case s == collided:
			e.Asks = now + second
		}
		e.offering = e.offering && s == offerT38
	}
	if now == e.Asks && willing && !e.t38 {
		e.offering, out = true, append(out, offerT38)
	}
	return out
}

func (e *spanEnd) useT38() {
	if !e.t38 {
		e.t38, e.begun = true, false
		e.input = append(e.input, map[equipment][]byte{viaGateway: {'G'}, terminal: {'T'}}[e.Kind])
		clear(e.held)
	}
}

func rtpOf(tick int, samples []byte) []byte {
	b := binary.BigEndian.AppendUint16([]byte{0x80, 8}, uint16(tick))
	return append(append(binary.BigEndian.AppendUint32(b, uint32(160*tick)), "ssrc"...), samples...)
}

// cutIFP splits off an IFP packet with its length.
func cutIFP(b []byte) (ifp, rest []byte) {
	size := 1 + int(b[0])
	if b[0] >= 0x80 {
		size = 2 + int(binary.BigEndian.Uint16(b)&0x3FFF)
	}
	return b[:size], b[size:]
}

func (e *spanEnd) withRedundancy(b []byte) []byte {
	seq := int(binary.BigEndian.Uint16(b))
	ifp, _ := cutIFP(b[2:])
	e.history = append(e.history[:seq], ifp)
	b = slices.Concat(b[:2], ifp, []byte{0, byte(min(seq, 3))})
	for i := range min(seq, 3) {
		b = append(b, e.history[seq-1-i]...)
	}
	return b
}

func (e *spanEnd) receive(b []byte) {
	hold := func(seq uint16, payload []byte) {
		if !e.begun {
			e.begun, e.next, e.held = true, seq, map[uint16][]byte{}
		}
		if seq >= e.next { // no call is long enough to wrap
			e.held[seq] = payload
		}
	}
	switch isRTP := b[0] == 0x80; {
	case isRTP && !e.t38:
		hold(binary.BigEndian.Uint16(b[2:]), b[12:])
	case !isRTP && e.t38:
		primary, rest := cutIFP(b[2:])
		entries := slices.Concat(primary, rest[2:])
		for seq := binary.BigEndian.Uint16(b); len(entries) > 0; seq-- {
			var ifp []byte
			ifp, entries = cutIFP(entries)
			hold(seq, append(binary.BigEndian.AppendUint16(nil, seq), ifp...))
		}
	}
}

// deliver passes packets to libspandsp in sequence, however late they are. It reports a loss once
// later packets have waited longer than any is reordered.
func (e *spanEnd) deliver() {
	if e.waited++; e.waited > 6 && len(e.held) > 5 || e.t38 && len(e.held) > 0 && e.waited > 6 {
		for first := slices.Min(slices.Collect(maps.Keys(e.held))); e.next < first; e.next++ {
			if !e.t38 {
				e.input = append(e.input, []byte{'L'})
			}
		}
	}
	for ; e.held[e.next] != nil; e.next++ {
		e.input, e.waited = append(e.input, e.held[e.next]), 0
		delete(e.held, e.next)
	}
	if len(e.held) == 0 {
		e.waited = 0
	}
}
