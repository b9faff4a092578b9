package api

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/attention"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Limits of the search for items that need attention.
const (
	surveyLimit  = 1000               // faxes of each kind
	surveyPeriod = 7 * 24 * time.Hour // maximum age of finished faxes
	readWithin   = 4 * time.Hour      // a received fax is reported if it is unread for this long
)

// Matter is a node, line or fax that needs attention.
type Matter struct {
	What  string     `json:"what"`  // node, line, failing, failed, stuck, held, asked, unassigned, unread, undelivered, conflict, no-default or alarm
	Name  string     `json:"name"`  // name of the node, line or account, or ID of the fax or alarm
	Who   string     `json:"who"`   // the fax's owner or assignees, or the account that acknowledged the alarm
	Since fax.Millis `json:"since"` // when the condition began, or when the fax was submitted
	Text  string     `json:"text"`  // human-readable explanation

	Conflict string `json:"conflict,omitempty"` // for a merge conflict, the ID with which to dismiss it
	Order    string `json:"order,omitempty"`    // for a fax of an order to more than ten numbers, the ID of the order
}

// Situation is the state of the cluster, as far as the caller may see it.
type Situation struct {
	Nodes   []fax.NodeStatus
	Pending []fax.Job
	Matters []Matter
	Alarms  []fax.Alarm // empty unless the caller is an administrator

	Conflicts []fax.MergeConflict
}

// Survey returns the cluster's nodes, pending faxes and current problems, as visible to
// a session.
func Survey(ctx context.Context, visit Visit, now time.Time) (s Situation, err error) {
	v := complete(visit)
	all, since := v.Session().Rights.Has(fax.MaySeeAll), fax.At(now.Add(-surveyPeriod))
	if s.Nodes, err = v.Cluster(ctx); err != nil {
		return s, err
	}
	jobs := func(drawer fax.Drawer, since fax.Millis) ([]fax.Job, error) {
		return attention.Jobs(fax.At(now), surveyLimit, func(after *fax.Place) ([]fax.Job, error) {
			return v.FindJobs(ctx, fax.JobFilter{Drawer: drawer, Since: since, All: all, After: after, Limit: surveyLimit}, "")
		})
	}
	if s.Pending, err = jobs(fax.Pending, 0); err != nil {
		return s, err
	}
	failed, err := jobs(fax.Failed, since)
	if err != nil {
		return s, err
	}
	sent, err := v.FindJobs(ctx, fax.JobFilter{Drawer: fax.Sent, Since: since, All: all, Limit: surveyLimit}, "") // these may settle a failed fax
	if err != nil {
		return s, err
	}
	faxes, err := v.FindReceived(ctx, fax.InboxFilter{Since: since, Limit: surveyLimit}, fax.Search{})
	if err != nil {
		return s, err
	}
	if v.Session().Rights.Has(fax.MayAdminister) {
		s.Alarms, err = v.Alarms(ctx)
		if kind := fax.KindOf(err); err != nil && kind != fax.Unsupported && kind != fax.NotAllowed {
			return s, err
		}
	}
	if s.Conflicts, err = v.Conflicts(ctx); err != nil {
		return s, err
	}
	var pending []fax.Delivery
	var undecided []string
	if v.Session().Rights.Has(fax.MayAdminister) {
		pending, err = v.FindDeliveries(ctx, fax.DeliveryFilter{State: fax.DeliveryPending})
		if err == nil {
			undecided, err = v.AccountsWithoutDefault(ctx)
		}
		if kind := fax.KindOf(err); err != nil && kind != fax.Unsupported && kind != fax.NotAllowed {
			return s, err
		}
	}
	for _, m := range slices.Concat(attention.Alarms(s.Alarms), attention.Conflicts(s.Conflicts), attention.Deliveries(s.Nodes, pending),
		attention.List(fax.At(now), s.Nodes, slices.Concat(s.Pending, failed, sent), faxes, readWithin), attention.WithoutDefault(undecided)) {
		s.Matters = append(s.Matters, Matter(m))
	}
	return s, nil
}
