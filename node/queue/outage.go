package queue

import (
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/dialplan"
)

// Absent records when the lines of each dial rule became unavailable, that is, all down or
// outside their sending hours. Durations use monotonic time, so a wrong or adjusted clock
// does not affect rules.
type Absent map[dialplan.Lines]absence

type absence struct {
	why   dialplan.Trouble // Down or Closed
	at    fax.Millis       // wall-clock time, for messages
	begun time.Duration
}

// See records which dial rules have no line able to dial, and since when. elapsed is the
// current monotonic time.
func (a Absent) See(now fax.Millis, elapsed time.Duration, rules *dialplan.Plan, lines []fax.LineState) {
	old := maps.Clone(a)
	clear(a)
	for _, l := range rules.Lines() {
		why := dialplan.Down
		// Beside a line that is down, one on standby is part of the same outage.
		outage := slices.ContainsFunc(lines, func(s fax.LineState) bool { return s.State == down && l.Has(s.Node, s.Name, s.Site) })
		for _, s := range lines {
			if why == dialplan.None || s.State == down || outage && s.Fault == fax.FaultStandby || !l.Has(s.Node, s.Name, s.Site) {
				continue
			}
			if why = dialplan.None; s.State == answerOnly {
				why = dialplan.Closed
			}
		}
		switch gone, known := old[l]; {
		case why == dialplan.None:
		case known && gone.why == why:
			a[l] = gone
		default:
			a[l] = absence{why, now, elapsed}
		}
	}
}

// Next returns the time until jobs may next bypass a dial rule whose lines are unavailable.
// ok is false if that will not happen.
func (a Absent) Next(elapsed time.Duration, rules *dialplan.Plan) (wait time.Duration, ok bool) {
	if len(a) == 0 {
		return 0, false
	}
	for i := range rules.Rules() {
		r := &rules.Rules()[i]
		if gone, absent := a[r.Places]; absent {
			if left := gone.begun + time.Duration(r.After(gone.why))*time.Second - elapsed; left > 0 && (!ok || left < wait) {
				wait, ok = left, true
			}
		}
	}
	return wait, ok
}
