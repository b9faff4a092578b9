package ledger

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// maxOverscan limits the deliveries read to skip past failing ones, as a multiple of the
// number requested.
const maxOverscan = 10

// nodeWindow is the number of deliveries read from each lane of a node.
const nodeWindow = 200

// Deliveries returns the pending deliveries to attempt next. First come the oldest ones
// assigned to node, or the unassigned ones if node is "". Then come the oldest events for each webhook.
//
// limit is the number of events per webhook. Events of a fax that awaits a retry do not
// count toward it, so that the fax cannot block others, but the total per webhook never
// exceeds maxOverscan*limit.
func (l *Ledger) Deliveries(node string, limit int) (found []Delivery, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		prints, err := scan[Print](st, inPrints, node+"\x00", MaxList)
		if err != nil {
			return err
		}
		for _, p := range prints {
			found = append(found, Delivery{Kind: KindPrinter, Print: p})
		}
		for _, lane := range d.lanes(lanesOf(node)) {
			found = append(found, d.readLane(lane, nodeWindow)...)
		}
		for _, r := range d.activeWebhooks() {
			found = append(found, d.addressAll(r, d.readLane(deliveriesOf(r.Name), limit))...)
		}
		return d.fault
	})
	return found, err
}

// IslandEvents returns the events that this node raised without quorum and that are still to be
// delivered to webhooks. limit applies as in [Ledger.Deliveries].
func (l *Ledger) IslandEvents(limit int) (found []Delivery, err error) {
	err = inspect(l.view, func(d *delta) {
		for _, r := range d.activeWebhooks() {
			found = append(found, d.addressAll(r, d.readFrom(deliveriesOf(r.Name), afterTests|onIsland, limit))...)
		}
	})
	return found, err
}

// IsCurrent reports whether an event for a webhook is still pending, with the address and secrets that it
// was listed with. It returns false if the ledger cannot be read.
func (l *Ledger) IsCurrent(event Delivery) bool {
	current, err := query(l.view, func(d *delta) bool {
		return slices.ContainsFunc(d.activeWebhooks(), func(r webhookRecord) bool {
			now := r.address(event)
			return now.Receiver() == event.Receiver() && now.Secret == event.Secret && slices.Equal(now.SealedHeader, event.SealedHeader) &&
				r.Address == event.Destination.Address && r.CA == event.Destination.CA &&
				d.has(inDeliveries, deliveriesOf(r.Name)+number64(event.number))
		})
	})
	return current && err == nil
}

// DeliveryNodes returns the names of the nodes that are responsible for pending deliveries. It
// includes "" if some deliveries have no node.
func (l *Ledger) DeliveryNodes() (nodes []string, err error) {
	err = l.view(func(st state) error {
		for _, lane := range newDelta(st, 0).lanes(nodeLanes) {
			node, _, _ := strings.Cut(lane[len(nodeLanes):], "\x00")
			nodes = append(nodes, node)
		}
		return nil
	})
	return slices.Compact(nodes), err
}

// lanes returns the key prefixes of the non-empty per-receiver delivery queues (lanes). It
// returns only those that start with prefix.
func (d *delta) lanes(prefix string) (lanes []string) {
	c := d.state.cursor(inDeliveries)
	for k, _ := c.Seek([]byte(prefix)); k != nil && hasPrefix(k, prefix); {
		lane := string(k[:len(k)-8])
		lanes = append(lanes, lane)
		k, _ = c.Seek([]byte(lane + strings.Repeat("\xff", 9)))
	}
	return lanes
}

func (d *delta) readLane(lane string, limit int) []Delivery { return d.readFrom(lane, 0, limit) }

// readFrom returns the deliveries in one receiver's queue (lane), starting at the given
// sequence number. limit applies as in [Ledger.Deliveries].
func (d *delta) readFrom(lane string, first uint64, limit int) (found []Delivery) {
	c := d.state.cursor(inDeliveries)
	refused := map[string]bool{} // by fax id
	k, v := c.Seek([]byte(lane + number64(first)))
	for n := 0; n < limit && len(found) < maxOverscan*limit && hasPrefix(k, lane); k, v = c.Next() {
		one := Delivery{number: numberOr0(k[len(lane):])}
		if err := unmarshal(v, &one.Event); err != nil {
			d.fail(inDeliveries, string(k), err)
			return nil
		}
		if one.Kind = one.Event.Target.Kind; one.Kind == KindPrinter {
			one.Print = printOf(one.Event, one.Event.Node)
		}
		found = append(found, one)
		if one.Event.Next != 0 {
			refused[one.Fax()] = true
		}
		if !refused[one.Fax()] {
			n++
		}
	}
	return found
}

// DeliveriesTo returns a webhook's recently ended deliveries and at most limit given-up ones, followed by at most limit
// pending ones. The error is NotFound for an unknown webhook.
func (l *Ledger) DeliveriesTo(webhook string, limit int) (found []fax.Delivery, err error) {
	err = l.view(func(st state) error {
		if !st.has(inWebhooks, fax.Fold(webhook)) {
			return errNotFound("destination", webhook)
		}
		ended, err := scan[fax.Delivery](st, inDelivered, historyLane(webhook), 0)
		if err != nil {
			return err
		}
		givenUp, err := scan[fax.Delivery](st, inDelivered, givenUpLane(webhook), limit)
		if err != nil {
			return err
		}
		if len(givenUp) > 0 {
			ended = append(ended, givenUp...)
			slices.SortStableFunc(ended, func(a, b fax.Delivery) int { return cmp.Compare(a.Ended, b.Ended) })
		}
		waiting, err := scan[fax.Delivery](st, inDeliveries, deliveriesOf(webhook), limit)
		found = slices.Concat(ended, waiting)
		return err
	})
	return found, err
}

// FindDeliveries returns up to limit deliveries of all kinds that match the filter: failed
// ones, then pending ones, then the rest, newest first within each group. If a receiver has
// more than limit pending matches, only the oldest are considered.
func (l *Ledger) FindDeliveries(filter fax.DeliveryFilter, limit int) (found []fax.Delivery, err error) {
	err = inspect(l.view, func(d *delta) {
		read := func(in bucket, prefix string, most int) {
			c := d.state.cursor(in)
			for k, v := c.Seek([]byte(prefix)); k != nil && hasPrefix(k, prefix) && most != 0; k, v = c.Next() {
				if !bytes.Contains(v, []byte(filter.Fax)) { // avoids decoding
					continue
				}
				if s := d.deliveryAt(in, string(k)); s != nil {
					s.Target = d.targetOf(s)
					if filter.Matches(s.Delivery) {
						found, most = append(found, s.Delivery), most-1
					}
				}
			}
		}
		if filter.State != fax.DeliveryPending {
			read(inDelivered, "", -1)
		}
		if filter.State == "" || filter.State == fax.DeliveryPending {
			for _, lane := range d.lanes("") {
				read(inDeliveries, lane, limit)
			}
			found = append(found, slices.DeleteFunc(d.unmergedPrints(), func(e fax.Delivery) bool { return !filter.Matches(e) })...)
		}
	})
	rank := map[fax.DeliveryState]int{fax.DeliveryFailed: 2, fax.DeliveryPending: 1}
	slices.SortStableFunc(found, func(a, b fax.Delivery) int {
		return cmp.Or(cmp.Compare(rank[b.State()], rank[a.State()]), cmp.Compare(b.Since(), a.Since()))
	})
	return found[:min(len(found), limit)], err
}

// UnfinishedDeliveries returns the pending and failed deliveries of a fax, except its events for webhooks.
func (l *Ledger) UnfinishedDeliveries(faxID string) ([]fax.Delivery, error) {
	return query(l.view, func(d *delta) (found []fax.Delivery) {
		for _, s := range d.deliveriesAbout(faxID) {
			if state := s.State(); state == fax.DeliveryPending || state == fax.DeliveryFailed {
				found = append(found, s.Delivery)
			}
		}
		return found
	})
}

// Undelivered returns the failed deliveries that no administrator has repeated or cancelled,
// and the oldest pending delivery in each of the nodes' queues. It omits events for webhooks.
func (l *Ledger) Undelivered() (found []fax.Delivery, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		if found, err = scan[fax.Delivery](st, inDelivered, failedLane, 0); err != nil {
			return err
		}
		for _, lane := range d.lanes(nodeLanes) {
			oldest, err := scan[fax.Delivery](st, inDeliveries, lane, 1)
			if err != nil {
				return err
			}
			found = append(found, oldest...)
		}
		found = append(found, d.unmergedPrints()...)
		return d.fault
	})
	return found, err
}
