package audio

import (
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/modem/dsp"
	"github.com/faxmesh/faxmesh/modem/hdlc"
	"github.com/faxmesh/faxmesh/modem/line"
)

const (
	// echoTime is the longest round trip of an echo. No response completes a frame this soon
	// after the end of a command, because its preamble takes at least 850 ms.
	echoTime = 800 * time.Millisecond
	// recognition is the longest time from the start of a signal until a modem recognizes it.
	recognition = 350 * time.Millisecond
	// dropout is the shortest silence that ends a signal.
	dropout = 60 * time.Millisecond
	// minNoise is the shortest unrecognized signal that is reported in place of an image.
	minNoise = 500 * time.Millisecond
	// minMissed is the least lost audio in which an image can pass unnoticed: with less, its
	// rest is reported as noise.
	minMissed = 200 * time.Millisecond
	// maxTurnOff is the most bytes that a modem adds to the data as it turns off.
	maxTurnOff = 48
	// maxEvents limits the signals queued for receive requests. Later ones are dropped.
	maxEvents = 4 * line.MaxFrames
)

var minPower = dsp.Power(dsp.MinLevel)

// segment is a piece of the received audio: samples, or a number of lost ones.
type segment struct {
	samples []int16
	lost    int
}

func (s segment) duration() time.Duration { return dsp.Duration(len(s.samples) + s.lost) }

// demodulator is a receiver of package dsp.
type demodulator interface {
	Receive(dst []byte, samples []int16) []byte
	Lost(dst []byte, n int) []byte
}

// demodulate passes s to d and appends the data to dst.
func (s segment) demodulate(dst []byte, d demodulator) []byte {
	if s.lost > 0 {
		return d.Lost(dst, s.lost)
	}
	return d.Receive(dst, s.samples)
}

// event is a received signal.
type event struct {
	kind   line.HeardKind
	good   bool
	data   []byte
	lost   []line.Loss
	image  bool // data is from the image modem
	missed bool // see line.Heard
}

// export converts e to the result of a receive request for images of the kind want.
func (e event) export(want line.SignalKind) line.Heard {
	h := line.Heard{Kind: e.kind, Good: e.good, Data: e.data, Lost: e.lost, Missed: e.missed}
	switch {
	case e.image && want == line.Training:
		// The sender's modem ends with ones, which would count as errors.
		for n := len(h.Data) - maxTurnOff; len(h.Data) > max(n, 0) && h.Data[len(h.Data)-1] != 0; {
			h.Data = h.Data[:len(h.Data)-1]
		}
	case e.image && want == line.Block:
		if h.Frames = goodFrames(e.data); h.Frames != nil {
			h.Data, h.Lost = nil, nil
		}
	}
	return h
}

func goodFrames(data []byte) (good [][]byte) {
	var d hdlc.Decoder
	frames := d.Feed(data)
	if last, ok := d.End(); ok {
		frames = append(frames, last)
	}
	for _, f := range frames {
		if f.Good {
			good = append(good, f.Data)
		}
	}
	return good
}

// listener is the receiving half of a Line. It runs the V.21 receiver and the image receiver
// side by side, because either signal can pass for the start of the other.
type listener struct {
	events   []event
	detected Detected
	calling  bool
	tone     *dsp.ToneDetector
	control  control
	image    image
	burst    burst

	muted       bool          // this station is transmitting
	sent        [][]byte      // its last V.21 frames
	echoUntil   time.Duration // the end of their echo
	carrierSeen time.Duration // when the remote V.21 carrier was last on
	lost        time.Duration // audio lost since this station's last signal
	fed         time.Duration // when the pump last passed on audio
}

// burst is a period in which the line is not silent.
type burst struct {
	on         bool
	start      time.Duration
	length     time.Duration // up to the last sound
	quiet      time.Duration // since the last sound
	recognized bool
}

func newListener(c Config) listener {
	tone := dsp.CNG
	if c.Calling {
		tone = dsp.CED
	}
	return listener{calling: c.Calling, tone: dsp.NewToneDetector(tone), control: control{modem: dsp.NewV21Receiver()}}
}

// mute suspends reception while this station sends a signal with the given V.21 frames,
// and discards the signals received.
func (l *listener) mute(frames [][]byte) {
	l.muted, l.sent, l.events, l.burst, l.lost = true, frames, nil, burst{}, 0
	l.control.reset()
	l.image.stop()
}

// unmute resumes listening after a signal that ended at the given time.
func (l *listener) unmute(at time.Duration) { l.muted, l.echoUntil = false, at+echoTime }

func (l *listener) report(e event) {
	e.missed = e.kind == line.Frame && l.lost >= minMissed
	if len(l.events) < maxEvents {
		l.events = append(l.events, e)
	}
}

// take processes at most one Block of received audio.
func (l *listener) take(s segment, now time.Duration) {
	if l.muted {
		return
	}
	l.lost += dsp.Duration(s.lost)
	if !l.detected.V21 && l.tone.Detect(s.samples) {
		l.detected.CED, l.detected.CNG = l.calling, !l.calling
	}
	if l.image.take(s) {
		l.endImage()
	}
	l.takeControl(s, now)
	l.measure(s, now)
}

// measure follows the level on the line, to notice signals that neither modem can receive.
func (l *listener) measure(s segment, now time.Duration) {
	b := &l.burst
	var energy int64
	for _, x := range s.samples {
		energy += int64(x) * int64(x)
	}
	if float64(energy) > minPower*float64(len(s.samples)) {
		if !b.on {
			*b = burst{on: true, start: now}
		}
		b.length, b.quiet = b.length+b.quiet+s.duration(), 0
		b.recognized = b.recognized || l.control.open || l.image.receiving()
		return
	}
	limit := dropout - dsp.Duration(Block) // the segments at both ends of a pause are not silent
	if s.lost > 0 {
		limit = recognition
	}
	if b.quiet += s.duration(); !b.on || b.quiet < limit {
		return
	}
	b.on = false
	if !b.recognized && b.length >= minNoise && l.image.armed && now-b.quiet > l.echoUntil {
		l.report(event{kind: line.Noise})
	}
}

// inImage reports whether the last audio was part of a signal for the image receiver.
func (l *listener) inImage() bool {
	return l.image.receiving() || l.image.armed && l.burst.on && !l.control.open
}

// patience returns the time after which a pump that passes on no audio is taken to have lost it.
// The network may merely have stalled. But a peer may also stop sending at the very end of a signal,
// so the wait is long only where no response is due.
func (l *listener) patience() time.Duration {
	switch {
	case l.inImage() && l.image.want != line.Training:
		return 10 * time.Second
	case l.inImage(), l.control.busy():
		return 1500 * time.Millisecond
	}
	return 500 * time.Millisecond
}

// expect sets up the image receiver for a receive request.
func (l *listener) expect(want line.Listen) {
	if l.image.expect(want) {
		// The image ended before the request was made, and so before any queued frame.
		l.events = slices.Insert(l.events, 0, l.image.result())
	}
}

func (l *listener) endImage() {
	l.report(l.image.result())
	l.burst.recognized = true
}

// next returns the result of a receive request that times out at deadline, or false if the
// request must wait.
func (l *listener) next(want line.Listen, deadline, now time.Duration) (event, bool) {
	for len(l.events) > 0 {
		e := l.events[0]
		l.events = slices.Delete(l.events, 0, 1)
		if !e.image || want.Rate != line.V21 {
			return e, true
		}
	}
	starting := l.burst.on && l.burst.start <= deadline && now-l.burst.start < recognition
	switch {
	case now < deadline, starting, l.image.receiving(),
		l.image.training() && now < deadline+maxTraining,
		l.control.busy() && now < deadline+maxFrameTime:
		return event{}, false
	case want.Carrier && l.burst.on:
		return event{kind: line.Noise}, true
	}
	return event{}, true
}

// partial returns the part of an image that has been received, and stops receiving it.
func (l *listener) partial() event {
	if !l.image.receiving() {
		return event{}
	}
	e := l.image.result()
	e.kind = line.Noise
	return e
}
