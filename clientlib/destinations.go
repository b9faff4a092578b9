package clientlib

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Destinations lists the webhooks.
func (c *Client) Destinations(ctx context.Context) ([]fax.Destination, error) {
	return collect(ctx, c, wire.AskDestinations, &wire.Done{})
}

// AddDestination adds a receiver of events, such as a webhook. It returns the secret with
// which the events are signed, which cannot be retrieved later.
func (c *Client) AddDestination(ctx context.Context, t fax.Destination) (secret string, err error) {
	answer, err := ask(ctx, c, wire.AskAddDestination, &wire.AddDestination{
		Name:       t.Name,
		Kind:       t.Kind,
		Address:    t.Address,
		Events:     t.Events,
		Callbacks:  t.Callbacks,
		Department: t.Department,
		Header:     t.Header,
		CA:         t.CA,
	})
	return answer.Token, err
}

// EditDestination changes a webhook, which keeps its secret and its pending events.
func (c *Client) EditDestination(ctx context.Context, name string, e fax.DestinationEdit) error {
	return do(ctx, c, wire.AskEditDestination, &wire.EditDestination{Name: name, Edit: e})
}

// RotateSecret replaces the secret of a webhook and returns the new one. For 24 hours,
// events are signed with both.
func (c *Client) RotateSecret(ctx context.Context, name string) (secret string, err error) {
	answer, err := ask(ctx, c, wire.AskRotateSecret, &wire.DestinationByName{Name: name})
	return answer.Token, err
}

// SetDestinationHeader replaces the header that authorizes the requests to a webhook. header has
// the form "Name: value" and cannot be retrieved later; "" removes it.
func (c *Client) SetDestinationHeader(ctx context.Context, name, header string) error {
	return do(ctx, c, wire.AskDestinationHeader, &wire.DestinationHeader{Name: name, Header: header})
}

// DropDestination removes a webhook and discards its undelivered events.
func (c *Client) DropDestination(ctx context.Context, name string) error {
	return do(ctx, c, wire.AskDropDestination, &wire.DestinationByName{Name: name})
}

// TestDestination sends one test event to a webhook, without
// retries. It returns an ID that identifies the test event in the result of Deliveries.
func (c *Client) TestDestination(ctx context.Context, name string) (id string, err error) {
	answer, err := ask(ctx, c, wire.AskTestDestination, &wire.DestinationByName{Name: name})
	return answer.ID, err
}

// Deliveries lists the events recently sent to the named webhook, followed by those still pending.
func (c *Client) Deliveries(ctx context.Context, name string) ([]fax.Delivery, error) {
	return collect(ctx, c, wire.AskDeliveries, &wire.DestinationByName{Name: name})
}
