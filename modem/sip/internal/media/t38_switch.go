package media

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/modem/t30"
)

// The two ends of a call change to T.38 at different times, and a signal in between is lost. T.30
// would repeat it, but seconds later and often into the other station's repetition. So the
// procedure pauses at DIS while a switch is under way.
const (
	// maxPause limits the wait for the answer to an offer. It leaves most of the peer's T1.
	maxPause = 12 * time.Second
	// maxLag limits the wait for a peer that still sends audio after the switch.
	maxLag = 4 * time.Second
	// audioEnd is the time without a packet after which the peer's audio has ended.
	audioEnd = 100 * time.Millisecond
	// disLifetime is how long after DIS an answer is still safe from the next DIS.
	disLifetime = 1600 * time.Millisecond
	// restartTime is the time in which a T.38 terminal that starts afresh sends CED.
	restartTime = 400 * time.Millisecond
	// enoughCED is the line time by which a caller has recognized CED in audio.
	enoughCED = 900 * time.Millisecond
	// repeatedDCS is the longest time until a sender repeats a DCS that the switch has cut: the
	// rest of DCS, the training check and T4.
	repeatedDCS = 6*time.Second + t30.T4
)

// t38Switch is the state of the switch from audio to T.38.
type t38Switch struct {
	planned bool          // this end will offer T.38, or awaits the answer
	patient bool          // a calling end makes no offer before DIS
	moment  chan struct{} // closed and set to nil when a calling end should make the offer

	at        time.Duration // line time of the switch; 0: none
	lastAudio time.Duration // when the last RTP packet arrived
	cng       bool          // CNG has arrived in T.38, so the caller still waits for DIS
}

// PlanSwitch announces that this end will offer T.38. The fax does not proceed beyond DIS in audio
// until done is called, or for a few seconds. In an outgoing call, moment is closed when the offer
// will cut no signal: during CED, or else after DIS.
func (s *Session) PlanSwitch() (moment <-chan struct{}, done func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.t38Switch.planned, s.t38Switch.moment = true, make(chan struct{})
	return s.t38Switch.moment, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.t38Switch.planned = false
	}
}

// YieldSwitch gives the called side until the end of its DIS to offer T.38 first. If it does not,
// the late switch can cost a repetition of DIS.
func (s *Session) YieldSwitch() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.t38Switch.patient = true
}

func (sw *t38Switch) offerNow() {
	if sw.moment != nil {
		close(sw.moment)
		sw.moment = nil
	}
}

// switching reports whether a signal that is sent now may be lost in a switch.
func (s *Session) switching() bool {
	sw := &s.t38Switch
	if s.image == nil {
		return sw.planned && !s.leftT38 && s.now-s.faxAt < maxPause
	}
	return sw.lastAudio > 0 && s.now-sw.lastAudio < audioEnd && s.now-sw.at < maxLag && s.image.Stats().Received == 0
}

// awaitSwitch blocks while a switch is under way.
func (s *Session) awaitSwitch(ctx context.Context) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.waitWhile(ctx, s.switching)
}

// mayAnswerDIS waits briefly for a switch that is under way, and reports whether the DIS just
// received may be answered. If not, the called station will repeat it.
func (s *Session) mayAnswerDIS(ctx context.Context) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.calling || s.progress.Committed() || !s.switching() {
		return true
	}
	s.t38Switch.offerNow()
	expiry := s.now + disLifetime
	s.waitWhile(ctx, func() bool { return s.switching() && s.now < expiry })
	s.waitWhile(ctx, func() bool { return s.image != nil && s.now < s.t38Switch.at+restartTime })
	if s.switching() || s.image != nil && s.image.Stats().Fax {
		s.remarkf("media: DIS came during the switch to T.38; waiting for the next")
		return false
	}
	return true
}

// untilRepeatedDCS returns how much longer a called end that began to listen at the given time
// should do so. If a switch has cut DCS since, the next DIS would collide with its repetition.
func (s *Session) untilRepeatedDCS(began time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if sw := s.t38Switch; !s.calling && s.progress.framed && sw.at >= began && !sw.cng {
		return sw.at + repeatedDCS - s.now
	}
	return 0
}

// waitWhile releases s.mu until a tick makes cond false, ctx is done or the Session is closed.
func (s *Session) waitWhile(ctx context.Context, cond func() bool) {
	for !s.closed && ctx.Err() == nil && cond() {
		s.ticked.Wait()
	}
}
