package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Assignment describes the recipients that one command added to a received fax.
type Assignment struct {
	By          string     `msgpack:"b"`
	At          fax.Millis `msgpack:"t"`
	Accounts    []string   `msgpack:"a,omitempty"`
	Departments []string   `msgpack:"dp,omitempty"`
}

// PassFax is like AssignFax, and also stores the Assignment so that its author can undo it. For
// recipients that already have the fax, it moves the fax back to the open tray.
type PassFax struct {
	AssignFax `msgpack:",inline"`
}

func (c PassFax) apply(d *delta) (*fax.Job, error) {
	old := load[receivedRecord](d, inReceived, c.ID)
	if _, err := c.AssignFax.apply(d); err != nil {
		return nil, err
	}
	f := load[receivedRecord](d, inReceived, c.ID)
	if old == nil || f == nil {
		return nil, nil // the record is damaged, and d.fault is set
	}
	added := func(now, before []string) []string {
		return slices.DeleteFunc(slices.Clone(now), func(name string) bool { return fax.Names(before, name) })
	}
	f.Passed = &Assignment{who(c.By, c.Node), c.At, added(f.Assigned, old.Assigned), added(f.Departments, old.Departments)}

	before := f.location()
	accounts, _ := d.lookupAccounts(c.Accounts)
	departments, _ := d.lookupDepartments(c.Departments) // AssignFax has checked the names
	c.startTurns(d, f, accounts, departments)
	named := slices.Clone(accounts)
	for _, r := range departments {
		named = append(named, r.owner())
	}
	for _, o := range named {
		d.setTray(f, o, trayState{})
	}
	d.store(inReceived, f.ID, *f)
	d.moved(&before, f.location())
	d.log(before.ref, timelineEntry{Action: fax.ActionSend, By: c.By, At: c.At, To: labelsOf(named)})
	if c.Hand {
		c.handOver(d, f, old, accounts)
	}
	return nil, nil
}

// trackAssignment prepares f for being given to accounts and departments, and stores it. They
// succeed any absent recipient, and the fax leaves everybody's trash.
func (d *delta) trackAssignment(f *receivedRecord, accounts []owner, departments []*departmentRecord) {
	if len(accounts)+len(departments) == 0 { // a merge has skipped them all
		return
	}
	f.Successors = nil
	if d.attendance().waitsForAbsent(f) {
		f.Successors = slices.Clone(accounts)
		for _, r := range departments {
			f.Successors = append(f.Successors, r.owner())
		}
	}
	before := f.location()
	if d.setTray(f, owner{}, f.stateIn(owner{}).after(fax.ActionRestore)) {
		d.moved(&before, f.location())
	}
	d.store(inReceived, f.ID, *f)
}

// LastAssignment returns the recipients that the latest PassFax command added to a received
// fax, except those withdrawn since. The result is zero if there was no such command.
func (l *Ledger) LastAssignment(id string) (Assignment, error) {
	f, err := read[receivedRecord](l, inReceived, id, "received fax", id)
	if err != nil || f.Passed == nil {
		return Assignment{}, err
	}
	a := *f.Passed
	a.Accounts = slices.DeleteFunc(a.Accounts, func(name string) bool { return !fax.Names(f.Assigned, name) })
	a.Departments = slices.DeleteFunc(a.Departments, func(name string) bool { return !fax.Names(f.Departments, name) })
	return a, nil
}
