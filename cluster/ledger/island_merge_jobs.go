package ledger

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Clients choose job IDs, so both sides of a partition can use the same one. If they used it for
// the same request, the two jobs are twins and merge into one. Otherwise the island's job gets a
// new ID, and the island's later commands follow it there.

// legSuffix matches the end of an ID made by fax.JobID.
var legSuffix = regexp.MustCompile(`x[0-9]{3}$`)

// renamedOrder returns the ID that an order of node gets if its own is taken.
func renamedOrder(node, id string) string { return derivedID("job", node, id) }

// renamedJob is like renamedOrder. The jobs of an order keep their positions in it.
func renamedJob(node, id string) string {
	suffix := legSuffix.FindString(id)
	return renamedOrder(node, id[:len(id)-len(suffix)]) + suffix
}

// Renamed returns j, which node accepted without quorum, with the ID that it gets if another fax
// has its own.
func Renamed(j fax.Job, node string) fax.Job {
	j.ID = renamedJob(node, j.ID)
	if j.Order != nil {
		order := *j.Order
		order.Order = renamedOrder(node, order.Order)
		j.Order = &order
	}
	return j
}

// identity distinguishes j from its twin and from any other job with its ID.
func (j *jobRecord) identity() string {
	return string(digestOf(j.Home, number64(uint64(j.Submitted)), j.request()))
}

// request is equal for twins. It does not change when offboarding gives the job another owner.
func (j *jobRecord) request() string {
	submitter := j.owner()
	if len(j.Formers) > 0 {
		submitter = j.Formers[0]
	}
	parts := []string{submitter.prefix()}
	if j.Request != nil {
		parts = append(parts, j.Request.Digest)
	}
	for _, doc := range j.Sources() {
		parts = append(parts, doc.Hash)
	}
	return string(digestOf(parts...))
}

// formerID returns the ID under which the command's author knew a job.
func (d *delta) formerID(id string) string {
	if d.basis == nil {
		return id
	}
	return cmp.Or(d.basis.formerIDs[id], id)
}

// sawJob reports whether j is the very job that the author saw under id.
func (d *delta) sawJob(id string, j *jobRecord) bool {
	return j != nil && d.saw("job", id, j.identity())
}

// sawState reports whether the author saw j in its present state. j may be nil.
func (d *delta) sawState(j *jobRecord) bool {
	return j == nil || d.saw("state", d.formerID(j.ID), string(j.State))
}

// meantJob returns the present ID of the fax that the author knew as id. It never returns the ID
// of a different request.
func (d *delta) meantJob(id string) string {
	j := load[jobRecord](d, inJobs, id)
	same, twin := d.sawJob(id, j), j != nil && d.saw("request", id, j.request())
	if same || !d.merging() || d.has(inReceived, id) {
		return id
	}
	renamed := renamedJob(d.island, id)
	if d.sawJob(id, load[jobRecord](d, inJobs, renamed)) || j != nil && !twin {
		d.basis.formerIDs[renamed] = id
		return renamed
	}
	return id
}

// meantOrder is like meantJob for an order.
func (d *delta) meantOrder(id string) string {
	if first := fax.JobID(id, 0); d.meantJob(first) != first {
		return renamedOrder(d.island, id)
	}
	return id
}

// retargetSubmit gives the job of c a new ID if another request has taken its own.
func (d *delta) retargetSubmit(c Submit) Submit {
	id := c.Job.ID
	created := (d.merging() || !d.has(inJobs, id)) && d.saw("new job", id)
	if !created && d.meantJob(id) != id { // a retry on the island
		c.Job = Renamed(c.Job, d.island)
	}
	if !created || !d.merging() {
		return c
	}
	submitter := d.basis.author
	submitter.Born = cmp.Or(c.Born, submitter.Born)
	c.Born = submitter.Born
	if d.basis.departure = d.authorDeparture(); d.basis.departure != "" || d.authorRemoved() {
		d.conflict(fax.ConflictAccount, "")
	}
	switch twin := load[jobRecord](d, inJobs, id); {
	case c.Request != nil && c.Request.Fallback != nil: // see resolveCollision
	case c.collides(d, submitter):
		c.Job = Renamed(c.Job, d.island)
		d.keptBoth(c.Job.ID, id)
	case twin != nil && c.Job.Alone != "" && twin.State.Drawer() == fax.Failed:
		d.conflict(fax.ConflictChanged, id)
	}
	return c
}

// collides reports whether the ID of c belongs to a job other than its twin. If the island may
// have dialled the job, a twin does not count once it is deleted or goes to another number, because
// it cannot take the island's calls.
func (c Submit) collides(d *delta, submitter owner) bool {
	reserved := c.Job.Alone != ""
	if was := load[deletedRecord](d, inDeleted, refJob+c.Job.ID); was != nil {
		return reserved || !was.Owner.is(submitter)
	}
	if c.checkRequest(d, submitter) != nil {
		return true
	}
	old, j := load[jobRecord](d, inJobs, c.Job.ID), jobRecord{Job: c.Job, Born: submitter.Born, Request: c.Request}
	return old != nil && (old.request() != j.request() || reserved && !sameGoal(old.marked(), &c.Job))
}

// reportUnrecordedSending reports whether the island has sent a job whose record does not show it,
// because the job's twin has a history of its own or the job is gone. If so, it notifies the
// owner, and holds a twin that would be sent again. refusal is the result of the island's command.
func (d *delta) reportUnrecordedSending(id string, at fax.Millis, refusal error) bool {
	old := load[jobRecord](d, inJobs, id)
	switch {
	case refusal == nil && (old == nil || d.sawJob(d.formerID(id), old)):
		return false
	case refusal == nil && old.State == fax.Done && old.Last != nil && old.Last.Node == d.island:
		return false
	}
	r := conflictRecord{MergeConflict: fax.MergeConflict{Fax: id, Action: "send", Reason: fax.ConflictAlsoSent, At: at}}
	if old != nil {
		r.Author = old.owner()
	}
	d.basis.conflicts = append(d.basis.conflicts, r)
	if old != nil && old.State == fax.Queued {
		j := *old
		j.State, j.Updated, j.Reason = fax.Held, max(at, old.Updated), "Node "+d.island+" sent this fax while it had no quorum. Resume it to send it again, or cancel it."
		d.storeJob(old, &j)
		d.notifyOwner(&j, fax.EventHeld, d.island, j.Reason)
	}
	return true
}

// keepDelivered stores the received fax of a refused Deliver, because its recipients have had it.
func (d *delta) keepDelivered(c Deliver) error {
	j, err := d.job(c.Job)
	if err != nil {
		return err
	}
	return d.attemptAs(d.island, Receive{Fax: c.received(j)})
}

// CallCollides reports whether this node, as an island, is sending a job that gets a new ID in the
// merge. The node must keep its overlay as it is until the call ends, because the caller reports
// under the old ID.
func (l *Ledger) CallCollides() (collides bool, err error) {
	err = l.view(func(st state) error {
		if st.Overlay() == nil {
			return nil
		}
		local, committed := newDelta(st, 0), newDelta(state{Tx: st.Committed()}, 0)
		var running []*jobRecord
		for _, s := range []fax.State{fax.Assigned, fax.Dialing, fax.Sending} {
			prefix := queuePrefix(owner{}, s)
			for _, key := range local.keys(inQueue, prefix) {
				running = append(running, load[jobRecord](local, inJobs, key[len(prefix)+8:]))
			}
		}
		collides = slices.ContainsFunc(running, func(j *jobRecord) bool {
			if j == nil || j.Alone != st.Overlay().Node || !j.State.Running() {
				return false
			}
			if merged := load[jobRecord](committed, inJobs, j.ID); merged != nil && merged.identity() == j.identity() {
				return false
			}
			return committed.has(inJobs, renamedJob(j.Alone, j.ID)) || Submit{Job: *j.marked(), Request: j.Request}.collides(committed, j.owner())
		})
		return cmp.Or(local.fault, committed.fault)
	})
	return collides, err
}
