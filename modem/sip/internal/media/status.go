package media

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/modem/line"
)

// maxRemarks limits the call log of a Session.
const maxRemarks = 500

// callLog holds the observations of a Session.
type callLog struct {
	remarks []line.Remark
	earlier Counts // of T.38 lines that have ended
	dropped dropped
	stalled time.Duration // for which this process sent nothing, because it did not run
}

// dropped counts the packets that were of no use since the streams last changed.
type dropped struct {
	foreign      int
	from         netip.AddrPort // of the last foreign packet
	invalid      int
	audio        int // RTP during T.38
	udptl        int // UDPTL during audio
	otherPayload int
	payloadType  uint8 // of the last packet without G.711
	unsent       int
	sendErr      error
}

// describe returns a phrase for each reason for which packets were dropped.
func (d dropped) describe() (phrases []string) {
	add := func(n int, format string, args ...any) {
		if n > 0 {
			phrases = append(phrases, fmt.Sprintf("%d "+format, append([]any{n}, args...)...))
		}
	}
	add(d.unsent, "could not be sent (%v)", d.sendErr)
	add(d.foreign, "came from an unexpected address (%v)", d.from)
	add(d.invalid, "were invalid or failed authentication")
	add(d.audio, "were RTP after the switch to T.38")
	add(d.udptl, "were UDPTL on the audio port, although T.38 was not negotiated")
	add(d.otherPayload, "were not G.711 (payload type %d)", d.payloadType)
	return phrases
}

func (s *Session) sendFailed(err error) {
	s.log.dropped.unsent++
	s.log.dropped.sendErr = err
}

func (s *Session) noteStall(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.started() {
		s.log.stalled += d
	}
}

// Remarkf adds a line to the call log at the current line time. Lines beyond a limit are
// dropped.
func (s *Session) Remarkf(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.remarkf(format, args...)
}

// logTime returns the time of a new remark: the line time, or before Start the time since the
// Session was opened. Start moves those remarks to negative line times.
func (s *Session) logTime() time.Duration {
	if s.started() {
		return s.now
	}
	return time.Since(s.opened)
}

func (l *callLog) shift(by time.Duration) {
	for i := range l.remarks {
		l.remarks[i].At += by
	}
}

func (s *Session) remarkf(format string, args ...any) {
	switch n := len(s.log.remarks); {
	case n < maxRemarks:
		s.log.remarks = append(s.log.remarks, line.Remark{At: s.logTime(), Text: fmt.Sprintf(format, args...)})
	case n == maxRemarks:
		s.log.remarks = append(s.log.remarks, line.Remark{At: s.logTime(), Text: "further SIP and media events are omitted"})
	}
}

// Remarks implements line.Remarked. The last remarks are the packet statistics so far.
func (s *Session) Remarks() []line.Remark {
	s.mu.Lock()
	defer s.mu.Unlock()
	remarks, status := slices.Clone(s.log.remarks), s.status()
	add := func(format string, args ...any) {
		remarks = append(remarks, line.Remark{At: s.now, Text: fmt.Sprintf(format, args...)})
	}
	if c := status.Audio; c.Sent+c.Received > 0 {
		add("G.711: %d packets sent, %d received, %d lost; jitter up to %d ms", c.Sent, c.Received, c.Lost, c.Jitter.Milliseconds())
	}
	if c := status.Image; c.Sent+c.Received > 0 {
		add("T.38: %d packets sent, %d received, %d recovered, %d lost", c.Sent, c.Received, c.Recovered, c.Lost)
	}
	if phrases := s.log.dropped.describe(); len(phrases) > 0 {
		add("media: packets dropped: %s", strings.Join(phrases, "; "))
	}
	if s.log.stalled > 0 {
		add("media: this machine fell behind by %.1f seconds, which interrupts the signals; check its processor load", s.log.stalled.Seconds())
	}
	return remarks
}

// LogsRelease implements line.LogsRelease.
func (s *Session) LogsRelease() {}

// Status returns the current state of the Session. It also works after Close.
func (s *Session) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.status()
}

func (s *Session) status() Status {
	st := Status{T38: s.image != nil, Dialling: s.dialling(), LeftT38: s.leftT38, Progress: s.progress, Idle: s.now - s.active, Audio: s.rtp.counts(), Image: s.log.earlier}
	heard := false
	switch {
	case s.image != nil:
		stats := s.image.Stats()
		st.Image.Sent += stats.Sent
		st.Image.Received += stats.Received
		st.Image.Recovered += stats.Recovered
		st.Image.Lost += stats.Lost
		if heard = stats.Fax; !heard {
			st.Problem = s.problem("T.38", st.Image, s.imageSource.peer)
		}
	case s.audio != nil:
		detected := s.audio.Detected()
		if heard = detected.CED || detected.V21; !heard && s.leftT38 {
			st.Problem = s.t38Problem
		} else if !heard {
			st.Problem = s.problem("G.711", st.Audio, s.audioSource.peer)
		}
	}
	st.Fax, st.FaxInT38 = s.fax || heard, st.T38 || s.leftT38 && !heard
	st.CNG = s.cng
	return st
}

// problem describes a stream on which no fax signal has arrived.
func (s *Session) problem(mode string, c Counts, peer netip.AddrPort) string {
	seen := fmt.Sprintf("no fax signal in %s: %d packets were sent to %v and %d received on port %d", mode, c.Sent, peer, c.Received, s.port)
	return strings.Join(append([]string{seen}, s.log.dropped.describe()...), "; ")
}

// String describes the streams for the call log. It omits the keys.
func (s Streams) String() string {
	var parts []string
	if a := s.Audio; a != nil {
		name, transport := "PCMU", "RTP"
		if a.Payload == PCMA {
			name = "PCMA"
		}
		if a.SRTP.Suite != "" {
			transport = "SRTP"
		}
		parts = append(parts, fmt.Sprintf("G.711 (%s, %s) with %v", name, transport, a.Remote))
	}
	if i := s.Image; i != nil {
		limit := ""
		if i.MaxBitRate > 0 {
			limit = fmt.Sprintf(", at most %d bit/s", i.MaxBitRate)
		}
		parts = append(parts, fmt.Sprintf("T.38 (version %d, %v%s) with %v", i.Version, i.Recovery, limit, i.Remote))
	}
	if len(parts) == 0 {
		return "none"
	}
	return strings.Join(parts, " and ")
}
