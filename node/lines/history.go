package lines

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
)

// ringGap is the longest time between two rings of one call on an analogue line.
const ringGap = 10 * time.Second

// Kept returns the number of call logs that a node with the given number of channels stores.
func Kept(channels int) int { return max(MaxTranscripts, channels*transcriptsPerChannel) }

// report completes c with the result of the call, passes it to Config.Ended and returns it.
func (l *line) report(c calls.Call, rep modem.Report) calls.Call {
	c.Node, c.Line, c.Station, c.Pages = l.owner.cfg.Node, l.statsKey(), rep.Remote, rep.Pages
	c.Seconds, c.Status, c.Outcome = int(rep.Duration.Round(time.Second).Seconds()), int(rep.Status), rep.Status.String()
	result := "result: " + c.Outcome
	if rep.Err != nil {
		result += " (" + rep.Err.Error() + ")"
	}
	if l.owner.cfg.Ended != nil {
		l.owner.cfg.Ended(c, rep.Transcript+result+"\n")
	}
	return c
}

// decline leaves a ringing call unanswered, and reports it with the reason.
func (l *line) decline(ring modem.Ring, refusal modem.Refusal, reason error) {
	l.refuseRing(refusal)
	now := time.Now()
	if l.OnTrunk || now.Sub(l.declined) > ringGap { // a modem reports each ring
		l.reportUnanswered(ring, reason)
	}
	l.declined = now
}

func (l *line) reportUnanswered(ring modem.Ring, reason error) {
	rep := modem.Report{Status: status.NoAnswer, Err: reason}
	l.owner.cfg.Incoming("", ring, rep)
	l.report(calls.Call{Direction: calls.In, At: fax.At(time.Now()), Number: ring.Caller, Called: ring.Called}, rep)
}

// Overflow reports a call that the named trunk has refused because no channel was idle.
func (s *Lines) Overflow(name string, ring modem.Ring) {
	channels := s.channels(name)
	if channels == nil {
		return
	}
	l, reason := channels[0], errAllBusy
	if !s.InService(name) {
		if reason = errNoSpace; l.drainFault() != "" {
			reason = errNotServing
		}
	}
	l.reportUnanswered(ring, reason)
}

var errAllBusy = errors.New("all channels of the line are busy")

// declineRings reports the calls that ring while a line is drained, until stop is called. It
// gives up when the modem fails. A trunk reports such calls to Overflow instead.
func (l *line) declineRings(ctx context.Context, reason error) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var listening sync.WaitGroup
	listening.Go(func() {
		for !l.OnTrunk && ctx.Err() == nil {
			ring, err := l.Modem.WaitRing(ctx)
			if err != nil {
				return
			}
			l.decline(ring, modem.RefuseUnavailable, reason)
		}
	})
	return sync.OnceFunc(func() { cancel(); listening.Wait() })
}
