package clientlib

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// TrunkLessons lists the lessons about SIP trunks that are in force.
func (c *Client) TrunkLessons(ctx context.Context) ([]fax.TrunkLesson, error) {
	return collect(ctx, c, wire.AskTrunkLessons, &wire.Done{})
}
