package people

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// SetHelpdesk makes an account the helpdesk of departments, or of none.
func (p People) SetHelpdesk(ctx context.Context, name string, departments []string) error {
	return p.AdministerIf(ctx, rejectScript, func(by string, at fax.Millis) ledger.Command {
		return ledger.SetHelpdesk{Name: naming.Composed(name), Departments: naming.All(departments), By: by, Node: p.Node, At: at}
	})
}

// manager is an administrator or a helpdesk.
type manager struct{ fax.Account }

func (m manager) isHelpdesk() bool { return !m.Rights.Has(fax.MayAdminister) }

func (m manager) manages(in fax.Membership) bool { return fax.Names(m.Helpdesk, in.Department) }

// checkAccount returns an error unless the helpdesk m may change a, which has the given memberships.
// Whoever sets a password can use it, so a must reach nothing beyond m's rights and departments.
func (m manager) checkAccount(a fax.Account, in []fax.Membership) error {
	if a.Program || !slices.ContainsFunc(in, m.manages) {
		return errNotManaged(a.Name)
	}
	for _, membership := range in {
		if !m.manages(membership) {
			return fax.Errorf(fax.NotAllowed, "%s is also in a department that you do not manage; ask an administrator", a.Name)
		}
		if membership.Supervisor {
			a.Rights |= fax.MaySeeDepartment | fax.MayAssignDepartment
		}
	}
	return m.checkRights(a.Rights)
}

// checkRights returns an error if rights exceed those of the helpdesk m, or are those of a helpdesk,
// such as m itself.
func (m manager) checkRights(rights fax.Rights) error {
	if more := rights&^m.Rights | rights&fax.MayHelpdesk; more != 0 {
		return fax.Errorf(fax.NotAllowed, "you cannot manage an account with the right %s; ask an administrator", more)
	}
	return nil
}

func errNotManaged(name string) error {
	return fax.Errorf(fax.NotFound, "there is no account %q in the departments that you manage", name)
}

// restrict returns a new account as the helpdesk m may add it.
func (m manager) restrict(a fax.NewAccount) (fax.NewAccount, error) {
	if len(a.Departments) == 0 && len(m.Helpdesk) == 1 {
		a.Departments = m.Helpdesk
	}
	if len(a.Departments) == 0 || slices.ContainsFunc(a.Departments, func(name string) bool { return !fax.Names(m.Helpdesk, name) }) {
		return a, fax.InField("department", fax.Errorf(fax.NotAllowed, "choose among the departments that you manage: %s", strings.Join(m.Helpdesk, ", ")))
	}
	a.MustChange = true
	return a, m.checkRights(a.Rights)
}

// manager returns the caller, who must be an administrator or a helpdesk.
func (p People) manager() (manager, error) {
	a, err := p.Account()
	if err == nil && (a.Key != "" || len(a.Helpdesk) == 0) {
		a, err = p.Who(fax.MayAdminister)
	}
	return manager{a}, err
}

// currentManager is like manager, but first brings the ledger up to date.
func (p People) currentManager(ctx context.Context) (manager, error) {
	if _, err := p.Freshen(ctx, "administration"); err != nil {
		return manager{}, err
	}
	return p.manager()
}

// managerOf is like currentManager, but the caller must also be allowed to change the named account.
func (p People) managerOf(ctx context.Context, name string) (manager, error) {
	m, err := p.currentManager(ctx)
	if err != nil || !m.isHelpdesk() {
		return m, err
	}
	a, _, err := p.Ledger.Account(naming.Composed(name))
	if fax.KindOf(err) == fax.NotFound {
		return m, errNotManaged(name)
	}
	in, membershipErr := p.Ledger.Memberships(a.Name)
	granted, groupErr := p.rightsIn(a.Groups...)
	if err := cmp.Or(err, membershipErr, groupErr); err != nil {
		return m, err
	}
	a.Rights = a.Own | granted // those that a blocked account would regain
	if err = m.checkAccount(a, in); err != nil {
		p.NotAllowed(m.Account, a.Name, err.Error())
	}
	return m, err
}

// checkStandIn returns an error unless m may make standIn, if not "", a person's successor or deputy. A
// helpdesk must choose another member of each of the person's departments.
func (p People) checkStandIn(m manager, person, standIn string) error {
	if !m.isHelpdesk() || standIn == "" {
		return nil
	}
	in, err := p.Ledger.Memberships(person)
	for _, membership := range in {
		d, err := p.Ledger.Department(membership.Department)
		if err != nil {
			return err
		}
		if !fax.Names(d.Members, standIn) || fax.Fold(standIn) == fax.Fold(m.Name) {
			return fax.Errorf(fax.Conflict, "choose a member of %s other than yourself", d.Name)
		}
	}
	return err
}

// managedAccounts returns the members of the helpdesk m's departments that sort after a name.
func (p People) managedAccounts(m manager, after string) (accounts []fax.Account, err error) {
	var names []string
	for _, department := range m.Helpdesk {
		d, err := p.Ledger.Department(department)
		if err != nil {
			return nil, err
		}
		for _, name := range d.Members {
			names = append(names, fax.Fold(name))
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if name > fax.Fold(after) {
			a, _, err := p.Ledger.Account(name)
			if err != nil {
				return nil, err
			}
			accounts = append(accounts, a)
		}
	}
	return accounts, nil
}
