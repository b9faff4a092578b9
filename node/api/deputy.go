package api

import (
	"cmp"
	"net/http"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var deputyOperations = []operation{{
	Method: http.MethodGet,
	Path:   "/deputy",
	ID:     "getDeputy",
	Says:   "Get the account's deputy.",
	Answer: fax.Deputy{},
	handle: jsonResult(func(c *call) (fax.Deputy, error) { return c.visit.Deputy(c.Context()) }),
}, {
	Method: http.MethodPut,
	Path:   "/deputy",
	ID:     "setDeputy",
	Says:   "Name the colleague who gets the account's open faxes during a leave. It needs the scopes inbox, view, assign and books.",
	Body:   fax.Deputy{},
	handle: withBody(func(c *call, d fax.Deputy) error {
		d.From = cmp.Or(d.From, fax.At(time.Now()))
		return c.visit.SetDeputy(c.Context(), d)
	}),
}, {
	Method: http.MethodDelete,
	Path:   "/deputy",
	ID:     "endLeave",
	Says:   "End the account's leave.",
	handle: noContent(func(c *call) error { return c.visit.SetDeputy(c.Context(), fax.Deputy{}) }),
}}
