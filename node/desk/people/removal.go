package people

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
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
