package web

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// handoverForm suggests handing d back to its giver, or else to the colleague who got the last draft.
// original is the ID of the fax on which d is written, or "".
func (r *request) handoverForm(d fax.Draft, original string) forwardForm {
	h := d.Handover
	all, _ := r.visit.HandedDrafts(r.Context()) // the suggestion is optional
	for _, other := range all {
		if d.Handover == nil && other.Handover.Is(fax.HandoverGiven) {
			h = other.Handover
		}
	}
	if h == nil {
		return forwardForm{}
	}
	offer := r.offerDraft(h.Colleague, h.FullName, original)
	return forwardForm{State: r.handoverBadge(d.Handover), Colleague: h.Colleague, FullName: h.FullName, Offer: offer}
}

// offerDraft returns the offer of a colleague for a draft. Only a draft on a received fax can come back.
func (r *request) offerDraft(account, name, original string) forwardOffer {
	to := receiver{accounts: []string{account}}
	o := forwardOffer{
		suggestion: suggestion{Value: account, Name: name, Away: r.away(account)},
		Token:      to.token(),
		Action:     r.T("Hand over to %s", name),
		receiver:   to,
	}
	if original == "" {
		return o
	}
	if f, _, _ := r.visit.LookUpFax(r.Context(), original); f != nil { // sending reports the error
		r.labelIntents(&o, f.ID)
	}
	return o
}

// away returns a notice for each of the accounts that is on leave.
func (r *request) away(accounts ...string) (text string) {
	for _, account := range accounts {
		if leave, _ := r.visit.LeaveOf(r.Context(), account); leave.Account != "" { // the deputy gets the fax even without the notice
			lastDay := r.Date((leave.Until - 1).Time())
			notice := msg("%s is away until %s. Deputy: %s.")
			if second, _ := r.visit.LeaveOf(r.Context(), leave.Account); second.Account != "" {
				notice = msg("%s is away until %s, and the deputy %s is away too. Choose somebody else.")
			}
			text += " " + r.T(notice, r.personName(account), lastDay, r.personName(leave.Account))
		}
	}
	return strings.TrimSpace(text)
}

func (r *request) handoverBadge(h *fax.Handover) badge {
	switch {
	case h == nil:
		return badge{}
	case h.State == fax.HandoverReceived:
		return badge{Colour: "work", Sign: "pen", Text: r.T("Prepared by %s", h.FullName), Head: r.T("From %s.", h.FullName), More: h.Note}
	case h.State == fax.HandoverReturned:
		return badge{Colour: "warn", Sign: "alarm", Head: r.T("%s did not send this draft.", h.FullName)}
	case h.Absent:
		return badge{Colour: "warn", Sign: "alarm", Head: r.T("%s can no longer send this draft. Take it back.", h.FullName)}
	case h.Leave.Account != "":
		return badge{Colour: "warn", Sign: "alarm", Head: r.away(h.Colleague)}
	}
	return badge{Sign: "clock", Text: r.T("With %s", h.FullName), Head: r.T("With %s.", h.FullName), More: h.Note}
}

// closeSent discards a draft that has been sent. If a colleague has prepared it, the task on its original ends.
func (r *request) closeSent(d draft) {
	prepared := d.Handed
	if !prepared && d.ID != "" && d.answered() != "" {
		saved, _ := r.visit.Draft(r.Context(), d.ID) // without it, the user keeps the task
		prepared = r.isRestoredForm(saved)
	}
	r.discardSent(d.ID)
	if prepared {
		r.finishOriginal(d)
	}
}

// isRestoredForm reports whether a colleague has prepared d, and the user has sent it and undone that.
func (r *request) isRestoredForm(d fax.Draft) bool {
	own := func(p fax.Preparer) bool { return r.isUser(p.Account) }
	return d.Handover == nil && len(d.Preparers) > 0 && !slices.ContainsFunc(d.Preparers, own)
}

// finishOriginal ends the user's task on the original of a handed draft that has been sent.
func (r *request) finishOriginal(d draft) {
	id := d.answered()
	if id == "" {
		return
	}
	done := fax.TaskRequest{ID: formID(d.Order, id, nil), Fax: id, Action: fax.ActionDone, Version: d.Seen[id]}
	if r.isAsked("", id) {
		done.Action = fax.ActionAnswer
	}
	if err := r.visit.Act(context.WithoutCancel(r.Context()), done); err != nil {
		r.cfg.Log.Debug("cannot mark the original of a handed draft as done", "fax", id, "err", err)
	}
}

// claimReply opens the reply that a colleague has prepared for a fax which the user now has.
func (r *request) claimReply() error {
	if err := r.checkVersions(r.seenVersions()); err != nil {
		return r.afterAction(err)
	}
	draft, err := r.visit.ClaimReply(r.Context(), r.PathValue("id"))
	if err == nil {
		http.Redirect(r.w, r.Request, fillURL(r.PathValue("id"), draft), http.StatusSeeOther)
	}
	return err
}

// awaitsUser reports whether a colleague has handed d to the user, who has not returned or lost its original since.
func (r *request) awaitsUser(d fax.Draft) bool {
	if !d.Handover.Is(fax.HandoverReceived) {
		return false
	}
	if !d.Handover.Shared {
		return true
	}
	work, _ := r.visit.Work(r.Context(), "", d.Original, "") // the user may no longer see the fax
	return work.Can(fax.ActionDone)
}

// nextHanded redirects to the oldest draft that awaits the user, or to the inbox.
func (r *request) nextHanded() error {
	all, err := r.visit.HandedDrafts(r.Context())
	if err != nil {
		return err
	}
	next := "/" + toDoPath
	if i := slices.IndexFunc(all, r.awaitsUser); i >= 0 {
		next = draftAddress(all[i]) + "&done=" + url.QueryEscape(r.FormValue("done"))
	}
	http.Redirect(r.w, r.Request, next, http.StatusSeeOther)
	return nil
}

// handDraft handles the dialog of an open draft. It takes the colleague's account, or whole words of their name.
func (r *request) handDraft() error {
	colleague, typed := r.field("colleague"), r.field("who")
	if to, _ := parseReceiver(r.field("receiver")); len(to.accounts) == 1 {
		colleague = to.accounts[0]
	}
	var candidates, named []forwardOffer
	if colleague == "" {
		d, _ := r.visit.Draft(r.Context(), r.field("draft")) // handOver reports the error
		candidates, _ = r.offerColleagues(d.Field("original"), typed)
		named = slices.DeleteFunc(slices.Clone(candidates), func(o forwardOffer) bool { return !o.isNamed(typed) })
	}
	if len(named) > 1 {
		return chooseAmong(named)
	}
	colleague = cmp.Or(colleague, typed) // an account need not be among the candidates
	original, err := r.handOver(r.field("draft"), colleague)
	switch {
	case fax.KindOf(err) != fax.NotFound:
	case len(named) == 1:
		colleague = named[0].Value
		_, err = r.handOver(r.field("draft"), colleague)
	case len(candidates) > 0:
		return chooseAmong(candidates)
	}
	if err != nil {
		return r.afterAction(err)
	}
	return r.confirmForward(original, receiver{accounts: []string{colleague}}, false, "")
}

// handOver hands a saved draft to a colleague, along with its original, whose ID it returns.
func (r *request) handOver(draft, colleague string) (original string, err error) {
	d, err := r.visit.Draft(r.Context(), draft)
	if err == nil {
		err = r.checkVersions(r.seenVersions())
	}
	request := fax.TaskRequest{Fax: d.Original, Action: fax.ActionSend, Accounts: []string{colleague}, Text: r.postedComment()}
	if err == nil && d.Original != "" {
		err = r.addIntents(&request)
	}
	if err == nil {
		err = r.pinRecipients(d)
	}
	if err == nil {
		err = r.visit.HandOverWith(r.Context(), draft, colleague, request)
	}
	return d.Field("original"), err
}

// pinRecipients replaces the names and groups in a draft by their numbers, because a colleague has
// other address books. If that is not possible, the handover decides about each of them.
func (r *request) pinRecipients(saved fax.Draft) error {
	if i := slices.IndexFunc(saved.To, func(to fax.Recipient) bool { return isListToken(to.Number) }); i >= 0 {
		return fax.Errorf(fax.Invalid, "a long list cannot be handed over: remove %q, and give your colleague its file", saved.To[i].Name)
	}
	var d draft
	d.load(saved)
	all, err := r.recipients(d)
	var pinned []fax.Recipient
	for _, to := range all {
		pinned = append(pinned, fax.Recipient{Number: cmp.Or(to.Number, replyPrefix+to.replyTo), Name: to.Name})
	}
	if err != nil || len(pinned) > fax.MaxRecipients || slices.Equal(pinned, saved.To) {
		return nil
	}
	saved.To, saved.Replaces = pinned, saved.Updated
	return r.visit.SaveDraft(r.Context(), saved)
}

// recallDraft takes a draft back. Undo also recalls its original. Later, the colleague may have that fax
// for another reason, so the next page leaves its withdrawal to the user.
func (r *request) recallDraft() error {
	if err := r.checkVersions(r.seenVersions()); err != nil {
		return r.afterAction(err)
	}
	id := r.field("draft")
	all, err := r.visit.HandedDrafts(r.Context())
	i := slices.IndexFunc(all, func(d fax.Draft) bool { return d.ID == id && d.Field("original") != "" })
	if i >= 0 && r.PostForm.Has("undo") {
		if f, _, _ := r.visit.LookUpFax(r.Context(), all[i].Field("original")); f != nil {
			return r.triageFaxes(r.undoOf(f.ID, actionAssign), []string{f.ID})
		}
	}
	if err == nil {
		err = r.visit.RecallDraft(r.Context(), id)
	}
	if err != nil || i < 0 || fromScript(r.Request) {
		return r.afterAction(err)
	}
	if r.PostForm.Has("edit") {
		http.Redirect(r.w, r.Request, draftAddress(all[i]), http.StatusSeeOther)
		return nil
	}
	query := url.Values{"original": {all[i].Field("original")}, "colleague": {all[i].Handover.Colleague}}
	http.Redirect(r.w, r.Request, "/drafts?"+query.Encode(), http.StatusSeeOther)
	return nil
}

// heldOriginal is the original of a recalled draft that is still assigned to the colleague.
type heldOriginal struct {
	ID, Warning string
	Holder      holderRow
}

// heldOriginal returns nil unless the received fax id is assigned to colleague.
func (r *request) heldOriginal(id, colleague string) *heldOriginal {
	if id == "" {
		return nil
	}
	f, err := r.visit.ReceivedFax(r.Context(), id)
	if err != nil { // an outgoing or deleted fax has no assignees
		return nil
	}
	for _, row := range r.holderRows(f, cabinet{}) {
		if fax.Fold(row.Label) == fax.Fold(colleague) {
			return &heldOriginal{f.ID, r.T("%s still has the original fax.", r.personName(row.Label)), row}
		}
	}
	return nil
}

// colleagues serves the suggestions for handDraft.
func (r *request) colleagues() error {
	original, words := r.FormValue("original"), strings.TrimSpace(r.FormValue("words"))
	if !r.Form.Has("offers") { // a page of an earlier release
		names, err := r.findColleagues(original, words)
		if err != nil {
			return err
		}
		return r.json(names)
	}
	offers, err := r.offerColleagues(original, words)
	if err != nil {
		return err
	}
	for _, o := range offers {
		if words != "" && o.isNamed(words) {
			o.Typed = true
			offers = append(offers, o)
		}
	}
	return r.json(offers)
}

// offerColleagues returns the offers of the colleagues for a draft whom typed may mean. The result is never nil.
func (r *request) offerColleagues(original, typed string) ([]forwardOffer, error) {
	names, err := r.findColleagues(original, typed)
	named, _ := r.visit.ColleaguesNamed(r.Context(), typed) // findColleagues reports the error
	for _, c := range named {
		names[c.Account] = cmp.Or(c.FullName, c.Account)
	}
	offers, fits := []forwardOffer{}, search.NameMatcher(typed)
	for _, account := range slices.Sorted(maps.Keys(names)) {
		name := names[account]
		if name != account { // full names are not unique
			name += " (" + account + ")"
		}
		if fits(name) {
			offers = append(offers, r.offerDraft(account, name, original))
		}
	}
	return offers, err
}

// findColleagues returns full names by account: of the members of the user's departments, and of the
// people whose name contains typed and to whom the user may forward the original, if there is one.
func (r *request) findColleagues(original, typed string) (map[string]string, error) {
	all, err := r.visit.Colleagues(r.Context())
	names := map[string]string{}
	for _, c := range all {
		names[c.Account] = cmp.Or(c.FullName, c.Account)
	}
	if err != nil || original == "" || typed == "" {
		return names, err
	}
	others, err := r.visit.Assignees(r.Context(), original, typed, maxSuggestions)
	accounts, _ := splitAssignees(others)
	for _, account := range accounts {
		names[account] = r.personName(account)
	}
	return names, unlessRefused(err)
}

// checkHolder refuses a form whose draft has been handed over or taken back since the page was loaded.
func (r *request) checkHolder(d draft) error {
	if d.ID == "" || d.Again { // the first try may have sent the draft
		return nil
	}
	all, err := r.visit.HandedDrafts(r.Context())
	i := slices.IndexFunc(all, func(other fax.Draft) bool { return other.ID == d.ID })
	if err == nil && (i < 0 && d.Handed || i >= 0 && all[i].Handover.Is(fax.HandoverGiven)) {
		_, err = r.visit.Draft(r.Context(), d.ID) // reports why the user does not have it
	}
	if i >= 0 && fax.KindOf(err) == fax.NotFound {
		return fax.Errorf(fax.NotFound, "Nothing was sent, because this draft is with %s. You can take it back under Drafts.", all[i].Handover.FullName)
	}
	return err
}
