package people

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// A script must not escalate beyond its token's scopes. So it may not set a password,
// create a token or grant the right to administer.

func rejectScript(a fax.Account) error {
	if a.Key != "" {
		return access.ErrScope(a, access.NoScope)
	}
	return nil
}

// checkGrant returns an error if a caller with an API token would give an account or group the
// right administer or helpdesk.
func checkGrant(a fax.Account, oldRights, newRights fax.Rights) error {
	gained := newRights &^ oldRights & (fax.MayAdminister | fax.MayHelpdesk)
	if a.Key == "" || gained == 0 {
		return nil
	}
	return fax.Errorf(fax.NotAllowed, "the API token %s may not grant the right %s; log in with a password", a.Token, gained)
}

func (p People) rightsOf(account string) (fax.Rights, error) {
	a, _, err := p.Ledger.Account(account)
	if err != nil && fax.KindOf(err) == fax.NotFound {
		return 0, nil
	}
	return a.Rights, err
}

func (p People) rightsIn(names ...string) (rights fax.Rights, err error) {
	groups, err := p.Ledger.Groups()
	for _, g := range groups {
		if fax.Names(names, g.Name) {
			rights |= g.Rights
		}
	}
	return rights, err
}
