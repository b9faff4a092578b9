package drawers

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/cabinet"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// receivesIn says whether an account may list what a department has received.
func (d Drawers) receivesIn(a fax.Account, department string) error {
	if cabinet.SeesAllReceived(a.Rights) {
		return nil
	}
	in, err := d.Ledger.Memberships(a.Name)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(in, func(m fax.Membership) bool { return fax.Fold(m.Department) == fax.Fold(department) }) {
		return sight.NotThere("department", department)
	}
	return nil
}

// assigned are the departments whose received faxes an account may assign to
// their members.
func (d Drawers) assigned(a fax.Account) ([]string, error) {
	return sight.Of(d.Office, a).Departments(func(m fax.Membership) bool { return m.Supervisor || a.Rights.Has(fax.MayAssignDepartment) })
}

// AssignTo gives accounts, or the members of departments, the right to see a
// received fax. Whoever supervises one of the fax's departments may give it to the
// members of that one. Those to whom it was assigned may hand it on.
func (d Drawers) AssignTo(ctx context.Context, id string, accounts, departments []string) error {
	a, f, err := d.assigning(ctx, id, accounts, departments)
	if fax.KindOf(err) == fax.NotAllowed {
		if mine, own := d.ownReceived(id); own {
			f, err = mine, nil
		}
	}
	if err != nil {
		return err
	}
	_, err = d.Propose(ctx, ledger.AssignFax{ID: f.ID, Accounts: accounts, Departments: departments, By: a.By(), Node: d.Node, At: access.Now()})
	return err
}

// Take assigns a received fax to the account itself, with the rights that assigning needs,
// unless another account has it. Only people at sites that are cut off from each other can
// both take one.
func (d Drawers) Take(ctx context.Context, id string) error {
	take, err := d.taking(ctx, id)
	switch {
	case err != nil:
	case d.Alone():
		_, err = d.Propose(ctx, take.AssignFax)
	default:
		_, err = d.ProposeNewest(ctx, take, take.AssignFax)
	}
	return err
}

// MayTake reports whether Take would work now.
func (d Drawers) MayTake(ctx context.Context, id string) bool {
	_, err := d.taking(ctx, id)
	return err == nil
}

func (d Drawers) taking(ctx context.Context, id string) (ledger.TakeFax, error) {
	self := []string{d.Session().Account}
	a, f, err := d.assigning(ctx, id, self, nil)
	if err != nil {
		return ledger.TakeFax{}, err
	}
	take := ledger.TakeFax{AssignFax: ledger.AssignFax{ID: f.ID, Accounts: self, By: a.By(), Node: d.Node, At: access.Now()}}
	return take, take.Free(f)
}

// ownReceived is a received fax that was assigned to the account itself.
func (d Drawers) ownReceived(id string) (fax.ReceivedFax, bool) {
	a, err := d.WhoFor(fax.ScopeAssign, 0)
	if err != nil {
		return fax.ReceivedFax{}, false
	}
	f, err := sight.Of(d.Office, a).Received(id)
	return f, err == nil && fax.Names(f.Assigned, a.Name)
}

// assigning is who may assign which fax to these, or withdraw it from them.
func (d Drawers) assigning(ctx context.Context, id string, accounts, departments []string) (a fax.Account, f fax.ReceivedFax, err error) {
	if a, err = d.WhoFor(fax.ScopeAssign, 0); err != nil {
		return a, f, err
	}
	if len(accounts) > fax.MaxAssign || len(departments) > fax.MaxDepartmentsOf || len(accounts)+len(departments) == 0 {
		return a, f, fax.Errorf(fax.Invalid, "name 1 to %d accounts, or departments", fax.MaxAssign)
	}
	var within []string // all departments if nil
	if !a.Rights.Has(fax.MayAssign) {
		if within, err = d.assigned(a); err != nil {
			return a, f, err
		}
		if len(within) == 0 {
			return a, f, fax.Errorf(fax.NotAllowed, "the account %s may not do this; it needs the right %s", a.Name, fax.MayAssign)
		}
	}
	f, err = access.Found(ctx, d.Office, func() (fax.ReceivedFax, error) { return d.assignable(a, id) })
	if err == nil && within != nil {
		err = d.assignWithin(f, within, accounts, departments)
	}
	return a, f, err
}

// assignable is a received fax that the account sees, or may assign without seeing
// it, as somebody who gives out what others read.
func (d Drawers) assignable(a fax.Account, id string) (fax.ReceivedFax, error) {
	if a.Rights.Has(fax.MayAssign) {
		a.Rights |= fax.MaySeeReceived
	}
	return sight.Of(d.Office, a).Received(id)
}

// assignWithin refuses a supervisor who would give a fax out of the supervised
// departments.
func (d Drawers) assignWithin(f fax.ReceivedFax, within, accounts, departments []string) error {
	within = slices.DeleteFunc(within, func(name string) bool {
		_, err := d.Ledger.FiledIn(name, f.ID)
		return err != nil
	})
	if len(within) == 0 {
		return fax.Errorf(fax.NotAllowed, "the fax %s is in no department that you supervise; assigning it needs the right %s", f.ID, fax.MayAssign)
	}
	if len(departments) > 0 {
		return fax.Errorf(fax.NotAllowed, "giving a fax to another department needs the right %s; a supervisor assigns to members", fax.MayAssign)
	}
	var members []string
	for _, name := range within {
		department, err := d.Ledger.Department(name)
		if err != nil {
			return err
		}
		members = append(members, department.Members...)
	}
	for _, account := range accounts {
		if !fax.Names(members, account) {
			return fax.Errorf(fax.NotAllowed, "%q is not in a department of this fax that you supervise; assigning to others needs the right %s", account, fax.MayAssign)
		}
	}
	return nil
}
