package api

import (
	"context"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Alarms is an optional part of Visit that lists and acknowledges alarms.
type Alarms interface {
	Alarms(ctx context.Context) ([]fax.Alarm, error)
	AcknowledgeAlarm(ctx context.Context, id string) error
}

var alarmOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/alarms",
		ID:     "listAlarms",
		Says:   "List the alarms, the most recently raised first. An active alarm has no \"ended\".",
		Answer: Page[fax.Alarm]{},
		handle: fullList(func(c *call) ([]fax.Alarm, error) {
			return c.visit.Alarms(c.Context())
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/alarms/{id}/acknowledge",
		ID:     "acknowledgeAlarm",
		Says:   "Record that an alarm has been seen. It stays active until its fault ends.",
		handle: noContent(func(c *call) error {
			return c.visit.AcknowledgeAlarm(c.Context(), c.PathValue("id"))
		}),
	},
}
