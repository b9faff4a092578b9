package ledger

import (
	"bytes"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// maxFormerAddresses limits webhookRecord.FormerAddresses.
const maxFormerAddresses = 8

// EditDestination changes a webhook, which keeps its secret and its deliveries. Nil fields keep their values.
type EditDestination struct {
	Name   string          `msgpack:"n"`
	Events []fax.EventKind `msgpack:"e,omitempty"`
	Owner  *string         `msgpack:"o,omitempty"`
	CA     *string         `msgpack:"c,omitempty"`
	// To replaces From. The command fails with Conflict if the webhook no longer has From.
	From Endpoint   `msgpack:"f"`
	To   Endpoint   `msgpack:"g"`
	By   string     `msgpack:"b"`
	Node string     `msgpack:"d"`
	At   fax.Millis `msgpack:"t"`
}

// Endpoint is the address of a webhook, with the header that is encrypted for it.
type Endpoint struct {
	Address      string `msgpack:"a"`
	HeaderName   string `msgpack:"h,omitempty"`
	SealedHeader []byte `msgpack:"s,omitempty"`
}

// EndpointOf returns the endpoint of a webhook, or a NotFound error.
func (l *Ledger) EndpointOf(name string) (Endpoint, error) {
	r, err := read[webhookRecord](l, inWebhooks, fax.Fold(name), "destination", name)
	return Endpoint{r.Address, r.HeaderName, r.SealedHeader}, err
}

func (c EditDestination) apply(d *delta) (*fax.Job, error) {
	r, err := d.webhook(c.Name)
	if err != nil {
		return nil, err
	}
	if r.Address != c.From.Address || !bytes.Equal(r.SealedHeader, c.From.SealedHeader) {
		return nil, fax.Errorf(fax.Conflict, "somebody else has just changed the webhook %s", r.Name)
	}
	if c.Owner != nil {
		o := d.owner(*c.Owner)
		r.By, r.Born = o.Name, o.Born
		if !d.has(inAccounts, fax.Fold(*c.Owner)) || d.suspended(*r) {
			return nil, fax.Errorf(fax.Invalid, "the owner of a webhook must be an enabled administrator or application")
		}
	}
	if r.Callbacks && c.To.Address != r.Address && !slices.Contains(r.FormerAddresses, r.Address) {
		r.FormerAddresses = append(r.FormerAddresses[max(len(r.FormerAddresses)+1-maxFormerAddresses, 0):], r.Address)
	}
	r.Address, r.HeaderName, r.SealedHeader, r.HostOnly = c.To.Address, c.To.HeaderName, c.To.SealedHeader, true
	if len(c.Events) > 0 {
		r.Events = c.Events
	}
	if c.CA != nil {
		r.CA = *c.CA
	}
	d.store(inWebhooks, fax.Fold(r.Name), *r)
	detail := r.recordedAddress() + ": " + eventList(r.Events) + "; " + r.Owner()
	if r.HeaderName != "" {
		detail += "; " + r.HeaderName
	}
	if r.CA != "" {
		detail += "; CA " + derivedID(r.CA)
	}
	d.record(stamp{c.By, c.Node, c.At}.entry("set-webhook", r.Name, detail), d.owner(r.Owner()))
	return nil, nil
}
