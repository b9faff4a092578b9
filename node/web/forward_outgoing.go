package web

import (
	"cmp"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// offerInternal returns the offer to send the outgoing fax id to the named colleague, if that is possible.
func (r *request) offerInternal(id, name string) []forwardOffer {
	c, err := r.visit.InternalRecipient(r.Context(), id, name)
	if err != nil {
		return nil
	}
	to, shown := receiver{accounts: []string{c.Account}}, cmp.Or(c.FullName, c.Account)
	return []forwardOffer{{
		suggestion: suggestion{Value: name, Name: shown, Away: r.away(c.Account)},
		Token:      to.token(),
		Action:     r.T("Fax to %s#action", shown),
		Dials:      true, // for the field with the message
		receiver:   to,
	}}
}

// completeInternal is offerInternal for the members of the user's departments whose names contain text.
func (r *request) completeInternal(id, text string) (offers []forwardOffer) {
	colleagues, _ := r.visit.Colleagues(r.Context()) // the user can still type a whole name
	fits := search.NameMatcher(text)
	for _, c := range colleagues {
		if len(offers) < maxSuggestions && fits(c.Account+" "+c.FullName) {
			offers = append(offers, r.offerInternal(id, c.Account)...)
		}
	}
	return offers
}

// forwardInternally handles the "Send to" form for an outgoing fax and a colleague.
func (r *request) forwardInternally(id string, to receiver, pages []int) error {
	switch {
	case len(to.accounts) != 1 || len(to.departments) > 0:
		return fax.Errorf(fax.Invalid, "An outgoing fax can be forwarded to one colleague or one fax number.")
	case r.postedComment() != "":
		return fax.Errorf(fax.Invalid, "Your colleague gets a new fax, without comments. Write a message instead.")
	}
	to.name = r.personName(to.accounts[0])
	if err := r.forwardTo(id, to, fax.Order{Pages: pages, Colleague: to.accounts[0]}); err != nil || !fromScript(r.Request) {
		return r.afterAction(err)
	}
	return r.json(forwardResponse{Text: r.T(outcomes[actionAssign].text, 1), Fax: id})
}

// copyWait is how long fileOutgoing waits for its internal fax.
const copyWait = 10 * time.Second

// fileOutgoing sends the user a copy of an outgoing fax, and leads to its fields. Only a received fax has a task
// that can wait for a destination.
func (r *request) fileOutgoing(id string, pages []int, destination string) error {
	ctx, order := r.Context(), fax.Order{ID: r.faxID(), Pages: pages, Colleague: r.session().Account}
	work, err := r.visit.Work(ctx, "", id, "")
	if err != nil {
		return err
	}
	if earlier := r.filedCopy(id, work); earlier != "" { // it knows what the destination has
		return r.openFiling([]string{earlier}, pages, destination)
	}
	copied := slices.ContainsFunc(work.Timeline, func(e fax.TimelineEntry) bool { return e.Action == fax.ActionFaxOn && e.Job != order.ID })
	if copied && !r.PostForm.Has("duplicate") {
		doubt := fax.Errorf(fax.Duplicate, "A copy of this fax was made earlier, and may have been filed.")
		return r.askDuplicate(doubt, r.T("File these pages again?"), r.T("File again"))
	}
	j, err := r.visit.Resend(ctx, id, order)
	for end := time.Now().Add(copyWait); err == nil && j.ReceivedAs == "" && time.Now().Before(end); {
		if err := pause.For(ctx, 100*time.Millisecond); err != nil {
			return err
		}
		if current, err := r.visit.Job(ctx, j.ID); err == nil { // the copy is accepted even if this fails
			j = current
		}
	}
	switch {
	case err != nil:
		return r.afterAction(err)
	case j.ReceivedAs == "":
		return fax.Errorf(fax.Conflict, "A copy is on its way to your inbox. File it from there.")
	}
	return r.openFiling([]string{j.ReceivedAs}, nil, destination)
}

// filedCopy returns the ID of a whole internal copy of the outgoing fax id that the user sees and that was filed, or "".
func (r *request) filedCopy(id string, work fax.Work) string {
	_, original, _ := r.visit.LookUpFax(r.Context(), id)
	for _, e := range work.Timeline {
		_, j, _ := r.visit.LookUpFax(r.Context(), e.Job)
		if j == nil || original == nil || j.ReceivedAs == "" || j.Fax.Pages != original.Fax.Pages {
			continue
		}
		copied, _ := r.visit.Work(r.Context(), "", j.ReceivedAs, "") // the user may not see it
		if slices.ContainsFunc(copied.Timeline, func(e fax.TimelineEntry) bool { return len(e.Filings) > 0 }) {
			return j.ReceivedAs
		}
	}
	return ""
}
