package ledger

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The delivery queue is the bucket inDeliveries. Each key is a lane followed by a sequence number.
// A lane holds the deliveries for one receiver, in order:
//
//	webhook name, 0                      events for a webhook, which the leader delivers
//	nodeLanes, node, 0, kind, 0, address, 0   all others; node is "" while none is responsible
//
// Ended deliveries move to inDelivered: to their webhook's lane or givenUpLane, or to doneLane, failedLane or returnedLane.
// No webhook's name starts with a control character, so the prefixes cannot collide.
const (
	nodeLanes    = "\x01"
	doneLane     = "\x01done\x00"
	failedLane   = "\x01failed\x00"
	returnedLane = "\x01returned\x00" // failed filings
	webhookLanes = "\x02"             // sorts before every webhook's lane and after all others
)

// Number of ended deliveries retained. Each webhook retains failedKept events of its own.
const (
	doneKept   = 1000
	failedKept = 10_000
)

// Key prefixes in inDeliveryIndex. Only deliveries that have a Target are indexed; events that
// were queued for a webhook before MergeQueues have none.
const (
	byDeliveryID  = "i" // id -> deliveryPlace
	byDeliveryFax = "f" // fax id, 0, id -> nothing; not for webhooks
)

// deliveryPlace is the bucket and key of a stored delivery.
type deliveryPlace struct {
	In  bucket `msgpack:"b"`
	Key []byte `msgpack:"k"`
}

// storedDelivery is a delivery with its place.
type storedDelivery struct {
	fax.Delivery
	in  bucket
	key string
}

// webhook returns the folded name of the delivery's webhook, or "" if it has none.
func (s storedDelivery) webhook() string {
	if strings.HasPrefix(s.key, nodeLanes) {
		return ""
	}
	name, _, _ := strings.Cut(s.key, "\x00")
	return name
}

func lanesOf(node string) string { return nodeLanes + node + "\x00" }

func faxIndexKey(e fax.Delivery) string { return byDeliveryFax + e.Event.Fax + "\x00" + e.ID }

func (d *delta) putDelivery(in bucket, key string, e fax.Delivery) {
	d.store(in, key, e)
	if e.Target.IsZero() {
		return
	}
	d.store(inDeliveryIndex, byDeliveryID+e.ID, deliveryPlace{in, []byte(key)})
	if strings.HasPrefix(key, nodeLanes) {
		d.mark(inDeliveryIndex, faxIndexKey(e))
	}
}

// takeDelivery deletes a delivery and its index entries. It does nothing if s is nil.
func (d *delta) takeDelivery(s *storedDelivery) {
	if s == nil {
		return
	}
	d.delete(s.in, s.key)
	if !s.Target.IsZero() {
		d.delete(inDeliveryIndex, byDeliveryID+s.ID)
		d.delete(inDeliveryIndex, faxIndexKey(s.Delivery))
	}
}

func (d *delta) deliveryAt(in bucket, key string) *storedDelivery {
	if e := load[fax.Delivery](d, in, key); e != nil {
		return &storedDelivery{*e, in, key}
	}
	return nil
}

// indexedDelivery returns the indexed delivery with the given id, or nil.
func (d *delta) indexedDelivery(id string) *storedDelivery {
	if p := load[deliveryPlace](d, inDeliveryIndex, byDeliveryID+id); p != nil {
		return d.deliveryAt(p.In, string(p.Key))
	}
	return nil
}

// delivery returns the delivery with the given id. If the index lacks the id, it scans the
// pending and ended deliveries of all webhooks.
func (d *delta) delivery(id string) (*storedDelivery, error) {
	if s := d.indexedDelivery(id); s != nil {
		return s, nil
	}
	for _, in := range []bucket{inDelivered, inDeliveries} {
		c := d.state.cursor(in)
		for k, v := c.Seek([]byte(webhookLanes)); k != nil; k, v = c.Next() {
			if !bytes.Contains(v, []byte(id)) {
				continue
			}
			if s := d.deliveryAt(in, string(k)); s != nil && s.ID == id {
				return s, nil
			}
		}
	}
	return nil, errNotFound("delivery", id)
}

// deliveryID returns the id of the delivery of e to t. A node without quorum must derive the same
// id as the cluster does later, so the id depends on neither the queue nor the routing rule.
func deliveryID(t fax.Target, e fax.Event) string {
	alarm, kind := e.Alarm.AlarmSource, string(e.Kind)
	if e.Kind == fax.EventChanged || e.Kind == fax.EventFiling { // one command may have several reasons, or end several filings
		kind += " " + e.Text
	}
	return hashedID(fmt.Sprintf("%q %v %d %d", []string{t.Kind, t.Address, fax.Fold(t.Department), t.Node,
		kind, e.Fax, e.By, string(alarm.Kind), alarm.Node, alarm.Subject}, t.Link, e.At, e.Page))
}

func hashedID(content string) string {
	sum := sha256.Sum256([]byte(content))
	return "msg_" + hex.EncodeToString(sum[:12])
}

// enqueue queues the delivery of e to t, unless the ledger already has that delivery. The node
// that raised the event is responsible at first. A malformed target fails only its own delivery.
func (d *delta) enqueue(t fax.Target, e fax.Event) {
	one := fax.Delivery{ID: deliveryID(t, e), Event: e, Target: t, Node: cmp.Or(t.Node, d.island, e.Node)}
	if t.Kind == KindPrinter { // the name of a queue refers to the receiving node
		one.Node = cmp.Or(t.Node, e.Node)
	}
	one = d.mergeMail(one)
	switch {
	case d.has(inDeliveryIndex, byDeliveryID+one.ID):
	case t.Check() != nil:
		d.endDelivery(one, Outcome{Node: e.Node, At: e.At, Failed: true, Text: "the address is invalid"})
	default:
		d.queueDelivery(one)
	}
}

// queueDelivery appends e to the queue that e.Node has for e.Target. The delivery fails at once
// if the target names an unknown node.
func (d *delta) queueDelivery(e fax.Delivery) {
	if e.Target.Node != "" && !d.has(inNodes, e.Target.Node) {
		d.endDelivery(e, Outcome{Node: e.Event.Node, At: e.Since(), Failed: true, Text: "the cluster has no node " + e.Target.Node})
		return
	}
	d.putDelivery(inDeliveries, lanesOf(e.Node)+e.Target.Kind+"\x00"+e.Target.Address+"\x00"+number64(d.nextDelivery()), e)
}

// enqueueReceived queues a received fax for its targets.
func (d *delta) enqueueReceived(f *receivedRecord, targets []fax.Target) {
	for _, t := range targets {
		if t.Kind == fax.KindMail && d.ruleSuspended(t.Rule) {
			d.suspendMail(t, f.event(fax.EventReceived, f.Node, f.At))
		} else if f.Fax.Pages > 0 || !t.NeedsPages() {
			d.enqueue(t, f.event(fax.EventReceived, f.Node, f.At))
		}
	}
}

// endDelivery stores the final outcome of e and adds it to the activity record. e must not be
// queued, and must not be an event for a webhook (see noteEvent).
func (d *delta) endDelivery(e fax.Delivery, o Outcome) {
	e.Tries, e.Next, e.Ended, e.Failed, e.Text = o.Tries, 0, max(o.At, 1), o.Failed, clip(o.Text, fax.MaxReason)
	d.retainDelivery(e)
	t := e.Target
	if t.Kind == KindPrinter && t.Department != "" {
		d.recordPrint(printOf(e, o.Node), o.Failed, o.Text, o.At)
		return
	}
	what := t.Kind + "-delivered"
	if o.Failed {
		what = t.Kind + "-failed"
	}
	if t.Kind == fax.KindFiling {
		o.Text = e.ID // a receiver's words may name a patient, and must not outlive the fax
	}
	var values *fax.ActivityValues
	if e.Event.Kind == fax.EventReceived || e.Event.Kind == fax.EventAssigned {
		values = &fax.ActivityValues{Target: t.Address}
	}
	d.record(fax.Activity{
		At:     o.At,
		Who:    o.Node,
		Node:   o.Node,
		What:   clip(what, fax.MaxName),
		Object: cmp.Or(e.Event.Fax, e.Event.Alarm.ID),
		Detail: fmt.Sprintf("%s, to %s: %s", e.Event.Kind, t.Place(), o.Text),
		Values: values,
	})
	d.endFiling(e, stamp{"", o.Node, o.At}, false)
}

// retainDelivery adds e to the history of failed or of other ended deliveries, dropping the
// oldest entry if that history is full. Events for webhooks use retainEvent
// instead.
func (d *delta) retainDelivery(e fax.Delivery) {
	failed := e.State() == fax.DeliveryFailed
	if failed && e.Target.Kind == fax.KindFiling && e.Event.Kind != fax.EventTest {
		e.Text = reasonWithFax
	}
	switch {
	case failed && e.Target.Kind != fax.KindFiling:
		d.retainIn(failedLane, failedKept, e)
	case failed && e.Event.Kind != fax.EventTest && d.usesRevision9(): // it is the task of a team, so it raises no alarm
		d.retainIn(returnedLane, failedKept, e)
	default:
		d.retainIn(doneLane, doneKept, e)
	}
}

// retainIn appends e to a lane of inDelivered, and drops the entry that is kept places before it.
func (d *delta) retainIn(lane string, kept uint64, e fax.Delivery) {
	n := d.number(inMeta, keyDeliveries+lane) + 1
	d.put(inMeta, keyDeliveries+lane, []byte(number64(n)))
	d.putDelivery(inDelivered, lane+number64(n), e)
	if n > kept {
		d.takeDelivery(d.deliveryAt(inDelivered, lane+number64(n-kept)))
	}
}

// deliveriesAbout returns the deliveries of a fax, except its events for webhooks.
func (d *delta) deliveriesAbout(faxID string) (found []*storedDelivery) {
	prefix := byDeliveryFax + faxID + "\x00"
	for _, key := range d.keys(inDeliveryIndex, prefix) {
		if s := d.indexedDelivery(key[len(prefix):]); s != nil {
			found = append(found, s)
		}
	}
	return found
}

// deliveriesWhere returns the deliveries in the lanes with a prefix whose target matches.
func (d *delta) deliveriesWhere(in bucket, lanes string, matches func(fax.Target) bool) (found []*storedDelivery) {
	for _, key := range d.keys(in, lanes) {
		if s := d.deliveryAt(in, key); s != nil && matches(s.Target) {
			found = append(found, s)
		}
	}
	return found
}

func (d *delta) cancelDeliveries(deliveries []*storedDelivery, s stamp) error {
	for _, one := range deliveries {
		if _, err := (CancelDelivery{ID: one.ID, By: s.by, Node: s.node, At: s.at}).apply(d); err != nil {
			return err
		}
	}
	return nil
}

// dropDeliveries deletes the deliveries of a fax, except its events for webhooks.
func (d *delta) dropDeliveries(faxID string) {
	for _, s := range d.deliveriesAbout(faxID) {
		d.takeDelivery(s)
	}
}

// releaseDeliveries offers the pending deliveries of a removed node to the other nodes. Prints
// fail instead, because a queue of the same name at another site is another printer.
func (d *delta) releaseDeliveries(node string, at fax.Millis) {
	for _, key := range d.keys(inDeliveries, lanesOf(node)) {
		s := d.deliveryAt(inDeliveries, key)
		if s == nil {
			continue
		}
		d.takeDelivery(s)
		if s.Target.Node != "" || s.Target.Kind == KindPrinter {
			d.endDelivery(s.Delivery, Outcome{Node: node, At: at, Tries: s.Tries, Failed: true, Text: "the node " + node + " was removed before the delivery"})
			continue
		}
		s.Node, s.TakenFrom = "", node
		d.queueDelivery(s.Delivery)
	}
}
