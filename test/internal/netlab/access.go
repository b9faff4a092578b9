//go:build linux

package netlab

import (
	"bytes"
	"net/netip"
	"sync"
	"time"
)

// Access is a site's link, which its traffic with all other sites shares.
type Access struct{ Up, Down *Pipe }

// Attach puts a host behind a site's link. TCP connections with the outside host bypass the link:
// they stand for the site's own clients.
func (w *Wire) Attach(addr netip.Addr, a *Access) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sites[addr] = a
}

// cross takes a packet over the links of its two sites. It does not retain packet.
func (w *Wire) cross(r route, packet []byte) {
	w.mu.Lock()
	from, to := w.sites[r.from], w.sites[r.to]
	w.mu.Unlock()
	if from == to || r.protocol == protocolTCP && (from == nil || to == nil) {
		w.carry(r, packet)
		return
	}
	packet = bytes.Clone(packet)
	arrive := func() { w.carry(r, packet) }
	switch {
	case from == nil:
		to.Down.send(r, len(packet), arrive)
	case to == nil:
		from.Up.send(r, len(packet), arrive)
	default:
		from.Up.send(r, len(packet), func() { to.Down.send(r, len(packet), arrive) })
	}
}

// Pipe is one direction of a site's link, with a router's queue in front.
type Pipe struct {
	delay, queue time.Duration
	transit      chan transit

	mu      sync.Mutex
	rate    int
	free    time.Time // when the queue is empty
	carried Traffic
}

type transit struct {
	until  time.Time
	arrive func()
}

// Traffic counts bytes, including IP headers.
type Traffic struct{ All, TCP int64 }

// NewPipe returns a pipe with a rate in bit/s, which drops the packets that would wait longer than queue.
func NewPipe(rate int, delay, queue time.Duration) *Pipe {
	p := &Pipe{rate: rate, delay: delay, queue: queue, transit: make(chan transit, 16*maxOnLink)}
	go func() {
		for t := range p.transit {
			time.Sleep(time.Until(t.until))
			t.arrive()
		}
	}()
	return p
}

func (p *Pipe) send(r route, size int, arrive func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	wait := max(p.free.Sub(now), 0)
	if wait > p.queue || len(p.transit) == cap(p.transit) {
		return
	}
	p.free = now.Add(wait + time.Duration(size*8)*time.Second/time.Duration(p.rate))
	if p.carried.All += int64(size); r.protocol == protocolTCP {
		p.carried.TCP += int64(size)
	}
	p.transit <- transit{p.free.Add(p.delay), arrive}
}

// SetRate changes the rate, in bit/s.
func (p *Pipe) SetRate(rate int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rate = rate
}

// Wait returns how long a packet would now wait in the queue.
func (p *Pipe) Wait() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return max(time.Until(p.free), 0)
}

// Carried returns the traffic so far, without the dropped packets.
func (p *Pipe) Carried() Traffic {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.carried
}
