package ledger

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Inbox describes the inbox of an account: the faxes that are the turn of the cabinets which it sees.
type Inbox struct {
	Account  string
	Received []Cabinet // whose received faxes the account sees
	Outgoing []Cabinet // whose outgoing faxes it sees
	Drafts   []WaitingDraft
	Now      fax.Millis
}

// WaitingDraft is a handed draft that is an account's turn.
type WaitingDraft struct {
	Draft fax.Draft
	Turn  fax.Turn
	Fax   string // ID of the received fax under which the draft is listed, if any; the account must see it
}

// openInbox is an Inbox whose lists are selected.
type openInbox struct {
	Inbox
	query         fax.Query
	viewer        string // owner.prefix of the account
	lists         []inboxList
	drafts        []*inboxEntry
	drafted       map[string]bool // their refs
	dormantBefore fax.Millis
	replies       map[string]*fax.Draft // by the ref of their original: the drafts that follow its tasks
}

func (b *openInbox) unseen(e *inboxEntry) bool {
	return e.ref != "" && e.drawer != fax.Pending && !slices.Contains(e.viewers, b.viewer)
}

// open selects the lists of in, and returns the entries of its drafts.
func (b *openInbox) open(d *delta, in Inbox, waiting bool) (drafts []*inboxEntry, err error) {
	b.viewer = d.owner(in.Account).prefix()
	owners, err := ownersOf(d.state, slices.Concat(in.Received, in.Outgoing), in.Account)
	for i, o := range owners {
		cabinet := o.prefix()
		if i >= len(in.Received) {
			b.lists = append(b.lists, inboxList{cabinet, refJob, dueSection})
			continue
		}
		b.lists = append(b.lists, inboxList{cabinet, refReceived, dueSection})
		if waiting {
			b.lists = append(b.lists, inboxList{cabinet, refReceived, waitingSection})
		}
		if o.isDepartment() {
			b.lists = append(b.lists, inboxList{cabinet, refJob, teamSection})
		}
		if o.isDepartment() && waiting {
			b.lists = append(b.lists, inboxList{cabinet, refJob, waitingSection})
		}
	}
	b.replies = map[string]*fax.Draft{}
	for _, w := range in.Drafts {
		e := &inboxEntry{list: inboxList{cabinet: b.viewer}, place: fax.Place{At: w.Turn.At, ID: w.Draft.ID}, turn: w.Turn, draft: &w.Draft}
		if f := load[receivedRecord](d, inReceived, w.Fax); f != nil {
			e.ref, e.place.ID, e.drawer, e.departments = refReceived+f.ID, f.ID, fax.Received, f.DepBorn
			e.group, e.viewers, e.labels, e.urgent = e.ref, d.viewers(e.ref), f.Labels, fax.IsUrgent(f.Labels)
			if orZero(w.Draft.Handover).Shared && len(d.attendance().receivedTurns(f)) > 0 {
				b.replies[e.ref] = e.draft
				continue
			}
		}
		drafts = append(drafts, e)
	}
	return drafts, err
}

func (l *Ledger) openInbox(in Inbox, q fax.Query) (*openInbox, error) {
	b := &openInbox{Inbox: in, query: q, drafted: map[string]bool{}}
	return b, l.view(func(st state) (err error) {
		d := newDelta(st, 0)
		b.dormantBefore = d.dormantBefore(in.Now)
		b.drafts, err = b.open(d, in, q.Waiting)
		if q.Waiting {
			b.drafts = nil
		}
		for _, e := range b.drafts {
			b.drafted[e.ref] = true
		}
		return cmp.Or(err, d.fault)
	})
}

// CountInbox returns the size of an inbox. After the first call it reads only the faxes that have changed.
func (l *Ledger) CountInbox(ctx context.Context, in Inbox) (n fax.InboxCount, err error) {
	b, err := l.openInbox(in, fax.Query{Tasks: true})
	if err != nil {
		return n, err
	}
	err = l.walkInbox(ctx, b, func(e *inboxEntry) {
		n.Total++
		if b.unseen(e) {
			n.Unseen++
		}
	})
	return n, err
}

// InboxVersion returns a number that changes with an inbox or its Waiting list, also if a task merely becomes
// due. It ignores drafts, and is valid only at this node. Its cost does not depend on the size of the lists.
func (l *Ledger) InboxVersion(ctx context.Context, in Inbox) (uint64, error) {
	b, err := l.openInbox(in, fax.Query{Waiting: true})
	if err != nil {
		return 0, err
	}
	var edited, notDue uint64
	err = l.withIndex(ctx, b.lists, b.dormantBefore, func(x *inboxIndex) {
		for _, list := range b.lists {
			due, _ := slices.BinarySearchFunc(x.lists[list], &inboxEntry{place: fax.Place{At: in.Now}}, compareEntries)
			edited, notDue = max(edited, x.edited[list]), notDue+uint64(len(x.lists[list])-due)
		}
	})
	return edited<<24 + notDue, err
}

// TaskFilters returns the holders and the labels that occur in an inbox, or in its Waiting list. It omits filed values.
func (l *Ledger) TaskFilters(ctx context.Context, in Inbox, waiting bool) (fax.TaskFilters, error) {
	b, err := l.openInbox(in, fax.Query{Tasks: true, Waiting: waiting})
	if err != nil {
		return fax.TaskFilters{}, err
	}
	holders, labels := map[string]int{}, map[string]bool{}
	err = l.walkInbox(ctx, b, func(e *inboxEntry) {
		for _, name := range e.holders {
			holders[name]++
		}
		for _, label := range e.filters {
			labels[label] = true
		}
	})
	return fax.TaskFilters{Holders: slices.Sorted(maps.Keys(holders)), Held: holders, Labels: slices.Sorted(maps.Keys(labels))}, err
}

// ListInbox returns a page of an inbox. It applies the fields of q that fax.Query.ToDo allows, except Label and Owner.
func (l *Ledger) ListInbox(ctx context.Context, in Inbox, q fax.Query) (items []fax.Item, err error) {
	b, err := l.openInbox(in, q)
	if err != nil {
		return nil, err
	}
	if !q.Oldest && !q.Details { // release 0.6 has neither option
		if err := l.moveCursor(ctx, b); err != nil {
			return nil, err
		}
		defer l.inboxes.notePageEnd(b)
	}
	for limit := listLimit(q.Limit); len(items) < limit; { // repeats if a fax has left in the meantime
		wanted := limit - len(items)
		entries, err := l.nextEntries(ctx, b, wanted)
		if err != nil {
			return nil, err
		}
		err = inspect(l.view, func(d *delta) {
			a := d.attendance()
			for _, e := range entries {
				b.query.After, b.query.AfterUrgent = &e.place, e.urgent
				if item, ok := b.item(a, e); ok {
					items = append(items, item)
				}
			}
		})
		if err != nil || len(entries) < wanted {
			return items, err
		}
	}
	return items, nil
}

// item loads the fax of an entry. ok is false if the fax has left the entry's cabinet in the meantime.
func (b *openInbox) item(a attendance, e *inboxEntry) (item fax.Item, ok bool) {
	item.Turn = new(e.turn)
	if draft := cmp.Or(e.draft, b.replies[e.ref]); draft != nil {
		item.Details = &fax.ItemDetails{Draft: draft}
	}
	if e.ref == "" {
		return item, true
	}
	var cabinets []owner
	switch f, j := a.d.recordOf(e.ref); {
	case f != nil:
		f.Unseen, f.Unread = b.unseen(e), a.d.awaitsReader(f)
		item.Received, cabinets = new(a.public(f)), f.owners()
	case j != nil:
		j.Unseen = b.unseen(e)
		item.Job, cabinets = &j.Job, j.owners()
	}
	return item, slices.ContainsFunc(cabinets, func(o owner) bool { return e.draft != nil || e.borrowed || o.prefix() == e.list.cabinet })
}
