package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for helpdesks.
type (
	// SetHelpdesk replaces the departments whose people an account manages. The account's own
	// rights include fax.MayHelpdesk afterwards if there are any, and lack it otherwise.
	SetHelpdesk struct {
		Name        string     `msgpack:"n"`
		Departments []string   `msgpack:"p"`
		By          string     `msgpack:"b"`
		Node        string     `msgpack:"d"`
		At          fax.Millis `msgpack:"t"`
	}
	// AddMember creates an account in departments, and notifies their overseers.
	AddMember struct {
		Add         AddAccount `msgpack:"a"`
		Departments []string   `msgpack:"p"`
	}
)

var (
	memberAdded   = fax.DeclareMessage("member-added", "The account %s was added to the department %s.")
	passwordReset = fax.DeclareMessage("password-reset", "The password of your account %s was reset. If you did not ask for that, contact your administrator.")
)

func (c SetHelpdesk) apply(d *delta) (*fax.Job, error) {
	r, err := d.account(c.Name)
	if err != nil {
		return nil, err
	}
	departments, err := d.lookupDepartments(c.Departments)
	if err != nil {
		return nil, err
	}
	if len(departments) > fax.MaxHelpdeskDepartments {
		return nil, fax.Errorf(fax.TooLarge, "a helpdesk can manage at most %d departments", fax.MaxHelpdeskDepartments)
	}
	before, rights := d.remainingDepartments(r.Manages), r.Account.Rights&^fax.MayHelpdesk
	r.Manages = nil
	for _, dep := range departments {
		r.Manages = append(r.Manages, owner{dep.Department.Name, dep.Born})
		rights |= fax.MayHelpdesk
	}
	if after := d.remainingDepartments(r.Manages); !slices.Equal(before, after) {
		d.store(inAccounts, fax.Fold(c.Name), *r)
		d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-helpdesk", Object: r.Account.Name, Detail: clip(list(after), maxDetail)})
	}
	return SetRights{Name: c.Name, Rights: rights, By: c.By, Node: c.Node, At: c.At}.apply(d)
}

// remainingDepartments returns the names of the departments among refs that still exist.
func (d *delta) remainingDepartments(refs []owner) (names []string) {
	for _, ref := range refs {
		if dep := load[departmentRecord](d, inDepartments, fax.Fold(ref.Name)); dep != nil && dep.Born == ref.Born {
			names = append(names, dep.Department.Name)
		}
	}
	return names
}

func (c AddMember) apply(d *delta) (*fax.Job, error) {
	departments, err := d.lookupDepartments(c.Departments)
	if err != nil {
		return nil, err
	}
	add, name := c.Add, c.Add.Account.Name
	if _, err := add.apply(d); err != nil {
		return nil, err
	}
	for _, dep := range departments {
		join := PutDepartment{Name: dep.Department.Name, Edit: fax.DepartmentEdit{Members: []string{name}}, By: add.By, Node: add.Node, At: add.Account.Created}
		if _, err := join.apply(d); err != nil {
			return nil, err
		}
		for _, o := range d.overseers(dep) {
			if o.Name != add.By {
				d.alert(o, memberAdded.With(name, join.Name), add.By, add.Node, join.At)
			}
		}
	}
	return nil, nil
}

// overseers returns the supervisors of a department, or the administrators if it has none.
func (d *delta) overseers(dep *departmentRecord) []owner {
	if supervisors, _ := d.lookupAccounts(dep.public().Supervisors); len(supervisors) > 0 {
		return supervisors
	}
	return d.withRight(fax.MayAdminister)
}

// alert sends a message about access to an account's person. It is also mailed, whatever topics the
// person has subscribed to.
func (d *delta) alert(to owner, text *fax.Message, by, node string, at fax.Millis) {
	e := fax.Event{Kind: fax.EventMessage, Account: to.Name, Node: node, At: at, By: clip(by, fax.MaxName), Text: text.String()}
	d.notify(to, e)
	r, m := load[accountRecord](d, inAccounts, fax.Fold(to.Name)), load[fax.MailAccount](d, inMailAccounts, fax.Fold(to.Name))
	if r != nil && m != nil && !r.Account.Disabled() {
		d.enqueue(fax.Target{Kind: fax.KindMail, Address: m.Address}, e)
	}
}
