package media

import (
	"slices"
	"time"
)

// Limits of a playout.
const (
	// A missing packet is awaited longer in an image than in a command, whose response is due.
	commandPatience = 200 * time.Millisecond
	imagePatience   = time.Second

	maxHeld = 512  // packets that wait for a missing one
	maxGap  = 8000 // samples; every signal has ended after a gap of this length
	// A sequence number further behind or ahead is a restart (RFC 3550 A.1).
	maxMisorder, maxDropout = 250, 3000
)

// sink takes received audio. *audio.Line implements it.
type sink interface {
	Receive(samples []int16)
	Lost(samples int)
	InImage() bool
}

// chunk is the audio of one RTP packet.
type chunk struct {
	ssrc, timestamp uint32
	seq             uint16
	arrival         time.Duration
	samples         []int16
}

// end returns the timestamp of the sample after c.
func (c chunk) end() uint32 { return c.timestamp + uint32(len(c.samples)) }

// playout orders received audio by sequence number. It passes samples on as they arrive instead
// of by the local clock, so neither a stall nor clock drift inserts or drops a sample.
type playout struct {
	lost int // packets

	started bool
	ssrc    uint32
	next    uint32        // timestamp of the next sample to play
	seq     uint16        // of the last packet played
	due     time.Duration // when that packet would have arrived without jitter
	others  int           // packets without audio since then; they use up sequence numbers
	held    []chunk       // in sequence
}

// add plays c, or holds a copy until it is clear whether audio before it is missing.
func (p *playout) add(c chunk, out sink) {
	switch ahead, sameStream := int16(c.seq-p.seq), p.started && c.ssrc == p.ssrc; {
	case sameStream && c.timestamp == p.next && len(p.held) == 0:
		p.play(c, 0, out)
	case !sameStream || ahead <= -maxMisorder || ahead > maxDropout:
		p.flush(out)
		p.started, p.ssrc, p.due = true, c.ssrc, c.arrival
		p.play(c, 0, out)
	case ahead > 0: // neither late nor a duplicate
		i, duplicate := slices.BinarySearchFunc(p.held, c, func(a, b chunk) int { return int(int16(a.seq - b.seq)) })
		if !duplicate {
			c.samples = slices.Clone(c.samples)
			p.held = slices.Insert(p.held, i, c)
		}
		for len(p.held) > maxHeld || p.continues() {
			p.advance(out)
		}
	}
}

// tick plays the held packets whose wait has ended at the time now.
func (p *playout) tick(now time.Duration, out sink) {
	for p.continues() || p.overdue(now, out) {
		p.advance(out)
	}
}

// flush plays all held packets.
func (p *playout) flush(out sink) {
	for len(p.held) > 0 {
		p.advance(out)
	}
}

// continues reports whether a held packet follows the audio played without a gap.
func (p *playout) continues() bool { return len(p.held) > 0 && p.gap() == 0 }

// overdue reports whether the gap before the held packets is final. While few later packets have
// arrived the network may have stalled, so the wait is longer.
func (p *playout) overdue(now time.Duration, out sink) bool {
	if len(p.held) == 0 {
		return false
	}
	patience := commandPatience
	if out.InImage() {
		patience = imagePatience
	}
	first := p.held[0]
	if duration(len(p.held)*len(first.samples)) < patience/2 {
		patience *= 4
	}
	return now-first.arrival >= patience
}

// missing returns the number of packets that are missing before the first held one.
func (p *playout) missing() int { return max(int(int16(p.held[0].seq-p.seq))-1-p.others, 0) }

// gap returns the number of samples that are missing before the first held packet. PBXs step the
// timestamp in continuous audio, so a step counts only if the arrival times confirm it.
func (p *playout) gap() int {
	first := p.held[0]
	step := int(int32(first.timestamp - p.next))
	if step == 0 {
		return 0
	}
	inPackets := p.missing() * len(first.samples)
	early := func(c chunk) bool {
		return p.due+duration(int(int32(c.end()-p.next)))-c.arrival > duration(step-inPackets)/2
	}
	if step < 0 || step > inPackets && slices.ContainsFunc(p.held, early) {
		return inPackets
	}
	return step
}

// advance plays the first held packet, after any gap before it.
func (p *playout) advance(out sink) {
	gap := p.gap()
	if gap > 0 {
		out.Lost(min(gap, maxGap))
		p.lost += p.missing()
	}
	p.play(p.held[0], gap, out)
	p.held = slices.Delete(p.held, 0, 1)
}

// play passes on c, which follows a gap of the given number of samples.
func (p *playout) play(c chunk, gap int, out sink) {
	const drift = sampleTime // lets due follow a slower clock or a longer route
	out.Receive(c.samples)
	p.due = min(c.arrival, p.due+duration(gap+len(c.samples))+drift)
	p.next, p.seq, p.others = c.end(), c.seq, 0
}

func duration(samples int) time.Duration { return time.Duration(samples) * sampleTime }
