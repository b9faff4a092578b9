package ledger

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Key prefixes in inAnswers, for the marked copies of a fax. Only commands of Revision5 add keys.
const (
	draftsOf = "p" // id of the original, 0, key in inDrafts -> nothing
	copiesOf = "r" // id of the original, 0, job id -> Reply
)

// maxReplies is the number of submitted copies that Replies returns.
const maxReplies = 20

// Reply is a marked copy of a fax, or another fax that answers it.
type Reply struct {
	By   string     `msgpack:"b"` // the account that has the draft, or submitted the job
	At   fax.Millis `msgpack:"t"`
	Back bool       `msgpack:"k,omitempty"` // the job is addressed to the sender of the original

	// A reply with neither of these was sent, and its job has been deleted.
	Draft *fax.Draft `msgpack:"-"`
	Job   *fax.Job   `msgpack:"-"`
}

func draftsPrefix(original string) string { return draftsOf + original + "\x00" }
func copiesPrefix(original string) string { return copiesOf + original + "\x00" }

// repliesTo returns the ID of the fax that j is a marked copy of, or otherwise answers.
func (j *jobRecord) repliesTo() string {
	if j.Request == nil {
		return j.Original
	}
	return cmp.Or(j.Original, j.Request.InReplyTo)
}

// listCopy adds the new job j to the replies of its original, if its request asks for that.
func (d *delta) listCopy(j *jobRecord) {
	if j.Request == nil || !j.Request.Listed {
		return
	}
	if f := load[receivedRecord](d, inReceived, j.repliesTo()); f != nil {
		called := func(number string) bool {
			digits := strings.TrimLeft(fax.Digits(number), "+0")
			return digits != "" && strings.HasSuffix(j.Called(), digits)
		}
		back := called(f.Caller) || called(f.Remote) || j.Account != "" && j.Account == f.ReplyTo
		d.store(inAnswers, copiesPrefix(f.ID)+j.ID, Reply{By: j.Owner, At: j.Submitted, Back: back})
		if j.Order == nil || j.ID == fax.JobID(j.Order.Order, 0) {
			d.log(refReceived+f.ID, timelineEntry{Action: fax.ActionFaxReply, By: j.Owner, At: j.Submitted, Job: j.ID})
		}
	}
}

// unlistCopy is called for a job that is being deleted. A copy that has arrived stays listed, or
// its original would look unanswered again.
func (d *delta) unlistCopy(j *jobRecord) {
	if key := copiesPrefix(j.repliesTo()) + j.ID; j.State != fax.Done && !j.Resolved() && d.has(inAnswers, key) {
		d.delete(inAnswers, key)
	}
}

// dropReplies deletes the list of the copies of a fax that is being deleted, and the drafts of such
// copies, whose marks and notes may quote it.
func (d *delta) dropReplies(id string) {
	for _, key := range d.suffixes(draftsPrefix(id)) {
		d.dropFaxDraft(key)
	}
	for _, key := range d.keys(inAnswers, copiesPrefix(id)) {
		d.delete(inAnswers, key)
	}
}

// Replies returns the drafts and the latest submitted copies of a received fax, newest first.
func (l *Ledger) Replies(id string) (replies []Reply, err error) {
	err = inspect(l.view, func(d *delta) {
		for _, key := range d.suffixes(draftsPrefix(id)) {
			if r := load[draftRecord](d, inDrafts, key); r != nil && !r.Draft.Handover.Is(fax.HandoverGiven) {
				replies = append(replies, Reply{By: r.Owner.Name, At: r.Draft.Updated, Draft: &r.Draft})
			}
		}
		jobs := d.suffixes(copiesPrefix(id))
		for _, job := range jobs[max(0, len(jobs)-maxReplies):] {
			if r := load[Reply](d, inAnswers, copiesPrefix(id)+job); r != nil {
				if j := load[jobRecord](d, inJobs, job); j != nil {
					r.Job = &j.Job
				}
				replies = append(replies, *r)
			}
		}
	})
	slices.SortStableFunc(replies, func(a, b Reply) int { return cmp.Compare(b.At, a.At) })
	return replies, err
}

// Preparers returns the accounts that prepared a job or order, or the failed job that it repeats, and
// the fax to which that is a reply.
func (l *Ledger) Preparers(id string) (all []fax.Preparer, original string, err error) {
	err = inspect(l.view, func(d *delta) {
		j := cmp.Or(load[jobRecord](d, inJobs, id), load[jobRecord](d, inJobs, fax.JobID(id, 0)))
		for n := 0; j != nil && j.ResendOf != "" && n < maxReplies; n++ {
			j = load[jobRecord](d, inJobs, j.ResendOf)
		}
		if j != nil && j.Request != nil {
			all, original = j.Request.Preparers, j.repliesTo()
		}
	})
	return all, original, err
}
