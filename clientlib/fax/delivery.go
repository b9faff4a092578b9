package fax

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Kinds of delivery targets, in addition to KindWebhook.
const (
	KindPrinter = "printer"
	KindFolder  = "folder"
	KindMail    = "mail"
)

// DeliveryKinds returns all kinds of delivery targets.
func DeliveryKinds() []string {
	return []string{KindPrinter, KindFolder, KindMail, KindWebhook, KindFiling}
}

// Limits on delivery targets.
const (
	MaxTargets       = 32  // per received fax
	MaxTargetAddress = 256 // bytes
)

// Target is the place outside the cluster to which a fax or an event is delivered.
type Target struct {
	Kind string `msgpack:"k" json:"kind"` // "printer", "folder", "mail", "webhook" or "filing"
	// Address is a print queue, a mail address, or the name of a folder, webhook or destination.
	Address string `msgpack:"a" json:"address"`
	// Node is the only node that may make the delivery, or "" for any node that is able to.
	Node string `msgpack:"d,omitempty" json:"node,omitempty"`
	// Link requests a link to the fax instead of its pages.
	Link bool `msgpack:"l,omitempty" json:"link,omitempty"`

	Department string `msgpack:"p,omitempty" json:"department,omitempty"` // the department whose printer this is
	Rule       string `msgpack:"r,omitempty" json:"rule,omitempty"`       // the routing rule that chose the target
}

// ParseTarget returns the target of the given kind at address. The address of a printer or folder
// may start with a node's name and a slash, as in "south/hall".
func ParseTarget(kind, address string) (Target, error) {
	t := Target{Kind: kind, Address: address}
	if node, name, ok := strings.Cut(address, "/"); ok && node != "" && t.NeedsPages() {
		t.Node, t.Address = node, name
	}
	return t, t.Check()
}

// Check returns an error if t is malformed. It does not check that the target exists.
func (t Target) Check() error {
	if err := CheckName("kind of delivery", t.Kind); err != nil {
		return err
	}
	if t.Node != "" {
		if err := CheckName("node", t.Node); err != nil {
			return err
		}
	}
	if t.Address == "" || len(t.Address) > MaxTargetAddress || !utf8.ValidString(t.Address) || strings.ContainsFunc(t.Address, unicode.IsControl) {
		return Errorf(Invalid, "invalid %s address %.80q: use 1 to %d bytes of text without control characters", t.Kind, t.Address, MaxTargetAddress)
	}
	switch t.Kind {
	case KindPrinter:
		_, _, err := CutPrinter(t.Place())
		return err
	case KindFolder:
		return CheckName("folder", t.Address)
	case KindMail:
		return CheckMailAddress(t.Address)
	}
	return nil
}

// NeedsPages reports whether t is a printer or folder. Those accept only received faxes with at
// least one page.
func (t Target) NeedsPages() bool { return t.Kind == KindPrinter || t.Kind == KindFolder }

// Place returns the address in the form that ParseTarget accepts.
func (t Target) Place() string {
	if t.Node == "" {
		return t.Address
	}
	return t.Node + "/" + t.Address
}

// String returns the target's kind and address, as in "printer south/hall".
func (t Target) String() string { return t.Kind + " " + t.Place() }

// IsZero reports whether t is the zero Target.
func (t Target) IsZero() bool { return t == Target{} }

// Delivery is the state of passing one fax or event to a target.
type Delivery struct {
	ID     string `msgpack:"i" json:"id"`                         // stays the same across retries
	Event  Event  `msgpack:"e" json:"event"`                      // the event that caused the delivery
	Tries  int    `msgpack:"n,omitempty" json:"tries"`            // number of attempts so far
	Next   Millis `msgpack:"x,omitempty" json:"next,omitempty"`   // time of the next retry
	Ended  Millis `msgpack:"t,omitempty" json:"ended,omitempty"`  // 0 while pending
	Failed bool   `msgpack:"l,omitempty" json:"failed,omitempty"` // ended without success
	Text   string `msgpack:"s,omitempty" json:"text,omitempty"`   // result of the last attempt

	Target Target `msgpack:"g,omitempty" json:"target,omitzero"` // where the fax or event goes
	// Node is the node responsible for the delivery. It is "" for a webhook, which the leader
	// calls, and while no node is able to make the delivery.
	Node      string `msgpack:"d,omitempty" json:"node,omitempty"`
	TakenFrom string `msgpack:"f,omitempty" json:"taken_from,omitempty"` // a lost node that may have made the delivery
	Requeued  Millis `msgpack:"q,omitempty" json:"requeued,omitempty"`   // when an administrator last repeated or redirected the delivery
	Repeats   int    `msgpack:"r,omitempty" json:"repeats,omitempty"`    // how often the delivery was redirected, or repeated after its end
	Cancelled bool   `msgpack:"c,omitempty" json:"cancelled,omitempty"`  // an administrator gave up the delivery; Failed is set too
}

// Since returns the time at which the delivery was last queued.
func (d Delivery) Since() Millis { return max(d.Event.At, d.Requeued) }

// Result returns the result of the last attempt, or the reason why no attempt is made.
func (d Delivery) Result() string {
	if d.Ended == 0 && d.Node == "" && !d.Target.IsZero() && d.Target.Kind != KindWebhook {
		return "no running node is configured for this " + d.Target.Kind
	}
	return d.Text
}

// MaxDeliveriesListed is the maximum length of a list of deliveries.
const MaxDeliveriesListed = 1000

// DeliveryState is the stage that a Delivery has reached.
type DeliveryState string

// Delivery states.
const (
	DeliveryPending   DeliveryState = "pending"
	DeliveryFailed    DeliveryState = "failed"
	DeliveryDone      DeliveryState = "delivered"
	DeliveryCancelled DeliveryState = "cancelled"
)

// DeliveryStates lists all delivery states.
var DeliveryStates = []DeliveryState{DeliveryPending, DeliveryFailed, DeliveryDone, DeliveryCancelled}

// State returns the stage that the delivery has reached.
func (d Delivery) State() DeliveryState {
	switch {
	case d.Ended == 0:
		return DeliveryPending
	case d.Cancelled:
		return DeliveryCancelled
	case d.Failed:
		return DeliveryFailed
	}
	return DeliveryDone
}

// DeliveryFilter selects deliveries. An empty field matches every delivery.
type DeliveryFilter struct {
	State DeliveryState `msgpack:"s,omitempty" json:"state,omitempty"`
	Kind  string        `msgpack:"k,omitempty" json:"kind,omitempty"`
	Fax   string        `msgpack:"f,omitempty" json:"fax,omitempty"`

	To    string `msgpack:"a,omitempty" json:"to,omitempty" needs:"delivery filters"`    // Target.Address
	From  Millis `msgpack:"b,omitempty" json:"from,omitempty" needs:"delivery filters"`  // the event is not older
	Until Millis `msgpack:"u,omitempty" json:"until,omitempty" needs:"delivery filters"` // the event is older
}

// Matches reports whether f selects d.
func (f DeliveryFilter) Matches(d Delivery) bool {
	return (f.State == "" || f.State == d.State()) && (f.Kind == "" || f.Kind == d.Target.Kind) && (f.Fax == "" || f.Fax == d.Event.Fax) &&
		(f.To == "" || Fold(f.To) == Fold(d.Target.Address)) && (f.From == 0 || d.Event.At >= f.From) && (f.Until == 0 || d.Event.At < f.Until)
}
