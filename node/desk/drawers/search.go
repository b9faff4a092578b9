package drawers

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/cabinet"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

// SearchFaxes lists the received and outgoing faxes that match q and that the caller may see,
// newest first. An API token needs the scope inbox, and for outgoing faxes also status. If q has no
// time zone, dates are read in the zone of the account's profile, or else in the node's.
func (d Drawers) SearchFaxes(ctx context.Context, q fax.Query) ([]fax.Item, error) {
	if q.ToDo {
		q.Words, q.Trays, q.All = "", nil, false
	}
	if err := checkQuery(q); err != nil {
		return nil, err
	}
	a, err := d.WhoFor(fax.ScopeInbox, 0)
	if err == nil && listsOutgoing(q) {
		_, err = d.WhoFor(fax.ScopeStatus, 0)
	}
	if err != nil {
		return nil, err
	}
	if q.Limit <= 0 || q.Limit > ledger.MaxList {
		q.Limit = ledger.MaxList
	}
	items, err := d.search(ctx, a, q)
	if err == nil && q.AddNear && q.Words != "" && len(items) < q.Limit {
		var near []fax.Item
		q.Near, q.After, q.Limit = true, q.NearAfter, fax.MaxNear
		near, err = d.search(ctx, a, q)
		items = append(items, near...)
	}
	views := a.Key == "" || a.Scopes.Has(fax.ScopeView)
	if err == nil && q.Details && views {
		err = sight.Of(d.Office, a).AddDetails(items)
	}
	if err == nil && q.Details && views {
		err = d.Ledger.AddTasks(items, sight.WorkerOf(a, q.Department), access.Now())
	}
	faxes := slices.DeleteFunc(slices.Clone(items), func(i fax.Item) bool { return i.Received == nil && i.Job == nil })
	how, captions := disclosure.Listed, q.Captions && views
	if captions {
		d.addCaptions(faxes)
	}
	if q.Words != "" {
		how = disclosure.Found
	}
	d.DiscloseItems(a, how, faxes, captions)
	return items, err
}

func listsOutgoing(q fax.Query) bool { return q.Drawer != fax.Received && !q.Unassigned }

func (d Drawers) search(ctx context.Context, a fax.Account, q fax.Query) ([]fax.Item, error) {
	cabinets, err := d.selectCabinets(a, q)
	if err != nil {
		return nil, err
	}
	if q.ToDo {
		return d.listInbox(ctx, a, q)
	}
	var words *search.Query
	if q.Words != "" || q.Unassigned {
		if q.Locale.Zone == nil {
			if q.Locale.Zone, err = d.zoneOf(a); err != nil {
				return nil, err
			}
		}
		compiled, err := d.cfg.Books.Query(ctx, a, fax.Search{Words: q.Words, Unassigned: q.Unassigned, Locale: q.Locale})
		if err != nil {
			return nil, err
		}
		words = &compiled
	}
	switch {
	case !q.Near:
		return d.find(ctx, a, cabinets, q, words)
	case words == nil:
		return nil, nil
	}
	near, err := words.Near()
	var items []fax.Item
	q.Limit = min(q.Limit, fax.MaxNear)
	for i := 0; i < len(near) && q.Limit > 0 && err == nil; i++ {
		var more []fax.Item
		more, err = d.find(ctx, a, cabinets, q, &near[i])
		for _, item := range more {
			item.Near = true
			items, q.Limit = append(items, item), q.Limit-1
		}
	}
	return items, err
}

// find lists the faxes in the cabinets that q selects and that match words, which may be nil.
func (d Drawers) find(ctx context.Context, a fax.Account, cabinets []cabinet.Cabinet, q fax.Query, words *search.Query) ([]fax.Item, error) {
	candidates := words
	if q.Label != "" && !q.Unseen { // the index does not know what is unread
		candidates = cmp.Or(words, &search.Query{}).Containing(q.Label)
	}
	items, err := filterExactly(q, func(q fax.Query) ([]fax.Item, error) { return d.listPage(ctx, a, cabinets, q, candidates) })
	if words != nil && !q.NoSnippets {
		d.cfg.Pages.AddSnippets(ctx, *words, items)
	}
	return items, err
}

// listPage is find without the exact filters and the snippets.
func (d Drawers) listPage(ctx context.Context, a fax.Account, cabinets []cabinet.Cabinet, q fax.Query, words *search.Query) (_ []fax.Item, err error) {
	var faxes []fax.ReceivedFax
	var jobs []fax.Job
	if !q.Outgoing && (q.Drawer == "" || q.Drawer == fax.Received) {
		p := ledger.Page{After: q.After.Or0(), Since: q.Since, Viewer: a.Name, Limit: q.Limit, Trays: q.Trays, Unseen: q.Unseen}
		if faxes, err = d.Ledger.ReceivedInCabinets(ctx, inLedger(cabinets), p, words); err != nil {
			return nil, err
		}
	}
	if f, visible := jobFilter(a, cabinets, q); listsOutgoing(q) && visible {
		if words == nil {
			jobs, err = d.Ledger.Jobs(f)
		} else {
			jobs, err = d.Ledger.FindJobs(ctx, f, *words)
		}
	}
	d.Waits(jobs)
	return newestFirst(faxes, jobs, q.Limit), err
}

// zoneOf returns the time zone in the account's profile, or nil if the profile names no valid zone.
func (d Drawers) zoneOf(a fax.Account) (*time.Location, error) {
	p, err := d.cfg.Books.Under(d.Person).ProfileOf(a)
	name := p.Get("web.zone")
	if err != nil || name == "" {
		return nil, err
	}
	zone, _ := time.LoadLocation(name) // the web client ignores an unknown name too
	return zone, nil
}

func checkQuery(q fax.Query) error {
	switch {
	case q.Drawer != "" && !slices.Contains(fax.Drawers[:], q.Drawer):
		return fax.Errorf(fax.Invalid, "unknown drawer %.40q; use received, pending, sent or failed", q.Drawer)
	case slices.ContainsFunc(q.Trays, func(t fax.Tray) bool { return !slices.Contains(sight.AllTrays, t) }):
		return fax.Errorf(fax.Invalid, "unknown tray; use open, done, trash or junk")
	case q.Oldest && !q.ToDo:
		return fax.Errorf(fax.Invalid, "only the inbox can be listed oldest first")
	case q.Unseen && !q.ToDo && (q.Words != "" || q.Unassigned):
		return fax.Errorf(fax.Invalid, "the unread filter cannot be combined with a search")
	case q.Own && q.All, (q.Own || q.All) && q.Department != "":
		return fax.Errorf(fax.Invalid, "select your own faxes, a department's or everybody's, but only one of these")
	}
	return nil
}

// selectCabinets returns the fax collections (the account's own, a department's or everybody's)
// that q searches, or an error if the account may not see them.
func (d Drawers) selectCabinets(a fax.Account, q fax.Query) ([]cabinet.Cabinet, error) {
	in, err := d.Ledger.Memberships(a.Name)
	if err != nil {
		return nil, err
	}
	visible := cabinet.Of(a.Rights, in)
	everybody := visible[len(visible)-1]
	switch name := naming.Composed(q.Department); {
	case q.Own:
		return visible[:1], nil
	case q.All && !everybody.All:
		return nil, fax.Errorf(fax.NotAllowed, "the account %s may not do this; it needs the right %s", a.Name, fax.MaySeeReceived)
	case q.All:
		visible = []cabinet.Cabinet{everybody}
	case name != "":
		i := slices.IndexFunc(visible, func(c cabinet.Cabinet) bool { return fax.Fold(c.Department) == fax.Fold(name) })
		switch {
		case i >= 0:
			visible = visible[i : i+1]
		case everybody.All:
			visible = []cabinet.Cabinet{{Department: name, Drawers: everybody.Drawers}}
		default:
			return nil, sight.NotThere("department", q.Department)
		}
	}
	if q.Drawer != "" && !slices.ContainsFunc(visible, func(c cabinet.Cabinet) bool { return c.Sees(q.Drawer) }) {
		return nil, fax.Errorf(fax.NotAllowed, "the account %s may not do this; it needs the right %s", a.Name, fax.MaySeeAll)
	}
	return visible, nil
}

func inLedger(cabinets []cabinet.Cabinet) (all []ledger.Cabinet) {
	for _, c := range cabinets {
		all = append(all, ledger.Cabinet{All: c.All, Department: c.Department})
	}
	return all
}

// jobFilter converts q to a ledger filter for the outgoing faxes in the given collections.
// visible is false if the account may see no outgoing faxes in any of them.
func jobFilter(a fax.Account, cabinets []cabinet.Cabinet, q fax.Query) (f ledger.JobFilter, visible bool) {
	f = ledger.JobFilter{Drawer: q.Drawer, After: ledger.Place{Submitted: q.After.Or0().At, ID: q.After.Or0().ID}, Since: q.Since, Viewer: a.Name, Limit: q.Limit, Trays: q.Trays, Unseen: q.Unseen}
	for _, c := range cabinets {
		switch {
		case !c.Sees(fax.Sent):
			continue
		case c.All:
			f.Owner, f.In = "", nil
			return f, true
		case c.Department != "":
			f.In = append(f.In, c.Department)
		default:
			f.Owner = a.Name
		}
		visible = true
	}
	return f, visible
}

func newestFirst(faxes []fax.ReceivedFax, jobs []fax.Job, limit int) []fax.Item {
	items := fax.Items(faxes, jobs)
	slices.SortFunc(items, func(a, b fax.Item) int { return search.Compare(*b.Place(), *a.Place()) })
	return items[:min(len(items), limit)]
}
