//go:build linux

package netlab

import (
	"encoding/binary"
	"math/rand/v2"
	"net/netip"
	"os"
	"sync"
	"time"
)

// Limits of the wire.
const (
	maxPacket = 2048 // bytes; hosts send at most 1500
	maxOnLink = 1024 // packets in flight per link; more are dropped
)

// IP protocol numbers (RFC 790).
const (
	protocolTCP = 6
	protocolUDP = 17
)

// Condition describes the impairments of a one-way link. The zero value is a perfect link.
type Condition struct {
	Cut    bool
	NoTCP  bool
	NoUDP  bool
	NoSYN  bool    // new TCP connections fail, and open ones work
	Loss   float64 // fraction of packets dropped
	Delay  time.Duration
	Jitter time.Duration // maximum deviation from delay
	Rate   int           // bit/s; 0: no limit
	MTU    int           // in bytes; 0: no limit
	Mute   bool          // drop oversized packets without an ICMP error
}

type link struct{ from, to netip.Addr }

// Wire is the simulated network between the hosts.
type Wire struct {
	mu    sync.Mutex
	ports map[netip.Addr]*os.File
	links map[link]*lane
	sites map[netip.Addr]*Access
	rng   *rand.Rand
}

// lane is the state of a one-way link.
type lane struct {
	Condition
	free  time.Time          // when the last packet finishes transmitting
	last  time.Time          // when the last packet arrives
	queue chan delayedPacket // created for the first delayed packet
}

// delayedPacket is a packet with its arrival time.
type delayedPacket struct {
	at     time.Time
	packet []byte
}

func NewWire(seed uint64) *Wire {
	return &Wire{ports: map[netip.Addr]*os.File{}, links: map[link]*lane{}, sites: map[netip.Addr]*Access{}, rng: rand.New(rand.NewPCG(seed, 0x77697265))}
}

// plug connects a host.
func (w *Wire) plug(addr netip.Addr, end *os.File) {
	w.mu.Lock()
	w.ports[addr] = end
	w.mu.Unlock()
	go func() {
		buffer := make([]byte, maxPacket)
		for {
			n, err := end.Read(buffer)
			if err != nil {
				return // closed
			}
			if r, ok := readRoute(buffer[:n]); ok {
				w.cross(r, buffer[:n])
			}
		}
	}()
}

// Set changes the condition of a one-way link.
func (w *Wire) Set(from, to netip.Addr, change func(*Condition)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change(&w.laneLocked(link{from, to}).Condition)
}

// Heal removes all impairments.
func (w *Wire) Heal() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range w.links {
		l.Condition = Condition{}
	}
}

func (w *Wire) laneLocked(k link) *lane {
	l := w.links[k]
	if l == nil {
		l = &lane{}
		w.links[k] = l
	}
	return l
}

// carry delivers, delays or drops a packet. It does not retain packet.
func (w *Wire) carry(r route, packet []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	end := w.ports[r.to]
	if end == nil {
		return
	}
	l := w.laneLocked(link{r.from, r.to})
	if l.Cut || l.NoTCP && r.protocol == protocolTCP || l.NoUDP && r.protocol == protocolUDP || l.Loss > 0 && w.rng.Float64() < l.Loss {
		return
	}
	if l.NoSYN && opensConnection(r, packet) || w.tooBigFor(l, r.from, packet) {
		return
	}
	now := time.Now()
	at := l.arrival(now, len(packet), w.rng)
	if !at.After(now) {
		_, _ = end.Write(packet) // a write error is packet loss
		return
	}
	if l.queue == nil {
		l.queue = make(chan delayedPacket, maxOnLink)
		go deliver(l.queue, end)
	}
	select {
	case l.queue <- delayedPacket{at, append([]byte(nil), packet...)}:
	default:
	}
}

// opensConnection reports whether packet is a TCP segment with SYN and without ACK.
func opensConnection(r route, packet []byte) bool {
	const flagsOffset, syn, ack = 13, 0x02, 0x10
	flags := 4*int(packet[0]&0x0f) + flagsOffset
	return r.protocol == protocolTCP && flags < len(packet) && packet[flags]&(syn|ack) == syn
}

// arrival returns the arrival time of a packet of the given size sent now. Packets are
// never reordered.
func (l *lane) arrival(now time.Time, data int, rng *rand.Rand) time.Time {
	at := now
	if l.Rate > 0 {
		if l.free.Before(now) {
			l.free = now
		}
		l.free = l.free.Add(time.Duration(data*8) * time.Second / time.Duration(l.Rate))
		at = l.free
	}
	if l.Delay > 0 {
		at = at.Add(l.Delay)
		if l.Jitter > 0 {
			at = at.Add(time.Duration(rng.Int64N(2*int64(l.Jitter))) - l.Jitter)
		}
	}
	if at.Before(l.last) {
		at = l.last
	}
	if at.After(now) {
		l.last = at
	}
	return at
}

func deliver(queue <-chan delayedPacket, end *os.File) {
	for p := range queue {
		time.Sleep(time.Until(p.at)) // the link's delay
		_, _ = end.Write(p.packet)
	}
}

// Constants of the IPv4 header (RFC 791) and of ICMP "fragmentation needed" (RFC 792, RFC
// 1191).
const (
	ipHead         = 20
	ipDontFragment = 0x40 // in byte 6
	icmpHead       = 8
	icmpQuoted     = ipHead + 8 // bytes quoted from the oversized packet
	protocolICMP   = 1
	unreachable    = 3
	tooLong        = 4
)

// tooBig returns the ICMP error that a router sends for a packet larger than mtu. It
// returns nil if the packet may be fragmented or is itself ICMP.
func tooBig(packet []byte, mtu int) []byte {
	if len(packet) < icmpQuoted || packet[6]&ipDontFragment == 0 || packet[9] == protocolICMP {
		return nil
	}
	reply := make([]byte, ipHead+icmpHead+icmpQuoted)
	reply[0] = 0x45
	binary.BigEndian.PutUint16(reply[2:], uint16(len(reply)))
	reply[8], reply[9] = 64, protocolICMP
	copy(reply[12:16], packet[16:20]) // from the packet's destination
	copy(reply[16:20], packet[12:16])
	binary.BigEndian.PutUint16(reply[10:], checksum(reply[:ipHead]))
	icmp := reply[ipHead:]
	icmp[0], icmp[1] = unreachable, tooLong
	binary.BigEndian.PutUint16(icmp[6:], uint16(mtu))
	copy(icmp[icmpHead:], packet[:icmpQuoted])
	binary.BigEndian.PutUint16(icmp[2:], checksum(icmp))
	return reply
}

// checksum returns the Internet checksum (RFC 1071).
func checksum(data []byte) uint16 {
	sum := uint32(0)
	for i := 0; i+1 < len(data); i += 2 {
		sum += uint32(binary.BigEndian.Uint16(data[i:]))
	}
	for sum > 0xffff {
		sum = sum>>16 + sum&0xffff
	}
	return ^uint16(sum)
}

// tooBigFor reports whether packet exceeds the link's MTU and, unless the link is mute,
// sends the ICMP error. w.mu must be held.
func (w *Wire) tooBigFor(l *lane, from netip.Addr, packet []byte) bool {
	if l.MTU == 0 || len(packet) <= l.MTU {
		return false
	}
	if reply := tooBig(packet, l.MTU); reply != nil && !l.Mute && w.ports[from] != nil {
		_, _ = w.ports[from].Write(reply) // if this is lost, the host retransmits
	}
	return true
}

// Passes reports whether TCP traffic can flow from one host to another.
func (w *Wire) Passes(from, to netip.Addr) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	l := w.links[link{from, to}]
	return l == nil || !l.Cut && !l.NoTCP
}
