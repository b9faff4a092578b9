package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A destination gets the events of every fax by the right of the administrator who added it. That
// right is checked for each delivery. While it is missing the events stay queued, so that a
// successor loses none.

// suspended reports whether the author of a destination is no longer an enabled administrator.
func (d *delta) suspended(r destinationRecord) bool {
	if r.Owner() == "" {
		return false
	}
	a := load[accountRecord](d, inAccounts, fax.Fold(r.Owner()))
	if a == nil || a.Born != r.Born && (r.Born != 0 || a.Account.Created > r.At) { // removed, or a namesake
		return true
	}
	return a.Account.Disabled() || !d.rights(a).Has(fax.MayAdminister)
}

// activeDestinations returns the destinations that are not suspended.
func (d *delta) activeDestinations() []destinationRecord {
	return slices.DeleteFunc(all[destinationRecord](d, inDestinations), d.suspended)
}

// OrphanedDestinations returns the suspended destinations, such as webhooks: those whose account is
// disabled, removed or no longer an administrator.
func (l *Ledger) OrphanedDestinations() (orphans []fax.Destination, err error) {
	err = inspect(l.view, func(d *delta) {
		for _, r := range all[destinationRecord](d, inDestinations) {
			if d.suspended(r) {
				r.By = r.Owner()
				orphans = append(orphans, r.Destination)
			}
		}
	})
	return orphans, err
}
