package ledger

import (
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// DestinationQueue describes the pending deliveries of a webhook.
type DestinationQueue struct {
	fax.Destination
	Oldest *fax.Delivery // the oldest pending delivery other than a test; nil if there is none
	Failed int           // number of events that were given up, and neither repeated nor cancelled
}

// Age returns how long the oldest pending delivery has waited at now, or 0 if there is none.
func (q DestinationQueue) Age(now time.Time) time.Duration {
	if q.Oldest == nil {
		return 0
	}
	return max(now.Sub(q.Oldest.Since().Time()), 0)
}

// DestinationQueues returns the queue of every webhook, sorted by name.
func (l *Ledger) DestinationQueues() (queues []DestinationQueue, err error) {
	destinations, err := l.Destinations()
	if err != nil {
		return nil, err
	}
	for _, t := range destinations {
		first, err := readAfter[fax.Delivery](l, inDeliveries, deliveriesOf(t.Name), afterTests, 1)
		if err != nil {
			return nil, err
		}
		failed, err := query(l.view, func(d *delta) int { return d.size(inDelivered, givenUpLane(t.Name)) })
		if err != nil {
			return nil, err
		}
		q := DestinationQueue{Destination: t, Failed: failed}
		if len(first) > 0 {
			q.Oldest = &first[0]
		}
		queues = append(queues, q)
	}
	return queues, nil
}

// DeliveryCounts returns the numbers of pending and of failed deliveries by kind, without the events for webhooks.
func (l *Ledger) DeliveryCounts() (pending, failed map[string]int, err error) {
	pending, failed = map[string]int{}, map[string]int{}
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		for _, lane := range d.lanes(nodeLanes) {
			kind := strings.Split(lane, "\x00")[1]
			pending[kind] += d.size(inDeliveries, lane)
		}
		return each(st, inDelivered, failedLane, func(e fax.Delivery) bool {
			failed[e.Target.Kind]++
			return true
		})
	})
	return pending, failed, err
}
