package t30

import (
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/modem/hdlc"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/status"
)

// partialPage is the state of the partial page being sent (T.30 Annex A).
type partialPage struct {
	block   int      // block number within the page
	frames  int      // frame count
	pending frameMap // frames to send
	left    int      // number of pending frames
	first   int      // first frame of the last burst
	pprs    int      // PPRs since the start of the block or the last CTC
	empty   int      // PPRs that requested no frames
	ctcs    int
	before  int           // frames requested before the last CTC
	long    bool          // the next burst needs long training
	busy    time.Duration // when the first RNR arrived; 0: none
	rnrs    int
}

func (s *sender) blockSize() int { return line.MaxBlock * s.session.FrameSize() }

// firstBurst returns a frame map that selects every frame of the partial page.
func (s *sender) firstBurst() frameMap {
	size := s.session.FrameSize()
	rest := len(s.data) - s.part.block*s.blockSize()
	s.part.frames = min((rest+size-1)/size, line.MaxBlock)
	s.part.before = s.part.frames
	var all frameMap
	for i := range s.part.frames {
		all.set(i)
	}
	return all
}

// sendBlock sends the requested ECM frames, then the end-of-block command (PPS). Some
// receivers always lose the first frame, so from the second retransmission on, that frame is
// sent twice if still missing. Doubling it earlier would confuse other receivers.
func (s *sender) sendBlock(want frameMap) Order {
	p := &s.part
	p.pending, p.left = want, 0
	var burst [][]byte
	for i := range p.frames {
		if want.has(i) {
			burst = append(burst, s.fcd(i))
			p.left++
		}
	}
	first := want.first()
	if s.report.Seen.Lossy && p.pprs+p.ctcs > 0 && p.left <= maxDoubled {
		// Each further round of commands takes seconds, and a lost one may end the call.
		burst = slices.Repeat(burst, 2)
	} else if (p.pprs >= doubleFrom || p.ctcs > 0) && first == p.first && p.left < line.MaxBlock {
		burst = slices.Insert(burst, 0, burst[0])
	}
	p.first = first
	for range 3 {
		burst = append(burst, hdlc.Append(nil, false, byte(RCP)))
	}
	rate := s.rate()
	sig := line.Signal{Kind: line.Block, Rate: rate, Short: rate.V17() && !p.long, Frames: burst}
	p.long = false
	return s.send(func(Event) Order { return s.sendPPS(p.left) }, sig)
}

// fcd returns image data (FCD) frame i of the current ECM block. A page's last frame is padded
// with zeros.
func (s *sender) fcd(i int) []byte {
	size := s.session.FrameSize()
	from := s.part.block*s.blockSize() + i*size
	f := hdlc.Append(make([]byte, 0, size+4), false, byte(FCD), byte(i))
	f = append(f, s.data[from:min(from+size, len(s.data))]...)
	return append(f, make([]byte, size+4-len(f))...)
}

func (s *sender) sendPPS(n int) Order {
	then := s.then
	if !s.lastBlock() {
		then = NULL
	}
	p := pps{then: then, page: byte(s.page - s.cfg.First), block: byte(s.part.block), frames: n}
	return s.request(&exchange{
		signals: []line.Signal{s.command(PPS, p.fif(s.x)...)},
		answers: s.partialAnswers(),
		settles: then != NULL,
	})
}

func (s *sender) lastBlock() bool { return (s.part.block+1)*s.blockSize() >= len(s.data) }

func (s *sender) partialAnswers() map[FCF]func([]byte) Order {
	answers := s.postMessageAnswers()
	good := func([]byte) Order { return s.blockConfirmed() }
	answers[MCF], answers[PIP] = good, good
	delete(answers, RTP)
	answers[PPR] = s.handlePPR
	answers[RNR] = func([]byte) Order { return s.waitReady() }
	return answers
}

func (s *sender) blockConfirmed() Order {
	if s.lastBlock() {
		return s.confirmed(false)
	}
	s.part = partialPage{block: s.part.block + 1}
	return s.sendBlock(s.firstBurst())
}

// handlePPR resends the frames that a retransmission request (PPR) lists, ignoring bits beyond
// the last frame. At the fourth PPR it must first announce more retries (CTC) or give up
// (EOR).
func (s *sender) handlePPR(frame []byte) Order {
	var asked, want frameMap
	if len(hdlc.FIF(frame)) < len(asked) {
		s.report.Unsettled = true // a truncated PPR leaves the fate of the page unknown
		return s.fail(status.BadResponse, nil)
	}
	copy(asked[:], hdlc.FIF(frame))
	p, n := &s.part, 0
	for i := range p.frames {
		if asked.has(i) {
			want.set(i)
			n++
		}
	}
	if n == p.frames {
		s.report.Seen.Unheard++
	}
	if n == 0 && asked == (frameMap{}) {
		if p.empty++; p.empty >= maxPPR {
			return s.fail(status.ECMFailed, nil)
		}
		return s.sendPPS(0)
	}
	if n == 0 { // the map matches no frame of the block, so resend all
		want, n = s.firstBurst(), p.frames
	}
	if p.pprs++; p.pprs >= maxPPR {
		return s.continueToCorrect(want, n)
	}
	return s.sendBlock(want)
}

// continueToCorrect announces more retries (CTC) after the fourth retransmission request, then
// resends the wanted frames. It lowers the rate unless the previous retries repaired more than
// half of the frames.
func (s *sender) continueToCorrect(want frameMap, missingCount int) Order {
	p := &s.part
	rate := s.rate()
	if missingCount*2 >= p.before {
		var ok bool
		if rate, ok = s.slower(rate); !ok {
			return s.giveUp()
		}
	}
	if p.ctcs++; p.ctcs > maxCTC {
		return s.giveUp()
	}
	p.before, p.pprs = missingCount, 0
	s.trans.decide(s.now, "retry %d missing frames at %v", missingCount, rate)
	s.trying = rate
	next := s.session
	next.SetRate(rate)
	return s.request(&exchange{
		signals: []line.Signal{s.command(CTC, next.CTC()...)},
		answers: map[FCF]func([]byte) Order{CTR: func([]byte) Order {
			s.setSession(next)
			p.long = true
			return s.sendBlock(want)
		}},
	})
}

// giveUp abandons the page with EOR and ends the call, because later pages must not be sent
// in its place.
func (s *sender) giveUp() Order {
	lost := func([]byte) Order { return s.fail(status.ECMFailed, nil) }
	return s.request(&exchange{
		signals: []line.Signal{s.command(EOR, byte(s.then)|s.x)},
		answers: map[FCF]func([]byte) Order{ERR: lost, RNR: lost},
	})
}

// waitReady repeatedly asks a busy receiver whether it is ready (RR), until timer T5 expires.
func (s *sender) waitReady() Order {
	p := &s.part
	if p.rnrs == 0 {
		p.busy = s.now
	}
	if p.rnrs++; p.rnrs > maxRNR || s.now-p.busy > T5 {
		return s.fail(status.RemoteBusy, nil)
	}
	return s.request(&exchange{signals: []line.Signal{s.command(RR)}, answers: s.partialAnswers()})
}
