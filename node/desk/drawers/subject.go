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
func (d Drawers) PreviewLine(_ context.Context, id string) string {
	a, err := d.WhoFor(fax.ScopeView, 0)
	if err != nil {
		return ""
	}
	f, err := sight.Of(d.Office, a).Received(id)
	if err != nil {
		return ""
	}
	items := []fax.Item{{Received: &f}}
	pages.AddPreviews(d.cfg.Books.Texts, items)
	d.DiscloseItems(a, disclosure.Listed, items, false)
	if f.Snippet == nil {
		return ""
	}
	return f.Snippet.Before
}
