package api

import (
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var answerOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/faxes/awaiting",
		ID:     "listAwaiting",
		Says: "List the faxes that were sent with an answer code, are not put away, " +
			"and have no answer that the account may see, newest first.",
		Query:  paging,
		Answer: Page[fax.Job]{},
		handle: func(c *call) error {
			return c.listJobs(true)
		},
	},
	{
		Method: http.MethodGet,
		Path:   "/faxes/{id}/answers",
		ID:     "listAnswers",
		Says: "List up to 1,000 answers to a sent fax or order, oldest first, " +
			"or the sent faxes that a received fax answers. A link is listed if the account may see both faxes.",
		Answer: Page[fax.Answer]{},
		handle: fullList(func(c *call) ([]fax.Answer, error) {
			return c.visit.Answers(c.Context(), c.PathValue("id"))
		}),
	},
}
