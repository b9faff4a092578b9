package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// An outgoing fax that has failed, is late or has met an unexpected station is the task of its department,
// or else of its sender. It has no askers.

// jobSharing states whether the colleagues of a job's sender see the job. The values are stored.
type jobSharing uint8

const (
	neverShared  jobSharing = iota // submitted before Revision8, or imported
	sharedIfTask                   // it has not needed a person, unless it is late now
	shared                         // it has needed one
)

// jobClaim is what people have decided about the task of a job. It is stored with the timeline, because an
// island must not change a job that other nodes may dial. It is never modified.
type jobClaim struct {
	Holder owner      `msgpack:"h"`
	Until  fax.Millis `msgpack:"u,omitempty"`
}

// needsPerson reports whether j is a task at the time now.
func (j *jobRecord) needsPerson(now fax.Millis) bool {
	turn := j.turn()
	return turn.Reason == fax.TurnFailed || turn.Reason == fax.TurnLate && turn.At < now
}

// share updates j.Sharing for a job that is being stored. A new failure is unclaimed. old may be nil.
func (d *delta) share(old, j *jobRecord) {
	if j.Sharing != neverShared && (j.needsPerson(j.Updated) || old != nil && old.needsPerson(j.Updated)) {
		j.Sharing = shared
	}
	if old == nil || old.State == j.State || j.turn().Reason != fax.TurnFailed {
		return
	}
	if t := d.timelineOf(refJob + j.ID); t.Job != nil {
		t.Job = nil
		d.store(inAnswers, timelines+t.ref, t)
	}
}

// shareResend lets those who work on the failed job old follow its resend j, and shows j on the fax that old has reopened.
func (d *delta) shareResend(old, j *jobRecord) {
	if old.Sharing != shared || !j.InTask {
		return
	}
	j.Sharing = shared
	if d.hasReopened(old) {
		d.log(refReceived+old.repliesTo(), timelineEntry{Action: fax.ActionFaxReply, By: j.Owner, At: j.Submitted, Job: j.ID})
	}
}

// teamsOfJob returns the departments whose task j can be.
func (a attendance) teamsOfJob(j *jobRecord) []owner {
	return filter(j.owners(), func(o owner) bool { return j.Sharing != neverShared && o.isDepartment() && !a.absent(o) })
}

// deputyForJob returns the deputy who works on the personal job j, or zero.
func (a attendance) deputyForJob(j *jobRecord) owner {
	r := a.leaveOf(j.owner())
	if r == nil || !r.AllTasks || j.Sharing == neverShared || len(a.teamsOfJob(j)) > 0 {
		return owner{}
	}
	return r.Who.Deputy
}

// worksOn reports whether the task of j can be a person's.
func (a attendance) worksOn(j *jobRecord, person owner) bool {
	isMember := func(r *departmentRecord) bool { return r.indexOf(person) >= 0 }
	return person.is(j.owner()) || person.is(a.deputyForJob(j)) || slices.ContainsFunc(a.d.existingDepartments(a.teamsOfJob(j)), isMember)
}

// holderOfJob returns the person who has taken the task of j and can act, or zero.
func (a attendance) holderOfJob(j *jobRecord, t *timeline) owner {
	holder := orZero(t.Job).Holder
	if holder == (owner{}) || a.absent(holder) || a.leaveOf(holder) != nil || !a.worksOn(j, holder) {
		return owner{}
	}
	return holder
}

// SharedWith reports whether an account may see and correct a job because it is, or has been, a task of
// the account's department or of somebody whose deputy it is. That includes a colleague's resend of its own fax.
func (l *Ledger) SharedWith(account, id string, now fax.Millis) (bool, error) {
	return query(l.view, func(d *delta) bool {
		j := load[jobRecord](d, inJobs, id)
		if j == nil || j.Sharing != shared && !j.needsPerson(now) {
			return false
		}
		person := d.owner(account)
		sentIt := func(l chainLink) bool {
			failed := load[jobRecord](d, inJobs, l.ID)
			return failed != nil && failed.Sharing == shared && failed.owner().is(person)
		}
		return d.attendance().worksOn(j, person) || j.InTask && slices.ContainsFunc(j.Chain, sentIt)
	})
}

// jobWork returns the task of j, if it has one, and the actions that self can apply.
func (a attendance) jobWork(j *jobRecord, t *timeline, self owner, now fax.Millis) (w fax.Work) {
	closable := j.State.Ended() && j.Tray == fax.TrayOpen
	if !j.needsPerson(now) {
		offer(&w, fax.ActionDone, closable)
		return w
	}
	holder, mark := a.holderOfJob(j, t), j.mark(t)
	free := holder == owner{} || holder.is(self)
	task := fax.Task{
		Homes:  namesOfDepartments(a.d.existingDepartments(a.teamsOfJob(j))),
		Holder: holder.Name,
		Turn:   mark.Turn,
		Until:  mark.asideUntil(now),
		Mine:   free && (a.worksOn(j, self) || a.absent(j.owner())),
	}
	switch {
	case !free:
		w.TakesFrom = []string{holder.Name}
	case len(task.Homes) == 0 && !a.absent(j.owner()):
		task.Holder, task.Deputy = j.Owner, a.deputyForJob(j).Name
	case task.Holder == "":
		task.For = j.Owner
	}
	w.Tasks = []fax.Task{task}
	offer(&w, fax.ActionTake, len(task.Homes) > 0 && a.worksOn(j, self) && !holder.is(self))
	offer(&w, fax.ActionDone, closable && free)
	offer(&w, fax.ActionRelease, holder.is(self))
	offerAside(&w)
	return w
}

func (x *taskAction) actOnJob(j *jobRecord) error {
	a, self, t := x.d.attendance(), x.d.actor(x.Worker.Account), x.timeline
	w, holder := a.jobWork(j, t, self, x.At), a.holderOfJob(j, t)
	switch {
	case x.Action == fax.ActionNote:
		return nil
	case x.Action == fax.ActionRetract:
		return x.withdrawComment(x.Comment)
	case x.unseen || !x.d.sawState(j), x.Move == nil && !w.Can(x.Action):
		return errNoTask(w.Tasks)
	}
	switch x.Action {
	case fax.ActionDone:
		x.closeOriginal(j)
		return x.moveTrays(&MoveFaxes{Action: fax.ActionDone})
	case fax.ActionTake:
		if err := x.takeOver(filter([]owner{holder}, owner.isPerson), j.Number); err != nil {
			return err
		}
		t.Job = &jobClaim{Holder: self}
	case fax.ActionRelease:
		t.Job = nil
	case fax.ActionPutAside:
		t.Job, x.entry.Until = &jobClaim{Holder: holder, Until: x.Until}, x.Until
	case fax.ActionResume:
		x.d.wake(t, x.At)
	default:
		return x.moveTrays(x.Move)
	}
	x.record("")
	return nil
}
