package drawers

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// RotatePages sets the clockwise angle at which everybody sees pages of a received fax. Pages are
// counted from 1, and an empty list means all. Anyone who may see the fax may rotate its pages.
func (d Drawers) RotatePages(ctx context.Context, id string, pages []int, degrees int) error {
	a, err := d.WhoFor(fax.ScopeAssign, 0)
	if err != nil {
		return err
	}
	f, err := access.Found(ctx, d.Office, func() (fax.ReceivedFax, error) { return sight.Of(d.Office, a).Received(id) })
	if err != nil {
		return err
	}
	if len(pages) > f.Fax.Pages {
		return fax.Errorf(fax.Invalid, "the fax has only the pages 1 to %d", f.Fax.Pages)
	}
	c := ledger.RotatePages{Fax: f.ID, Pages: pages, Degrees: degrees, By: a.By(), Node: d.Node, At: access.Now(), Reread: true}
	_, err = d.Propose(ctx, c)
	return err
}

// FaxRotation returns the angles at which to show the pages of a fax. An API token needs only the
// scope that OpenFax needs.
func (d Drawers) FaxRotation(ctx context.Context, id string) (fax.Rotation, error) {
	_, f, err := d.viewable(ctx, id)
	return f.Rotation, err
}
