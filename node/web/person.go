package web

import (
	"crypto/rand"
	"net/http"
	"net/url"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// personPage is the data of the administration page for one account.
type personPage struct {
	Name     string
	FullName string // see request.fullName
	State    badge
	Last     string // sign-in
	Made     string
	Edit     personForm
	Sections []section
	Sessions []sessionRow
	Visitor  bool
	Program  bool
	External *fax.External // nil for a local account
	TOTP     bool
	Blocked  bool
	Self     bool   // the administrator's own account
	Beyond   string // why a helpdesk cannot change the account
}

func (r *request) person() error {
	q := r.URL.Query()
	f := form{Done: personActions[q.Get("done")].done}
	if q.Has("saved") {
		f.Done = msg("Saved.")
	}
	return r.renderPerson(http.StatusOK, q.Get("name"), f)
}

func (r *request) findAccount(name string) (fax.Account, error) {
	accounts, err := r.visit.Accounts(r.Context())
	if err != nil {
		return fax.Account{}, err
	}
	i := slices.IndexFunc(accounts, func(a fax.Account) bool { return fax.Fold(a.Name) == fax.Fold(name) })
	if i < 0 {
		return fax.Account{}, fax.Errorf(fax.NotFound, "Account %q does not exist.", name)
	}
	return accounts[i], nil
}

func (r *request) renderPerson(code int, name string, f form) error {
	a, err := r.findAccount(name)
	if err != nil {
		return err
	}
	about, err := r.aboutPeople(name)
	if err != nil {
		return err
	}
	online, last := about.online, about.last
	edit, err := r.personForm(a, f)
	if err != nil {
		return err
	}
	beyond := ""
	if edit.Limited {
		if _, err := r.visit.References(r.Context(), name); err != nil {
			beyond = r.ErrorText(err)
		}
	}
	var sections []section
	if beyond == "" && !a.Visitor && !a.Program {
		sections = r.personSections(edit, f)
	}
	theirs := slices.DeleteFunc(slices.Clone(online), func(o fax.Online) bool { return fax.Fold(o.Account) != fax.Fold(a.Name) })
	return r.render(code, "person", a.Name, "/admin/people", personPage{
		Name: a.Name, FullName: r.fullName(a.Name), State: accountBadge(a, online, r.Locale), Last: last.of(a.Name, r.Locale), Made: r.Date(a.Created.Time()), Edit: edit, Beyond: beyond,
		Sessions: r.sessionRows(theirs, personAddress(a.Name)), Visitor: a.Visitor, External: a.External, TOTP: a.TOTP, Blocked: a.Blocked, Self: r.self(a.Name),
		Program:  a.Program,
		Sections: sections,
	})
}

// self reports whether name is the signed-in user's account.
func (r *request) self(name string) bool { return fax.Fold(name) == fax.Fold(r.session().Account) }

// personActions holds the handlers and success messages of the forms on an account's page.
var personActions = map[string]struct {
	run  func(r *request, name string) error
	done string
}{
	"rights":    {(*request).setRights, msg("Rights saved. They apply immediately.")},
	"groups":    {(*request).setGroups, msg("Groups saved. Their rights apply immediately.")},
	"password":  {(*request).newPassword, msg("Password set. Open sessions have been signed out.")},
	"lock":      {(*request).lock, msg("Account locked. Set a new password to unlock it.")},
	"block":     {setBlocked(true), msg("Account blocked. Open sessions have been signed out.")},
	"unblock":   {setBlocked(false), msg("Account unblocked.")},
	"unlock":    {(*request).unlock, msg("The sign-in delay caused by wrong passwords is cleared. The user can try again now.")},
	"totp":      {(*request).removeTOTP, msg("Two-step verification was reset. Open sessions have been signed out.")},
	"link":      {(*request).link, msg("The account is linked. Open sessions have been signed out.")},
	"prepare":   {(*request).link, msg("Saved.")},
	"unprepare": {(*request).unlink, msg("Saved.")},
	"unlink":    {(*request).unlink, msg("The account is now local. Set a password for it.")},
	"send-for":  {(*request).setDefaultDepartment, msg("Saved.")},
	"deputy":    {(*request).setDeputyOf, msg("Saved.")},
	"no-deputy": {(*request).endDeputyOf, msg("Removed.")},
	"delete":    {(*request).deletePerson, ""},
}

// personAction runs the URL's action on an account, such as lock, and redirects to the
// account's page.
func (r *request) personAction() error {
	if err := r.ParseForm(); err != nil {
		return formError(err)
	}
	what, name := r.PathValue("action"), r.PostFormValue("name")
	action, ok := personActions[what]
	if !ok {
		return fax.Errorf(fax.NotFound, "Unknown action for an account.")
	}
	err := action.run(r, name)
	switch kind := fax.KindOf(err); {
	case err != nil && (kind == fax.Invalid || kind == fax.Conflict || kind == fax.NotFound):
		return r.renderPerson(httpStatus(err), name, form{Name: what, Wrong: r.ErrorText(err)})
	case err != nil:
		return err
	}
	to := "/admin/people"
	if action.done != "" {
		to = personAddress(name) + "&done=" + what
	}
	http.Redirect(r.w, r.Request, to, http.StatusSeeOther)
	return nil
}

// accessValues returns the values of the forms for an account's rights and groups.
func accessValues(a fax.Account) url.Values {
	return url.Values{"name": {a.Name}, "right": rightValues(a.Own), "group": a.Groups}
}

func (r *request) mergeAccess(name string) error {
	if !r.isEdit() {
		return nil
	}
	a, err := r.findAccount(name)
	if err != nil {
		return err
	}
	return r.mergeEdit(accessValues(a))
}

func (r *request) setRights(name string) error {
	if err := r.mergeAccess(name); err != nil {
		return err
	}
	return r.visit.SetRights(r.Context(), name, r.rights())
}

func (r *request) newPassword(name string) error {
	return r.visit.ResetPassword(r.Context(), name, r.PostFormValue("password"), r.PostForm.Has("must"))
}

// lock locks an account by setting a random password, which ends its sessions and revokes its
// API tokens. An administrator unlocks it by setting a new password. The pages of earlier releases
// offer this instead of blocking.
func (r *request) lock(name string) error {
	if r.self(name) {
		return fax.Errorf(fax.Invalid, "you cannot lock your own account; ask another administrator")
	}
	random := rand.Text() + rand.Text() + rand.Text() // long enough for any password policy
	return r.visit.ResetPassword(r.Context(), name, random, true)
}

func (r *request) unlock(name string) error {
	return r.visit.Unlock(r.Context(), name)
}

func (r *request) deletePerson(name string) error {
	return r.visit.DropAccount(r.Context(), name)
}
