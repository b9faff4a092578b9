package ledger

import (
	"fmt"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Nobody would learn the result of a removed or blocked account's pending fax, or be able to vouch
// for it. DropAccount.Hold and BlockAccount therefore hold such faxes for an administrator to send
// or cancel. The forwards of routing rules do not depend on their author, and go on.

// departure says what became of an account. The values are stored.
type departure string

const (
	ownerRemoved departure = "removed"
	ownerBlocked departure = "blocked"
)

func (why departure) reason() string { return "held, because its sender's account was " + string(why) }

// pendingJobsOf returns the jobs of an account that have not ended, except for the forwards of
// routing rules and the jobs that an island has reserved.
func (d *delta) pendingJobsOf(o owner) (jobs []*jobRecord) {
	for _, s := range []fax.State{fax.Held, fax.Queued, fax.Assigned, fax.Dialing, fax.Sending} {
		prefix := queuePrefix(o, s)
		for _, key := range d.keys(inQueue, prefix) {
			if j := load[jobRecord](d, inJobs, key[len(prefix)+8:]); j != nil && j.State == s && len(j.Trail) == 0 && j.Alone == "" {
				jobs = append(jobs, j)
			}
		}
	}
	return jobs
}

// holdJobsOf holds the queued jobs of an account, and notifies the administrators. A job with a
// call in progress is held instead of being retried. An application's jobs include those that it has sent for others.
func (d *delta) holdJobsOf(r *accountRecord, why departure, by, node string, at fax.Millis) {
	o := r.owner()
	pending := d.pendingJobsOf(o)
	if r.Account.Program {
		pending = append(pending, filter(d.pendingJobsOf(owner{}), func(j *jobRecord) bool { return j.hasAgent(r.Born) })...)
	}
	for _, old := range pending {
		switch j := *old; {
		case j.State.Running():
			j.HoldNext = why
			d.storeJob(old, &j)
		case j.State == fax.Queued:
			j.State, j.Reason, j.Updated = fax.Held, why.reason(), max(at, old.Updated)
			d.storeJob(old, &j)
			d.record(fax.Activity{At: at, Who: who(by, node), Node: node, What: "hold", Object: j.ID, Detail: j.Reason})
			d.notifyOwner(&j, fax.EventHeld, node, j.Reason)
		}
	}
	if len(pending) > 0 {
		d.notifyByRight(fax.MayAdminister, []owner{o}, fax.Event{Kind: fax.EventMessage, Node: node, At: at, By: who(by, node),
			Text: fmt.Sprintf("The account %s was %s. Its pending faxes (%d) are not dialled again unless an administrator resumes them.", o.Name, why, len(pending))})
	}
}

// releaseJob undoes holdJobsOf for a job that a successor has taken over. Any other reason keeps the job held.
func (d *delta) releaseJob(old *jobRecord, s stamp) {
	j := *old
	j.HoldNext = ""
	if j.State == fax.Held && j.Doubt == "" && (j.Reason == ownerBlocked.reason() || j.Reason == ownerRemoved.reason()) {
		j.State, j.Reason, j.Updated = fax.Queued, "", max(s.at, old.Updated)
		d.record(s.entry("resume", j.ID, ""))
	}
	d.storeJob(old, &j)
}

// authorDeparture returns the reason to hold the jobs that the author of a merged command submitted
// at an island, or "".
func (d *delta) authorDeparture() departure {
	switch r, err := d.account(d.basis.author.Name); {
	case d.authorRemoved() && !d.basis.visitor:
		return ownerRemoved
	case err == nil && r.owner().is(d.basis.author) && r.Account.Blocked:
		return ownerBlocked
	}
	return ""
}

// holdIfOwnerRemoved holds j if it would be dialled for a removed or blocked account. It leaves a
// call in progress alone, and a reserved job, whose calls at the island may not all be merged yet.
func (j *jobRecord) holdIfOwnerRemoved() {
	if j.HoldNext == "" || j.State.Running() || j.Alone != "" {
		return
	}
	if j.State == fax.Queued {
		j.State, j.Reason = fax.Held, clip(strings.TrimSuffix(j.HoldNext.reason()+". "+j.Reason, ". "), fax.MaxReason)
	}
	j.HoldNext = ""
}
