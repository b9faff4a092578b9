package web

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// departmentForm is the choice of the department for which a fax is sent.
type departmentForm struct {
	Choices []string // the default first
	Chosen  string
}

// departmentFormOf returns the choice for a draft. If the draft names a department that the user cannot
// send for, as after a handover, the fax is personal rather than another department's.
func (r *request) departmentFormOf(d draft) departmentForm {
	choices, _ := r.visit.SendsFor(r.Context(), cmp.Or(d.Original, d.InReplyTo)) // sending reports the error
	form := departmentForm{Choices: choices}
	switch {
	case slices.Contains(choices, d.Department):
		form.Chosen = d.Department
	case d.Department != "" && slices.Contains(choices, fax.Personally):
		form.Chosen = fax.Personally
	}
	return form
}

// setDepartment saves the department for which the user usually sends.
func (r *request) setDepartment() error {
	if err := r.visit.SetProfile(r.Context(), []fax.Setting{{Key: fax.DepartmentSetting, Value: r.PostFormValue("department")}}); err != nil {
		return err
	}
	http.Redirect(r.w, r.Request, "/me?done=department#sent-for", http.StatusSeeOther)
	return nil
}

// passOnForm is the part of the "Send to" dialog for a misdirected fax; see drawers.Drawers.PassesFrom.
type passOnForm struct {
	From []string
	Only bool
}

// mustPassOn reports whether giving fax id to a receiver takes it from the user's department.
func (r *request) mustPassOn(id string, to receiver) bool {
	if len(to.departments) == 0 {
		return false
	}
	from, only := r.visit.PassesFrom(r.Context(), id)
	return only && len(from) > 0
}

// passOn handles the "Send to" form for a misdirected fax.
func (r *request) passOn(id string, to receiver, pages []int) error {
	if len(to.departments) != 1 || len(to.accounts) > 0 || pages != nil {
		return r.afterAction(fax.Errorf(fax.Invalid, "A misdirected fax is passed on whole, to one department. To pass on some pages, split it first."))
	}
	request := r.taskRequest(id, fax.ActionPassOn)
	request.From, request.Departments = r.PostFormValue("wrong"), to.departments
	switch err := r.visit.Act(r.Context(), request); {
	case err != nil:
		return r.afterAction(err)
	case fromScript(r.Request):
		return r.json(forwardResponse{Text: r.T("Passed on to %s.", to.departments[0]), Fax: id, Left: true})
	}
	http.Redirect(r.w, r.Request, "/", http.StatusSeeOther)
	return nil
}
