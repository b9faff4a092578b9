package web

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// questions is an error that lists possibly mistyped numbers. Nothing is sent until the
// user confirms them.
type questions []question

type question struct {
	fax.Doubt
	Answer  string // the confirmed or chosen number
	Differs bool   // the retyped number does not match
}

func (questions) Error() string { return "please check the number" }

// confirmNumbers checks fax numbers for likely typos. approved lists the numbers that the user has
// already confirmed. It returns the suspect numbers if all of them are confirmed, and otherwise an
// error of type questions with the prompts to show.
func (r *request) confirmNumbers(approved []string, numbers ...string) (confirmed []string, err error) {
	doubts, err := r.visit.Doubts(r.Context(), numbers)
	if err != nil {
		return nil, err
	}
	var all questions
	for _, d := range doubts {
		numbers = slices.Concat(numbers, d.Choices)
	}
	differs := len(doubts) > 0 && slices.ContainsFunc(approved, func(a string) bool { return a != "" && !containsNumber(numbers, a) })
	for _, d := range doubts {
		if d.Never {
			return nil, fax.Errorf(fax.NotAllowed, "%s", d.Why)
		}
		q := question{Doubt: d, Answer: d.Chosen(approved), Differs: differs}
		if d.Choices == nil && containsNumber(approved, d.Number) {
			q.Answer = d.Number
		}
		all = append(all, q)
		if q.Answer != "" {
			confirmed = append(confirmed, q.Answer)
		}
	}
	if len(confirmed) < len(all) {
		return nil, all
	}
	return confirmed, nil
}

// containsNumber reports whether numbers contains number, ignoring formatting.
func containsNumber(numbers []string, number string) bool {
	n, err := phone.Read(number)
	return err == nil && (slices.Contains(numbers, number) || slices.ContainsFunc(numbers, func(other string) bool {
		o, err := phone.Read(other)
		return err == nil && n.Same(o)
	}))
}

// confirmPage asks for confirmation and reposts a form with the answers.
type confirmPage struct {
	Questions    questions
	Duplicate    string         // why the fax would be a duplicate, if it would
	Receivers    []forwardOffer // those that the text in a "Send to" form may stand for
	Pages        string         // names the pages that would be forwarded
	Changes      []faxChange
	Holders      []holderChoice
	Proceed      string // the label of the button, unless it sends a fax
	Action, Back string
	Form         url.Values
}

func (r *request) ask(q questions) error {
	r.PostForm.Del("confirm")
	return r.confirmation(r.T("Is the number correct?"), confirmPage{Questions: q})
}

// askDuplicate asks the user whether to repeat an action that was refused as a duplicate.
func (r *request) askDuplicate(refusal error, title, proceed string) error {
	r.PostForm.Set("duplicate", "1")
	return r.confirmation(title, confirmPage{Duplicate: r.ErrorText(refusal), Proceed: proceed})
}

// askToResend is askDuplicate for sending. It names the faxes, for which refusal has only IDs.
func (r *request) askToResend(refusal error) error {
	ids := strings.Fields(cmp.Or(r.PathValue("id"), strings.Join(r.PostForm["fax"], " ")))
	page := confirmPage{Duplicate: r.ErrorText(refusal), Changes: r.earlierForwards(ids)}
	if slices.ContainsFunc(page.Changes, func(c faxChange) bool { return len(c.Entries) > 0 }) {
		page.Duplicate = r.T("Already sent, or on its way.")
	}
	r.PostForm.Set("duplicate", "1")
	return r.confirmation(r.T("Send this fax again?"), page)
}

// earlierForwards lists faxes, each with the entries that have sent it to a number.
func (r *request) earlierForwards(ids []string) (all []faxChange) {
	for _, id := range ids {
		work, _ := r.visit.Work(r.Context(), "", id, "") // the action reports the error
		sent := slices.DeleteFunc(work.Timeline, func(e fax.TimelineEntry) bool { return e.Action != fax.ActionFaxOn })
		all = append(all, faxChange{r.subjectOf(id), r.timelineRows(sent)})
	}
	return all
}

// confirmation shows a confirmation page whose form posts the original request again.
func (r *request) confirmation(title string, p confirmPage) error {
	p.Action, p.Back, p.Form, p.Pages = r.URL.Path, r.back(), r.PostForm, r.forwardedPages
	p.Form.Del(formKeyField)
	p.Form.Set("to", p.Back)
	return r.render(http.StatusPreconditionRequired, "confirm", title, "", p)
}
