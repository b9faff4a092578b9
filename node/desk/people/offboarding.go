package people

import (
	"cmp"
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// BlockAccount blocks or unblocks an account of any source. A blocked account cannot log in, loses
// its sessions and API tokens, and has its pending faxes held. An API token cannot unblock.
func (p People) BlockAccount(ctx context.Context, name string, blocked bool) error {
	name = naming.Composed(name)
	return p.AdministerIf(ctx, func(a fax.Account) error {
		if !blocked {
			if err := rejectScript(a); err != nil {
				return err
			}
		}
		return p.checkMayBlock(a, name)
	}, func(by string, at fax.Millis) ledger.Command {
		return ledger.BlockAccount{Name: name, Blocked: blocked, By: by, Node: p.Node, At: at}
	})
}

func (p People) checkMayBlock(caller fax.Account, name string) error {
	if fax.Fold(name) == fax.Fold(caller.Name) {
		return fax.Errorf(fax.Conflict, "you cannot block your own account; ask another administrator")
	}
	return p.Ledger.Require(ledger.Revision4, fax.Unsupported)
}

// References lists what refers to an account, by kind. The account may have been removed.
func (p People) References(ctx context.Context, name string) ([]fax.ReferenceList, error) {
	if _, err := p.Administrator(ctx); err != nil {
		return nil, err
	}
	return p.Ledger.References(naming.Composed(name))
}

// Offboard blocks an account and disposes of the references to it as plan says. It returns the
// references as they were before. After an error it can be repeated. A dry run fails as the real
// request would.
func (p People) Offboard(ctx context.Context, name string, plan fax.Offboarding) ([]fax.ReferenceList, error) {
	name, plan.Successor = naming.Composed(name), naming.Composed(plan.Successor)
	before, err := p.References(ctx, name)
	if err != nil {
		return nil, err
	}
	authorize := func(a fax.Account) error {
		if err := cmp.Or(plan.Check(), p.checkMayBlock(a, name)); err != nil {
			return err
		}
		// A token that may only administer must not gain faxes for its own account.
		if a.Key != "" && !a.Scopes.Has(fax.ScopeAssign) && slices.ContainsFunc(before, func(l fax.ReferenceList) bool {
			return (l.Kind == fax.RefReceived || l.Kind == fax.RefScheduled) && plan.Disposal(l.Kind) == fax.DisposalHandOver
		}) {
			return access.ErrScope(a, fax.ScopeAssign)
		}
		return nil
	}
	if plan.DryRun {
		a, err := p.Administrator(ctx)
		if err != nil {
			return nil, err
		}
		return before, cmp.Or(authorize(a), p.Ledger.CheckOffboard(ledger.Offboard{Name: name, Plan: plan, By: a.By(), Node: p.Node, At: access.Now()}))
	}
	for {
		err := p.AdministerIf(ctx, authorize, func(by string, at fax.Millis) ledger.Command {
			return ledger.Offboard{Name: name, Plan: plan, By: by, Node: p.Node, At: at}
		})
		if err != nil {
			return nil, err
		}
		// One command moves a limited number of received faxes.
		left, err := p.References(ctx, name)
		switch {
		case err != nil && fax.KindOf(err) != fax.NotFound:
			return nil, err
		case plan.Disposal(fax.RefReceived) == fax.DisposalKeep, !slices.ContainsFunc(left, func(l fax.ReferenceList) bool { return l.Kind == fax.RefReceived }):
			return before, nil
		}
	}
}
