package people

import (
	"cmp"
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// Departments lists all departments for an administrator, and otherwise the caller's own.
func (p People) Departments(_ context.Context) ([]fax.Department, error) {
	a, err := p.WhoFor(fax.ScopeStatus|fax.ScopeAdmin, 0)
	if err != nil {
		return nil, err
	}
	departments, err := p.Ledger.Departments()
	if err == nil && !a.Rights.Has(fax.MayAdminister) {
		departments = slices.DeleteFunc(departments, func(in fax.Department) bool { return !fax.Names(in.Members, a.Name) })
	}
	return departments, err
}

// PutDepartment creates a department or applies an edit to it.
func (p People) PutDepartment(ctx context.Context, name string, isNew bool, e fax.DepartmentEdit) error {
	for _, names := range []*[]string{&e.Out, &e.Members, &e.Supervisors} {
		*names = slices.Clone(*names)
		for i, n := range *names {
			(*names)[i] = naming.Composed(n)
		}
	}
	named := func(fax.Account) error {
		if err := p.checkNumbers(naming.Composed(name), &e); err != nil {
			return err
		}
		if isNew {
			return naming.CheckNew("department", naming.Composed(name))
		}
		return nil
	}
	return p.AdministerIf(ctx, named, func(by string, at fax.Millis) ledger.Command {
		return ledger.PutDepartment{Name: naming.Composed(name), New: isNew, Edit: e, Own: true, By: by, Node: p.Node, At: at}
	})
}

// SetDepartment creates a department or replaces its whole definition.
func (p People) SetDepartment(ctx context.Context, name string, d fax.Department) error {
	return p.ReplaceDepartment(ctx, name, fax.DepartmentEdit{Members: d.Members, Supervisors: d.Supervisors, Numbers: d.Numbers, Lines: d.Lines,
		Printer: &d.Printer, CallerID: &d.CallerID, StationID: &d.StationID, DirectoryGroup: &d.DirectoryGroup, SupervisorGroup: &d.SupervisorGroup})
}

// ReplaceDepartment creates a department, or replaces its people, numbers and lines with those that
// e adds. Fields that are nil in e keep their values. It first brings the ledger up to date, so
// that members just added at another node are replaced too.
func (p People) ReplaceDepartment(ctx context.Context, name string, e fax.DepartmentEdit) error {
	name = naming.Composed(name)
	c := ledger.PutDepartment{Name: name, Own: true, Node: p.Node}
	compare := func(fax.Account) error {
		is, err := p.Ledger.Department(name)
		if c.New = fax.KindOf(err) == fax.NotFound; c.New {
			err = naming.CheckNew("department", name)
		}
		if err != nil {
			return err
		}
		c.Edit = is.EditTo(fax.Department{Members: naming.All(e.Members), Supervisors: naming.All(e.Supervisors), Numbers: e.Numbers, Lines: e.Lines,
			Printer: *cmp.Or(e.Printer, &is.Printer), CallerID: *cmp.Or(e.CallerID, &is.CallerID), StationID: *cmp.Or(e.StationID, &is.StationID),
			DirectoryGroup: *cmp.Or(e.DirectoryGroup, &is.DirectoryGroup), SupervisorGroup: *cmp.Or(e.SupervisorGroup, &is.SupervisorGroup)})
		return p.checkNumbers(name, &c.Edit)
	}
	return p.AdministerIf(ctx, compare, func(by string, at fax.Millis) ledger.Command {
		c.By, c.At = by, at
		return c
	})
}

// checkNumbers validates the fax numbers that e adds to a department. A number already stored
// in another notation is rewritten to that notation, so that the ledger can match duplicates
// and removals.
func (p People) checkNumbers(department string, e *fax.DepartmentEdit) error {
	if len(e.Numbers)+len(e.NotNumbers) == 0 {
		return nil
	}
	departments, err := p.Ledger.Departments()
	if err != nil {
		return err
	}
	var stored []string
	for _, d := range departments {
		stored = append(stored, d.Numbers...)
	}
	asStored := func(number string) string {
		if slices.Contains(stored, fax.Digits(number)) {
			return fax.Digits(number)
		}
		if i := slices.IndexFunc(stored, func(s string) bool { return p.SameRuleNumber(s, number) }); i >= 0 {
			return stored[i]
		}
		return number
	}
	e.Numbers, e.NotNumbers = slices.Clone(e.Numbers), slices.Clone(e.NotNumbers)
	for i, number := range e.NotNumbers {
		e.NotNumbers[i] = asStored(number)
	}
	for i, typed := range e.Numbers {
		number, err := p.RuleNumber(typed)
		if err != nil {
			return err
		}
		e.Numbers[i] = asStored(number)
	}
	owners, err := p.OwnersOf(e.Numbers...)
	for _, o := range owners {
		duplicate := o.Department != "" && slices.Contains(e.Numbers, o.Number) // refused by the ledger
		if o.Owned && !duplicate && fax.Fold(o.Department) != fax.Fold(department) {
			return o.Taken()
		}
	}
	return err
}
