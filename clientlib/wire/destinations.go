package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// Commands that manage webhooks, which receive fax events.
var (
	AskDestinations      = list[Done]("destinations", func(a *DestinationList) *[]fax.Destination { return &a.Destinations }, administrators, "lists the external receivers of events, such as webhooks")
	AskAddDestination    = once[AddDestination, Token]("add-destination", administrators, "returns the secret with which events are signed")
	AskDropDestination   = once[DestinationByName, Done]("drop-destination", administrators)
	AskEditDestination   = safe[EditDestination, Done]("edit-destination", administrators, "keeps the secret and the pending events")
	AskRotateSecret      = once[DestinationByName, Token]("rotate-secret", administrators, "returns the destination's new secret; events also carry a signature with the old one for 24 hours")
	AskDestinationHeader = safe[DestinationHeader, Done]("destination-header", administrators, "replaces or removes the header that authorizes the destination's requests")
	AskTestDestination   = once[DestinationByName, ByID]("test-destination", administrators, "sends a test event and returns the fax ID that the event carries")
	AskDeliveries        = list[DestinationByName](
		"deliveries",
		func(a *DeliveryList) *[]fax.Delivery { return &a.Deliveries },
		administrators,
		"lists the events recently sent to the destination, then the pending events",
	)
)

// AddDestination adds a webhook.
type AddDestination struct {
	Name    string          `msgpack:"n"`
	Kind    string          `msgpack:"k"`
	Address string          `msgpack:"a"`
	Events  []fax.EventKind `msgpack:"e"`

	Callbacks  bool   `msgpack:"cb,omitempty" needs:"callback URLs"` // see fax.Destination
	Header     string `msgpack:"h,omitempty" needs:"webhook headers"`
	Department string `msgpack:"dp,omitempty" needs:"webhooks of departments"`
	CA         string `msgpack:"ca,omitempty" needs:"private CAs for webhooks"`
}

// Check implements Message.
func (a *AddDestination) Check() error {
	var f validator
	f.destination(&fax.Destination{Name: a.Name, Kind: a.Kind, Address: a.Address, Events: a.Events, CA: a.CA})
	f.text("the department", a.Department, fax.MaxName)
	f.size("the header", len(a.Header), fax.MaxHeader)
	return f.err
}

// EditDestination changes a webhook.
type EditDestination struct {
	Name string              `msgpack:"n"`
	Edit fax.DestinationEdit `msgpack:"e"`
}

// Check implements Message. The desk checks the values.
func (e *EditDestination) Check() error { return fax.CheckName("destination", e.Name) }

// DestinationHeader sets the authorization header of a webhook.
type DestinationHeader struct {
	Name   string `msgpack:"n"`
	Header string `msgpack:"h"` // "Name: value", or "" to remove it
}

// Check implements Message.
func (h *DestinationHeader) Check() error {
	var f validator
	f.text("the destination's name", h.Name, fax.MaxName)
	f.size("the header", len(h.Header), fax.MaxHeader)
	return f.err
}

// DestinationByName names the webhook that a command applies to.
type DestinationByName struct {
	Name string `msgpack:"n"`
}

// Check implements Message.
func (b *DestinationByName) Check() error { return fax.CheckName("destination", b.Name) }

// DestinationList is one batch of webhooks.
type DestinationList struct {
	Destinations []fax.Destination `msgpack:"i"`
}

// Check implements Message.
func (l *DestinationList) Check() error {
	var f validator
	for i := range l.Destinations {
		f.destination(&l.Destinations[i])
	}
	return f.err
}

// DeliveryList is one batch of deliveries.
type DeliveryList struct {
	Deliveries []fax.Delivery `msgpack:"i"`
}

// Check implements Message.
func (l *DeliveryList) Check() error {
	var f validator
	for i := range l.Deliveries {
		d := &l.Deliveries[i]
		f.text("the delivery's id", d.ID, MaxID)
		f.text("the delivery's result", d.Text, fax.MaxReason)
		f.eventText(&d.Event)
		f.deliveryTarget(d.Target)
		f.text("the delivery's node", d.Node, fax.MaxName)
		f.text("the delivery's former node", d.TakenFrom, fax.MaxName)
	}
	return f.err
}

func (f *validator) destination(t *fax.Destination) {
	f.text("the destination's name", t.Name, fax.MaxName)
	f.text("the destination's kind", t.Kind, fax.MaxName)
	f.text("the address", t.Address, fax.MaxAddress)
	f.text("the header's name", t.HeaderName, fax.MaxName)
	f.size("the CA", len(t.CA), fax.MaxCA)
	f.text("the account", t.By, fax.MaxName)
	f.count("the events", len(t.Events), MaxList)
	for _, e := range t.Events {
		f.text("the event", string(e), fax.MaxName)
	}
}
