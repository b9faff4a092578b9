package drawers

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

// PreviewLine returns the line that fax.Query.Preview lists for a received fax, or "" if there is
// none or the caller may not see it. The line comes from the local index, so no document is fetched.
func (d Drawers) PreviewLine(ctx context.Context, id string) string {
	return d.PreviewSnippet(ctx, id).Before
}

// PreviewSnippet is like PreviewLine, but also returns the paper's heading and whom it concerns.
func (d Drawers) PreviewSnippet(_ context.Context, id string) fax.Snippet {
	a, err := d.WhoFor(fax.ScopeView, 0)
	if err != nil {
		return fax.Snippet{}
	}
	f, err := sight.Of(d.Office, a).Received(id)
	if err != nil {
		return fax.Snippet{}
	}
	items := []fax.Item{{Received: &f}}
	pages.AddPreviews(d.cfg.Books.Texts, items)
	d.DiscloseItems(a, disclosure.Listed, items, false)
	if f.Snippet == nil {
		return fax.Snippet{}
	}
	return *f.Snippet
}
