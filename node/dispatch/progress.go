package dispatch

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/queue"
)

// reportProgress writes the call's progress to the ledger and renews its lease until ctx is
// done. Updates that occur during a write are combined into the next one.
func (d *Dispatch) reportProgress(ctx context.Context, c *call) {
	wait := retryFirst
	for {
		timer := time.NewTimer(queue.Renew)
		select {
		case <-ctx.Done():
			timer.Stop()
			return
		case <-c.wake:
		case <-timer.C:
		}
		timer.Stop()
		err := d.renew(ctx, c, false)
		if err == nil {
			err = d.reportProof(ctx, c, false)
		}
		switch {
		case err == nil:
			wait = retryFirst
		case ctx.Err() != nil:
			return
		case refused(err):
			d.cfg.Log.Warn("the job is no longer assigned to this node; ending the call", "job", c.job.ID, "err", err)
			d.drop(c)
			return
		default: // without a quorum the call continues until its timeout
			d.cfg.Log.Warn("cannot report call progress to the cluster; the call continues", "job", c.job.ID, "err", err)
			if pause.For(ctx, wait) != nil {
				return
			}
			wait = min(2*wait, retryMax)
			c.notify()
		}
	}
}

func (d *Dispatch) drop(c *call) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if c.cancel != nil {
		c.cancel(errRevoked)
	}
}

// renew writes the call's progress to the ledger and extends this node's lease on the job.
func (d *Dispatch) renew(ctx context.Context, c *call, beforeDialling bool) error {
	c.mu.Lock()
	p := ledger.Progress{Job: c.job.ID, Attempt: c.attempt, Node: c.node, State: c.state,
		Confirmed: c.pages, Rejected: c.rejected, Details: c.details, Begin: beforeDialling}
	c.mu.Unlock()
	asked, alone := time.Now(), d.cfg.Cluster.Alone()
	p.At = fax.At(asked)
	p.Until = p.At + fax.Millis(queue.Lease.Milliseconds())
	r, err := d.propose(ctx, p)
	if err != nil {
		return err
	}
	c.renewed(asked, r.Job, alone || d.cfg.Cluster.Alone())
	if r.Job != nil && r.Job.State.Running() && r.Job.Reason != "" {
		d.mu.Lock()
		defer d.mu.Unlock()
		if c.cancel != nil {
			c.cancel(errCancelled)
		}
	}
	return nil
}

// reportEnd writes the call's result to the ledger, retrying until it succeeds, and then
// discards the call.
func (d *Dispatch) reportEnd(c *call) {
	log := d.cfg.Log.With("job", c.job.ID, "attempt", c.attempt)
	for wait := retryFirst; ; wait = min(2*wait, retryMax) {
		err := d.reportProof(d.settle, c, true)
		if err == nil || wait > proofPatience { // do not hold up the result for the receipt's evidence
			err = d.proposeEnd(c)
		}
		if refused(err) {
			log.Warn("the cluster rejected the attempt's result because the job has changed; the result is discarded", "err", err)
			err = nil
		}
		if err == nil {
			break
		}
		if pause.For(d.settle, wait) != nil {
			log.Warn("cannot report the call's result to the cluster; will retry at the next start", "err", err)
			return
		}
	}
	r := c.record()
	r.Settled = true
	if err := d.writeRecord(r); err != nil {
		log.Error("cannot note in the journal that the call's result was reported to the cluster", "err", err)
	}
	d.mu.Lock()
	delete(d.calls, c.job.ID)
	d.settled++
	due := len(d.calls) == 0 || d.settled%compactEvery == 0
	d.mu.Unlock()
	if due {
		d.forget()
	}
}

// proposeEnd proposes the result of c. A result derived from the journal is marked Lost, and the
// ledger ignores it if the leader has already ended the attempt. It is then proposed again as a
// late result, because the journal has better evidence than the leader had.
func (d *Dispatch) proposeEnd(c *call) error {
	f := c.end
	r, err := d.propose(d.settle, withMissed(f))
	if err != nil || !c.crashed || r.Job == nil {
		return err
	}
	if last := r.Job.Last; last != nil && last.Number == f.Attempt && last.Ended == f.At {
		return nil
	}
	f.Lost = false
	_, err = d.propose(d.settle, withMissed(f))
	return err
}

// withMissed returns f with its field Missed set.
func withMissed(f ledger.Finish) ledger.Finish {
	f.Missed = missed(f)
	return f
}
