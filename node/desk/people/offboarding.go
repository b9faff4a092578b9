package people

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// BlockAccount blocks or unblocks an account of any source. A blocked account cannot log in, loses
// its sessions and API tokens, and has its pending faxes held. Neither an API token nor a helpdesk
// can unblock.
func (p People) BlockAccount(ctx context.Context, name string, blocked bool) error {
	name = naming.Composed(name)
	m, err := p.managerOf(ctx, name)
	if err == nil && !blocked {
		_, err = p.WhoFor(access.NoScope, fax.MayAdminister)
	}
	if err = cmp.Or(err, checkMayBlock(m.Account, name)); err == nil {
		_, err = p.Propose(ctx, ledger.BlockAccount{Name: name, Blocked: blocked, By: m.By(), Node: p.Node, At: access.Now()})
	}
	return err
}

func checkMayBlock(caller fax.Account, name string) error {
	if fax.Fold(name) == fax.Fold(caller.Name) {
		return fax.Errorf(fax.Conflict, "you cannot block your own account; ask another administrator")
	}
	return nil
}

// References lists what refers to an account, by kind. The account may have been removed.
func (p People) References(ctx context.Context, name string) ([]fax.ReferenceList, error) {
	m, err := p.managerOf(ctx, name)
	if err != nil {
		return nil, err
	}
	return p.references(m, naming.Composed(name))
}

// references returns the references to an account. For a helpdesk, it only counts the faxes.
func (p People) references(m manager, name string) ([]fax.ReferenceList, error) {
	lists, err := p.Ledger.References(name)
	for i, l := range lists {
		if m.isHelpdesk() && listsFaxes(l) {
			lists[i].Items = nil
		}
	}
	return lists, err
}

func listsFaxes(l fax.ReferenceList) bool {
	return l.Kind == fax.RefReceived || l.Kind == fax.RefScheduled
}

// Offboard blocks an account and disposes of the references to it as plan says. It returns the
// references as they were before. After an error it can be repeated. A dry run fails as the real
// request would.
func (p People) Offboard(ctx context.Context, name string, plan fax.Offboarding) ([]fax.ReferenceList, error) {
	name, plan.Successor = naming.Composed(name), naming.Composed(plan.Successor)
	m, err := p.managerOf(ctx, name)
	if err == nil {
		err = p.checkStandIn(m, name, plan.Successor)
	}
	if err == nil && plan.Join {
		_, err = p.Who(fax.MayAdminister)
	}
	if err != nil {
		return nil, err
	}
	before, err := p.references(m, name)
	if err := cmp.Or(err, plan.Check(), checkMayBlock(m.Account, name)); err != nil {
		return nil, err
	}
	// A token that may only administer must not gain faxes for its own account.
	if m.Key != "" && !m.Scopes.Has(fax.ScopeAssign) && slices.ContainsFunc(before, func(l fax.ReferenceList) bool {
		return listsFaxes(l) && plan.Disposal(l.Kind) == fax.DisposalHandOver
	}) {
		return nil, access.ErrScope(m.Account, fax.ScopeAssign)
	}
	for remaining := math.MaxInt; ; { // one command moves a limited number of received faxes, and may leave some
		c := ledger.Offboard{Name: name, Plan: plan, By: m.By(), Node: p.Node, At: access.Now()}
		if plan.DryRun {
			return before, p.Ledger.CheckOffboard(c)
		}
		if _, err := p.Propose(ctx, c); err != nil {
			return nil, err
		}
		if _, err := p.currentManager(ctx); err != nil {
			return nil, err
		}
		left, err := p.Ledger.References(name)
		n := countReceived(left)
		switch {
		case err != nil && fax.KindOf(err) != fax.NotFound:
			return nil, err
		case plan.Disposal(fax.RefReceived) == fax.DisposalKeep, n == 0, n >= remaining:
			return before, nil
		}
		remaining = n
	}
}

func countReceived(lists []fax.ReferenceList) int {
	for _, l := range lists {
		if l.Kind == fax.RefReceived {
			return l.Count
		}
	}
	return 0
}
