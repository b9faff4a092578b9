package drawers

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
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
	deputy, err = d.CheckDeputy(a.Name, deputy)
	if err != nil {
		return err
	}
	_, err = d.Propose(ctx, ledger.SetDeputy{Account: a.Name, Deputy: deputy, Node: d.Node, At: access.Now()})
	return err
}
