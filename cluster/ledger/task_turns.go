package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Whose turn it is follows from a fax's record and from who is absent. The record stores only the order
// in which the cabinets got the fax and handed it over, so no merge can leave an open fax with nobody.
// When a person leaves or is blocked, the commands in task_departures.go also return its faxes to their
// askers or departments.

const (
	lateAfter    = fax.Millis(60 * 60 * 1000) // a due job that has waited this long is its owner's turn
	dormantAfter = 30 * retentionDay          // see dormantBefore
)

// awake is a key prefix in inAnswers: location.ref -> nothing. It exempts a fax from dormantBefore.
const awake = "t"

// turnMark is the latest occasion on which a cabinet got a fax.
type turnMark struct {
	Owner owner    `msgpack:"o"`
	Turn  fax.Turn `msgpack:"t"`
	Step  int      `msgpack:"s"` // orders the marks and handovers of one fax, which the nodes' clocks cannot

	// Only a taskGraph stores the remaining fields.
	For   string  `msgpack:"f,omitempty"` // see fax.Task
	Took  []owner `msgpack:"k,omitempty"` // the departments whose task the person has taken
	Aside bool    `msgpack:"a,omitempty"` // the task is put aside until Turn.At
	// Filing is the ID of the filing for whose confirmation the task waits.
	Filing string `msgpack:"g,omitempty"`
}

// asideUntil returns the time until which the task is put aside, or 0.
func (m turnMark) asideUntil(now fax.Millis) fax.Millis {
	if m.Aside && m.Turn.At > now {
		return m.Turn.At
	}
	return 0
}

// resume returns the task to the inbox.
func (m *turnMark) resume(now fax.Millis) {
	m.Filing = ""
	if m.Aside {
		m.Aside, m.Turn.At = false, min(m.Turn.At, now)
	}
}

// markOf returns the mark of a cabinet. A deputy also has those of the accounts that it covers.
func (f *receivedRecord) markOf(o owner) turnMark {
	latest := turnMark{Owner: o, Turn: fax.Turn{At: f.At, Reason: fax.TurnReceived}}
	for _, m := range f.Turns {
		if m.Step > latest.Step && f.actsFor(o, m.Owner) {
			latest = m
		}
	}
	latest.Owner = o
	if latest.Filing != "" && !orZero(f.filing(latest.Filing)).pending() {
		latest.Filing = ""
	}
	return latest
}

// actsFor reports whether o is holder, or has f as its deputy.
func (f *receivedRecord) actsFor(o, holder owner) bool {
	return o.is(holder) || slices.ContainsFunc(f.Deputies, func(x deputation) bool { return x.Deputy.is(o) && x.For.is(holder) })
}

// lastMark returns the newest mark of any cabinet.
func (f *receivedRecord) lastMark() turnMark {
	if len(f.Turns) == 0 {
		return f.markOf(owner{})
	}
	return f.Turns[len(f.Turns)-1]
}

// startTurn notes that the cabinets have got f. The caller must store f.
func (d *delta) startTurn(f *receivedRecord, turn fax.Turn, cabinets ...owner) {
	if !d.usesRevision7() {
		return
	}
	if turn.Reason == "" {
		turn.Reason = fax.TurnReceived
	}
	step := f.lastMark().Step + 1
	f.Turns = slices.DeleteFunc(f.Turns, func(m turnMark) bool { return containsOwner(cabinets, m.Owner) })
	for _, o := range cabinets {
		f.Turns = append(f.Turns, turnMark{Owner: o, Turn: turn, Step: step})
	}
	d.mark(inAnswers, awake+refReceived+f.ID)
}

// startTurns is startTurn for the recipients of c. A fax that its author takes keeps its place in the inbox.
func (c AssignFax) startTurns(d *delta, f *receivedRecord, accounts []owner, departments []*departmentRecord) {
	at, cabinets := c.At, slices.Clone(accounts)
	for _, r := range departments {
		cabinets = append(cabinets, r.owner())
	}
	if len(cabinets) == 1 && cabinets[0].is(d.actor(actionOf(c).account())) {
		at = f.markOf(owner{}).Turn.At
		for _, r := range d.departmentsOf(cabinets[0]) {
			at = max(at, f.markOf(r.owner()).Turn.At)
		}
	}
	d.startTurn(f, fax.Turn{At: at}, cabinets...)
}

// sawTurn reports whether the author saw the handover or answer by which the cabinet o has f.
func (d *delta) sawTurn(f *receivedRecord, o owner) bool {
	t := f.markOf(o).Turn
	return t.By == "" || d.saw("turn", f.ID, o.prefix(), t.By, number64(uint64(t.At)))
}

// canAct reports whether f is open in a cabinet in which somebody works.
func (a attendance) canAct(f *receivedRecord, o owner) bool {
	return f.stateIn(o) == trayState{} && containsOwner(f.recipients(), o) && !a.absent(o)
}

// receivedTurns returns the cabinets in whose inbox f is. The zero owner stands for the accounts that see
// all received faxes.
func (a attendance) receivedTurns(f *receivedRecord) (turns []turnMark) {
	recipients := f.recipients()
	switch {
	case f.Junk || f.RouteBy != 0:
		return nil
	case len(recipients) == 0 && f.stateIn(owner{}) == trayState{}, a.abandoned(f):
		return []turnMark{f.markOf(owner{})}
	}
	for _, o := range recipients {
		if !a.canAct(f, o) || a.waits(f, o) {
			continue
		}
		mark := f.markOf(o)
		for _, h := range f.Handovers {
			if h.suspends(f, o) && (!a.canAct(f, h.To) || a.stranded(h.To)) {
				mark.Turn.Reason, mark.Turn.By, mark.For = fax.TurnReturned, h.To.Name, h.From.Name
			}
		}
		turns = append(turns, mark)
	}
	return turns
}

// waits reports whether the cabinet o has left f to people who are dealing with it.
func (a attendance) waits(f *receivedRecord, o owner) bool {
	if len(f.Assigned) == 0 {
		return false
	}
	stuck := func(holder owner) bool { return a.isStuck(f, holder) }
	dropped := func(m turnMark) bool {
		return containsOwner(m.Took, o) && m.Step > f.markOf(o).Step && (!a.canAct(f, m.Owner) || stuck(m.Owner))
	}
	unanswerable := func(h handover) bool { return h.suspends(f, o) && stuck(h.To) }
	if slices.ContainsFunc(f.Turns, dropped) || slices.ContainsFunc(f.Handovers, unanswerable) {
		return false
	}
	works := func(person owner) bool { return a.worksFor(f, person, o) }
	return a.handedOver(f, o) || o.isDepartment() && slices.ContainsFunc(f.recipients()[:len(f.Assigned)], works)
}

// isStuck reports whether a stranded person has a task of f, which may have returned from others who are stranded.
func (a attendance) isStuck(f *receivedRecord, person owner) bool {
	chain := []owner{person}
	for i := 0; i < len(chain); i++ {
		if !a.canAct(f, chain[i]) || !a.stranded(chain[i]) {
			continue
		}
		if !a.handedOver(f, chain[i]) {
			return true
		}
		for _, h := range f.Handovers {
			if h.suspends(f, chain[i]) && a.d.usesRevision9() {
				chain = union(chain, []owner{h.To})
			}
		}
	}
	return false
}

// worksFor reports whether o is a department for which a person is dealing with f.
func (a attendance) worksFor(f *receivedRecord, person, o owner) bool {
	if !o.isDepartment() || !a.canAct(f, person) || f.markOf(person).Step < f.markOf(o).Step || f.cameBack(person, o) || a.stranded(person) {
		return false
	}
	took := f.markOf(person).Took
	if len(took) > 0 {
		return containsOwner(took, o)
	}
	if len(f.askersOf(person)) > 0 { // a member who was asked works for the askers, maybe of another department
		return false
	}
	departments := a.d.existingDepartments([]owner{o})
	isTaker := fax.Fold(f.Taker) == fax.Fold(person.Name)
	return len(departments) == 1 && (departments[0].indexOf(person) >= 0 || isTaker && !a.d.inTeam(f, person))
}

// askersOf returns the open cabinets that wait for a person by the links of a taskGraph. Like the graph, it
// bypasses the askers who have lost f since the links were stored.
func (f *receivedRecord) askersOf(person owner) (cabinets []owner) {
	mark := f.markOf(person)
	if mark.Turn.Reason == fax.TurnReceived && mark.Step > stepWaiting { // the person has taken f since, or was assigned it
		return nil
	}
	isOpen := func(o owner) bool { return f.stateIn(o) == trayState{} && containsOwner(f.recipients(), o) }
	asked := []owner{person}
	for i := 0; i < len(asked); i++ {
		for _, h := range f.Handovers {
			if !h.Link || len(h.Cabinets) == 0 || !f.actsFor(asked[i], h.To) {
				continue
			}
			cabinets = union(cabinets, filter(h.Cabinets, isOpen))
			asker := h.Cabinets[0] // any other is a deputy
			if asker.isPerson() && !f.isFor(asker) {
				asked = union(asked, []owner{asker})
			}
		}
	}
	return cabinets
}

// cameBack reports whether a person has f only because a question for the department has come back. The
// commands of Revision7 return it to both, but it is the department's task.
func (f *receivedRecord) cameBack(person, department owner) bool {
	own := f.markOf(person)
	together := own.Turn.Reason != fax.TurnReceived && own.Turn == f.markOf(department).Turn
	asked := slices.ContainsFunc(f.Handovers, func(h handover) bool { return h.Intent != "" && h.To.is(person) })
	return !asked && len(own.Took) == 0 && slices.ContainsFunc(f.Handovers, func(h handover) bool {
		return f.actsFor(person, h.From) && containsOwner(h.Cabinets, department) && (together || h.suspends(f, person))
	})
}

// turn returns why j needs a person, or zero. The turn of a queued job may be in the future.
func (j *jobRecord) turn() fax.Turn {
	switch {
	case j.Tray != fax.TrayOpen || j.Resolved():
	case j.State == fax.Queued:
		return fax.Turn{At: max(j.Submitted, j.NotBefore) + lateAfter, Reason: fax.TurnLate}
	case j.State == fax.Undone, j.State == fax.Held && j.Stranger != nil, j.NeedsArea(): // any other hold is deliberate
		return fax.Turn{At: max(j.Updated, j.Submitted), Reason: fax.TurnFailed}
	}
	return fax.Turn{}
}

// mark is turn for a job that may have been put aside.
func (j *jobRecord) mark(t *timeline) turnMark {
	m := turnMark{Turn: j.turn()}
	if until := orZero(t.Job).Until; until > m.Turn.At {
		m.Aside, m.Turn.At = true, until
	}
	return m
}

// dormantBefore returns the time before which a fax that has been read is in no inbox. Earlier releases
// dropped a fax from the list after 30 days, so their users had no need to mark it as done. The limit stops
// moving at the end of the upgrade.
func (d *delta) dormantBefore(now fax.Millis) fax.Millis {
	upgraded := fax.Millis(d.number(inMeta, keyUpgraded))
	if upgraded == 0 {
		return now - now%retentionDay - dormantAfter // whole days, because a change discards the inboxIndex
	}
	return upgraded - dormantAfter
}

// dormant reports whether the fax ref, received or submitted at the given time, falls under dormantBefore.
func (d *delta) dormant(ref string, at, before fax.Millis) bool {
	return at < before && d.has(inCounts, viewerCountKey(ref)) && !d.has(inAnswers, awake+ref)
}

// keepAwake keeps an old fax in the inbox when it is first read or reopened after the upgrade.
func (d *delta) keepAwake(ref string) {
	var at fax.Millis
	switch f, j := d.recordOf(ref); {
	case f != nil:
		at = f.At
	case j != nil:
		at = j.Submitted
	}
	if d.has(inMeta, keyUpgraded) && at < d.dormantBefore(0) {
		d.mark(inAnswers, awake+ref)
	}
}

// recordOf returns the received fax or the job with the given location.ref, if it exists.
func (d *delta) recordOf(ref string) (*receivedRecord, *jobRecord) {
	if ref[:1] == refReceived {
		return load[receivedRecord](d, inReceived, ref[1:]), nil
	}
	return nil, load[jobRecord](d, inJobs, ref[1:])
}
