package ledger

import (
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A task that is with a destination stays in its cabinet, marked with the ID of the filing. Whatever gives the
// cabinet new work, such as an answer or a note, removes the mark. So a confirmation ends only the work that the
// filer saw, while a failure always makes a task.

// handToDestination gives the worker's tasks to the filing r, and stores the graph. If the destination has got the
// pages before, or the tasks may be to remove another copy, they return at once instead.
func (v taskView) handToDestination(r filingRecord) {
	removal := v.mayBeRemoval()
	for _, o := range filter(r.From, func(o owner) bool { return v.has(o) || v.isUnassigned(o) }) {
		t := turnMark{Owner: o, Turn: fax.Turn{At: r.At, Reason: fax.TurnReceived}}
		switch old := v.turn(o); {
		case old != nil && old.Filing == "" && !containsOwner(v.mine, o): // it is other work
			continue
		case old != nil:
			t = *old
			t.resume(r.At)
		}
		if r.Surplus || removal {
			t.Turn, t.For = fax.Turn{At: r.At, Reason: fax.TurnReturned}, r.Filer.Name
		} else {
			t.Filing = r.ID
		}
		v.give(t)
	}
	v.release(filter(v.mine, func(o owner) bool { return !containsOwner(r.From, o) })...)
	v.storeReopened()
}

// mayBeRemoval reports whether the worker's tasks may be to remove a copy from a destination. Neither a filing nor
// a split ends such a task.
func (v taskView) mayBeRemoval() bool {
	return len(v.mine) > 0 && v.d.usesRevision9() && slices.ContainsFunc(v.f.Filings, func(r filingRecord) bool { return r.Surplus })
}

// isUnassigned reports whether o stands for the accounts that see all faxes, and the fax is their work.
func (g *taskGraph) isUnassigned(o owner) bool {
	return o == owner{} && (g.turn(o) != nil || len(g.f.recipients()) == 0)
}

// storeReopened stores the graph. If it has got a task, the fax also leaves the trash of the list of everybody's
// faxes, and an unassigned fax is open there.
func (g *taskGraph) storeReopened() {
	if len(g.given) > 0 {
		before := g.f.location()
		g.d.setTray(g.f, owner{}, trayState{Done: g.f.stateIn(owner{}).Done && g.turn(owner{}) == nil})
		g.d.storeMoved(g.f, before)
	}
	g.store()
}

// awaitFiling passes the worker's tasks to a pending filing if they are the last of the fax, which must not be
// done before its confirmation. It reports whether it did.
func (v taskView) awaitFiling() bool {
	pending := v.f.pendingFilings()
	if len(pending) == 0 || len(v.mine) == 0 || len(v.mine) < len(v.turns) {
		return false
	}
	for i := range v.turns {
		v.turns[i].resume(pending[0].At)
		v.turns[i].Filing = pending[0].ID
	}
	v.store()
	return true
}

var filingCancelled = fax.DeclareMessage("filing-cancelled", "the delivery was cancelled")

// endFiling applies the outcome of the ended delivery e to its fax, if e is a filing. underWay is set if an attempt may
// be in progress.
func (d *delta) endFiling(e fax.Delivery, s stamp, underWay bool) {
	if e.Target.Kind != fax.KindFiling {
		return
	}
	f := load[receivedRecord](d, inReceived, e.Event.Fax)
	if f == nil || f.filing(e.ID) == nil || e.Failed && !f.filing(e.ID).counts() {
		return
	}
	r := f.filing(e.ID)
	v, wasPending := d.viewOfFiling(*r), r.pending()
	entry := timelineEntry{Action: fax.ActionFilingFailed, By: s.by, At: s.at, Filing: r.ID}
	expired := e.Ended.Time().Sub(e.Since().Time()) > fax.FilingMaxAge-24*time.Hour // a receiver may ask for a pause of a day
	r.State, r.Reason, r.Unsure = e.State(), e.Text, underWay || e.Failed && (expired || d.mayHaveArrived(f, *r, e))
	r.Repeatable = e.Failed && len(v.mine) > 0 && d.usesRevision9()
	switch {
	case e.Cancelled:
		r.Reason = filingCancelled.With().String()
	case !e.Failed:
		r.Reason, entry.Action, entry.By = "", fax.ActionFiled, r.By
	}
	unwanted := !wasPending && !e.Failed && f.markSurplus(r)
	d.updateFiled(f, *r, s)
	v.f = load[receivedRecord](d, inReceived, f.ID)
	switch {
	case e.Failed, unwanted:
		v.returnFiling(*r, s)
	case wasPending:
		v.confirmFiling(*r, s)
	}
	d.log(refReceived+f.ID, entry)
	d.notifyWebhooks(fax.Event{Kind: fax.EventFiling, Fax: f.ID, Node: s.node, At: s.at, Text: r.ID}, f.DepBorn)
}

// mayHaveArrived reports whether the destination may have the document of r without having confirmed it: from an
// attempt of the delivery e, from a node that was lost, or from an earlier filing.
func (d *delta) mayHaveArrived(f *receivedRecord, r filingRecord, e fax.Delivery) bool {
	sameDocument := func(x filedPages) bool { return x.Unsure == r.Document }
	return r.Doubt || d.usesRevision9() && (e.TakenFrom != "" || slices.ContainsFunc(d.batchOf(f).Filed, sameDocument))
}

// markSurplus notes that r has arrived despite its cancellation. It returns false if the same document was filed again,
// because the destination may then have kept only this copy.
func (f *receivedRecord) markSurplus(r *filingRecord) bool {
	if slices.ContainsFunc(f.Filings, func(x filingRecord) bool { return x.ID != r.ID && x.Document == r.Document && x.counts() }) {
		return false
	}
	r.Surplus, r.SurplusFields = true, r.Fields
	return true
}

// viewOfFiling returns the filer's view of the stored fax, in which the tasks that wait for r are its own.
func (d *delta) viewOfFiling(r filingRecord) taskView {
	v := d.viewOf(load[receivedRecord](d, inReceived, r.Fax), r.Worker)
	v.mine = cabinetsOf(filter(v.turns, func(t turnMark) bool { return t.Filing == r.ID }))
	return v
}

// confirmFiling is the filer's Done for the tasks in v.mine.
func (v taskView) confirmFiling(r filingRecord, s stamp) {
	if v.awaitFiling() {
		return
	}
	done := ActOnTask{FaxVersion: FaxVersion{Fax: v.f.ID}, Action: fax.ActionDone, Worker: r.Worker, By: r.By, Node: s.node, At: s.at}
	x := receivedAction{&taskAction{ActOnTask: done, d: v.d, timeline: v.d.timelineOf(refReceived + v.f.ID)}, v}
	reason := v.doneReturns(x.timeline)
	if !r.EndsTask {
		reason = ""
	}
	switch {
	case containsOwner(v.mine, owner{}), v.oversees() && v.turn(owner{}) == nil:
		doneInOverview.move(v.d, v.f.ID)
	case len(v.mine) > 0:
		x.endTasks(reason)
	}
}

// returnFiling gives a task to those who wait for r, or else to whoever has the fax now.
func (v taskView) returnFiling(r filingRecord, s stamp) {
	var links []taskLink
	for _, o := range r.From {
		links = append(links, taskLink{from: o, asker: r.Filer})
	}
	tasks := v.returnsOf(links)
	if len(tasks) == 0 {
		for _, o := range v.f.recipients() {
			tasks = append(tasks, turnMark{Owner: o})
		}
	}
	if v.isUnassigned(owner{}) {
		tasks = []turnMark{{}}
	}
	v.release(v.mine...)
	for _, t := range tasks {
		t.Turn = fax.Turn{At: s.at, Reason: fax.TurnReturned}
		for _, o := range v.bring(t, s) {
			v.d.notify(o, v.f.event(fax.EventAssigned, s.node, s.at))
		}
	}
	v.storeReopened()
	if r.By != s.by {
		v.d.markUnread(v.f, []owner{r.Filer})
	}
}

func errFileAgain() error {
	return fax.Errorf(fax.Conflict, "a filing cannot be repeated or redirected here; open the fax and file it again")
}

// repeatFiling gives the task of a returned filing back to its destination. It fails if somebody has worked on
// the fax since, because the values may have turned out to be wrong.
func (d *delta) repeatFiling(e fax.Delivery, s stamp) error {
	f := load[receivedRecord](d, inReceived, e.Event.Fax)
	_, err := d.filingDestination(e.Target.Address)
	if f == nil || err != nil || !orZero(f.filing(e.ID)).Repeatable || e.State() != fax.DeliveryFailed {
		return errFileAgain()
	}
	v := d.viewOfFiling(*f.filing(e.ID))
	r, entries := v.f.filing(e.ID), d.timelineOf(refReceived+f.ID).Entries
	returned := filter(v.turns, func(t turnMark) bool { return t.Turn.Reason == fax.TurnReturned && t.Turn.At == e.Ended })
	if len(returned) == 0 || entries[len(entries)-1].Filing != r.ID || d.isSuperseded(f, *r) {
		return fax.Errorf(fax.Conflict, "somebody has worked on this fax since it returned, so only its team can file it again")
	}
	for _, t := range returned {
		v.turn(t.Owner).Filing = r.ID
	}
	r.State, r.Reason, r.Refused, r.Repeatable = fax.DeliveryPending, "", 0, false
	r.Doubt, r.Unsure = r.Unsure, false
	v.store()
	d.updateFiled(v.f, *r, s)
	d.log(refReceived+f.ID, timelineEntry{Action: fax.ActionFile, By: s.by, At: s.at, Filing: r.ID})
	return nil
}

// mayCancel reports whether r is pending, and is a filing of the worker, its teams, or those whose deputy it is.
func (v taskView) mayCancel(r filingRecord) bool {
	own := func(o owner) bool {
		return containsOwner(v.teams, o) || containsOwner(v.people, o) || o == owner{} && v.SeesAll
	}
	return r.pending() && (r.Filer.is(v.self) || slices.ContainsFunc(r.From, own))
}

// cancelFilings gives up the worker's pending filings. At a merge, those that have arrived meanwhile return too.
func (x receivedAction) cancelFilings() error {
	var filings []filingRecord
	for _, r := range x.v.f.Filings {
		if (x.v.mayCancel(r) || x.d.merging() && r.counts()) && x.d.saw("filing", r.ID) {
			filings = append(filings, r)
		}
	}
	if len(filings) == 0 {
		return errNotPossible()
	}
	for _, r := range filings {
		x.entry.Filing, x.undo = r.ID, nil
		_, err := CancelDelivery{ID: r.ID, By: x.By, Node: x.Node, At: x.At}.apply(x.d)
		if err != nil { // the paper has arrived
			x.d.conflict(fax.ConflictChanged, x.Fax)
			v := x.d.viewOfFiling(r)
			v.f.markSurplus(v.f.filing(r.ID))
			v.returnFiling(r, x.stamp())
		}
	}
	return nil
}
