package dispatch

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/queue"
)

// reportMargin is the part of a lease that is left to report that a job was not dialled.
const reportMargin = 2 * time.Second

// call is one attempt to send a job, assigned to this node. It exists until the ledger has
// recorded its result.
type call struct {
	job     fax.Job // as of when the attempt was first seen
	attempt int
	node    string
	cancel  context.CancelCauseFunc // nil once there is nothing to cancel
	end     ledger.Finish
	revoked bool          // the attempt was revoked, though the local ledger may not show that yet
	crashed bool          // the node stopped during the call, and end was derived from the journal
	wake    chan struct{} // signalled when there is progress to report
	proof   proof

	check *stationCheck // set when dialling starts

	mu       sync.Mutex
	leased   time.Time // when the last successful lease renewal was requested
	state    fax.State
	pages    int                // confirmed pages, over all attempts
	rejected []fax.RejectedPage // replaced, never modified
	asked    bool               // the remote station may have the last page
	details  string
}

func newCall(j fax.Job, attempt int, node string) *call {
	return &call{job: j, attempt: attempt, node: node, wake: make(chan struct{}, 1),
		state: fax.Dialing, pages: j.Confirmed, rejected: j.Rejected}
}

// progress returns the call's job, updated with the pages confirmed and rejected so far.
func (c *call) progress() fax.Job {
	c.mu.Lock()
	defer c.mu.Unlock()
	j := c.job
	j.Confirmed, j.Rejected = c.pages, c.rejected
	return j
}

func (c *call) confirmed() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.pages
}

// callRound starts the attempts newly assigned to this node and stops the cancelled ones.
// It returns the time until the next round.
func (d *Dispatch) callRound(ctx context.Context, now fax.Millis) time.Duration {
	d.mu.Lock()
	settled := d.settled
	d.mu.Unlock()
	jobs, err := d.cfg.Cluster.Running()
	if err != nil {
		d.cfg.Log.Error("cannot read the ledger; no calls are made", "err", err)
		return retryMax
	}
	seen := make(map[string]bool)
	for i := range jobs {
		j := &jobs[i]
		if !j.State.Running() || j.Last == nil || j.Last.Node != d.cfg.Node {
			continue
		}
		seen[j.ID] = true
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.silence.See(time.Since(d.opened), jobs)
	if d.settled != settled {
		return 0 // jobs may list an attempt that has been settled since
	}
	wait := idle
	for i := range jobs {
		if seen[jobs[i].ID] {
			wait = min(wait, d.superviseLocked(ctx, &jobs[i], now))
		}
	}
	for id, c := range d.calls {
		switch {
		case seen[id]:
		case c.revoked:
			delete(d.calls, id)
		case c.cancel != nil:
			c.cancel(errRevoked) // the ledger was read after c started, and no longer has it
		}
	}
	return wait
}

// superviseLocked starts or cancels the local call for j to match the ledger, and returns
// when to check again.
func (d *Dispatch) superviseLocked(ctx context.Context, j *fax.Job, now fax.Millis) time.Duration {
	c := d.calls[j.ID]
	if c != nil && c.revoked && (c.attempt != j.Last.Number || j.State != fax.Assigned) {
		delete(d.calls, j.ID)
		c = nil
	}
	switch {
	case c == nil && !d.cfg.MayDial():
		return retryFirst
	case c == nil && j.State == fax.Assigned:
		d.beginLocked(ctx, j)
	case c == nil:
		return d.disownLocked(j, now)
	case c.cancel == nil: // ended; the result is being reported, or the local ledger lags
	case c.attempt != j.Last.Number:
		c.cancel(errRevoked)
	case j.Reason != "": // a user's cancellation is recorded as the running job's reason
		c.cancel(errCancelled)
	}
	return idle
}

// disownLocked ends an attempt that the ledger shows as running here but the local journal
// lacks, as after a crash just before dialling. It first lets the lease expire, since a clone
// of this node could be making the call. It returns when to check again.
func (d *Dispatch) disownLocked(j *fax.Job, now fax.Millis) time.Duration {
	if left := d.silence.Leased(time.Since(d.opened), j); left > 0 {
		return left
	}
	c := newCall(*j, j.Last.Number, d.cfg.Node)
	// The journal would have any call that reached a page, so it was lost.
	c.end = unseen(j, c.node, j.State == fax.Sending || j.Confirmed > 0, d.policy(), now)
	d.calls[j.ID] = c
	d.done.Go(func() { d.reportEnd(c) })
	return idle
}

func (d *Dispatch) beginLocked(ctx context.Context, j *fax.Job) {
	c := newCall(*j, j.Last.Number, d.cfg.Node)
	d.calls[j.ID] = c
	calling, cancel := context.WithCancelCause(ctx)
	c.cancel = cancel
	if j.Reason != "" {
		cancel(errCancelled)
	}
	d.busy.Add(1)
	d.done.Go(func() {
		end, ours := d.attempt(calling, c)
		d.busy.Done()
		d.mu.Lock()
		c.end, c.cancel, c.revoked = end, nil, !ours
		d.mu.Unlock()
		if cancel(nil); ours {
			d.reportEnd(c)
		}
	})
}

// attempt makes the call c and returns its result, which is already in the journal if the
// number was dialled. ours is false if the cluster cancelled or reassigned the job first.
func (d *Dispatch) attempt(ctx context.Context, c *call) (end ledger.Finish, ours bool) {
	log := d.cfg.Log.With("job", c.job.ID, "attempt", c.attempt, "line", c.job.Last.Line, "number", c.job.Number)
	fail := func(why string, err error) (ledger.Finish, bool) {
		log.Warn("not dialled", "why", why, "err", err)
		f := c.notDialled(why, d.policy(), fax.At(time.Now()))
		if context.Cause(ctx) == errCancelled {
			f.State = fax.Cancelled
		}
		return f, true
	}
	if onlyRejectedLeft(&c.job) { // a late report from an earlier attempt showed this
		return c.ending(modem.Report{}, nil, d.policy(), fax.At(time.Now())), true
	}
	number, err := d.cfg.Number(c.job.Last.Line, &c.job)
	if fax.KindOf(err) == fax.NotAllowed {
		log.Warn("number is blocked", "err", err)
		return c.forbidden(err, fax.At(time.Now())), true
	}
	if err != nil {
		return fail(fmt.Sprintf("Node %s cannot dial the number: %v.", c.node, err), err)
	}
	// Use a local timeout: the lease's expiry is in the leader's clock, which may differ.
	// Give up before the lease expires: a job that the leader takes back keeps its place in the
	// queue, and would block the line again.
	fetching, cancel := context.WithTimeout(ctx, queue.Lease-reportMargin)
	defer cancel()
	doc, err := d.cfg.Document(fetching, c.job.Fax)
	if fax.KindOf(err) == fax.NotFound {
		return fail(queue.PagesAbsent, err)
	}
	if err != nil {
		return fail("Node "+c.node+" could not open the document.", err)
	}
	defer doc.Close()
	if doc.Len() != c.job.Fax.Pages {
		return fail("The stored document does not have the number of pages recorded for this fax.", fmt.Errorf("%d pages, want %d", doc.Len(), c.job.Fax.Pages))
	}
	// Renew the lease before dialling. A committed renewal proves that the attempt is still
	// ours and no other node dials.
	asked := time.Now()
	err = d.renew(fetching, c, true)
	if refused(err) {
		log.Info("not dialled: the job was cancelled, requeued or changed after it was assigned to this node", "err", err)
		return end, false
	}
	if err != nil {
		return fail("Node "+c.node+" could not renew its reservation of the job before dialling.", err)
	}
	r := c.record()
	r.Proof = c.proof.begin(c, phone.Mask(number), d.cfg.Clock, time.Now())
	if err := d.writeRecord(r); err != nil {
		return fail("Node "+c.node+" could not record the call on its disk.", err)
	}
	if time.Since(asked) >= queue.Lease || ctx.Err() != nil {
		f, _ := fail("Node "+c.node+" did not dial before its reservation of the job expired.", ctx.Err())
		d.writeEnd(c, f)
		return f, true
	}
	if current, err := d.cfg.Number(c.job.Last.Line, &c.job); err != nil || current != number {
		f, _ := fail("The dialling settings of node "+c.node+" changed before it dialled.", err)
		d.writeEnd(c, f)
		return f, true
	}
	rep, cause := d.dial(ctx, c, number, doc)
	policy := d.policy()
	if d.cfg.Standing != nil {
		policy.Line = d.cfg.Standing(c.job.Last.Line)
	}
	f := c.check.ended(rep, c.ending(rep, cause, policy, fax.At(time.Now())))
	d.writeEnd(c, f)
	d.learn(c.check, rep, f)
	log.Info("call ended", "status", rep.Status.String(), "state", string(f.State), "confirmed", f.Confirmed,
		"pages", c.job.Fax.Pages, "remote", f.Remote, "details", f.Details, "advice", rep.Known.Advise(time.Now()).String(), "err", rep.Err)
	return f, true
}

func (d *Dispatch) writeEnd(c *call, f ledger.Finish) {
	r := c.record()
	r.Finish, r.Proof = &f, c.proof.end(f, d.cfg.Clock)
	if err := d.writeRecord(r); err != nil {
		d.cfg.Log.Error("cannot write the call's result to the journal; a crash now would repeat unconfirmed pages", "job", c.job.ID, "err", err)
	}
}

// dial makes the call and reports its progress to the ledger. If this node ended the call
// early, cause says why.
func (d *Dispatch) dial(ctx context.Context, c *call, number string, doc Document) (rep modem.Report, cause error) {
	c.check = d.expect(&c.job)
	reporting, stopReporting := context.WithCancel(d.settle)
	var reporter sync.WaitGroup
	reporter.Go(func() { d.reportProgress(reporting, c) })
	open := func() modem.Pages {
		pages := modem.Pages(hashedPages{doc, &c.proof})
		if d.cfg.Head != nil {
			pages = d.cfg.Head(c.job.Last.Line, &c.job, time.Now(), pages)
		}
		return pages
	}
	j := c.progress()
	rep, cause = d.sendFax(&callFax{call: c, ctx: ctx, number: number, doc: doc, open: open, todo: j.RemainingPages(), result: make(chan faxResult, 1)})
	stopReporting()
	reporter.Wait()
	return rep, cause
}

// confirm writes a confirmed page to the journal before the call continues. If that fails
// the call ends, but the page still counts as confirmed, because the remote station has it.
func (d *Dispatch) confirm(c *call, page int) error {
	j := c.progress()
	j.ConfirmPage(page)
	err := d.advance(c, &j, c.proof.confirmed(page, time.Now()))
	log := d.cfg.Log.With("job", c.job.ID, "line", c.job.Last.Line, "page", page+1, "pages", c.job.Fax.Pages)
	if err != nil {
		log.Error("cannot write a confirmed page to the journal; ending the call", "err", err)
		return err
	}
	log.Info("page confirmed")
	return nil
}

// advance writes the confirmed and rejected pages of j to the journal, then updates c with
// them.
func (d *Dispatch) advance(c *call, j *fax.Job, proof *proofRecord) error {
	r := c.record()
	r.Confirmed, r.Rejected, r.Proof = j.Confirmed, j.Rejected, proof
	err := d.writeRecord(r)
	c.mu.Lock()
	c.pages, c.rejected, c.state = j.Confirmed, j.Rejected, fax.Sending
	c.mu.Unlock()
	c.notify()
	return err
}

func (d *Dispatch) stage(c *call, s modem.Stage) {
	c.mu.Lock()
	if s.Name == "page" || s.Name == "training" {
		c.state = fax.Sending
	}
	if s.Detail != "" {
		c.details = s.Detail
	}
	c.mu.Unlock()
	d.cfg.Log.Debug("stage", "job", c.job.ID, "stage", s.Name, "page", s.Page+1, "detail", s.Detail)
	c.notify()
}

func (c *call) notify() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}
