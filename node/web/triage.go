package web

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// offered returns the names of the actions, such as trash or restore, that apply to fax id in a
// list, in its current state.
func (r *request) offered(list fax.List, id string, work fax.Work) map[string]bool {
	set := map[string]bool{}
	for _, action := range r.visit.OfferedIn(r.Context(), list, id) {
		set[string(action)] = action != fax.ActionTake && action != fax.ActionDone && action != fax.ActionRelease
	}
	for _, action := range work.Actions {
		set[string(action)] = true
	}
	return set
}

// Actions on the colleagues and departments in the form field "who".
const (
	actionAssign   fax.Action = "assign"   // forwards the faxes to them
	actionWithdraw fax.Action = "withdraw" // takes the faxes back from them
)

// outcomes holds, for each action, the line that reports it and its opposite; see undoOf.
var outcomes = map[fax.Action]struct {
	text string
	undo fax.Action
}{
	fax.ActionDone:    {msg("%d fax marked as done.|%d faxes marked as done."), fax.ActionReopen},
	fax.ActionReopen:  {msg("%d fax reopened.|%d faxes reopened."), fax.ActionDone},
	fax.ActionJunk:    {msg("%d fax marked as junk.|%d faxes marked as junk."), fax.ActionReopen},
	actionNotJunk:     {msg("%d fax restored.|%d faxes restored."), ""},
	fax.ActionTrash:   {msg("%d fax moved to the trash.|%d faxes moved to the trash."), fax.ActionRestore},
	fax.ActionDiscard: {msg("%d fax moved to everybody's trash.|%d faxes moved to everybody's trash."), fax.ActionRestore},
	fax.ActionRestore: {msg("%d fax restored.|%d faxes restored."), fax.ActionTrash},
	fax.ActionErase:   {msg("%d fax removed from the trash; others can still see it.|%d faxes removed from the trash; others can still see them."), ""},
	actionWithdraw:    {msg("%d fax taken back.|%d faxes taken back."), ""},
	fax.ActionTake:    {msg("%d fax taken.|%d faxes taken."), fax.ActionRelease},
	fax.ActionRelease: {msg("%d fax given back.|%d faxes given back."), fax.ActionTake},
	actionAssign:      {msg("%d fax sent.|%d faxes sent."), fax.ActionRecall},
	fax.ActionRecall:  {msg("%d fax recalled.|%d faxes recalled."), ""},
	fax.ActionUndo:    {msg("%d fax restored.|%d faxes restored."), ""},
	fax.ActionRead:    {msg("%d fax marked as read.|%d faxes marked as read."), fax.ActionUnread},
	fax.ActionUnread:  {msg("%d fax marked as unread.|%d faxes marked as unread."), fax.ActionRead},
}

// triageResponse tells static/triage.js what happened and how to undo it.
type triageResponse struct {
	Text  string     `json:"text"`
	Undo  fax.Action `json:"undo,omitempty"`
	Faxes []string   `json:"faxes,omitempty"` // the faxes that changed
}

// triage applies the posted action, such as done or trash, to the selected faxes. The script joins
// their IDs with spaces, because the number of form fields is limited.
func (r *request) triage() error {
	action, ids := fax.Action(r.PostFormValue("do")), strings.Fields(strings.Join(r.PostForm["fax"], " "))
	if action == fax.ActionHandOver { // the second button of the dialog
		action = actionAssign
		r.PostForm.Set(intentField, string(fax.ActionHandOver))
	}
	if action == actionAssign && len(ids) > 0 {
		return r.forwardSelected(ids)
	}
	return r.triageFaxes(action, ids)
}

func (r *request) triageFaxes(action fax.Action, ids []string) error {
	subject := ""
	if len(ids) == 1 && fromScript(r.Request) {
		subject = r.subjectOf(ids[0]) // first, because the user may lose the fax
	}
	results, err := r.applyAction(action, ids)
	switch kind := fax.KindOf(err); {
	case errors.Is(err, errUnsentReply):
		return r.askAboutUnsentReply()
	case kind == fax.Duplicate:
		return r.askDuplicate(err, r.T("Take over from a colleague?"), r.T("Take over"))
	case kind == fax.Conflict && subject != "": // the page may already show the next fax
		http.Error(r.w, r.T("“%s”: %s", subject, r.ErrorText(err)), http.StatusConflict)
		return nil
	case err != nil:
		return r.afterAction(err)
	}
	var response triageResponse
	var refusals []string
	forAll := 0
	for _, result := range results {
		if result.Refused != "" {
			refusals = append(refusals, result.Refused)
		} else if result.Changed {
			if response.Faxes = append(response.Faxes, result.ID); result.ForAll {
				forAll++
			}
		}
	}
	script := fromScript(r.Request)
	if len(refusals) > 0 && (len(refusals) == len(ids) || !script) {
		return fax.Errorf(fax.Conflict, "%s", refusals[0])
	}
	if !script {
		http.Redirect(r.w, r.Request, r.back(), http.StatusSeeOther)
		return nil
	}
	response.Text, response.Undo = r.outcome(action, len(response.Faxes), forAll)
	if len(response.Faxes) > 0 && slices.Contains(taskActions, action) {
		response.Undo = r.undoOf(response.Faxes[0], action)
	}
	switch {
	case subject != "" && slices.Contains(taskActions, action):
		response.Text = r.T("“%s”: %s", subject, r.describeEntry(r.lastEntry(ids[0], action)))
	case subject != "":
		response.Text = r.T("“%s”: %s", subject, response.Text)
	case action == fax.ActionDone || action == actionAssign:
		response.Text = cmp.Or(r.summarizeEntries(response.Faxes, action), response.Text)
	}
	if action == fax.ActionNote && mention.MatchString(r.postedComment()) {
		response.Text += ". " + r.T("A name in a note reaches nobody. To reach a colleague, choose Send to.")
	}
	if len(refusals) > 0 {
		response.Text = r.Join(response.Text, r.T("%d fax was left as it is: %s|%d faxes were left as they are: %s", len(refusals), r.Sentence(refusals[0])))
	}
	return r.json(response)
}

// mention matches a word such as "@khan".
var mention = regexp.MustCompile(`(^|\s)@\pL`)

// summarizeEntries says where an action has moved faxes, in the words of their timelines. It returns "" if it has moved none.
func (r *request) summarizeEntries(ids []string, action fax.Action) (summary string) {
	counts, moved := map[string]int{}, false
	for _, id := range ids {
		e := r.lastEntry(id, action)
		counts[r.describeEntry(e)]++
		moved = moved || len(e.To) > 0
	}
	if !moved {
		return ""
	}
	for _, what := range slices.Sorted(maps.Keys(counts)) {
		summary = r.Join(summary, r.T("%s: %d fax.|%s: %d faxes.", what, counts[what]))
	}
	return summary
}

// outcome returns the line that reports an action, and the action that undoes it. The action has
// changed n faxes, forAll of them for everybody.
func (r *request) outcome(action fax.Action, n, forAll int) (text string, undo fax.Action) {
	o, listed := outcomes[action]
	switch {
	case n == 0:
		return r.T("Nothing needed to change."), ""
	case action == fax.ActionErase && forAll > 0:
		if text = r.T("%d fax permanently deleted.|%d faxes permanently deleted.", forAll); forAll < n {
			text = r.Join(text, r.T(o.text, n-forAll))
		}
		return text, ""
	case !listed:
		return r.T("%d fax changed.|%d faxes changed.", n), ""
	case action == fax.ActionRestore && forAll == n:
		o.undo = fax.ActionDiscard
	}
	return r.T(o.text, n), o.undo
}

func (r *request) applyAction(action fax.Action, ids []string) (results []fax.Triaged, err error) {
	switch {
	case action == actionNotJunk:
		return r.notJunk(ids)
	case action == fax.ActionUnread:
		for _, id := range ids {
			r.visit.forget("read", id)
		}
	case slices.Contains(taskActions, action):
		return r.actOnEach(action, ids)
	case action == actionWithdraw:
		if err := r.checkVersions(r.seenVersions()); err != nil {
			return nil, err
		}
		return r.withdraw(ids), nil
	}
	return r.triageIn(action, ids)
}

// triageIn applies one of fax.TriageActions to any number of faxes.
func (r *request) triageIn(action fax.Action, ids []string) (results []fax.Triaged, _ error) {
	for some := range slices.Chunk(ids, fax.MaxTriage) {
		more, err := r.visit.TriageIn(r.Context(), fax.List(r.PostFormValue("list")), action, some)
		if err != nil {
			return nil, err
		}
		results = append(results, more...)
	}
	return results, nil
}

// withdraw takes faxes back from the accounts and @departments in the field "who".
func (r *request) withdraw(ids []string) (results []fax.Triaged) {
	accounts, departments := splitAssignees(splitList(r.PostFormValue("who")))
	for _, id := range ids {
		result := fax.Triaged{ID: id, Changed: true}
		if err := r.visit.Withdraw(r.Context(), id, accounts, departments); err != nil {
			result = fax.Triaged{ID: id, Refused: err.Error()}
		}
		results = append(results, result)
	}
	return results
}
