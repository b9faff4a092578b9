package delivery

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// retryState tracks the attempts of one delivery.
type retryState struct {
	to       string // receiver
	failed   int
	next     time.Time
	response string     // the receiver's response on success; "" until then
	requeued fax.Millis // the delivery's Requeued time when this state was created
	recorded bool       // the final outcome is in the ledger
	alone    bool       // the receiver has responded to another event since this one failed, so the event itself may be at fault

	unconfirmed int  // the number of such errors
	unsure      bool // a failed attempt may have arrived
}

// receiver is the state of a target or destination, which gets one delivery at a time.
type receiver struct {
	busy   bool      // a delivery is in progress
	failed int       // consecutive unavailable errors
	next   time.Time // time of the next attempt
	fault  error     // the last unavailable error

	// One event can make a working destination look unavailable, so untried events have a backoff of their own.
	probes    int // the failures that were first attempts
	nextProbe time.Time
}

// concernsAll reports whether an error cannot be the fault of one event: there was no connection, or the receiver asks for a pause.
func concernsAll(err error) bool { return errors.As(err, &excluded{}) || requestedDelay(err) > 0 }

// IsUnavailable reports whether err was marked by Unavailable.
func IsUnavailable(err error) bool { return errors.As(err, &unavailable{}) }

// receiverAfter returns the backoff state of a receiver after an attempt of the delivery with the state t.
func (k Kind) receiverAfter(r receiver, t retryState, attemptErr error, now time.Time) receiver {
	if !IsUnavailable(attemptErr) {
		return receiver{}
	}
	if t.alone {
		return r
	}
	r.failed++
	r.next, r.fault = now.Add(max(k.delay(r.failed), requestedDelay(attemptErr))), attemptErr
	switch {
	case concernsAll(attemptErr):
		r.nextProbe = r.next
	case t.failed == 0:
		if r.probes > 0 {
			r.nextProbe = now.Add(k.delay(r.probes))
		}
		r.probes++
	}
	return r
}

// mayUpsetReceiver reports whether d goes to a program, which may fail at one event or paper and handle the others.
func mayUpsetReceiver(d ledger.Delivery) bool {
	return d.Destination.Name != "" || d.Kind == fax.KindFiling
}

// admits returns the time from which the receiver's backoff allows an attempt of d.
func (r receiver) admits(d ledger.Delivery, t retryState) time.Time {
	switch {
	case isTest(d), t.response != "": // an accepted delivery only needs to be recorded
		return time.Time{}
	case mayUpsetReceiver(d) && t.failed == 0 && r.nextProbe.Before(r.next):
		return r.nextProbe
	}
	return r.next
}

// failed decides whether to retry a failed delivery or give up. It returns the outcome to
// record and the new retry state.
func (k Kind) failed(c choice, t retryState, fault error, now time.Time) (ledger.Outcome, retryState) {
	if c.giveUp {
		return ledger.Outcome{Tries: t.failed, Failed: true, Text: fmt.Sprintf("not delivered within %d hours: %v", int(k.MaxAge.Hours()), fault)}, t
	}
	t.failed++
	o := ledger.Outcome{Tries: t.failed, Text: fault.Error()}
	pause, again := k.retryDelay(t.failed, now.Sub(c.Since()))
	if errors.As(fault, &unconfirmed{}) {
		pause = unconfirmedBackoff[min(t.unconfirmed, len(unconfirmedBackoff)-1)]
		t.unconfirmed++
	}
	switch {
	case c.test() || errors.As(fault, &permanent{}):
		o.Failed = true
	case again:
		t.next = now.Add(max(pause, requestedDelay(fault)))
		o.Next = fax.At(t.next)
	default:
		o.Failed, o.Text = true, fmt.Sprintf("tried %d times: %v", t.failed, fault)
	}
	return o, t
}

// restoreState rebuilds a retryState from the ledger, after a restart or a change of
// leader.
func restoreState(destination string, d ledger.Delivery) retryState {
	t := retryState{to: destination, failed: d.Event.Tries, requeued: d.Event.Requeued}
	if d.Event.Next != 0 {
		t.next = d.Event.Next.Time()
	}
	return t
}

// choice is a delivery that is due.
type choice struct {
	ledger.Delivery
	try    retryState
	giveUp bool              // fail without another attempt
	unsent []ledger.Delivery // the receiver's deliveries that it has not accepted
}

func (c choice) test() bool { return isTest(c.Delivery) }

func isTest(d ledger.Delivery) bool { return d.Event.Event.Kind == fax.EventTest }

// choose returns the next deliveries for a receiver or, if none is due, the time until one may be. If the
// receiver is unavailable, its oldest delivery is retried after a backoff; for a destination, its least-tried event.
// An administrator's test delivery skips that backoff.
//
// Only a destination gets a series of several. It holds one event of each fax, so that the next leader,
// which repeats the unrecorded events, never sends one after a later event of the same fax.
func (k Kind) choose(waiting []ledger.Delivery, tries map[string]retryState, r receiver, now time.Time) (due []choice, wait time.Duration) {
	wait = idle
	held := map[string]bool{} // faxes with an earlier pending delivery
	for _, d := range waiting {
		t := tries[d.Key()]
		if t.recorded || k.InOrder && held[d.Fax()] {
			continue
		}
		next := t.next
		if k.NotBefore != nil && next.IsZero() {
			next = k.NotBefore(d)
		}
		postponed := t.next.IsZero() && next.After(now)
		held[d.Fax()] = d.Fax() != "" || !postponed // a postponed alarm does not hold up a reminder
		if late := k.MaxAge > 0 && now.Sub(d.Since()) > k.MaxAge; late && r.failed > 0 && !next.After(now) {
			return []choice{{Delivery: d, try: t, giveUp: true}}, 0
		}
		if admitted := r.admits(d, t); admitted.After(next) {
			next = admitted
		}
		if next.After(now) {
			wait = min(wait, next.Sub(now))
			continue
		}
		due = append(due, choice{Delivery: d, try: t})
		if d.Destination.Name == "" && (r.failed == 0 || !mayUpsetReceiver(d)) {
			break
		}
	}
	if r.failed > 0 && len(due) > 1 {
		due = []choice{slices.MinFunc(due, func(a, b choice) int { return a.try.failed - b.try.failed })}
	}
	return due, wait
}
