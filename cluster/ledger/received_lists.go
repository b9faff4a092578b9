package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// departmentIn returns the key under which a department's faxes are indexed, or a NotFound
// error.
func departmentIn(st state, name string) (owner, error) {
	r, err := readOne[departmentRecord](st, inDepartments, fax.Fold(name), "department", name)
	return r.owner(), err
}

// Page holds the pagination options for a list of received faxes. The zero value selects
// the newest faxes.
type Page struct {
	After  fax.Place  // only faxes older than this position
	Since  fax.Millis // only faxes received at or after this time
	Viewer string     // account for which Unseen is computed; "" for none
	Limit  int        // 0 for MaxList

	Trays  []fax.Tray // empty for open and done
	Unseen bool       // only faxes that Viewer has not read; not for searches
	Unread bool       // only faxes that nobody has read; not for searches
}

// ReceivedAll returns the received faxes of the whole cluster, newest first.
func (l *Ledger) ReceivedAll(p Page) (faxes []fax.ReceivedFax, err error) {
	err = l.view(func(st state) error {
		faxes, err = receivedOf(st, []owner{{}}, p)
		return err
	})
	return faxes, err
}

// ReceivedIn returns a department's received faxes, newest first.
func (l *Ledger) ReceivedIn(department string, p Page) (faxes []fax.ReceivedFax, err error) {
	err = l.view(func(st state) error {
		o, err := departmentIn(st, department)
		if err != nil {
			return err
		}
		faxes, err = receivedOf(st, []owner{o}, p)
		return err
	})
	return faxes, err
}

// ReceivedSeen returns the received faxes visible to an account, newest first: those
// assigned to it and those of its departments.
func (l *Ledger) ReceivedSeen(account string, p Page) (faxes []fax.ReceivedFax, err error) {
	err = l.view(func(st state) error {
		owners, err := visibleOwners(st, account)
		if err != nil {
			return err
		}
		faxes, err = receivedOf(st, owners, p)
		return err
	})
	return faxes, err
}

// SeenBy returns a received fax if it is assigned to the account or one of its departments,
// and a NotFound error otherwise.
func (l *Ledger) SeenBy(account, id string) (f fax.ReceivedFax, err error) {
	err = l.view(func(st state) error {
		owners, err := visibleOwners(st, account)
		if err != nil {
			return err
		}
		f, err = receivedWith(st, owners, id)
		return err
	})
	return f, err
}

// FiledIn returns a received fax if it is assigned to the department, and a NotFound error
// otherwise.
func (l *Ledger) FiledIn(department, id string) (f fax.ReceivedFax, err error) {
	err = l.view(func(st state) error {
		o, err := departmentIn(st, department)
		if err != nil {
			return err
		}
		f, err = receivedWith(st, []owner{o}, id)
		return err
	})
	return f, err
}

// receivedWith returns a received fax if it is in an inbox of one of the owners, and a NotFound
// error otherwise.
func receivedWith(st state, owners []owner, id string) (fax.ReceivedFax, error) {
	r, err := readOne[receivedRecord](st, inReceived, id, "received fax", id)
	switch {
	case err != nil:
		return fax.ReceivedFax{}, err
	case !slices.ContainsFunc(owners, func(o owner) bool { return st.has(inDrawers, drawerKey(r.indexedAs(o), r.At, r.ID)) }):
		return fax.ReceivedFax{}, errNotFound("received fax", id)
	}
	d := newDelta(st, 0)
	f := d.attendance().public(&r)
	return f, d.fault
}

// visibleOwners returns the account and its departments, whose faxes it can see. The
// cluster-wide fax list is never included.
func visibleOwners(st state, account string) ([]owner, error) {
	if account == "" {
		return nil, nil
	}
	d := newDelta(st, 0)
	o := d.owner(account)
	owners := []owner{o}
	for _, r := range d.departmentsOf(o) {
		owners = append(owners, r.owner())
	}
	return owners, d.fault
}

// receivedOf returns the distinct faxes in the owners' inboxes. The cost is proportional to
// the size of the result.
func receivedOf(st state, owners []owner, p Page) ([]fax.ReceivedFax, error) {
	var w walk
	lists := receivedLists(owners, p.Trays)
	for _, o := range lists {
		w.down(st, inDrawers, drawerPrefix(o), Place{p.After.At, p.After.ID}.at())
	}
	return receivedAmong(st, w.next, lists, p)
}

// receivedAmong loads the received faxes whose ids nextID yields, within the limits of p. The
// ids come from the given fax lists, which determine each result's Tray (open, done or trash).
func receivedAmong(st state, nextID idSource, lists []owner, p Page) (faxes []fax.ReceivedFax, err error) {
	unseen, err := unseenBy(st, p.Viewer)
	if err != nil {
		return nil, err
	}
	present := newDelta(st, 0).attendance()
	for last := ""; len(faxes) < listLimit(p.Limit); {
		id, ok := nextID()
		if !ok {
			break
		}
		if id == last { // in more than one drawer
			continue
		}
		last = id
		if p.Unseen && !unseen(refReceived+id) {
			continue
		}
		r, err := readIn[receivedRecord](st, inReceived, id)
		if err != nil {
			return nil, err
		}
		if r.At < p.Since {
			break
		}
		if p.Unread && !present.d.awaitsReader(&r) {
			continue
		}
		r.Tray = r.trayAmong(lists)
		r.Unseen = r.Tray == fax.TrayOpen && unseen(refReceived+id)
		r.Unread = p.Viewer != "" && r.Tray == fax.TrayOpen && present.d.awaitsReader(&r)
		faxes = append(faxes, present.public(&r))
	}
	return faxes, present.d.fault
}

// ReadMarks returns Unseen and Unread of a received fax as an account's lists show them. seesAll adds the list of
// everybody's faxes.
func (l *Ledger) ReadMarks(account string, seesAll bool, id string) (unseen, unread bool, err error) {
	err = l.view(func(st state) error {
		owners, err := visibleOwners(st, account)
		if err != nil {
			return err
		}
		if !st.has(inReceived, id) {
			return errNotFound("received fax", id)
		}
		if seesAll {
			owners = append(owners, owner{})
		}
		only := func() (string, bool) { return id, true }
		listed, err := receivedAmong(st, only, receivedLists(owners, trays[:]), Page{Viewer: account, Limit: 1})
		if len(listed) > 0 {
			unseen, unread = listed[0].Unseen, listed[0].Unread
		}
		return err
	})
	return unseen, unread, err
}

// JobIn returns a job if it belongs to one of the departments, and a NotFound error
// otherwise.
func (l *Ledger) JobIn(departments []string, id string) (job fax.Job, err error) {
	err = l.view(func(st state) error {
		r, err := readOne[jobRecord](st, inJobs, id, "job", id)
		if err != nil {
			return err
		}
		for _, name := range departments {
			o, err := departmentIn(st, name)
			if err == nil && slices.ContainsFunc(r.owners(), o.is) {
				job = r.Job
				return nil
			}
		}
		return errNotFound("job", id)
	})
	return job, err
}
