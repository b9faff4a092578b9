package api

import (
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var conflictOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/conflicts",
		ID:     "listConflicts",
		Says: "List the account's actions at a cut-off node that could not be merged as they were taken, oldest first. " +
			"An administrator gets everybody's.",
		Answer: Page[fax.MergeConflict]{},
		handle: fullList(func(c *call) ([]fax.MergeConflict, error) {
			return c.visit.Conflicts(c.Context())
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/conflicts/{id}/dismiss",
		ID:     "dismissConflict",
		Says: "Remove a merge conflict from the list. " +
			"If an administrator dismisses another account's, that account keeps it.",
		handle: noContent(func(c *call) error {
			return c.visit.DismissConflict(c.Context(), c.PathValue("id"))
		}),
	},
}
