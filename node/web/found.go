package web

import (
	"cmp"
	"fmt"
	"net/url"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// maxFound limits the words that are marked on one page.
const maxFound = 200

// reading returns the text of a fax, or nil if it is not ready or cannot be fetched. The pages are
// still worth having without it.
func (r *request) reading(id string) *fax.Reading {
	reading, err := r.visit.Reading(r.Context(), id)
	if err != nil {
		r.cfg.Log.Debug("cannot load the text of a fax", "fax", id, "err", err)
	}
	return reading
}

// markFound marks on the pages of p the words of the search in whose results it is shown.
func (r *request) markFound(p *faxView) {
	in, _ := url.Parse(localURL(r.URL.Query().Get("in"))) // localURL returns a valid URL
	words := cmp.Or(r.openQuery(r.URL).Get("search"), r.openQuery(in).Get("search"))
	if words == "" || len(p.Pages) == 0 {
		return
	}
	reading := r.reading(p.ID)
	if reading == nil {
		return
	}
	text := search.TextOf(reading)
	marker := search.NewMarker(words, text)
	if s := marker.Snippet(text); s != nil {
		p.FoundAt = fmt.Sprintf("#page-%d", s.Page)
	}
	for i := range p.Pages {
		s, page := &p.Pages[i], reading.Page(i+1)
		hits := marker.Hits(search.WordsOf(page))
		for n, w := range page.Words {
			if b := w.Box; hits[n] != 0 && len(s.Found) < maxFound {
				const margin = 25
				s.Found = append(s.Found, foundWord{float64(b.X-margin) / 100, float64(b.Y-margin) / 10, float64(b.W+2*margin) / 100, float64(b.H+2*margin) / 10})
			}
		}
	}
}
