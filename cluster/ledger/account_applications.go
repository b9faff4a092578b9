package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for the accounts of programs.
type (
	// PutApplication replaces the rights and departments of a program's account.
	PutApplication struct {
		Application fax.Application `msgpack:"a"`
		// Hash, if set, makes the command create the account. No password matches it.
		Hash    string          `msgpack:"h,omitempty"`
		Token   *PutAPIToken    `msgpack:"k,omitempty"`
		Webhook *PutDestination `msgpack:"w,omitempty"` // it will belong to the account
		By      string          `msgpack:"b"`
		Node    string          `msgpack:"d"`
		At      fax.Millis      `msgpack:"t"`
	}
	// PutApplicationToken is like PutAPIToken, but refuses the account of a person.
	PutApplicationToken PutAPIToken
)

func (c PutApplication) apply(d *delta) (*fax.Job, error) {
	if c.Hash != "" {
		account := fax.Account{Name: c.Application.Name, Program: true, Distinct: true, Created: c.At}
		if _, err := (AddAccount{Account: account, Hash: c.Hash, By: c.By, Node: c.Node}).apply(d); err != nil {
			return nil, err
		}
	}
	r, err := d.program(c.Application.Name)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(c.setRights(d, r), c.setDepartments(d, r)); err != nil {
		return nil, err
	}
	if c.Token != nil {
		if _, err := c.Token.apply(d); err != nil {
			return nil, err
		}
	}
	if c.Webhook != nil {
		return nil, c.addWebhook(d, r)
	}
	return nil, nil
}

func (c PutApplication) setRights(d *delta, r *accountRecord) error {
	departments, err := d.lookupDepartments(c.Application.SendsFor)
	if err != nil {
		return err
	}
	rights, before := c.Application.Rights, r.SendsFor
	if len(departments) > 0 && rights.Has(fax.MaySendForOthers) {
		return fax.Errorf(fax.Invalid, "an application sends either for everybody or for chosen departments")
	}
	r.SendsFor = nil
	for _, dep := range departments {
		r.SendsFor = append(r.SendsFor, owner{dep.Department.Name, dep.Born})
		rights |= fax.MaySendForOthers
	}
	if rights&(fax.MaySendForOthers|fax.MaySendUrgent) != 0 {
		rights |= fax.MaySend
	}
	if !slices.Equal(before, r.SendsFor) {
		d.store(inAccounts, fax.Fold(r.Account.Name), *r)
		detail := "no limit"
		if len(departments) > 0 {
			detail = list(namesOf(r.SendsFor))
		}
		d.record(stamp{c.By, c.Node, c.At}.entry("limit-senders", r.Account.Name, detail), r.owner())
	}
	_, err = SetRights{Name: r.Account.Name, Rights: rights, By: c.By, Node: c.Node, At: c.At}.apply(d)
	return err
}

func (c PutApplication) setDepartments(d *delta, r *accountRecord) error {
	account, wanted := []string{r.Account.Name}, c.Application.Departments
	if len(wanted) > fax.MaxDepartmentsOf {
		return fax.Errorf(fax.Invalid, "an application can be a member of at most %d departments", fax.MaxDepartmentsOf)
	}
	for _, name := range slices.Concat(namesOfDepartments(d.departmentsOf(r.owner())), wanted) {
		edit := fax.DepartmentEdit{Out: account}
		if fax.Names(wanted, name) {
			edit = fax.DepartmentEdit{Members: account}
		}
		if _, err := (PutDepartment{Name: name, Edit: edit, By: c.By, Node: c.Node, At: c.At}).apply(d); err != nil {
			return err
		}
	}
	return nil
}

func (c PutApplication) addWebhook(d *delta, r *accountRecord) error {
	if _, err := c.Webhook.apply(d); err != nil {
		return err
	}
	hook, err := d.webhook(c.Webhook.Destination.Name)
	if err == nil {
		hook.By, hook.Born = r.Account.Name, r.Born
		d.store(inWebhooks, fax.Fold(hook.Name), *hook)
	}
	return err
}

func (c PutApplicationToken) apply(d *delta) (*fax.Job, error) {
	if _, err := d.program(c.Token.Account); err != nil {
		return nil, err
	}
	return PutAPIToken(c).apply(d)
}

// program returns the named account if it is that of an application.
func (d *delta) program(name string) (*accountRecord, error) {
	r := load[accountRecord](d, inAccounts, fax.Fold(name))
	if r == nil || !r.Account.Program {
		return nil, fax.Errorf(fax.NotFound, "there is no application %q", name)
	}
	return r, nil
}

func errProgram(name string) error {
	return fax.Errorf(fax.Conflict, "%q is an application, and this is possible only for the account of a person", name)
}

// application describes the account of a program. If all departments for which it sent have been deleted, it
// sends for nobody.
func (d *delta) application(r *accountRecord) fax.Application {
	a := fax.Application{Name: r.Account.Name, Rights: r.Account.Rights, Departments: namesOfDepartments(d.departmentsOf(r.owner()))}
	if len(r.SendsFor) > 0 && a.Rights.Has(fax.MaySendForOthers) {
		a.Rights &^= fax.MaySendForOthers
		a.SendsFor = d.remainingDepartments(r.SendsFor)
	}
	return a
}

// Application returns the named application, or NotFound.
func (l *Ledger) Application(name string) (a fax.Application, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		r, err := d.program(name)
		if err == nil {
			a = d.application(r)
		}
		return cmp.Or(d.fault, err)
	})
	return a, err
}

// Applications returns all applications, sorted by name.
func (l *Ledger) Applications() (found []fax.Application, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		err := each(st, inAccounts, "", func(r accountRecord) bool {
			if r.Account.Program {
				found = append(found, d.application(&r))
			}
			return true
		})
		return cmp.Or(err, d.fault)
	})
	return found, err
}

// SubmittedFor returns the owner of the job that the application a has submitted, if id is that job or a resend of it.
// Otherwise it returns "".
func (l *Ledger) SubmittedFor(a fax.Account, id string) (string, error) {
	if !a.Program {
		return "", nil
	}
	return query(l.view, func(d *delta) string {
		j := load[jobRecord](d, inJobs, id)
		if j == nil {
			return ""
		}
		for _, link := range d.chainOf(j) {
			m := load[jobRecord](d, inJobs, link.ID)
			if m != nil && (m.owner().is(d.owner(a.Name)) || a.Rights.Has(fax.MaySendForOthers) && m.hasAgent(a.Born)) {
				return m.Owner
			}
			if link.ID == id {
				break
			}
		}
		return ""
	})
}
