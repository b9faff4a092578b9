package web

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

var (
	errMessageNeedsNumber = fax.Errorf(fax.Invalid, "A message is only sent to a fax number. For colleagues, write a comment instead.")
	errNoReceiverChosen   = fax.Errorf(fax.Conflict, "Nothing was sent yet. Choose the receiver, and press its button.")
)

// forwardResponse tells static/dialogs.js what happened.
type forwardResponse struct {
	Text     string     `json:"text"`
	Assigned bool       `json:"assigned"` // to accounts or departments, which can be undone
	Fax      string     `json:"fax"`      // the fax that the recipients got: the original or a part of it
	Undo     fax.Action `json:"undo,omitempty"`
	Partly   bool       `json:"partly"` // some pages were left out
	Left     bool       `json:"left"`   // the fax has left the user's inbox
}

// forward handles the "Send to" form. It passes the fax, or its selected pages, to the recipients
// entered, and saves the user's comment.
func (r *request) forward() error {
	id := r.PathValue("id")
	f, err := r.loadFax(id)
	if err != nil {
		return err
	}
	pages, err := r.partialPages(f)
	if err != nil {
		return err
	}
	r.forwardedPages = r.describePages(pages, f.Total)
	to, err := r.chosenReceiver(id)
	if unchosen, ok := errors.AsType[unchosenReceiver](err); ok && len(unchosen.offers) > 0 && !fromScript(r.Request) {
		r.PostForm.Del("enter")
		r.PostForm.Del(intentField) // the page has only the first button of each offer
		return r.confirmation(r.T("Send this fax"), confirmPage{Receivers: unchosen.offers})
	}
	if to.destination != "" {
		return r.openFiling([]string{id}, pages, to.destination)
	}
	if err == nil && !f.Received && to.number == "" {
		return r.forwardInternally(id, to, pages)
	}
	if err == nil && (r.PostFormValue("wrong") != "" || r.mustPassOn(id, to)) {
		return r.passOn(id, to, pages)
	}
	if err == nil {
		err = r.forwardTo(id, to, fax.Order{Pages: pages, Copy: !f.Received})
	}
	if err != nil {
		return r.afterAction(err)
	}
	if pages != nil && to.number == "" {
		id = r.faxID()
	}
	return r.confirmForward(id, to, pages != nil, r.T("Being faxed: %s.", r.forwardedPages))
}

// confirmForward responds to a forward, and saves the comment of one to a number. text is the confirmation,
// unless the fax went to colleagues or departments. joined lists the other faxes that went with it.
func (r *request) confirmForward(id string, to receiver, partly bool, text string, joined ...string) error {
	handed := len(to.accounts) > 0 && !partly && !fax.Names(to.accounts, r.session().Account)
	if to.number == "" {
		e := r.lastEntry(id, actionAssign)
		if len(e.To) == 0 { // a draft without a received fax, or the user has lost the fax
			e.To = slices.Concat(to.accounts, to.departments)
		}
		if id == "" {
			e.Action = fax.ActionHandOver
		}
		text = r.Sentence(r.describeEntry(e))
		if partly {
			text = r.Join(r.Sentence(r.forwardedPages), text)
		} else if subject := r.subjectOf(id); subject != "" { // the page goes on to the next fax
			text = r.T("“%s”: %s", subject, text)
		}
	}
	text = strings.TrimSpace(text + " " + r.away(to.accounts...))
	var err error
	if to.number != "" {
		err = r.noteOnEach(append(joined, id))
	}
	if err != nil { // the fax has gone all the same
		text += " " + r.T("The comment “%s” was not saved. %s", r.postedComment(), r.errorText(r.Request, r.Locale, err))
	}
	switch {
	case fromScript(r.Request):
		undo := r.undoOf(id, actionAssign)
		return r.json(forwardResponse{Text: text, Assigned: to.number == "", Fax: id, Undo: undo, Partly: partly, Left: handed})
	case err != nil:
		r.renderPublic(r.w, r.Locale, http.StatusOK, "problem", text)
		return nil
	}
	return r.afterAction(nil)
}

// noteOnEach adds the posted comment, if any, to faxes.
func (r *request) noteOnEach(ids []string) (err error) {
	if r.postedComment() == "" {
		return nil
	}
	for _, id := range ids {
		note := r.taskRequest(id, fax.ActionNote)
		note.ID = formID(note.ID, id, nil)
		err = cmp.Or(err, r.visit.Act(r.Context(), note))
	}
	return err
}

// forwardForm is the data of the dialog that gives a fax, or an open draft, to somebody else.
type forwardForm struct {
	Fax *viewerPage // nil for a draft

	State     badge        // where the draft came from, and the note
	Colleague string       // the account that the dialog suggests for the draft
	FullName  string       // of that account
	Offer     forwardOffer // for that account
}

// Forward returns the dialog for the fax.
func (p *viewerPage) Forward() forwardForm { return forwardForm{Fax: p} }

// LeavesReply reports whether a question without the dialog would leave the user's draft of a reply behind.
func (p viewerPage) LeavesReply() bool { return p.Marking != nil || p.OwnReply() != "" }

// OwnReply returns the ID of the user's draft of a reply to the fax, or "".
func (p viewerPage) OwnReply() (id string) {
	for _, n := range p.Replies {
		id = cmp.Or(id, n.draft)
	}
	return id
}

// partialPages returns the page numbers of f that are selected in the posted form, or nil if
// the whole fax is.
func (r *request) partialPages(f *faxView) (numbers []int, err error) {
	chosen, err := r.chosenPages(f.Pages)
	if len(chosen) < f.Total {
		for _, s := range chosen {
			numbers = append(numbers, s.Number)
		}
	}
	return numbers, err
}

// assign assigns fax id to accounts and departments. If pages is not nil, it assigns a new fax made
// of only those pages instead; that fax's ID is r.faxID().
func (r *request) assign(id string, pages []int, to receiver) error {
	switch draft := r.PostFormValue("draft"); {
	case draft != "" && (pages != nil || len(to.accounts) != 1 || len(to.departments) > 0):
		return fax.Errorf(fax.Invalid, "A prepared reply goes with the whole fax, to one colleague.")
	case draft != "":
		_, err := r.handOver(draft, to.accounts[0])
		return err
	}
	request := r.taskRequest(id, fax.ActionSend)
	request.Accounts, request.Departments = to.accounts, to.departments
	if pages != nil {
		request.Parts = []fax.Part{{ID: r.faxID(), Pages: pages}}
	}
	if err := r.addIntents(&request); err != nil {
		return err
	}
	return r.visit.Act(r.Context(), request)
}

// unchosenReceiver is an error with the receivers among which the user must choose.
type unchosenReceiver struct {
	error
	offers []forwardOffer
}

func (e unchosenReceiver) Unwrap() error { return e.error }

// chosenReceiver returns the receiver in the posted form. If the user has chosen none, the typed text
// must have one meaning. A number is dialled only if the user has typed or seen it, and never on Enter.
func (r *request) chosenReceiver(id string) (receiver, error) {
	if name := r.field("destination"); name != "" {
		return receiver{destination: name}, nil
	}
	unchosen := unchosenReceiver{error: errNoReceiverChosen}
	enter, text := r.PostForm.Has("enter"), strings.TrimSpace(r.PostFormValue("who"))
	if token := r.PostFormValue("receiver"); token != "" || text == "" {
		to, err := parseReceiver(token)
		if to.number != "" && enter {
			return receiver{}, unchosen
		}
		return to, err
	}
	offers, err := r.readReceivers(id, text)
	switch {
	case err != nil:
		return receiver{}, err
	case len(offers) == 1 && offers[0].receiver.name == "" && !(offers[0].Dials && enter):
		return offers[0].receiver, nil
	case hasNamesakes(offers):
		return receiver{}, chooseAmong(offers)
	case len(offers) > 0:
		unchosen.offers = offers
		return receiver{}, unchosen
	}
	if _, err := fax.ReadNumber(text); err != nil && phone.Meant(text) {
		return receiver{}, err
	}
	if found, _ := r.resolveName(text); len(found) > 0 { // a group
		return receiver{}, fax.Errorf(fax.Invalid, "A fax can be forwarded to only one fax number at a time.")
	}
	return r.colleagueNamed(id, text)
}

// colleagueNamed reads text that is exactly no receiver of fax id. It may be whole words of one colleague's name, as
// "Dr. Okafor" is, if it is no part of any other receiver. Otherwise the user must choose among the candidates.
func (r *request) colleagueNamed(id, text string) (receiver, error) {
	offers, _ := r.completeReceivers(id, text) // the desk explains any refusal
	if len(offers) == 1 && offers[0].isNamed(text) {
		return offers[0].receiver, nil
	}
	if !slices.ContainsFunc(offers, func(o forwardOffer) bool { return !o.Dials && !o.Files }) {
		return assigneesNamed(text), nil // the desk explains why it refuses them
	}
	return receiver{}, chooseAmong(offers)
}

// hasNamesakes reports whether the meanings of a text, of which colleagues come first, have two colleagues.
func hasNamesakes(offers []forwardOffer) bool {
	return len(offers) > 1 && offers[1].receiver.isOneAccount()
}

// chooseAmong returns the error that names the candidates for a text. Its kind makes the dialog list them again.
func chooseAmong(offers []forwardOffer) error {
	var names []string
	for _, o := range offers {
		names = append(names, o.Name)
	}
	return unchosenReceiver{fax.Errorf(fax.NotFound, "Nothing was sent yet. Choose whom you mean: %s.", strings.Join(names, "; ")), offers}
}

// forwardTo gives or sends o.Pages of fax id to a receiver.
func (r *request) forwardTo(id string, to receiver, o fax.Order) error {
	message := strings.TrimSpace(strings.ReplaceAll(r.PostFormValue("message"), "\r\n", "\n"))
	if to.number+o.Colleague == "" {
		if message != "" {
			return errMessageNeedsNumber
		}
		return r.assign(id, o.Pages, to)
	}
	profile, err := r.visit.Profile(r.Context())
	if err != nil {
		return err
	}
	o.Number = to.number
	if message != "" || fax.Profile(profile).On("send.cover") {
		_, east := r.Now.Zone()
		o.Cover = &fax.Cover{ToName: to.name, Comments: message, Zone: east / 60}
	}
	return r.sendTo(id, o)
}
