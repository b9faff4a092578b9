package drawers

import (
	"cmp"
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

// AssignTo gives accounts and departments access to a received fax. With the assign right, or as one
// who was given the fax, the caller may name anybody. Otherwise a member of the fax's department may
// name any colleagues, or one department, to which the fax is then passed on (see PassOn).
//
// To accounts the fax is handed over: it leaves the caller's inbox until one of them answers.
func (d Drawers) AssignTo(ctx context.Context, id string, accounts, departments []string) error {
	if d.passesOn(ctx, id, accounts, departments) {
		return d.PassOn(ctx, id, "", departments[0])
	}
	c, err := d.passCommand(ctx, id, accounts, departments)
	if err != nil {
		return err
	}
	_, err = d.Propose(ctx, ledger.PassFax{AssignFax: c})
	return err
}

// passesOn reports whether AssignTo acts as PassOn.
func (d Drawers) passesOn(ctx context.Context, id string, accounts, departments []string) bool {
	if len(accounts) > 0 || len(departments) != 1 {
		return false
	}
	from, only := d.PassesFrom(ctx, id)
	return only && len(from) > 0
}

// checkRecipient returns an error unless the caller may give a fax, or pass it on, to the recipient.
func (d Drawers) checkRecipient(ctx context.Context, id string, accounts, departments []string) (err error) {
	if d.passesOn(ctx, id, accounts, departments) {
		from, _ := d.PassesFrom(ctx, id)
		_, err = d.transferCommand(ctx, id, from[0], departments[0])
	} else {
		_, err = d.sendCommand(ctx, id, accounts, departments)
	}
	return err
}

// Take assigns a received fax to the caller, unless it is assigned to another account. For a member
// of one of the fax's departments, an outsider counts only if it has taken the fax. Only during a
// network partition can two users take the same fax.
//
// The caller must have the assign right or be a member of one of the fax's departments. Taking adds
// no rights, and ends with the membership.
func (d Drawers) Take(ctx context.Context, id string) error {
	take, claim, err := d.takeCommand(ctx, id)
	switch {
	case err != nil:
	case claim:
		_, err = d.Propose(ctx, ledger.ClaimFax{TakeFax: take})
	default:
		_, err = d.Propose(ctx, take)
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
	s, err := d.standing(ctx, id)
	self := []string{s.account.Name}
	switch {
	case err != nil:
	case s.assigns():
		err = d.checkGainsNoSight(s, self, nil)
	case len(s.teams) == 0:
		err = s.refusal()
	default:
		claim = true
	}
	if err != nil {
		return take, false, err
	}
	f := s.fax
	take.AssignFax = ledger.AssignFax{ID: f.ID, Accounts: self, By: s.account.By(), Node: d.Node, At: access.Now(), Track: true}
	if len(s.teams) > 0 {
		taker, err := d.Ledger.Taker(f.ID)
		if err != nil {
			return take, false, err
		}
		take.Outsiders = slices.DeleteFunc(slices.Clone(f.Assigned), func(name string) bool { return fax.Names(append(s.colleagues, taker), name) })
		take.Outsiders = append(take.Outsiders, s.finished()...)
	}
	return take, claim, take.Free(f)
}

// passCommand checks that the caller may add the recipients to a fax, and returns the command.
func (d Drawers) passCommand(ctx context.Context, id string, accounts, departments []string) (ledger.AssignFax, error) {
	s, err := d.standingFor(ctx, id, accounts, departments)
	if err != nil {
		return ledger.AssignFax{}, err
	}
	return d.passAs(s, accounts, departments)
}

// passAs is passCommand for a caller with the standing s.
func (d Drawers) passAs(s standing, accounts, departments []string) (_ ledger.AssignFax, err error) {
	c := ledger.AssignFax{ID: s.fax.ID, Accounts: accounts, Departments: departments, By: s.account.By(), Node: d.Node, At: access.Now(), Track: true}
	switch {
	case s.givesFreely():
		err = d.checkGainsNoSight(s, accounts, departments)
	case len(departments) == 0 && within(accounts, s.staff):
		c.Claim = fax.Names(accounts, s.account.Name) // like taking, this adds no rights
	case len(departments) == 0 && within(accounts, s.colleagues):
		c.Claim = true
	case len(departments) == 0 && (len(s.teams) > 0 || s.asks) && !fax.Names(accounts, s.account.Name) && !slices.ContainsFunc(accounts, d.isVisitor):
	default:
		err = s.refusal()
	}
	if err != nil {
		return c, err
	}
	for _, name := range accounts {
		to, _, err := d.Ledger.Account(name)
		if err == nil && to.Program {
			return c, fax.Errorf(fax.Invalid, "%q is an application, and this is possible only for the account of a person", to.Name)
		}
		if err == nil && to.Disabled() {
			return c, fax.Errorf(fax.Conflict, "the account %s is disabled, so nobody would read the fax; choose another recipient", to.Name)
		}
	}
	// A program that distributes other people's faxes waits for no answer.
	waits := s.account.Key == "" || s.own || len(s.teams) > 0
	c.Hand = waits && len(accounts) > 0
	return c, nil
}

func (d Drawers) isVisitor(name string) bool {
	a, _, err := d.Ledger.Account(name)
	return err == nil && a.Visitor
}

// standingFor is standing for a request that names recipients.
func (d Drawers) standingFor(ctx context.Context, id string, accounts, departments []string) (standing, error) {
	if len(accounts) > fax.MaxAssign || len(departments) > fax.MaxDepartmentsOf || len(accounts)+len(departments) == 0 {
		_, err := d.WhoFor(fax.ScopeAssign, 0)
		return standing{}, cmp.Or(err, fax.Errorf(fax.Invalid, "specify at least one account or department, and at most %d accounts", fax.MaxAssign))
	}
	return d.standing(ctx, id)
}
