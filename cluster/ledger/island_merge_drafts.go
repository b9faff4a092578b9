package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// A merge overwrites or discards only the version of a draft that the author saw. Any other
// version is kept, if necessary under a new ID.

// versionOf returns a digest of everything in a draft except its ID and the time of its creation.
func versionOf(f fax.Draft) string {
	f.ID, f.Created = "", 0
	data, _ := marshal(f) // it has been decoded or encoded before
	return string(digestOf(string(data)))
}

// meantDraft returns the present ID of the version that the author saw as the draft id, or "" if
// the account o no longer has that version.
func (d *delta) meantDraft(o owner, id string) string {
	keys := []string{o.prefix() + id}
	if d.merging() {
		keys = append(keys, d.keys(inDrafts, o.prefix())...)
	}
	for _, key := range keys {
		if r := load[draftRecord](d, inDrafts, key); r != nil && d.saw("draft", id, versionOf(r.Draft)) {
			return r.Draft.ID
		}
	}
	return ""
}

// wasSent reports whether a fax has the ID of a draft, which then can be neither saved nor sent.
func (d *delta) wasSent(id string) bool {
	for _, job := range []string{id, fax.JobID(id, 0)} {
		if d.has(inJobs, job) || d.has(inDeleted, refJob+job) {
			return true
		}
	}
	return false
}

// retargetSave makes c save a copy if the draft was edited, sent or taken back elsewhere.
func (d *delta) retargetSave(c PutDraft) PutDraft {
	o, id := owner{c.Account, c.Born}, c.Draft.ID
	meant, other := d.meantDraft(o, id), load[draftRecord](d, inDrafts, o.prefix()+id)
	switch {
	case !d.merging():
	case meant != "" && !d.wasSent(meant):
		c.Draft.ID = meant
	case d.wasSent(id) || other != nil && versionOf(other.Draft) != versionOf(c.Draft) || other == nil && c.Draft.Handover != nil:
		c.Draft.Handover, c.Draft.Signature = nil, "" // neither applies to a second draft
		c.Draft.ID = derivedID("draft", id, versionOf(c.Draft))
		d.keptBoth(c.Draft.ID, id)
	}
	return c
}

// retargetDiscard makes c spare a version of the draft that was saved elsewhere. If the island has
// sent the draft, that version moves to a new ID.
func (d *delta) retargetDiscard(c DropDraft) DropDraft {
	o, id := owner{c.Account, c.Born}, c.ID
	meant := d.meantDraft(o, id)
	if !d.merging() || meant == id {
		return c
	}
	c.ID = meant
	if meant != "" {
		d.dropConflictsAbout(o, meant) // the copy is discarded
	}
	switch other := load[draftRecord](d, inDrafts, o.prefix()+id); {
	case other != nil && d.wasSent(id):
		other.Draft.ID = derivedID("draft", id, versionOf(other.Draft))
		d.storeFaxDraft(*other)
		d.dropFaxDraft(o.prefix() + id)
		d.keptBoth(other.Draft.ID, id).At = other.Draft.Updated
	case other != nil && meant == "":
		d.conflict(fax.ConflictChanged, id).At = other.Draft.Updated
	}
	return c
}
