package fax

// Events of the deliveries that carry a delivery status notification. Like EventMailRefused, they
// are only mailed.
const (
	EventDSNDelivered EventKind = "dsn-delivered"
	EventDSNFailed    EventKind = "dsn-failed"
)

// DSN is a mail's request for a delivery status notification (RFC 3461) when its fax ends.
type DSN struct {
	To         string         `msgpack:"t"`           // the envelope sender
	EnvelopeID string         `msgpack:"e,omitempty"` // the decoded ENVID
	Recipients []DSNRecipient `msgpack:"r"`           // the mail's addresses that lead to the fax's number
}

// DSNRecipient is an envelope recipient and the outcomes to report for it.
type DSNRecipient struct {
	Address  string `msgpack:"a"`
	Original string `msgpack:"o,omitempty"` // the decoded address in ORCPT
	Success  bool   `msgpack:"s,omitempty"`
	Failure  bool   `msgpack:"f,omitempty"`
}

// For returns the recipients that a notification of the given kind lists. d may be nil.
func (d *DSN) For(kind EventKind) (listed []DSNRecipient) {
	if d == nil {
		return nil
	}
	for _, r := range d.Recipients {
		if r.Success && kind == EventDSNDelivered || r.Failure && kind == EventDSNFailed {
			listed = append(listed, r)
		}
	}
	return listed
}
