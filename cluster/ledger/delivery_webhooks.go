package ledger

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for webhooks, which exported names call destinations. The ledger queues their
// events; it does not interpret kinds or addresses.
type (
	// PutDestination adds a webhook. It fails with Exists if the name is taken.
	PutDestination struct {
		Destination fax.Destination `msgpack:"t"`
		Secret      string          `msgpack:"s"` // authenticates the deliveries
		Node        string          `msgpack:"d"`
		// HostOnly keeps the path and query of the address, which may be credentials, out of the
		// activity record.
		HostOnly bool `msgpack:"ho,omitempty"`
		// SealedHeader is the encrypted value of the header Destination.HeaderName.
		SealedHeader []byte `msgpack:"sh,omitempty"`
	}
	// DropDestination removes a webhook and its pending deliveries.
	DropDestination struct {
		Name string     `msgpack:"n"`
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
	// TestDestination queues a test event for a webhook.
	TestDestination struct {
		Name string     `msgpack:"n"`
		ID   string     `msgpack:"i"` // used as the event's fax id
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
)

// webhookRecord is the stored form of a webhook.
type webhookRecord struct {
	fax.Destination `msgpack:",inline"`
	Secret          string     `msgpack:"s"`
	Born            uint64     `msgpack:"bo,omitempty"` // creation index of the account By, if it took the webhook over
	Complained      fax.Millis `msgpack:"c,omitempty"`  // time of the last failure alert to administrators
	OldSecret       string     `msgpack:"os,omitempty"` // see RotateSecret
	OldUntil        fax.Millis `msgpack:"ou,omitempty"`
	HostOnly        bool       `msgpack:"ho,omitempty"` // see PutDestination
	SealedHeader    []byte     `msgpack:"sh,omitempty"` // see PutDestination
	DepBorn         uint64     `msgpack:"db,omitempty"` // creation index of Department
	FormerAddresses []string   `msgpack:"fa,omitempty"` // below which earlier faxes have their callback URLs; newest last
}

// covers reports whether the webhook may learn of a fax in the departments with these creation indexes.
func (r webhookRecord) covers(departments []uint64) bool {
	return r.Department == "" || slices.Contains(departments, r.DepBorn)
}

// departmentsOfFax returns the creation indexes of a stored fax's departments.
func (d *delta) departmentsOfFax(id string) []uint64 {
	if f := load[receivedRecord](d, inReceived, id); f != nil {
		return f.DepBorn
	}
	return cmp.Or(load[jobRecord](d, inJobs, id), &jobRecord{}).DepBorn
}

// recordedAddress returns the address as it appears in the activity record.
func (r webhookRecord) recordedAddress() string {
	scheme, rest, _ := strings.Cut(r.Address, "://")
	if end := strings.IndexAny(rest, "/?#"); r.HostOnly && end >= 0 {
		return scheme + "://" + rest[:end]
	}
	return r.Address
}

func (r webhookRecord) target() fax.Target { return fax.Target{Kind: r.Kind, Address: r.Name} }

// address returns the delivery with the webhook's details added.
func (r webhookRecord) address(d Delivery) Delivery {
	d.Kind, d.Destination, d.Secret = r.Kind, r.Destination, r.Secret
	d.OldSecret, d.OldUntil, d.SealedHeader = r.OldSecret, r.OldUntil, r.SealedHeader
	return d
}

func (c PutDestination) apply(d *delta) (*fax.Job, error) {
	t := c.Destination
	if err := fax.CheckName("destination", t.Name); err != nil {
		return nil, err
	}
	if err := fax.CheckEvents(t.Events); err != nil {
		return nil, err
	}
	if err := fax.CheckName("kind of destination", t.Kind); err != nil {
		return nil, err
	}
	for _, text := range []string{t.Address, c.Secret} {
		if len(text) > fax.MaxAddress || !utf8.ValidString(text) {
			return nil, fax.Errorf(fax.Invalid, "the address of %s %q must be valid UTF-8 of at most %d bytes", t.Kind, t.Name, fax.MaxAddress)
		}
	}
	switch {
	case d.has(inWebhooks, fax.Fold(t.Name)):
		return nil, fax.Errorf(fax.Exists, "%s %q already exists; choose another name, or remove it first", t.Kind, t.Name)
	case d.size(inWebhooks, "") >= fax.MaxDestinations:
		return nil, fax.Errorf(fax.Busy, "the limit of %d destinations is reached; remove some", fax.MaxDestinations)
	}
	t.Waiting, t.Suspended = 0, false
	r := webhookRecord{Destination: t, Secret: c.Secret, HostOnly: c.HostOnly, SealedHeader: c.SealedHeader}
	scope := ""
	if t.Department != "" {
		in, err := d.lookupDepartments([]string{t.Department})
		if err != nil {
			return nil, err
		}
		r.Department, r.DepBorn, scope = in[0].Department.Name, in[0].Born, ofDepartments(namesOfDepartments(in))
	}
	d.store(inWebhooks, fax.Fold(t.Name), r)
	d.record(fax.Activity{At: t.At, Who: who(t.By, c.Node), Node: c.Node, What: "add-" + t.Kind, Object: t.Name, Detail: clip(r.recordedAddress()+": "+eventList(t.Events)+scope, maxDetail)})
	return nil, nil
}

func eventList(events []fax.EventKind) string {
	names := make([]string, len(events))
	for i, e := range events {
		names[i] = string(e)
	}
	return strings.Join(names, ", ")
}

func (d *delta) webhook(name string) (*webhookRecord, error) {
	if r := load[webhookRecord](d, inWebhooks, fax.Fold(name)); r != nil {
		return r, nil
	}
	return nil, errNotFound("destination", name)
}

func (c DropDestination) apply(d *delta) (*fax.Job, error) {
	r, err := d.webhook(c.Name)
	if err != nil {
		return nil, err
	}
	for _, in := range []bucket{inDeliveries, inDelivered} {
		for _, key := range d.keys(in, deliveriesOf(r.Name)) {
			d.takeDelivery(d.deliveryAt(in, key))
		}
	}
	d.delete(inWebhooks, fax.Fold(r.Name))
	if counter := keyDeliveries + givenUpLane(r.Name); d.has(inMeta, counter) {
		d.delete(inMeta, counter)
	}
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "remove-" + r.Kind, Object: r.Name, Detail: clip(r.recordedAddress(), maxDetail)})
	return nil, nil
}

func (c TestDestination) apply(d *delta) (*fax.Job, error) {
	if err := checkID("test", c.ID); err != nil {
		return nil, err
	}
	r, err := d.webhook(c.Name)
	if err != nil {
		return nil, err
	}
	d.deliver(r, fax.Event{Kind: fax.EventTest, Fax: c.ID, Node: c.Node, At: c.At, By: c.By})
	return nil, nil
}

// notifyWebhooks queues an event for the webhooks that subscribe to it. Until the
// cluster has applied [MergeQueues], an event raised without quorum is queued only later, when
// the cluster imports its command.
//
// departments holds the creation indexes of the fax's departments. Those that the command takes it
// from learn only of its withdrawal or deletion.
func (d *delta) notifyWebhooks(e fax.Event, departments []uint64) {
	gone := e.Kind == fax.EventWithdrawn || e.Kind == fax.EventDeleted
	d.notifySelected(e, func(r webhookRecord) bool {
		return r.covers(departments) || gone && r.covers(newDelta(d.state, d.index).departmentsOfFax(e.Fax))
	})
}

// notifyNewDepartments reports f as received to the webhooks of its departments that are not among former
// and of the applications that have gained it.
func (d *delta) notifyNewDepartments(f *receivedRecord, former []uint64, node string, at fax.Millis) {
	d.notifySelected(f.event(fax.EventReceived, node, at), func(r webhookRecord) bool {
		a := d.owningProgram(r)
		return r.covers(f.DepBorn) && (!r.covers(former) || a != nil && !d.programSaw(a, f.ID))
	})
}

func (d *delta) notifySelected(e fax.Event, selected func(webhookRecord) bool) {
	if d.tentative != 0 && !d.merged() {
		return
	}
	for _, r := range all[webhookRecord](d, inWebhooks) {
		if !r.Callbacks && slices.Contains(r.Events, e.Kind) && selected(r) && d.ownerMayGet(r, e) {
			d.deliver(&r, e)
		}
	}
}

// Flags in the sequence number of an event for a webhook.
const (
	// afterTests is set for every event except tests. Tests thus sort first and run
	// immediately, since only the head of a queue is read.
	afterTests = 1 << 63
	// onIsland is set for the events that this node has raised without quorum.
	onIsland = 1 << 62
)

func (d *delta) deliver(r *webhookRecord, e fax.Event) {
	n := d.nextDelivery()
	if e.Kind != fax.EventTest {
		n |= afterTests
	}
	if d.tentative != 0 {
		n |= onIsland
	}
	one, key := fax.Delivery{Event: e}, deliveryKey(r.Name, n)
	if d.merged() && e.Kind != fax.EventTest {
		one.Target = r.target()
		for one.ID = deliveryID(one.Target, e); d.has(inDeliveryIndex, byDeliveryID+one.ID); {
			one.ID = hashedID(one.ID) // an equal event in the same millisecond
		}
	} else if said, err := marshal(e); err != nil {
		d.fail(inDeliveries, r.Name, err)
	} else {
		one.ID = hashedID(key + string(said)) // hashing the event keeps ids unique after a restore
	}
	d.putDelivery(inDeliveries, key, one)
}

func (d *delta) nextDelivery() uint64 {
	n := d.number(inMeta, keyDeliveries) + 1
	d.put(inMeta, keyDeliveries, []byte(number64(n)))
	return n
}

func deliveriesOf(webhook string) string { return fax.Fold(webhook) + "\x00" }

func deliveryKey(webhook string, n uint64) string { return deliveriesOf(webhook) + number64(n) }

// Destinations returns all webhooks, sorted by name.
func (l *Ledger) Destinations() (found []fax.Destination, err error) {
	err = inspect(l.view, func(d *delta) {
		for _, r := range all[webhookRecord](d, inWebhooks) {
			r.Waiting, r.Suspended = d.size(inDeliveries, deliveriesOf(r.Name)), d.suspended(r)
			found = append(found, r.Destination)
		}
	})
	return found, err
}
