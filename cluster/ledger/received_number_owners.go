package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// NumberOwners returns the list of numbers. Each is stored with its route or department, where
// older nodes find it too.
func (l *Ledger) NumberOwners() (owners []fax.NumberOwner, err error) {
	err = inspect(l.view, func(d *delta) {
		var rules []fax.RoutingRule
		for _, r := range all[routingRecord](d, inRouting) {
			rules = append(rules, r.RoutingRule)
		}
		owners = fax.NumberOwners(all[fax.Route](d, inRoutes), nil, rules)
		for _, r := range all[departmentRecord](d, inDepartments) {
			for _, number := range r.Department.Numbers {
				owners = append(owners, fax.NumberOwner{Number: number, Department: r.Department.Name, Owned: slices.Contains(r.Owned, number)})
			}
		}
	})
	return owners, err
}

// ConfirmNumber clears fax.Route.Unconfirmed, because a call to the route's number has reached Node.
// It has no effect if the route has been removed or confirmed since.
type ConfirmNumber struct {
	Number string     `msgpack:"n"` // as stored
	Node   string     `msgpack:"d"`
	At     fax.Millis `msgpack:"t"`
}

func (c ConfirmNumber) apply(d *delta) (*fax.Job, error) {
	route := load[fax.Route](d, inRoutes, ruleKey(c.Number))
	if route == nil || !route.Unconfirmed {
		return nil, nil
	}
	route.Unconfirmed, route.FirstCall = false, c.At
	d.store(inRoutes, routeKey(*route), *route)
	d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: "confirm-number", Object: route.Number})
	return nil, nil
}

// editOwned updates r.Owned after c has changed the department's numbers.
func (r *departmentRecord) editOwned(c PutDepartment) (changed bool) {
	before := r.Owned
	r.Owned = nil
	for _, number := range r.Department.Numbers {
		if slices.Contains(before, number) || c.Own && slices.Contains(c.Edit.Numbers, number) {
			r.Owned = append(r.Owned, number)
		}
	}
	return !slices.Equal(before, r.Owned)
}
