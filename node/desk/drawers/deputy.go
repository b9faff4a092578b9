package drawers

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// Deputy returns the caller's deputy, which is zero if there is none.
func (d Drawers) Deputy(context.Context) (fax.Deputy, error) {
	a, err := d.WhoFor(access.NoScope, 0)
	if err != nil {
		return fax.Deputy{}, err
	}
	return d.Ledger.Deputy(a.Name)
}

// SetDeputy names the caller's deputy. The zero value ends the leave.
func (d Drawers) SetDeputy(ctx context.Context, deputy fax.Deputy) error {
	a, err := d.WhoFor(access.NoScope, 0)
	if err != nil {
		return err
	}
	if deputy.Account = naming.Composed(deputy.Account); deputy != (fax.Deputy{}) {
		switch to, _, err := d.Ledger.Account(deputy.Account); {
		case err != nil:
			return err
		case to.Name == a.Name || to.Visitor || to.Disabled():
			return fax.Errorf(fax.Invalid, "the account %s cannot be your deputy; choose another colleague", to.Name)
		case deputy.Until <= max(deputy.From, access.Now()):
			return fax.Errorf(fax.Invalid, "the last day must not be in the past or before the first day")
		}
	}
	_, err = d.Propose(ctx, ledger.SetDeputy{Account: a.Name, Deputy: deputy, Node: d.Node, At: access.Now()})
	return err
}
