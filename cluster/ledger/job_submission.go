package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

func checkJob(j fax.Job) error {
	if err := checkID("job", j.ID); err != nil {
		return err
	}
	if err := fax.CheckName("account", j.Owner); err != nil {
		return err
	}
	if err := fax.CheckName("node", j.Home); err != nil {
		return err
	}
	if j.Alone != "" && j.Alone != j.Home {
		return fax.RewordedErrorf(fax.Invalid, "job %s was submitted to node %s and cannot be reserved for node %.64q", j.ID, j.Home, j.Alone)
	}
	if len(j.Asked) > fax.MaxAsked {
		return fax.RewordedErrorf(fax.Invalid, "job %s lists %d nodes to which it was submitted earlier; at most %d are allowed", j.ID, len(j.Asked), fax.MaxAsked)
	}
	if err := checkRecipient(j); err != nil {
		return err
	}
	if len(j.Site) > fax.MaxName || !utf8.ValidString(j.Site) {
		return fax.RewordedErrorf(fax.Invalid, "the site of job %s must be valid UTF-8 of at most %d bytes", j.ID, fax.MaxName)
	}
	if len(j.Title) > fax.MaxTitle || !utf8.ValidString(j.Title) {
		return fax.RewordedErrorf(fax.Invalid, "the title of job %s must be valid UTF-8 of at most %d bytes", j.ID, fax.MaxTitle)
	}
	if j.Submitted < 0 {
		return fax.Errorf(fax.Invalid, "job %s was submitted before 1970; check the clock", j.ID)
	}
	if err := checkPages(j); err != nil {
		return err
	}
	if err := checkOrder(j); err != nil {
		return err
	}
	if len(j.More) >= fax.MaxDocuments {
		return fax.RewordedErrorf(fax.Invalid, "job %s has %d documents; a fax can have at most %d", j.ID, 1+len(j.More), fax.MaxDocuments)
	}
	if j.Layout != nil {
		if err := j.Layout.Check(); err != nil {
			return err
		}
	}
	if j.Effort != nil {
		if err := j.Effort.Check(); err != nil {
			return err
		}
	}
	if len(j.Notes) > fax.MaxJobNotes || slices.ContainsFunc(j.Notes, func(s string) bool { return len(s) > fax.MaxJobNote || !utf8.ValidString(s) }) {
		return fax.RewordedErrorf(fax.Invalid, "job %s can have at most %d notes, each valid UTF-8 of at most %d bytes", j.ID, fax.MaxJobNotes, fax.MaxJobNote)
	}
	for i, doc := range j.Sources() {
		if i == 0 && doc == (fax.Document{}) {
			continue
		}
		if err := checkDocument(doc); err != nil {
			return err
		}
	}
	return nil
}

func checkDocument(doc fax.Document) error {
	if doc.Size < 0 || doc.Pages < 0 || doc.Pages > MaxPages {
		return fax.RewordedErrorf(fax.Invalid, "invalid document size (%d bytes, %d pages); at most %d pages are allowed", doc.Size, doc.Pages, MaxPages)
	}
	return checkDigest("document", doc.Hash)
}

// checkID requires id to be 1 to 64 printable ASCII characters without spaces. kind names the
// object in the error.
func checkID(kind, id string) error {
	if id == "" || len(id) > maxID {
		return fax.RewordedErrorf(fax.Invalid, "the %s id must be 1 to %d characters long; %.80q has %d", kind, maxID, id, len(id))
	}
	for i := range len(id) {
		if id[i] <= ' ' || id[i] > '~' {
			return fax.RewordedErrorf(fax.Invalid, "the %[2]s id %[1]q must be printable ASCII without spaces", id, kind)
		}
	}
	return nil
}

// Request identifies the client request that created a job, so that a retry can be told
// from a different request with the same id. It may be used only if all nodes support
// Revision3.
type Request struct {
	Key     string   `msgpack:"k,omitempty"` // idempotency key; empty if the client chose the id
	Digest  string   `msgpack:"d"`           // hash of the recipients and options; the job has the documents' hashes
	Uploads []string `msgpack:"u,omitempty"` // upload ids, in the order of fax.Job.Sources

	// Hashes are those of the uploads, if the job has marked pages in their place. They need Revision4.
	Hashes []string `msgpack:"h,omitempty"`

	// Listed adds the job to the replies of its original. Signer is the colleague whose signature it
	// has, if any. Both need Revision5.
	Listed bool   `msgpack:"l,omitempty"`
	Signer string `msgpack:"s,omitempty"`

	// InReplyTo is the received fax under which the job is listed as a reply, and Preparers may open
	// the job. Both need Revision6.
	InReplyTo string         `msgpack:"irt,omitempty"`
	Preparers []fax.Preparer `msgpack:"pr,omitempty"`

	// DSN is set if the job came by a mail that asked for a notification. It needs Revision5.
	DSN *fax.DSN `msgpack:"dsn,omitempty"`

	// Agent is the creation index of the account that submitted the job for its owner. It needs Revision6.
	Agent uint64 `msgpack:"ag,omitempty"`

	// Cover is nil if the cover page is unknown or cannot be drawn again. It needs Revision8.
	Cover *JobCover `msgpack:"cv,omitempty"`

	// Fallback is set for a job that an island accepts without dialling it.
	Fallback *Fallback `msgpack:"f,omitempty"`
}

// Fallback holds replacement ids for an island's job, in case the rest of the cluster has
// used the job's id by the time it is imported.
type Fallback struct {
	Derived string `msgpack:"d"` // if the id belongs to another account or key
	Unique  string `msgpack:"u"` // if the key was used for a different request
}

// resolveCollision prevents the loss of a job that was accepted without quorum and whose id is
// already taken: it returns c with a new id from Request.Fallback. If the job's idempotency key
// was also used for a different request, the job is put on hold, and reason is the explanation
// for the sender.
func (c Submit) resolveCollision(d *delta, submitter owner) (_ Submit, reason string) {
	if d.island == "" || c.Request == nil || c.Request.Fallback == nil {
		return c, ""
	}
	err := c.checkRequest(d, submitter)
	if fax.KindOf(err) == fax.Exists {
		c.Job.ID = c.Request.Fallback.Derived
		err = c.checkRequest(d, submitter)
	}
	if err != nil {
		reason = fmt.Sprintf("Its idempotency key was also used for fax %s while node %s had no quorum. Resume this fax to send it, or cancel it.", c.Job.ID, d.island)
		c.Job.ID = c.Request.Fallback.Unique
		if !c.Job.Unmade() {
			c.Job.State = fax.Held
		}
	}
	return c, reason
}

// ErrDifferentRequest returns the error for a request that reuses the id or idempotency key
// of a different request. id is the fax that the earlier request created.
func ErrDifferentRequest(id string) error {
	return fax.Errorf(fax.Conflict, "this idempotency key or id was already used for a different request (fax %s), so nothing was sent; submit the new fax under a new key", id)
}

func errIDTaken(id string) error {
	return fax.Errorf(fax.Exists, "the id %q belongs to a fax of another account or key; submit under another id", id)
}

// key returns the idempotency key, or nil if the request was not recorded.
func (r *Request) key() *string {
	if r == nil {
		return nil
	}
	return &r.Key
}

func otherKey(recorded *string, key string) bool { return recorded != nil && *recorded != key }

// checkRequest rejects a submission that reuses the id of a different request, whether a
// single job or a multi-recipient order.
func (c Submit) checkRequest(d *delta, submitter owner) error {
	if c.Request == nil {
		return nil
	}
	id := c.Job.ID
	if c.Job.Order != nil {
		id = c.Job.Order.Order
	}
	for _, job := range []string{id, fax.JobID(id, 0)} {
		old := load[jobRecord](d, inJobs, job)
		switch {
		case old == nil:
			if was := load[deletedRecord](d, inDeleted, refJob+job); was != nil {
				return was.refuse(id, submitter, c.Request.Key)
			}
		case !old.belongedTo(submitter) || otherKey(old.Request.key(), c.Request.Key):
			return errIDTaken(id)
		case (old.Order == nil) != (c.Job.Order == nil),
			old.Request != nil && old.Request.Digest != c.Request.Digest,
			!slices.EqualFunc(old.Sources(), c.Job.Sources(), func(a, b fax.Document) bool { return a.Hash == b.Hash }):
			return ErrDifferentRequest(id)
		}
	}
	return nil
}

// refuse returns the error for a submission under the id of a deleted job.
func (was *deletedRecord) refuse(id string, submitter owner, key string) error {
	if !was.Owner.is(submitter) || was.hadOtherKey(key) {
		return errIDTaken(id)
	}
	return fax.RewordedErrorf(fax.Conflict, "job %s has ended (%s) and was deleted; to send it again, submit it under another id", id, was.State)
}

// Submission describes the faxes that an earlier send request created.
type Submission struct {
	ID      string
	Jobs    []fax.Job // one job, or the jobs of an order; none if the id is free
	Request *Request  // nil if the request was not recorded
}

// Submission looks up an account's earlier request by id and idempotency key. The error is
// Exists if the id belongs to another account or key, and Conflict if the fax was deleted.
func (l *Ledger) Submission(account, id, key string) (s Submission, err error) {
	s.ID = id
	err = l.view(func(st state) error {
		o, err := ownerIn(st, account)
		if err != nil {
			return err
		}
		var found []jobRecord
		if st.has(inJobs, id) {
			var j jobRecord
			j, err = readIn[jobRecord](st, inJobs, id)
			found = append(found, j)
		} else {
			err = each(st, inJobs, fax.JobIDs(id), func(j jobRecord) bool {
				if j.Order != nil && j.Order.Order == id {
					found = append(found, j)
				}
				return true
			})
		}
		if err != nil {
			return err
		}
		for _, j := range found {
			asAgent := key != "" && j.hasAgent(o.Born)
			if !j.owner().is(o) && !asAgent || otherKey(j.Request.key(), key) {
				return errIDTaken(id)
			}
			s.Jobs, s.Request = append(s.Jobs, j.Job), j.Request
		}
		for _, job := range []string{id, fax.JobID(id, 0)} {
			if len(found) == 0 && st.has(inDeleted, refJob+job) {
				was, err := readIn[deletedRecord](st, inDeleted, refJob+job)
				if err != nil {
					return err
				}
				return was.refuse(id, o, key)
			}
		}
		return nil
	})
	return s, err
}

// A job that could not be rendered is submitted as failed, with its documents, the reason,
// and the layout and cover page needed for a retry. Submitting the same job with pages is
// that retry, and queues it.

// checkPages returns an error unless j has rendered pages, or else a source document and
// the reason why rendering failed.
func checkPages(j fax.Job) error {
	if !j.Unmade() {
		return checkDocument(j.Fax)
	}
	if j.Source.Hash == "" || j.Reason == "" {
		return fax.RewordedErrorf(fax.Invalid, "job %s has no pages, so it needs both a source document and the reason why conversion failed", j.ID)
	}
	if j.Cover != nil {
		return j.Cover.Check()
	}
	return nil
}

// recordUnrendered records and reports that a new job's document could not be converted to
// pages.
func (c Submit) recordUnrendered(d *delta, j *jobRecord) {
	d.record(fax.Activity{At: j.Submitted, Who: j.Home, Node: j.Home, What: "failed", Object: j.ID,
		Detail: clip(fmt.Sprintf("%s, no pages were made: %s", j.Number, j.Reason), maxDetail)})
	d.notifyOwner(j, fax.EventFailed, j.Home, j.Reason)
}

// attachPages adds rendered pages to a job that had none, and queues it.
func (c Submit) attachPages(d *delta, old *jobRecord) *jobRecord {
	j := *old
	j.Fax, j.Notes, j.Copies, j.Home = c.Job.Fax, c.Job.Notes, c.Job.Copies, c.Job.Home
	j.State, j.Reason, j.Cover, j.Updated = fax.Queued, "", nil, max(c.Job.Updated, old.Updated)
	if c.Job.Alone == d.island {
		j.Alone = d.island
	}
	j.holdForArea(c.NoArea)
	d.storeJob(old, &j)
	d.refDocuments(documentsOf(old.Job), -1)
	d.refDocuments(documentsOf(j.Job), 1)
	d.record(fax.Activity{At: j.Updated, Who: who(c.By, j.Owner), Node: j.Home, What: "resume", Object: j.ID,
		Detail: fmt.Sprintf("to %s, %d pages are made now", j.Number, j.Fax.Pages)})
	d.notifyOwner(&j, fax.EventQueued, j.Home, "")
	return &j
}

// checkRerender returns an error if c resubmits a job whose conversion failed. A node without
// quorum must not accept that, because other nodes may also retry the job.
func (c Submit) checkRerender(d *delta) error {
	if old := load[jobRecord](d, inJobs, c.Job.ID); old != nil && old.Unmade() && !c.Job.Unmade() {
		return fax.Errorf(fax.Unavailable,
			"%s; node %s is cut off from the majority of the nodes, which may be sending job %.80s; retry after the node reconnects, or submit the document again",
			needsQuorum(c), d.island, c.Job.ID)
	}
	return nil
}

// A command gives a job's number in marked form, with secret digits such as a PIN in
// braces (see phone.Mask). The ledger stores the masked form in fax.Job.To and the marked
// form beside the job. Nothing that is derived from a fax.Job can therefore reveal them.

// setTo stores a job's canonical number, in which braces enclose secret digits such as a PIN.
// j.To gets the masked number and j.Secret the full one.
func (j *jobRecord) setTo(number string) {
	j.To, j.Secret = phone.Mask(number), ""
	if phone.HasSecret(number) {
		j.Secret = number
	}
}

// holdForArea holds a queued job whose number, as typed, is among numbers. The job has no canonical
// number until its sender chooses one.
func (j *jobRecord) holdForArea(numbers []string) {
	if j.State == fax.Queued && slices.Contains(numbers, j.Number) {
		j.State, j.ReasonCode = fax.Held, fax.HeldForArea.With()
		j.Reason = j.ReasonCode.String()
		j.setTo("")
	}
}

// marked returns a copy of the job whose To field has its secret digits, such as a PIN,
// unmasked and enclosed in braces.
func (j *jobRecord) marked() *fax.Job {
	job := j.Job
	job.To = cmp.Or(j.Secret, j.To)
	return &job
}

func checkRecipient(j fax.Job) error {
	if j.To == fax.ToAccount && j.Account != "" {
		return fax.CheckName("account", j.Account)
	}
	return cmp.Or(fax.CheckNumber(j.Number), checkTo(j))
}

// checkTo returns an error if a job's canonical number cannot be dialled. Secret digits,
// such as a PIN, may be masked or enclosed in braces.
func checkTo(j fax.Job) error {
	if j.To == "" || len(j.To) <= phone.MaxTyped && phone.CheckMarks(j.To) == nil && dialable(phone.Mask(j.To)) {
		return nil
	}
	return fax.Errorf(fax.Invalid, "job %s goes to %.80q, which cannot be dialled", j.ID, phone.Mask(j.To))
}

// maxOldAfter is how many digits the second release can dial after a call is answered.
const maxOldAfter = 24

// NeedsRevision3 reports whether only the third release or later can dial a canonical number:
// one with secret digits (a PIN in braces), or a long sequence after its first pause (comma).
func NeedsRevision3(number string) bool {
	_, after, _ := strings.Cut(number, ",")
	return phone.HasSecret(number) || len(after) >= maxOldAfter
}

// MarkedNumber returns a job's canonical number including any secret digits, such as a PIN,
// which are enclosed in braces. It is only for dialling and resending; use phone.Mask
// before showing it.
func (l *Ledger) MarkedNumber(id string) (string, error) {
	j, err := read[jobRecord](l, inJobs, id, "job", id)
	return j.marked().Called(), err
}

// neededForNumbers returns Revision3 if an older node would mishandle a telephone number in
// c, and 0 otherwise.
func neededForNumbers(c Command) int {
	needed := false
	switch c := c.(type) {
	case Submit:
		needed = NeedsRevision3(c.Job.To)
	case ChangeJob:
		needed = c.Number != nil && NeedsRevision3(c.Number.To)
	case SubmitOrder:
		needed = slices.ContainsFunc(c.To, func(l Leg) bool { return NeedsRevision3(l.To) })
	case PutOffice:
		needed = slices.ContainsFunc(c.Office.Lines, func(a Answerer) bool { return a.Silent })
	}
	if needed {
		return Revision3
	}
	return 0
}

// IsAgent reports whether a has submitted the job for its owner, and may still do so.
func (l *Ledger) IsAgent(a fax.Account, jobID string) bool {
	if !a.Rights.Has(fax.MaySendForOthers) {
		return false
	}
	j, err := read[jobRecord](l, inJobs, jobID, "job", jobID)
	return err == nil && j.hasAgent(a.Born)
}

// hasAgent reports whether the account with that creation index has submitted j for its owner.
func (j *jobRecord) hasAgent(born uint64) bool {
	return j.Request != nil && j.Request.Agent != 0 && j.Request.Agent == born
}
