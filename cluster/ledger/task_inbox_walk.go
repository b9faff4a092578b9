package ledger

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// walkInbox calls visit with one entry for each fax or draft in b. It applies the query's Tasks, Waiting, Own
// and Holder. The longest list comes first, in the direction of the query, and is neither copied nor grouped.
func (l *Ledger) walkInbox(ctx context.Context, b *openInbox, visit func(*inboxEntry)) error {
	return l.withIndex(ctx, b.lists, b.dormantBefore, func(x *inboxIndex) {
		var longest inboxList
		for _, list := range b.lists {
			if list.kind == refReceived && len(x.lists[list]) > len(x.lists[longest]) { // it has one entry of a group at most
				longest = list
			}
		}
		others := slices.Clone(b.drafts)
		for _, list := range b.lists {
			if list != longest {
				others = append(others, filter(x.lists[list], func(e *inboxEntry) bool { return b.shows(x, e) })...)
			}
		}
		if !b.query.Oldest {
			slices.Reverse(others) // nextEntries then skips most of them
		}
		best := map[string]*inboxEntry{}
		for _, e := range others {
			if e.group != "" && (best[e.group] == nil || b.prefers(e, best[e.group])) {
				best[e.group] = e
			}
		}
		entries := x.lists[longest]
		for i, e := range entries {
			if !b.query.Oldest {
				e = entries[len(entries)-1-i]
			}
			switch rival := best[e.group]; {
			case !b.shows(x, e):
			case rival == nil:
				visit(e)
			case b.prefers(e, rival):
				best[e.group] = e
				visit(e)
			}
		}
		for _, e := range others {
			if e.group == "" || best[e.group] == e {
				visit(e)
			}
		}
	})
}

// prefers reports whether e rather than rival stands for their group: the newer entry, or else that of the earlier list.
// An answer for a department does not replace the viewer's own task.
func (b *openInbox) prefers(e, rival *inboxEntry) bool {
	forTeam := func(e *inboxEntry) bool { return e.list.cabinet != b.viewer && e.turn.Reason == fax.TurnAnswered }
	if forTeam(e) != forTeam(rival) {
		return forTeam(rival)
	}
	order := compareEntries(e, rival)
	return order > 0 || order == 0 && slices.Index(b.lists, e.list) < slices.Index(b.lists, rival.list)
}

// shows reports whether an entry of one of b's lists belongs to the inbox, or with Query.Waiting to that list.
func (b *openInbox) shows(x *inboxIndex, e *inboxEntry) bool {
	q := &b.query
	early := e.turn.Reason == fax.TurnLate && e.turn.At >= b.Now && !e.aside
	waits := e.list.section == waitingSection || e.filing || e.aside && e.turn.At > b.Now || e.answerer == b.viewer
	own := e.list.section == waitingSection && len(e.holders) == 1 && e.holders[0] == b.Account
	if b.drafted[e.ref] || early || own || waits != q.Waiting || q.Holder != "" && !fax.Names(e.holders, q.Holder) {
		return false
	}
	if q.Own && e.list.cabinet != b.viewer {
		return false
	}
	// An original stands for its failed reply. Without Query.Tasks, the sender keeps the reply too.
	folds := e.original != "" && (q.Tasks || e.list.section != dueSection)
	return !folds || !slices.ContainsFunc(x.byRef[e.original], func(original *inboxEntry) bool {
		return slices.Contains(b.lists, original.list.whole())
	})
}

// nextEntries returns the first n entries that the query selects, in its order.
func (l *Ledger) nextEntries(ctx context.Context, b *openInbox, n int) (page []*inboxEntry, err error) {
	q, unassigned := &b.query, inboxList{owner{}.prefix(), refReceived, dueSection}
	var department owner
	if q.Department != "" {
		err = l.view(func(st state) (err error) {
			department, err = departmentIn(st, q.Department)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	cursor := &inboxEntry{place: q.After.Or0(), urgent: q.AfterUrgent}
	err = l.walkInbox(ctx, b, func(e *inboxEntry) {
		skip := len(page) == n && b.compare(e, page[n-1]) >= 0 ||
			q.After != nil && b.compare(e, cursor) <= 0 ||
			e.place.At < q.Since ||
			q.Before != 0 && e.place.At >= q.Before ||
			q.Label != "" && len(e.labels) == 0 ||
			q.Drawer != "" && e.drawer != q.Drawer ||
			q.Department != "" && !slices.Contains(e.departments, department.Born) ||
			q.Outgoing && e.list.kind != refJob ||
			q.Unassigned && e.list != unassigned ||
			q.Unseen && !b.unseen(e)
		if !skip {
			i, _ := slices.BinarySearchFunc(page, e, b.compare)
			page = slices.Insert(page[:min(len(page), n-1)], i, e)
		}
	})
	return page, err
}

// compare orders two entries as the query lists them.
func (b *openInbox) compare(x, y *inboxEntry) int {
	switch {
	case b.query.Tasks && x.urgent && !y.urgent:
		return -1
	case b.query.Tasks && y.urgent && !x.urgent:
		return 1
	case b.query.Oldest:
		return search.Compare(x.place, y.place)
	}
	return search.Compare(y.place, x.place)
}
