package sight

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/cabinet"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// WorkerOf returns an account as it works on tasks. department may be "".
func WorkerOf(a fax.Account, department string) ledger.Worker {
	return ledger.Worker{
		Account:    a.Name,
		Department: naming.Composed(department),
		SeesAll:    cabinet.SeesAllReceived(a.Rights),
		Assigns:    a.Rights.Has(fax.MayAssign),
	}
}

func (v Sight) mayClaim(reply *fax.Draft) (bool, error) {
	claimable, err := v.ledger.ClaimableReply(reply.Original, WorkerOf(v.account, ""))
	return claimable != nil && claimable.ID == reply.ID && v.account.Rights.Has(fax.MaySend), err
}
