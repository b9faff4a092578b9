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

func (d Drawers) checkMayListReceived(a fax.Account, department string) error {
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

func (d Drawers) assignableDepartments(a fax.Account) ([]string, error) {
	return sight.Of(d.Office, a).Departments(func(m fax.Membership) bool { return m.Supervisor || a.Rights.Has(fax.MayAssignDepartment) })
}

// AssignTo gives accounts and departments access to a received fax. The caller must have the
// assign right, be an assignee of the fax, or belong to one of its departments. A supervisor
// or member may assign it only to that department's members.
func (d Drawers) AssignTo(ctx context.Context, id string, accounts, departments []string) error {
	c, err := d.passCommand(ctx, id, accounts, departments)
	if err != nil {
		return err
	}
	_, err = d.ProposeNewest(ctx, ledger.PassFax{AssignFax: c}, c)
	return err
}

// Take assigns a received fax to the caller, unless it is assigned to another account. For a member
// of one of the fax's departments, an outsider counts only if it has taken the fax. Only during a
// network partition can two users take the same fax.
//
// The caller must have the assign right or be a member of one of the fax's departments. A member
// without the right to assign the fax cannot reassign it.
func (d Drawers) Take(ctx context.Context, id string) error {
	take, claim, err := d.takeCommand(ctx, id)
	switch {
	case err != nil:
	case claim:
		_, err = d.Propose(ctx, ledger.ClaimFax{TakeFax: take})
	case d.Alone() && !d.revised():
		_, err = d.Propose(ctx, take.AssignFax)
	default:
		_, err = d.ProposeNewest(ctx, take, take.AssignFax)
	}
	return err
}

// MayTake reports whether Take would succeed now.
func (d Drawers) MayTake(ctx context.Context, id string) bool {
	_, _, err := d.takeCommand(ctx, id)
	return err == nil
}

// takeCommand checks that the caller may take a fax and returns the ledger command for Take.
// claim is true if the caller may take it only as a department member, without the right to
// assign it.
func (d Drawers) takeCommand(ctx context.Context, id string) (take ledger.TakeFax, claim bool, err error) {
	self := []string{d.Session().Account}
	a, f, err := d.authorizeAssign(ctx, id, self, nil)
	if claim = fax.KindOf(err) == fax.NotAllowed; claim {
		if member, denied := d.WhoFor(fax.ScopeAssign, 0); denied == nil {
			if seen, hidden := sight.Of(d.Office, member).Received(id); hidden == nil && d.inOwnDepartment(member, seen.ID) {
				a, f, err = member, seen, d.checkClaim()
			}
		}
	}
	if err != nil {
		return take, false, err
	}
	take = ledger.TakeFax{AssignFax: ledger.AssignFax{ID: f.ID, Accounts: self, By: a.By(), Node: d.Node, At: access.Now(), Track: d.revised()}}
	if !take.Track {
		f.Holders = nil // an older node counts every assignee
	} else if take.Outsiders, err = d.outsiders(a, f); err != nil {
		return take, false, err
	}
	return take, claim, take.Free(f)
}

// outsiders returns the assignees of f that have not taken it, and share none of its departments with
// a. There are none unless a is a member of such a department.
func (d Drawers) outsiders(a fax.Account, f fax.ReceivedFax) ([]string, error) {
	if len(f.Assigned) == 0 || !d.inOwnDepartment(a, f.ID) {
		return nil, nil
	}
	taker, err := d.Ledger.Taker(f.ID)
	return slices.DeleteFunc(slices.Clone(f.Assigned), func(name string) bool {
		return fax.Fold(name) == fax.Fold(taker) || d.areColleagues(a, f, []string{name})
	}), err
}

// checkClaim returns an error unless a user without the assign right can take a fax now. All
// nodes must support ledger.ClaimFax and, without a quorum, its import.
func (d Drawers) checkClaim() error {
	err := d.Ledger.RequireCommand(ledger.ClaimFax{}, fax.NotAllowed)
	if d.Alone() {
		err = d.Ledger.Require(ledger.Revision4, fax.NotAllowed)
	}
	if err != nil {
		return fax.Errorf(fax.KindOf(err), "%v; until then ask a supervisor to assign the fax", err)
	}
	return nil
}

// revised reports whether all nodes support ledger.Revision4, and so can also import
// ledger.TakeFax and ledger.ClaimFax.
func (d Drawers) revised() bool { return d.Ledger.Supports(ledger.Revision4) }

// ownReceived returns a received fax and whether it is assigned to the caller. It reports false
// if the caller only claimed the fax from a department (see ledger.ClaimFax), because claiming
// must not grant the right to pass it on.
func (d Drawers) ownReceived(id string) (fax.ReceivedFax, bool) {
	a, err := d.WhoFor(fax.ScopeAssign, 0)
	if err != nil {
		return fax.ReceivedFax{}, false
	}
	f, err := sight.Of(d.Office, a).Received(id)
	if err != nil || !fax.Names(f.Assigned, a.Name) {
		return f, false
	}
	claimed, err := d.Ledger.Claimed(f.ID, a.Name)
	return f, err == nil && !claimed
}

// passCommand checks that the caller may give a fax to the recipients, and returns the command.
// Beyond authorizeAssign, it lets an assignee pass the fax on, and a member of a department pass
// the department's fax to other members.
func (d Drawers) passCommand(ctx context.Context, id string, accounts, departments []string) (ledger.AssignFax, error) {
	a, f, err := d.authorizeAssign(ctx, id, accounts, departments)
	c := ledger.AssignFax{Accounts: accounts, Departments: departments, By: a.By(), Node: d.Node, At: access.Now(), Track: d.revised()}
	if fax.KindOf(err) == fax.NotAllowed {
		seen, own := d.ownReceived(id)
		if c.Claim = !own; own || c.Track && seen.ID != "" && len(departments) == 0 && d.areColleagues(a, seen, accounts) {
			f, err = seen, nil
		}
	}
	if err != nil {
		return c, err
	}
	for _, name := range accounts {
		if to, _, err := d.Ledger.Account(name); err == nil && to.Disabled() {
			return c, fax.Errorf(fax.Conflict, "the account %s is disabled, so nobody would read the fax; choose another recipient", to.Name)
		}
	}
	c.ID = f.ID
	return c, nil
}

// areColleagues reports whether each of the accounts shares a department that holds f with a.
func (d Drawers) areColleagues(a fax.Account, f fax.ReceivedFax, accounts []string) bool {
	in, err := sight.Of(d.Office, a).Departments(func(fax.Membership) bool { return true })
	return err == nil && d.assignWithin(f, in, accounts, nil) == nil
}

func (d Drawers) authorizeAssign(ctx context.Context, id string, accounts, departments []string) (a fax.Account, f fax.ReceivedFax, err error) {
	if a, err = d.WhoFor(fax.ScopeAssign, 0); err != nil {
		return a, f, err
	}
	if len(accounts) > fax.MaxAssign || len(departments) > fax.MaxDepartmentsOf || len(accounts)+len(departments) == 0 {
		return a, f, fax.Errorf(fax.Invalid, "specify at least one account or department, and at most %d accounts", fax.MaxAssign)
	}
	var within []string // nil means all departments
	if !a.Rights.Has(fax.MayAssign) {
		if within, err = d.assignableDepartments(a); err != nil {
			return a, f, err
		}
		if len(within) == 0 {
			return a, f, fax.Errorf(fax.NotAllowed, "the account %s may not assign this fax; it needs the right %s", a.Name, fax.MayAssign)
		}
	}
	f, err = access.Found(ctx, d.Office, func() (fax.ReceivedFax, error) { return d.assignable(a, id) })
	if err == nil && within != nil {
		err = d.assignWithin(f, within, accounts, departments)
	}
	return a, f, err
}

// assignable returns a received fax if the account may see it or may assign it. A mailroom
// clerk can assign faxes without seeing them.
func (d Drawers) assignable(a fax.Account, id string) (fax.ReceivedFax, error) {
	if a.Rights.Has(fax.MayAssign) {
		a.Rights |= fax.MaySeeReceived
	}
	return sight.Of(d.Office, a).Received(id)
}

// assignWithin returns an error unless a supervisor may assign f to the given accounts: each
// must belong to a supervised department that holds f. Supervisors cannot assign to
// departments.
func (d Drawers) assignWithin(f fax.ReceivedFax, supervised, accounts, departments []string) error {
	supervised = slices.DeleteFunc(supervised, func(name string) bool {
		_, err := d.Ledger.FiledIn(name, f.ID)
		return err != nil
	})
	if len(supervised) == 0 {
		return fax.Errorf(fax.NotAllowed, "fax %s is not in any department that you supervise; assigning it needs the right %s", f.ID, fax.MayAssign)
	}
	if len(departments) > 0 {
		return fax.Errorf(fax.NotAllowed, "assigning a fax to another department needs the right %s; a supervisor can assign it only to members of the supervised department", fax.MayAssign)
	}
	var members []string
	for _, name := range supervised {
		department, err := d.Ledger.Department(name)
		if err != nil {
			return err
		}
		members = append(members, department.Members...)
	}
	for _, account := range accounts {
		if !fax.Names(members, account) {
			return fax.Errorf(fax.NotAllowed, "the account %q is not a member of any department in which you supervise this fax; assigning the fax to non-members needs the right %s", account, fax.MayAssign)
		}
	}
	return nil
}
