package dispatch

import (
	"context"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/queue"
)

// A call is interrupted if its node is down or has let the lease expire. The node may be dead,
// or cut off and still sending, so the job waits for the node's result. Other jobs cannot become
// duplicates and do not wait: at worst they find the number or the trunk busy.
//
// The wait ends when the call must be over, at the job's deadline, or when a user cancels the
// job or sends it anyway. The attempt then ends as "may have arrived", and a late result from
// the node corrects that.

// Interrupted reports whether j's call is interrupted, and how long j waits for its node at most.
// An island cannot observe the calls of other nodes and reports none as interrupted.
func (d *Dispatch) Interrupted(j *fax.Job) (wait time.Duration, is bool) {
	if !dialled(j) || d.cfg.Cluster.Alone() {
		return 0, false
	}
	alive := d.cfg.Alive(j.Last.Node)
	elapsed := time.Since(d.opened)
	d.mu.Lock()
	defer d.mu.Unlock()
	leased := d.silence.Leased(elapsed, j)
	if alive && leased > 0 {
		return 0, false
	}
	wait = leased + queue.LongestCall(j.Fax.Pages-j.Confirmed) + queue.Skew
	if before := j.Effort.Deadline(); before != 0 {
		wait = min(wait, time.Until(before.Time()))
	}
	return max(wait, 0), true
}

// dialled reports whether j has a call in progress that the cluster may end. The call of a job
// that is reserved for an island ends with that island's merge.
func dialled(j *fax.Job) bool {
	return (j.State == fax.Dialing || j.State == fax.Sending) && j.Last != nil && j.Alone == ""
}

// Abandon stops waiting for the result of j's call if the call's node does not respond, and
// returns the job. A job with a pending cancellation is cancelled. Any other is queued at once,
// at the risk of a duplicate. ok is false, and nothing changes, if j has no such call.
func (d *Dispatch) Abandon(ctx context.Context, j fax.Job) (now fax.Job, ok bool, err error) {
	if !dialled(&j) || d.cfg.Cluster.Alone() {
		return j, false, nil
	}
	if _, is := d.Interrupted(&j); !is && d.responds(ctx, j.Last.Node) { // gossip needs seconds to detect a death
		return j, false, nil
	}
	f := abandoned(&j, d.policy(), fax.At(time.Now()))
	if f.State == fax.Undone && f.Status == int(status.MayHaveArrived) {
		f.State, f.Reason = fax.Queued, doubt(&j)+" The unconfirmed pages are sent again on request."
	}
	r, err := d.endUnseen(ctx, f)
	if err != nil {
		return j, false, err
	}
	return *r.Job, true, nil
}

func (d *Dispatch) responds(ctx context.Context, node string) bool {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout+d.cfg.Slack(node))
	defer cancel()
	return d.cfg.Cluster.Answers(ctx, node)
}

// superviseInterrupted ends the interrupted calls of jobs that are cancelled or past their
// deadline. It returns the jobs of running that are not interrupted, and when to check again.
func (d *Dispatch) superviseInterrupted(ctx context.Context, running []fax.Job, now fax.Millis) (live []fax.Job, wait time.Duration) {
	wait = idle
	for i := range running {
		j := &running[i]
		left, is := d.Interrupted(j)
		switch before := j.Effort.Deadline(); {
		case !is:
			live = append(live, *j)
			wait = min(wait, d.leaseLeft(j))
		case j.Reason == "" && (before == 0 || now < before):
			wait = min(wait, max(left, retryFirst))
		case time.Since(d.led.since) < settleIn && d.responds(ctx, j.Last.Node):
			// No node could renew a lease while the cluster had no leader.
			wait = min(wait, suspectFor)
		default:
			if _, err := d.endUnseen(ctx, abandoned(j, d.policy(), now)); err != nil {
				wait = min(wait, retryMax)
			}
		}
	}
	return live, wait
}

// leaseLeft returns the time until the lease of j expires, or idle if it has expired.
func (d *Dispatch) leaseLeft(j *fax.Job) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	if left := d.silence.Leased(time.Since(d.opened), j); left > 0 {
		return left
	}
	return idle
}

// abandoned returns the result of an interrupted call that may still be in progress. The job is
// never retried, whatever p allows.
func abandoned(j *fax.Job, p queue.Policy, now fax.Millis) ledger.Finish {
	p.Again = false
	f := unseen(j, j.Last.Node, true, p, now)
	switch {
	case f.Status != int(status.MayHaveArrived): // the receiver has responded to every page
	case j.Reason != "":
		f.State, f.Reason = fax.Cancelled, doubt(j)+" Ask the receiver."
	default:
		f.Reason = fmt.Sprintf("%s Its deadline has passed. Ask the receiver. To send it again: faxmesh resend %s", doubt(j), j.ID)
	}
	return f
}

func doubt(j *fax.Job) string {
	return fmt.Sprintf("The fax may have arrived: node %s stopped responding during the call.", j.Last.Node)
}

// endUnseen records f, the result of a call whose node has stopped reporting.
func (d *Dispatch) endUnseen(ctx context.Context, f ledger.Finish) (ledger.Result, error) {
	r, err := d.propose(ctx, withMissed(f))
	if err != nil {
		d.cfg.Log.Warn("cannot record the end of a call whose node stopped responding", "job", f.Job, "err", err)
		return r, err
	}
	d.cfg.Log.Warn("ended a send attempt because its node stopped responding", "job", f.Job, "attempt", f.Attempt, "node", f.Node)
	return r, nil
}
