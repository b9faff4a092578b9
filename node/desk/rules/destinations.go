package rules

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/ids"
)

// maxPendingShown is the maximum number of pending deliveries listed.
const maxPendingShown = 400

// Destinations lists the webhooks.
func (r Rules) Destinations(_ context.Context) ([]fax.Destination, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	return r.Ledger.Destinations()
}

// AddDestination adds a webhook and returns its secret, which is never shown again.
// One for callback URLs may omit its events.
func (r Rules) AddDestination(ctx context.Context, t fax.Destination) (secret string, err error) {
	header := t.Header
	t.Name, t.Department, t.Header = naming.Composed(t.Name), naming.Composed(t.Department), ""
	t.CA = strings.TrimSpace(t.CA)
	if t.Callbacks && t.Events == nil {
		t.Events = fax.DefaultEvents(true)
	}
	var sealed []byte
	err = r.AdministerIf(ctx, func(fax.Account) error {
		if err := cmp.Or(fax.CheckEvents(t.Events), checkCA(t.CA)); err != nil {
			return err
		}
		if t.Callbacks && t.Department != "" {
			return fax.Errorf(fax.Invalid, "a webhook for callback URLs cannot be limited to a department")
		}
		if r.cfg.Prepare == nil {
			return fax.Errorf(fax.Unavailable, "this node is not configured to deliver events to external destinations such as webhooks")
		}
		if secret, err = r.cfg.Prepare(t.Kind, t.Address); err != nil {
			return err
		}
		if sealed, err = r.sealHeader(&t, header); err != nil {
			return err
		}
		return naming.CheckNew(t.Kind, t.Name)
	}, func(by string, at fax.Millis) ledger.Command {
		t.By, t.At = by, at
		return ledger.PutDestination{Destination: t, Secret: secret, SealedHeader: sealed, Node: r.Node, HostOnly: true}
	})
	if err != nil {
		return "", err
	}
	return secret, nil
}

// secretOverlap is how long a replaced secret still signs events.
const secretOverlap = 24 * time.Hour

// RotateSecret replaces a webhook's secret and returns the new one. Pending deliveries are kept.
func (r Rules) RotateSecret(ctx context.Context, name string) (secret string, err error) {
	name = naming.Composed(name)
	err = r.AdministerIf(ctx, func(fax.Account) error {
		t, err := r.destination(name)
		if err == nil {
			secret, err = r.cfg.Prepare(t.Kind, t.Address)
		}
		return err
	}, func(by string, at fax.Millis) ledger.Command {
		return ledger.RotateSecret{Name: name, Secret: secret, Until: fax.At(at.Time().Add(secretOverlap)), By: by, Node: r.Node, At: at}
	})
	if err != nil {
		return "", err
	}
	return secret, nil
}

func (r Rules) destination(name string) (fax.Destination, error) {
	all, err := r.Ledger.Destinations()
	if err != nil {
		return fax.Destination{}, err
	}
	i := slices.IndexFunc(all, func(t fax.Destination) bool { return fax.Fold(t.Name) == fax.Fold(name) })
	if i < 0 || r.cfg.Prepare == nil {
		return fax.Destination{}, fax.Errorf(fax.NotFound, "there is no destination %.80q", name)
	}
	return all[i], nil
}

// DropDestination removes a webhook and its pending deliveries.
func (r Rules) DropDestination(ctx context.Context, name string) error {
	return r.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.DropDestination{Name: naming.Composed(name), By: by, Node: r.Node, At: at}
	})
}

// TestDestination sends a test event to a webhook and returns the event's made-up fax
// id.
func (r Rules) TestDestination(ctx context.Context, name string) (id string, err error) {
	err = r.AdministerIf(ctx, func(fax.Account) error {
		orphans, err := r.Ledger.OrphanedDestinations()
		if i := slices.IndexFunc(orphans, func(t fax.Destination) bool { return fax.Fold(t.Name) == fax.Fold(naming.Composed(name)) }); i >= 0 {
			if d := orphans[i]; d.Program {
				return fax.Errorf(fax.Conflict,
					"the webhook %s is suspended, because the application %s is blocked; unblock it and create a new token", d.Name, d.By)
			}
			return fax.Errorf(fax.Conflict, "the webhook %s is suspended, "+
				"because the account %s is disabled, removed or no administrator; "+
				"hand it over by offboarding that account, or remove it",
				orphans[i].Name, orphans[i].By)
		}
		return err
	}, func(by string, at fax.Millis) ledger.Command {
		id = ids.New(at.Time())
		return ledger.TestDestination{Name: naming.Composed(name), ID: id, By: by, Node: r.Node, At: at}
	})
	return id, err
}

// Deliveries lists a webhook's recent deliveries, followed by its pending ones.
func (r Rules) Deliveries(_ context.Context, name string) ([]fax.Delivery, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	return withoutComments(r.Ledger.DeliveriesTo(naming.Composed(name), maxPendingShown))
}
