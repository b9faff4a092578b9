package drawers

import (
	"context"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
)

// CallSource collects calls from the nodes that handled them.
type CallSource func(context.Context, calls.Filter) (calls.List, error)

// Calls lists the recent calls of all nodes. The caller must be an administrator. Unless the caller
// may see all faxes, the calls for a fax show neither the fax nor who called whom.
func (d Drawers) Calls(ctx context.Context, f calls.Filter) (calls.List, error) {
	a, err := d.Who(fax.MayAdminister)
	if err != nil {
		return calls.List{}, err
	}
	if err := f.Check(); err != nil || d.cfg.Calls == nil {
		return calls.List{}, err
	}
	l, err := d.cfg.Calls(ctx, f)
	for i := range l.Calls {
		if c := &l.Calls[i]; hidden(a, c) {
			c.Fax, c.Number, c.Called, c.Station = "", "", "", ""
		}
	}
	return l, err
}

// TrunkSource describes the cluster's SIP trunks.
type TrunkSource func() ([]trunkstate.Trunk, error)

// Trunks lists the SIP trunks with their states. The caller must be an administrator.
func (d Drawers) Trunks(context.Context) ([]trunkstate.Trunk, error) {
	if _, err := d.Who(fax.MayAdminister); err != nil || d.cfg.Trunks == nil {
		return nil, err
	}
	trunks, err := d.cfg.Trunks()
	for i, t := range trunks {
		trunks[i].Scope.Site = d.Ledger.SiteName(t.Scope.Site)
	}
	return trunks, err
}

func hidden(a fax.Account, c *calls.Call) bool { return c.Fax != "" && !a.Rights.Has(fax.MaySeeAll) }

// nodeOfCall returns the node that handled the call with the given ID, or the error notFound if
// there is no such call that a may see.
func (d Drawers) nodeOfCall(ctx context.Context, a fax.Account, id string, notFound error) (string, error) {
	if _, valid := ids.Born(id); !valid || d.cfg.Calls == nil {
		return "", notFound
	}
	l, err := d.cfg.Calls(ctx, calls.Filter{ID: id})
	switch {
	case err != nil:
		return "", err
	case len(l.Calls) > 0 && !hidden(a, &l.Calls[0]):
		return l.Calls[0].Node, nil
	case len(l.Missing) > 0:
		return "", fax.Errorf(fax.NotFound, "no fax or call %s was found, but these nodes did not list their calls: %s", id, strings.Join(l.Missing, ", "))
	}
	return "", notFound
}
