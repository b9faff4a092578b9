package api

import (
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var readingOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/faxes/{id}/text",
		ID:     "getText",
		Says:   "Get the recognized text and the bar codes of a received or sent fax, by page.",
		Answer: fax.FaxText{},
		handle: jsonResult(func(c *call) (fax.FaxText, error) {
			state, r, err := c.visit.OpenReading(c.Context(), c.PathValue("id"))
			return r.TextIn(state), err
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/faxes/{id}/words",
		ID:     "getWords",
		Says:   "Get the recognized words of a fax with their positions. There are no pages until the fax is read.",
		Answer: fax.Reading{},
		handle: jsonResult(func(c *call) (fax.Reading, error) {
			_, r, err := c.visit.OpenReading(c.Context(), c.PathValue("id"))
			if r == nil {
				return fax.Reading{Pages: []fax.PageReading{}}, err
			}
			return *r, nil
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/reading",
		ID:     "readingProgress",
		Says:   "Show which nodes read text and bar codes, and how many faxes remain.",
		Answer: fax.ReadingProgress{},
		handle: jsonResult(func(c *call) (fax.ReadingProgress, error) {
			return c.visit.ReadingProgress(c.Context())
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/reading/existing",
		ID:     "readExisting",
		Says:   "Start reading, in the background, the received and sent faxes that have no text.",
		handle: noContent(func(c *call) error {
			return c.visit.ReadExisting(c.Context())
		}),
	},
}
