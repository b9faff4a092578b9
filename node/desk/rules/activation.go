package rules

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/activation"
)

// Activator activates a restored or cloned cluster.
type Activator interface {
	ActivationPlan(ctx context.Context) (activation.Plan, error)
	Activate(ctx context.Context, account string) error
}

// ActivationPlan returns the effect of Activate.
func (r Rules) ActivationPlan(ctx context.Context) (activation.Plan, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil || r.cfg.Activator == nil {
		return activation.Plan{}, err
	}
	return r.cfg.Activator.ActivationPlan(ctx)
}

// Activate makes this copy of the cluster the live one.
func (r Rules) Activate(ctx context.Context) error {
	a, err := r.Administrator(ctx)
	if err != nil || r.cfg.Activator == nil {
		return err
	}
	return r.cfg.Activator.Activate(ctx, a.By())
}
