package web

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// taskActions are the values of the field "do" that become a fax.TaskRequest.
var taskActions = []fax.Action{
	fax.ActionTake, fax.ActionDone, fax.ActionRelease, fax.ActionReopen, fax.ActionJunk, fax.ActionTrash, fax.ActionUndo,
	fax.ActionReply, fax.ActionNote, fax.ActionRetract, fax.ActionPutAside, fax.ActionResume, fax.ActionUrgent, fax.ActionNotUrgent,
	fax.ActionCancelFiling, fax.ActionAnswer, fax.ActionAsk, actionAssign,
}

// errPassOnSingly refuses to pass on a selection, because that has no Undo.
var errPassOnSingly = fax.Errorf(fax.NotAllowed, "to pass a fax on to another department, open it and choose Send to")

// parallelActions limits the requests for selected faxes that share a commit.
const parallelActions = 64

// taskRequest returns the request that the posted form makes for a fax.
func (r *request) taskRequest(id string, action fax.Action) fax.TaskRequest {
	return fax.TaskRequest{
		ID:      r.idFrom("do", intentField, "who", "page", "omit", "text", "note", "retract", "until"),
		Fax:     id,
		Action:  action,
		Version: r.seenVersions()[id],
		Confirm: r.PostForm.Has("duplicate"),
		List:    fax.List(r.PostFormValue("list")),
		Text:    r.postedComment(),
		ReplyTo: r.field("reply-to"),
	}
}

// actOnEach applies one of taskActions to faxes. If it returns an error that asks the user, nothing has changed.
func (r *request) actOnEach(action fax.Action, ids []string) ([]fax.Triaged, error) {
	base, seen := r.taskRequest("", action), r.seenVersions()
	switch action {
	case actionAssign:
		base.Action = fax.ActionSend
		base.Accounts, base.Departments = splitAssignees(splitList(r.PostFormValue("who")))
	case fax.ActionAsk: // the colleague who has answered
		base.Action, base.Accounts = fax.ActionSend, []string{base.ReplyTo}
	case fax.ActionRetract:
		base.Comment, base.Text = r.field("retract"), ""
	case fax.ActionPutAside:
		day, err := time.ParseInLocation(time.DateOnly, r.field("until"), r.Zone)
		if err != nil || !day.After(r.Now) {
			return nil, fax.Errorf(fax.Invalid, "Choose a day after today.")
		}
		base.Until = fax.At(day)
	}
	maps.DeleteFunc(seen, func(id, _ string) bool { return !slices.Contains(ids, id) }) // without scripts, the form has all rows
	r.PostForm.Set(seenField, seen.String())
	if len(ids) > 1 {
		if changes, _ := r.changesSince(seen); len(changes) > 0 {
			return nil, fax.Errorf(fax.Outdated, "A colleague has acted in the meantime")
		}
	}
	requests := make([]*fax.TaskRequest, len(ids))
	for i, id := range ids {
		one := base
		one.ID, one.Fax, one.Version = formID(base.ID, id, nil), id, seen[id]
		if action == fax.ActionDone && r.isAsked(base.List, id) { // its button is Return
			one.Action = fax.ActionAnswer
		}
		if one.Action == fax.ActionAnswer || len(one.Accounts) > 0 {
			if err := r.checkNoUnsentReply(id); err != nil {
				return nil, err
			}
		}
		requests[i] = &one
	}
	if err := r.addIntents(requests...); err != nil {
		return nil, err
	}
	errs, slots := make([]error, len(ids)), make(chan struct{}, parallelActions)
	var running sync.WaitGroup
	for i, id := range ids {
		if r.mustPassOn(id, receiver{departments: base.Departments}) {
			errs[i] = errPassOnSingly
			continue
		}
		slots <- struct{}{}
		running.Go(func() {
			errs[i] = r.visit.Act(r.Context(), *requests[i])
			<-slots
		})
	}
	running.Wait()
	return taskResults(ids, errs)
}

// isAsked reports whether the user holds a question about a fax.
func (r *request) isAsked(list fax.List, id string) bool {
	work, _ := r.visit.Work(r.Context(), list, id, "") // the action reports the error
	return work.Asked && work.Can(fax.ActionDone)
}

// taskResults returns an error if all requests have failed, or if the outcome of one is unknown.
func taskResults(ids []string, errs []error) (results []fax.Triaged, _ error) {
	if !slices.Contains(errs, nil) {
		return nil, cmp.Or(errs...)
	}
	for i, err := range errs {
		switch kind := fax.KindOf(err); {
		case err == nil:
			results = append(results, fax.Triaged{ID: ids[i], Changed: true})
		case kind == fax.Internal, kind == fax.Unavailable:
			return nil, err
		default:
			results = append(results, fax.Triaged{ID: ids[i], Refused: err.Error()})
		}
	}
	return results, nil
}

// undoOf returns the action that undoes one of taskActions, or "". If the user's timeline lacks the
// action, the opposite action must do.
func (r *request) undoOf(id string, action fax.Action) fax.Action {
	if action == fax.ActionUndo || action == fax.ActionRetract || action == fax.ActionCancelFiling {
		return ""
	}
	work, _ := r.visit.Work(r.Context(), "", id, "") // the user may have lost the fax
	if action == fax.ActionNote || slices.ContainsFunc(work.Timeline, func(e fax.TimelineEntry) bool { return e.Action != fax.ActionNote }) {
		return fax.ActionUndo
	}
	return outcomes[action].undo
}

// lastEntry returns the timeline's entry for the action that the user has just applied to a fax. Without one, the
// result has only the action.
func (r *request) lastEntry(id string, action fax.Action) fax.TimelineEntry {
	work, _ := r.visit.Work(r.Context(), "", id, "") // the user may have lost the fax
	for _, e := range slices.Backward(work.Timeline) {
		if e.By == r.session().Account && (e.Action != fax.ActionNote || action == fax.ActionNote) {
			return e
		}
	}
	if action == actionAssign {
		action = fax.ActionSend
	}
	return fax.TimelineEntry{Action: action}
}

// comment handles the buttons of the comment field. A form without one is that of an earlier release, and
// replies if the user can.
func (r *request) comment() error {
	id, action := r.PathValue("id"), fax.Action(r.field("do"))
	switch {
	case r.PostForm.Has("retract"):
		action = fax.ActionRetract
	case r.postedComment() == "" && (action == "" || action == fax.ActionReply || action == fax.ActionNote):
		return r.afterAction(nil)
	case action == "":
		work, err := r.visit.Work(r.Context(), fax.List(r.field("list")), id, "")
		if err != nil {
			return err
		}
		action = fax.ActionNote
		if work.Can(fax.ActionReply) {
			action = fax.ActionReply
		}
	}
	return r.triageFaxes(action, []string{id})
}

// postedComment returns the comment of a form, which a selection and the pages of earlier releases call a note.
func (r *request) postedComment() string {
	return strings.TrimSpace(strings.ReplaceAll(r.PostFormValue("text")+r.PostFormValue("note"), "\r\n", "\n"))
}
