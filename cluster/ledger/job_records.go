package ledger

import (
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Limits on job commands.
const (
	maxID    = 64
	MaxPages = 10_000
	maxLost  = 64                              // attempts with unknown outcome per job
	MaxLease = fax.Millis(24 * 60 * 60 * 1000) // measured from the command's At
)

// jobRecord is the stored form of a job.
type jobRecord struct {
	fax.Job `msgpack:",inline"`
	Born    uint64        `msgpack:"ob"`           // creation index of Owner
	DepBorn []uint64      `msgpack:"db,omitempty"` // creation index of each of Departments
	Lost    []lostAttempt `msgpack:"lo,omitempty"`
	Secret  string        `msgpack:"sct,omitempty"` // To with its secret digits, if it has any; see setTo

	Islands []string `msgpack:"isl,omitempty"` // nodes that may have been sending the job when it was cancelled

	CodesOnly bool `msgpack:"cdo,omitempty"` // Reading was made without OCR

	Done bool `msgpack:"tdn,omitempty"` // see trayState

	HoldNext departure `msgpack:"hnd,omitempty"` // what became of the owner during the call or partition; see holdJobsOf
	Formers  []owner   `msgpack:"fmo,omitempty"` // earlier owners; see Offboard

	Forwarded bool `msgpack:"fwd,omitempty"` // a user has sent on the pages of a received fax

	Sharing jobSharing `msgpack:"shr,omitempty"`
	InTask  bool       `msgpack:"itk,omitempty"` // submitted with Submit.Saw

	Doubt string `msgpack:"dbt,omitempty"` // why the job must not be dialled unasked; see HoldInDoubt

	Chain   []chainLink `msgpack:"ch,omitempty"` // empty unless it is a resend or has one
	Request *Request    `msgpack:"rq,omitempty"`

	Since fax.Millis `msgpack:"rsn,omitempty"` // retention counts from this time if it is after Updated

	// Trail lists the numbers to which routing rules have forwarded these pages, ending with this
	// job's. It is empty for a job that a user submitted.
	Trail []string `msgpack:"trl,omitempty"`
}

// lostAttempt is an attempt whose outcome is not yet known.
type lostAttempt struct {
	Attempt int    `msgpack:"n"`
	Node    string `msgpack:"d"`
}

func (j *jobRecord) owner() owner { return owner{j.Owner, j.Born} }

// owners returns the accounts and departments that list the job among their faxes.
func (j *jobRecord) owners() []owner {
	owners := []owner{{}, j.owner()}
	for i, born := range j.DepBorn {
		owners = append(owners, departmentOwner(j.Departments[i], born))
	}
	return owners
}

func (c Submit) apply(d *delta) (*fax.Job, error) {
	if err := checkJob(c.Job); err != nil {
		return nil, err
	}
	d.dropAbandonedStages(c.Job.Submitted)
	submitter := d.owner(c.Job.Owner)
	if c.Born != 0 && submitter.Born != c.Born { // for example, a visitor who left while the node was partitioned
		submitter = owner{c.Job.Owner, c.Born}
	}
	c, collision := c.resolveCollision(d, submitter)
	// An island may have sent the fax already, and its later commands need the job.
	if d.island == "" {
		if err := c.checkRequest(d, submitter); err != nil {
			return nil, err
		}
	}
	if old := load[jobRecord](d, inJobs, c.Job.ID); old != nil {
		if !old.belongedTo(submitter) {
			return nil, fax.RewordedErrorf(fax.Exists, "the id %q belongs to another account's job; submit under another id", c.Job.ID)
		}
		if d.island != "" { // the island may have sent the fax with its own code
			d.registerJobCode(old.ID, c.Job.AnswerCode)
		}
		if old.Unmade() && !c.Job.Unmade() {
			return &c.attachPages(d, old).Job, nil
		}
		return &d.adopt(old, c).Job, nil
	}
	if err := d.resubmitted(c.Job.ID, submitter); err != nil {
		return nil, err
	}
	if err := c.Saw.check(d, who(c.By, c.Job.Owner)); err != nil {
		return nil, err
	}
	j := jobRecord{Job: c.Job, Born: submitter.Born, Request: c.Request, InTask: c.Saw != nil}
	if err := d.checkNotClaimed(&j); err != nil {
		return nil, err
	}
	if d.usesRevision8() {
		j.Sharing = sharedIfTask
	}
	j.setTo(c.Job.To)
	c.setDepartments(d, &j)
	if j.Alone != d.island {
		j.Alone = "" // only an island can reserve a job, and only for itself
	}
	reason := collision
	if j.Unmade() {
		reason = clip(j.Reason, fax.MaxReason)
	} else {
		j.Cover = nil
		if j.State != fax.Held {
			j.State = fax.Queued
		}
	}
	j.Asked = d.askedOf(c.Job.Asked)
	j.Confirmed, j.Tries, j.Last, j.Calls, j.Reason, j.Waits, j.Updated = 0, 0, nil, nil, reason, "", j.Submitted
	j.Unseen, j.Tally, j.ReceivedAs = false, nil, ""
	j.Rejected, j.Reading, j.ReasonCode = nil, nil, nil
	j.ResendOf, j.Resent, j.FirstSubmitted = "", nil, 0
	j.holdForArea(c.NoArea)
	if d.merging() {
		j.HoldNext = d.basis.departure
		j.holdIfOwnerRemoved()
	}
	d.storeJob(nil, &j)
	d.refDocuments(documentsOf(j.Job), 1)
	d.record(fax.Activity{
		At:     j.Submitted,
		Who:    who(c.By, j.Owner),
		Node:   j.Home,
		What:   "submit",
		Object: j.ID,
		Detail: fmt.Sprintf("to %s, %d pages", j.Number, j.Fax.Pages),
		Values: &fax.ActivityValues{Number: j.Number},
	}, submitter)
	d.recordMarks(&j, c.By)
	d.listCopy(&j)
	if j.Unmade() {
		c.recordUnrendered(d, &j)
		return &j.Job, nil
	}
	if j.Reason != "" {
		d.notifyOwner(&j, fax.EventHeld, j.Home, j.Reason)
		return &j.Job, nil
	}
	text := ""
	if len(j.Asked) > 0 {
		text = askedText(j.Asked)
	}
	d.notifyOwner(&j, fax.EventQueued, j.Home, text)
	return &j.Job, nil
}

func (c Assign) apply(d *delta) (*fax.Job, error) {
	old, err := d.job(c.Job)
	if err != nil {
		return nil, err
	}
	if old.State != fax.Queued && !(old.State == fax.Held && d.adopted(old)) || c.Attempt != old.Tries+1 {
		return &old.Job, fax.Errorf(fax.Conflict, "job %s is %s after %d attempts; attempt %d cannot be assigned", c.Job, old.State, old.Tries, c.Attempt)
	}
	if old.Alone != "" && (old.Alone != c.Node || d.island != c.Node) {
		return &old.Job, fax.RewordedErrorf(fax.Conflict, "node %s accepted job %s while cut off from the cluster and has not yet reported the job's full history to the cluster", old.Alone, c.Job)
	}
	if err := d.checkDialable(old); err != nil {
		return &old.Job, err
	}
	if err := fax.CheckName("node", c.Node); err != nil {
		return &old.Job, err
	}
	if err := fax.CheckName("line", c.Line); err != nil {
		return &old.Job, err
	}
	if c.To != "" && !dialable(c.To) {
		return &old.Job, fax.RewordedErrorf(fax.Invalid, "the dial plan rewrites the number to %.80q, which cannot be dialled", c.To)
	}
	if c.Until <= c.At || c.Until > c.At+MaxLease {
		return &old.Job, fax.Errorf(fax.Invalid, "the lease of job %s would last %d ms; 1 to %d are allowed", c.Job, c.Until-c.At, MaxLease)
	}
	j := *old
	j.State, j.Tries, j.Reason, j.Updated, j.Stranger = fax.Assigned, c.Attempt, "", c.At, nil
	j.Last = &fax.Attempt{Number: c.Attempt, Node: c.Node, Line: c.Line, Begun: c.At, Until: c.Until, Note: clip(c.Note, fax.MaxReason), To: c.To}
	d.storeJob(old, &j)
	return &j.Job, nil
}

func (c Progress) apply(d *delta) (*fax.Job, error) {
	old, err := d.job(c.Job)
	if err != nil {
		return nil, err
	}
	if err := checkAttempt(old, c.Attempt, c.Node); err != nil {
		return &old.Job, err
	}
	switch {
	case !old.State.Running():
		return &old.Job, fax.Errorf(fax.Conflict, "attempt %d of job %s has ended", c.Attempt, c.Job)
	case c.Begin && old.State != fax.Assigned:
		return &old.Job, fax.Errorf(fax.Conflict, "attempt %d of job %s is %s already", c.Attempt, c.Job, old.State)
	case c.State != fax.Dialing && c.State != fax.Sending:
		return &old.Job, fax.RewordedErrorf(fax.Invalid, "the state of a running attempt must be dialing or sending, not %.20q", c.State)
	case c.Until > c.At+MaxLease:
		return &old.Job, fax.Errorf(fax.Invalid, "the lease of job %s would last %d ms; at most %d are allowed", c.Job, c.Until-c.At, MaxLease)
	}
	if err := checkPagesSent(old, c.Confirmed, c.Rejected); err != nil {
		return &old.Job, err
	}
	j, last := *old, *old.Last
	j.Last = &last
	if old.State != fax.Sending { // a late renewal must not revert Sending to Dialing
		j.State = c.State
	}
	j.advance(c.Confirmed, c.Rejected)
	j.Updated = c.At
	last.Until = max(last.Until, c.Until)
	if c.Details != "" {
		last.Details = clip(c.Details, fax.MaxTitle)
	}
	d.storeJob(old, &j)
	if old.State == fax.Assigned {
		d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: "dial", Object: j.ID,
			Detail: fmt.Sprintf("%s on line %s, attempt %d", j.Number, last.Line, c.Attempt)})
		d.notifyOwner(&j, fax.EventDialing, c.Node, "")
	}
	if j.Confirmed > old.Confirmed {
		d.notifyOwner(&j, fax.EventPage, c.Node, "")
	}
	return &j.Job, nil
}

// endings maps the states in which Finish may leave a job to the activity and event kinds.
var endings = map[fax.State]struct {
	what string
	tell fax.EventKind
}{
	fax.Done:      {"sent", fax.EventSent},
	fax.Undone:    {"failed", fax.EventFailed},
	fax.Cancelled: {"cancelled", fax.EventCancelled},
	fax.Queued:    {"retry", fax.EventRetry},
	fax.Held:      {"stranger", fax.EventHeld},
}

func (c Finish) apply(d *delta) (*fax.Job, error) {
	old, err := d.job(c.Job)
	if err != nil {
		return nil, c.recordAfterDeletion(d, err)
	}
	if c.Calls != nil {
		if err := c.Calls.Check(c.Attempt); err != nil {
			return &old.Job, err
		}
	}
	if i := slices.Index(old.Lost, lostAttempt{c.Attempt, c.Node}); i >= 0 && !c.Lost {
		return d.resolveLost(old, i, c)
	}
	if c.Attempt >= 1 && c.Attempt < old.Tries {
		return &old.Job, nil // superseded by a later attempt
	}
	if err := checkAttempt(old, c.Attempt, c.Node); err != nil {
		return &old.Job, err
	}
	if !old.State.Running() {
		return &old.Job, nil
	}
	state := c.State
	if (state == fax.Queued || c.strangerIf(state) != nil) && old.Reason != "" {
		state = fax.Cancelled // cancelled during the attempt, so do not retry
	}
	ending, ok := endings[state]
	if !ok || state == fax.Held && c.Stranger == nil {
		return &old.Job, fax.RewordedErrorf(fax.Invalid, "an attempt must end as sent, failed, cancelled or queued, not %.20q", c.State)
	}
	if err := checkPagesSent(old, c.Confirmed, c.Rejected); err != nil {
		return &old.Job, err
	}
	j, last := *old, *old.Last
	j.Last, j.Calls = &last, c.Calls
	j.State, j.Updated = state, c.At
	j.advance(c.Confirmed, c.Rejected)
	if j.Fax.Pages > 0 && j.Confirmed >= j.Fax.Pages && state != fax.Done { // an earlier attempt turned out to have sent the fax
		state, c.Status, c.Reason = fax.Done, 0, ""
		j.State, ending = state, endings[state]
	}
	if state == fax.Done && j.Confirmed < j.Fax.Pages {
		return &old.Job, fax.RewordedErrorf(fax.Invalid, "job %s cannot be marked as sent: only %d of %d pages are confirmed", c.Job, j.Confirmed, j.Fax.Pages)
	}
	last.Ended, last.Status = c.At, c.Status
	last.Reason, last.Remote = clip(c.Reason, fax.MaxReason), clip(c.Remote, fax.MaxName)
	if c.Details != "" {
		last.Details = clip(c.Details, fax.MaxTitle)
	}
	if c.Lost && len(j.Lost) < maxLost {
		j.Lost = append(slices.Clone(j.Lost), lostAttempt{c.Attempt, c.Node})
	}
	j.Reason = last.Reason
	if state == fax.Cancelled && old.Reason != "" {
		j.Reason = old.Reason
	}
	if state == fax.Queued {
		j.NotBefore = c.NotBefore
	}
	j.Stranger = c.strangerIf(state)
	d.storeJob(old, &j)
	d.recordCall(&j, stamp{"", c.Node, c.At}, ending.what,
		fmt.Sprintf("%s, attempt %d, status %d, %d pages confirmed: %s", j.Number, c.Attempt, c.Status, j.Confirmed, j.Reason))
	if j.Confirmed > old.Confirmed { // the last page was reported together with the end
		d.notifyOwner(&j, fax.EventPage, c.Node, "")
	}
	d.notifyOwner(&j, ending.tell, c.Node, j.Reason)
	return &j.Job, nil
}

func (c Direct) apply(d *delta) (*fax.Job, error) {
	old, err := d.job(c.Job)
	if err != nil {
		return nil, err
	}
	if c.Anyway {
		return c.anyway(d, old)
	}
	j := *old
	j.Updated = c.At
	var tell fax.EventKind
	switch {
	case c.State != fax.Held && c.State != fax.Queued && c.State != fax.Cancelled:
		return &old.Job, fax.RewordedErrorf(fax.Invalid, "invalid job state %.20q: a job can only be held, resumed or cancelled", c.State)
	case old.State == fax.Queued && c.State == fax.Queued && len(old.Asked) > 0:
		return &old.Job, fax.RewordedErrorf(fax.Conflict,
			"job %[1]s was first submitted to %[4]s, which became unreachable and may have sent it; wait, or risk sending it twice with: faxmesh resume --anyway %[3]s",
			c.Job, askedText(old.Asked), c.Job, strings.Join(old.Asked, ", "))
	case c.State == fax.Queued && old.NeedsArea():
		return &old.Job, fax.Errorf(fax.Conflict, "the number of fax %[1]s lacks its area code; give it with: faxmesh change %[1]s --to NUMBER", c.Job)
	case old.State == c.State, c.State == fax.Cancelled && old.State.Running() && old.Reason != "":
		return &old.Job, nil
	case old.State.Ended():
		return &old.Job, fax.Errorf(fax.Conflict, "job %s is %s already", c.Job, old.State)
	case c.State == fax.Cancelled:
		reason := fax.CancelledBy.With(clip(who(c.By, c.Node), fax.MaxName))
		j.Reason = reason.String()
		if c.Coded {
			j.ReasonCode = reason
		}
		if !old.State.Running() {
			j.State, tell = fax.Cancelled, fax.EventCancelled
			c.keepSenders(&j)
		}
	case old.State.Running():
		return &old.Job, fax.Errorf(fax.Conflict, "job %s is %s; it can only be cancelled now", c.Job, old.State)
	default:
		j.State = c.State
		if c.State == fax.Queued {
			d.acceptStation(&j, c)
			tell = fax.EventQueued
		}
	}
	d.storeJob(old, &j)
	what := map[fax.State]string{fax.Held: "hold", fax.Queued: "resume", fax.Cancelled: "cancel"}[c.State]
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: what, Object: j.ID})
	if tell != "" {
		d.notifyOwner(&j, tell, c.Node, j.Reason)
	}
	return &j.Job, nil
}

func (d *delta) job(id string) (*jobRecord, error) {
	j := load[jobRecord](d, inJobs, id)
	if j == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no job %.80q", id)
	}
	return j, nil
}

// storeJob writes a job and updates all indexes. old is its previous version, or nil.
func (d *delta) storeJob(old, j *jobRecord) {
	j.holdIfInDoubt(old)
	j.holdIfOwnerRemoved()
	if j.ReasonCode.String() != j.Reason { // the reason was replaced, or has gained a warning
		j.ReasonCode = nil
	}
	if old == nil || old.State != j.State {
		j.Tray, j.Done = fax.TrayOpen, false
	}
	if to := j.location(); old == nil {
		d.moved(nil, to)
	} else if from := old.location(); from.drawer != to.drawer || old.Tray != j.Tray {
		d.moved(&from, to)
	}
	if old != nil && (old.State != j.State || old.Tray != j.Tray) {
		for _, o := range old.lists() {
			d.delete(inQueue, queueKey(o, old.State, old.Submitted, old.ID))
		}
	}
	for _, o := range j.lists() {
		d.mark(inQueue, queueKey(o, j.State, j.Submitted, j.ID))
	}
	if j.State.Ended() {
		j.Alone, j.Asked = "", nil
		if old == nil || !old.State.Ended() {
			j.Since = d.ageFloor(j.Updated)
		}
	}
	if j.State == fax.Done && (old == nil || old.State != fax.Done) {
		d.queueReading(Unread{Fax: j.ID, Lane: LaneNew, Since: j.Updated}, j.Fax)
	}
	d.indexAsked(old, j)
	d.indexDue(old, j)
	switch {
	case j.Alone != "":
		d.mark(inAlone, aloneKey(j.Alone, j.ID))
	case old != nil && old.Alone != "":
		d.delete(inAlone, aloneKey(old.Alone, j.ID))
	}
	d.updateChain(old, j)
	d.share(old, j)
	d.store(inJobs, j.ID, j)
	d.countOrder(old, j)
	d.indexAnswerCode(old, j)
	d.followReply(old, j)
	d.announceHold(old, j)
}

// notifyOwner sends a job's owner an event. For a job in a multi-recipient order it sends only
// EventHeld and one final summary, unless Order.Each is set.
func (d *delta) notifyOwner(j *jobRecord, kind fax.EventKind, node, text string) {
	e := fax.Event{Kind: kind, Account: j.Owner, Fax: j.ID, Node: node, At: j.Updated, Number: j.Number,
		Page: j.Confirmed, Pages: j.Fax.Pages, Text: text}
	if kind == fax.EventPage && (len(j.Rejected) > 0 || j.FirstSubmitted != 0) { // with skipped pages, e.Page is not a page number
		e.Text = fmt.Sprintf("%d of %d pages confirmed", j.Confirmed, j.Fax.Pages)
		if pages := j.RejectedText(); pages != "" {
			e.Text += ", " + pages + " rejected"
		}
	}
	d.notifyWebhooks(e, j.DepBorn)
	d.notifyCallback(j.Callback, e)
	if j.Order != nil && !j.Order.Each && kind != fax.EventHeld {
		return
	}
	d.notify(j.owner(), e)
	if over := d.orderEnd; over != nil && over.ID == j.ID && kind != fax.EventPage {
		d.orderEnd = nil
		d.notifyOrderEnd(over)
	}
}

// checkAttempt returns an error unless attempt is the job's latest and is assigned to node.
func checkAttempt(j *jobRecord, attempt int, node string) error {
	if j.Last == nil || attempt != j.Tries || node != j.Last.Node {
		return fax.RewordedErrorf(fax.Conflict, "attempt %d of job %s is not the latest attempt, or is not assigned to node %.64q", attempt, j.ID, node)
	}
	return nil
}

func checkConfirmed(j *jobRecord, confirmed int) error {
	if confirmed < 0 || confirmed > MaxPages || j.Fax.Pages > 0 && confirmed > j.Fax.Pages {
		return fax.Errorf(fax.Invalid, "job %s has %d pages; %d cannot be confirmed", j.ID, j.Fax.Pages, confirmed)
	}
	return nil
}
