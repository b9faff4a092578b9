package rules

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// PolicyRules lists the default and locked settings of the cluster and of all its sites.
func (r Rules) PolicyRules(_ context.Context) ([]fax.PolicyRule, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	return r.Ledger.Policy()
}

// PutPolicy stores all of the rules or none. An empty value removes a rule.
func (r Rules) PutPolicy(ctx context.Context, rules []fax.PolicyRule) error {
	rules = slices.Clone(rules)
	return r.AdministerIf(ctx, func(fax.Account) error { return r.normalizePolicy(rules) }, func(by string, at fax.Millis) ledger.Command {
		return ledger.PutPolicy{Rules: rules, By: by, Node: r.Node, At: at}
	})
}

// normalizePolicy validates changes to the policy and converts them to canonical form in place.
func (r Rules) normalizePolicy(changes []fax.PolicyRule) error {
	nodes, err := r.Ledger.Nodes()
	if err != nil {
		return err
	}
	stored, err := r.Ledger.Policy()
	if err != nil {
		return err
	}
	for i := range changes {
		if changes[i], err = policy.Normalize(changes[i]); err != nil {
			return err
		}
		c := changes[i]
		atSite := func(n fax.Node) bool { return fax.Fold(n.Site) == fax.Fold(c.Site) }
		same := func(s fax.PolicyRule) bool { return s.Key == c.Key && fax.Fold(s.Site) == fax.Fold(c.Site) }
		switch {
		case slices.ContainsFunc(changes[:i], same):
			return fax.Errorf(fax.Invalid, "%s is given twice; give each setting once", c.Key)
		case c.Value == "" && !slices.ContainsFunc(stored, same):
			return fax.Errorf(fax.NotFound, "the policy has no rule for %s %s; see: faxmesh admin policy list", c.Key, c.Scope())
		case c.Value != "" && c.Site != "" && !slices.ContainsFunc(nodes, atSite):
			return fax.Errorf(fax.NotFound, "no node is at the site %.80q; see: faxmesh admin nodes", c.Site)
		case c.Key == "send.priority" && c.Value == string(fax.Urgent):
			return fax.Errorf(fax.Invalid, "send.priority=urgent cannot be set for everybody: users without the right send-urgent could not send")
		}
	}
	return policy.CheckChange(stored, changes)
}
