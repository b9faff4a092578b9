package queue

import (
	"maps"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Wall clocks can be wrong or adjusted, so timeouts use "elapsed" values: monotonic time
// since an arbitrary moment, such as the start of the process.

// checkSkew detects a retry that was scheduled too far ahead because some node's clock was
// wrong. It makes that retry due after its backoff, measured on this node's monotonic
// clock. Send times chosen by users are not changed.
func (w *Waiting) checkSkew(x *waiter) {
	if x.skewed || x.later < 0 || x.ended == 0 {
		return
	}
	most := fax.Millis((LongestWait + LongestWait/jitterDivisor).Milliseconds())
	wait := min(max(x.notBefore-x.ended, 0), most) // the backoff began when the last attempt ended, which cannot be later than now
	if x.notBefore-w.now > wait+fax.Millis(Skew.Milliseconds()) {
		x.skewed, x.due = true, w.elapsed+time.Duration(wait)*time.Millisecond
		if w.early.push(x); wait == 0 {
			w.markDue(x)
		}
	}
}

// Silence records, for each running attempt, when its last renewal or progress was
// observed.
type Silence map[string]silence

type silence struct {
	attempt   int
	renewed   fax.Millis // by the calling node's clock; only identifies the renewal
	confirmed int
	since     time.Duration
}

// See records when each running job last showed progress, and drops all other jobs. elapsed is
// the current monotonic time.
func (s Silence) See(elapsed time.Duration, running []fax.Job) {
	old := maps.Clone(s)
	clear(s)
	for i := range running {
		x := silenceOf(&running[i])
		if o, known := old[running[i].ID]; known && o.same(x) {
			x.since = o.since
		} else {
			x.since = elapsed
		}
		s[running[i].ID] = x
	}
}

func silenceOf(j *fax.Job) silence { return silence{j.Tries, j.Updated, j.Confirmed, 0} }

func (x silence) same(y silence) bool {
	x.since = y.since
	return x == y
}

// Lost reports whether j's call has certainly ended, even if its node is unreachable: the time
// since the last lease renewal exceeds the lease plus, if j was dialled, the call timeout.
// Nodes enforce both limits. elapsed is the current monotonic time.
func (s Silence) Lost(elapsed time.Duration, j *fax.Job) bool {
	left, ok := s.left(elapsed, j)
	return ok && left <= 0
}

// Leased returns the time left on a running job's lease.
func (s Silence) Leased(elapsed time.Duration, j *fax.Job) time.Duration {
	x := silenceOf(j)
	x.since = elapsed
	if old, known := s[j.ID]; known && old.same(x) {
		x = old
	}
	return x.since + Lease - elapsed
}

// Next returns the time until the first of the running jobs times out (see Lost). ok is false
// if none can.
func (s Silence) Next(elapsed time.Duration, running []fax.Job) (wait time.Duration, ok bool) {
	for i := range running {
		if left, runs := s.left(elapsed, &running[i]); runs && left > 0 && (!ok || left < wait) {
			wait, ok = left, true
		}
	}
	return wait, ok
}

func (s Silence) left(elapsed time.Duration, j *fax.Job) (time.Duration, bool) {
	x, known := s[j.ID]
	if !known || !j.State.Running() || j.Last == nil || !x.same(silenceOf(j)) {
		return 0, false
	}
	if j.State == fax.Assigned {
		return x.since + Lease - elapsed, true
	}
	return x.since + Lease + LongestCall(j.Fax.Pages-j.Confirmed) + Skew - elapsed, true
}

// AskAfter is how long an attempt may stay assigned before the leader pings its node. If
// the node does not respond, the attempt is revoked without waiting for a call to end. That
// is safe because a node dials only after the ledger has recorded the dialling, and from
// then on the ledger refuses to revoke the attempt.
const AskAfter = time.Second

// Quiet returns the jobs that were assigned at least AskAfter ago but not dialled. wait is
// the time until another job qualifies; ok is false if none can. Jobs not yet passed to See
// count as assigned now.
func (s Silence) Quiet(elapsed time.Duration, running []fax.Job) (quiet []*fax.Job, wait time.Duration, ok bool) {
	for i := range running {
		j := &running[i]
		if j.State != fax.Assigned || j.Last == nil || j.Alone != "" {
			continue
		}
		left := AskAfter
		if x, known := s[j.ID]; known && x.same(silenceOf(j)) {
			left += x.since - elapsed
		}
		if left <= 0 {
			quiet = append(quiet, j)
		} else if !ok || left < wait {
			wait, ok = left, true
		}
	}
	return quiet, wait, ok
}
