package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// Commands for the delivery queue.
var (
	AskFindDeliveries = list[FindDeliveries](
		"find-deliveries",
		func(a *DeliveryList) *[]fax.Delivery { return &a.Deliveries },
		administrators,
		"lists deliveries of all kinds: the failed ones, the pending ones, then the rest",
	)
	AskRepeatDelivery = once[RepeatDelivery, Done]("repeat-delivery", administrators, "queues a delivery again, optionally for another target")
	AskCancelDelivery = once[CancelDelivery, Done]("cancel-delivery", administrators)
)

// FindDeliveries selects deliveries.
type FindDeliveries struct {
	Filter fax.DeliveryFilter `msgpack:"f"`
}

// Check implements Message.
func (q *FindDeliveries) Check() error {
	var f validator
	f.text("the state", string(q.Filter.State), fax.MaxName)
	f.text("the kind", q.Filter.Kind, fax.MaxName)
	f.text("the fax's ID", q.Filter.Fax, MaxID)
	return f.err
}

// RepeatDelivery queues a delivery again. Unless To is zero, To replaces the delivery's target.
type RepeatDelivery struct {
	ID string     `msgpack:"i"`
	To fax.Target `msgpack:"g,omitempty"`
}

// Check implements Message.
func (q *RepeatDelivery) Check() error {
	var f validator
	f.text("the delivery's id", q.ID, MaxID)
	f.deliveryTarget(q.To)
	return f.err
}

// CancelDelivery gives up a pending or failed delivery.
type CancelDelivery struct {
	ID string `msgpack:"i"`
}

// Check implements Message.
func (q *CancelDelivery) Check() error {
	var f validator
	f.text("the delivery's id", q.ID, MaxID)
	return f.err
}

func (f *validator) deliveryTarget(t fax.Target) {
	f.text("the target's address", t.Address, fax.MaxTargetAddress)
	for _, name := range []string{t.Kind, t.Node, t.Department, t.Rule} {
		f.text("a name in the target", name, fax.MaxName)
	}
}
