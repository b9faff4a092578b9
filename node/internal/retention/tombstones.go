package retention

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

type tombstones struct {
	Config
	pending bool // the deletion after the last confirmation has not finished
}

// expire confirms, once a day, that this node has merged its changes. The leader then
// deletes the tombstones that no node needs any more.
func (c *tombstones) expire(ctx context.Context) error {
	now := fax.At(time.Now())
	eras, merged := c.Merged()
	due, err := c.Ledger.ConfirmationDue(c.Node, now)
	if err == nil && due && merged {
		c.pending, err = true, commit(ctx, c.Propose, ledger.ConfirmMerged{Node: c.Node, Eras: eras, At: now})
	}
	if err != nil || !c.pending || !c.Leads() {
		return err
	}
	for command, err := range c.Ledger.ExpiredTombstones() {
		if err == nil {
			err = commit(ctx, c.Propose, command)
		}
		if err != nil {
			return err
		}
	}
	c.pending = false
	return nil
}
