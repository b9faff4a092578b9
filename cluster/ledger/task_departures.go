package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Whether a person moves, leaves or is blocked, a department's fax returns to the department.

// pastMembership is a membership that has ended. It outlives the account and the department, because
// the retention of the person's faxes depends on it.
type pastMembership struct {
	Department uint64     `msgpack:"d"` // creation index
	Until      fax.Millis `msgpack:"u"`
}

// joined records that an account has become a member of r.
func (d *delta) joined(r *departmentRecord, member owner, s stamp) {
	if d.usesRevision7() {
		d.record(s.entry("join-department", member.Name, r.Department.Name), member)
	}
}

// left records that an account is no longer a member of r, which must have been stored without it,
// and takes from the account the faxes that it had as a member.
func (d *delta) left(r *departmentRecord, member owner, s stamp) {
	if d.usesRevision7() {
		d.store(inPastMembers, member.prefix()+number64(r.Born), pastMembership{r.Born, max(s.at, d.retentionClock())})
		d.record(s.entry("leave-department", member.Name, r.Department.Name))
		d.disownCopies(r, member)
	}
	if !d.usesRevision6() {
		return
	}
	d.editFaxesOf(member, trays[:], func(f *receivedRecord) bool {
		ends := f.isIn(r) && f.hasAsMember(member) && !d.inTeam(f, member)
		if ends {
			d.returnFax(f, member, []*departmentRecord{r}, s)
		}
		return ends
	})
	d.exposeUnstaffed(r, member, s.at)
	d.resumeCover(member, s) // a deputy may have had an absent person's fax as a member
}

// returnOpenFaxes returns to their departments the open faxes of an account that can no longer act.
func (d *delta) returnOpenFaxes(person owner, s stamp) {
	d.editFaxesOf(person, []fax.Tray{fax.TrayOpen}, func(f *receivedRecord) bool {
		departments := d.returnsTo(f, person)
		if d.usesRevision8() && f.isDeputy(person.Name) { // the task returns only while its holder is stranded
			if len(departments) > 0 {
				d.returnFax(f, person, nil, s)
			}
			return len(departments) > 0
		}
		d.giveBack(f, person, fax.TurnReturned, s.at)
		if len(departments) > 0 {
			d.returnFax(f, person, departments, s)
		}
		exposed := d.usesRevision9() && d.exposeTask(f, person, s.at)
		return len(departments) > 0 || exposed
	})
	for _, r := range d.departmentsOf(person) {
		d.exposeUnstaffed(r, person, s.at)
	}
}

// exposeTask removes what would hide the task that a colleague has given to a person who can no longer act: the
// successors of other recipients, and the dates of other tasks. It reports whether f must be stored.
func (d *delta) exposeTask(f *receivedRecord, person owner, now fax.Millis) bool {
	if f.markOf(person).Turn.By == "" {
		return false
	}
	f.Successors = nil
	if f.isFor(person) && len(d.attendance().graphOf(f).linksTo(person)) == 0 { // the task has returned to nobody
		d.wakeBeside(f, person, now)
	}
	return true
}

// exposeUnstaffed applies wakeBeside to the faxes of a department in which only a leaver has worked.
func (d *delta) exposeUnstaffed(r *departmentRecord, leaver owner, now fax.Millis) {
	a := d.attendance()
	stays := func(m departmentMember) bool { return !m.Account.is(leaver) && a.staffs(m) }
	if d.usesRevision9() && r.Department.Printer == "" && !slices.ContainsFunc(r.People, stays) {
		d.editFaxesOf(r.owner(), []fax.Tray{fax.TrayOpen}, func(f *receivedRecord) bool { return d.wakeBeside(f, r.owner(), now) })
	}
}

// wakeBeside resumes the tasks that are put aside if one is due in a home where nobody works any longer, because
// f is unassigned only after they have ended. It reports whether f has changed.
func (d *delta) wakeBeside(f *receivedRecord, home owner, now fax.Millis) (changed bool) {
	if f.markOf(home).Aside || d.attendance().waits(f, home) {
		return false
	}
	for i, m := range f.Turns {
		if m.Aside {
			f.Turns[i].resume(now)
			changed = true
		}
	}
	return changed
}

// returnsTo returns the departments that take f back from a person: those of the person, if they have
// the fax, and otherwise all that have it. It returns nil for a personal fax.
func (d *delta) returnsTo(f *receivedRecord, person owner) []*departmentRecord {
	if !d.usesRevision7() {
		return nil
	}
	departments := d.existingDepartments(f.owners())
	if d.inTeam(f, person) {
		return slices.DeleteFunc(departments, func(r *departmentRecord) bool { return r.indexOf(person) < 0 })
	}
	return departments
}

// returnFax takes f from a person. If that person had not finished it, it is open again for the
// askers of the task, or else for the departments. The caller must store f.
func (d *delta) returnFax(f *receivedRecord, person owner, departments []*departmentRecord, s stamp) {
	for _, o := range filter(f.recipients(), owner.isPerson) {
		if !slices.Contains(notTrash, f.stateIn(o).tray()) && d.usesRevision9() {
			f.bypassAsker(o)
		}
	}
	open := f.stateIn(person) == trayState{}
	askers := slices.DeleteFunc(f.askersOf(person), d.attendance().absent)
	if open && len(askers) > 0 && !f.isDeputy(person.Name) {
		d.startTurn(f, fax.Turn{At: s.at, Reason: fax.TurnReturned, By: person.Name}, askers...)
		d.markUnread(f, askers)
		departments = nil
	}
	for _, r := range departments {
		switch {
		case !open:
		case !d.usesRevision7():
			d.setTray(f, r.owner(), f.stateIn(r.owner()).after(fax.ActionReopen))
		case d.setTray(f, r.owner(), trayState{}):
			d.startTurn(f, fax.Turn{At: s.at, Reason: fax.TurnReturned, By: person.Name}, r.owner())
		}
	}
	gone := d.unassign(f, person)
	d.record(s.entry("end-work", f.ID, list(namesOf(gone))), gone...)
	if open && d.usesRevision8() {
		d.notifyRecipients(f, gone, fax.EventWithdrawn, s.node, s.at)
	}
}

// returnTaken gives the departments back the tasks that a person has taken from them.
func (d *delta) returnTaken(f *receivedRecord, person owner) {
	i := slices.IndexFunc(f.Turns, func(m turnMark) bool { return m.Owner.is(person) })
	if i < 0 {
		return
	}
	own := f.Turns[i]
	f.Turns[i].Took = nil
	for _, department := range own.Took {
		m := f.markOf(department)
		if m.Turn.Reason == fax.TurnAnswered && m.Turn.By != person.Name { // its author may now act on the task too
			m.Turn.Reason, m.Turn.By = fax.TurnReturned, person.Name
		}
		if m.Step < own.Step {
			d.startTurn(f, m.Turn, department)
		}
	}
}

// bypassAsker stores what taskGraph.bypassAskers derives for a person who loses or discards f. The new links
// have no step, so nobody begins to wait because of them.
func (f *receivedRecord) bypassAsker(person owner) {
	above := filter(f.Handovers, func(h handover) bool { return h.Link && h.To.is(person) })
	var handovers []handover
	for _, h := range f.Handovers {
		if !h.Link || len(h.Cabinets) == 0 || !h.Cabinets[0].is(person) || len(above) == 0 {
			handovers = append(handovers, h)
			continue
		}
		for _, up := range above {
			intent := joinIntents(up.Intent, h.Intent)
			handovers = append(handovers, handover{From: up.From, To: h.To, Cabinets: up.Cabinets, Before: h.Before, Link: true, Intent: intent})
		}
	}
	f.Handovers = handovers
}

// disownCopies takes from a former member the copies of the department's faxes that it has sent on. They
// keep the sender's name. A copy that is pending, or has failed and is open, still needs its sender.
func (d *delta) disownCopies(r *departmentRecord, member owner) {
	unfinished := func(j *jobRecord) bool {
		return !j.State.Ended() || j.State == fax.Undone && j.Tray == fax.TrayOpen && !j.Resolved()
	}
	for _, list := range traysOf([]owner{member}, trays[:]) {
		for _, state := range []fax.State{fax.Done, fax.Undone, fax.Cancelled} {
			prefix := queuePrefix(list, state)
			for _, key := range d.keys(inQueue, prefix) {
				j := load[jobRecord](d, inJobs, key[len(prefix)+8:])
				if j == nil || !j.isCopy() || !slices.Contains(j.DepBorn, r.Born) || j.Order != nil && j.ID != fax.JobID(j.Order.Order, 0) {
					continue
				}
				jobs := d.wholeFax(j)
				if slices.ContainsFunc(jobs, unfinished) {
					continue
				}
				for _, j := range jobs {
					d.setOwner(j, owner{Name: member.Name})
				}
			}
		}
	}
}

// isCopy reports whether j has the pages of a received fax.
func (j *jobRecord) isCopy() bool { return j.Forwarded || j.Original != "" || len(j.Trail) > 0 }

// wholeFax returns the jobs of the fax to several recipients that j is part of, or else j.
func (d *delta) wholeFax(j *jobRecord) []*jobRecord {
	if j.Order != nil {
		return d.jobsOf(j.Order.Order)
	}
	return []*jobRecord{j}
}
