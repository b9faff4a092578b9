package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// TakeFax is AssignFax of a fax that no other account has: of two people who take it at
// the same time one gets it. Conflict for the other.
type TakeFax struct {
	AssignFax `msgpack:",inline"`
}

func (TakeFax) number() uint16 { return 94 }

func (c TakeFax) apply(d *draft) (*fax.Job, error) {
	if f := load[receivedRecord](d, inReceived, c.ID); f != nil {
		if err := c.Free(f.ReceivedFax); err != nil {
			return nil, err
		}
	}
	return c.AssignFax.apply(d)
}

// Free says why a fax cannot be taken, or nil.
func (c TakeFax) Free(f fax.ReceivedFax) error {
	if len(f.Assigned) == 0 || slices.ContainsFunc(c.Accounts, func(name string) bool { return fax.Names(f.Assigned, name) }) {
		return nil
	}
	return fax.Errorf(fax.Conflict, "this fax is with %s already", clip(list(f.Assigned), fax.MaxName))
}
