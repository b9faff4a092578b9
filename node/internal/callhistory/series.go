package callhistory

import (
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
)

const (
	minFailures = 5      // counted failures in a row that make a line suspect
	listShare   = 40     // numbers of one broadcast that count as one number
	maxNumbers  = 10_000 // limits the memory used
)

// Failure describes the calls in one direction of a line since the last good one.
type Failure struct {
	Calls   int         // failed calls
	Status  status.Code // of the last one
	Outcome string      // its name, with the SIP response if that is known
	// Repeated means that several numbers have failed, and the last two calls in the same way.
	Repeated bool
}

// series decides whether one direction of a line is suspect: calls with several numbers have
// failed, and none has connected.
type series struct {
	Failure
	failedAt  fax.Millis // start of the last failed call
	counted   int
	witnesses map[string]int  // counted failures, by number or part of a broadcast
	failed    map[string]bool // the numbers dialled in this series
	// reachable holds the last result of each number before this series.
	reachable map[string]bool
	carrying  map[string]bool // the channels that are transferring pages
}

func newSeries() *series {
	return &series{witnesses: map[string]int{}, failed: map[string]bool{}, reachable: map[string]bool{}, carrying: map[string]bool{}}
}

// weight returns how many failures like c count for one number. The better a remote station
// explains the failure, the more numbers it takes to blame the line. remote is set for the
// failures that an outdated number causes.
func weight(c calls.Call) (limit int, remote bool) {
	code := status.Code(c.Status)
	switch code {
	case status.Aborted, status.Glare, status.Blacklisted, status.ModemFailure: // a failed modem takes the line down
		return 0, false
	case status.NoDialtone, status.NoMedia, status.T38Silent:
		return minFailures, false
	case status.TrunkRefused, status.TrunkUnavailable, status.NetworkFailure:
		return 3, false
	case status.NoCodec:
		return 1, false
	case status.UnknownNo:
		return 2, true
	}
	broke := code.OfLine() == status.LineSuspect
	voice := c.Station == "" && (code == status.NoCommand || code == status.LineDropped || code == status.ModemHungUp)
	if c.Direction == calls.In && (voice || !broke) {
		return 0, false
	}
	return 1, !broke
}

// add continues or ends the series. order names the broadcast to which the call belongs, if any.
func (s *series) add(c calls.Call, order string) {
	code := status.Code(c.Status)
	if c.Pages > 0 || code.OfLine() == status.LineGood {
		s.end(c.Number)
		return
	}
	limit, remote := weight(c)
	if limit == 0 || c.Proof { // a proof tries forms that are bound to fail, and reports its own result
		return
	}
	reachable, known := s.reachable[c.Number]
	witness := c.Number
	switch {
	case c.Number == "" && c.Direction == calls.In, limit == minFailures:
		limit = minFailures
	case known && !reachable: // it also failed while the line worked
		limit = 0
	case remote && !known && order != "" && len(s.reachable) > 0: // on a line that has worked, the list may be stale
		witness = fmt.Sprint(order, len(s.failed)/listShare)
	}
	if s.counted < minFailures && s.witnesses[witness] < limit {
		s.witnesses[witness]++
		s.counted++
	}
	if c.Direction == calls.Out && len(s.failed) < maxNumbers {
		s.failed[c.Number] = true
	}
	s.failedAt = c.At
	s.Failure = Failure{s.Calls + 1, code, c.Outcome, code == s.Status && len(s.witnesses) > 1}
}

// end ends the series with a good call to number.
func (s *series) end(number string) {
	if len(s.reachable) >= maxNumbers {
		clear(s.reachable)
	}
	for other := range s.failed {
		s.reachable[other] = false
	}
	s.reachable[number], s.Failure, s.counted = true, Failure{}, 0
	clear(s.witnesses)
	clear(s.failed)
}

func (s *series) failure() (f Failure, suspect bool) {
	// A call that does not connect ends sooner than a good one, and a full trunk refuses the rest.
	if len(s.carrying) > 0 && s.Status.OfLine() != status.LineSuspect {
		return Failure{}, false
	}
	return s.Failure, s.counted == minFailures
}
