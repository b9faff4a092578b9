package rules

import (
	"cmp"
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// RetentionRules lists the rules that limit how long faxes are kept.
func (r Rules) RetentionRules(_ context.Context) ([]fax.RetentionRule, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	return r.Ledger.RetentionRules()
}

// SetRetention sets or removes a retention rule.
func (r Rules) SetRetention(ctx context.Context, c fax.RetentionChange) error {
	c.Department = naming.Composed(c.Department)
	return r.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.SetRetention{Change: c, By: by, Node: r.Node, At: at}
	})
}

// PreviewRetention reports which faxes retention would delete now, and changes nothing. If
// change is not nil, the rules are evaluated as if that change had been made.
func (r Rules) PreviewRetention(ctx context.Context, change *fax.RetentionChange) (fax.RetentionPreview, error) {
	p := fax.RetentionPreview{Faxes: []fax.ExpiredFax{}}
	if _, err := r.Administrator(ctx); err != nil {
		return p, err
	}
	if change != nil {
		change = &fax.RetentionChange{Department: naming.Composed(change.Department), Days: change.Days, Remove: change.Remove}
	}
	for f, err := range r.Ledger.Expired(access.Now(), change) {
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return p, err
		}
		p.Add(f)
	}
	return p, nil
}

// RetentionHolds lists the faxes that are protected from deletion.
func (r Rules) RetentionHolds(_ context.Context) ([]fax.RetentionHold, error) {
	if _, err := r.Auditor(); err != nil {
		return nil, err
	}
	return r.Ledger.RetentionHolds()
}

// RetentionHold returns the hold that protects a fax from deletion, or nil if there is none. id
// is the full ID of a fax or of a fax to several numbers.
func (r Rules) RetentionHold(_ context.Context, id string) (*fax.RetentionHold, error) {
	if _, err := r.Auditor(); err != nil {
		return nil, err
	}
	h, err := r.Ledger.RetentionHold(id)
	if err != nil && fax.KindOf(err) == fax.NotFound {
		return nil, nil
	}
	return &h, err
}

// PutRetentionHold protects a fax, or all jobs of a fax to several numbers, from deletion. id may
// be abbreviated if the caller may see the fax. An auditor may protect only the faxes that it sees.
func (r Rules) PutRetentionHold(ctx context.Context, id, why string) error {
	return r.hold(ctx, ledger.HoldFax{Hold: fax.RetentionHold{Fax: id, Why: why}})
}

// DropRetentionHold releases a hold that PutRetentionHold has placed. Only an administrator may.
func (r Rules) DropRetentionHold(ctx context.Context, id string) error {
	return r.hold(ctx, ledger.HoldFax{Hold: fax.RetentionHold{Fax: id}, Release: true})
}

func (r Rules) hold(ctx context.Context, c ledger.HoldFax) error {
	if _, err := r.Freshen(ctx, "administration"); err != nil {
		return err
	}
	a, err := r.Auditor()
	if err == nil && c.Release {
		_, err = r.Who(fax.MayAdminister)
	}
	if err != nil {
		return err
	}
	visible := sight.Of(r.Office, a)
	f, err := visible.Received(c.Hold.Fax)
	id := f.ID
	if err != nil && fax.KindOf(err) == fax.NotFound {
		var j fax.Job // may summarize an order, which Find would replace by its first job
		j, err = visible.Job(c.Hold.Fax)
		id = j.ID
	}
	if err == nil {
		c.Hold.Fax = id
	} else if fax.KindOf(err) != fax.NotFound || !a.Rights.Has(fax.MayAdminister) { // the ledger looks up the full ID of any fax
		return err
	}
	c.Hold.By, c.Hold.At, c.Node = a.By(), access.Now(), r.Node
	_, err = r.Propose(ctx, c)
	return err
}
