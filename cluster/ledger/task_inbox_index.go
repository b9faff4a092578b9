package ledger

import (
	"context"
	"math"
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// inboxIndex caches the turns of the cabinets whose inbox has been requested. Like the search index it is
// not stored, and so it also covers the changes of an island and the records of an earlier release.
type inboxIndex struct {
	changes  changeLog // location.ref of the faxes whose turns or readers may have changed
	pageEnds sync.Map  // owner.prefix of an account -> []fax.Place at which its last pages ended; see moveCursor

	mu            sync.Mutex
	cursor        uint64 // in changes
	absent        []owner
	dormantBefore fax.Millis
	loaded        map[inboxList]bool          // by inboxList.whole
	lists         map[inboxList][]*inboxEntry // oldest first
	edits         uint64                      // counts the calls of replace
	edited        map[inboxList]uint64        // the value of edits when a list was last changed
	byRef         map[string][]*inboxEntry
}

// withIndex brings the lists up to date, and calls read while the index is locked.
func (l *Ledger) withIndex(ctx context.Context, lists []inboxList, dormantBefore fax.Millis, read func(*inboxIndex)) error {
	x := &l.inboxes
	x.mu.Lock()
	defer x.mu.Unlock()
	refs, cursor, complete := x.changes.since(x.cursor)
	absence, err := l.Absence()
	if err != nil {
		return err
	}
	if !complete || x.lists == nil || x.dormantBefore != dormantBefore || !slices.Equal(x.absent, absence.cabinets) {
		x.lists, x.byRef, refs = map[inboxList][]*inboxEntry{}, map[string][]*inboxEntry{}, nil
		x.edited = map[inboxList]uint64{}
		x.loaded, x.absent, x.dormantBefore = map[inboxList]bool{}, absence.cabinets, dormantBefore
	}
	missing := slices.DeleteFunc(slices.Clone(lists), func(list inboxList) bool { return x.loaded[list.whole()] })
	covered, err := l.coveredBy(missing)
	if err != nil {
		return err
	}
	for _, list := range slices.Concat(missing, covered) {
		candidates, err := l.inboxCandidates(ctx, list)
		if err != nil {
			return err
		}
		refs = append(refs, candidates...)
	}
	slices.Sort(refs)
	refs = slices.Compact(refs)
	var current []*inboxEntry
	for batch := range slices.Chunk(refs, MaxList) {
		err := inspect(l.view, func(d *delta) {
			a := d.attendance()
			for _, ref := range batch {
				current = append(current, a.inboxEntries(ref, dormantBefore)...)
			}
		})
		if err != nil {
			return err
		}
	}
	for _, list := range missing {
		x.loaded[list.whole()] = true
	}
	x.replace(refs, current)
	x.cursor = cursor
	read(x)
	return nil
}

// replace makes current the entries of the faxes refs, in the lists that are loaded.
func (x *inboxIndex) replace(refs []string, current []*inboxEntry) {
	x.edits++
	for _, ref := range refs {
		for _, e := range x.byRef[ref] {
			i, _ := slices.BinarySearchFunc(x.lists[e.list], e, compareEntries)
			x.lists[e.list] = slices.Delete(x.lists[e.list], i, i+1)
			x.edited[e.list] = x.edits
		}
		delete(x.byRef, ref)
	}
	slices.SortFunc(current, compareEntries) // so that a new list is filled by appending
	for _, e := range current {
		if list := x.lists[e.list]; x.loaded[e.list.whole()] || e.borrowed {
			i, _ := slices.BinarySearchFunc(list, e, compareEntries)
			x.lists[e.list], x.byRef[e.ref] = slices.Insert(list, i, e), append(x.byRef[e.ref], e)
			x.edited[e.list] = x.edits
		}
	}
}

// coveredBy returns the lists of the people whose deputies have the given ones.
func (l *Ledger) coveredBy(lists []inboxList) (covered []inboxList, err error) {
	if len(lists) == 0 {
		return nil, nil
	}
	leaves, err := readAll[leaveRecord](l, inLeaves)
	for _, r := range leaves {
		for _, list := range lists {
			if list.cabinet == r.Who.Deputy.prefix() {
				covered = append(covered, inboxList{cabinet: r.Who.For.prefix(), kind: list.kind})
			}
		}
	}
	return covered, err
}

// inboxCandidates returns the location.ref of the faxes that may be in a list. It reads no records.
// The caller must hold l.inboxes.mu.
func (l *Ledger) inboxCandidates(ctx context.Context, list inboxList) (refs []string, err error) {
	var prefixes []string
	var unassigned []fax.Place
	switch {
	case list.kind == refJob:
		for _, s := range []fax.State{fax.Queued, fax.Held, fax.Undone} {
			prefixes = append(prefixes, list.cabinet+string(s)+"\x00") // as in queuePrefix
		}
	case list.cabinet != owner{}.prefix():
		prefixes = []string{list.cabinet + "\x00"} // as in drawerPrefix
	default: // nearly every fax stays open in everybody's list, so that list is searched and not read
		q, err := search.Parse(fax.Search{Unassigned: true}, search.Asker{})
		if err == nil {
			unassigned, err = l.searchIndex.Find(ctx, []string{drawerPrefix(owner{})}, q, search.Span{Before: search.End}, math.MaxInt)
		}
		if err != nil {
			return nil, err
		}
		for _, o := range l.inboxes.absent {
			prefixes = append(prefixes, drawerPrefix(o))
		}
	}
	err = inspect(l.view, func(d *delta) {
		add := func(at fax.Place) {
			if !d.dormant(list.kind+at.ID, at.At, l.inboxes.dormantBefore) {
				refs = append(refs, list.kind+at.ID)
			}
		}
		for _, at := range unassigned {
			add(at)
		}
		for _, prefix := range prefixes {
			c := d.state.cursor(bucketOf(prefix))
			for k, _ := c.Seek([]byte(prefix)); hasPrefix(k, prefix); k, _ = c.Next() {
				_, at := splitKey(string(k))
				add(at)
			}
		}
	})
	return refs, err
}

// noteTurns records the effect of a write on the inboxIndex.
func (t *touched) noteTurns(in bucket, key, value []byte) {
	switch {
	case in == inReceived:
		t.turns = append(t.turns, refReceived+string(key))
	case in == inJobs:
		t.turns = append(t.turns, refJob+string(key))
	case in == inViewers:
		t.turns = append(t.turns, string(key[:slices.Index(key, 0)]))
	case in == inAnswers && hasPrefix(key, timelines):
		t.turns = append(t.turns, string(key[len(timelines):]))
	case in == inMembers, in == inLeaves, in == inAccounts && value == nil:
		t.allTurns = true
	}
}
