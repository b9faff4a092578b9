package drawers

import (
	"cmp"
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

// Caption returns the person and the heading that fax.Query.Captions lists for a received fax. It is zero if there is
// no such person, or if the caller may not see the fax.
func (d Drawers) Caption(_ context.Context, id string) fax.Snippet {
	a, err := d.WhoFor(fax.ScopeView, 0)
	if err != nil {
		return fax.Snippet{}
	}
	f, err := sight.Of(d.Office, a).Received(id)
	if err != nil {
		return fax.Snippet{}
	}
	items := []fax.Item{{Received: &f}}
	d.addCaptions(items)
	d.DiscloseItems(a, disclosure.Listed, items, false)
	return *cmp.Or(f.Snippet, &fax.Snippet{})
}

// addCaptions implements fax.Query.Captions. It uses the local index, so no document is fetched.
func (d Drawers) addCaptions(items []fax.Item) {
	for _, item := range items {
		f := item.Received
		if f == nil {
			continue
		}
		var caption search.Caption
		if f.Reading != nil {
			caption = d.cfg.Books.Texts.Caption(search.TextKeyOf(f.Reading.Hash))
		}
		filedFor, _ := d.Ledger.FiledFor(f.ID) // the fax is listed in any case
		person := cmp.Or(filedFor, caption.Person)
		if person != "" {
			s := *cmp.Or(f.Snippet, &fax.Snippet{}) // a search hit stays
			s.Person, s.Heading = person, caption.Heading
			f.Snippet = &s
		}
	}
}
