// Package addressbook reads and edits address books and profiles, which are stored as
// roaming records.
//
// It does not check access rights. Unless documented otherwise, the changes of one call are
// atomic and durable.
package addressbook

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
)

// Store reads the gossip-replicated records that hold address books and profiles.
type Store interface {
	Get(key roaming.Key) (r roaming.Record, ok bool, err error)
	List(kind roaming.Kind, owner, after string, limit int) ([]roaming.Record, error)
	Count(kind roaming.Kind, owner string) (int, error)
	Since(v roaming.Vector, mine func(roaming.Key) bool, limit int) (keys []roaming.Key, now roaming.Vector, all bool, err error)
}

// Books gives access to a node's address books. It is safe for concurrent use.
type Books struct {
	store   Store
	edit    func(...roaming.Edit) error
	indexes indexCache
}

// New returns the address books held in store. edit must apply changes atomically and durably.
func New(store Store, edit func(...roaming.Edit) error) *Books {
	return &Books{store: store, edit: edit, indexes: indexCache{books: map[record.Book]*cachedIndex{}}}
}

// Size returns the number of records in a book.
func (s *Books) Size(b record.Book) (int, error) { return s.store.Count(b.Kind, b.Owner) }

// each calls yield for each undeleted record in b whose ID starts with prefix and sorts
// after prefix+lastID, until yield returns false.
func (s *Books) each(b record.Book, prefix, lastID string, yield func(roaming.Record) bool) error {
	at := prefix + lastID
	for {
		page, err := s.store.List(b.Kind, b.Owner, at, roaming.MaxList)
		if err != nil || len(page) == 0 {
			return err
		}
		for _, r := range page {
			if !strings.HasPrefix(r.Key.ID, prefix) || !yield(r) {
				return nil
			}
		}
		at = page[len(page)-1].Key.ID
	}
}

// Entries returns up to limit entries of a book, starting after the given ID.
func (s *Books) Entries(b record.Book, afterID string, limit int) (entries []fax.Entry, err error) {
	if limit <= 0 {
		return nil, nil
	}
	err = s.each(b, record.EntryPrefix, afterID, func(r roaming.Record) bool {
		entries = append(entries, record.Entry(r))
		return len(entries) < limit
	})
	return entries, err
}

// Some returns the entries with the given IDs. Unknown IDs are skipped.
func (s *Books) Some(b record.Book, ids []string) (entries []fax.Entry, err error) {
	for _, id := range ids {
		r, live, err := s.store.Get(b.Entry(id))
		if err != nil {
			return nil, err
		}
		if live {
			entries = append(entries, record.Entry(r))
		}
	}
	return entries, nil
}

// Edit changes entries of a book. A deleted entry is also removed from its groups.
func (s *Books) Edit(b record.Book, changes []fax.EntryChange) error {
	var edits []roaming.Edit
	removed := map[string]bool{}
	for _, c := range changes {
		if c.Now == nil {
			removed[c.Was.ID] = true
			edits = append(edits, roaming.Edit{Key: b.Entry(c.Was.ID), Drop: true})
			continue
		}
		more, err := s.change(b, c)
		if err != nil {
			return err
		}
		edits = append(edits, more...)
	}
	if len(removed) > 0 {
		var out []roaming.Edit
		err := s.each(b, record.MemberPrefix, "", func(r roaming.Record) bool {
			if entry, _ := record.Split(r.Key.ID); removed[entry] {
				out = append(out, roaming.Edit{Key: r.Key, Drop: true})
			}
			return true
		})
		if err != nil {
			return err
		}
		for len(out) > 0 { // memberships first, so that a retry can finish the job
			n := min(len(out), roaming.MaxEdits)
			if err := s.edit(out[:n]...); err != nil {
				return err
			}
			out = out[n:]
		}
	}
	if len(edits) == 0 {
		return nil
	}
	return s.edit(edits...)
}

func (s *Books) change(b record.Book, c fax.EntryChange) ([]roaming.Edit, error) {
	old, live, err := s.store.Get(b.Entry(c.Now.ID))
	if err != nil {
		return nil, err
	}
	var was map[string]string
	if c.Was != nil {
		if !live {
			return nil, fax.Errorf(fax.Conflict, "the address book entry %q was removed in the meantime; add it again", c.Now.Called())
		}
		was = record.Fields(c.Was)
	}
	set := record.Diff(was, record.Fields(c.Now))
	joined := record.Join(old.Fields(), set)
	if len(set) == 0 || len(record.Diff(old.Fields(), joined)) == 0 {
		return nil, nil
	}
	if err := record.CheckFields(joined); err != nil {
		return nil, err
	}
	return s.write(old, set, joined), nil
}

// write returns the edits that apply changedFields to a stored record. If the record would
// exceed roaming.MaxFields, which counts cleared fields too, the edits instead recreate it
// from allFields.
func (s *Books) write(stored roaming.Record, changedFields, allFields map[string]string) []roaming.Edit {
	fields := len(stored.Cells)
	for name := range changedFields {
		if _, known := stored.Cells[name]; !known {
			fields++
		}
	}
	if fields <= roaming.MaxFields {
		return []roaming.Edit{{Key: stored.Key, Set: changedFields}}
	}
	return []roaming.Edit{{Key: stored.Key, Drop: true}, {Key: stored.Key, Set: allFields}}
}

// Groups lists the groups of a book, without their members.
func (s *Books) Groups(b record.Book) (groups []fax.BookGroup, err error) {
	err = s.each(b, record.GroupPrefix, "", func(r roaming.Record) bool {
		groups = append(groups, record.Group(r))
		return len(groups) < 2*fax.MaxBookGroups // concurrent additions at several nodes can exceed the limit
	})
	return groups, err
}

// Group returns a group with those members whose entries still exist.
func (s *Books) Group(b record.Book, id string) (fax.BookGroup, error) {
	r, live, err := s.store.Get(b.Group(id))
	if err != nil {
		return fax.BookGroup{}, err
	}
	if !live {
		return fax.BookGroup{}, fax.Errorf(fax.NotFound, "there is no such group in this address book; it may have been removed")
	}
	g := record.Group(r)
	members, err := s.members(b, id)
	for _, m := range members {
		entry, live, getErr := s.store.Get(b.Entry(m.Entry))
		if getErr != nil {
			return g, getErr
		}
		if m.Number != "" {
			m.Number = memberNumber(record.Entry(entry), m.Number)
		}
		if live && len(g.Members) < fax.MaxListed {
			g.Members = append(g.Members, m)
		}
	}
	return g, err
}

// memberNumber returns the number that a group has chosen from e, with the area code if e has gained one.
func memberNumber(e fax.Entry, chosen string) string {
	if _, err := (fax.Member{Number: chosen}).FaxTo(&e); err == nil {
		return chosen
	}
	for _, n := range e.Numbers {
		if intake.IsFax(n) && strings.HasSuffix(fax.Digits(n.Number), fax.Digits(chosen)) {
			return n.Number
		}
	}
	return chosen
}

func (s *Books) members(b record.Book, group string) (members []fax.Member, err error) {
	err = s.each(b, record.MembersOf(group), "", func(r roaming.Record) bool {
		members = append(members, record.Member(r))
		return true
	})
	return members, err
}

// EditGroup creates, changes or removes a group.
func (s *Books) EditGroup(b record.Book, c fax.BookGroupChange) error {
	_, live, err := s.store.Get(b.Group(c.ID))
	if err != nil {
		return err
	}
	members, err := s.members(b, c.ID)
	if err != nil {
		return err
	}
	var edits []roaming.Edit
	switch {
	case c.Drop:
		edits = append(edits, roaming.Edit{Key: b.Group(c.ID), Drop: true})
		for _, m := range members {
			edits = append(edits, roaming.Edit{Key: b.Member(c.ID, m.Entry), Drop: true})
		}
		return s.edit(edits[:min(len(edits), roaming.MaxEdits)]...)
	case !live && c.Name == nil:
		return fax.Errorf(fax.NotFound, "there is no such group in this address book; it may have been removed")
	case !live:
		if groups, err := s.Groups(b); err != nil || len(groups) >= fax.MaxBookGroups {
			return orTooMany(err, "the address book has reached the limit of %d groups; remove some first", fax.MaxBookGroups)
		}
	}
	if set := record.GroupFields(c); len(set) > 0 {
		edits = append(edits, roaming.Edit{Key: b.Group(c.ID), Set: set})
	}
	for _, id := range c.Remove {
		edits = append(edits, roaming.Edit{Key: b.Member(c.ID, id), Drop: true})
	}
	added, err := s.add(b, c, members)
	if edits = append(edits, added...); err != nil || len(edits) == 0 {
		return err
	}
	return s.edit(edits...)
}

func (s *Books) add(b record.Book, c fax.BookGroupChange, members []fax.Member) (edits []roaming.Edit, err error) {
	fresh := 0
	for _, m := range c.Add {
		if _, live, err := s.store.Get(b.Entry(m.Entry)); err != nil || !live {
			if err == nil {
				err = fax.Errorf(fax.NotFound, "there is no entry %s in this address book to add to the group", m.Entry)
			}
			return nil, err
		}
		if !slices.ContainsFunc(members, func(have fax.Member) bool { return have.Entry == m.Entry }) {
			fresh++
		}
		edits = append(edits, roaming.Edit{Key: b.Member(c.ID, m.Entry), Set: record.MemberFields(m)})
	}
	if fresh > 0 && len(members)+fresh-len(c.Remove) > fax.MaxListed {
		return nil, fax.Errorf(fax.TooLarge, "the group would have more than %d members; create another group", fax.MaxListed)
	}
	return edits, nil
}

func orTooMany(err error, format string, args ...any) error {
	if err != nil {
		return err
	}
	return fax.Errorf(fax.TooLarge, format, args...)
}
