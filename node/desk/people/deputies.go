package people

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// DeputyOf returns a person's deputy to an administrator or helpdesk. It is zero if the person has no
// leave. covers is false if the deputy cannot act; see ledger.Ledger.Uncovered.
func (p People) DeputyOf(ctx context.Context, name string) (deputy fax.Deputy, covers bool, err error) {
	if _, err := p.managerOf(ctx, name); err != nil {
		return deputy, false, err
	}
	uncovered, err := p.Ledger.Uncovered(access.Now())
	if gone, ok := uncovered[name]; ok || err != nil {
		return gone, false, err
	}
	deputy, err = p.Ledger.Deputy(name)
	return deputy, true, err
}

// SetDeputyOf lets an administrator or helpdesk name a person's deputy. The zero value ends the leave.
func (p People) SetDeputyOf(ctx context.Context, name string, deputy fax.Deputy) error {
	name = naming.Composed(name)
	m, err := p.managerOf(ctx, name)
	if err == nil {
		err = rejectScript(m.Account)
	}
	if err == nil {
		deputy, err = p.CheckDeputy(name, deputy)
	}
	if err == nil {
		err = p.checkStandIn(m, name, deputy.Account)
	}
	if err == nil {
		_, err = p.Propose(ctx, ledger.SetDeputy{Account: name, Deputy: deputy, By: m.By(), Node: p.Node, At: access.Now()})
	}
	return err
}

// EmptiedByLeave returns the departments in which nobody is present during a person's leave. The caller must be that person,
// an administrator or the person's helpdesk.
func (p People) EmptiedByLeave(ctx context.Context, name string) ([]string, error) {
	a, err := p.WhoFor(access.NoScope, 0)
	if err == nil && fax.Fold(a.Name) != fax.Fold(name) {
		_, err = p.managerOf(ctx, name)
	}
	if err != nil {
		return nil, err
	}
	return p.Ledger.EmptiedByLeave(name, access.Now())
}
