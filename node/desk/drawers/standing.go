package drawers

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// standing is the caller's relation to a received fax. It decides who may assign, take, withdraw and
// pass on the fax.
type standing struct {
	account fax.Account
	fax     fax.ReceivedFax
	own     bool // the fax was given to the caller, who neither took it nor has it as a deputy
	asks    bool // the caller may ask colleagues without being a member; see sendCommand

	departments []string // that have the fax
	teams       []string // those of them that the caller is a member of
	colleagues  []string // the members of teams
	staff       []string // the members of the teams whose faxes the caller may assign
	others      []string // the members of the departments whose faxes the caller may not assign
}

func (s standing) assigns() bool     { return s.account.Rights.Has(fax.MayAssign) }
func (s standing) givesFreely() bool { return s.assigns() || s.own }

// finished returns the assignees that have finished a fax which is still open in one of the caller's departments.
func (s standing) finished() (names []string) {
	open := slices.ContainsFunc(s.fax.AllHolders(), func(h fax.Holder) bool {
		return h.Department && h.Tray == fax.TrayOpen && fax.Names(s.teams, h.Name)
	})
	for _, h := range s.fax.Handlers() {
		if open && h.Tray != fax.TrayOpen {
			names = append(names, h.Name)
		}
	}
	return names
}

func (s standing) refusal() error {
	if len(s.teams) == 0 && !s.own && fax.Names(s.fax.Assigned, s.account.Name) { // a deputy
		return fax.Errorf(fax.NotAllowed, "You may not give this fax to others. To answer a colleague, write a comment.")
	}
	return fax.Errorf(fax.NotAllowed, "the account %s may not assign this fax; it needs the right %s", s.account.Name, fax.MayAssign)
}

func (d Drawers) standing(ctx context.Context, id string) (s standing, err error) {
	if s.account, err = d.WhoFor(fax.ScopeAssign, 0); err != nil {
		return s, err
	}
	a := s.account
	s.fax, err = access.Found(ctx, d.Office, func() (fax.ReceivedFax, error) { return d.assignable(a, id) })
	if fax.KindOf(err) == fax.NotFound && !s.assigns() {
		if led, _ := d.assignableDepartments(a); len(led) == 0 {
			err = s.refusal()
		}
	}
	if err != nil {
		return s, err
	}
	if s.departments, err = d.Ledger.DepartmentsOfFax(s.fax.ID); err != nil {
		return s, err
	}
	for _, name := range s.departments {
		department, err := d.Ledger.Department(name)
		if err != nil {
			return s, err
		}
		member := fax.Names(department.Members, a.Name)
		if member {
			s.teams, s.colleagues = append(s.teams, name), append(s.colleagues, department.Members...)
		}
		if fax.Names(department.Supervisors, a.Name) || member && a.Rights.Has(fax.MayAssignDepartment) {
			s.staff = append(s.staff, department.Members...)
		} else {
			s.others = append(s.others, department.Members...)
		}
	}
	claimed, err := d.Ledger.Claimed(s.fax.ID, a.Name)
	s.own = fax.Names(s.fax.Assigned, a.Name) && !claimed
	return s, err
}

// assignable returns a received fax if the account may see it or may assign it. A mailroom
// clerk can assign faxes without seeing them.
func (d Drawers) assignable(a fax.Account, id string) (fax.ReceivedFax, error) {
	if a.Rights.Has(fax.MayAssign) {
		a.Rights |= fax.MaySeeReceived
	}
	return sight.Of(d.Office, a).Received(id)
}

// checkGainsNoSight refuses recipients through which the caller would get to see a hidden fax: the
// caller, its departments and the people for whom it deputizes.
func (d Drawers) checkGainsNoSight(s standing, accounts, departments []string) error {
	v, self := sight.Of(d.Office, s.account), s.account.Name
	if sees, err := v.Sees(s.fax.ID); sees || err != nil {
		return err
	}
	own, err := v.Departments(func(m fax.Membership) bool { return fax.Names(departments, m.Department) })
	if len(own) > 0 || fax.Names(accounts, self) || slices.ContainsFunc(accounts, func(name string) bool {
		deputy, err := d.Ledger.Deputy(name)
		return err != nil || deputy.Account == self && deputy.Covers(access.Now())
	}) {
		return fax.Errorf(fax.NotAllowed, "this assignment would let you read the fax, which needs the right %s", fax.MaySeeReceived)
	}
	return err
}
