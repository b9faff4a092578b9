package access

import "github.com/faxmesh/faxmesh/clientlib/policy"

// Policy returns the default and locked settings that apply to the user. It merges the cluster's
// rules for the site at which the user logged in with the settings locked on the user's machine.
func (o *Office) Policy() (policy.Rules, error) {
	all, err := o.Ledger.Policy()
	if err != nil || len(all) == 0 {
		return o.MachineLocks, err
	}
	n := o.Ledger.Origin(o.OriginName())
	if n.Name == "" {
		n, _ = o.Ledger.Node(o.Node) // a node that is not a member has no site
	}
	return policy.Merge(policy.AtSite(all, n.Site), o.MachineLocks), nil
}
