package ledger

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// ClaimReply hands a prepared reply to the worker who has the task of its original, and takes that task if
// it is unclaimed. It recalls any other copy. Draft is the result of ClaimableReply without its signatures.
type ClaimReply struct {
	ID     string     `msgpack:"i"` // of the request
	Worker Worker     `msgpack:"w"`
	Draft  fax.Draft  `msgpack:"f"`
	By     string     `msgpack:"b"`
	Node   string     `msgpack:"d"`
	At     fax.Millis `msgpack:"t"`
}

// claimableReply returns the preparer's version of the reply that w can claim, or nil. Of several, that is
// the one which was handed over last.
func (d *delta) claimableReply(id string, w Worker) (found *draftRecord) {
	self := d.owner(w.Account)
	for _, r := range d.unsentReplies(id) {
		copied, h := d.counterpart(r), r.Draft.Handover
		switch {
		case d.has(inDrafts, self.prefix()+r.Draft.ID):
			return nil
		case !h.Shared, d.sentBy(r), copied != nil && d.sentBy(copied):
		case found == nil || h.At > found.Draft.Handover.At:
			found = r
		}
	}
	if found == nil {
		return nil
	}
	f := load[receivedRecord](d, inReceived, id)
	if f == nil || len(d.viewOf(f, w).mine) == 0 {
		return nil
	}
	return found
}

// ClaimableReply returns the reply to a received fax that w can claim, or nil. Its Preparers include the
// account that has handed it over.
func (l *Ledger) ClaimableReply(id string, w Worker) (*fax.Draft, error) {
	return query(l.view, func(d *delta) *fax.Draft {
		r := d.claimableReply(id, w)
		if r == nil {
			return nil
		}
		giver := fax.Preparer{Account: r.Owner.Name, Born: r.Owner.Born}
		if !slices.Contains(r.Draft.Preparers, giver) {
			r.Draft.Preparers = append(r.Draft.Preparers, giver)
		}
		return &r.Draft
	})
}

func (c ClaimReply) apply(d *delta) (*fax.Job, error) {
	id, self := c.Draft.Original, d.owner(c.Worker.Account)
	given := d.claimableReply(id, c.Worker)
	switch {
	case given == nil || given.Draft.ID != c.Draft.ID || given.Draft.Updated != c.Draft.Updated:
		return nil, errDraftGone()
	case len(d.keys(inDrafts, self.prefix())) >= fax.MaxDrafts:
		return nil, fax.Errorf(fax.Busy, "the account %s has the maximum of %d drafts", self.Name, fax.MaxDrafts)
	}
	if err := c.takeUnclaimed(d); err != nil {
		return nil, err
	}
	people := []owner{given.Owner}
	if other := d.counterpart(given); other != nil {
		people = append(people, other.Owner)
		d.dropFaxDraft(other.key())
	}
	store := func(r draftRecord, state fax.HandoverState, other owner) {
		h := *given.Draft.Handover
		h.State, h.Colleague, h.Born, h.At = state, other.Name, other.Born, c.At
		r.Draft.Handover, r.Draft.Updated = &h, max(c.At, r.Draft.Updated+1)
		d.storeFaxDraft(r)
	}
	store(*given, fax.HandoverGiven, self)
	store(draftRecord{self, c.Draft}, fax.HandoverReceived, given.Owner)
	d.log(refReceived+id, timelineEntry{Action: fax.ActionClaimReply, By: c.By, At: c.At, Draft: c.Draft.ID})
	d.record(stamp{c.By, c.Node, c.At}.entry(string(fax.ActionClaimReply), id, given.Owner.Name), people...)
	return nil, nil
}

func (c ClaimReply) takeUnclaimed(d *delta) error {
	v := d.viewOf(load[receivedRecord](d, inReceived, c.Draft.Original), c.Worker)
	_, takeable := v.takeable()
	if len(takeable) == 0 || slices.ContainsFunc(v.mine, owner.isPerson) {
		return nil
	}
	return ActOnTask{
		FaxVersion: FaxVersion{Fax: v.f.ID},
		ID:         c.ID,
		Action:     fax.ActionTake,
		Worker:     c.Worker,
		By:         c.By,
		Node:       c.Node,
		At:         c.At,
	}.run(d, nil)
}

// checkNotClaimed refuses the new job j if it is made of a reply that has been claimed from its sender, who
// may still have it on the screen. The ID of such a job starts with that of the draft.
func (d *delta) checkNotClaimed(j *jobRecord) error {
	if j.Original == "" || d.island != "" && d.tentative == 0 || d.merging() { // an island may have sent it
		return nil
	}
	for _, e := range d.timelineOf(refReceived + j.Original).Entries {
		if e.Draft == "" || !strings.HasPrefix(j.ID, e.Draft) {
			continue
		}
		own := load[draftRecord](d, inDrafts, j.owner().prefix()+e.Draft)
		if own == nil || own.Draft.Handover.Is(fax.HandoverGiven) {
			return errDraftGone()
		}
	}
	return nil
}
