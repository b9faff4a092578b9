package api

import (
	"context"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Drainer is an optional part of Visit that drains and resumes lines.
type Drainer interface {
	Drain(ctx context.Context, d fax.Drain) error
}

var drainOperations = []operation{
	{
		Method: http.MethodPost,
		Path:   "/drain",
		ID:     "drainLines",
		Says: "Take lines of a node out of service, or with \"resume\" return them to it. " +
			"Without \"lines\", all its lines. " +
			"Calls in progress may continue for \"seconds\", by default the node's DRAINLIMIT; " +
			"/nodes shows when they have ended.",
		Body: fax.Drain{},
		handle: withBody(func(c *call, d fax.Drain) error {
			return c.visit.Drain(c.Context(), d)
		}),
	},
}
