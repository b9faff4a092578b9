package desk

import (
	"cmp"
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// admitExternal returns the account of a person whom an identity provider has just
// authenticated, after creating or updating the account as c describes. Without a quorum, an
// existing account is returned unchanged.
func (d *Desk) admitExternal(ctx context.Context, c ledger.PutExternalAccount) (fax.Account, error) {
	c.Person.Login, c.Node, c.At = naming.Composed(c.Person.Login), d.office.Node, now()
	c.Distinct, c.Track = true, true
	preview, err := d.office.Ledger.PreviewExternal(c)
	var notCommitted error
	if fax.KindOf(err) == fax.Conflict { // a synchronization has just updated the account
		notCommitted = err
	} else if err != nil {
		return fax.Account{}, err
	}
	if preview.Changes && !d.alone() {
		if _, notCommitted = d.office.Propose(ctx, c); notCommitted != nil && fax.KindOf(notCommitted) != fax.Unavailable && fax.KindOf(notCommitted) != fax.Conflict {
			return fax.Account{}, notCommitted
		}
	}
	a, err := d.office.Ledger.ExternalAccount(c.Person.Source, c.Person.ID)
	if a.Blocked {
		return fax.Account{}, errBlocked
	}
	if fax.KindOf(err) == fax.NotFound || err == nil && a.Disabled() {
		return fax.Account{}, cmp.Or(notCommitted, fax.Errorf(fax.Unavailable,
			"node %s cannot create or enable the account of %q while it has no quorum; retry later or use another node",
			d.office.Node, c.Person.Login))
	}
	return a, err
}
