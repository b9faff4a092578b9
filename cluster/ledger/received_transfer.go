package ledger

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// TransferFax moves a misdirected fax from one department to another. The members of From also lose
// their assignments, unless another of their departments has the fax. So do the outsiders whose tasks have ended.
type TransferFax struct {
	ID   string     `msgpack:"id"`
	From string     `msgpack:"f"`
	To   string     `msgpack:"o"`
	By   string     `msgpack:"b"`
	Node string     `msgpack:"d"`
	At   fax.Millis `msgpack:"t"`
}

func (c TransferFax) apply(d *delta) (*fax.Job, error) {
	f := load[receivedRecord](d, inReceived, c.ID)
	if f == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no received fax %.80q", c.ID)
	}
	both, err := d.lookupDepartments([]string{c.From, c.To})
	if err != nil || len(both) < 2 { // a merge has reported the department that is gone
		return nil, err
	}
	from, to := both[0], both[1]
	if !f.isIn(from) || !d.sawIn(f, from.owner()) {
		return nil, fax.Errorf(fax.Conflict, "the fax %s is not in the department %.80q", c.ID, c.From)
	}
	if from.indexOf(d.actor(actionOf(c).account())) < 0 && !d.saw("outsider", f.ID) { // the author has left since
		d.conflict(fax.ConflictAccount, f.ID)
		return nil, nil
	}
	outsiders := filter(d.formerOutsiders(f, actionOf(c).account()), func(o owner) bool { return to.indexOf(o) < 0 })
	d.trackAssignment(f, nil, both[1:])
	before, former := f.location(), slices.Clone(f.DepBorn)
	d.arrive(f, both[1:], stamp{c.By, c.Node, c.At})
	d.unassignDepartment(f, slices.Index(f.DepBorn, from.Born))
	var told []owner
	if !f.isIn(to) {
		told = d.assignDepartments(f, both[1:], nil)
	}
	if d.usesRevision7() { // a member of both departments has been told already
		told = slices.DeleteFunc(told, func(o owner) bool { return from.indexOf(o) >= 0 })
	}
	d.setTray(f, to.owner(), trayState{})
	gone := d.unassign(f, slices.DeleteFunc(f.recipients(), func(o owner) bool { return from.indexOf(o) < 0 || d.inTeam(f, o) })...)
	gone = append(gone, d.unassign(f, outsiders...)...)
	d.startTurn(f, fax.Turn{At: c.At}, to.owner())
	f.Passed = nil // undoing an earlier assignment to c.To would leave the fax with nobody
	d.restartAge(f, former, c.At)
	d.storeMoved(f, before)
	d.record(stamp{c.By, c.Node, c.At}.entry("pass-on", f.ID, from.Department.Name+" -> "+to.Department.Name), gone...)
	d.log(before.ref, timelineEntry{Action: fax.ActionPassOn, By: c.By, At: c.At, To: []string{to.owner().label()}})
	d.notifyRecipients(&receivedRecord{ReceivedFax: f.ReceivedFax, DepBorn: former}, gone, fax.EventWithdrawn, c.Node, c.At)
	d.notifyNewDepartments(f, former, c.Node, c.At)
	d.notifyRecipients(f, told, fax.EventAssigned, c.Node, c.At)
	d.announceAnswer(f)
	return nil, nil
}

// onward describes how a fax was last given to departments, after its reception.
type onward struct {
	Departments []uint64 `msgpack:"d"` // creation indexes
	By          string   `msgpack:"b"`
}

// arrive lets f reach departments as a received fax does: their printers get it, and it is unread until
// they have read it. The caller must then move and store f.
func (d *delta) arrive(f *receivedRecord, departments []*departmentRecord, s stamp) {
	if !d.usesRevision7() || len(departments) == 0 {
		return
	}
	by, _, _ := strings.Cut(s.by, "/")
	f.Onward = &onward{creationIndexes(departments), by}
	d.put(inCounts, passedKey(refReceived+f.ID), []byte(number64(uint64(s.at))))
	d.delete(inCounts, needKey(refReceived+f.ID))
	for _, r := range departments {
		for _, m := range r.People {
			d.markUnread(f, []owner{m.Account})
		}
	}
	arrival := *f
	arrival.At = s.at
	if !d.has(inNodes, f.Node) {
		arrival.Node = s.node
	}
	d.queuePrints(&arrival, slices.DeleteFunc(slices.Clone(departments), f.isIn))
}

// awaitsReader reports whether nobody has read f. Once it has been given to departments, only their
// members count, and the assignees other than the person who gave it.
func (d *delta) awaitsReader(f *receivedRecord) bool {
	ref := refReceived + f.ID
	var departments []*departmentRecord
	if f.Onward != nil {
		departments = slices.DeleteFunc(d.existingDepartments(f.owners()), func(r *departmentRecord) bool {
			return !slices.Contains(f.Onward.Departments, r.Born)
		})
	}
	if len(departments) == 0 {
		return !d.has(inCounts, viewerCountKey(ref))
	}
	readers := slices.DeleteFunc(f.recipients(), func(o owner) bool { return o.Name == f.Onward.By })
	for _, r := range departments {
		for _, m := range r.People {
			readers = append(readers, m.Account)
		}
	}
	viewers := d.viewers(ref)
	return !slices.ContainsFunc(readers, func(o owner) bool { return slices.Contains(viewers, o.prefix()) })
}
