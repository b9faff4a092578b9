package drawers

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/cabinet"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// CountInbox returns the number of items that SearchFaxes lists for a query with ToDo, Tasks and Details.
func (d Drawers) CountInbox(ctx context.Context) (fax.InboxCount, error) {
	a, err := d.WhoFor(fax.ScopeStatus, 0)
	if err != nil {
		return fax.InboxCount{}, err
	}
	in, err := d.inboxOf(a)
	if err != nil {
		return fax.InboxCount{}, err
	}
	return d.Ledger.CountInbox(ctx, in)
}

// TaskFilters returns the values by which the caller can filter the inbox, or the Waiting list.
func (d Drawers) TaskFilters(ctx context.Context, waiting bool) (fax.TaskFilters, error) {
	a, err := d.WhoFor(access.NoScope, 0)
	if err != nil {
		return fax.TaskFilters{}, err
	}
	in, err := d.inboxOf(a)
	if err != nil {
		return fax.TaskFilters{}, err
	}
	return d.Ledger.TaskFilters(ctx, in, waiting)
}

// listInbox is search for a query with ToDo.
func (d Drawers) listInbox(ctx context.Context, a fax.Account, q fax.Query) ([]fax.Item, error) {
	in, err := d.inboxOf(a)
	if err != nil {
		return nil, err
	}
	if !q.Details || q.Label != "" || q.Owner != "" {
		in.Drafts = slices.DeleteFunc(in.Drafts, func(w ledger.WaitingDraft) bool { return w.Fax == "" })
	}
	q.Department = naming.Composed(q.Department)
	return filterExactly(q, func(q fax.Query) ([]fax.Item, error) {
		items, err := d.Ledger.ListInbox(ctx, in, q)
		d.addWaits(items)
		return items, err
	})
}

// addWaits sets fax.Job.Waits in the outgoing faxes among items.
func (d Drawers) addWaits(items []fax.Item) {
	jobs := make([]fax.Job, 0, len(items))
	for i, item := range items {
		if item.Job != nil {
			jobs = append(jobs, *item.Job)
			items[i].Job = &jobs[len(jobs)-1]
		}
	}
	d.Waits(jobs)
}

// InboxVersion returns a number that changes with the caller's inbox or Waiting list. It is cheap enough to poll.
func (d Drawers) InboxVersion(ctx context.Context) (uint64, error) {
	a, err := d.WhoFor(access.NoScope, 0)
	if err != nil {
		return 0, err
	}
	in, err := d.inboxWithoutDrafts(a)
	if err != nil {
		return 0, err
	}
	return d.Ledger.InboxVersion(ctx, in)
}

func (d Drawers) inboxWithoutDrafts(a fax.Account) (ledger.Inbox, error) {
	in := ledger.Inbox{Account: a.Name, Now: access.Now()}
	memberships, err := d.Ledger.Memberships(a.Name)
	if err != nil {
		return in, err
	}
	cabinets := cabinet.Of(a.Rights, memberships)
	in.Received = inLedger(cabinets)
	in.Outgoing = inLedger(slices.DeleteFunc(cabinets, func(c cabinet.Cabinet) bool { return !c.Sees(fax.Failed) }))
	return in, nil
}

func (d Drawers) inboxOf(a fax.Account) (ledger.Inbox, error) {
	in, err := d.inboxWithoutDrafts(a)
	if err != nil {
		return in, err
	}
	v := sight.Of(d.Office, a)
	drafts, err := v.Drafts(in.Now)
	for _, draft := range drafts {
		h := draft.Handover
		if h == nil || h.Is(fax.HandoverGiven) && !h.Absent && h.Leave.Account == "" {
			continue
		}
		w := ledger.WaitingDraft{Draft: draft, Turn: fax.Turn{At: h.At, Reason: fax.TurnReturned, By: h.Colleague}}
		original, _, err := v.Lookup(draft.Original)
		switch {
		case err != nil:
			return in, err
		case original != nil:
			w.Fax = original.ID
		case draft.Original != "" && h.Is(fax.HandoverReceived): // it cannot be sent, and is the giver's turn
			continue
		}
		if h.Is(fax.HandoverReceived) {
			w.Turn.Reason = fax.TurnHanded
		}
		in.Drafts = append(in.Drafts, w)
	}
	return in, err
}
