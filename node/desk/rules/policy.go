package rules

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// PolicyRules lists the default and locked settings of the cluster and of all its sites.
func (r Rules) PolicyRules(_ context.Context) ([]fax.PolicyRule, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	rules, err := r.Ledger.Policy()
	for i := range rules {
		rules[i].Site = r.Ledger.SiteName(rules[i].Site)
	}
	return rules, err
}

// PutPolicy stores all of the rules or none. An empty value removes a rule.
func (r Rules) PutPolicy(ctx context.Context, rules []fax.PolicyRule) error {
	a, err := r.Administrator(ctx)
	if err != nil {
		return err
	}
	if len(rules) > fax.MaxPolicyEdits {
		return fax.Errorf(fax.TooLarge, "at most %d policy rules can be changed at once", fax.MaxPolicyEdits)
	}
	if r.cfg.Settings != nil {
		_, err = Console{r, a}.Commit(ctx, func() (ledger.SettingsRevision, error) { return r.planPolicy(slices.Clone(rules)) })
		return err
	}
	rules = slices.Clone(rules)
	if err = r.normalizePolicy(rules); err == nil { // without a store there is no history
		_, err = r.Propose(ctx, ledger.PutPolicy{Rules: rules, By: a.By(), Node: r.Node, At: access.Now()})
	}
	return err
}

// planPolicy returns the change that stores those of the rules that are not in place.
func (r Rules) planPolicy(rules []fax.PolicyRule) (revision ledger.SettingsRevision, err error) {
	if revision.Change.Basis, err = r.Ledger.SettingsVersion(); err != nil {
		return revision, err
	}
	if err := r.normalizePolicy(rules); err != nil {
		return revision, err
	}
	stored, err := r.Ledger.Policy()
	for _, rule := range rules {
		v, old := ledger.PolicyValue(rule), ledger.PolicyValue(fax.PolicyRule{})
		if i := slices.IndexFunc(stored, func(s fax.PolicyRule) bool { return ledger.PolicyValue(s).Key() == v.Key() }); i >= 0 {
			old = ledger.PolicyValue(stored[i])
		}
		if v.Value != old.Value || v.Locked != old.Locked {
			revision.Change.Values, revision.Before = append(revision.Change.Values, v), append(revision.Before, old)
		}
	}
	return revision, err
}

// normalizePolicy validates changes to the policy and converts them to canonical form in place.
func (r Rules) normalizePolicy(changes []fax.PolicyRule) error {
	sites, err := r.Ledger.Sites()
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
		site, known := sites.Find(c.Site)
		changes[i].Site = site.ID
		same := func(s fax.PolicyRule) bool { return s.Key == c.Key && site.HasName(s.Site) }
		switch {
		case slices.ContainsFunc(changes[:i], same):
			return fax.Errorf(fax.Invalid, "%s is given twice; give each setting once", c.Key)
		case c.Value == "" && !slices.ContainsFunc(stored, same):
			return fax.Errorf(fax.NotFound, "the policy has no rule for %s %s; see: faxmesh admin policy list", c.Key, c.Scope())
		case c.Value != "" && c.Site != "" && !known:
			return fax.Errorf(fax.NotFound, "no node is at the site %.80q; see: faxmesh admin nodes", c.Site)
		case c.Key == "send.priority" && c.Value == string(fax.Urgent):
			return fax.Errorf(fax.Invalid, "send.priority=urgent cannot be set for everybody: users without the right send-urgent could not send")
		}
	}
	return policy.CheckChange(stored, changes)
}
