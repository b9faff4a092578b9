package lines

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/modem"
)

// record offers the call c, which is about to begin, to Config.Record, with an ID. If it is
// recorded, the returned context taps it, and end is not nil.
func (l *line) record(ctx context.Context, c *calls.Call) (_ context.Context, end func(calls.Call, []string)) {
	cfg := &l.owner.cfg
	if cfg.Record == nil || !l.OnTrunk {
		return ctx, nil
	}
	if c.Node, c.Line = cfg.Node, l.statsKey(); c.ID == "" {
		c.ID = cfg.NewID()
	}
	tap, end := cfg.Record(*c)
	return modem.WithTap(ctx, tap), end
}

// ids returns the IDs of the call's faxes.
func (d *documents) ids() (all []string) {
	for _, in := range d.all {
		all = append(all, in.fax.ID)
	}
	return all
}
