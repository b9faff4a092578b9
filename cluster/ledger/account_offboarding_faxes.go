package ledger

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// receivedFaxes returns the faxes that are open in the leaver's own list, oldest first.
func (l *leaver) receivedFaxes() (found []reference) {
	for _, o := range l.owners {
		prefix := drawerPrefix(o)
		for _, key := range l.d.keys(inDrawers, prefix) {
			ref := fax.Reference{Name: key[len(prefix)+8:]}
			if f := load[receivedRecord](l.d, inReceived, ref.Name); f != nil {
				ref.Departments = strings.Join(namesOfDepartments(l.d.returnsTo(f, o)), ", ")
				if ref.Departments == "" && (f.isDeputy(o.Name) && l.d.usesRevision7() || l.d.returnsToColleague(f, o)) {
					continue // it is that colleague's, and no successor may get it
				}
			}
			found = append(found, reference{ref, func(to *accountRecord) error { return l.passOn(ref.Name, to) }})
		}
	}
	return found
}

// returnsToColleague reports whether a person has got f by Ask or Hand over from a colleague who still has it open.
func (d *delta) returnsToColleague(f *receivedRecord, person owner) bool {
	return slices.ContainsFunc(d.attendance().graphOf(f).linksTo(person), func(l taskLink) bool {
		return l.intent != "" && containsOwner(f.recipients(), l.from) && f.stateIn(l.from) == trayState{}
	})
}

// passOn takes a personal fax from the leaver and gives it to a successor. Without one, the fax
// must not end unnoticed: it becomes unassigned, or open again for its other recipients.
func (l *leaver) passOn(id string, to *accountRecord) error {
	d := l.d
	old := load[receivedRecord](d, inReceived, id)
	if old != nil && old.isDeputy(l.Name) {
		to = nil // the fax is not the leaver's to give
	}
	if _, err := (WithdrawFax{ID: id, Accounts: []string{l.Name}, Reopen: to == nil, By: l.By, Node: l.Node, At: l.At}).apply(d); err != nil {
		return err
	}
	if to != nil {
		_, err := PassFax{AssignFax{ID: id, Accounts: []string{to.Account.Name}, Track: true, By: l.By, Node: l.Node, At: l.At}}.apply(d)
		if err == nil {
			l.passLinks(old, to.owner())
		}
		return err
	}
	f := load[receivedRecord](d, inReceived, id)
	if f == nil {
		return nil // the record is damaged, and d.fault is set
	}
	others, before := f.recipients(), f.location()
	if len(others) == 0 || slices.ContainsFunc(others, func(o owner) bool { return f.stateIn(o) == trayState{} }) {
		return nil
	}
	for _, o := range others {
		d.setTray(f, o, trayState{})
	}
	d.store(inReceived, id, *f)
	d.moved(&before, f.location())
	l.record(string(fax.ActionReopen), id, "")
	return nil
}

// passLinks lets the successor wait for the colleagues who got a fax from the leaver by Ask or Hand over. old is
// the fax before the successor got it. The successor keeps a task only if one of the two had one.
func (l *leaver) passLinks(old *receivedRecord, successor owner) {
	f, a := load[receivedRecord](l.d, inReceived, old.ID), l.d.attendance()
	if f == nil {
		return // the record is damaged, and d.fault is set
	}
	g := a.graphOf(f)
	fromLeaver := func(q taskLink) bool { return l.is(q.from) && q.intent != "" }
	links := filter(g.links, fromLeaver)
	if len(links) == 0 {
		return
	}
	g.links = slices.DeleteFunc(g.links, fromLeaver)
	for _, q := range links {
		q.from, q.asker = successor, successor
		g.link(q)
	}
	waits := a.handedOver(old, links[0].from) && a.graphOf(old).turn(successor) == nil
	if waits && len(g.tasksBelow(successor)) > 1 {
		g.release(successor)
	}
	g.store()
}

// hasAsked reports whether the leaver is the home of a fax that it has sent to colleagues. Without a successor,
// such a fax stays with the blocked account, so that it is unassigned as soon as their tasks have returned.
func (l *leaver) hasAsked(ref reference) bool {
	f := load[receivedRecord](l.d, inReceived, ref.Name)
	if f == nil || f.isDeputy(l.Name) {
		return false
	}
	g := l.d.attendance().graphOf(f)
	return slices.ContainsFunc(g.links, func(q taskLink) bool { return l.is(q.from) && f.isFor(q.to) && len(g.linksTo(q.from)) == 0 })
}

// pendingJobs returns the leaver's jobs that have not ended.
func (l *leaver) pendingJobs() (found []reference) {
	for _, o := range l.owners {
		for _, j := range l.d.pendingJobsOf(o) {
			ref := fax.Reference{Name: j.ID, Detail: j.Number}
			ref.Departments = strings.Join(namesOfDepartments(l.d.existingDepartments(j.owners())), ", ")
			found = append(found, reference{ref, func(to *accountRecord) error {
				if to != nil {
					return l.transferJob(j.ID, to)
				}
				_, err := Direct{Job: j.ID, State: fax.Cancelled, KeepSenders: true, By: l.By, Node: l.Node, At: l.At}.apply(l.d)
				return err
			}})
		}
	}
	return found
}

// mayInherit reports whether the successor may take over a job: it is personal, or of the successor's department.
func (l *leaver) mayInherit(id string) bool {
	j := load[jobRecord](l.d, inJobs, id)
	if j == nil || !l.d.usesRevision7() {
		return true
	}
	departments := l.d.existingDepartments(j.owners())
	isMember := func(r *departmentRecord) bool { return r.indexOf(l.successor.owner()) >= 0 }
	return len(departments) == 0 || slices.ContainsFunc(departments, isMember)
}

// transferJob makes to the owner of a job. A fax to several recipients has one owner, so its ended
// jobs change too.
func (l *leaver) transferJob(id string, to *accountRecord) error {
	if err := l.checkSuccessor(to, fax.MaySend, fax.RefScheduled); err != nil {
		return err
	}
	j, err := l.d.job(id)
	if err != nil || !l.is(j.owner()) { // transferred with an earlier job of its order
		return err
	}
	for _, j := range l.d.wholeFax(j) {
		l.d.setOwner(j, to.owner())
		l.record("assign", j.ID, "to "+to.Account.Name)
		if l.d.usesRevision10() {
			l.d.releaseJob(j, l.stamp())
		}
	}
	if j, err = l.d.job(id); err == nil && j.State == fax.Held {
		l.d.notifyOwner(j, fax.EventHeld, l.Node, j.Reason)
	}
	return err
}

// setOwner moves a job to another account's list. The job stays in its departments.
func (d *delta) setOwner(j *jobRecord, to owner) {
	before, former, old := j.location(), j.owner(), *j
	d.delete(inQueue, queueKey(former.tray(j.Tray), j.State, j.Submitted, j.ID))
	d.mark(inQueue, queueKey(to.tray(j.Tray), j.State, j.Submitted, j.ID))
	j.Owner, j.Born, j.Formers = to.Name, to.Born, append(j.Formers, former)
	d.store(inJobs, j.ID, j)
	d.indexAnswerCode(&old, j)
	d.moved(&before, j.location())
	d.reindex(before.ref)
}

// belongedTo reports whether o owns j, or did so before it was offboarded.
func (j *jobRecord) belongedTo(o owner) bool { return j.owner().is(o) || containsOwner(j.Formers, o) }
