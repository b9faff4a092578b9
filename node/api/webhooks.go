package api

import (
	"context"
	"net/http"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Webhooks is the part of Visit that manages webhooks.
type Webhooks interface {
	Destinations(ctx context.Context) ([]fax.Destination, error)
	AddDestination(ctx context.Context, t fax.Destination) (secret string, err error)
	DropDestination(ctx context.Context, name string) error
	TestDestination(ctx context.Context, name string) (id string, err error)
	Deliveries(ctx context.Context, name string) ([]fax.Delivery, error)
}

// Hook is a request to add a webhook.
type Hook struct {
	Address string          `json:"address"` // the URL to which events are posted
	Events  []fax.EventKind `json:"events"`  // null means received, sent and failed; with callbacks also held, cancelled and changed
	// Department limits the webhook to the faxes of one department.
	Department string `json:"department,omitempty"`
	// Callbacks allows faxes to name a callback URL at or below the address, and limits the webhook to those faxes.
	Callbacks bool `json:"callbacks,omitempty"`
	// Header authorizes each request, as in "Authorization: Bearer TOKEN". It cannot be read back.
	Header string `json:"header,omitempty"`
	// CA holds the certificates, as PEM, to trust instead of the system's.
	CA string `json:"ca,omitempty"`
}

// HookHeader is a request to replace the authorization header of a webhook.
type HookHeader struct {
	Header string `json:"header"` // such as "X-API-Key: KEY"; "" removes the header
}

// Tried is the response to a webhook test.
type Tried struct {
	Fax string `json:"fax"` // fax ID in the test event
}

var webhookOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/webhooks",
		ID:     "listWebhooks",
		Says:   "List the webhooks and the number of pending events for each.",
		Answer: Page[fax.Destination]{},
		handle: fullList(func(c *call) ([]fax.Destination, error) {
			all, err := c.visit.Destinations(c.Context())
			return slices.DeleteFunc(all, func(t fax.Destination) bool { return t.Kind != fax.KindWebhook }), err
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/webhooks/{name}",
		ID:     "addWebhook",
		Says:   "Add a webhook. Returns its signing secret, which cannot be retrieved later.",
		Body:   Hook{},
		Answer: Secret{},
		handle: jsonResult(func(c *call) (Secret, error) {
			var q Hook
			if err := c.read(&q); err != nil {
				return Secret{}, err
			}
			if q.Events == nil && !q.Callbacks { // the default for callbacks depends on the releases of the nodes
				q.Events = fax.DefaultEvents(false)
			}
			secret, err := c.visit.AddDestination(c.Context(), fax.Destination{
				Name:       c.PathValue("name"),
				Kind:       fax.KindWebhook,
				Address:    q.Address,
				Events:     q.Events,
				Callbacks:  q.Callbacks,
				Department: q.Department,
				Header:     q.Header,
				CA:         q.CA,
			})
			return Secret{secret}, err
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/webhooks/{name}/rotate",
		ID:     "rotateWebhookSecret",
		Says:   "Replace a webhook's secret and return the new one. For 24 hours, requests are signed with both.",
		Answer: Secret{},
		handle: jsonResult(func(c *call) (Secret, error) {
			secret, err := c.visit.RotateSecret(c.Context(), c.PathValue("name"))
			return Secret{secret}, err
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/webhooks/{name}/header",
		ID:     "setWebhookHeader",
		Says:   "Replace or remove the header that authorizes a webhook's requests. Pending deliveries are kept.",
		Body:   HookHeader{},
		handle: withBody(func(c *call, q HookHeader) error {
			return c.visit.SetDestinationHeader(c.Context(), c.PathValue("name"), q.Header)
		}),
	},
	{
		Method: http.MethodPatch,
		Path:   "/webhooks/{name}",
		ID:     "changeWebhook",
		Says:   "Change a webhook. It keeps its secret and its pending events; a successful test sends those at once.",
		Body:   fax.DestinationEdit{},
		handle: withBody(func(c *call, e fax.DestinationEdit) error {
			return c.visit.EditDestination(c.Context(), c.PathValue("name"), e)
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/webhooks/{name}",
		ID:     "deleteWebhook",
		Says:   "Delete a webhook and its pending deliveries.",
		handle: noContent(func(c *call) error {
			return c.visit.DropDestination(c.Context(), c.PathValue("name"))
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/webhooks/{name}/test",
		ID:     "testWebhook",
		Says:   "Send a test event to a webhook, without retries. The result appears in its deliveries.",
		Answer: Tried{},
		handle: jsonResult(func(c *call) (Tried, error) {
			id, err := c.visit.TestDestination(c.Context(), c.PathValue("name"))
			return Tried{id}, err
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/webhooks/{name}/deliveries",
		ID:     "listDeliveries",
		Says:   "List a webhook's recent deliveries, followed by the pending ones.",
		Answer: Page[fax.Delivery]{},
		handle: fullList(func(c *call) ([]fax.Delivery, error) {
			return c.visit.Deliveries(c.Context(), c.PathValue("name"))
		}),
	},
}
