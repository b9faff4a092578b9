package clientconn

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Destinations manages the webhooks.
type Destinations interface {
	Destinations(ctx context.Context) ([]fax.Destination, error)
	// AddDestination returns the webhook's secret, which is shown only once.
	AddDestination(ctx context.Context, t fax.Destination) (secret string, err error)
	DropDestination(ctx context.Context, name string) error
	// TestDestination sends a test event and returns the fax ID used in it.
	TestDestination(ctx context.Context, name string) (id string, err error)
	Deliveries(ctx context.Context, name string) ([]fax.Delivery, error)
}

// destinationCommands are the commands for webhooks.
var destinationCommands = []entry{
	listAll(wire.AskDestinations, fullVisit.Destinations),
	unary(wire.AskAddDestination, func(ctx context.Context, v fullVisit, q *wire.AddDestination) (a wire.Token, err error) {
		a.Token, err = v.AddDestination(ctx, fax.Destination{
			Name:       q.Name,
			Kind:       q.Kind,
			Address:    q.Address,
			Events:     q.Events,
			Callbacks:  q.Callbacks,
			Department: q.Department,
			Header:     q.Header,
			CA:         q.CA,
		})
		return a, err
	}),
	unary(wire.AskRotateSecret, func(ctx context.Context, v fullVisit, q *wire.DestinationByName) (a wire.Token, err error) {
		a.Token, err = v.RotateSecret(ctx, q.Name)
		return a, err
	}),
	action(wire.AskDestinationHeader, func(ctx context.Context, v fullVisit, q *wire.DestinationHeader) error {
		return v.SetDestinationHeader(ctx, q.Name, q.Header)
	}),
	action(wire.AskEditDestination, func(ctx context.Context, v fullVisit, q *wire.EditDestination) error {
		return v.EditDestination(ctx, q.Name, q.Edit)
	}),
	action(wire.AskDropDestination, func(ctx context.Context, v fullVisit, q *wire.DestinationByName) error {
		return v.DropDestination(ctx, q.Name)
	}),
	unary(wire.AskTestDestination, func(ctx context.Context, v fullVisit, q *wire.DestinationByName) (a wire.ByID, err error) {
		a.ID, err = v.TestDestination(ctx, q.Name)
		return a, err
	}),
	list(wire.AskDeliveries, func(ctx context.Context, v fullVisit, q *wire.DestinationByName) ([]fax.Delivery, error) {
		return v.Deliveries(ctx, q.Name)
	}),
}
