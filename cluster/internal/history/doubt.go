// Package history applies one rule whenever the cluster's history may have gone backwards: after a
// restore, a recovery, a rollback to a snapshot, the loss of a Raft log, or damage in a journal.
//
//   - A node that needs no vote to lead compares its ledger with its peers' before it accepts a
//     command, and no node replicates to or from a peer with another history (compare.go).
//   - The node that loses a comparison takes the winner's ledger. Package handover imports the
//     faxes that only its own had (replace.go).
//   - Every sign of a lost period becomes a Doubt (evidence.go). It is on disk until the jobs
//     that it covers are held and the alarm is raised, and the node dials nothing meanwhile.
//   - A copy of a cluster that may still run is inactive until a person activates it (copies.go).
package history

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/position"
)

// Doubt is a period of which the ledger may lack changes.
type Doubt struct {
	Cause string     `json:"cause"` // what happened, as a clause
	Since fax.Millis `json:"since"`
	Until fax.Millis `json:"until"`
	Scope Scope      `json:"scope"`
}

// Scope says whose changes may be lost. A higher value overrides a lower one. The values are stored.
type Scope int

// Scopes.
const (
	Idle     Scope = 1 // all, unless another node ran during the period
	Own      Scope = 2 // those that the node had not passed on
	Reverted Scope = 3 // all, unless a quorum was not rolled back with the node
	All      Scope = 4
)

// merge returns a Doubt that covers d and other, either of which may be zero.
func (d Doubt) merge(other Doubt) Doubt {
	if other.Scope > d.Scope {
		d, other = other, d
	}
	if other.Scope != 0 {
		d.Since, d.Until = min(d.Since, other.Since), max(d.Until, other.Until)
	}
	return d
}

// narrowed returns the scope of d, which is Idle or Reverted, in the light of the positions of a
// node that has a leader and of its peers: All, Own, or 0 if nothing is lost.
func (d Doubt) narrowed(node string, own position.Position, peers []position.Position) Scope {
	ranThrough := slices.ContainsFunc(peers, func(p position.Position) bool { return p.Started != 0 && p.Started <= d.Since })
	alsoReverted := slices.ContainsFunc(peers, func(p position.Position) bool { return p.RolledBack })
	switch {
	case d.Scope == Idle && (ranThrough || own.Leader != node): // the leader judges its own gap
		return 0
	case d.Scope == Reverted && own.SoleVoter != node && !alsoReverted && (own.RolledBack || ranThrough):
		return Own
	}
	return All
}

// covers reports whether the pending job j may have been sent or cancelled in the period of d,
// which is a Doubt of node.
func (d Doubt) covers(j fax.Job, node string) bool {
	if d.Scope == Own {
		return j.Submitted <= d.Until && (j.Alone == node || slices.Contains(j.Asked, node) || j.State.Running() && j.Last.Node == node && j.Last.Begun <= d.Until)
	}
	return j.Submitted <= d.Until
}

func (d Doubt) String() string {
	lost := "faxes and other changes"
	if d.Scope == Own {
		lost = "faxes that only this node had"
	}
	const layout = "2006-01-02 15:04 MST"
	return fmt.Sprintf("%s, so %s from %s to %s may be missing", d.Cause, lost, d.Since.Time().Format(layout), d.Until.Time().Format(layout))
}

// alarmSource is that of the cluster's one alarm about its history.
var alarmSource = fax.AlarmSource{Kind: fax.AlarmHistory}

// holdBatch is the number of jobs in one command.
const holdBatch = 250

// Queue changes the jobs in doubt and their alarm in a node's name.
type Queue struct {
	Node   string
	Ledger *ledger.Ledger
	Commit func(context.Context, ledger.Command) error
}

// jobs returns the jobs in the given states that follow after, oldest first.
func (q Queue) jobs(after ledger.Place, states ...fax.State) iter.Seq2[fax.Job, error] {
	return func(yield func(fax.Job, error) bool) {
		for more := true; more; {
			page, err := q.Ledger.Jobs(ledger.JobFilter{States: states, Oldest: true, After: after, Limit: holdBatch})
			if err != nil {
				yield(fax.Job{}, err)
				return
			}
			for _, j := range page {
				if after = ledger.PlaceOf(j); !yield(j, nil) {
					return
				}
			}
			more = len(page) == holdBatch
		}
	}
}

// Pending returns the IDs of the unfinished jobs that match.
func (q Queue) Pending(match func(fax.Job) bool) (ids []string, err error) {
	for j, err := range q.jobs(ledger.Place{}, fax.Queued, fax.Held, fax.Assigned, fax.Dialing, fax.Sending) {
		if err != nil {
			return nil, err
		}
		if match(j) {
			ids = append(ids, j.ID)
		}
	}
	return ids, nil
}

// hold holds jobs for review.
func (q Queue) hold(ctx context.Context, d Doubt, jobs []string) error {
	for batch := range slices.Chunk(jobs, holdBatch) {
		if err := q.Commit(ctx, ledger.HoldInDoubt{Jobs: batch, Since: d.Since, Node: q.Node, At: fax.At(time.Now())}); err != nil {
			return err
		}
	}
	return nil
}

// direct holds, resumes or cancels jobs or marks them as arrived, and returns those whose state allowed that.
func (q Queue) direct(ctx context.Context, jobs []string, state fax.State) (changed []string, err error) {
	for _, id := range jobs {
		var c ledger.Command = ledger.Direct{Job: id, State: state, KeepSenders: state == fax.Cancelled, By: q.Node, Node: q.Node, At: fax.At(time.Now())}
		if state == fax.Done {
			c = ledger.MarkArrived{Job: id, Node: q.Node, At: fax.At(time.Now())}
		}
		if err := q.Commit(ctx, c); err == nil {
			changed = append(changed, id)
		} else if kind := fax.KindOf(err); kind != fax.Conflict && kind != fax.NotFound {
			return changed, err
		}
	}
	return changed, nil
}

// markReceived marks the received faxes that may have been filed in the period of d. Filing needs a quorum, so
// the changes that only one node had include none.
func (q Queue) markReceived(ctx context.Context, d Doubt) error {
	c := ledger.MarkMayBeFiled{Until: max(d.Since, d.Until), Node: q.Node, At: fax.At(time.Now())}
	if d.Scope != All || !q.Ledger.SupportsCommand(c) {
		return nil
	}
	faxes, err := q.Ledger.AwaitingFiling(c.Until)
	if err != nil {
		return err
	}
	for c.Faxes = range slices.Chunk(faxes, holdBatch) {
		if err := q.Commit(ctx, c); err != nil {
			return err
		}
	}
	return nil
}

// Declare holds the jobs, marks the open received faxes and raises the alarm about d. It may be repeated after an error.
func (q Queue) Declare(ctx context.Context, d Doubt, jobs []string) error {
	if err := cmp.Or(q.hold(ctx, d, jobs), q.markReceived(ctx, d)); err != nil {
		return err
	}
	const remedy = "; faxmeshd review lists the faxes that are held because they may have been sent"
	earlier, err := q.alarm()
	if err != nil || strings.HasPrefix(earlier, d.String()) {
		return err
	}
	text := d.String() + remedy
	if earlier != "" {
		text += ". Earlier, " + strings.Replace(earlier, remedy, "", 1)
		if err := q.setAlarm(ctx, ""); err != nil { // a new text alone notifies nobody
			return err
		}
	}
	return q.setAlarm(ctx, text)
}

// alarm returns the text of the active alarm, or "".
func (q Queue) alarm() (string, error) {
	active, err := q.Ledger.ActiveAlarms()
	if i := slices.IndexFunc(active, func(a fax.Alarm) bool { return a.AlarmSource == alarmSource }); i >= 0 {
		return active[i].Text, nil
	}
	return "", err
}

func (q Queue) setAlarm(ctx context.Context, text string) error {
	return q.Commit(ctx, ledger.SetAlarm{Source: alarmSource, Text: text, ID: strings.ToLower(rand.Text()), Node: q.Node, At: fax.At(time.Now())})
}
