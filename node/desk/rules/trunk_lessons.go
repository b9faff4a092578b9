package rules

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// TrunkLessons lists the lessons about SIP trunks that are in force. Those about a remote number
// reveal who was called, so they need the right to see all faxes.
func (r Rules) TrunkLessons(context.Context) ([]fax.TrunkLesson, error) {
	a, err := r.Who(fax.MayAdminister)
	if err != nil {
		return nil, err
	}
	all, err := r.Ledger.TrunkLessons()
	for i, l := range all {
		all[i].Site = r.Ledger.SiteName(l.Site)
	}
	return slices.DeleteFunc(all, func(l fax.TrunkLesson) bool {
		hidden := l.Topic == fax.LessonMedia && l.Subject != "" && !a.Rights.Has(fax.MaySeeAll)
		return hidden || !l.InForce(access.Now()) || l.Message().Code == ""
	}), err
}
