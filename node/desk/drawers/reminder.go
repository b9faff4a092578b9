package drawers

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Reminder returns the caller's reminder as of the leader's last check. It is zero if there is none.
func (d Drawers) Reminder(context.Context) (fax.Reminder, error) {
	a, err := d.WhoFor(fax.ScopeStatus, 0)
	if err != nil {
		return fax.Reminder{}, err
	}
	return d.Ledger.Reminder(a.Name)
}

// DismissReminder hides the caller's reminder until the next one.
func (d Drawers) DismissReminder(ctx context.Context) error {
	a, err := d.WhoFor(fax.ScopeAssign, 0)
	if err == nil {
		_, err = d.Propose(ctx, ledger.DismissReminder{Account: a.Name})
	}
	return err
}
