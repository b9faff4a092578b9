package rules

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// FindDeliveries lists deliveries of all kinds: the failed ones, the pending ones, then the rest.
func (r Rules) FindDeliveries(_ context.Context, filter fax.DeliveryFilter) ([]fax.Delivery, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	if filter.State != "" && !slices.Contains(fax.DeliveryStates, filter.State) {
		return nil, fax.Errorf(fax.Invalid, "unknown delivery state %.40q; use one of %v", filter.State, fax.DeliveryStates)
	}
	return withoutComments(r.Ledger.FindDeliveries(filter, fax.MaxDeliveriesListed))
}

// withoutComments removes the text of comments from a list of deliveries, whose reader may be unable to see the faxes.
func withoutComments(all []fax.Delivery, err error) ([]fax.Delivery, error) {
	for i := range all {
		all[i].Event = all[i].Event.WithoutComment(fax.OmittedComment)
	}
	return all, err
}

// RepeatDelivery queues a finished delivery again, or retries a pending one at once. If target is
// not zero, the delivery goes there instead.
func (r Rules) RepeatDelivery(ctx context.Context, id string, target fax.Target) error {
	target = fax.Target{Kind: target.Kind, Address: naming.Composed(target.Address), Node: target.Node, Link: target.Link}
	check := func(a fax.Account) error { return checkExport(a, target.Kind == fax.KindMail, false) }
	return r.AdministerIf(ctx, check, func(by string, at fax.Millis) ledger.Command {
		return ledger.RepeatDelivery{ID: id, To: target, By: by, Node: r.Node, At: at}
	})
}

// CancelDelivery gives up a pending or failed delivery.
func (r Rules) CancelDelivery(ctx context.Context, id string) error {
	return r.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.CancelDelivery{ID: id, By: by, Node: r.Node, At: at}
	})
}
