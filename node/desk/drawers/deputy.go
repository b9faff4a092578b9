package drawers

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// Deputy returns the caller's deputy, which is zero if there is none.
func (d Drawers) Deputy(context.Context) (fax.Deputy, error) {
	a, err := d.WhoFor(fax.ScopeInbox, 0)
	if err != nil {
		return fax.Deputy{}, err
	}
	return d.Ledger.Deputy(a.Name)
}

// SetDeputy names the caller's deputy. The zero value ends the leave. An API token needs the scopes for
// everything that the deputy can do, and for changing the profile.
func (d Drawers) SetDeputy(ctx context.Context, deputy fax.Deputy) error {
	a, err := access.WithScopes(d.Person, fax.ScopeInbox|fax.ScopeView|fax.ScopeAssign|fax.ScopeBooks, 0)
	if err != nil {
		return err
	}
	if a.Program {
		return fax.Errorf(fax.NotAllowed, "%q is an application, and this is possible only for the account of a person", a.Name)
	}
	deputy, err = d.CheckDeputy(a.Name, deputy)
	if err != nil {
		return err
	}
	_, err = d.Propose(ctx, ledger.SetDeputy{Account: a.Name, Token: a.Token, Deputy: deputy, Node: d.Node, At: access.Now()})
	return err
}
