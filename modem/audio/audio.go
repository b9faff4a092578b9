// Package audio implements a line.Line on 8 kHz audio, with the software modems of package dsp.
//
// A Line has no clock or socket. Its owner runs a pump that, typically every 20 ms, passes the
// received audio to [Line.Receive] or [Line.Lost] and takes the audio to send from
// [Line.Transmit]. Line time is the duration of the audio transmitted, so a pump may run faster
// than real time.
//
// The protocol makes one request at a time: a transmit request with [Line.Say], or a receive
// request with [Line.Hear]. A request blocks until the pump has completed it. The pump's methods
// never block on the protocol and may be called concurrently with a request.
package audio

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/modem/dsp"
	"github.com/faxmesh/faxmesh/modem/line"
)

// Block is the number of samples in 20 ms, the usual step of a pump.
const Block = dsp.SampleRate / 50

// Config describes one end of a call.
type Config struct {
	// Calling selects the calling station, which sends CNG until it detects a fax machine. The
	// called station sends CED before its first signal.
	Calling bool
	// NoTone omits CNG and CED, for a call that has begun on another transport.
	NoTone bool
}

// Detected lists the signs of a remote fax machine that a Line has received. A calling station
// listens for CED and a called station for CNG, both only until V.21 arrives.
type Detected struct {
	CNG, CED bool
	V21      bool // the flags that precede a command
}

// Line is one end of a fax call in audio. It implements line.Line.
type Line struct {
	mu      sync.Mutex
	now     time.Duration
	hungUp  bool
	request *request      // the blocked request, or nil
	blocked chan struct{} // if not nil, closed when Wait may return
	tx      sender
	rx      listener
}

var _ line.Line = (*Line)(nil)

// request is the protocol's request to transmit or receive one signal.
type request struct {
	done chan struct{}
	err  error

	transmit *signal // nil in a receive request

	listen   line.Listen
	deadline time.Duration
	result   event
}

// New returns the Line of a call that has just been connected.
func New(c Config) *Line { return &Line{tx: newSender(c), rx: newListener(c)} }

// Now returns the duration of the audio transmitted so far.
func (l *Line) Now() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.now
}

// Detected returns the signs of a remote fax machine received so far.
func (l *Line) Detected() Detected {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.rx.detected
}

// Say transmits s and returns when the pump has taken its last sample. If ctx ends first, the
// signal is cut off.
func (l *Line) Say(ctx context.Context, s line.Signal) error {
	modulated, err := modulate(s)
	if err != nil {
		return err
	}
	return l.do(ctx, &request{transmit: modulated})
}

// Hear returns the next signal received since the last transmission. It accepts both trainings
// of V.17, regardless of want.Short. An image is still received if it began up to two seconds
// before the request.
func (l *Line) Hear(ctx context.Context, want line.Listen) (line.Heard, error) {
	if err := checkRate(want.Rate); err != nil {
		return line.Heard{}, err
	}
	r := &request{listen: want}
	err := l.do(ctx, r)
	return r.result.export(want.Want), err
}

func checkRate(r line.Rate) error {
	if r > line.V17x14400 {
		return fmt.Errorf("audio: %v is not supported; the fastest rate is %v", r, line.V17x14400)
	}
	return nil
}

// do hands r to the pump and waits for its end.
func (l *Line) do(ctx context.Context, r *request) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	r.done = make(chan struct{})
	l.mu.Lock()
	l.request = r
	if r.transmit != nil {
		r.transmit.asked = l.now
	} else {
		r.deadline = l.now + r.listen.Timeout
		l.rx.expect(r.listen)
	}
	l.settle()
	l.mu.Unlock()

	select {
	case <-r.done:
	case <-ctx.Done():
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.request == r {
			l.abort(ctx.Err())
		}
	}
	return r.err
}

// settle ends the blocked request if its result is known, and wakes Wait otherwise.
func (l *Line) settle() {
	if r := l.request; r != nil && r.transmit == nil {
		if e, ok := l.rx.next(r.listen, r.deadline, l.now); ok {
			r.result = e
			l.finish(nil)
		}
	}
	if l.request != nil && l.hungUp {
		l.abort(line.ErrHungUp)
	}
	if l.blocked != nil && (l.request != nil || l.hungUp) {
		close(l.blocked)
		l.blocked = nil
	}
}

// abort ends the blocked request with err. A receive request gets the image received so far.
func (l *Line) abort(err error) {
	if r := l.request; r.transmit == nil {
		r.result = l.rx.partial()
	} else if r.transmit.started {
		l.endSignal(l.now)
	}
	l.finish(err)
}

func (l *Line) finish(err error) {
	l.request.err = err
	close(l.request.done)
	l.request = nil
}

// Receive takes the next samples from the remote station. The pump must neither insert nor
// drop samples within a signal; it reports missing ones with Lost.
func (l *Line) Receive(samples []int16) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for len(samples) > 0 {
		n := min(len(samples), Block)
		l.rx.take(segment{samples: samples[:n]}, l.now)
		samples = samples[n:]
	}
	l.rx.fed = l.now
	l.settle()
}

// Lost reports that the next n samples from the remote station did not arrive.
func (l *Line) Lost(n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lose(n)
	l.rx.fed = l.now
	l.settle()
}

func (l *Line) lose(n int) {
	// Every signal has ended long before the limit.
	for n = min(n, dsp.SampleRate); n > 0; n -= Block {
		l.rx.take(segment{lost: min(n, Block)}, l.now)
	}
}

// InImage reports whether the audio received so far ends within a training check or an image.
func (l *Line) InImage() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.rx.inImage()
}

// Transmit fills out with the next samples for the remote station, which may be silence, and
// advances the line time by their duration.
func (l *Line) Transmit(out []int16) {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(out)
	if !l.hungUp {
		l.play(out)
	}
	l.now += dsp.Duration(len(out))
	if l.now-l.rx.fed > l.rx.patience() {
		l.lose(len(out))
	}
	l.settle()
}

// HangUp marks the call as released. The signals already received can still be read; after
// that, every request fails with line.ErrHungUp. HangUp may be called more than once.
func (l *Line) HangUp() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.hungUp = true
	l.settle()
}

// Waiting reports whether a request is blocked until the pump continues.
func (l *Line) Waiting() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.request != nil
}

// Wait blocks until a request is blocked or the call is released. A pump in simulated
// time calls it before each step, so that the protocol takes no line time to react.
func (l *Line) Wait(ctx context.Context) error {
	l.mu.Lock()
	if l.request != nil || l.hungUp {
		l.mu.Unlock()
		return ctx.Err()
	}
	if l.blocked == nil {
		l.blocked = make(chan struct{})
	}
	blocked := l.blocked
	l.mu.Unlock()
	select {
	case <-blocked:
	case <-ctx.Done():
	}
	return ctx.Err()
}
