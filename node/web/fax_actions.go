package web

import (
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// faxAction runs the URL's action on a fax, such as hold or delete, and redirects back.
func (r *request) faxAction() error {
	if err := r.ParseForm(); err != nil {
		return formError(err)
	}
	action, ok := map[string]func(id string) error{
		"rotate": r.rotate, "title": r.setTitle, "protect": r.protect, "take": r.take, "delete": r.delete, "seen": r.seen, "unseen": r.unseen, "printed": r.printed,
		"stop": r.setState(fax.Cancelled), "hold": r.setState(fax.Held), "resume": r.setState(fax.Queued), "resend": r.resend, "number": r.changeNumber, "time": r.reschedule,
	}[r.PathValue("action")]
	if !ok {
		return fax.Errorf(fax.NotFound, "Unknown action for a fax.")
	}
	if err := r.checkVersions(r.seenVersions()); err != nil {
		return r.afterAction(err)
	}
	return r.afterAction(action(r.PathValue("id")))
}

// afterAction responds to a form whose action on a fax returned err.
func (r *request) afterAction(err error) error {
	if err != nil {
		if q, ok := errors.AsType[questions](err); ok {
			return r.ask(q)
		}
		if holders, ok := errors.AsType[undecidedHolders](err); ok {
			return r.askAboutHolders(holders)
		}
		if fax.KindOf(err) == fax.Duplicate {
			return r.askToResend(err)
		}
		if fax.KindOf(err) == fax.Outdated {
			return r.askOutdated()
		}
		return err
	}
	if fromScript(r.Request) {
		r.w.WriteHeader(http.StatusNoContent)
		return nil
	}
	http.Redirect(r.w, r.Request, r.back(), http.StatusSeeOther)
	return nil
}

// back returns the URL to go to after a form: its "to" field, or else the referring page.
func (r *request) back() string {
	if to := r.PostFormValue("to"); to != "" {
		return localURL(to)
	}
	from, err := url.Parse(r.Referer())
	if err != nil || from.Host != r.Host {
		return "/"
	}
	return localURL(from.RequestURI())
}

func (r *request) take(id string) error { return r.visit.Take(r.Context(), id) }

func (r *request) delete(id string) error {
	_, err := r.visit.Delete(r.Context(), id, false)
	return err
}

func (r *request) seen(id string) error {
	r.visit.first("read", id)
	return r.visit.Mark(r.Context(), []string{id}, true)
}

func (r *request) unseen(id string) error {
	r.visit.forget("read", id)
	return r.visit.Mark(r.Context(), []string{id}, false)
}

func (r *request) setState(state fax.State) func(string) error {
	return func(id string) error {
		j, err := r.visit.Direct(r.Context(), id, state)
		if warning := j.CancelWarning(); err == nil && state == fax.Cancelled && warning != "" {
			return fax.Errorf(fax.Conflict, "%s", warning)
		}
		return err
	}
}

func (r *request) resend(id string) error {
	return r.sendTo(id, fax.Order{Number: strings.TrimSpace(r.PostFormValue("number"))})
}

// sendTo sends the pages of a fax to o.Number, or to the original number if that is "".
func (r *request) sendTo(id string, o fax.Order) (err error) {
	if o.Confirm, err = r.confirmNumbers(r.PostForm["confirm"], o.Number); err != nil {
		return err
	}
	o.ID, o.Duplicate, o.Delay = r.faxID(), r.PostForm.Has("duplicate"), r.sendDelay()
	seen := r.seenVersions()
	o.Version = seen[id]
	if len(seen) == 1 && o.Version == "" { // a failed reply is corrected on its original, whose version faxAction has checked
		work, _ := r.visit.Work(r.Context(), "", id, "") // Resend reports any error
		o.Version = work.Version
	}
	j, err := r.visit.Resend(r.Context(), id, o)
	if err == nil {
		r.allowUndo(j, nil)
	}
	return err
}

// changeNumber changes the number of a pending fax, or resends a finished fax to the new
// number.
func (r *request) changeNumber(id string) error {
	number := strings.TrimSpace(r.PostFormValue("number"))
	if number == "" {
		return fax.Errorf(fax.Invalid, "Enter a fax number.")
	}
	j, err := r.visit.Job(r.Context(), id)
	if err != nil {
		return err
	}
	if j.State.Ended() {
		return r.resend(id)
	}
	confirmed, err := r.confirmNumbers(r.PostForm["confirm"], number)
	if err == nil {
		_, err = r.visit.ChangeJob(r.Context(), id, fax.JobChange{Number: number, Confirm: confirmed})
	}
	return err
}

func (r *request) dismissReminder() error { return r.afterAction(r.visit.DismissReminder(r.Context())) }
