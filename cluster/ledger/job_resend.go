package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// Commands that resend faxes and change waiting jobs.
type (
	// Resend submits a new job with the pages of an existing fax, whose id is in Of. If
	// that fax is a failed job to the same number, its confirmed pages are skipped. It
	// fails with Conflict if that fax is still pending for the number, because it would
	// arrive twice.
	Resend struct {
		Of     string `msgpack:"f"`
		Submit Submit `msgpack:"s"`
		// Track links the new job to Of, and refuses it with fax.Duplicate if it
		// duplicates an earlier resend. It needs Revision3.
		Track bool `msgpack:"k,omitempty"`
		// Duplicate confirms that the user wants a duplicate. All pages are then sent.
		Duplicate bool `msgpack:"u,omitempty"`
		// Joined lists further received faxes whose pages the job has. It needs Revision8.
		Joined []FaxVersion `msgpack:"j,omitempty"`
	}
	// ChangeJob changes the number, time or retry and priority options of a waiting job.
	// Nil fields are left unchanged. Notes replace the warnings about the old number. It
	// fails with Conflict if the job is not waiting.
	ChangeJob struct {
		Job       string      `msgpack:"j"`
		Number    *Goal       `msgpack:"n,omitempty"`
		NotBefore *fax.Millis `msgpack:"t,omitempty"`
		Effort    *fax.Effort `msgpack:"e,omitempty"`
		Notes     []string    `msgpack:"w,omitempty"`
		By        string      `msgpack:"b"`
		Node      string      `msgpack:"d"`
		At        fax.Millis  `msgpack:"a"`
		// Pages replace those of the job if its number changes; see JobCover. They need Revision8.
		Pages *fax.Document `msgpack:"p,omitempty"`
	}
	// Goal is where a job goes: fax.Job.Number, To and Site.
	Goal struct {
		Number string `msgpack:"n"`
		To     string `msgpack:"t"`
		Site   string `msgpack:"s,omitempty"`
	}
)

func (c Resend) apply(d *delta) (*fax.Job, error) {
	was := load[jobRecord](d, inJobs, c.Submit.Job.ID)
	old := load[jobRecord](d, inJobs, c.Of)
	if old != nil && old.Secret != "" && c.Submit.Job.To == old.To { // the masked number stands for the same secret
		c.Submit.Job.To = old.Secret
	}
	c.Submit.inheritCover(old)
	same := old != nil && old.Fax.Hash == c.Submit.Job.Fax.Hash && sameGoal(old.marked(), &c.Submit.Job)
	switch {
	case was == nil && old == nil && load[receivedRecord](d, inReceived, c.Of) == nil: // deleting a fax also deletes its pages
		return nil, fax.Errorf(fax.NotFound, "fax %.80q no longer exists", c.Of)
	case was != nil || !same || old.State.Ended():
	case old.State == fax.Held:
		return nil, fax.Errorf(fax.Conflict, "fax %s is held and would arrive at %s twice; to send it, run: faxmesh resume %s", c.Of, old.Number, c.Of)
	default:
		return nil, fax.Errorf(fax.Conflict, "fax %s is %s and would arrive at %s twice; wait until it has ended, or cancel it first", c.Of, old.State, old.Number)
	}
	var chain []chainLink
	var from *jobRecord // the job whose confirmed pages are not sent again
	if same {
		from = old
	}
	if c.Track && was == nil && old != nil {
		var err error
		if chain, from, err = c.track(d, old); err != nil {
			return nil, err
		}
	}
	j, err := c.Submit.apply(d)
	if err != nil || was != nil {
		return j, err // failed, or a repeated command
	}
	if err := cmp.Or(c.noteSent(d, c.Of, j), c.noteJoined(d, j)); err != nil {
		return nil, err
	}
	partial := from != nil && from.State != fax.Done && from.Confirmed > 0 && from.Confirmed < j.Fax.Pages
	forwarded := d.usesRevision7() && (old == nil || old.isCopy())
	if !partial && chain == nil && !forwarded {
		return j, nil
	}
	made, err := d.job(j.ID)
	if err != nil {
		return nil, err
	}
	next := *made
	next.Forwarded = forwarded
	if chain != nil {
		next.ResendOf, next.Chain = old.ID, extendChain(chain, linkTo(j))
		d.shareResend(old, &next)
	}
	if partial {
		next.Confirmed, next.Rejected = from.Confirmed, pendingAgain(from.Rejected)
		if c.Track {
			next.FirstSubmitted = cmp.Or(from.FirstSubmitted, from.Submitted)
		}
	}
	d.storeJob(made, &next)
	if partial {
		d.inheritProofs(from.ID, next.ID)
	}
	return &next.Job, nil
}

// noteSent records that the new job j has pages of the fax id. It rejects an unconfirmed duplicate.
func (c Resend) noteSent(d *delta, id string, j *fax.Job) error {
	asks := c.Submit.Saw != nil || len(c.Joined) > 0
	if err := d.checkNotSentOn(id, j); err != nil && asks && !c.Duplicate && !d.merging() {
		return err
	}
	d.log(refOf(id, !d.has(inJobs, id)), timelineEntry{Action: fax.ActionFaxOn, By: who(c.Submit.By, j.Owner), At: j.Submitted, Job: j.ID})
	d.record(fax.Activity{
		At:     j.Submitted,
		Who:    who(c.Submit.By, j.Owner),
		Node:   j.Home,
		What:   "resend",
		Object: id,
		Detail: fmt.Sprintf("as %s to %s", j.ID, j.Number),
		Values: &fax.ActivityValues{Copy: j.ID},
	})
	return nil
}

// noteJoined is noteSent for c.Joined, whose versions it checks.
func (c Resend) noteJoined(d *delta, j *fax.Job) error {
	for _, f := range c.Joined {
		if !d.has(inReceived, f.Fax) {
			return fax.Errorf(fax.NotFound, "fax %.80q no longer exists", f.Fax)
		}
		if err := cmp.Or(f.check(d, who(c.Submit.By, j.Owner)), c.noteSent(d, f.Fax, j)); err != nil {
			return err
		}
	}
	return nil
}

// track prepares to resend a job, source, and rejects an unconfirmed duplicate. It returns the
// resend history to which the new job is added, or nil if there is none, as when forwarding a
// fax that has not failed. resumeFrom, if not nil, is the earlier job whose confirmed pages can
// be skipped.
func (c Resend) track(d *delta, source *jobRecord) (history []chainLink, resumeFrom *jobRecord, err error) {
	next := &c.Submit.Job
	history = d.chainOf(source)
	earlier := duplicated(history, source, next)
	switch {
	case earlier != nil && !c.Duplicate:
		return nil, nil, duplicateError(source.ID, earlier)
	case earlier != nil, source.State == fax.Done && sameGoal(source.marked(), next):
		return history, nil, nil
	case source.State.Drawer() != fax.Failed:
		return nil, nil, nil
	}
	if resumeFrom = d.lastAttempt(history, next); resumeFrom != nil && resumeFrom.Fax.Hash != next.Fax.Hash {
		resumeFrom = nil
	}
	return history, resumeFrom, nil
}

// duplicateError returns the error that asks the user to confirm resending fax id, because
// an earlier resend has arrived or is pending.
func duplicateError(id string, earlier *fax.Resent) error {
	state := "has arrived"
	if earlier.State != fax.Done {
		state = "is still pending"
	}
	if earlier.ID == id {
		return fax.Errorf(fax.Duplicate, "fax %s to %s is itself a resend, and %s; sending it again needs a confirmation", id, earlier.Number, state)
	}
	return fax.Errorf(fax.Duplicate, "fax %s was already resent to %s as fax %s, which %s; sending it again needs a confirmation", id, earlier.Number, earlier.ID, state)
}

// sameGoal reports whether two jobs go to the same number. The earlier job may come from a
// release that stored only the number as typed.
func sameGoal(earlier, j *fax.Job) bool {
	return phone.Unmark(earlier.Called()) == phone.Unmark(j.Called()) && earlier.Site == j.Site || earlier.To == "" && earlier.Called() == fax.Digits(j.Number)
}

func (c ChangeJob) apply(d *delta) (*fax.Job, error) {
	old, err := d.job(c.Job)
	if err != nil {
		return nil, err
	}
	if old.State != fax.Queued && old.State != fax.Held || old.Alone != "" && d.island != old.Alone {
		return &old.Job, fax.Errorf(fax.Conflict, "fax %s is %s; only a waiting fax can be changed", c.Job, old.State)
	}
	j, what := *old, ""
	if c.Number != nil && *c.Number != (Goal{old.Number, old.marked().To, old.Site}) {
		other := c.Number.To != old.marked().Called() || c.Number.Site != old.Site
		if old.Confirmed > 0 && other {
			return &old.Job, fax.Errorf(fax.Conflict, "%d pages of fax %s have already arrived at %s; cancel it and resend it to the other number", old.Confirmed, c.Job, old.Number)
		}
		if len(old.Asked) > 0 && !d.adopted(old) { // an island that has the job changes it before it dials
			return &old.Job, fax.Errorf(fax.Conflict,
				"the number of fax %s cannot be changed: it was first submitted to %s, which became unreachable and may have sent it to %s",
				c.Job, strings.Join(old.Asked, ", "), old.Number)
		}
		j.Number, j.Site = c.Number.Number, c.Number.Site
		j.setTo(c.Number.To)
		if old.NeedsArea() {
			j.State, j.Reason = fax.Queued, ""
		}
		if other {
			j.Notes = append(slices.DeleteFunc(slices.Clone(old.Notes), func(note string) bool {
				return strings.HasPrefix(note, old.Number+" ") // such notes start with the number as typed
			}), c.Notes...)
			if j.Stranger != nil { // the wrong number has been corrected
				j.State, j.Reason, j.Stranger = fax.Queued, "", nil
			}
			j.Fax = *cmp.Or(c.Pages, &old.Fax)
			j.Rejected = nil
			j.Lost = nil // late outcomes of calls to the old number no longer apply
			if old.Calls != nil {
				j.Calls = &fax.Calls{}
			}
			if old.Tries > 0 {
				j.NotBefore = 0 // neither does its retry delay
			}
		}
		if j.Called() != old.Called() {
			j.Subaddress = ""
		}
		what += fmt.Sprintf("to %s, not %s; ", j.Number, old.Number)
	}
	if c.NotBefore != nil && *c.NotBefore != j.NotBefore {
		j.NotBefore = *c.NotBefore
		what += "at another time; "
	}
	if c.Effort != nil {
		j.Effort = c.Effort
		what += "with other wishes; "
	}
	if what == "" {
		return &old.Job, nil
	}
	changed := j.Job
	changed.Alone = "" // an adopted job is reserved for a node other than its home
	if err := checkJob(changed); err != nil {
		return &old.Job, err
	}
	j.Updated = c.At
	d.storeJob(old, &j)
	if j.Fax != old.Fax {
		d.refDocuments(documentsOf(j.Job), 1)
		d.refDocuments(documentsOf(old.Job), -1)
	}
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "change", Object: j.ID, Detail: what[:len(what)-2]})
	return &j.Job, nil
}

// A chain is a job and all resends of it, including resends of resends, oldest
// first. Every member stores the whole chain, so that deleting one member does
// not erase the fact that the pages have arrived.

// maxChain limits the length of a chain. Beyond it, old members are dropped.
const maxChain = 32

// chainLink is one job in a fax's resend history (its chain).
type chainLink struct {
	fax.Resent `msgpack:",inline"`
	To         string `msgpack:"t"` // fax.Job.Called
	Site       string `msgpack:"i,omitempty"`
}

func linkTo(j *fax.Job) chainLink {
	l := chainLink{fax.Resent{ID: j.ID, Number: j.Number, State: j.State}, j.Called(), j.Site}
	if !j.State.Ended() {
		l.State = fax.Queued
	}
	return l
}

func (l chainLink) reaches(j *fax.Job) bool {
	return l.To == phone.Mask(j.Called()) && l.Site == j.Site
}

// chainOf returns a job's resend history. Every job in the history stores a copy. The
// original job's copy is preferred, because jobs dropped from a full history are no longer
// updated.
func (d *delta) chainOf(j *jobRecord) []chainLink {
	if len(j.Chain) == 0 {
		return []chainLink{linkTo(&j.Job)}
	}
	if first := load[jobRecord](d, inJobs, j.Chain[0].ID); first != nil && len(first.Chain) > 0 {
		return first.Chain
	}
	return j.Chain
}

// extendChain appends a job to a resend history. If the history is full, it drops the
// oldest unsuccessful resend, or else the oldest resend.
func extendChain(chain []chainLink, next chainLink) []chainLink {
	chain = slices.Clone(chain)
	if len(chain) >= maxChain {
		i := 1 + max(0, slices.IndexFunc(chain[1:], func(l chainLink) bool { return !l.Active() }))
		chain = slices.Delete(chain, i, i+1)
	}
	return append(chain, next)
}

// bestResend returns the newest resend that has arrived, or else the newest pending one, or
// else the newest. It returns nil if there are none.
func bestResend(members []chainLink) (best *fax.Resent) {
	for _, l := range members {
		if l.State == fax.Done || !best.Active() || l.Active() && best.State != fax.Done {
			best = &l.Resent
		}
	}
	return best
}

// duplicated returns the pending or successful resend that newJob would duplicate, or nil. That
// is a resend in history to the same number. If source failed and newJob goes to its original
// number, a resend of source to any number also counts.
func duplicated(history []chainLink, source *jobRecord, newJob *fax.Job) *fax.Resent {
	for _, l := range slices.Backward(history[1:]) {
		if l.Active() && l.reaches(newJob) {
			return &l.Resent
		}
	}
	if source.State != fax.Done && source.Resent.Active() && sameGoal(source.marked(), newJob) {
		return source.Resent
	}
	return nil
}

// lastAttempt returns the newest job in a resend history that went to newJob's number, or nil.
// Its confirmed pages include those of earlier jobs.
func (d *delta) lastAttempt(chain []chainLink, newJob *fax.Job) *jobRecord {
	for _, l := range slices.Backward(chain) {
		if j := load[jobRecord](d, inJobs, l.ID); j != nil && sameGoal(j.marked(), newJob) {
			return j
		}
	}
	return nil
}

// updateChain copies a change of j to all jobs in its resend history. storeJob calls it
// before it stores j.
func (d *delta) updateChain(old, j *jobRecord) {
	if len(j.Chain) == 0 || old != nil && len(old.Chain) > 0 && linkTo(&old.Job) == linkTo(&j.Job) {
		return
	}
	chain, members := slices.Clone(j.Chain), make([]*jobRecord, len(j.Chain))
	for i, l := range chain {
		members[i] = j
		if l.ID != j.ID {
			members[i] = load[jobRecord](d, inJobs, l.ID)
		}
		if members[i] != nil {
			chain[i] = linkTo(&members[i].Job)
		}
	}
	if first := members[0]; old != nil && len(old.Chain) > 0 && first != nil && !slices.ContainsFunc(first.Chain, func(l chainLink) bool { return l.ID == j.ID }) {
		return // j was dropped from the chain
	}
	for i, m := range members {
		if m == nil {
			d.updateDeletedResult(chain[i].ID, bestResend(chain[i+1:]), j)
			continue
		}
		resolved, former := m.Resolved(), orZero(m.Resent)
		m.Chain, m.Resent = chain, bestResend(chain[i+1:])
		if m == j {
			continue
		}
		d.store(inJobs, m.ID, m)
		if orZero(m.Resent) != former {
			d.announceJob(m, fax.ChangedResend, j)
		}
		if viewer, p := m.owner().prefix(), m.location(); m.Resolved() && !resolved && !d.has(inSeen, seenKey(viewer, p.ref)) {
			d.setSeen(p, viewer, true) // the sender no longer needs to look at the failure
		}
	}
}
