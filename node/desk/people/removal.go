package people

import (
	"cmp"
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// DropAccount removes an account, its profile and its address book. Its faxes and activity
// entries remain, and its pending faxes are held.
func (p People) DropAccount(ctx context.Context, name string) error {
	var gone fax.Account
	err := p.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		gone, _, _ = p.Ledger.Account(naming.Composed(name)) // up to date; if the account is missing, the command fails
		return ledger.DropAccount{Name: naming.Composed(name), By: by, Node: p.Node, At: at, Hold: true}
	})
	if err != nil || gone.Name == "" {
		return err
	}
	p.cfg.Books.EraseOf(gone)
	return nil
}

// Dependents lists, by kind, what the removal of an object affects.
func (p People) Dependents(ctx context.Context, kind fax.ObjectKind, name string) ([]fax.ReferenceList, error) {
	if _, err := p.Administrator(ctx); err != nil {
		return nil, err
	}
	return p.Ledger.Dependents(kind, naming.Composed(name))
}

// DropDepartment removes a department. Its faxes stay, and the open ones are also given to the department successor.
// Those that no successor gets, even after a failure, count as unassigned.
func (p People) DropDepartment(ctx context.Context, name, successor string) error {
	name, successor = naming.Composed(name), naming.Composed(successor)
	var open []string
	pass := ledger.AssignFax{Departments: []string{successor}, Track: true, Node: p.Node}
	checkSuccessor := func(a fax.Account) (err error) {
		switch {
		case successor == "":
			return nil
		case a.Key != "" && !a.Scopes.Has(fax.ScopeAssign):
			return access.ErrScope(a, fax.ScopeAssign)
		case fax.Fold(successor) == fax.Fold(name):
			return fax.Errorf(fax.Invalid, "choose another department for the open faxes")
		}
		_, missing := p.Ledger.Department(successor)
		open, err = p.Ledger.OpenFaxesAfterRemoval(name)
		return cmp.Or(missing, err)
	}
	err := p.AdministerIf(ctx, checkSuccessor, func(by string, at fax.Millis) ledger.Command {
		pass.By = by
		return ledger.DropDepartment{Name: name, By: by, Node: p.Node, At: at}
	})
	if err != nil {
		return err
	}
	for _, id := range open { // one command each, so that a long list delays no other work
		pass.ID, pass.At = id, access.Now()
		_, failure := p.Propose(ctx, ledger.PassFax{AssignFax: pass})
		if kind := fax.KindOf(failure); failure != nil && kind != fax.NotFound && kind != fax.TooLarge {
			return fax.Errorf(kind, "the department was removed, but some of its faxes are unassigned: %v", failure)
		}
	}
	return nil
}
