package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// undoWithin is how long an action can be undone, which may take the fax from its new recipients.
const undoWithin = fax.Millis(10 * 60 * 1000)

// undoRecord holds what is needed to undo the last entry of a timeline.
type undoRecord struct {
	Before workState `msgpack:"b"`
	After  string    `msgpack:"a"`           // workState.digest; a leaver or an absence changes the state without an entry
	Closed []string  `msgpack:"c,omitempty"` // the faxes that Done has closed too: failed replies, or their original
}

// workState is the part of a fax that an ActOnTask changes.
type workState struct {
	Recipients []owner    `msgpack:"r,omitempty"`
	Trays      []trayMark `msgpack:"m,omitempty"` // a job has one
	Turns      []turnMark `msgpack:"t,omitempty"`
	Handovers  []handover `msgpack:"h,omitempty"`
	Urgent     bool       `msgpack:"u,omitempty"`
	Job        *jobClaim  `msgpack:"j,omitempty"`
}

func (d *delta) workStateOf(t *timeline) workState {
	switch f, j := d.recordOf(t.ref); {
	case f != nil:
		return workState{Recipients: f.recipients(), Trays: f.Marks, Turns: f.Turns, Handovers: f.Handovers, Urgent: fax.IsUrgent(f.Labels)}
	case j != nil:
		return workState{Trays: []trayMark{{State: trayState{Done: j.Done, Trash: j.Tray == fax.TrayTrash}}}, Job: t.Job}
	}
	return workState{}
}

func (s workState) digest() string {
	data, _ := marshal(s) // the same values are stored
	return derivedID(string(data))
}

// undoLast restores the state before the last entry, which must be the worker's.
func (x *taskAction) undoLast() error {
	d, t, u := x.d, x.timeline, x.timeline.Undo
	refusal := fax.Errorf(fax.Conflict, "this can no longer be undone")
	if u == nil || x.unseen || u.After != d.workStateOf(t).digest() {
		return refusal
	}
	last := &t.Entries[len(t.Entries)-1]
	worked := func(part string) bool {
		return slices.ContainsFunc(d.timelineOf(refReceived+part).Entries, func(e timelineEntry) bool { return e.ID != last.ID })
	}
	if !last.isBy(x.By) || x.At-last.At > undoWithin || slices.ContainsFunc(last.Parts, worked) {
		return refusal
	}
	last.Undone, x.undo = true, nil
	_ = x.withdrawComment(last.ID) // it fails only if the action had no comment
	for _, id := range last.Parts {
		MoveFaxes{Action: fax.ActionTrash, Everybody: true}.move(d, id)
	}
	for _, id := range u.Closed {
		MoveFaxes{Action: fax.ActionReopen, Account: x.Worker.Account, Departments: true}.move(d, id)
	}
	x.record(string(last.Action))
	switch f, j := d.recordOf(t.ref); {
	case f != nil:
		return x.restore(f, u.Before)
	case j != nil:
		restored, tray := *j, u.Before.Trays[0].State
		restored.Done, restored.Tray, t.Job = tray.Done, tray.tray(), u.Before.Job
		if restored.Tray != j.Tray {
			d.storeJob(j, &restored)
		}
	}
	return nil
}

func (x *taskAction) restore(f *receivedRecord, s workState) (err error) {
	d, self := x.d, x.d.actor(x.Worker.Account)
	added := filter(f.recipients(), func(o owner) bool { return !containsOwner(s.Recipients, o) })
	switch {
	case len(added) > 0:
		_, err = WithdrawFax{
			ID:          f.ID,
			Accounts:    namesOf(filter(added, owner.isPerson)),
			Departments: namesOfDepartments(d.existingDepartments(added)),
			Reopen:      true,
			By:          x.By,
			Node:        x.Node,
			At:          x.At,
		}.apply(d)
	case containsOwner(s.Recipients, self) && !f.isFor(self):
		_, err = x.claim(f).apply(d)
	case s.Urgent != fax.IsUrgent(f.Labels):
		err = x.setUrgent(f, s.Urgent)
	}
	f = load[receivedRecord](d, inReceived, f.ID)
	if err != nil || f == nil {
		return err
	}
	before, old := f.location(), receivedRecord{Marks: s.Trays}
	for _, o := range f.owners() {
		d.setTray(f, o, old.stateIn(o))
	}
	f.Turns, f.Handovers, f.Passed = s.Turns, s.Handovers, nil
	d.storeTurns(f, before)
	return nil
}

// withdrawnText replaces the text of a withdrawn comment, for clients that ignore fax.Comment.Withdrawn.
const withdrawnText = "(withdrawn)"

// withdrawComment leaves a stub of one of the worker's comments. That cannot be undone.
func (x *taskAction) withdrawComment(id string) error {
	for i, c := range x.d.commentsOf(x.timeline.ref) {
		if c.ID == id && !c.Withdrawn && c.Account.is(x.d.actor(x.Worker.Account)) {
			c.Text, c.Withdrawn, x.undo = withdrawnText, true, nil
			x.d.store(inComments, commentKey(x.timeline.ref, uint64(i+1)), c)
			x.d.reindex(x.timeline.ref)
			x.d.record(x.stamp().entry(string(fax.ActionRetract), x.Fax, ""))
			return nil
		}
	}
	return fax.Errorf(fax.Conflict, "only its author can withdraw a comment, and only once")
}
