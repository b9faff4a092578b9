package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Handing a draft over gives the colleague a copy under the same ID, and freezes the giver's
// version. If the copy is sent, both are deleted. Otherwise the giver gets the frozen version
// again, and so never sees what the colleague has added, such as a signature or a file.
type (
	// HandDraft hands a draft to the account To. Draft is the copy for that account. Born and ToBorn
	// are the creation indexes of the accounts.
	HandDraft struct {
		Account string    `msgpack:"a"`
		Born    uint64    `msgpack:"o"`
		To      string    `msgpack:"c"`
		ToBorn  uint64    `msgpack:"co"`
		Draft   fax.Draft `msgpack:"f"`
		Note    string    `msgpack:"n,omitempty"`
		Node    string    `msgpack:"d"`
		Shared  bool      `msgpack:"s,omitempty"` // see fax.Handover
	}
	// RecallDraft takes back a draft that the account has handed over.
	RecallDraft struct {
		Account string     `msgpack:"a"`
		Born    uint64     `msgpack:"o"`
		ID      string     `msgpack:"i"`
		Node    string     `msgpack:"d"`
		At      fax.Millis `msgpack:"t"`
	}
)

func (c HandDraft) apply(d *delta) (*fax.Job, error) {
	from, to, at := owner{c.Account, c.Born}, owner{c.To, c.ToBorn}, c.Draft.Updated
	id := d.meantDraft(from, c.Draft.ID)
	own := load[draftRecord](d, inDrafts, from.prefix()+id)
	if own == nil || own.Draft.Handover.Is(fax.HandoverGiven) || d.wasSent(id) {
		return nil, errDraftGone()
	}
	if r, err := d.account(c.To); err != nil || r.Born != c.ToBorn || r.Account.Disabled() {
		if d.merging() {
			d.conflict(fax.ConflictRecipient, "", c.To)
			return nil, nil
		}
		return nil, errNotFound("account", c.To)
	}
	if earlier := d.counterpart(own); earlier != nil {
		d.dropFaxDraft(earlier.key())
	}
	switch {
	case d.has(inDrafts, to.prefix()+id):
		return nil, fax.Errorf(fax.Exists, "the account %s already has this draft", c.To)
	case len(d.keys(inDrafts, to.prefix())) >= fax.MaxDrafts:
		return nil, fax.Errorf(fax.Busy, "the account %s has the maximum of %d drafts", c.To, fax.MaxDrafts)
	}
	note, copied := clip(c.Note, fax.MaxHandoverNote), draftRecord{to, c.Draft}
	own.Draft.Updated, copied.Draft.ID = at, id
	if d.usesRevision10() && own.Draft.Signature == "" { // whoever claims the reply gets this version, and needs the resolved names
		own.Draft.To, own.Draft.Contacts = c.Draft.To, c.Draft.Contacts
	}
	own.Draft.Handover = &fax.Handover{State: fax.HandoverGiven, Colleague: to.Name, Born: to.Born, Note: note, At: at, Shared: c.Shared}
	copied.Draft.Handover = &fax.Handover{State: fax.HandoverReceived, Colleague: from.Name, Born: from.Born, Note: note, At: at, Shared: c.Shared}
	d.storeFaxDraft(*own)
	d.storeFaxDraft(copied)
	d.record(stamp{c.Account, c.Node, at}.entry("hand-draft", cmp.Or(c.Draft.Original, id), "to "+c.To), to)
	d.notify(to, fax.Event{Kind: fax.EventHanded, Fax: id, Node: c.Node, At: at, By: c.Account})
	return nil, nil
}

func errDraftGone() error {
	return fax.Errorf(fax.Conflict, "the draft has been sent, discarded, handed over or taken back")
}

func (c RecallDraft) apply(d *delta) (*fax.Job, error) {
	own := load[draftRecord](d, inDrafts, owner{c.Account, c.Born}.prefix()+c.ID)
	if own == nil || !own.Draft.Handover.Is(fax.HandoverGiven) || d.wasSent(c.ID) {
		return nil, errDraftGone()
	}
	d.recallDraft(own, stamp{c.Account, c.Node, c.At})
	return nil, nil
}

// recallDraft ends the handover of the giver's version own, and deletes the colleague's copy.
func (d *delta) recallDraft(own *draftRecord, s stamp) {
	if copied := d.counterpart(own); copied != nil {
		d.dropFaxDraft(copied.key())
	}
	colleague := owner{own.Draft.Handover.Colleague, own.Draft.Handover.Born}
	d.record(s.entry("recall-draft", cmp.Or(own.Draft.Original, own.Draft.ID), colleague.Name), colleague)
	own.Draft.Handover, own.Draft.Updated = nil, s.at
	d.storeFaxDraft(*own)
}

// counterpart returns the other version of a handed draft, or nil.
func (d *delta) counterpart(r *draftRecord) *draftRecord {
	h, want := r.Draft.Handover, fax.HandoverGiven
	if h.Is(fax.HandoverGiven) {
		want = fax.HandoverReceived
	} else if !h.Is(fax.HandoverReceived) {
		return nil
	}
	other := load[draftRecord](d, inDrafts, owner{h.Colleague, h.Born}.prefix()+r.Draft.ID)
	if other == nil || !other.Draft.Handover.Is(want) || !r.Owner.is(owner{other.Draft.Handover.Colleague, other.Draft.Handover.Born}) {
		return nil
	}
	return other
}

// discardFaxDraft deletes a draft. If it was handed over and has been sent, the other version is
// deleted too. An unsent copy returns to its giver.
func (d *delta) discardFaxDraft(key string) {
	r := load[draftRecord](d, inDrafts, key)
	if r == nil {
		return
	}
	switch other := d.counterpart(r); {
	case other == nil:
	case d.sentBy(r):
		d.dropFaxDraft(other.key())
	case other.Draft.Handover.Is(fax.HandoverGiven):
		other.Draft.Handover.State = fax.HandoverReturned
		d.storeFaxDraft(*other)
	}
	d.dropFaxDraft(key)
}

// sentBy reports whether a fax was submitted from the draft r. After a submission with an unknown
// outcome, the web client appends a hyphen and a number to the ID.
func (d *delta) sentBy(r *draftRecord) bool {
	return d.wasSent(r.Draft.ID) || slices.ContainsFunc(d.keys(inJobs, r.Draft.ID+"-"), func(id string) bool {
		j := load[jobRecord](d, inJobs, id)
		return j != nil && j.belongedTo(r.Owner)
	})
}
