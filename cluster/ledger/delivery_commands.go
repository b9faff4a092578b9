package ledger

import (
	"cmp"
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for the delivery queue.
type (
	// Enqueue queues an event for a target. Repeating the command has no effect while the ledger
	// retains the delivery.
	Enqueue struct {
		Target fax.Target `msgpack:"g"`
		Event  fax.Event  `msgpack:"e"`
	}
	// SettleDelivery records the outcome of a delivery attempt. It does nothing if the delivery
	// has ended or was redirected since the attempt began.
	SettleDelivery struct {
		ID      string `msgpack:"i"`
		Repeats int    `msgpack:"r,omitempty"` // fax.Delivery.Repeats when the attempt began
		Outcome `msgpack:",inline"`
	}
	// MoveDeliveries makes node To responsible for pending deliveries. If To is "", they are
	// offered to all nodes. It skips those that no longer belong to From or name their node.
	MoveDeliveries struct {
		IDs  []string `msgpack:"i"`
		From string   `msgpack:"f"`
		To   string   `msgpack:"o"`
		// Unsent means that From itself passes the deliveries on, and has made none of them.
		Unsent bool `msgpack:"u,omitempty"`
	}
	// RepeatDelivery queues an ended delivery again, or makes a pending one due. Unless To is
	// zero, To replaces the delivery's target.
	RepeatDelivery struct {
		ID   string     `msgpack:"i"`
		To   fax.Target `msgpack:"g,omitempty"`
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
	// CancelDelivery gives up a pending or failed delivery, which ends its alarm.
	CancelDelivery struct {
		ID   string     `msgpack:"i"`
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
	// MergeQueues moves the pending prints of earlier releases into the delivery queue. From
	// then on new prints go there too, and nodes without quorum deliver their own events.
	MergeQueues struct{}
)

// attemptMargin allows for the clocks of two nodes and for a commit, in milliseconds.
const attemptMargin = 3000

// MaxMoved is the maximum number of IDs in a MoveDeliveries.
const MaxMoved = 200

func (c Enqueue) apply(d *delta) (*fax.Job, error) {
	if d.merging() && (d.has(inDeleted, refJob+c.Event.Fax) || d.has(inDeleted, refReceived+c.Event.Fax)) {
		return nil, nil // deleting a fax also deletes its deliveries
	}
	d.enqueue(c.Target, c.Event)
	return nil, nil
}

func (c SettleDelivery) apply(d *delta) (*fax.Job, error) {
	s := d.indexedDelivery(c.ID)
	switch succeeded := c.Next == 0 && !c.Failed; {
	case s != nil && succeeded && d.isCancelledFiling(s.Delivery): // the cancellation came too late
		d.takeDelivery(s)
		s.Cancelled = false
		c.Text = d.noteAttempt(s.Delivery, c.Outcome)
		d.endDelivery(s.Delivery, c.Outcome)
	case s == nil || s.Repeats != c.Repeats || s.Ended != 0:
	case s.webhook() != "":
		d.noteEvent(s, c.Outcome)
	case s.Node != c.Node && !succeeded: // the node that took over makes its own attempts
	case c.Next != 0:
		s.Tries, s.Next, s.Text = c.Tries, c.Next, clip(d.noteAttempt(s.Delivery, c.Outcome), fax.MaxReason)
		d.store(s.in, s.key, s.Delivery)
	default:
		d.takeDelivery(s)
		c.Text = d.noteAttempt(s.Delivery, c.Outcome)
		d.endDelivery(s.Delivery, c.Outcome)
	}
	return nil, nil
}

func (c MoveDeliveries) apply(d *delta) (*fax.Job, error) {
	if c.To != "" && !d.has(inNodes, c.To) {
		return nil, errNotFound("node", c.To)
	}
	for _, id := range c.IDs[:min(len(c.IDs), MaxMoved)] {
		s := d.indexedDelivery(id)
		if s == nil || s.Ended != 0 || s.webhook() != "" || s.Node != c.From || s.Target.Node != "" {
			continue
		}
		d.takeDelivery(s)
		s.Node, s.Next = c.To, 0
		if c.From != "" && c.To != "" && !c.Unsent {
			s.TakenFrom = c.From
		}
		d.queueDelivery(s.Delivery)
	}
	return nil, nil
}

func (c RepeatDelivery) apply(d *delta) (*fax.Job, error) {
	s, err := d.delivery(c.ID)
	if err != nil {
		return nil, err
	}
	if c.To.Kind == fax.KindFiling && d.usesRevision8() || s.Target.Kind == fax.KindFiling && !c.To.IsZero() {
		return nil, errFileAgain()
	}
	if s.Target.Kind == fax.KindFiling && s.Ended != 0 {
		if err := d.repeatFiling(s.Delivery, stamp{c.By, c.Node, c.At}); err != nil {
			return nil, err
		}
	}
	e, webhook := s.Delivery, s.webhook()
	what, from := "repeat-delivery", d.targetOf(s)
	e.Target = from
	if !c.To.IsZero() {
		if err := d.checkRedirect(s, c.To); err != nil {
			return nil, err
		}
		what, e.Target, e.Node = "redirect-delivery", c.To, cmp.Or(c.To.Node, e.Event.Node)
		if webhook != "" {
			webhook = c.To.Address
		}
	}
	e.Requeued, e.Tries, e.Next, e.Ended, e.Failed, e.Cancelled, e.Text = c.At, 0, 0, 0, false, false, ""
	if s.Ended == 0 && c.To.IsZero() {
		d.putDelivery(s.in, s.key, e)
	} else {
		d.takeDelivery(s)
		e.Repeats, e.TakenFrom = e.Repeats+1, ""
		if webhook != "" || !d.has(inNodes, e.Node) {
			e.Node = ""
		}
		if webhook != "" {
			d.putDelivery(inDeliveries, deliveryKey(webhook, d.nextDelivery()|afterTests), e)
		} else {
			d.queueDelivery(e)
		}
	}
	detail := fmt.Sprintf("%s, to %s", e.ID, e.Target)
	if !c.To.IsZero() {
		detail += " instead of " + from.String()
	}
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: what, Object: e.Event.Fax, Detail: clip(detail, maxDetail)})
	return nil, nil
}

// targetOf returns the target of a delivery, which older records do not include.
func (d *delta) targetOf(s *storedDelivery) fax.Target {
	if name := s.webhook(); name != "" {
		if r := load[webhookRecord](d, inWebhooks, name); r != nil {
			return r.target()
		}
	}
	return s.Target
}

// checkRedirect returns an error unless the target can accept the delivery.
func (d *delta) checkRedirect(s *storedDelivery, to fax.Target) error {
	if err := to.Check(); err != nil {
		return err
	}
	if s.webhook() != "" {
		r, err := d.webhook(to.Address)
		if err != nil || r.Kind != to.Kind {
			return fax.Errorf(fax.Invalid, "delivery %s is an event for %s; it can be redirected only to another existing %s", s.ID, d.targetOf(s), d.targetOf(s).Kind)
		}
		return nil
	}
	f := load[receivedRecord](d, inReceived, s.Event.Fax)
	switch {
	case to.Kind == fax.KindWebhook:
		return fax.Errorf(fax.Invalid, "delivery %s cannot be redirected to a webhook, which receives only the events that it subscribes to", s.ID)
	case to.Kind != s.Target.Kind && (f == nil || f.Fax.Pages == 0):
		return fax.Errorf(fax.Invalid, "delivery %s has no pages; it can be redirected only to another %s address", s.ID, s.Target.Kind)
	case to.Node != "" && !d.has(inNodes, to.Node):
		return errNotFound("node", to.Node)
	}
	return nil
}

func (c CancelDelivery) apply(d *delta) (*fax.Job, error) {
	s, err := d.delivery(c.ID)
	if err != nil {
		return nil, err
	}
	if state := s.State(); state == fax.DeliveryDone || state == fax.DeliveryCancelled {
		return nil, fax.Errorf(fax.Conflict, "delivery %s is already %s", s.ID, state)
	}
	resting := s.Text == reasonWithFax && s.Next > c.At+attemptMargin // a refused paper, whose next attempt has not begun
	d.takeDelivery(s)
	s.Next, s.Ended, s.Failed, s.Cancelled = 0, max(c.At, 1), true, true
	if name := s.webhook(); name != "" {
		d.retainEvent(name, s.Delivery)
	} else {
		d.retainDelivery(s.Delivery)
	}
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "cancel-delivery", Object: s.Event.Fax,
		Detail: clip(fmt.Sprintf("%s, to %s", s.ID, d.targetOf(s)), maxDetail)})
	d.endFiling(s.Delivery, stamp{c.By, c.Node, c.At}, !resting)
	return nil, nil
}

func (MergeQueues) apply(d *delta) (*fax.Job, error) {
	d.put(inMeta, keyMerged, []byte{1})
	for _, p := range all[Print](d, inPrints) {
		d.delete(inPrints, p.key())
		if f := load[receivedRecord](d, inReceived, p.Fax); f != nil {
			d.enqueue(d.printerOf(p, f.Node), f.event(fax.EventReceived, f.Node, f.At))
		}
	}
	return nil, nil
}

// merged reports whether the legacy print queue has been merged into the delivery queue; see
// [MergeQueues].
func (d *delta) merged() bool { return d.has(inMeta, keyMerged) }

// NeedsMerge reports whether the migration command [MergeQueues] is due: it has not been
// applied, and the cluster has pending print jobs or webhooks.
func (l *Ledger) NeedsMerge() (needed bool, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		needed = !d.merged() && d.size(inPrints, "")+d.size(inWebhooks, "") > 0
		return nil
	})
	return needed, err
}
