package ledger

import (
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// KindPrinter is the kind of a Delivery that is printed.
const KindPrinter = "printer"

// Delivery is what has to be brought out of the cluster: a fax to a printer, or an event
// to a destination.
type Delivery struct {
	Kind  string // KindPrinter, or that of the destination
	Print Print  // for a printer

	Destination fax.Destination // for all other kinds
	Secret      string
	Event       fax.Delivery
	number      uint64
}

// Outcome is what came of a try.
type Outcome struct {
	Node   string     `msgpack:"d"` // that has tried
	At     fax.Millis `msgpack:"t"`
	Tries  int        `msgpack:"c"`
	Next   fax.Millis `msgpack:"x,omitempty"` // when it is tried again; 0: it has ended
	Failed bool       `msgpack:"l,omitempty"`
	Text   string     `msgpack:"s"`
}

// Receiver is what takes one delivery at a time. A destination that was removed and added
// again is another one: what was learned of its old address does not hold.
func (d Delivery) Receiver() string {
	if d.Kind == KindPrinter {
		return d.Kind + "\x00" + d.Print.Queue
	}
	return d.Kind + "\x00" + fax.Fold(d.Destination.Name) + "\x00" + number64(uint64(d.Destination.At))
}

// To is the receiver as people call it.
func (d Delivery) To() string {
	if d.Kind == KindPrinter {
		return d.Print.Queue
	}
	return d.Destination.Name
}

// Key is that of this delivery alone.
func (d Delivery) Key() string {
	if d.Kind == KindPrinter { // marks of the first release are named so
		return d.Print.Fax + "\x00" + fax.Fold(d.Print.Department)
	}
	return d.Receiver() + "\x00" + d.Event.ID
}

// Fax is the one that it is about.
func (d Delivery) Fax() string {
	if d.Kind == KindPrinter {
		return d.Print.Fax
	}
	return d.Event.Event.Fax
}

// Since is when there was something to deliver.
func (d Delivery) Since() time.Time {
	if d.Kind == KindPrinter {
		return d.Print.At.Time()
	}
	return d.Event.Event.At.Time()
}

// Noted is the command that puts an outcome on record; nil if only the end is.
func (d Delivery) Noted(o Outcome) Command {
	switch {
	case d.Kind != KindPrinter:
		return NoteDelivery{Destination: d.Destination.Name, Number: d.number, Outcome: o}
	case o.Next != 0:
		return nil
	}
	return Printed{Node: d.Print.Node, Fax: d.Print.Fax, Department: d.Print.Department, Failed: o.Failed, Text: o.Text, At: o.At}
}

// NoteDelivery says what came of a try to tell a destination. What has ended before, or
// has gone with its destination, stays as it is.
type NoteDelivery struct {
	Destination string `msgpack:"n"`
	Number      uint64 `msgpack:"i"`
	Outcome     `msgpack:",inline"`
}

func (NoteDelivery) number() uint16 { return 93 }

const (
	// DeliveriesKept is how many deliveries of a destination are kept that have ended.
	DeliveriesKept = 100
	// Administrators are told of a destination that has not taken something for so long,
	// but not more often than once in complainEvery.
	patience      = fax.Millis(time.Hour / time.Millisecond)
	complainEvery = day
)

func (c NoteDelivery) apply(d *draft) (*fax.Job, error) {
	key := deliveryKey(c.Destination, c.Number)
	e, r := load[fax.Delivery](d, inDeliveries, key), load[destinationRecord](d, inDestinations, fax.Fold(c.Destination))
	if e == nil || r == nil {
		return nil, nil
	}
	e.Tries, e.Next, e.Text = c.Tries, c.Next, clip(c.Text, fax.MaxReason)
	if c.Next != 0 {
		d.store(inDeliveries, key, e)
	} else {
		d.delete(inDeliveries, key)
		e.Ended, e.Failed = c.At, c.Failed
		d.store(inDelivered, deliveryKey(r.Name, d.nextDelivery()), e)
		ended := d.keys(inDelivered, deliveriesOf(r.Name))
		for _, old := range ended[:max(len(ended)-DeliveriesKept, 0)] {
			d.delete(inDelivered, old)
		}
	}
	test := e.Event.Kind == fax.EventTest
	if c.Failed && !test {
		d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: r.Kind + "-failed", Object: r.Name,
			Detail: clip(string(e.Event.Kind)+" of "+e.Event.Fax+": "+e.Text, maxDetail)})
	}
	failing := c.Failed || c.Next != 0 && c.At-e.Event.At >= patience
	if failing && (r.Complained == 0 || c.At-r.Complained >= complainEvery) && !test {
		r.Complained = c.At
		d.store(inDestinations, fax.Fold(r.Name), r)
		d.tellWatchers(fax.MayAdminister, nil, fax.Event{Kind: fax.EventUndelivered, Node: c.Node, At: c.At,
			Text: clip(r.Kind+" "+r.Name+": "+e.Text, fax.MaxReason)})
	}
	return nil, nil
}

// refusedToo is how many times as many deliveries are read as are asked for, at most, to
// get past those that were refused.
const refusedToo = 10

// Deliveries are what a node has to print, and what waits for the destinations, in its order:
// of each destination as many as each says. What it has refused is there as well and does
// not count, nor does what follows about the same fax: a destination is told of other faxes,
// as far as refusedToo allows.
func (l *Ledger) Deliveries(node string, each int) (found []Delivery, err error) {
	err = l.view(func(st state) error {
		prints, err := scan[Print](st, inPrints, node+"\x00", MaxList)
		if err != nil {
			return err
		}
		for _, p := range prints {
			found = append(found, Delivery{Kind: KindPrinter, Print: p})
		}
		d := newDraft(st, 0)
		for _, r := range all[destinationRecord](d, inDestinations) {
			prefix := deliveriesOf(r.Name)
			c := st.cursor(inDeliveries)
			refused := map[string]bool{} // faxes
			k, v := c.Seek([]byte(prefix))
			for n, read := 0, 0; n < each && read < refusedToo*each && hasPrefix(k, prefix); read++ {
				one := Delivery{Kind: r.Kind, Destination: r.Destination, Secret: r.Secret, number: numberOr0(k[len(prefix):])}
				if err := unmarshal(v, &one.Event); err != nil {
					return damaged(inDeliveries, string(k), err)
				}
				found = append(found, one)
				if one.Event.Next != 0 {
					refused[one.Fax()] = true
				}
				if !refused[one.Fax()] {
					n++
				}
				k, v = c.Next()
			}
		}
		return d.fault
	})
	return found, err
}

// DeliveriesTo returns what waits for a destination, at most limit, after the last ones
// that have ended; NotFound.
func (l *Ledger) DeliveriesTo(destination string, limit int) (found []fax.Delivery, err error) {
	err = l.view(func(st state) error {
		if !st.has(inDestinations, fax.Fold(destination)) {
			return notThere("destination", destination)
		}
		ended, err := scan[fax.Delivery](st, inDelivered, deliveriesOf(destination), 0)
		if err != nil {
			return err
		}
		waiting, err := scan[fax.Delivery](st, inDeliveries, deliveriesOf(destination), limit)
		found = slices.Concat(ended, waiting)
		return err
	})
	return found, err
}
