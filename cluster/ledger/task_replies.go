package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// unsentReplies returns the preparers' versions of the replies to a fax that were handed over and not sent.
func (d *delta) unsentReplies(id string) (drafts []*draftRecord) {
	for _, key := range d.suffixes(draftsPrefix(id)) {
		r := load[draftRecord](d, inDrafts, key)
		if r != nil && r.Draft.Handover != nil && !r.Draft.Handover.Is(fax.HandoverReceived) && !d.wasSent(r.Draft.ID) {
			drafts = append(drafts, r)
		}
	}
	return drafts
}

// recallReplies ends the handover of the replies that followed the tasks of a finished fax. Their
// preparers keep them as drafts.
func (d *delta) recallReplies(id string, s stamp) {
	for _, r := range d.unsentReplies(id) {
		if r.Draft.Handover.Shared {
			d.recallDraft(r, s)
		}
	}
}

// reopenOriginal makes f a task again, because its reply j has failed or was stopped. A failure is the
// task of the department for which j was sent. A prepared reply that was stopped is its sender's.
func (d *delta) reopenOriginal(f *receivedRecord, j *jobRecord) {
	v, s := d.viewOf(f, Worker{Account: j.Owner}), stamp{"", j.Home, j.Updated}
	questions := v.questionsTo(v.people...)
	if j.State != fax.Undone {
		resumes := len(orZero(j.Request).Preparers) > 0 && len(questions) > 0
		if resumes {
			v.resumeQuestions(questions, j)
		}
		d.logStop(j, resumes)
		return
	}
	member := j.Owner
	if len(questions) > 0 {
		member = questions[0].asker.Name
	}
	var tasks []turnMark
	for _, o := range filter(v.teamsOfJob(j), v.has) {
		tasks = append(tasks, turnMark{Owner: o, For: member})
	}
	if len(tasks) == 0 {
		tasks = v.returnsOf(questions)
	}
	if len(tasks) == 0 && v.has(v.self) {
		tasks = []turnMark{{Owner: v.self}}
	}
	for _, t := range tasks {
		if len(questions) == 0 && containsOwner(f.markOf(v.self).Took, t.Owner) { // the sender may have gone home
			v.release(v.self)
		}
		t.Turn = fax.Turn{At: j.Updated, Reason: fax.TurnReplyFailed, By: j.Owner}
		for _, o := range v.bring(t, s) {
			d.notify(o, f.event(fax.EventAssigned, j.Home, j.Updated))
		}
	}
	v.store()
	d.logFailure(j)
}

func (d *delta) logFailure(reply *jobRecord) {
	d.log(refReceived+reply.repliesTo(), timelineEntry{Action: fax.ActionReplyFailed, At: reply.Updated, Job: reply.ID})
}

// logStop marks a stopped reply as undone in the timeline, unless a page may have arrived. If its sender has the
// task again, it also marks the Done that followed.
func (d *delta) logStop(reply *jobRecord, resumed bool) {
	if !d.usesRevision9() || reply.Last != nil || reply.Order != nil {
		return
	}
	t := d.timelineOf(refReceived + reply.repliesTo())
	i := slices.IndexFunc(t.Entries, func(e timelineEntry) bool { return e.Action == fax.ActionFaxReply && e.Job == reply.ID })
	if i < 0 {
		return
	}
	t.Entries[i].Undone = true
	last := &t.Entries[len(t.Entries)-1]
	commented := slices.ContainsFunc(d.commentsOf(t.ref), func(c commentRecord) bool { return c.ID == last.ID })
	if resumed && last.Action == fax.ActionDone && last.isBy(reply.Owner) && !commented {
		last.Undone = true
	}
	d.store(inAnswers, timelines+t.ref, t)
}

// resumeQuestions undoes the Done that followed the submission of j.
func (v taskView) resumeQuestions(questions []taskLink, j *jobRecord) {
	t := v.d.timelineOf(refReceived + v.f.ID)
	for _, l := range questions {
		returned := v.turn(l.from)
		if returned != nil && returned.Turn.At >= j.Submitted && t.Undo != nil && t.Entries[len(t.Entries)-1].isBy(j.Owner) {
			before := receivedRecord{Turns: t.Undo.Before.Turns}
			if before.markOf(l.from).Step == stepWaiting {
				v.release(l.from)
			}
		}
		v.give(turnMark{Owner: l.to, Turn: fax.Turn{At: j.Updated, Reason: fax.TurnHanded, By: l.asker.Name}})
	}
	v.store()
}

// hasReopened reports whether the failure of the reply j has reopened its original.
func (d *delta) hasReopened(j *jobRecord) bool {
	isFailure := func(e timelineEntry) bool { return e.Action == fax.ActionReplyFailed && e.Job == j.ID }
	return j.State == fax.Undone && slices.ContainsFunc(d.timelineOf(refReceived+j.repliesTo()).Entries, isFailure)
}

// closeFailedReplies marks as done the worker's failed replies that have reopened the fax.
func (x *taskAction) closeFailedReplies() {
	for _, e := range filter(x.timeline.Entries, func(e timelineEntry) bool { return e.Action == fax.ActionReplyFailed }) {
		j := load[jobRecord](x.d, inJobs, e.Job)
		if j == nil || j.State != fax.Undone || !x.d.attendance().worksOn(j, x.d.actor(x.Worker.Account)) {
			continue
		}
		if (MoveFaxes{Action: fax.ActionDone}).move(x.d, j.ID) {
			x.undo.Closed = append(x.undo.Closed, j.ID)
			x.d.record(x.stamp().entry(string(fax.ActionDone), j.ID, ""))
		}
	}
}

// closeOriginal ends the worker's task on the fax that the failed reply j has reopened, unless more has
// happened there since.
func (x *taskAction) closeOriginal(j *jobRecord) {
	f := load[receivedRecord](x.d, inReceived, j.repliesTo())
	if f == nil || !x.d.hasReopened(j) {
		return
	}
	v, entries := x.d.viewOf(f, x.Worker), x.d.timelineOf(refReceived+f.ID).Entries
	if last := entries[len(entries)-1]; len(v.mine) == 0 || last.Job != j.ID && !last.isBy(x.By) {
		return
	}
	v.release(v.mine...)
	v.store()
	x.undo.Closed = []string{f.ID}
	x.d.log(refReceived+f.ID, timelineEntry{Action: fax.ActionDone, By: x.By, At: x.At})
	x.d.record(x.stamp().entry(string(fax.ActionDone), f.ID, ""))
}
