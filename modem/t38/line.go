package t38

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/modem/line"
)

// How long received packets wait for an earlier one that is missing. In an image no response is due.
const (
	reorderTime      = 6 * Tick
	imageReorderTime = time.Second
	maxWaiting       = window * 3 / 4 // packets; the Decoder needs room for more
)

// imagePackets is the fewest lost packets that may have been an image. A short command takes
// fewer.
const imagePackets = 10

// Config configures a Line.
type Config struct {
	Params
	// Calling means that this end placed the call and sends CNG. The other end sends CED.
	Calling bool
	// NoTone omits that tone, for a call that has already exchanged frames in audio.
	NoTone bool
}

// Stats are the counters of a Line.
type Stats struct {
	Sent, Received  int // datagrams
	Recovered, Lost int // packets; see Decoder
	// Fax reports whether CED or a T.30 signal has arrived.
	Fax bool
}

// Line is one end of a T.38 call. It implements line.Line. Say and Hear are called by one
// goroutine; the other methods may be called by any.
type Line struct {
	mu       sync.Mutex
	changed  sync.Cond // a request was made or completed, or the call ended
	now      time.Duration
	hungUp   bool
	request  *request // the Say or Hear in progress
	tx       transmitter
	decoder  Decoder
	rx       assembler
	versions versions
	missed   [window]time.Duration // by sequence number: when a later packet first arrived
	lostThen int                   // decoder.Lost at the end of the last Say
	received int
	fax      bool

	sentImage bool // in the last Say
}

// request is a call of Say or Hear.
type request struct {
	say      bool
	listen   line.Listen
	deadline time.Duration
	heard    line.Heard
	err      error
}

// New returns a Line at line time 0.
func New(cfg Config) *Line {
	l := &Line{}
	l.changed.L = &l.mu
	l.SetParams(cfg.Params)
	switch {
	case cfg.NoTone:
	case cfg.Calling:
		l.tx.tone = CNG
	default:
		l.tx.tone = CED
	}
	return l
}

// SetParams applies renegotiated parameters. Sequence numbers continue.
func (l *Line) SetParams(p Params) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tx.Params = p
	l.versions.negotiated(p)
	l.applyVersion()
}

func (l *Line) applyVersion() {
	l.tx.Version, l.decoder.Version = l.versions.current, l.versions.current
}

// Now returns the line's own clock, which starts at 0 and advances with each call of l.Tick.
func (l *Line) Now() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.now
}

// Stats returns the current counters.
func (l *Line) Stats() Stats {
	l.mu.Lock()
	defer l.mu.Unlock()
	return Stats{Sent: l.tx.datagrams, Received: l.received, Recovered: l.decoder.Recovered, Lost: l.decoder.Lost, Fax: l.fax}
}

// Receive processes a datagram from the peer and reports whether it is valid UDPTL. It does
// not retain the datagram.
func (l *Line) Receive(datagram []byte) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.versions.received(datagram, l.rx.inFrame())
	l.applyVersion()
	end := l.decoder.end
	if l.hungUp || !l.decoder.Push(datagram) {
		return false
	}
	l.received++
	for i := range min(l.decoder.end-end, window) {
		l.missed[(end+i)%window] = l.now
	}
	l.drain()
	l.skipOverdue()
	l.poll()
	return true
}

// drain passes the packets that are in sequence to the assembler.
func (l *Line) drain() {
	for p, ok := l.decoder.Next(); ok; p, ok = l.decoder.Next() {
		l.rx.add(p, l.now)
		if p.Kind == CED || p.Kind == Carrier || l.rx.carrier {
			l.fax = true
			if l.tx.tone == CNG {
				l.tx.tone = NoSignal
			}
		}
	}
}

// skipOverdue gives up the missing packets that have been awaited long enough.
func (l *Line) skipOverdue() {
	for d := &l.decoder; d.Blocked(); l.drain() {
		patience := reorderTime
		if s := l.rx.current; s != nil && s.rate != line.V21 {
			patience = imageReorderTime
		}
		if l.now-l.missed[d.next%window] < patience && d.end-d.next < maxWaiting {
			return
		}
		d.Skip()
	}
}

// Tick advances the line time by one Tick and calls send with each datagram that is due.
// The function send must not retain the datagram or call methods of l.
func (l *Line) Tick(send func(datagram []byte)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.hungUp {
		return
	}
	l.now += Tick
	l.skipOverdue()
	l.rx.expire(l.now)
	l.tx.tick(l.now, peerState{reached: l.received > 0, carrier: l.rx.carrier}, send)
	l.poll()
}

// HangUp ends the call. Hear still returns the signals that have arrived; then Say and Hear
// return line.ErrHungUp.
func (l *Line) HangUp() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for l.decoder.Blocked() {
		l.decoder.Skip()
		l.drain()
	}
	l.hungUp = true
	l.poll()
	l.changed.Broadcast()
}

// Wait blocks until Say or Hear is waiting for line time to pass, or the call has ended. It
// reports whether the call is still up. A simulation calls it before each Tick.
func (l *Line) Wait() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for l.request == nil && !l.hungUp {
		l.changed.Wait()
	}
	return !l.hungUp
}

// Say implements line.Line. Cancelling ctx ends the signal.
func (l *Line) Say(ctx context.Context, s line.Signal) error {
	if s.Rate > line.V17x14400 || s.Kind > line.Block {
		return fmt.Errorf("t38: unsupported signal: kind %d, rate %v", s.Kind, s.Rate)
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.versions.sending()
	l.applyVersion()
	steps := schedule(s, l.tx.Params)
	if l.sentImage {
		for i := 1; i < len(steps); i++ {
			steps[i].at += lateGateway
		}
	}
	l.sentImage = s.Kind == line.Page || s.Kind == line.Block
	l.tx.begin(steps, l.now)
	defer l.tx.abort()
	return l.await(ctx, &request{say: true})
}

// Hear implements line.Line.
func (l *Line) Hear(ctx context.Context, listen line.Listen) (line.Heard, error) {
	if err := ctx.Err(); err != nil {
		return line.Heard{}, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	r := &request{listen: listen, deadline: l.now + listen.Timeout}
	if err := l.await(ctx, r); err != nil {
		return l.partial(listen), err
	}
	return r.heard, nil
}

// partial removes and returns the received part of the image in progress, if listen asks
// for an image.
func (l *Line) partial(listen line.Listen) line.Heard {
	s := l.rx.current
	if s == nil || s.rate == line.V21 || listen.Rate == line.V21 {
		return line.Heard{}
	}
	l.rx.current = nil
	h := s.image(listen)
	h.Kind = line.Noise
	return h
}

// await blocks until r is complete or ctx is done. l.mu must be held.
func (l *Line) await(ctx context.Context, r *request) error {
	defer context.AfterFunc(ctx, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.request == r {
			l.complete(ctx.Err())
		}
	})()
	l.request = r
	l.changed.Broadcast()
	for l.poll(); l.request == r; {
		l.changed.Wait()
	}
	return r.err
}

// poll completes the current request if its result is known.
func (l *Line) poll() {
	r, done := l.request, false
	switch {
	case r == nil:
		return
	case r.say:
		if done = len(l.tx.steps) == 0; done {
			l.rx.queue = nil // the line is half duplex: earlier signals cannot be responses
			l.lostThen = l.decoder.Lost
		}
	default:
		r.heard, done = l.rx.take(r.listen, r.deadline, l.now, l.tx.LocalTCF)
		r.heard.Missed = r.heard.Kind == line.Frame && l.decoder.Lost-l.lostThen >= imagePackets
	}
	if done {
		l.complete(nil)
	} else if l.hungUp {
		l.complete(line.ErrHungUp)
	}
}

func (l *Line) complete(err error) {
	l.request.err, l.request = err, nil
	l.changed.Broadcast()
}
