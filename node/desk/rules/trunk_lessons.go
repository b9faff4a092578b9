package rules

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// TrunkLessons lists the lessons about SIP trunks that are in force.
func (r Rules) TrunkLessons(context.Context) ([]fax.TrunkLesson, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	all, err := r.Ledger.TrunkLessons()
	for i, l := range all {
		all[i].Site = r.Ledger.SiteName(l.Site)
	}
	return slices.DeleteFunc(all, func(l fax.TrunkLesson) bool { return !l.InForce(access.Now()) || l.Message().Code == "" }), err
}
