package ledger

import (
	"strconv"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// KindPrinter is the Kind of a Delivery to a printer.
const KindPrinter = fax.KindPrinter

// Delivery is a pending entry of the delivery queue, with what a node needs to attempt it.
type Delivery struct {
	Kind  string       // the kind of the target or webhook
	Event fax.Delivery // zero for a print queued before MergeQueues
	Print Print        // for a printer

	Destination  fax.Destination // for an event that a webhook subscribes to
	Secret       string
	OldSecret    string // also signs the event, until OldUntil
	OldUntil     fax.Millis
	SealedHeader []byte // see PutDestination
	Hidden       bool   // the webhook's owner or department has lost the fax, so the event must not describe it
	Deleted      *fax.DeletedJob
	number       uint64
}

// Outcome is the result of a delivery attempt.
type Outcome struct {
	Node   string     `msgpack:"d"` // the node that made the attempt
	At     fax.Millis `msgpack:"t"`
	Tries  int        `msgpack:"c"`
	Next   fax.Millis `msgpack:"x,omitempty"` // time of the next retry; 0 if the delivery has ended
	Failed bool       `msgpack:"l,omitempty"`
	Text   string     `msgpack:"s"`

	// The remaining fields are set only for filings.

	Refused bool   `msgpack:"rf,omitempty"` // Text is the receiver's refusal, which may name a patient
	Unsure  bool   `msgpack:"un,omitempty"` // this or an earlier failed attempt may have arrived
	Warning string `msgpack:"wa,omitempty"` // came with the receiver's confirmation
}

func (o Outcome) hasFilingDetails() bool { return o.Refused || o.Unsure || o.Warning != "" }

// Target returns where the delivery goes. For a webhook, the result holds the address rather than the name.
func (d Delivery) Target() fax.Target {
	switch {
	case d.Destination.Name != "":
		return fax.Target{Kind: d.Kind, Address: d.Destination.Address}
	case d.unmergedPrint():
		return fax.Target{Kind: d.Kind, Address: d.Print.Queue, Department: d.Print.Department}
	}
	return d.Event.Target
}

func (d Delivery) unmergedPrint() bool { return d.Kind == KindPrinter && d.Event.ID == "" }

// Receiver returns a key that identifies the delivery's target or webhook. A receiver
// handles one delivery at a time. A webhook that is removed and added again gets a new
// key, so that state about its old address is discarded.
func (d Delivery) Receiver() string {
	if d.Destination.Name == "" {
		return d.Kind + "\x00" + d.To()
	}
	return d.Kind + "\x00" + fax.Fold(d.Destination.Name) + "\x00" + number64(uint64(d.Destination.At))
}

// To returns the name of the webhook, or else the target's address.
func (d Delivery) To() string {
	if d.Destination.Name != "" {
		return d.Destination.Name
	}
	return d.Target().Address
}

// UniqueID returns an id of letters, digits and underscores that is the same for all attempts on
// all nodes. Unlike Event.ID, it changes when an administrator repeats the delivery.
func (d Delivery) UniqueID() string {
	if d.Event.Repeats == 0 {
		return d.Event.ID
	}
	return d.Event.ID + "_" + strconv.Itoa(d.Event.Repeats)
}

// Key returns a key that uniquely identifies the delivery.
func (d Delivery) Key() string {
	// The print at a fax's reception must match the marker names of the first release.
	if d.Print.Department != "" && d.Event.Repeats == 0 && d.Event.Event.By == "" {
		return d.Print.Fax + "\x00" + fax.Fold(d.Print.Department)
	}
	return d.Receiver() + "\x00" + d.UniqueID()
}

// Fax returns the id of the fax that the delivery concerns.
func (d Delivery) Fax() string {
	if d.unmergedPrint() {
		return d.Print.Fax
	}
	return d.Event.Event.Fax
}

// Since returns the time at which the delivery became pending.
func (d Delivery) Since() time.Time {
	if d.unmergedPrint() {
		return d.Print.At.Time()
	}
	return d.Event.Since().Time()
}

// Noted returns the command that records the outcome of a delivery attempt. It returns nil if a
// job in the legacy print queue (see [MergeQueues]) will be retried, because that queue records
// only final outcomes.
func (d Delivery) Noted(o Outcome) Command {
	switch {
	case !d.Event.Target.IsZero():
		return SettleDelivery{ID: d.Event.ID, Repeats: d.Event.Repeats, Outcome: o}
	case !d.unmergedPrint():
		return NoteDelivery{Destination: d.Destination.Name, Number: d.number, Outcome: o}
	case o.Next != 0:
		return nil
	}
	return Printed{Node: d.Print.Node, Fax: d.Print.Fax, Department: d.Print.Department, Failed: o.Failed, Text: o.Text, At: o.At}
}

// NoteDelivery records the outcome of an attempt to notify a webhook. It does nothing
// if the delivery has ended or its webhook was removed.
type NoteDelivery struct {
	Destination string `msgpack:"n"`
	Number      uint64 `msgpack:"i"`
	Outcome     `msgpack:",inline"`
}

const (
	// DeliveriesKept is the number of ended deliveries retained per webhook.
	DeliveriesKept = 100
	// Administrators are alerted when a delivery has been failing for alertAfter, at most
	// once per alertInterval.
	alertAfter    = fax.Millis(time.Hour / time.Millisecond)
	alertInterval = day
)

func (c NoteDelivery) apply(d *delta) (*fax.Job, error) {
	if s := d.deliveryAt(inDeliveries, deliveryKey(c.Destination, c.Number)); s != nil {
		d.noteEvent(s, c.Outcome)
	}
	return nil, nil
}

// historyLane and givenUpLane divide a webhook's keys in inDelivered. The zero is the first byte of a sequence number.
func historyLane(webhook string) string { return deliveriesOf(webhook) + "\x00" }
func givenUpLane(webhook string) string { return deliveriesOf(webhook) + "failed" }

// retainEvent adds an ended delivery to a webhook's history, which keeps the newest
// DeliveriesKept entries. An event that was given up stays until an administrator repeats or cancels it.
func (d *delta) retainEvent(webhook string, e fax.Delivery) {
	if e.State() == fax.DeliveryFailed && e.Event.Kind != fax.EventTest && d.usesRevision8() {
		d.retainIn(givenUpLane(webhook), failedKept, e)
		return
	}
	d.putDelivery(inDelivered, deliveryKey(webhook, d.nextDelivery()), e)
	ended := d.keys(inDelivered, historyLane(webhook))
	for _, old := range ended[:max(len(ended)-DeliveriesKept, 0)] {
		d.takeDelivery(d.deliveryAt(inDelivered, old))
	}
}

// noteEvent stores the outcome of an attempt to deliver an event to its webhook.
func (d *delta) noteEvent(e *storedDelivery, c Outcome) {
	r := load[webhookRecord](d, inWebhooks, e.webhook())
	if r == nil {
		return
	}
	e.Tries, e.Next, e.Text = c.Tries, c.Next, clip(c.Text, fax.MaxReason)
	if c.Next != 0 {
		d.store(e.in, e.key, e.Delivery)
	} else {
		d.takeDelivery(e)
		e.Ended, e.Failed = c.At, c.Failed
		d.retainEvent(r.Name, e.Delivery)
	}
	test := e.Event.Kind == fax.EventTest
	if c.Failed && !test {
		d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: r.Kind + "-failed", Object: r.Name,
			Detail: clip(string(e.Event.Kind)+" of "+e.Event.Fax+e.Event.Alarm.ID+": "+e.Text, maxDetail)})
	}
	failing := c.Failed || c.Next != 0 && c.At-e.Since() >= alertAfter
	if failing && (r.Complained == 0 || c.At-r.Complained >= alertInterval) && !test {
		r.Complained = c.At
		d.store(inWebhooks, fax.Fold(r.Name), r)
		d.notifyByRight(fax.MayAdminister, nil, fax.Event{Kind: fax.EventUndelivered, Node: c.Node, At: c.At,
			Text: clip(r.Kind+" "+r.Name+": "+e.Text, fax.MaxReason)})
	}
}
