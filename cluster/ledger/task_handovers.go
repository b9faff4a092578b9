package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// handover records that one account has handed a received fax to another. The fax stays open in the
// giver's cabinets, but is not their turn while the colleague has it open.
type handover struct {
	From     owner     `msgpack:"f"`
	To       owner     `msgpack:"t"`
	Cabinets []owner   `msgpack:"c,omitempty"` // the giver's own and its departments, as far as they had the fax open
	Step     int       `msgpack:"s"`           // of the turnMark that To got
	Before   trayState `msgpack:"b"`           // in the cabinet of To, for RecallFax
	Link     bool      `msgpack:"l,omitempty"` // a taskGraph has stored it, so Cabinets are exactly those that wait

	Intent fax.Action `msgpack:"i,omitempty"` // see ActOnTask
}

// suspends reports whether h took f from the cabinet o, which has not got it again since. The steps grow
// along a chain of such handovers, so the chain cannot be a cycle.
func (h handover) suspends(f *receivedRecord, o owner) bool {
	return containsOwner(h.Cabinets, o) && h.Step > f.markOf(o).Step
}

// returnsFrom reports whether f goes back along h if a colleague returns it for a reason. Nobody awaits the
// answer to a hand-over.
func (h handover) returnsFrom(f *receivedRecord, colleague owner, reason fax.TurnReason) bool {
	return !h.From.is(colleague) && f.actsFor(colleague, h.To) && (reason != fax.TurnAnswered || h.Intent != fax.ActionHandOver)
}

// handedOver reports whether the cabinet o waits for a colleague who can deal with f.
func (a attendance) handedOver(f *receivedRecord, o owner) bool {
	return slices.ContainsFunc(f.Handovers, func(h handover) bool { return h.suspends(f, o) && a.canAct(f, h.To) })
}

// handOver makes f, which c has just assigned, the turn of colleagues. old is the record before c.
func (c PassFax) handOver(d *delta, f, old *receivedRecord, colleagues []owner) {
	giver, s := d.actor(actionOf(c).account()), stamp{c.By, c.Node, c.At}
	colleagues = slices.DeleteFunc(colleagues, func(o owner) bool { return o.is(giver) || !f.isFor(o) })
	if len(colleagues) == 0 {
		return
	}
	f.Handovers = slices.DeleteFunc(f.Handovers, func(h handover) bool {
		return h.From.is(giver) && containsOwner(colleagues, h.To) || h.To.is(giver) && containsOwner(colleagues, h.From)
	})
	cabinets := slices.DeleteFunc(d.cabinetsToHand(f, giver), func(o owner) bool {
		return f.markOf(o).Step > old.lastMark().Step // c has also named this cabinet
	})
	d.startTurn(f, fax.Turn{At: c.At, Reason: fax.TurnHanded, By: giver.Name}, colleagues...)
	for _, to := range colleagues {
		f.Handovers = append(f.Handovers, handover{From: giver, To: to, Cabinets: cabinets, Step: f.lastMark().Step, Before: old.stateIn(to)})
	}
	f.Handovers = f.Handovers[max(len(f.Handovers)-fax.MaxAssign, 0):]
	// AssignFax has recorded and announced only the new recipients.
	isNew := func(o owner) bool { return !old.isFor(o) || old.isDeputy(o.Name) && !f.isDeputy(o.Name) }
	assigned := f.recipients()
	for _, o := range d.present(f, colleagues, s) {
		if !isNew(o) || !containsOwner(assigned, o) {
			d.notify(o, f.event(fax.EventAssigned, c.Node, c.At))
		}
	}
	again := slices.DeleteFunc(colleagues, isNew)
	if len(again) > 0 {
		d.record(withIntent(s.entry("assign", f.ID, "to "+list(namesOf(again))), c.intent), again...)
	}
}

// cabinetsToHand returns those of the giver's cabinets that have f open and do not already wait because
// of somebody else's handover.
func (d *delta) cabinetsToHand(f *receivedRecord, giver owner) []owner {
	a, cabinets := d.attendance(), []owner{giver}
	for _, r := range d.departmentsOf(giver) {
		cabinets = append(cabinets, r.owner())
	}
	return slices.DeleteFunc(cabinets, func(o owner) bool {
		return !a.canAct(f, o) || slices.ContainsFunc(f.Handovers, func(h handover) bool {
			return !h.From.is(giver) && h.suspends(f, o) && a.canAct(f, h.To)
		})
	})
}

// present makes f open and unread for assignees and their deputies, stores it, and returns all of them.
func (d *delta) present(f *receivedRecord, assignees []owner, s stamp) (all []owner) {
	uncovered := slices.DeleteFunc(slices.Clone(assignees), func(o owner) bool {
		return slices.ContainsFunc(f.Deputies, func(x deputation) bool { return x.For.is(o) })
	})
	d.assignDeputies(f, uncovered, stamp{"", s.node, s.at})
	before := f.location()
	for _, o := range f.recipients() {
		if slices.ContainsFunc(assignees, func(assignee owner) bool { return f.actsFor(o, assignee) }) {
			d.setTray(f, o, trayState{})
			all = append(all, o)
		}
	}
	d.storeTurns(f, before)
	d.markUnread(f, all)
	return all
}

// storeTurns is storeMoved for a change of turns, which the lists of all recipients show.
func (d *delta) storeTurns(f *receivedRecord, before location) {
	d.storeMoved(f, before)
	for _, o := range f.recipients() {
		d.state.seen.note(inCounts, []byte(countKey(o, fax.Received)), nil)
	}
}

func (d *delta) markUnread(f *receivedRecord, accounts []owner) {
	for _, o := range accounts {
		if d.has(inSeen, seenKey(o.prefix(), refReceived+f.ID)) {
			d.setSeen(f.location(), o.prefix(), false)
		}
	}
}

// bringBack returns the fax id to those who handed it to colleague, or to an account that colleague covers.
// It returns the accounts that have got the fax.
func (d *delta) bringBack(id string, colleague owner, reason fax.TurnReason, s stamp) (told []owner) {
	f := load[receivedRecord](d, inReceived, id)
	if f == nil || f.stateIn(owner{}).Trash {
		return nil
	}
	for _, h := range f.Handovers {
		if !h.returnsFrom(f, colleague, reason) || !d.saw("handover", id, h.From.prefix(), h.To.prefix()) {
			continue
		}
		before, givers := f.location(), d.readmit(f, h.From, s)
		cabinets, members := slices.Clone(givers), []owner(nil)
		for _, r := range d.existingDepartments(h.Cabinets) { // they take over if the giver is absent, now or later
			if !f.isIn(r) {
				continue
			}
			cabinets = append(cabinets, r.owner())
			d.setTray(f, r.owner(), f.stateIn(r.owner()).after(fax.ActionReopen))
			for _, m := range r.People {
				if len(givers) == 0 && !m.Account.is(colleague) {
					members = append(members, m.Account)
				}
			}
		}
		d.startTurn(f, fax.Turn{At: s.at, Reason: reason, By: colleague.Name}, cabinets...)
		d.storeMoved(f, before)
		d.markUnread(f, members)
		told = union(union(told, members), d.present(f, givers, s))
	}
	return told
}

// giveBack ends the wait of those who handed f to colleague, or to an account that colleague covers, so that
// it is new in their inboxes. Unlike bringBack, it opens no cabinet. f must be as stored.
func (d *delta) giveBack(f *receivedRecord, colleague owner, reason fax.TurnReason, at fax.Millis) {
	for _, h := range f.Handovers {
		waiting := filter(h.Cabinets, func(o owner) bool { return h.suspends(f, o) || f.markOf(o).Aside })
		if len(waiting) == 0 || !h.returnsFrom(f, colleague, reason) {
			continue
		}
		d.startTurn(f, fax.Turn{At: at, Reason: reason, By: colleague.Name}, waiting...)
		d.storeTurns(f, f.location())
		d.markUnread(f, []owner{h.From})
	}
}

// returnUnfinished gives back a handed fax that the author of c discards, or finishes with the answer of a
// further colleague.
func (c MoveFaxes) returnUnfinished(d *delta, f *receivedRecord) {
	if len(f.Handovers) == 0 || c.NotOwn {
		return
	}
	own := d.actor(c.Account)
	switch {
	case !d.attendance().canAct(f, own):
	case c.Action == fax.ActionTrash, c.Action == fax.ActionJunk:
		d.giveBack(f, own, fax.TurnReturned, c.At)
	case c.Action == fax.ActionDone && f.markOf(own).Turn.Reason == fax.TurnAnswered:
		d.giveBack(f, own, fax.TurnAnswered, c.At)
	}
}

// readmit assigns f to the account that handed it over, and returns that account. It returns nil if the
// account is absent or no longer sees the fax. Like taking, this adds no rights.
func (d *delta) readmit(f *receivedRecord, giver owner, s stamp) []owner {
	r := load[accountRecord](d, inAccounts, fax.Fold(giver.Name))
	switch {
	case d.attendance().absent(giver):
		return nil
	case f.isFor(giver):
		return []owner{giver}
	case len(f.Assigned) >= fax.MaxAssign:
		return nil
	case d.inTeam(f, giver):
		f.Taker = giver.Name
	case d.rights(r)&(fax.MaySeeReceived|fax.MaySeeAll) == 0:
		return nil
	}
	f.CoClaimants = append(f.CoClaimants, giver.Name)
	d.assign(f, []owner{giver})
	d.record(s.entry("assign", f.ID, "to "+giver.Name), giver)
	return []owner{giver}
}

// followReply reopens the handed fax to which j is a reply, if j has just ended without arriving. A failure
// is the giver's turn. A prepared reply that was stopped is the colleague's turn again. old may be nil.
func (d *delta) followReply(old, j *jobRecord) {
	if j.repliesTo() == "" || j.State.Drawer() != fax.Failed || old != nil && old.State == j.State {
		return
	}
	switch f := load[receivedRecord](d, inReceived, j.repliesTo()); {
	case f == nil:
	case j.InTask && !f.stateIn(owner{}).Trash:
		d.reopenOriginal(f, j)
	case len(f.Handovers) == 0:
	case j.State == fax.Undone:
		givers := d.bringBack(f.ID, j.owner(), fax.TurnReplyFailed, stamp{"", j.Home, j.Updated})
		for _, o := range givers {
			d.notify(o, f.event(fax.EventAssigned, j.Home, j.Updated))
		}
		if len(givers) > 0 {
			d.logFailure(j)
		}
	case j.Request != nil && len(j.Request.Preparers) > 0:
		before := f.location()
		reopened := MoveFaxes{Action: fax.ActionReopen}.withGivers(d.attendance(), f, j.owner(), []owner{j.owner()})
		for _, o := range reopened {
			d.setTray(f, o, f.stateIn(o).after(fax.ActionReopen))
		}
		d.storeMoved(f, before)
	}
}

// withGivers adjusts the cabinets in which c finishes or reopens f for the account own. The last colleague
// to finish a fax without an answer also finishes it for those who wait, unless they sent it by fax.ActionAsk.
// An answer stays open for them.
func (c MoveFaxes) withGivers(a attendance, f *receivedRecord, own owner, selected []owner) []owner {
	state, finishes := f.stateIn(own), c.Action == fax.ActionDone
	if !finishes && c.Action != fax.ActionReopen || !f.isFor(own) || !containsOwner(selected, own) || state.after(c.Action) == state {
		return selected
	}
	selected = slices.DeleteFunc(selected, func(o owner) bool {
		_, isDepartment := o.departmentName()
		return finishes && c.Departments && isDepartment && f.markOf(o).Turn.By == own.Name
	})
	for _, h := range slices.Backward(f.Handovers) { // from the end of a chain to its start
		for _, o := range h.Cabinets {
			waits := finishes && slices.ContainsFunc(f.Handovers, func(other handover) bool {
				return other.suspends(f, o) && a.canAct(f, other.To) && !containsOwner(selected, other.To)
			})
			if containsOwner(selected, h.To) && h.suspends(f, o) && !waits && h.Intent != fax.ActionAsk {
				selected = append(selected, o)
			}
		}
	}
	return selected
}

// RecallFax undoes its author's handover of a received fax to Colleagues. Those who had the fax before keep
// it; the WithdrawFax names the others, if any.
type RecallFax struct {
	WithdrawFax `msgpack:",inline"`
	Colleagues  []string `msgpack:"c"`
}

func (c RecallFax) apply(d *delta) (*fax.Job, error) {
	f := load[receivedRecord](d, inReceived, c.ID)
	if f == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no received fax %.80q", c.ID)
	}
	giver := d.actor(actionOf(c).account())
	d.attendance().graphOf(f).recallHandedOn(giver, d.accountsNamed(c.Colleagues...), c.At)
	before := f.location()
	undone := func(h handover) bool { return h.From.is(giver) && fax.Names(c.Colleagues, h.To.Name) }
	for _, h := range f.Handovers {
		if !undone(h) {
			continue
		}
		for _, o := range h.Cabinets { // the colleague may have finished the fax
			if h.suspends(f, o) && containsOwner(f.recipients(), o) {
				d.setTray(f, o, f.stateIn(o).after(fax.ActionReopen))
			}
		}
		for _, o := range f.recipients() {
			if f.actsFor(o, h.To) && f.markOf(o).Step == h.Step && f.stateIn(o) == (trayState{}) && d.sawTurn(f, o) {
				d.setTray(f, o, h.Before)
			}
		}
	}
	f.Handovers = slices.DeleteFunc(f.Handovers, undone)
	d.storeTurns(f, before)
	if len(c.Accounts)+len(c.Departments) > 0 {
		return c.WithdrawFax.apply(d)
	}
	d.log(before.ref, timelineEntry{Action: fax.ActionRecall, By: c.By, At: c.At})
	d.record(stamp{c.By, c.Node, c.At}.entry("recall", f.ID, list(c.Colleagues)), d.accountsNamed(c.Colleagues...)...)
	return nil, nil
}

// LastHandover returns the colleagues to whom the latest PassFax command handed a received fax, as far as
// they still have it.
func (l *Ledger) LastHandover(id string) (colleagues []string, err error) {
	f, err := read[receivedRecord](l, inReceived, id, "received fax", id)
	for _, h := range f.Handovers {
		mark := f.markOf(h.To)
		if f.Passed != nil && f.isFor(h.To) && mark.Step == h.Step && mark.Turn.At == f.Passed.At {
			colleagues = append(colleagues, h.To.Name)
		}
	}
	return colleagues, err
}
