package outgoing

import (
	"errors"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/node/queue"
)

// Redials returns the retry policy for each outcome of a call.
func (q *Queue) Redials() queue.Redials {
	stored, err := q.Cluster.Ledger().Settings()
	if err != nil {
		q.Log.Warn("cannot read cluster settings; using the default retry policy", "err", err)
	}
	return redialsIn(stored)
}

func redialsIn(stored agreed.Stored) (all queue.Redials) {
	for outcome, r := range map[queue.Outcome]agreed.Redial{
		queue.NotCalled:  agreed.AfterNotCalled,
		queue.Busy:       agreed.AfterBusy,
		queue.Unanswered: agreed.AfterUnanswered,
		queue.Cut:        agreed.AfterCut,
		queue.Refused:    agreed.AfterRefused,
	} {
		all[outcome] = queue.Redial{Waits: r.Waits.In(stored), Most: r.Most.In(stored)}
	}
	return all
}

// PageSends returns the maximum number of times to send a page that the receiver rejects.
func (q *Queue) PageSends() int {
	stored, err := q.Cluster.Ledger().Settings()
	if err != nil {
		q.Log.Warn("cannot read cluster settings; using the default for resending rejected pages", "err", err)
	}
	return agreed.RejectedPageSends.In(stored)
}

// ResendIfUnsure reports whether a fax that may have arrived is sent again without asking.
func (q *Queue) ResendIfUnsure() bool {
	stored, err := q.Cluster.Ledger().Settings()
	if err != nil {
		q.Log.Warn("cannot read cluster settings; a fax that may have arrived will not be resent", "err", err)
	}
	return err == nil && agreed.IfArrived.In(stored) == agreed.Again
}

// MayBatch reports whether faxes to a number may share one call. A listed number without a country
// code can mean another one at each location, so all locations must allow it.
func (q *Queue) MayBatch(number string) bool {
	stored, settingsErr := q.Cluster.Ledger().Settings()
	nodes, nodesErr := q.Cluster.Ledger().Nodes()
	if err := errors.Join(settingsErr, nodesErr); err != nil {
		q.Log.Warn("cannot read cluster settings; each fax is sent in a separate call", "err", err)
		return false
	}
	places := map[numbering.Place]bool{q.Dialling.Settings().Place: true}
	for _, n := range nodes {
		if n.Location != (fax.Location{}) {
			places[numbering.Place(n.Location)] = true
		}
	}
	for place := range places {
		if !agreed.MayShareCall(stored, number, place.Blocked) {
			return false
		}
	}
	return true
}
