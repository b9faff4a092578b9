package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// sawIn reports whether the author saw the assignment by which the cabinet o holds f.
func (d *delta) sawIn(f *receivedRecord, o owner) bool {
	if p := f.Passed; p != nil {
		department, isDepartment := o.departmentName()
		passed := fax.Names(p.Accounts, o.Name) || isDepartment && fax.Names(p.Departments, department)
		if passed && !d.saw("passed", f.ID, p.By, number64(uint64(p.At))) {
			return false
		}
	}
	return d.saw("holder", f.ID, o.prefix())
}

// seenCabinets returns the cabinets in which c moves f; selected reports whether the fields of c
// select a cabinet now. A merge leaves out those that got or reopened the fax since the author saw
// it. The fax then also stays in the list of everybody's faxes, where an unread fax is noticed.
func (c MoveFaxes) seenCabinets(d *delta, f *receivedRecord, selected func(owner) bool) (in []owner) {
	hides, unseen := c.Action == fax.ActionDone || c.Action == fax.ActionTrash || c.Action == fax.ActionJunk, false
	for _, o := range f.owners() {
		switch s := f.stateIn(o); {
		case !selected(o) && !(d.merging() && d.sawIn(f, o)):
		case d.sawIn(f, o) && (!hides || s != trayState{} || d.saw("open", f.ID, o.prefix()) && d.sawTurn(f, o)):
			in = append(in, o)
		case s.after(c.Action) != s:
			unseen = true
		}
	}
	if unseen {
		d.conflict(fax.ConflictChanged, f.ID)
	}
	return slices.DeleteFunc(in, func(o owner) bool { return unseen && hides && o == owner{} })
}

// seenAssignments returns c without the assignments that have been withdrawn or renewed since the
// author saw f.
func (c WithdrawFax) seenAssignments(d *delta, f *receivedRecord) WithdrawFax {
	if d.basis == nil {
		return c
	}
	holders := f.owners()
	unseen := func(name string) bool {
		i := slices.IndexFunc(holders, func(o owner) bool { return fax.Fold(o.Name) == fax.Fold(name) })
		if i >= 0 && !d.sawIn(f, holders[i]) {
			d.conflict(fax.ConflictChanged, f.ID)
			return true
		}
		return i < 0 && d.merging()
	}
	c.Accounts = slices.DeleteFunc(slices.Clone(c.Accounts), unseen)
	c.Departments = slices.DeleteFunc(slices.Clone(c.Departments), func(name string) bool { return unseen(departmentOwner(name, 0).Name) })
	return c
}

// reopenAbandoned reopens f in the list of everybody's faxes if a withdrawal has left it with
// nobody, and either always is set or its author saw other recipients. There it is listed as
// unassigned.
func (d *delta) reopenAbandoned(f *receivedRecord, always bool) {
	if len(f.Assigned)+len(f.Departments) == 0 && !f.Junk && (always || !d.saw("abandoned", f.ID)) {
		d.setTray(f, owner{}, trayState{})
	}
}

// shareWith lets c take a fax that others got during a partition. Each of them may have acted on
// it, so all keep it and all are notified.
func (c TakeFax) shareWith(d *delta, others []owner) error {
	if _, err := c.AssignFax.apply(d); err != nil || d.authorRemoved() {
		return err
	}
	if f := load[receivedRecord](d, inReceived, c.ID); d.usesRevision6() && f != nil && !f.isFor(d.basis.author) {
		return nil // see AssignFax.admit
	}
	d.reportTaken(c.ID, c.Accounts, others)
	return nil
}

// reportTaken notifies the takers of a fax, and the others who got it during the partition, of each other.
func (d *delta) reportTaken(id string, takers []string, others []owner) {
	d.conflict(fax.ConflictTaken, id, namesOf(others)...)
	for _, o := range others {
		d.basis.conflicts = append(d.basis.conflicts, conflictRecord{Author: o,
			MergeConflict: fax.MergeConflict{Fax: id, Action: "take", Reason: fax.ConflictTaken, Names: takers}})
	}
}

// Claimed reports whether an account holds a received fax through ClaimFax, or as a deputy.
func (l *Ledger) Claimed(id, account string) (bool, error) {
	f, err := read[receivedRecord](l, inReceived, id, "received fax", id)
	return f.isClaimant(account) || f.isDeputy(account), err
}
