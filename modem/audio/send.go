package audio

import (
	"bytes"
	"time"

	"github.com/faxmesh/faxmesh/modem/dsp"
	"github.com/faxmesh/faxmesh/modem/hdlc"
	"github.com/faxmesh/faxmesh/modem/line"
)

// Times from T.30 clauses 4 and 5.
const (
	cngLength  = 500 * time.Millisecond
	cngPause   = 3 * time.Second
	cedDelay   = 200 * time.Millisecond
	cedLength  = 2800 * time.Millisecond
	gap        = 75 * time.Millisecond  // silence before every signal
	preamble   = 920 * time.Millisecond // flags before V.21 frames: 1 s +- 15 %
	blockFlags = 200 * time.Millisecond
	tcfLength  = 1500 * time.Millisecond
)

// maxDeferral is the longest time that a signal waits for the remote V.21 carrier to drop.
const maxDeferral = time.Second

// signal is a line.Signal on its way out.
type signal struct {
	source  dsp.Source
	frames  [][]byte      // if sent in V.21
	asked   time.Duration // when the transmission was requested
	started bool
}

// modulate prepares the audio of s. It keeps no reference to the slices of s.
func modulate(s line.Signal) (*signal, error) {
	if err := checkRate(s.Rate); err != nil {
		return nil, err
	}
	bytesIn := func(d time.Duration) int { return int(d.Seconds() * float64(s.Rate.BitsPerSecond()) / 8) }
	out := new(signal)
	var data []byte
	switch s.Kind {
	case line.Frames:
		data = hdlc.AppendBlock(nil, s.Frames, bytesIn(preamble))
		for _, f := range s.Frames {
			out.frames = append(out.frames, bytes.Clone(f))
		}
	case line.Training:
		data = make([]byte, bytesIn(tcfLength))
	case line.Page:
		data = bytes.Clone(s.Data)
	case line.Block:
		data = hdlc.AppendBlock(nil, s.Frames, bytesIn(blockFlags))
	}
	// T.30 asks for the echo protection tone with V.27ter and V.17. Some V.29 receivers fail on it.
	v29 := s.Rate == line.V29x7200 || s.Rate == line.V29x9600
	out.source = dsp.Modulate(mode(s.Rate), data, dsp.Options{Short: s.Short, EchoProtection: !v29})
	return out, nil
}

// mode returns the modem for a rate that checkRate accepts. Both types list them in one order.
func mode(r line.Rate) dsp.Mode { return dsp.Mode(r) }

// sender is the transmitting half of a Line.
type sender struct {
	calling bool          // CNG is still to be repeated
	tone    dsp.Source    // the tone that is playing or due
	toneAt  time.Duration // its start
	free    time.Duration // earliest start of the next signal
}

func newSender(c Config) sender {
	switch {
	case c.NoTone:
		return sender{}
	case c.Calling:
		return sender{calling: true, tone: dsp.CNG.Play(cngLength)}
	}
	return sender{tone: dsp.CED.Play(cedLength), toneAt: cedDelay}
}

// play writes the tone or signal that is due into out, which starts at l.now and is silent.
func (l *Line) play(out []int16) {
	tx := &l.tx
	var s *signal
	if l.request != nil {
		s = l.request.transmit
	}
	if tx.calling && (s != nil || l.rx.detected.CED || l.rx.detected.V21) {
		if l.now > tx.toneAt {
			tx.free = l.now + gap
		}
		tx.calling, tx.tone = false, nil
	}
	if tx.tone != nil {
		end, ended := l.read(tx.tone, tx.toneAt, out)
		if ended {
			tx.tone, tx.free = nil, end+gap
		}
		if ended && tx.calling {
			tx.tone, tx.toneAt = dsp.CNG.Play(cngLength), end+cngPause
		}
		return
	}
	if s == nil {
		return
	}
	start := l.now
	if !s.started {
		start = max(tx.free, min(l.rx.carrierSeen+gap, s.asked+maxDeferral))
		if start >= l.now+dsp.Duration(len(out)) {
			return
		}
		s.started = true
		l.rx.mute(s.frames)
	}
	if end, ended := l.read(s.source, start, out); ended {
		l.endSignal(end)
		l.finish(nil)
	}
}

// read copies source into the part of out from the time start on. It reports whether and when
// the source has ended.
func (l *Line) read(source dsp.Source, start time.Duration, out []int16) (end time.Duration, ended bool) {
	n := min(dsp.Samples(max(start-l.now, 0)), len(out))
	n += source.Read(out[n:])
	return l.now + dsp.Duration(n), n < len(out)
}

// endSignal notes that the signal being sent has ended at the given time.
func (l *Line) endSignal(at time.Duration) {
	l.tx.free = at + gap
	l.rx.unmute(at)
}
