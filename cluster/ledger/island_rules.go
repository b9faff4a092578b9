package ledger

import (
	"slices"

	"reflect"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// islandRule states whether a node without quorum (an island) may execute a command, and whether an
// Import may contain it. Each rule permits more than the one before.
type islandRule int

const (
	quorumOnly     islandRule = iota
	handedOver                // an island refuses it, but an Import may carry it from a former node
	anywhereSince4            // like anywhere, but a node below Revision4 rejects it in an Import
	anywhere                  // an island executes it, within the limits of checkIsland
	pastEvent                 // like anywhere, and may use the space reserved for a full disk or backlog
)

// islandRuleOf returns the rule for c, which may be nil.
func islandRuleOf(c Command) islandRule {
	t := commandTable[commandNumber(c)]
	if t == nil || t.goType != reflect.TypeOf(c) { // a pointer would evade checkIsland
		return quorumOnly
	}
	if restore, ok := c.(RestoreFax); ok && !restore.Awaited {
		return quorumOnly
	}
	return t.island
}

// Importable reports whether a node without quorum (an island) may execute c locally and
// import it into the log later. The errors of these commands are stored; see storedFormats
// before rewording one.
func Importable(c Command) bool { return islandRuleOf(c) >= anywhereSince4 }

// Happened reports whether c records a past event, such as a finished call, instead of requesting
// a change.
func Happened(c Command) bool { return islandRuleOf(c) == pastEvent }

// checkIsland returns an error if a node without quorum must not execute c. If a job is not
// reserved for this node, the rest of the cluster may dial it, so this node may only continue
// or end a call that it has already started.
func checkIsland(d *delta, c Command) error {
	if !Importable(c) {
		return errNeedsQuorum(d.island, c)
	}
	switch c := c.(type) {
	case Submit:
		return checkIslandSubmit(d, c)
	case Resend:
		if !d.knownOnlyHere(c.Of) || slices.ContainsFunc(c.Joined, func(f FaxVersion) bool { return !d.knownOnlyHere(f.Fax) }) {
			return fax.Errorf(fax.Unavailable,
				"%s; node %s is cut off from the majority of the nodes, which may be processing the fax; retry after the node reconnects, or send the file as a new fax now",
				needsQuorum(c), d.island)
		}
		return checkIslandSubmit(d, c.Submit)
	case Assign:
		if c.Node != d.island {
			return fax.Errorf(fax.Unavailable, "node %s is cut off from the cluster and cannot assign a call to node %.64q", d.island, c.Node)
		}
		return checkIslandJob(d, c, c.Job, false)
	case Progress:
		return checkIslandJob(d, c, c.Job, true)
	case Finish:
		j, err := d.job(c.Job)
		if err != nil || j.Last != nil && j.Last.Node == d.island {
			return err
		}
		return checkIslandJob(d, c, c.Job, false)
	case SetAlarm:
		if c.Source.Node != d.island {
			return fax.Errorf(fax.Unavailable, "node %s is cut off from the cluster and reports only its own faults", d.island)
		}
	case HoldInDoubt:
		for _, job := range c.Jobs {
			if err := checkIslandControl(d, c, job, false); err != nil {
				return err
			}
		}
	case Deliver:
		return checkIslandJob(d, c, c.Job, false)
	case Expire:
		return checkIslandJob(d, c, c.Job, false)
	case ChangeJob:
		return checkIslandControl(d, c, c.Job, false)
	case Direct:
		return checkIslandControl(d, c, c.Job, c.State == fax.Cancelled)
	}
	return nil
}

func checkIslandSubmit(d *delta, c Submit) error {
	if c.Job.Home != d.island || c.Job.Alone != "" && c.Job.Alone != d.island {
		return fax.Errorf(fax.Invalid, "node %s is cut off from the cluster and accepts only faxes submitted to it", d.island)
	}
	if err := c.checkRerender(d); err != nil {
		return err
	}
	// With an idempotency key, even a job that waits for the merge could collide with a
	// different fax. IslandRefusals lists this as checkingKey.
	if c.Tell && (c.Job.Alone != "" || c.Request != nil && c.Request.Key != "") {
		return fax.Errorf(fax.Apart, "node %s is cut off from the other nodes: it can send the fax by itself and report it when it reconnects", d.island)
	}
	return nil
}

// checkIslandControl is checkIslandJob for a user's command. It lets a command for an ended job
// through if no other node has the job, so that the user learns how the job has ended.
func checkIslandControl(d *delta, c Command, job string, allowRunning bool) error {
	if d.knownOnlyHere(job) {
		return nil
	}
	return checkIslandJob(d, c, job, allowRunning)
}

// checkIslandJob returns an error unless the job that c refers to is reserved for this node,
// which has no quorum. With allowRunning, it also accepts a job that the node is now sending.
func checkIslandJob(d *delta, c Command, job string, allowRunning bool) error {
	j, err := d.job(job)
	if err != nil || j.Alone == d.island {
		return err
	}
	if allowRunning && j.Last != nil && j.Last.Node == d.island && (j.State == fax.Dialing || j.State == fax.Sending) {
		return nil
	}
	return errSharedJob(d.island, c, job)
}

// knownOnlyHere reports whether this island has submitted or received a fax, and no other node
// can act on it yet. A pending job that is not reserved for the island may have been submitted
// elsewhere too.
func (d *delta) knownOnlyHere(id string) bool {
	if j := load[jobRecord](d, inJobs, id); j != nil {
		return j.Alone == d.island || j.State.Ended() && d.state.committed(inJobs, []byte(id)) == nil
	}
	return d.has(inReceived, id) && d.state.committed(inReceived, []byte(id)) == nil
}

// leaseRenewal returns the job that c refers to if c only extends the job's lease, and nil
// otherwise.
func leaseRenewal(d *delta, c Command) *jobRecord {
	p, ok := c.(Progress)
	if !ok || p.Begin {
		return nil
	}
	j := load[jobRecord](d, inJobs, p.Job)
	if j == nil || checkAttempt(j, p.Attempt, p.Node) != nil || p.Confirmed != j.Confirmed || j.behind(p.Confirmed, p.Rejected) || p.Details != "" && p.Details != j.Last.Details {
		return nil
	}
	if p.State == j.State || j.State == fax.Sending && p.State == fax.Dialing {
		return j
	}
	return nil
}
