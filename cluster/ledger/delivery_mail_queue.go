package ledger

import (
	"cmp"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for the mails in the delivery queue.
type (
	// BounceMail fails the delivery of a mail that the mail server accepted and later returned. It
	// does nothing if the delivery has failed, or was repeated since that mail.
	BounceMail struct {
		ID      string     `msgpack:"i"`
		Repeats int        `msgpack:"r,omitempty"`
		Status  string     `msgpack:"s,omitempty"` // such as 5.1.1 (RFC 3463)
		Node    string     `msgpack:"d"`
		At      fax.Millis `msgpack:"t"`
	}
	// MergeMail makes the mails of accounts and of routing rules one path. From then on an address
	// gets one mail about a received fax, and no pages if either asks for a link only.
	MergeMail struct{}
)

// keyMailMerged is present in inMeta once MergeMail has been applied.
const keyMailMerged = "mailmerged"

func (c BounceMail) apply(d *delta) (*fax.Job, error) {
	s := d.indexedDelivery(c.ID)
	if s == nil || !d.isMail(s.Target) {
		return nil, errNotFound("delivery", c.ID)
	}
	if s.Repeats == c.Repeats && !s.Failed {
		d.takeDelivery(s)
		d.endDelivery(s.Delivery, Outcome{Node: c.Node, At: c.At, Tries: max(s.Tries, 1), Failed: true,
			Text: "the mail bounced with the status " + cmp.Or(clip(c.Status, len("5.123.123")), "unknown")})
	}
	return nil, nil
}

func (d *delta) isMail(t fax.Target) bool {
	r, _ := d.filingDestination(t.Address)
	return t.Kind == fax.KindMail || t.Kind == fax.KindFiling && orZero(r).Kind == fax.KindMail
}

func (MergeMail) apply(d *delta) (*fax.Job, error) {
	d.put(inMeta, keyMailMerged, []byte{1})
	return nil, nil
}

// NeedsMailMerge reports whether the migration command [MergeMail] is due: it has not been applied,
// and an account has a mail address.
func (l *Ledger) NeedsMailMerge() (needed bool, err error) {
	err = l.view(func(st state) error {
		first, _ := st.cursor(inMailAccounts).Seek(nil)
		needed = first != nil && !st.has(inMeta, keyMailMerged)
		return nil
	})
	return needed, err
}

// mergeMail returns the delivery to queue in place of one. If one is a mail about a received fax, its
// ID ignores the case of the address, and it is merged with the same mail in the other form: with
// pages or with a link only. The result may be a delivery that the ledger already has.
func (d *delta) mergeMail(one fax.Delivery) fax.Delivery {
	if one.Target.Kind != fax.KindMail || mailTopics[one.Event.Kind] != fax.MailReceived || !d.has(inMeta, keyMailMerged) {
		return one
	}
	id := func(e fax.Event, link bool) string {
		return deliveryID(fax.Target{Kind: fax.KindMail, Address: strings.ToLower(one.Target.Address), Link: link}, e)
	}
	hasLink := func(e fax.Event) bool { return d.has(inDeliveryIndex, byDeliveryID+id(e, true)) }
	if f := load[receivedRecord](d, inReceived, one.Event.Fax); hasLink(one.Event) || f != nil && hasLink(f.event(fax.EventReceived, f.Node, f.At)) {
		one.Target.Link = true // also when the fax is assigned later
	}
	if pages := d.indexedDelivery(id(one.Event, false)); one.Target.Link && pages != nil && pages.Ended == 0 {
		d.takeDelivery(pages)
		one = pages.Delivery // a rule's mail does not depend on an account's rights
		one.Target.Link = true
	}
	one.ID = id(one.Event, one.Target.Link)
	return one
}
