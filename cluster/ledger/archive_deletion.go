package ledger

import (
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// DeleteFax deletes a received fax or an ended job, with its comments, from all drawers. A
// summary remains in the activity record. Its documents are deleted from disk once no other
// record references them. The fax's recipients or owner are notified, unless they deleted
// it. It fails with NotFound, or with Conflict if the job has not ended or the fax is under
// a retention hold.
type DeleteFax struct {
	ID       string     `msgpack:"id"`
	Received bool       `msgpack:"r,omitempty"` // ID is a received fax rather than a job
	Account  string     `msgpack:"a,omitempty"` // who deletes; By may name one of its API tokens
	By       string     `msgpack:"b"`
	Node     string     `msgpack:"d"`
	At       fax.Millis `msgpack:"t"`
}

// EraseFax is like DeleteFax, but notifies a commenter only if the Still field lists that
// account.
type EraseFax struct {
	DeleteFax `msgpack:",inline"`
	Still     []string `msgpack:"s,omitempty"` // accounts that may still see the fax
	// Trashed makes the command fail with Conflict unless the fax is in the trash of all cabinets.
	Trashed bool `msgpack:"tr,omitempty"`
}

func (c EraseFax) apply(d *delta) (*fax.Job, error) {
	if c.Trashed && c.outsideTrash(d) {
		return nil, fax.Errorf(fax.Conflict, "fax %s is not in the trash", c.ID)
	}
	return nil, c.erase(d, func(o owner) bool { return fax.Names(c.Still, o.Name) })
}

func (c EraseFax) outsideTrash(d *delta) bool {
	if !c.Received {
		j := load[jobRecord](d, inJobs, c.ID)
		return j != nil && j.Tray != fax.TrayTrash
	}
	f := load[receivedRecord](d, inReceived, c.ID)
	return f != nil && slices.ContainsFunc(f.owners(), func(o owner) bool { return !f.stateIn(o).Trash })
}

// deletedRecord is the tombstone of a deleted fax. It keeps a retry by a node or client
// from recreating the fax, until ExpireTombstones deletes it.
type deletedRecord struct {
	Owner owner         `msgpack:"o"` // jobs only
	State fax.State     `msgpack:"s"` // jobs only
	At    fax.Millis    `msgpack:"t"`
	Lost  []lostAttempt `msgpack:"lo,omitempty"` // the job's attempts with unknown outcome
	Key   *string       `msgpack:"k,omitempty"`  // Request.Key of a job; nil if it had no Request

	KeyHash []byte `msgpack:"kh,omitempty"` // replaces Key; see EraseTraces

	Result *deletedResult `msgpack:"rs,omitempty"`

	Imported bool `msgpack:"im,omitempty"` // the tombstone never expires, because an import can be repeated at any time
}

func (c DeleteFax) apply(d *delta) (*fax.Job, error) {
	return nil, c.erase(d, func(owner) bool { return true })
}

// erase deletes the fax and its comments. Of the commenters, it notifies only those that pass
// hasAccess.
func (c DeleteFax) erase(d *delta, hasAccess func(owner) bool) error {
	at, told, err := c.remove(d)
	if err != nil {
		return err
	}
	for _, key := range d.keys(inComments, at.ref+"\x00") {
		if r := load[commentRecord](d, inComments, key); r != nil && hasAccess(r.Account) && !slices.ContainsFunc(told.to, r.Account.is) {
			told.to = append(told.to, r.Account)
		}
		d.delete(inComments, key)
	}
	d.uncount(at)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "delete", Object: c.ID, Detail: clip(told.was, maxDetail)})
	told.Kind, told.Fax, told.Node, told.At, told.By = fax.EventDeleted, c.ID, c.Node, c.At, clip(who(c.By, c.Node), fax.MaxName)
	d.notifyWebhooks(told.Event, nil)
	for _, o := range told.to {
		if fax.Fold(o.Name) != fax.Fold(c.Account) {
			d.notify(o, told.Event)
		}
	}
	return nil
}

type deletionNotice struct {
	fax.Event
	to  []owner
	was string // summary for the activity record
}

// remove deletes the fax's record and index entries. It returns the fax's former location and
// the notification to send.
func (c DeleteFax) remove(d *delta) (loc location, notice deletionNotice, err error) {
	if c.Received {
		f := load[receivedRecord](d, inReceived, c.ID)
		if f == nil {
			return loc, notice, fax.Errorf(fax.NotFound, "there is no received fax %.80q", c.ID)
		}
		if d.has(inHolds, f.ID) {
			return loc, notice, errOnHold(f.ID)
		}
		if pending := f.pendingFilings(); len(pending) > 0 {
			return loc, notice, errBeingFiled(pending[0].Destination)
		}
		loc, notice.to = f.location(), d.concerned(c.ID, nil)
		for _, o := range loc.in {
			d.delete(inDrawers, drawerKey(o, f.At, f.ID))
		}
		d.delete(inReceived, f.ID)
		d.unindexSegments(f.ID)
		d.dropPrints(f.ID)
		d.dropAnswerCodes(loc.ref)
		d.dropReplies(f.ID)
		d.dropDeliveries(f.ID)
		d.store(inDeleted, loc.ref, deletedRecord{At: c.At, Imported: f.Imported != ""})
		d.refDocuments([]fax.Document{f.Fax}, -1)
		d.dropReading(f.ID, true, f.Reading)
		notice.Number, notice.Page, notice.Pages = sender(f.ReceivedFax), f.Fax.Pages, f.Fax.Pages
		notice.was = fmt.Sprintf("received %s from %s on line %s of %s, %s", formatTime(f.At), sender(f.ReceivedFax), f.Line, f.Node, describeDocument(f.Fax))
		return loc, notice, nil
	}
	j, err := d.job(c.ID)
	if err != nil {
		return loc, notice, err
	}
	if !j.State.Ended() {
		return loc, notice, fax.Errorf(fax.Conflict, "job %s is still %s and cannot be deleted; cancel it first: faxmesh cancel %s", j.ID, j.State, j.ID)
	}
	if d.onHold(j) {
		return loc, notice, errOnHold(j.ID)
	}
	loc, notice.to = j.location(), []owner{j.owner()}
	for _, o := range j.lists() {
		d.delete(inQueue, queueKey(o, j.State, j.Submitted, j.ID))
	}
	result := d.resultToKeep(j)
	d.delete(inJobs, j.ID)
	d.unindexSegments(j.ID)
	d.dropProofs(j.ID)
	d.indexAnswerCode(j, nil)
	d.dropAnswerCodes(loc.ref)
	d.unlistCopy(j)
	d.uncountOrder(j)
	d.store(inDeleted, loc.ref, deletedRecord{
		Owner:    j.owner(),
		State:    j.State,
		At:       c.At,
		Lost:     j.Lost,
		Key:      j.Request.key(),
		Result:   result,
		Imported: j.Imported != "",
	})
	d.refDocuments(documentsOf(j.Job), -1)
	d.dropReading(j.ID, false, j.Reading)
	notice.Number, notice.Page, notice.Pages = j.Number, j.Confirmed, j.Fax.Pages
	notice.was = fmt.Sprintf("%s, submitted %s by %s to %s, ended %s, %d pages confirmed, %s",
		j.State, formatTime(j.Submitted), j.Owner, j.Number, formatTime(j.Updated), j.Confirmed, describeDocument(j.Fax))
	return loc, notice, nil
}

func (d *delta) uncount(from location) {
	d.delete(inCounts, needKey(from.ref))
	d.delete(inCounts, passedKey(from.ref))
	d.delete(inAnswers, timelines+from.ref)
	for _, viewer := range d.viewers(from.ref) {
		d.setSeen(from, viewer, false)
	}
	for _, o := range from.in {
		d.count(countKey(o, from.drawer), -1)
	}
}

func formatTime(at fax.Millis) string { return at.Time().UTC().Format(time.DateTime) }

func describeDocument(doc fax.Document) string {
	if doc.Hash == "" {
		return "no pages"
	}
	return fmt.Sprintf("%d pages, document %s", doc.Pages, doc.Hash)
}

func documentsOf(j fax.Job) []fax.Document { return append(j.Sources(), j.Fax) }

// refDocuments adds change (1 or -1) to the documents' reference counts. At 0, DocumentHashes
// no longer lists a document.
func (d *delta) refDocuments(documents []fax.Document, change int) {
	named := map[string]bool{"": true}
	for _, doc := range documents {
		if named[doc.Hash] {
			continue
		}
		named[doc.Hash] = true
		d.count(refCountKey(doc.Hash), change)
		if change > 0 {
			d.mark(inDocs, doc.Hash)
			d.followReferences(doc.Hash, ObjectWanted)
		} else if d.number(inCounts, refCountKey(doc.Hash)) == 0 {
			d.delete(inDocs, doc.Hash)
			d.followReferences(doc.Hash, ObjectReleased)
		}
	}
}

func refCountKey(hash string) string { return "\x02\x00d" + hash }

// resubmitted returns an error if id belongs to a deleted job.
func (d *delta) resubmitted(id string, submitter owner) error {
	was := load[deletedRecord](d, inDeleted, refJob+id)
	switch {
	case was == nil:
		return nil
	case !was.Owner.is(submitter):
		return fax.RewordedErrorf(fax.Exists, "the id %q was used by another account's job; submit under another id", id)
	}
	return fax.RewordedErrorf(fax.Conflict, "job %s has ended (%s) and was deleted; to send it again, submit it under another id", id, was.State)
}

// recordAfterDeletion records the outcome of a call whose job was deleted. If the job never
// existed, it returns err, the failed lookup's error.
func (c Finish) recordAfterDeletion(d *delta, err error) error {
	was := load[deletedRecord](d, inDeleted, refJob+c.Job)
	if was == nil {
		return err
	}
	if i := slices.Index(was.Lost, lostAttempt{c.Attempt, c.Node}); i >= 0 && !c.Lost {
		was.Lost = slices.Delete(was.Lost, i, i+1)
		d.store(inDeleted, refJob+c.Job, *was)
		d.record(fax.Activity{
			At:     c.At,
			Who:    c.Node,
			Node:   c.Node,
			What:   "end-learned",
			Object: c.Job,
			Detail: fmt.Sprintf("deleted before; attempt %d, given up before, %s, status %d, %d pages confirmed: %s", c.Attempt, c.State, c.Status, c.Confirmed, c.Reason),
			Values: &fax.ActivityValues{Pages: c.Confirmed},
		}, was.Owner)
	}
	return nil
}

// buildRefCounts computes the documents' reference counts for an older ledger file that
// lacks them.
func buildRefCounts(st state) error {
	d := newDelta(st, 0)
	err := each(d.state, inJobs, "", func(j jobRecord) bool {
		d.refDocuments(withReading(documentsOf(j.Job), j.Reading), 1)
		return true
	})
	if err != nil {
		return err
	}
	if err := each(d.state, inReceived, "", func(f receivedRecord) bool {
		d.refDocuments(withReading([]fax.Document{f.Fax}, f.Reading), 1)
		return true
	}); err != nil {
		return err
	}
	return d.commit()
}
