package decode

import (
	"fmt"
	"slices"
	"time"

	"github.com/pion/rtp"

	"github.com/faxmesh/faxmesh/modem/audio"
	"github.com/faxmesh/faxmesh/modem/dsp"
	"github.com/faxmesh/faxmesh/modem/dsp/g711"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/t38"
)

const (
	maxMisorder = 100  // packets; an older sequence number is a restart (RFC 3550 A.1)
	maxDropout  = 3000 // packets; so is a newer one
	// idleTime without packets ends a stream's signal, once another stream has a frame.
	idleTime = 400 * time.Millisecond
)

var (
	staticLaws = map[uint8]g711.Law{0: g711.MuLaw, 8: g711.ALaw}
	silence    [dsp.SampleRate]int16
)

// stream is the media from one address, or one channel of an audio file.
type stream struct {
	call    *call
	name    string
	last    time.Duration // when it last had audio or T.38
	flushed bool          // since then

	audio    *audio.Monitor
	cng, ced *dsp.ToneDetector
	power    float64 // recent mean, to tell a signal from its echo
	rtp      rtpQueue

	t38       *t38.Monitor
	datagrams int
}

// rtpQueue orders RTP packets by sequence number.
type rtpQueue struct {
	waiting []*rtp.Packet
	played  *rtp.Packet // the last one
	next    uint32      // timestamp of the next sample
	missing int         // packets since the last audio

	packets, lost, others int
	otherType             uint8         // of the last packet that was not G.711
	pause                 time.Duration // the longest between two consecutive packets of audio
}

func parseRTP(b []byte) (*rtp.Packet, bool) {
	const firstRTCP, lastRTCP = 192, 223
	p := new(rtp.Packet)
	return p, p.Unmarshal(b) == nil && p.Version == 2 && (b[1] < firstRTCP || b[1] > lastRTCP)
}

func (q *rtpQueue) owns(p *rtp.Packet) bool { return q.played != nil && q.played.SSRC == p.SSRC }

// distance returns how many packets b comes after a, or false if they are not of one sequence.
func distance(a, b *rtp.Packet) (int, bool) {
	if a == nil || a.SSRC != b.SSRC {
		return 0, false
	}
	d := int(int16(b.SequenceNumber - a.SequenceNumber))
	return d, d > -maxMisorder && d < maxDropout
}

func (q *rtpQueue) insert(p *rtp.Packet) {
	i := len(q.waiting)
	for ; i > max(0, len(q.waiting)-maxMisorder); i-- {
		if d, ok := distance(q.waiting[i-1], p); !ok || d >= 0 {
			break
		}
	}
	q.waiting = slices.Insert(q.waiting, i, p)
}

// playRTP plays the first waiting packet.
func (s *stream) playRTP() {
	q := &s.rtp
	p := q.waiting[0]
	q.waiting = q.waiting[1:]
	if d, ok := distance(q.played, p); ok && d <= 0 {
		return // a duplicate, or too late
	} else if ok {
		q.missing, q.lost = q.missing+d-1, q.lost+d-1
	}
	q.played = p
	q.packets++
	law, ok := s.call.dialog.laws[p.PayloadType]
	if !ok {
		law, ok = staticLaws[p.PayloadType]
	}
	if !ok {
		q.others, q.otherType = q.others+1, p.PayloadType
		return
	}
	gap, waited := int(int32(p.Timestamp-q.next)), s.call.now-s.last
	switch {
	case s.audio == nil:
	case q.missing > 0 && gap > 0:
		for lost := min(gap, len(silence)); lost > 0; lost -= audio.Block {
			s.hear(s.audio.Receive(nil, min(lost, audio.Block), s.call.expected(s)))
		}
	case gap == 0:
		q.pause = max(q.pause, waited)
	case gap > 0 && waited > dsp.Duration(len(p.Payload)+gap/2): // suppressed silence, not a step of the clock
		s.demodulate(silence[:min(gap, len(silence))])
	}
	q.next, q.missing = p.Timestamp+uint32(len(p.Payload)), 0
	s.playAudio(law.Decode(nil, p.Payload))
}

func (s *stream) playAudio(samples []int16) {
	if s.audio == nil {
		s.audio, s.cng, s.ced = audio.NewMonitor(), dsp.NewToneDetector(dsp.CNG), dsp.NewToneDetector(dsp.CED)
	}
	s.last, s.flushed = s.call.now, false
	s.call.tones(s.cng.Detect(samples), s.ced.Detect(samples))
	for _, x := range samples {
		s.power += (float64(x)*float64(x) - s.power) / (dsp.SampleRate / 4)
	}
	s.demodulate(samples)
}

func (s *stream) demodulate(samples []int16) {
	for block := range slices.Chunk(samples, audio.Block) {
		s.hear(s.audio.Receive(block, 0, s.call.expected(s)))
	}
}

func (s *stream) playT38(datagram []byte) {
	if s.t38 == nil {
		s.t38 = t38.NewMonitor()
	}
	s.last, s.flushed, s.power = s.call.now, false, 0
	s.datagrams++
	kind, ok := t38.Peek(datagram, 0)
	s.call.tones(ok && kind == t38.CNG, ok && kind == t38.CED)
	s.hear(s.t38.Receive(datagram, s.last))
}

// flush ends the signal in progress, whose end may have been lost or suppressed as silence.
func (s *stream) flush() {
	if s.flushed {
		return
	}
	if s.flushed = true; s.audio != nil {
		s.demodulate(silence[:dsp.SampleRate/4])
	}
	if s.t38 != nil {
		s.hear(s.t38.Flush())
	}
}

func (s *stream) hear(signals []line.Heard) {
	for _, h := range signals {
		s.call.hear(s, h)
	}
}

// statistics describes the packets of s.
func (s *stream) statistics() (lines []string) {
	if q := s.rtp; q.others > q.packets/2 {
		lines = append(lines, fmt.Sprintf("RTP from %s: %d of %d packets are not G.711 (payload type %d).", s.name, q.others, q.packets, q.otherType))
	} else if q.packets > 0 {
		lines = append(lines, fmt.Sprintf("G.711 from %s: %d packets, %d lost, at most %d ms apart.", s.name, q.packets, q.lost, q.pause.Milliseconds()))
	}
	if s.t38 != nil {
		lost, recovered := s.t38.Losses()
		lines = append(lines, fmt.Sprintf("T.38 from %s: %d packets, %d lost, %d recovered.", s.name, s.datagrams, lost, recovered))
	}
	return lines
}
