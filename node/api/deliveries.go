package api

import (
	"cmp"
	"context"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// DeliveryQueue is an optional part of Visit that lists, repeats and cancels deliveries.
type DeliveryQueue interface {
	FindDeliveries(ctx context.Context, filter fax.DeliveryFilter) ([]fax.Delivery, error)
	RepeatDelivery(ctx context.Context, id string, target fax.Target) error
	CancelDelivery(ctx context.Context, id string) error
}

// DeliveryQueueOf returns the delivery queue of a session. If it has none, the queue's methods
// fail with fax.Unsupported.
func DeliveryQueueOf(v Visit) (DeliveryQueue, error) { return complete(v), nil }

// Redirection is a request to send a delivery elsewhere.
type Redirection struct {
	Kind    string `json:"kind"`    // such as "printer"
	Address string `json:"address"` // such as "south/hall"
}

var deliveryOperations = []operation{
	{Method: http.MethodGet, Path: "/deliveries", ID: "findDeliveries", Says: "List up to 1000 deliveries of all kinds: the failed ones, the pending ones, then the rest.",
		Query: []parameter{
			{"state", "pending, failed, delivered or cancelled"},
			{"kind", "printer, folder, mail, webhook or filing"},
			{"fax", "the ID of a fax"},
			{"to", "the name of a webhook, folder or printer, or a mail address"},
			{"from", "earliest time of the event, in milliseconds since 1970 UTC"},
			{"until", "time before which the event occurred"},
		},
		Answer: Page[fax.Delivery]{}, handle: fullList((*call).findDeliveries)},
	{Method: http.MethodPost, Path: "/deliveries/{id}/repeat", ID: "repeatDelivery", Says: "Queue an ended delivery again, or attempt a pending one now.", handle: noContent(func(c *call) error {
		return c.visit.RepeatDelivery(c.Context(), c.PathValue("id"), fax.Target{})
	})},
	{Method: http.MethodPost, Path: "/deliveries/{id}/redirect", ID: "redirectDelivery", Says: "Send a delivery to another target.", Body: Redirection{}, handle: noContent(func(c *call) error {
		var q Redirection
		if err := c.read(&q); err != nil {
			return err
		}
		target, err := fax.ParseTarget(q.Kind, q.Address)
		if err != nil {
			return err
		}
		return c.visit.RepeatDelivery(c.Context(), c.PathValue("id"), target)
	})},
	{Method: http.MethodPost, Path: "/deliveries/{id}/cancel", ID: "cancelDelivery", Says: "Give up a pending or failed delivery.", handle: noContent(func(c *call) error {
		return c.visit.CancelDelivery(c.Context(), c.PathValue("id"))
	})},
}

func (c *call) findDeliveries() ([]fax.Delivery, error) {
	from, errFrom := c.number("from", 0)
	until, errUntil := c.number("until", 0)
	if err := cmp.Or(errFrom, errUntil); err != nil {
		return nil, err
	}
	q := c.URL.Query()
	return c.visit.FindDeliveries(c.Context(), fax.DeliveryFilter{
		State: fax.DeliveryState(q.Get("state")),
		Kind:  q.Get("kind"),
		Fax:   q.Get("fax"),
		To:    q.Get("to"),
		From:  fax.Millis(from),
		Until: fax.Millis(until),
	})
}
