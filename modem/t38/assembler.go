package t38

import (
	"bytes"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/modem/line"
)

// Limits on received signals.
const (
	// A signal ends if no packet of it arrives for this long.
	stallTime, imageStallTime = 5 * time.Second, 10 * time.Second
	// A signal is also ended once it has lasted four times as long as its data, plus slack.
	v21Slack, imageSlack = 10 * time.Second, time.Minute

	maxQueued      = 2 * line.MaxFrames // signals that Hear has not taken
	maxBlockFrames = 2 * line.MaxBlock  // senders may repeat frames
)

// signal is one received V.21 frame, with the flags before it, or one image.
type signal struct {
	rate        line.Rate
	start, last time.Duration // arrival of the first and the latest packet
	size        int           // bytes received
	hdlc        bool
	good        bool     // V.21: the frame is complete and had a valid FCS
	data        []byte   // the V.21 frame, the image without ECM, or the ECM frame in progress
	frames      [][]byte // the valid ECM frames
	chunk       int      // size of the largest field of an image without ECM
	lost        []line.Loss
}

// assembler builds signals from packets.
type assembler struct {
	queue   []*signal // complete signals
	current *signal   // the signal in progress, or nil
	carrier bool      // the peer is transmitting; also true between V.21 frames
	damaged bool      // part of the current or next frame was lost
	lost    int       // packets lost since the last one that arrived
}

// add processes a packet that arrived at the time now.
func (a *assembler) add(p Packet, now time.Duration) {
	switch p.Kind {
	case NoSignal, CNG, CED:
		a.endCarrier()
		a.damaged = false
	case Carrier:
		a.indicate(p.Rate, now)
	case Data:
		for _, f := range p.Fields {
			a.addField(p.Rate, f, now)
		}
	case Lost:
		a.damaged = true
		a.lost++
		return
	}
	a.fill()
	a.lost = 0
}

// fill records the packets just lost as a Loss of the current image without ECM, if there is
// one. Ones stand in for their data, because ones hold no EOL.
func (a *assembler) fill() {
	s := a.current
	if s == nil || s.chunk == 0 || a.lost == 0 {
		return
	}
	size := min(a.lost*s.chunk, line.MaxPage-s.size)
	s.lost = append(s.lost, line.Loss{Offset: s.size, Size: size})
	s.data = append(s.data, bytes.Repeat([]byte{0xFF}, size)...)
	s.size, a.lost = len(s.data), 0
}

// indicate processes a T.38 indicator packet, which announces a preamble or training. Peers may
// repeat an indicator, and gateways may replace it with another before they send data.
func (a *assembler) indicate(rate line.Rate, now time.Duration) {
	if s := a.current; s != nil && s.size > 0 {
		if s.rate == rate && rate != line.V21 {
			return
		}
		a.finish()
	}
	a.damaged = false
	a.open(rate, now)
}

// open continues the current signal at the given rate, or starts a new one. Data packets may
// arrive without an indicator packet, and their rate overrides the indicator's.
func (a *assembler) open(rate line.Rate, now time.Duration) *signal {
	if s := a.current; s != nil && s.size > 0 && (s.rate == line.V21) != (rate == line.V21) {
		a.finish()
	}
	if a.current == nil {
		a.current = &signal{start: now}
	}
	a.carrier, a.current.rate, a.current.last = true, rate, now
	return a.current
}

func (a *assembler) addField(rate line.Rate, f Field, now time.Duration) {
	if len(f.Data) > 0 {
		s := a.open(rate, now)
		if s.size == 0 { // the last field of an image may have the type of the other kind
			s.hdlc = f.Type < ImageData || rate == line.V21
		}
		if s.hdlc {
			a.addToFrame(f.Data)
		} else {
			s.chunk = max(s.chunk, len(f.Data))
			a.fill()
			a.addImage(f.Data)
		}
	}
	switch f.Type {
	case FrameOK, FrameBad:
		a.endFrame(f.Type == FrameOK)
	case FrameOKEnd, FrameBadEnd:
		a.endFrame(f.Type == FrameOKEnd)
		a.endCarrier()
	case HDLCEnd, ImageDataEnd:
		a.endCarrier()
	}
}

func (a *assembler) addImage(data []byte) {
	s := a.current
	s.data = append(s.data, data[:min(len(data), line.MaxPage-s.size)]...)
	if s.size = len(s.data); s.size == line.MaxPage {
		a.finish()
	}
}

func (a *assembler) addToFrame(data []byte) {
	s := a.current
	fits := min(len(data), line.MaxFrame-len(s.data))
	s.data, a.damaged = append(s.data, data[:fits]...), a.damaged || fits < len(data)
	s.size += fits
}

// endFrame completes the frame in progress. T.38 carries no FCS, so a frame next to a lost
// packet is never trusted.
func (a *assembler) endFrame(validFCS bool) {
	s, good := a.current, validFCS && !a.damaged
	a.damaged = false
	switch {
	case s == nil || !s.hdlc || len(s.data) == 0: // a repeated ending
	case s.rate == line.V21:
		s.good = good
		a.finish()
	default:
		if good {
			s.frames = append(s.frames, bytes.Clone(s.data))
		}
		if s.data = s.data[:0]; len(s.frames) == maxBlockFrames || s.size > maxBlockFrames*line.MaxFrame {
			a.finish()
		}
	}
}

// inFrame reports whether a V.21 frame has begun and not ended.
func (a *assembler) inFrame() bool {
	return a.current != nil && a.current.rate == line.V21 && a.current.size > 0
}

func (a *assembler) endCarrier() {
	a.finish()
	a.carrier = false
}

// finish queues the current signal. If the queue is full, the oldest signals are dropped.
func (a *assembler) finish() {
	if a.current == nil {
		return
	}
	a.fill()
	a.queue, a.current = append(a.queue, a.current), nil
	size := 0
	for i, s := range slices.Backward(a.queue) {
		if size += s.size; size > line.MaxPage || len(a.queue)-i > maxQueued {
			a.queue = slices.Delete(a.queue, 0, i+1)
			return
		}
	}
}

// expire ends a signal that has stalled or that trickles on without end.
func (a *assembler) expire(now time.Duration) {
	s := a.current
	if s == nil {
		return
	}
	stall, slack := stallTime, imageSlack
	if s.rate == line.V21 {
		slack = v21Slack
	} else if s.size > 0 {
		stall = imageStallTime
	}
	if now-s.last > stall || bytesIn(now-s.start-slack, s.rate) > 4*s.size {
		a.fill()
		s.lost = append(s.lost, line.Loss{Offset: s.size}) // the rest, of unknown size
		a.endCarrier()
	}
}

// take removes and returns the next received signal that the listen request l accepts. It returns
// false if the caller must keep waiting: now is before deadline, or a signal that began by the
// deadline has not ended yet.
func (a *assembler) take(l line.Listen, deadline, now time.Duration, localTCF bool) (line.Heard, bool) {
	wantImage := l.Rate != line.V21
	localTCF = localTCF && wantImage && l.Want == line.Training
	for len(a.queue) > 0 {
		s := a.queue[0]
		a.queue = slices.Delete(a.queue, 0, 1)
		switch {
		case s.rate == line.V21 && s.size > 0:
			return line.Heard{Kind: line.Frame, Good: s.good, Data: s.data}, true
		case s.rate == line.V21 && !wantImage:
			return line.Heard{Kind: line.Noise}, true
		case s.rate == line.V21 || !wantImage:
			// Gateways mistake the start of a training for flags; an image is ignored unless requested.
		case s.size == 0 && localTCF:
			return perfectTCF(l.Rate), true
		default:
			return s.image(l), true
		}
	}
	s := a.current
	switch {
	case now < deadline || s != nil && s.start <= deadline && (wantImage || s.rate == line.V21):
		return line.Heard{}, false
	case localTCF:
		return perfectTCF(l.Rate), true
	case s != nil && l.Carrier:
		return line.Heard{Kind: line.Noise}, true
	}
	return line.Heard{}, true
}

// image converts the received signal s to the result of the listen request l. A page is accepted
// at any rate, since it is already demodulated. A training check at the wrong rate counts as
// noise.
func (s *signal) image(l line.Listen) line.Heard {
	switch {
	case s.size == 0 || s.hdlc && l.Want != line.Block || l.Want == line.Training && s.rate != l.Rate:
		return line.Heard{Kind: line.Noise}
	case s.hdlc:
		return line.Heard{Kind: line.Image, Frames: s.frames}
	case l.Want == line.Training:
		return line.Heard{Kind: line.Image, Data: s.data[:min(len(s.data), line.MaxTrainings)]}
	}
	return line.Heard{Kind: line.Image, Data: s.data, Lost: s.lost}
}

// perfectTCF returns an error-free training check (TCF). It is used when the gateway evaluates
// the real one itself and does not forward it.
func perfectTCF(r line.Rate) line.Heard {
	return line.Heard{Kind: line.Image, Data: make([]byte, bytesIn(tcf, r))}
}
