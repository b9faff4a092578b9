package queue

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
)

// Retry limits.
const (
	MaxTries      = fax.MaxTries  // calls for a job that is never answered
	MaxLocalTries = 40            // attempts, if the last one failed before dialling
	LongestWait   = 6 * time.Hour // between two attempts
)

// Attempts that fail because of the line do not count. Once they have used up their schedule, they
// go on for a day. They are limited because a bad number can look like a fault of the line.
const (
	trunkWait   = 10 * time.Minute
	ringingWait = 2 * time.Hour // replaces trunkWait if a telephone may ring
	trunkTries  = int(24 * time.Hour / trunkWait)
)

// Standing is how far the results of a line's calls are trusted.
type Standing uint8

const (
	Sound    Standing = iota
	Doubtful          // another number has just failed in the same way
	Suspect           // see FaultSuspect
)

// Redial is the retry schedule for one kind of failure.
type Redial struct {
	// Waits are the delays after the first, second, ... failure. The last one repeats.
	Waits []time.Duration
	Most  int // failures after which the job fails
}

// Redials holds the retry schedule for each kind of failure.
type Redials [outcomes]Redial

// Standard returns the default retry schedules.
func Standard() Redials {
	const s, m, h = time.Second, time.Minute, time.Hour
	return Redials{
		NotCalled:  {[]time.Duration{6 * s, 15 * s, 30 * s, m}, MaxLocalTries},
		Busy:       {[]time.Duration{m, 2 * m, 3 * m, 5 * m, 10 * m, 15 * m}, MaxTries},
		Unanswered: {[]time.Duration{5 * m, 10 * m, 30 * m, h}, 6},
		Cut:        {[]time.Duration{m, 3 * m, 10 * m, 30 * m}, 8},
		Refused:    {[]time.Duration{5 * m, 15 * m, 30 * m, h}, 8},
	}
}

// Policy decides whether and when a failed job is retried.
type Policy struct {
	// Minute is the real duration of one minute of backoff. It is shortened for simulated
	// lines that run faster than real time; 0 means time.Minute.
	Minute time.Duration
	// Redials are the retry schedules; nil means Standard.
	Redials *Redials
	// Again enables retrying a fax that may already have arrived.
	Again bool
	// Line is the standing of the line that made the attempt.
	Line Standing
}

// jitterDivisor limits jitter to a quarter of the backoff. Jitter keeps jobs that failed
// together, as in a line outage, from being retried in the same second.
const jitterDivisor = 4

// Next is the state of a job after an attempt.
type Next struct {
	State     fax.State  // Done, Undone, Cancelled or Queued
	NotBefore fax.Millis // retry time, if Queued
	Calls     fax.Calls  // including this attempt
	Late      bool       // Undone because the retry would miss the deadline
}

// After decides whether and when to retry j, whose latest attempt ended with code. stage says
// whether that attempt was dialled or answered.
func (p Policy) After(j *fax.Job, code status.Code, stage Reach, now fax.Millis) Next {
	e := classify(code, stage)
	if p.Redials == nil {
		p.Redials = new(Standard())
	}
	uncounted := ending{}.count(j)
	if wait, ok := p.excuse(j, code, e, j.Tries-uncounted.Dialled); ok {
		return p.retry(j, uncounted, wait, now)
	}
	next := Next{State: fax.Undone, Calls: e.count(j)}
	switch {
	case code.Kind() == status.Success:
		next.State = fax.Done
		return next
	case code == status.Aborted:
		next.State = fax.Cancelled
		return next
	case code.Kind() == status.Final && !(code == status.MayHaveArrived && p.Again):
		return next
	}
	redial, times := p.Redials[e.outcome], e.outcome.times(j.Tries, next.Calls)
	// A job that is past the limit has outlasted a fault of the line.
	if e.outcome == NotCalled && (times-next.Calls.Dialled > redial.Most || code.TrunkFault() && times >= redial.Most) {
		redial = Redial{[]time.Duration{trunkWait}, redial.Most + trunkTries}
	}
	wanted := 0 // the sender's limit on calls
	if j.Effort != nil && e.reach >= Called {
		wanted = j.Effort.Tries
	}
	// A refusal after the trunk has routed the call may be the called party's.
	rejected := code == status.TrunkRefused && stage == Called && j.Effort != nil && j.Effort.Tries > 0 && j.Tries >= j.Effort.Tries
	if times >= redial.Most || wanted > 0 && next.Calls.Dialled >= wanted || rejected {
		return next
	}
	return p.retry(j, next.Calls, redial.wait(times), now)
}

// wait returns the delay after the given number of failures.
func (r Redial) wait(times int) time.Duration { return r.Waits[min(max(times-1, 0), len(r.Waits)-1)] }

// excuse reports whether a failed attempt is blamed on the line instead of j, and when to retry.
// times is the number of j's attempts that do not count as calls, including this one.
func (p Policy) excuse(j *fax.Job, code status.Code, e ending, times int) (wait time.Duration, ok bool) {
	unknown := code == status.UnknownNo
	redial, later := p.Redials[e.outcome], ringingWait
	if unknown || e.outcome == Busy {
		redial, later = p.Redials[Busy], trunkWait
	} else if e.outcome == NotCalled {
		later = trunkWait
	}
	limited := j.Effort != nil && j.Effort.Tries > 0 && later == ringingWait // the sender's limit protects the receiver
	switch {
	case p.Line == Sound, limited, code.Kind() != status.Temporary && !unknown:
		return 0, false
	case times == 1: // soon, because another line may work
		return p.Redials[NotCalled].wait(1), p.Line == Suspect || unknown
	case times < redial.Most:
		return redial.wait(times - 1), p.Line == Suspect
	}
	return later, p.Line == Suspect && times < redial.Most+int(24*time.Hour/later)
}

// retry queues j again after wait, unless that would miss its deadline.
func (p Policy) retry(j *fax.Job, calls fax.Calls, wait time.Duration, now fax.Millis) Next {
	wait = p.scale(wait)
	wait += time.Duration(jitter(j.ID, j.Tries) * float64(wait) / jitterDivisor)
	at := now + fax.Millis(wait.Milliseconds())
	if before := j.Effort.Deadline(); before != 0 && at >= before {
		return Next{State: fax.Undone, Calls: calls, Late: true}
	}
	return Next{State: fax.Queued, NotBefore: at, Calls: calls}
}

// scale converts a retry delay to real time on simulated lines; see Policy.Minute.
func (p Policy) scale(d time.Duration) time.Duration {
	if p.Minute <= 0 {
		return d
	}
	return time.Duration(float64(d) * float64(p.Minute) / float64(time.Minute))
}

// jitter returns a pseudo-random number in [0, 1) that is the same on every node.
func jitter(job string, attempt int) float64 {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %d", job, attempt))
	return float64(binary.BigEndian.Uint32(sum[:])) / (1 << 32)
}
