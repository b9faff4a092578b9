package media

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/t30"
)

// dcnLinger is how long a call stays up after DCN, so that the frame can leave a gateway's
// buffer before BYE clears it.
const dcnLinger = 400 * time.Millisecond

// maxSwitches limits the switches between audio and T.38 that extend a timeout, so that a peer
// that keeps switching cannot hold the call forever.
const maxSwitches = 6

// Now implements line.Line. It returns the time since Start was called.
func (s *Session) Now() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now
}

// Say implements line.Line. A signal that is cut by a switch between audio and T.38 is sent
// again.
func (s *Session) Say(ctx context.Context, signal line.Signal) error {
	s.noteFrames(signal.Frames...)
	err := s.acrossSwitch(func(l line.Line) error {
		if contains(signal.Frames, t30.DIS) {
			s.awaitSwitch(ctx)
		}
		if signal.Kind == line.Frames {
			signal.Frames = slices.Clone(signal.Frames)
			for i, frame := range signal.Frames {
				signal.Frames[i] = limitRates(frame, s.maxBitRate())
			}
		}
		return l.Say(ctx, signal)
	})
	if err == nil && contains(signal.Frames, t30.DCN) {
		s.Hear(ctx, line.Listen{Timeout: dcnLinger}) // only a pause: the fax is over
	}
	return err
}

// Hear implements line.Line. A switch between audio and T.38 restarts the timeout. After Dial,
// the timeout starts with the first fax signal.
func (s *Session) Hear(ctx context.Context, listen line.Listen) (heard line.Heard, err error) {
	if s.Start(); !s.awaitFax(ctx) {
		return heard, nil
	}
	began := s.Now()
	err = s.acrossSwitch(func(l line.Line) (err error) {
		heard, err = l.Hear(ctx, listen)
		for err == nil && heard.Good && contains([][]byte{heard.Data}, t30.DIS) && !s.mayAnswerDIS(ctx) {
			heard, err = l.Hear(ctx, listen)
		}
		if rest := s.untilRepeatedDCS(began); err == nil && heard.Kind == line.Nothing && rest > 0 {
			longer := listen
			longer.Timeout = rest
			heard, err = l.Hear(ctx, longer)
		}
		return err
	})
	if heard.Kind == line.Frame && heard.Good {
		s.noteFrames(heard.Data)
		heard.MaxBitRate = s.maxBitRate()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	status := s.status()
	heard.Restarted, heard.Lossy = max(s.leftAt, s.faxAt), status.lossy() || heard.Kind == line.Nothing && status.Stalled()
	return heard, err
}

// maxBitRate returns the peer's limit in the current mode, or 0 if there is none.
func (s *Session) maxBitRate() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.image == nil || s.streams.Image == nil {
		return 0
	}
	return s.streams.Image.MaxBitRate
}

// limitRates removes the modulations that can exceed bitRate from a capabilities frame (DIS or
// DTC), as a T.38 gateway does. The frame cannot offer a part of a modulation's rates, so a limit of
// 7200 leaves 4800. Other frames are returned unchanged. A bitRate of 0 means no limit.
func limitRates(frame []byte, bitRate int) []byte {
	const (
		rateByte         = 4                // bits 9 to 16 of the FIF
		v29, v27ter, v17 = 0x04, 0x08, 0x30 // without any of them, 2400 bit/s remains
	)
	if bitRate == 0 || len(frame) <= rateByte || !contains([][]byte{frame}, t30.DIS) {
		return frame
	}
	frame = slices.Clone(frame)
	for bits, fastest := range map[byte]int{v17: 14400, v29: 9600, v27ter: 4800} {
		if fastest > bitRate {
			frame[rateByte] &^= bits
		}
	}
	return frame
}

// acrossSwitch calls op with the current line, and again whenever the call switches between
// audio and T.38 meanwhile. After maxSwitches it returns nil, so that T.30 sees a lost signal.
func (s *Session) acrossSwitch(op func(line.Line) error) error {
	s.Start()
	for range maxSwitches + 1 {
		l := s.current()
		if l == nil {
			return line.ErrHungUp
		}
		if err := op(l); !errors.Is(err, line.ErrHungUp) || s.current() == l {
			return err
		}
	}
	return nil
}

// current returns the line in use, or nil if the Session was closed before it started.
func (s *Session) current() line.Line {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.image != nil:
		return s.image
	case s.audio != nil:
		return s.audio
	}
	return nil
}

// noteFrames records the progress of T.30 from frames that are sent or received.
func (s *Session) noteFrames(frames ...[]byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.progress.add(frames)
}
