package ledger

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// maxConflicts is the number of merge conflicts stored per account. Further ones are only
// announced and written to the activity record.
const maxConflicts = 1000

// conflictRecord is the stored form of a merge conflict.
type conflictRecord struct {
	fax.MergeConflict `msgpack:",inline"`
	Author            owner `msgpack:"au"`           // zero for an action of the node
	Checked           bool  `msgpack:"ck,omitempty"` // an administrator has dismissed it, but its author has not
}

func (r *conflictRecord) key() string { return r.Author.prefix() + r.ID }

// conflict notes that a part of the command being merged was not applied, and returns the note.
// faxID may be "" for the command's only fax. Call it only during a merge.
func (d *delta) conflict(reason fax.ConflictReason, faxID string, names ...string) *conflictRecord {
	b := d.basis
	i := slices.IndexFunc(b.conflicts, func(r conflictRecord) bool { return r.Reason == reason && r.Fax == faxID && r.Action == "" })
	if i < 0 {
		i, b.conflicts = len(b.conflicts), append(b.conflicts, conflictRecord{MergeConflict: fax.MergeConflict{Fax: faxID, Reason: reason}})
	}
	r := &b.conflicts[i]
	for _, name := range names {
		if !fax.Names(r.Names, name) {
			r.Names = append(r.Names, name)
		}
	}
	return r
}

// keptBoth notes that a fax or draft is now stored as id, because both sides used formerID.
func (d *delta) keptBoth(id, formerID string) *conflictRecord {
	r := d.conflict(fax.ConflictKeptBoth, id)
	r.FormerID = formerID
	return r
}

// report stores a conflict, records it and notifies its author. Unless r names an action and its
// author, it concerns a, the action being merged.
func (d *delta) report(r conflictRecord, a action) {
	if d.tentative != 0 { // an island reports nothing before the import
		return
	}
	by := r.Author.Name
	if r.Action == "" {
		r.Action, r.Author, by = a.name, d.basis.author, a.by
	}
	r.Account, r.Node = r.Author.Name, d.island
	r.ID = derivedID(append([]string{"conflict", r.Node, r.Author.prefix(), r.Fax, r.Action, string(r.Reason)}, r.Names...)...)
	if len(d.keys(inConflicts, r.Author.prefix())) < maxConflicts {
		d.store(inConflicts, r.key(), r)
	}
	detail := r.Action + ": " + string(r.Reason)
	if about := cmp.Or(r.FormerID, strings.Join(r.Names, ", ")); about != "" {
		detail += " (" + about + ")"
	}
	d.record(fax.Activity{At: r.At, Who: who(by, r.Node), Node: r.Node, What: "merge-conflict", Object: r.Fax, Detail: detail})
	if r.Author.Born != 0 {
		d.notify(r.Author, fax.Event{Kind: fax.EventConflict, Fax: r.Fax, Node: r.Node, At: r.At})
	}
}

// dropConflictsAbout deletes an account's conflicts about one fax or draft.
func (d *delta) dropConflictsAbout(o owner, faxID string) {
	for _, key := range d.keys(inConflicts, o.prefix()) {
		if r := load[conflictRecord](d, inConflicts, key); r != nil && r.Fax == faxID {
			d.delete(inConflicts, key)
		}
	}
}

// DismissConflict deletes one of an account's merge conflicts. With Anybody, it may be another
// account's, which then remains for that account only. It fails with NotFound.
type DismissConflict struct {
	ID      string     `msgpack:"i"`
	Account string     `msgpack:"a"`
	Anybody bool       `msgpack:"y,omitempty"`
	By      string     `msgpack:"b"`
	Node    string     `msgpack:"d"`
	At      fax.Millis `msgpack:"t"`
}

func (c DismissConflict) apply(d *delta) (*fax.Job, error) {
	r := load[conflictRecord](d, inConflicts, d.owner(c.Account).prefix()+c.ID)
	own := r != nil
	if !own && c.Anybody {
		for _, other := range all[conflictRecord](d, inConflicts) {
			if other.ID == c.ID && !other.Checked {
				r = &other
			}
		}
	}
	switch {
	case r == nil:
		return nil, errNotFound("merge conflict", c.ID)
	case own || r.Author.Born == 0 || !d.owner(r.Author.Name).is(r.Author):
		d.delete(inConflicts, r.key())
	default:
		r.Checked = true
		d.store(inConflicts, r.key(), r)
	}
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "dismiss-conflict", Object: r.Fax, Detail: r.Action + ": " + string(r.Reason)})
	return nil, nil
}

// Conflicts returns an account's merge conflicts, oldest first. With everybody, it adds those of
// other accounts and of the nodes that no administrator has dismissed. It returns at most MaxList.
func (l *Ledger) Conflicts(a fax.Account, everybody bool) (conflicts []fax.MergeConflict, err error) {
	self := owner{a.Name, a.Born}
	err = l.view(func(st state) error {
		records, err := scan[conflictRecord](st, inConflicts, self.prefix(), MaxList)
		if err == nil && everybody {
			err = each(st, inConflicts, "", func(r conflictRecord) bool {
				if !r.Checked && !r.Author.is(self) {
					records = append(records, r)
				}
				return len(records) < MaxList
			})
		}
		for _, r := range records[:min(len(records), MaxList)] {
			conflicts = append(conflicts, r.MergeConflict)
		}
		return err
	})
	slices.SortStableFunc(conflicts, func(a, b fax.MergeConflict) int { return cmp.Compare(a.At, b.At) })
	return conflicts, err
}
