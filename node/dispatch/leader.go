package dispatch

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/queue"
)

// leaderState is the scheduling state that this node has built up since it became the
// leader.
type leaderState struct {
	since    time.Time // zero if it is not the leader
	jobs     queueWindow
	absent   queue.Absent
	trials   queue.Trials
	suspects suspects
	search   pageSearch
}

func (d *Dispatch) newLeaderState() leaderState {
	most := d.cfg.followed
	if most <= 0 {
		most = maxFollowed
	}
	return leaderState{jobs: newQueueWindow(most), absent: queue.Absent{}, trials: queue.Trials{}, suspects: suspects{}}
}

// leaderRound ends the call attempts of unresponsive nodes and assigns jobs to free lines. It
// returns the time until the next round.
func (d *Dispatch) leaderRound(ctx context.Context, now fax.Millis) time.Duration {
	alone := d.cfg.Cluster.Alone()
	if !alone && !d.cfg.Cluster.IsLeader() {
		d.led = leaderState{}
		return idle
	}
	if !d.cfg.MayDial() {
		return retryFirst
	}
	if d.led.since.IsZero() {
		d.led = d.newLeaderState()
		d.led.since = time.Now()
	}
	running, err := d.cfg.Cluster.Running()
	if err != nil {
		d.cfg.Log.Error("cannot read the list of calls in progress; no jobs can be assigned to lines", "err", err)
		return retryMax
	}
	if alone { // an island cannot observe other nodes' calls and decides nothing about them
		running = slices.DeleteFunc(running, func(j fax.Job) bool { return j.Last == nil || j.Last.Node != d.cfg.Node })
	}
	wait := idle
	if !alone {
		wait = min(d.reclaimLost(ctx, running, now), d.revokeUndialled(ctx, running))
		var next time.Duration
		running, next = d.superviseInterrupted(ctx, running, now)
		wait = min(wait, next)
	}
	wait = min(wait, d.expire(ctx, alone, now))
	all := d.cfg.Cluster.Lines()
	responsive := d.led.suspects.responsive(time.Since(d.opened), all)
	rules, err := d.cfg.Cluster.DialPlan()
	if err != nil {
		d.cfg.Log.Error("cannot read the dial plan; no jobs can be assigned to lines", "err", err)
		return retryMax
	}
	elapsed := time.Since(d.opened)
	d.led.absent.See(now, elapsed, rules, all)
	plan := queue.NewPlan(now, running, queue.FreeLines(responsive)).Without(d.led.absent, elapsed).Avoiding(responsive, d.led.trials).
		To(queue.OwnLines(all)).In(queue.SitesOf(all)).Within(d.cfg.Trunks(), all, running)
	if alone {
		plan.Alone(d.cfg.Node)
	}
	more, err := d.assign(ctx, now, plan)
	if err == nil {
		err = d.gather(ctx, running, all)
	}
	switch {
	case err != nil:
		d.cfg.Log.Warn("cannot assign jobs to lines; will retry", "err", err)
		return retryFirst
	case more:
		return 0
	}
	wait = min(wait, d.searchPages(ctx))
	if due, ok := d.led.jobs.waiting.Next(); ok {
		wait = min(due+time.Millisecond, wait)
	}
	if over, ok := d.led.absent.Next(time.Since(d.opened), rules); ok {
		wait = min(over, wait)
	}
	if !plan.Full() {
		if part, ok := d.led.jobs.next(); ok {
			wait = min(part, wait)
		}
	}
	return wait
}

// reclaimLost ends attempts whose nodes have been silent for longer than a call can last
// (see queue.Silence.Lost). It returns when to check again.
func (d *Dispatch) reclaimLost(ctx context.Context, running []fax.Job, now fax.Millis) time.Duration {
	if led := time.Since(d.led.since); led < settleIn {
		return settleIn - led
	}
	elapsed := time.Since(d.opened)
	d.mu.Lock()
	var lost []*fax.Job
	for i := range running {
		if running[i].Alone == "" && d.silence.Lost(elapsed, &running[i]) {
			lost = append(lost, &running[i])
		}
	}
	wait, ok := d.silence.Next(elapsed, running)
	d.mu.Unlock()
	for _, j := range lost {
		if j.State == fax.Assigned {
			d.takeBack(ctx, j, "Node "+j.Last.Node+" did not dial in time; the job will be reassigned.")
		} else { // a partitioned node may have continued the call and sent every page
			d.endUnseen(ctx, unseen(j, j.Last.Node, true, d.policy(), now)) // retried in the next round
		}
	}
	if !ok {
		return idle
	}
	return min(wait+time.Millisecond, idle)
}

// assign assigns queued jobs to free lines. It reports whether more jobs remain to be
// processed.
func (d *Dispatch) assign(ctx context.Context, now fax.Millis, plan *queue.Plan) (more bool, err error) {
	more, err = d.led.jobs.catchUp(d.cfg.Cluster, now, time.Since(d.opened))
	if err != nil {
		return false, err
	}
	// Read the rules after the jobs, so that they are at least as new.
	rules, err := d.cfg.Cluster.DialPlan()
	if err != nil {
		return false, fmt.Errorf("cannot read the dial plan: %w", err)
	}
	inside, err := d.deliver(ctx)
	if err != nil {
		return false, err
	}
	var calls []queue.Assignment
	for _, a := range plan.Assign(d.led.jobs.waiting, rules) {
		if a.To != "" { // the rewritten number may be one of the cluster's own
			if done, err := d.deliverOne(ctx, a.Job); done || err != nil {
				if err != nil {
					return false, err
				}
				continue
			}
		}
		calls = append(calls, a)
	}
	return more || inside, d.leaseAll(ctx, calls)
}

// leaseAll proposes the assignments of a round. Many assignments, as when a SIP trunk comes into
// service, are proposed concurrently, so that Raft commits them in batches.
func (d *Dispatch) leaseAll(ctx context.Context, all []queue.Assignment) error {
	workers := min(1+len(all)/leasesPerWorker, maxLeaseWorkers)
	errs := make([]error, workers)
	var leasing sync.WaitGroup
	for w := range workers {
		leasing.Go(func() {
			for i := w; i < len(all) && errs[w] == nil; i += workers {
				errs[w] = d.lease(ctx, all[i])
			}
		})
	}
	leasing.Wait()
	return cmp.Or(errs...)
}

// lease asks the ledger to assign a job to a line. A rejection is not an error.
func (d *Dispatch) lease(ctx context.Context, a queue.Assignment) error {
	log := d.cfg.Log.With("job", a.Job, "attempt", a.Attempt, "to", a.Node, "line", a.Name)
	at := fax.At(time.Now())
	_, err := d.propose(ctx, ledger.Assign{Job: a.Job, Attempt: a.Attempt, Node: a.Node, Line: a.Name,
		At: at, Until: at + fax.Millis(queue.Lease.Milliseconds()), Note: a.Note, To: a.To})
	switch {
	case refused(err): // lost a race with a cancellation or a new leader
		log.Info("not assigned", "err", err)
	case err != nil:
		return fmt.Errorf("cannot assign job %s to line %s of node %s: %w", a.Job, a.Name, a.Node, err)
	default:
		log.Info("assigned")
	}
	return nil
}

// expire fails the queued jobs that are past their deadline, and returns the time until the
// next deadline. Calls in progress continue.
func (d *Dispatch) expire(ctx context.Context, noQuorum bool, now fax.Millis) time.Duration {
	late, next, err := d.cfg.Cluster.Overdue(now)
	if err != nil {
		d.cfg.Log.Error("cannot read the jobs that are past their deadline", "err", err)
		return retryMax
	}
	wait := idle
	if next != 0 {
		wait = min(wait, time.Duration(next-now)*time.Millisecond)
	}
	for i := range late {
		j := &late[i]
		if (j.Alone != "") != noQuorum || noQuorum && j.Alone != d.cfg.Node || len(j.Asked) > 0 {
			continue // another node may have sent it in time
		}
		_, err := d.propose(ctx, ledger.Expire{Job: j.ID, Reason: queue.TooLate(j.Effort.Deadline(), j.Reason), Node: d.cfg.Node, At: now})
		switch {
		case refused(err): // the job has changed meanwhile
		case err != nil:
			d.cfg.Log.Warn("cannot mark a fax that missed its deadline as failed; will retry", "job", j.ID, "err", err)
			return retryMax
		default:
			d.cfg.Log.Info("fax missed its deadline and is marked as failed", "job", j.ID)
		}
	}
	return wait
}
