package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// RotateSecret replaces the secret of a webhook. Deliveries are also signed with the
// replaced secret until the time Until. Nodes that support this command also support callback
// webhooks, and the labels, sender ID and callback URL of a job.
type RotateSecret struct {
	Name   string     `msgpack:"n"`
	Secret string     `msgpack:"s"`
	Until  fax.Millis `msgpack:"u"`
	By     string     `msgpack:"b"`
	Node   string     `msgpack:"d"`
	At     fax.Millis `msgpack:"t"`
}

func (c RotateSecret) apply(d *delta) (*fax.Job, error) {
	r, err := d.webhook(c.Name)
	switch {
	case err != nil:
		return nil, err
	case c.Secret == "" || len(c.Secret) > fax.MaxAddress:
		return nil, fax.Errorf(fax.Invalid, "a secret must have 1 to %d bytes", fax.MaxAddress)
	case c.Secret == r.Secret:
		return nil, nil
	}
	r.Secret, r.OldSecret, r.OldUntil = c.Secret, r.Secret, c.Until
	d.store(inWebhooks, fax.Fold(r.Name), *r)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "rotate-" + r.Kind, Object: r.Name})
	return nil, nil
}

// SetDestinationHeader replaces the authorization header of a webhook, or removes it if
// HeaderName is empty. Pending deliveries get the new header.
type SetDestinationHeader struct {
	Name         string     `msgpack:"n"`
	Address      string     `msgpack:"a"` // for which the header was entered
	HeaderName   string     `msgpack:"h"`
	SealedHeader []byte     `msgpack:"s"` // see PutDestination
	By           string     `msgpack:"b"`
	Node         string     `msgpack:"d"`
	At           fax.Millis `msgpack:"t"`
}

func (c SetDestinationHeader) apply(d *delta) (*fax.Job, error) {
	r, err := d.webhook(c.Name)
	if err != nil {
		return nil, err
	}
	if r.Address != c.Address { // removed and added again meanwhile
		return nil, errNotFound("destination", c.Name)
	}
	r.HeaderName, r.SealedHeader = c.HeaderName, c.SealedHeader
	d.store(inWebhooks, fax.Fold(r.Name), *r)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-webhook-header", Object: r.Name, Detail: cmp.Or(c.HeaderName, "removed")})
	return nil, nil
}

// SealedFor returns the text that is authenticated with the encrypted header of t. The header
// therefore opens for no other address.
func SealedFor(t fax.Destination) string { return t.Kind + "\x00" + t.Address + "\x00" + t.HeaderName }

// notifyCallback queues a job's event for delivery to the job's callback URL. It does nothing
// unless a webhook allows that URL, or did before it moved, and subscribes to the event.
func (d *delta) notifyCallback(url string, e fax.Event) {
	if url == "" || d.tentative != 0 && !d.merged() {
		return
	}
	if to, ok := d.callbackWebhook(url); ok && slices.Contains(to.Events, e.Kind) {
		if r, err := d.webhook(to.Name); err == nil {
			d.deliver(r, e)
		}
	}
}

// callbackWebhook returns the webhook that allows a callback URL, or did so before it moved.
func (d *delta) callbackWebhook(url string) (fax.Destination, bool) {
	var destinations, moved []fax.Destination
	for _, r := range all[webhookRecord](d, inWebhooks) {
		destinations = append(destinations, r.Destination)
		for _, address := range r.FormerAddresses {
			r.Address = address
			moved = append(moved, r.Destination)
		}
	}
	return fax.CallbackDestination(append(destinations, moved...), url)
}
