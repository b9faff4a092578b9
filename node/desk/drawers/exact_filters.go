package drawers

import (
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// filterTimeout limits the search for an owner's faxes, which reads everybody's in the list.
const filterTimeout = 30 * time.Second

// filterExactly applies q.Label and q.Owner to the pages that list returns, until q.Limit faxes
// have passed or the list ends.
func filterExactly(q fax.Query, list func(fax.Query) ([]fax.Item, error)) (found []fax.Item, err error) {
	if q.Label == "" && q.Owner == "" {
		return list(q)
	}
	limit := q.Limit
	q.Limit = ledger.MaxList
	for begun := time.Now(); time.Since(begun) < filterTimeout; {
		page, err := list(q)
		for _, item := range page {
			q.After, q.AfterUrgent = item.Place(), fax.IsUrgent(labelsOf(item))
			if len(found) < limit && matchesExactly(q, item) {
				found = append(found, item)
			}
		}
		if err != nil || len(found) == limit || len(page) < q.Limit {
			return found, err
		}
	}
	return nil, fax.Errorf(fax.Busy, "search timed out: too many faxes; narrow the date range")
}

func labelsOf(item fax.Item) []string {
	if item.Received != nil {
		return item.Received.Labels
	}
	return item.Job.Labels
}

func matchesExactly(q fax.Query, item fax.Item) bool {
	labels := labelsOf(item)
	var owners []string
	if f := item.Received; f != nil {
		owners = f.Assigned
	} else {
		owners = []string{item.Job.Owner}
	}
	return (q.Label == "" || slices.Contains(naming.All(labels), naming.Composed(q.Label))) && (q.Owner == "" || fax.Names(owners, naming.Composed(q.Owner)))
}
