package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Departments returns all departments in the order of their folded names.
func (l *Ledger) Departments() (departments []fax.Department, err error) {
	records, err := readAll[departmentRecord](l, inDepartments)
	for i := range records {
		departments = append(departments, records[i].shown())
	}
	return departments, err
}

// Memberships are the departments of the account that has the name now.
func (l *Ledger) Memberships(account string) (in []fax.Membership, err error) {
	err = l.view(func(st state) error {
		d := newDraft(st, 0)
		o := d.owner(account)
		for _, r := range d.departmentsOf(o) {
			in = append(in, fax.Membership{Department: r.Department.Name, Supervisor: r.People[r.place(o)].Supervisor})
		}
		return d.fault
	})
	return in, err
}

// Department returns a department; NotFound.
func (l *Ledger) Department(name string) (fax.Department, error) {
	r, err := read[departmentRecord](l, inDepartments, fax.Fold(name), "department", name)
	return r.shown(), err
}

// departmentIn is whose the drawers of the department are that has a name now;
// NotFound.
func departmentIn(st state, name string) (owner, error) {
	r, err := readOne[departmentRecord](st, inDepartments, fax.Fold(name), "department", name)
	return r.owner(), err
}

// Page chooses from a list of received faxes. The zero value is the newest.
type Page struct {
	After  fax.Place  // those after it only: older ones
	Since  fax.Millis // those received at this time or later only
	Viewer string     // whose view Unseen is; "" if it is not wanted
	Limit  int        // 0 for MaxList
}

// ReceivedAll returns the faxes in everybody's cabinet, the newest first.
func (l *Ledger) ReceivedAll(p Page) (faxes []fax.ReceivedFax, err error) {
	err = l.view(func(st state) error {
		faxes, err = receivedOf(st, []owner{{}}, p)
		return err
	})
	return faxes, err
}

// ReceivedIn returns the faxes in the drawer of a department, the newest first.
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

// ReceivedSeen returns the faxes that the account which has the name now may
// see: those assigned to it and those of its departments, the newest first.
func (l *Ledger) ReceivedSeen(account string, p Page) (faxes []fax.ReceivedFax, err error) {
	err = l.view(func(st state) error {
		owners, err := seenBy(st, account)
		if err != nil {
			return err
		}
		faxes, err = receivedOf(st, owners, p)
		return err
	})
	return faxes, err
}

// SeenBy returns a received fax that the account which has the name now may
// see, as ReceivedSeen lists them; NotFound for any other.
func (l *Ledger) SeenBy(account, id string) (f fax.ReceivedFax, err error) {
	err = l.view(func(st state) error {
		owners, err := seenBy(st, account)
		if err != nil {
			return err
		}
		f, err = filedWith(st, owners, id)
		return err
	})
	return f, err
}

// FiledIn returns a received fax in the drawer of a department; NotFound for any
// other.
func (l *Ledger) FiledIn(department, id string) (f fax.ReceivedFax, err error) {
	err = l.view(func(st state) error {
		o, err := departmentIn(st, department)
		if err != nil {
			return err
		}
		f, err = filedWith(st, []owner{o}, id)
		return err
	})
	return f, err
}

// filedWith gives a received fax that is in the drawer of one of the owners;
// NotFound for any other.
func filedWith(st state, owners []owner, id string) (fax.ReceivedFax, error) {
	r, err := readOne[receivedRecord](st, inReceived, id, "received fax", id)
	switch {
	case err != nil:
		return fax.ReceivedFax{}, err
	case !slices.ContainsFunc(owners, func(o owner) bool { return st.has(inDrawers, drawerKey(o, r.At, r.ID)) }):
		return fax.ReceivedFax{}, notThere("received fax", id)
	}
	return r.ReceivedFax, nil
}

// seenBy is an account and its departments, as drawers are filed. Nobody sees
// what is everybody's.
func seenBy(st state, account string) ([]owner, error) {
	if account == "" {
		return nil, nil
	}
	d := newDraft(st, 0)
	o := d.owner(account)
	owners := []owner{o}
	for _, r := range d.departmentsOf(o) {
		owners = append(owners, r.owner())
	}
	return owners, d.fault
}

// receivedOf are the faxes in the drawers of owners, each once. It costs what it
// returns, however full the drawers are.
func receivedOf(st state, owners []owner, p Page) ([]fax.ReceivedFax, error) {
	var w walk
	for _, o := range owners {
		w.down(st, inDrawers, drawerPrefix(o), Place{p.After.At, p.After.ID}.at())
	}
	return receivedAmong(st, w.next, p)
}

// receivedAmong reads a page of faxes by their ids.
func receivedAmong(st state, next idSource, p Page) (faxes []fax.ReceivedFax, err error) {
	unseen, err := unseenBy(st, p.Viewer)
	if err != nil {
		return nil, err
	}
	for last := ""; len(faxes) < listLimit(p.Limit); {
		id, ok := next()
		if !ok {
			break
		}
		if id == last { // it lies in more than one of them
			continue
		}
		last = id
		r, err := readIn[receivedRecord](st, inReceived, id)
		if err != nil {
			return nil, err
		}
		if r.At < p.Since {
			break
		}
		r.Unseen = unseen(refReceived + id)
		r.Unread = p.Viewer != "" && r.Unseen && !st.has(inCounts, seersKey(refReceived+id))
		faxes = append(faxes, r.ReceivedFax)
	}
	return faxes, nil
}

// JobIn returns a job that lies in the drawers of one of the departments;
// NotFound for any other.
func (l *Ledger) JobIn(departments []string, id string) (job fax.Job, err error) {
	err = l.view(func(st state) error {
		r, err := readOne[jobRecord](st, inJobs, id, "job", id)
		if err != nil {
			return err
		}
		for _, name := range departments {
			o, err := departmentIn(st, name)
			if err == nil && slices.ContainsFunc(r.filed(), o.is) {
				job = r.Job
				return nil
			}
		}
		return notThere("job", id)
	})
	return job, err
}
