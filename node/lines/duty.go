package lines

import (
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
)

// Duty says when a line may dial and when it may answer. A nil function means at all times.
type Duty struct{ Sends, Answers func(time.Time) bool }

// dutyInterval is how often a line with sending hours checks the time.
const dutyInterval = time.Minute

func (d Duty) sends(now time.Time) bool   { return d.Sends == nil || d.Sends(now) }
func (d Duty) answers(now time.Time) bool { return d.Answers == nil || d.Answers(now) }

// clock returns a ticker for a line whose state depends on the time of day, and otherwise a
// nil channel.
func (d Duty) clock() (ticks <-chan time.Time, stop func()) {
	if d.Sends == nil {
		return nil, func() {}
	}
	t := time.NewTicker(dutyInterval)
	return t.C, t.Stop
}

// idle returns the state to publish for an idle line, which depends on its sending and
// answering hours.
func (d Duty) idle(now time.Time) string {
	if d.sends(now) {
		return Free
	}
	return AnswerOnly
}

func (l *line) enterIdle(now time.Time) {
	state, fault := l.Duty.idle(now), ""
	if t := l.trunkState(); t.Fault != "" {
		state, fault = Down, t.Fault
	} else if t.Standby {
		state, fault = AnswerOnly, fax.FaultStandby
	}
	if s := l.snapshot(); s.State != state || s.Fault != fault {
		l.enterWithFault(state, "", fault)
	}
}

// offDuty rejects the dial request d and returns true if the line may not dial now. Such a
// request can arrive just after the line's sending hours end.
func (l *line) offDuty(d dialRequest) bool {
	if l.Duty.sends(time.Now()) || d.out.Trial != nil {
		return false
	}
	d.report <- modem.Report{Status: status.Glare, Err: errOffDuty}
	return true
}
