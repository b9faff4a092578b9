package ledger

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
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

// openInbox is the content of an Inbox.
type openInbox struct {
	viewer  string // owner.prefix of the account
	lists   []inboxList
	entries []*inboxEntry
	replies map[string]*fax.Draft // by the ref of their original: the drafts that follow its tasks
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

// readInbox returns one entry for each fax or draft in an inbox, in no particular order. It applies q.Tasks,
// q.Waiting and q.Holder.
func (l *Ledger) readInbox(ctx context.Context, in Inbox, q fax.Query) (b openInbox, err error) {
	var drafts []*inboxEntry
	var dormantBefore fax.Millis
	err = l.view(func(st state) (err error) {
		d := newDelta(st, 0)
		dormantBefore = d.dormantBefore(in.Now)
		drafts, err = b.open(d, in, q.Waiting)
		return cmp.Or(err, d.fault)
	})
	if err != nil {
		return b, err
	}
	entries, err := l.entriesIn(ctx, b.lists, dormantBefore, q.Tasks)
	if q.Waiting {
		drafts = nil
	}
	drafted := map[string]bool{}
	for _, e := range drafts {
		drafted[e.ref] = true
	}
	entries = slices.DeleteFunc(entries, func(e *inboxEntry) bool {
		early := e.turn.Reason == fax.TurnLate && e.turn.At >= in.Now && !e.aside
		waits := e.list.section == waitingSection || e.aside && e.turn.At > in.Now || e.answerer == b.viewer
		own := e.list.section == waitingSection && len(e.holders) == 1 && e.holders[0] == in.Account
		return drafted[e.ref] || early || own || waits != q.Waiting || q.Holder != "" && !fax.Names(e.holders, q.Holder)
	})
	entries = append(entries, drafts...)
	newest := map[string]*inboxEntry{}
	for _, e := range entries {
		if e.group != "" && (newest[e.group] == nil || compareEntries(e, newest[e.group]) > 0) {
			newest[e.group] = e
		}
	}
	b.entries = slices.DeleteFunc(entries, func(e *inboxEntry) bool { return e.group != "" && newest[e.group] != e })
	return b, err
}

// CountInbox returns the size of an inbox. After the first call it reads only the faxes that have changed.
func (l *Ledger) CountInbox(ctx context.Context, in Inbox) (fax.InboxCount, error) {
	b, err := l.readInbox(ctx, in, fax.Query{Tasks: true})
	n := fax.InboxCount{Total: len(b.entries)}
	for _, e := range b.entries {
		if b.unseen(e) {
			n.Unseen++
		}
	}
	return n, err
}

// TaskFilters returns the holders and the labels that occur in an inbox, or in its Waiting list.
func (l *Ledger) TaskFilters(ctx context.Context, in Inbox, waiting bool) (fax.TaskFilters, error) {
	b, err := l.readInbox(ctx, in, fax.Query{Tasks: true, Waiting: waiting})
	holders, labels := map[string]bool{}, map[string]bool{}
	for _, e := range b.entries {
		for _, name := range e.holders {
			holders[name] = true
		}
		for _, label := range e.labels {
			labels[label] = true
		}
	}
	return fax.TaskFilters{Holders: slices.Sorted(maps.Keys(holders)), Labels: slices.Sorted(maps.Keys(labels))}, err
}

// ListInbox returns a page of an inbox. It applies the fields of q that fax.Query.ToDo allows, except Label and Owner.
func (l *Ledger) ListInbox(ctx context.Context, in Inbox, q fax.Query) (items []fax.Item, err error) {
	b, err := l.readInbox(ctx, in, q)
	if err != nil {
		return nil, err
	}
	err = l.view(func(st state) (err error) {
		var department owner
		if q.Department != "" {
			department, err = departmentIn(st, q.Department)
		}
		a := newDelta(st, 0).attendance()
		if q.After != nil && !q.Oldest && !q.Details { // release 0.6 has neither option
			q.After = new(b.turnCursor(a.d, *q.After))
		}
		for _, e := range b.selected(a.d, q, department.Born) {
			if item, ok := b.item(a, e); ok {
				items = append(items, item)
			}
			if len(items) == listLimit(q.Limit) {
				break
			}
		}
		return cmp.Or(err, a.d.fault)
	})
	return items, err
}

// selected returns the entries that q selects, in its order. department is the creation index of q.Department.
func (b *openInbox) selected(d *delta, q fax.Query, department uint64) []*inboxEntry {
	direction, unassigned := -1, inboxList{owner{}.prefix(), refReceived, dueSection}
	if q.Oldest {
		direction = 1
	}
	rank := func(urgent bool) int {
		if urgent && q.Tasks {
			return 0
		}
		return 1
	}
	cursorRank := rank(q.After != nil && d.isUrgent(q.After.ID))
	entries := slices.DeleteFunc(b.entries, func(e *inboxEntry) bool {
		return e.place.At < q.Since ||
			q.Before != 0 && e.place.At >= q.Before ||
			q.Label != "" && len(e.labels) == 0 ||
			q.After != nil && cmp.Or(rank(e.urgent)-cursorRank, direction*search.Compare(e.place, *q.After)) <= 0 ||
			q.Drawer != "" && e.drawer != q.Drawer ||
			q.Department != "" && !slices.Contains(e.departments, department) ||
			q.Own && e.list.cabinet != b.viewer ||
			q.Outgoing && e.list.kind != refJob ||
			q.Unassigned && e.list != unassigned ||
			q.Unseen && !b.unseen(e)
	})
	slices.SortFunc(entries, func(x, y *inboxEntry) int {
		return cmp.Or(rank(x.urgent)-rank(y.urgent), direction*compareEntries(x, y))
	})
	return entries
}

// isUrgent reports whether the received fax or job id has fax.UrgentLabel.
func (d *delta) isUrgent(id string) bool {
	f, j := d.recordOf(refOf(id, d.has(inReceived, id)))
	return f != nil && fax.IsUrgent(f.Labels) || j != nil && fax.IsUrgent(j.Labels)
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
