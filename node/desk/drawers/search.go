package drawers

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/attention"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/cabinet"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

// Limits of the To do list.
const (
	toDoPeriod = 30 * 24 * time.Hour // older received and failed faxes are not listed
	maxToDo    = 100
)

// SearchFaxes lists the received and outgoing faxes that match q and that the caller may see,
// newest first. An API token needs the scope inbox, and for outgoing faxes also status. If q has no
// time zone, dates are read in the zone of the account's profile, or else in the node's.
func (d Drawers) SearchFaxes(ctx context.Context, q fax.Query) ([]fax.Item, error) {
	if q.ToDo {
		q = fax.Query{ToDo: true, Label: q.Label, Owner: q.Owner, After: q.After, Limit: q.Limit, Preview: q.Preview}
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
	how, previews := disclosure.Listed, q.Preview && (a.Key == "" || a.Scopes.Has(fax.ScopeView))
	if previews {
		pages.AddPreviews(d.cfg.Books.Texts, items)
	}
	if q.Words != "" {
		how = disclosure.Found
	}
	d.DiscloseItems(a, how, items, previews)
	return items, err
}

func listsOutgoing(q fax.Query) bool { return q.Drawer != fax.Received && !q.Unassigned }

func (d Drawers) search(ctx context.Context, a fax.Account, q fax.Query) ([]fax.Item, error) {
	if q.ToDo {
		items, err := d.toDo(ctx, a, access.Now())
		items = slices.DeleteFunc(items, func(i fax.Item) bool {
			return !matchesExactly(q, i) || q.After != nil && search.Compare(*i.Place(), *q.After) >= 0
		})
		return items[:min(len(items), q.Limit)], err
	}
	cabinets, err := d.selectCabinets(a, q)
	if err != nil {
		return nil, err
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
	if q.Drawer == "" || q.Drawer == fax.Received {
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
	case slices.ContainsFunc(q.Trays, func(t fax.Tray) bool { return t != fax.TrayOpen && t != fax.TrayDone && t != fax.TrayTrash }):
		return fax.Errorf(fax.Invalid, "unknown tray; use open, done or trash")
	case q.Unseen && (q.Words != "" || q.Unassigned):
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

// toDo lists the faxes that wait for the account until they are done: its own received, failed and
// late faxes, those of its departments that no colleague has taken, and the unassigned ones that it
// may see.
func (d Drawers) toDo(ctx context.Context, a fax.Account, now fax.Millis) ([]fax.Item, error) {
	in, err := d.Ledger.Memberships(a.Name)
	if err != nil {
		return nil, err
	}
	p := ledger.Page{Since: max(now-fax.Millis(toDoPeriod.Milliseconds()), 1), Viewer: a.Name, Limit: maxToDo, Trays: []fax.Tray{fax.TrayOpen}}
	faxes, err := d.untaken(ctx, a, in, p)
	if err != nil {
		return nil, err
	}
	if cabinet.SeesAllReceived(a.Rights) {
		q, err := search.Parse(fax.Search{Unassigned: true}, search.Asker{})
		if err != nil {
			return nil, err
		}
		unassigned, err := d.Ledger.ReceivedInCabinets(ctx, []ledger.Cabinet{{All: true}}, p, &q)
		if err != nil {
			return nil, err
		}
		faxes = append(faxes, unassigned...)
	}
	pending := []fax.State{fax.Queued, fax.Held}
	failed, failedErr := d.newestJobs(now, ledger.JobFilter{Owner: a.Name, States: []fax.State{fax.Undone}, Since: p.Since, Trays: p.Trays, Viewer: a.Name, Limit: ledger.MaxList})
	oldest, oldestErr := d.Ledger.Jobs(ledger.JobFilter{Owner: a.Name, States: pending, Oldest: true, Limit: maxToDo})
	newest, newestErr := d.newestJobs(now, ledger.JobFilter{Owner: a.Name, States: pending, Limit: maxToDo})
	jobs, overdue := slices.Concat(failed, oldest, newest), map[string]bool{}
	problems, _ := attention.Abridge(attention.List(now, nil, jobs, nil, 0)) // the others move up as these are done
	for _, m := range problems {
		overdue[m.Name] = m.What != attention.Held // a hold is deliberate
	}
	jobs = slices.DeleteFunc(jobs, func(j fax.Job) bool {
		defer delete(overdue, j.ID) // a job may be among both the oldest and the newest
		return !overdue[j.ID]
	})
	d.Waits(jobs)
	return newestFirst(faxes, jobs, maxToDo), cmp.Or(failedErr, oldestErr, newestErr)
}

// untaken returns the received faxes of the account and its departments that p selects, except those
// that only colleagues handle. It reads at most ledger.MaxList faxes.
func (d Drawers) untaken(ctx context.Context, a fax.Account, in []fax.Membership, p ledger.Page) (faxes []fax.ReceivedFax, err error) {
	mine := inLedger(slices.DeleteFunc(cabinet.Of(a.Rights, in), func(c cabinet.Cabinet) bool { return c.All }))
	isOpenHere := func(h fax.Holder) bool { return h.Tray == fax.TrayOpen && fax.Fold(h.Name) == fax.Fold(a.Name) }
	for read := 0; read < ledger.MaxList && len(faxes) < p.Limit; read += p.Limit {
		page, err := d.Ledger.ReceivedInCabinets(ctx, mine, p, nil)
		if err != nil {
			return nil, err
		}
		for _, f := range page {
			if handlers := f.Handlers(); len(handlers) == 0 || slices.ContainsFunc(handlers, isOpenHere) {
				faxes = append(faxes, f)
			}
			p.After = fax.Place{At: f.At, ID: f.ID}
		}
		if len(page) < p.Limit {
			break
		}
	}
	return faxes, nil
}

// newestJobs returns the newest jobs that match f, including those behind large orders.
func (d Drawers) newestJobs(now fax.Millis, f ledger.JobFilter) ([]fax.Job, error) {
	return attention.Jobs(now, f.Limit, func(after *fax.Place) ([]fax.Job, error) {
		f.After = ledger.Place{Submitted: after.Or0().At, ID: after.Or0().ID}
		return d.Ledger.Jobs(f)
	})
}

func newestFirst(faxes []fax.ReceivedFax, jobs []fax.Job, limit int) []fax.Item {
	items := fax.Items(faxes, jobs)
	slices.SortFunc(items, func(a, b fax.Item) int { return search.Compare(*b.Place(), *a.Place()) })
	return items[:min(len(items), limit)]
}
