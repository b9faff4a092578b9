package dispatch

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/queue"
)

// Timeouts for detecting a dead node sooner than gossip does.
const (
	pingTimeout = time.Second     // for the response to a ping
	suspectFor  = 5 * time.Second // an unresponsive node gets no work for this long and is then pinged again
)

// suspects maps unresponsive nodes to the monotonic time until which they get no work.
type suspects map[string]time.Duration

func (x suspects) responsive(elapsed time.Duration, all []fax.LineState) []fax.LineState {
	return slices.DeleteFunc(slices.Clone(all), func(l fax.LineState) bool { return elapsed < x[l.Node] })
}

// next returns the time until the first unresponsive node may be assigned jobs again. ok is
// false if there is none.
func (x suspects) next(elapsed time.Duration) (wait time.Duration, ok bool) {
	for _, until := range x {
		if left := until - elapsed; left > 0 && (!ok || left < wait) {
			wait, ok = left, true
		}
	}
	return wait, ok
}

// revokeUndialled requeues the jobs that were assigned to unresponsive nodes but not yet
// dialled. It returns when to check again.
func (d *Dispatch) revokeUndialled(ctx context.Context, running []fax.Job) time.Duration {
	d.mu.Lock()
	quiet, wait, ok := d.silence.Quiet(time.Since(d.opened), running)
	d.mu.Unlock()
	if !ok {
		wait = idle
	}
	var nodes []string
	for _, j := range quiet {
		if time.Since(d.opened) >= d.led.suspects[j.Last.Node] {
			nodes = append(nodes, j.Last.Node)
		}
	}
	slices.Sort(nodes)
	d.ping(ctx, slices.Compact(nodes))
	for _, j := range quiet {
		if time.Since(d.opened) < d.led.suspects[j.Last.Node] {
			d.takeBack(ctx, j, "Node "+j.Last.Node+" stopped responding before it dialled; another node will dial.")
		} else {
			wait = min(wait, suspectFor) // the node is working on it; ping again later
		}
	}
	if next, ok := d.led.suspects.next(time.Since(d.opened)); ok {
		wait = min(wait, next)
	}
	return wait
}

// ping pings nodes. Those that do not respond get no jobs for a while.
func (d *Dispatch) ping(ctx context.Context, nodes []string) {
	answers := make([]bool, len(nodes))
	var asking sync.WaitGroup
	for i, node := range nodes {
		asking.Go(func() { answers[i] = d.responds(ctx, node) })
	}
	asking.Wait()
	for i, node := range nodes {
		delete(d.led.suspects, node)
		if !answers[i] {
			d.led.suspects[node] = time.Since(d.opened) + suspectFor
		}
	}
}

// takeBack requeues j, which was assigned to a node but not dialled. The ledger rejects the
// change if that node has started dialling meanwhile.
func (d *Dispatch) takeBack(ctx context.Context, j *fax.Job, reason string) {
	log := d.cfg.Log.With("job", j.ID, "attempt", j.Last.Number, "of", j.Last.Node)
	c := ledger.TakeBack{Job: j.ID, Attempt: j.Last.Number, Node: j.Last.Node, State: fax.Queued,
		Status: int(status.Aborted), Reason: reason, By: d.cfg.Node, At: fax.At(time.Now())}
	if d.policy().After(j, status.Glare, queue.Uncalled, c.At).State == fax.Undone {
		c.State, c.Reason = fax.Undone, fmt.Sprintf("The fax was not sent after %d attempts: the assigned node stopped responding before it dialled.", c.Attempt)
	}
	switch _, err := d.propose(ctx, c); {
	case refused(err):
		log.Info("attempt not revoked", "err", err)
	case err != nil:
		log.Warn("cannot requeue a job that its assigned node has not dialled; will retry", "err", err)
	default:
		log.Warn("withdrew a job from its assigned node, which had not dialled", "why", reason)
	}
}
