package drawers

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// SetLabels replaces the labels under which everybody sees and finds a received fax.
func (d Drawers) SetLabels(ctx context.Context, id string, labels []string) error {
	a, err := d.WhoFor(fax.ScopeAssign, 0)
	if err != nil {
		return err
	}
	if err := fax.CheckLabels(labels); err != nil {
		return err
	}
	f, err := access.Found(ctx, d.Office, func() (fax.ReceivedFax, error) { return sight.Of(d.Office, a).Received(id) })
	if err != nil {
		return err
	}
	c := ledger.LabelFax{Fax: f.ID, By: a.By(), Node: d.Node, At: access.Now()}
	for _, label := range labels {
		if !slices.Contains(c.Labels, label) {
			c.Labels = append(c.Labels, label)
		}
	}
	_, err = d.Propose(ctx, c)
	return err
}
