package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// WithdrawFax removes the assignment of a received fax to accounts or departments. Access
// granted in other ways remains. It fails with NotFound if one of the assignments does not
// exist.
type WithdrawFax struct {
	ID          string     `msgpack:"id"`
	Accounts    []string   `msgpack:"a"`
	Departments []string   `msgpack:"dp,omitempty"`
	By          string     `msgpack:"b"`
	Node        string     `msgpack:"d"`
	At          fax.Millis `msgpack:"t"`
	// Reopen reopens the fax in the list of everybody's faxes if no recipient is left.
	Reopen bool `msgpack:"ro,omitempty"`
	// Release means that the only account gives the fax back, so that unfinished work goes on. It needs Revision9.
	Release bool `msgpack:"rl,omitempty"`
}

func (c WithdrawFax) apply(d *delta) (*fax.Job, error) {
	f := load[receivedRecord](d, inReceived, c.ID)
	if f == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no received fax %.80q", c.ID)
	}
	if n := len(c.Accounts) + len(c.Departments); n == 0 || len(c.Accounts) > fax.MaxAssign || len(c.Departments) > fax.MaxDepartmentsOf {
		return nil, fax.RewordedErrorf(fax.Invalid, "specify 1 to %d accounts or departments from which to withdraw the fax", fax.MaxAssign)
	}
	if c = c.seenAssignments(d, f); len(c.Accounts)+len(c.Departments) == 0 {
		return nil, nil
	}
	before, former := f.location(), slices.Clone(f.DepBorn)
	var gone []owner
	for _, name := range c.Accounts {
		i := f.indexOf(name)
		if i < 0 || fax.Names(namesOf(gone), name) {
			return nil, fax.Errorf(fax.NotFound, "the fax %s is not assigned to %.80q", c.ID, name)
		}
		gone = append(gone, owner{f.Assigned[i], f.Born[i]})
	}
	if d.usesRevision9() && !slices.ContainsFunc(gone, d.actor(actionOf(c).account()).is) { // not by emptying one's own trash
		c.withdrawParts(d, f, gone)
	}
	tasks := c.tasks(d, f)
	var reopened []owner
	if c.Release && len(gone) == 1 {
		reopened = d.reopenReleased(f, gone[0], c.At)
	}
	gone = d.unassign(f, gone...)
	for _, name := range c.Departments {
		i := f.departmentIndex(name, c.Reopen) // commands with Reopen are newer than any released log
		if i < 0 {
			return nil, fax.Errorf(fax.NotFound, "the fax %s is not in the department %.80q", c.ID, name)
		}
		d.unassignDepartment(f, i)
	}
	reopened = append(reopened, d.reopenUnfinished(f, tasks, c.At)...)
	d.reopenAbandoned(f, c.Reopen)
	d.restartAge(f, former, c.At)
	d.storeMoved(f, before)
	d.record(stamp{c.By, c.Node, c.At}.entry("withdraw", f.ID, "from "+list(c.Accounts)+ofDepartments(c.Departments)), gone...)
	d.log(before.ref, timelineEntry{Action: fax.ActionWithdraw, By: c.By, At: c.At, To: recipientLabels(c.Accounts, c.Departments)})
	d.notifyRecipients(f, gone, fax.EventWithdrawn, c.Node, c.At)
	people := union(filter(reopened, owner.isPerson), d.membersOf(reopened...))
	people = filter(people, func(o owner) bool { return !containsOwner(gone, o) })
	d.markUnread(f, people)
	for _, o := range people {
		d.notify(o, f.event(fax.EventAssigned, c.Node, c.At))
	}
	return nil, nil
}

// tasks returns the tasks that c takes back.
func (c WithdrawFax) tasks(d *delta, f *receivedRecord) []turnMark {
	if !c.Reopen || !d.usesRevision9() {
		return nil
	}
	labels := recipientLabels(c.Accounts, c.Departments)
	return filter(d.attendance().graphOf(f).turns, func(t turnMark) bool { return fax.Names(labels, t.Owner.label()) })
}

// reopenUnfinished opens f again for the people who still have it, if the withdrawn tasks have left it in no inbox
// and no department, and one of those people has only helped: their copy is done although they have not finished
// it. It returns them. The caller must store f.
func (d *delta) reopenUnfinished(f *receivedRecord, withdrawn []turnMark, at fax.Millis) []owner {
	if len(withdrawn) == 0 {
		return nil
	}
	g, left := d.attendance().graphOf(f), f.recipients()
	homeless := func(l taskLink) bool { return l.from != owner{} && !containsOwner(left, l.from) }
	helped := func(o owner) bool {
		passedOn := func(t turnMark) bool { return t.Turn.By == o.Name }
		return f.hasAsMember(o) || slices.ContainsFunc(withdrawn, passedOn) || slices.ContainsFunc(g.linksAbove(o), homeless)
	}
	if len(g.turns) > 0 || slices.ContainsFunc(left, owner.isDepartment) || !slices.ContainsFunc(left, helped) {
		return nil
	}
	for _, o := range left {
		d.setTray(f, o, trayState{})
	}
	d.startTurn(f, fax.Turn{At: at, Reason: fax.TurnReceived}, left...)
	return left
}

// reopenReleased opens f again where it came from, if a person gives back a task and the fax is closed there.
// It returns those cabinets. The caller must store f.
func (d *delta) reopenReleased(f *receivedRecord, person owner, at fax.Millis) (origins []owner) {
	g := d.attendance().graphOf(f)
	if g.turn(person) == nil {
		return nil
	}
	f.Successors = nil // if the origins are absent, the fax is unassigned again
	others := filter(f.recipients(), func(o owner) bool { return !f.actsFor(o, person) })
	for _, l := range g.linksTo(person) {
		origins = union(origins, filter(others, l.from.is))
	}
	if len(origins) == 0 {
		for _, r := range d.returnsTo(f, person) {
			origins = append(origins, r.owner())
		}
	}
	if len(origins) == 0 {
		origins = others
	}
	if len(origins) == 0 || slices.ContainsFunc(origins, func(o owner) bool { return f.stateIn(o) == trayState{} }) {
		return nil
	}
	for _, o := range origins {
		d.setTray(f, o, trayState{})
	}
	d.startTurn(f, fax.Turn{At: at, Reason: fax.TurnReturned, By: person.Name}, origins...)
	return origins
}

// departmentIndex returns the index of a department in f.Departments, or -1. Removed departments
// stay in that list, so a name can occur twice; newest selects the one that was created last.
func (f *receivedRecord) departmentIndex(name string, newest bool) int {
	found := -1
	for i, have := range f.Departments {
		if fax.Fold(have) == fax.Fold(name) && (found < 0 || newest && f.DepBorn[i] > f.DepBorn[found]) {
			found = i
		}
	}
	return found
}

// unassign takes f from accounts and their deputies, and returns all that lost it. The caller must
// store f.
func (d *delta) unassign(f *receivedRecord, accounts ...owner) (gone []owner) {
	f.KeptFor = d.keptFor(f)
	for _, o := range accounts {
		if !f.isFor(o) {
			continue
		}
		if d.usesRevision9() { // the person may get f again as a deputy, and must not resume the former work
			d.returnTaken(f, o)
			f.bypassAsker(o)
		}
		i := f.indexOf(o.Name)
		f.Assigned, f.Born, gone = slices.Delete(f.Assigned, i, i+1), slices.Delete(f.Born, i, i+1), append(gone, o)
		f.forget(o)
		f.Deputies = slices.DeleteFunc(f.Deputies, func(x deputation) bool { return x.Deputy.is(o) })
		d.unlist(f, o)
		if k := slices.IndexFunc(f.Deputies, func(x deputation) bool { return x.For.is(o) }); k >= 0 {
			gone = append(gone, d.dismissDeputy(f, f.Deputies[k])...)
		}
	}
	return gone
}

// forget removes the marks by which an account has f as a member.
func (f *receivedRecord) forget(o owner) {
	same := func(name string) bool { return fax.Fold(name) == fax.Fold(o.Name) }
	if same(f.Claimant) {
		f.Claimant = ""
	}
	if same(f.Taker) {
		f.Taker = ""
	}
	f.CoClaimants, f.AsMembers = slices.DeleteFunc(f.CoClaimants, same), slices.DeleteFunc(f.AsMembers, same)
}

// unassignDepartment takes f from the department at index i of f.Departments. The caller must store f.
func (d *delta) unassignDepartment(f *receivedRecord, i int) {
	d.unlist(f, departmentOwner(f.Departments[i], f.DepBorn[i]))
	f.Departments, f.DepBorn = slices.Delete(f.Departments, i, i+1), slices.Delete(f.DepBorn, i, i+1)
}

// storeMoved stores f after its recipients have changed, and updates the counts and the search index.
func (d *delta) storeMoved(f *receivedRecord, before location) {
	d.store(inReceived, f.ID, *f)
	d.moved(&before, f.location())
	d.reindex(before.ref)
}
