package clientconn

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/wire"
)

func blockAccount(blocked bool) func(context.Context, fullVisit, *wire.ByName) error {
	return func(ctx context.Context, v fullVisit, q *wire.ByName) error {
		return v.BlockAccount(ctx, q.Name, blocked)
	}
}

func references(ctx context.Context, v fullVisit, q *wire.ByName) (a wire.References, err error) {
	a.Lists, err = v.References(ctx, q.Name)
	return a, err
}

func offboard(ctx context.Context, v fullVisit, q *wire.Offboard) (a wire.References, err error) {
	a.Lists, err = v.Offboard(ctx, q.Name, q.Plan)
	return a, err
}

func dependents(ctx context.Context, v fullVisit, q *wire.Object) (a wire.References, err error) {
	a.Lists, err = v.Dependents(ctx, q.Kind, q.Name)
	return a, err
}
