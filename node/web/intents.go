package web

import (
	"errors"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The fields of a form that sends a fax to colleagues.
const (
	intentField  = "intent"  // hand-over, or else the form asks
	holderField  = "holder"  // the holders who lose the fax
	offeredField = "offered" // the holders about whom the user has decided
)

// intentHints says where a fax goes after each button of the "Send to" dialog.
type intentHints struct {
	Ask      string `json:"ask"`
	HandOver string `json:"handOver"`
}

// labelIntents names the buttons of an offer of colleagues for the received fax id. The parameter "several" says that
// the offer is for a selection, whose faxes may have different homes.
func (r *request) labelIntents(o *forwardOffer, id string) {
	list, several := fax.List(r.FormValue("list")), r.FormValue("several")
	work, _ := r.visit.Work(r.Context(), list, id, "") // sending reports the error
	o.Action, o.HandOver = r.T("Ask %s", o.Name), r.T("Hand over to %s", o.Name)
	for i, holders := range [][]string{nil, work.TakesFrom} {
		f, _ := r.visit.Forecast(r.Context(), fax.TaskRequest{Fax: id, List: list, Accounts: o.receiver.accounts, Holders: holders}) // likewise
		switch {
		case f.Returns && several == "":
			o.Action, o.HandOver = r.T("Return to %s", r.partyNames(f.AfterAsk)), ""
		case several == "asked":
			o.Hints[i] = intentHints{r.T("The faxes come back"), r.T("Only questions to you come back, to those who asked")}
		case several != "":
			o.Hints[i] = intentHints{r.T("The faxes come back"), r.T("The faxes do not come back")}
		default:
			o.Hints[i] = r.describeForecast(f, o.receiver.accounts)
		}
	}
}

func (r *request) describeForecast(f fax.Forecast, colleagues []string) intentHints {
	names := r.partyNames(colleagues)
	h := intentHints{r.T("Comes back to you"), r.T("%[1]s finishes it|%[1]s finish it", names, len(colleagues))}
	if slices.ContainsFunc(f.AfterAsk, func(party string) bool { return !r.isUser(party) }) {
		h.Ask = r.T("Comes back to %s", r.partyNames(f.AfterAsk))
	}
	if len(f.AfterHandOver) > 0 {
		h.HandOver = r.T("%[1]s answers to %[2]s|%[1]s answer to %[2]s", names, r.partyNames(f.AfterHandOver), len(colleagues))
	}
	return h
}

// holderChoice is the box with which a sender takes a fax from one of its holders.
type holderChoice struct {
	Account, Name string
	Ends          string // names the colleagues whose question ends with that
	Ticked        bool
}

// holderChoices returns a box for each of the holders, which is ticked if there is only one.
func (r *request) holderChoices(holders []string, tasks []fax.Task) (choices []holderChoice) {
	for _, holder := range holders {
		c := holderChoice{Account: holder, Name: r.personName(holder), Ticked: len(holders) == 1}
		var askers []string
		for _, t := range tasks {
			if t.Holder == holder {
				askers = append(askers, t.Askers[slices.IndexFunc(t.Askers, r.isUser)+1:]...) // earlier questions stay
			}
		}
		askers = slices.Compact(slices.Sorted(slices.Values(askers)))
		if len(askers) > 0 {
			c.Ends = r.T("The question of %s ends.", r.partyNames(askers))
		}
		choices = append(choices, c)
	}
	return choices
}

// undecidedHolders is the error of a form that would leave a fax with colleagues whom the user has not seen.
type undecidedHolders []holderChoice

func (undecidedHolders) Error() string { return "a colleague has this fax" }

// addIntents makes each request that sends a fax to colleagues an ask or a hand-over, as the posted form says.
// It may fail with undecidedHolders.
func (r *request) addIntents(requests ...*fax.TaskRequest) error {
	var undecided []string
	var tasks []fax.Task
	for _, q := range requests {
		if q.Action != fax.ActionSend || len(q.Accounts) == 0 {
			continue
		}
		q.Action = fax.ActionAsk
		if r.field(intentField) == string(fax.ActionHandOver) {
			q.Action = fax.ActionHandOver
		}
		if len(q.Parts) > 0 {
			continue
		}
		work, _ := r.visit.Work(r.Context(), q.List, q.Fax, "") // the action reports the error
		tasks = append(tasks, work.Tasks...)
		for _, holder := range work.TakesFrom {
			switch {
			case fax.Names(r.PostForm[holderField], holder), fax.Names(q.Accounts, holder): // the latter gets the new intent
				q.Holders = append(q.Holders, holder)
			case !fax.Names(r.PostForm[offeredField], holder) && !fax.Names(undecided, holder):
				undecided = append(undecided, holder)
			}
		}
	}
	if len(undecided) > 0 {
		return undecidedHolders(r.holderChoices(undecided, tasks))
	}
	return nil
}

// askAboutHolders lets the user choose the holders who lose the faxes of the posted form. It also shows what
// colleagues have done since that was loaded, which saves a second question.
func (r *request) askAboutHolders(holders undecidedHolders) error {
	changes, present := r.changesSince(r.seenVersions())
	r.PostForm.Set(seenField, present.String())
	page := confirmPage{Changes: changes, Holders: holders, Proceed: r.T("Ask#action")}
	if r.field(intentField) == string(fax.ActionHandOver) {
		page.Proceed = r.T("Hand over; it does not come back")
	}
	return r.confirmation(r.T("A colleague already has it"), page)
}

// errUnsentReply is the error of an action that would leave the user's filled-in copy behind.
var errUnsentReply = errors.New("the user has an unsent reply")

// checkNoUnsentReply fails with errUnsentReply if the user has begun a reply to a fax, and has not confirmed the action.
func (r *request) checkNoUnsentReply(id string) error {
	replies, _ := r.visit.Replies(r.Context(), id) // the action reports the error
	unsent := func(n replyNote) bool { return n.draft != "" && !n.handed }
	if !r.PostForm.Has("duplicate") && slices.ContainsFunc(r.replyNotes(id, replies, nil), unsent) {
		return errUnsentReply
	}
	return nil
}

func (r *request) askAboutUnsentReply() error {
	r.PostForm.Set("duplicate", "1")
	text := r.T("Your reply has not been faxed, and stays in your drafts. To pass it on, open its fax and choose Send to.")
	return r.confirmation(r.T("Go on without your reply?"), confirmPage{Duplicate: text, Proceed: r.T("Continue anyway")})
}

// partyNames lists accounts and @departments by the names that colleagues know.
func (r *request) partyNames(parties []string) string {
	names := make([]string, len(parties))
	for i, party := range parties {
		name, isDepartment := strings.CutPrefix(party, "@")
		if !isDepartment {
			name = r.personName(party)
		}
		names[i] = name
	}
	return strings.Join(names, ", ")
}
