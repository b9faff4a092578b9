// Package former computes the commands that bring the cluster up to date on faxes known to
// a former node: one that was removed while partitioned, dropped by a recovery, or left out
// of a restore.
//
// Past events stand: a fax that any node sent is sent. Unfinished jobs continue in the
// cluster. Each result is a group of commands that must be applied atomically, in one
// ledger.Import; otherwise a dispatcher could dial a fax while it is being marked as sent.
package former

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

const (
	// Stale is the age, counted from submission or the scheduled time, beyond which a fax
	// is held instead of sent. It covers a long weekend.
	Stale = 4 * 24 * time.Hour
	// longestCall is how long a call on another node may have continued after the former
	// node last saw it start.
	longestCall = 4 * time.Hour
	// maxReplay is the largest number of commands replayed for one job. Beyond it, only the
	// outcome is imported.
	maxReplay = ledger.MaxImported / 2
)

// Job is a job as recorded by a node that is no longer a member.
type Job struct {
	Node string // name of the former node
	Job  ledger.OwnedJob
	Told []ledger.Command // commands it accepted for the job as an island, in order
	// Lost lists the other nodes dropped in the same recovery or restore. They also knew
	// all previously committed jobs.
	Lost []string
	Now  fax.Millis
	// OwnerLeft is set if the cluster has removed or blocked the account that submitted the job.
	OwnerLeft bool
	// Diverged is set if the former node followed another history than the cluster.
	Diverged bool
	// Deprecated: Review and KeepDepartments are ignored.
	Review, KeepDepartments bool
	// InDoubtThere and InDoubtHere are the results of ledger.InDoubt at the former node and in the cluster.
	InDoubtThere, InDoubtHere bool

	formerID string // the job's ID at the former node, if Beside has changed it
}

// Step is the next action in importing a removed node's job.
type Step struct {
	Commands []ledger.Command // commands to import, if any
	Wait     bool             // another node is on a call for the job: retry afterwards
	Lost     bool             // the job was sent, but the cluster has closed it as unsent
}

// Next returns the next step in importing a removed node's job. clusterJob is the cluster's
// copy of the job, or nil. importStarted is true after the first step.
func (f Job) Next(clusterJob *fax.Job, importStarted bool) Step {
	if clusterJob == nil {
		return Step{Commands: f.importJob()}
	}
	if clusterJob.State == fax.Done || f.Job.ReasonCode.Is(fax.MarkedArrived) { // neither leaves a call to import
		return Step{}
	}
	if text := f.dispute(clusterJob); text != "" {
		if importStarted {
			return Step{}
		}
		return Step{Commands: f.leaveToSender(clusterJob, text)}
	}
	last := f.Job.Last
	ended := last != nil && !f.Job.State.Running()
	switch {
	case !importStarted && ended && (f.Job.State == fax.Done && last.Number < clusterJob.Tries || f.latest(clusterJob) && (f.Job.State == fax.Done || clusterJob.State.Running())):
		return Step{Commands: []ledger.Command{f.finish(last.Number)}} // the cluster may be waiting for this result
	case ended && f.Job.State == fax.Done && clusterJob.State.Running():
		return Step{Wait: true}
	case ended && f.Job.State == fax.Done && clusterJob.State.Ended():
		return Step{Lost: true}
	case ended && f.Job.State == fax.Done:
		return Step{Commands: f.attempt(clusterJob)}
	case importStarted || clusterJob.State.Ended():
	case f.Job.State == fax.Cancelled:
		return Step{Commands: []ledger.Command{f.cancel()}}
	case ended && f.Job.State == fax.Undone && clusterJob.State == fax.Held, ended && f.Job.Confirmed > clusterJob.Confirmed && clusterJob.State == fax.Queued:
		return Step{Commands: f.attempt(clusterJob)}
	case ended && f.Job.Confirmed > clusterJob.Confirmed && f.InDoubtHere:
		return Step{Commands: f.inDoubt(f.attempt(clusterJob))}
	}
	return Step{}
}

// Beside returns f under a new ID if clusterJob, the cluster's job with the ID of f, is another
// fax. Otherwise it returns f. clusterJob may be nil.
func (f Job) Beside(clusterJob *fax.Job) Job {
	j := f.Job.Job
	if clusterJob == nil || clusterJob.Submitted == j.Submitted || j.Imported != "" {
		return f
	}
	mayHaveDialled := j.Alone != "" || j.Tries > 0
	sameSources := slices.EqualFunc(clusterJob.Sources(), j.Sources(), func(a, b fax.Document) bool { return a.Hash == b.Hash })
	if fax.Fold(clusterJob.Owner) != fax.Fold(j.Owner) || !sameSources || mayHaveDialled && clusterJob.Called() != j.Called() {
		f.Job.Job, f.Told = ledger.Renamed(j, f.Node), nil // its commands name the old ID
		f.formerID = j.ID
	}
	return f
}

// latest reports whether the removed node and the cluster agree on the job's last attempt.
func (f Job) latest(clusterJob *fax.Job) bool {
	return clusterJob.Last != nil && clusterJob.Last.Number == f.Job.Last.Number && clusterJob.Last.Node == f.Job.Last.Node
}

// importJob returns the commands that add a removed node's job to a cluster that lacks it. An
// unfinished job is put on hold if it is too old, its owner has left, or another removed node may
// have sent it. A comment explains the hold, or a new ID.
func (f Job) importJob() []ledger.Command {
	commands := f.replay()
	if commands == nil {
		commands = f.outcome()
	}
	if f.formerID != "" {
		commands = append(commands, f.comment("renamed-", fmt.Sprintf(
			"server %s accepted this fax as %s while it was disconnected from the other servers, "+
				"which used that ID for another fax. Both were kept",
			f.Node, f.formerID)))
	}
	text := ""
	switch waits := f.Job.State == fax.Queued || f.Job.State.Running(); {
	case !waits:
		return commands
	case f.Diverged:
		commands = f.inDoubt(commands)
		text = fmt.Sprintf("handed over by server %s, whose records differed from the cluster's: held because the fax may have been sent. If it was not, send it with: faxmesh resume %s", f.Node, f.Job.ID)
	case len(f.Lost) > 0 && !f.acceptedAsIsland():
		commands = f.inDoubt(commands)
		text = fmt.Sprintf("handed over by server %s, which was dropped from the cluster together with %s: held because the fax may have been sent there. If it was not, send it with: faxmesh resume %s",
			f.Node, listNodes(f.Lost), f.Job.ID)
	case f.OwnerLeft:
		text = fmt.Sprintf("handed over by server %s: held because its sender's account was removed or blocked. Send it with: faxmesh resume %s", f.Node, f.Job.ID)
	case f.stale():
		text = fmt.Sprintf("accepted on %s by server %s while it was disconnected from the other servers, and handed over only now: held because it may be too late. Send it with: faxmesh resume %s",
			f.Job.Submitted.Time().Format(time.DateOnly), f.Node, f.Job.ID)
	default:
		return commands
	}
	return append(commands, ledger.Direct{Job: f.Job.ID, State: fax.Held, By: f.Node, Node: f.Node, At: f.Now}, f.comment("former-", text))
}

// inDoubt appends the command that puts the job up for review.
func (f Job) inDoubt(commands []ledger.Command) []ledger.Command {
	return append(commands, ledger.HoldInDoubt{Jobs: []string{f.Job.ID}, Since: f.Job.Updated, Node: f.Node, At: f.Now})
}

// comment returns a command that comments on the job in the former node's name. A job has at most
// one such comment for each idPrefix.
func (f Job) comment(idPrefix, text string) ledger.Command {
	return ledger.CommentFax{Fax: f.Job.ID, Account: f.Node, Node: f.Node, Comment: fax.Comment{ID: idPrefix + f.Node, By: f.Node, At: f.Now, Text: text}}
}

// acceptedAsIsland reports whether the removed node accepted the job without a quorum, so that
// no other node had it.
func (f Job) acceptedAsIsland() bool {
	if len(f.Told) == 0 {
		return false
	}
	switch f.Told[0].(type) {
	case ledger.Submit, ledger.Resend:
		return true
	}
	return false
}

func listNodes(nodes []string) string {
	const most = 5
	if len(nodes) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(nodes[:most], ", "), len(nodes)-most)
	}
	return strings.Join(nodes, ", ")
}

// stale reports whether a pending or interrupted fax is so old that it may no longer be
// wanted. Age counts from the start of the last attempt, if any, because the job's retry
// time may just have been reset.
func (f Job) stale() bool {
	wanted := f.Job.NotBefore
	if f.Job.Last != nil {
		wanted = f.Job.Last.Begun
	}
	return f.Now.Time().Sub(max(f.Job.Submitted, wanted).Time()) > Stale
}

// replay returns the original commands of a job that the node accepted without a quorum. It
// returns nil for any other job, or if there are more than maxReplay commands.
func (f Job) replay() []ledger.Command {
	if len(f.Told) == 0 || len(f.Told) > maxReplay {
		return nil
	}
	s, ok := f.Told[0].(ledger.Submit)
	if !ok {
		return nil
	}
	s.Job.Alone, s.Born = "", f.Job.Born // any node may dial it once the group is imported
	commands := append([]ledger.Command{s}, f.Told[1:]...)
	if f.Job.State.Running() && f.Job.Last.Node == f.Node {
		commands = append(commands, f.notDialled())
	}
	return commands
}

// outcome returns commands that submit the job and record its final state.
func (f Job) outcome() []ledger.Command {
	j := f.Job.Job
	if j.Imported != "" { // it has no attempt, so a Submit would have it dialled
		return []ledger.Command{ledger.ImportFax{Job: &j, Born: f.Job.Born, Node: f.Node, At: f.Now}}
	}
	j.Alone, j.Last, j.ReasonCode = "", nil, nil
	if j.Tries > 0 {
		j.Asked = nil
	}
	if !j.Unmade() && j.State != fax.Held {
		j.State = fax.Queued
	}
	was := f.Job
	// The result of a call at another node is unknown. A job in doubt waits for a person instead.
	if was.State.Running() && was.Last.Node != f.Node && !f.Diverged && len(f.Lost) == 0 {
		j.NotBefore = max(j.NotBefore, was.Last.Begun+fax.Millis(longestCall.Milliseconds()))
	}
	commands := []ledger.Command{ledger.Submit{Job: j, Again: true, Born: was.Born, Chosen: true}}
	switch {
	case was.State == fax.Cancelled:
		return append(commands, f.cancel())
	case was.ReasonCode.Is(fax.MarkedArrived):
		return append(f.inDoubt(commands), ledger.Direct{Job: j.ID, State: fax.Held, By: f.Node, Node: f.Node, At: f.Now})
	case was.Last == nil || was.State.Running() || j.Unmade():
		return commands
	case was.State == fax.Held && was.Confirmed > 0: // recording the attempt resumes the job
		return append(append(commands, f.attempt(&fax.Job{State: fax.Held})...), ledger.Direct{Job: j.ID, State: fax.Held, By: f.Node, Node: f.Node, At: f.Now})
	case was.State.Ended() || was.Confirmed > 0:
		return append(commands, f.attempt(&fax.Job{State: j.State, Asked: j.Asked})...)
	}
	return commands
}

// attempt returns commands that add the removed node's last call to the pending clusterJob as
// a new attempt.
func (f Job) attempt(clusterJob *fax.Job) (commands []ledger.Command) {
	if clusterJob.State == fax.Held || len(clusterJob.Asked) > 0 {
		commands = append(commands, ledger.Direct{Job: f.Job.ID, State: fax.Queued, Anyway: true, By: f.Node, Node: f.Node, At: f.Now})
	}
	a := f.Job.Last
	return append(commands,
		ledger.Assign{Job: f.Job.ID, Attempt: clusterJob.Tries + 1, Node: a.Node, Line: a.Line, At: a.Begun, Until: a.Begun + 1, Note: a.Note},
		f.finish(clusterJob.Tries+1))
}

// finish returns a command that records the removed node's last call under the given
// attempt number.
func (f Job) finish(attempt int) ledger.Finish {
	j, a := f.Job, f.Job.Last
	state := j.State
	if !state.Ended() {
		state = fax.Queued
	}
	return ledger.Finish{Job: j.ID, Attempt: attempt, Node: a.Node, State: state, Confirmed: j.Confirmed, Rejected: j.Rejected, Status: a.Status, Reason: a.Reason,
		Remote: a.Remote, Details: a.Details, NotBefore: j.NotBefore, At: max(a.Ended, a.Begun)}
}

// notDialled returns a command that requeues a job whose assigned call never started. A
// node journals each call before dialling, so no call can have been made.
func (f Job) notDialled() ledger.Finish {
	return ledger.Finish{Job: f.Job.ID, Attempt: f.Job.Tries, Node: f.Node, State: fax.Queued, Confirmed: f.Job.Confirmed, Rejected: f.Job.Rejected,
		Reason: "node " + f.Node + " stopped before it dialled", At: f.Now}
}

func (f Job) cancel() ledger.Command {
	c := ledger.Direct{Job: f.Job.ID, State: fax.Cancelled, Node: f.Node, At: f.Job.Updated}
	if reason := f.Job.ReasonCode; reason.Is(fax.CancelledBy) {
		c.By = reason.Values[0]
	} else { // stored without a code; a warning may follow the name
		c.By, _, _ = strings.Cut(strings.TrimPrefix(f.Job.Reason, "cancelled by "), "; ")
	}
	return c
}

// Received returns the command that adds a removed node's received fax to the cluster. The fax
// stays assigned only to accounts for which accountExists returns true. born, the log index at
// which an account was created, distinguishes accounts that reuse a name.
func Received(f ledger.AssignedFax, accountExists func(account string, born uint64) bool) ledger.Receive {
	r := f.ReceivedFax
	r.Assigned = nil
	for i, name := range f.Assigned {
		if accountExists(name, f.Born[i]) {
			r.Assigned = append(r.Assigned, name)
		}
	}
	return ledger.Receive{Fax: r}
}

// Deliveries returns the commands that continue a received fax's unfinished deliveries to the targets of routing
// rules. The command of Received notifies accounts and departments itself. A delivery that has failed, or is older
// than Stale, is recorded as failed, so that an administrator decides whether to repeat it.
func Deliveries(unfinished []fax.Delivery, node string, now fax.Millis) (commands []ledger.Command) {
	for _, d := range unfinished {
		if d.Event.Kind != fax.EventReceived || d.Event.Account != "" || d.Target.Department != "" || d.Target.Kind == fax.KindFiling {
			continue
		}
		commands = append(commands, ledger.Enqueue{Target: d.Target, Event: d.Event})
		var reason string
		switch {
		case d.Failed:
			reason = fmt.Sprintf("%.200s", d.Text) // the commands for one fax must fit into one import
		case now.Time().Sub(d.Since().Time()) > Stale:
			reason = "server " + node + " handed the fax over only now; repeat the delivery if it is still wanted"
		default:
			continue
		}
		outcome := ledger.Outcome{Node: cmp.Or(d.Target.Node, node), At: now, Tries: d.Tries, Failed: true, Text: reason}
		commands = append(commands, ledger.SettleDelivery{ID: d.ID, Outcome: outcome})
	}
	return commands
}

// Sort splits the commands that a node stored without a quorum into job commands, keyed by job
// ID, and all others, such as comments. It drops commands that add received faxes.
func Sort(commands []ledger.Command) (jobs map[string][]ledger.Command, others []ledger.Command) {
	jobs = map[string][]ledger.Command{}
	for _, stored := range commands {
		switch c := ledger.Within(stored).(type) {
		case ledger.Submit:
			jobs[c.Job.ID] = append(jobs[c.Job.ID], c)
		case ledger.Resend:
			jobs[c.Submit.Job.ID] = append(jobs[c.Submit.Job.ID], c)
		case ledger.ChangeJob:
			jobs[c.Job] = append(jobs[c.Job], c)
		case ledger.Assign:
			jobs[c.Job] = append(jobs[c.Job], c)
		case ledger.Progress:
			jobs[c.Job] = append(jobs[c.Job], c)
		case ledger.Finish:
			jobs[c.Job] = append(jobs[c.Job], c)
		case ledger.Direct:
			jobs[c.Job] = append(jobs[c.Job], c)
		case ledger.Deliver:
			jobs[c.Job] = append(jobs[c.Job], c)
		case ledger.Expire:
			jobs[c.Job] = append(jobs[c.Job], c)
		case ledger.Receive:
		default:
			others = append(others, ledger.WithinOnce(stored))
		}
	}
	return jobs, others
}

// Batches packs groups of commands into import batches without splitting any group. Groups
// too large for one batch are returned in tooLarge.
func Batches(groups [][]ledger.Command) (batches [][][]byte, tooLarge [][]ledger.Command, err error) {
	size := 0
	for _, group := range groups {
		encoded, groupSize := make([][]byte, len(group)), 0
		for i, c := range group {
			if encoded[i], err = ledger.Encode(c); err != nil {
				return nil, nil, err
			}
			groupSize += len(encoded[i]) + 8
		}
		if len(group) > ledger.MaxImported || groupSize > ledger.MaxImport-ledger.ImportOverhead {
			tooLarge = append(tooLarge, group)
			continue
		}
		n := len(batches) - 1
		if n < 0 || len(batches[n])+len(group) > ledger.MaxImported || size+groupSize > ledger.MaxImport-ledger.ImportOverhead {
			batches, size, n = append(batches, nil), 0, n+1
		}
		batches[n], size = slices.Concat(batches[n], encoded), size+groupSize
	}
	return batches, tooLarge, nil
}
