package web

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const newPersonPath = "/admin/people/new"

// personForm is the form that holds a person, with the records that its values come from.
type personForm struct {
	Account     fax.Account // zero for a new person
	Departments []fax.Department
	Groups      []fax.Group
	Rights      []rightChoice
	Form        form
	Next        *link
	Limited     bool // the user is a helpdesk

	mail    fax.MailAccount
	numbers []string
}

// personForm returns the form for a. It shows the input in f, if there is any.
func (r *request) personForm(a fax.Account, f form) (p personForm, err error) {
	p = personForm{Account: a, Form: f, Rights: rightsIn(r.rights()), Next: r.nextStep(newPersonPath)}
	if me, _ := r.visit.Account(); len(me.Helpdesk) > 0 && !r.administers() { // after an error, Groups fails too
		p.Limited = true
		for _, name := range me.Helpdesk {
			p.Departments = append(p.Departments, fax.Department{Name: name})
		}
		return p, nil
	}
	if p.Groups, err = r.visit.Groups(r.Context()); err != nil {
		return p, err
	}
	if p.Departments, err = r.visit.Departments(r.Context()); err != nil {
		return p, err
	}
	mail, mailErr := r.visit.MailAccounts(r.Context())
	if i := slices.IndexFunc(mail, func(m fax.MailAccount) bool { return fax.Fold(m.Account) == fax.Fold(a.Name) }); i >= 0 {
		p.mail = mail[i]
	}
	numbers, err := r.numbersByAccount()
	p.numbers = numbers[a.Name]
	if err = cmp.Or(mailErr, err); err != nil && fax.KindOf(err) != fax.Unsupported {
		return p, err
	}
	if f.Typed == nil {
		p.Form.Typed, p.Rights = withLoaded(p.stored()), rightsIn(a.Own)
	}
	return p, nil
}

// stored returns the current values of the form's fields.
func (p personForm) stored() url.Values {
	values := accessValues(p.Account)
	values.Set("full-name", p.Account.PersonName())
	values.Set("mail", p.mail.Address)
	values.Set("number", strings.Join(p.numbers, ", "))
	values["helpdesk"] = p.Account.Helpdesk
	for _, d := range p.Departments {
		if fax.Names(d.Members, p.Account.Name) {
			values.Add("department", d.Name)
		}
	}
	return values
}

func (r *request) newPerson() error {
	f := form{Typed: url.Values{"must": {"on"}}}
	if r.URL.Query().Has("saved") {
		f.Done = msg("The person was added. You can add another one.")
	}
	return r.renderNewPerson(http.StatusOK, f, fax.Individual)
}

func (r *request) renderNewPerson(code int, f form, rights fax.Rights) error {
	p, err := r.personForm(fax.Account{}, f)
	if err != nil {
		return err
	}
	p.Rights = slices.DeleteFunc(rightsIn(rights), func(c rightChoice) bool {
		return p.Limited && (c.Bit == fax.MayHelpdesk || !r.session().Rights.Has(c.Bit))
	})
	return r.render(code, "person-new", r.T("Add a person"), peoplePath, p)
}

func (r *request) addPerson() error {
	if err := r.ParseForm(); err != nil {
		return formError(err)
	}
	p, err := r.personForm(fax.Account{Name: r.field("name"), Own: r.rights()}, form{})
	if err != nil {
		return err
	}
	field, err := r.checkPerson(p)
	if err == nil {
		field, err = r.createAccount(p)
	}
	if err != nil {
		return r.renderNewPerson(httpStatus(err), r.rejected(field, err), r.rights())
	}
	if p.Limited {
		http.Redirect(r.w, r.Request, personAddress(p.Account.Name), http.StatusSeeOther)
		return nil
	}
	if p.Next != nil {
		return r.storePerson(p, newPersonPath+"?saved&"+guidedParam)
	}
	return r.storePerson(p, personAddress(p.Account.Name))
}

func (r *request) createAccount(p personForm) (field string, err error) {
	switch name, password, rights := p.Account.Name, r.PostFormValue("password"), p.Account.Own; {
	case p.Limited:
		err = r.visit.AddPerson(r.Context(), fax.NewAccount{
			Name:        name,
			FullName:    r.field("full-name"),
			Password:    password,
			Rights:      rights,
			Departments: r.PostForm["department"],
			Mail:        r.field("mail"),
		})
	case r.PostForm.Has("must"):
		err = r.visit.AddAccountWithTemporaryPassword(r.Context(), name, password, rights)
	default:
		err = r.visit.AddAccount(r.Context(), name, password, rights)
	}
	if fax.KindOf(err) == fax.Exists {
		return "name", err
	}
	return fax.FieldOf(err), err
}

func (r *request) savePerson() error {
	a, err := r.findAccount(r.field("name"))
	if err != nil {
		return err
	}
	p, err := r.personForm(a, form{})
	if err != nil {
		return err
	}
	field, err := "", r.mergeEdit(p.stored())
	if err == nil {
		field, err = r.checkPerson(p)
	}
	if err != nil {
		return r.renderPerson(httpStatus(err), a.Name, r.rejected(field, err))
	}
	return r.storePerson(p, personAddress(a.Name)+"&saved")
}

// checkPerson finds the usual mistakes in the posted form before any part of it is stored.
func (r *request) checkPerson(p personForm) (field string, err error) {
	if err := fax.CheckFullName(r.field("full-name")); err != nil {
		return "full-name", err
	}
	if err := fax.CheckName("account", p.Account.Name); err != nil {
		return "name", err
	}
	mail := fax.MailAccount{Account: p.Account.Name, Address: r.field("mail")}
	if err := mail.Check(); err != nil && mail.Address != "" {
		return "mail", err
	}
	_, err = r.postedNumbers(p)
	return "number", err
}

// postedNumbers returns the numbers in the form as they would be stored.
func (r *request) postedNumbers(p personForm) (all []string, err error) {
	for _, typed := range splitList(r.field("number")) {
		numbers := []string{typed}
		if !slices.Contains(p.numbers, typed) {
			if numbers, err = r.visit.FreeNumbers(r.Context(), fax.NumberOwner{Number: typed, Account: p.Account.Name}); err != nil {
				return nil, err
			}
		}
		all = append(all, numbers...)
	}
	return all, nil
}

func (r *request) storeNumbers(p personForm) error {
	wanted, err := r.postedNumbers(p)
	for _, number := range slices.Concat(wanted, p.numbers) {
		switch {
		case err != nil:
		case !slices.Contains(p.numbers, number):
			err = r.visit.GiveNumber(r.Context(), fax.NumberOwner{Number: number, Account: p.Account.Name})
		case !slices.Contains(wanted, number):
			err = r.visit.ReleaseNumber(r.Context(), number, p.Account.Name)
		}
	}
	return err
}

// storePerson stores the fields that have changed, and redirects to next. Each field is an operation
// of its own. The right to administer is removed last, because it may be the user's own.
func (r *request) storePerson(p personForm, next string) error {
	ctx, name, stored := r.Context(), p.Account.Name, p.stored()
	for _, part := range []struct {
		field string
		store func() error
	}{
		{"full-name", func() error { return r.visit.SetFullName(ctx, name, r.field("full-name")) }},
		{"mail", func() error { return r.storeMailAddress(name, p.mail) }},
		{"number", func() error { return r.storeNumbers(p) }},
		{"department", func() error { return r.storeDepartments(name, stored["department"]) }},
		{"helpdesk", func() error { return r.visit.SetHelpdesk(ctx, name, r.PostForm["helpdesk"]) }},
		{"right", func() error { return r.visit.SetRights(ctx, name, r.rights()|p.Account.Own&fax.MayAdminister) }},
		{"group", func() error { return r.visit.SetGroups(ctx, name, r.PostForm["group"]) }},
		{"right", func() error { return r.visit.SetRights(ctx, name, r.rights()) }},
	} {
		if asSet(r.PostForm[part.field]) == asSet(stored[part.field]) {
			continue
		}
		if err := part.store(); err != nil {
			f := r.rejected(part.field, err)
			f.Wrong = r.Join(f.Wrong, r.T("The fields above this one are saved."))
			return r.renderPerson(httpStatus(err), name, f)
		}
	}
	http.Redirect(r.w, r.Request, next, http.StatusSeeOther)
	return nil
}

// asSet returns the values of a field in a form in which their order does not matter.
func asSet(values []string) string {
	return strings.TrimSpace(strings.Join(slices.Sorted(slices.Values(values)), "\n"))
}

func (r *request) storeMailAddress(account string, m fax.MailAccount) error {
	if m.Address == "" {
		m.Notify = []string{fax.MailReceived, fax.MailFailed}
	}
	m.Account, m.Address = account, r.field("mail")
	return r.visit.PutMailAccount(r.Context(), m)
}

// storeDepartments leaves unchanged memberships alone, so that a supervisor stays one.
func (r *request) storeDepartments(account string, had []string) (err error) {
	wanted := r.PostForm["department"]
	for _, name := range slices.Concat(had, wanted) {
		switch {
		case err != nil:
		case !slices.Contains(wanted, name):
			err = r.visit.PutDepartment(r.Context(), name, false, fax.DepartmentEdit{Out: []string{account}})
		case !slices.Contains(had, name):
			err = r.visit.PutDepartment(r.Context(), name, false, fax.DepartmentEdit{Members: []string{account}})
		}
	}
	return err
}
