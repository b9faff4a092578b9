package sending

import (
	"cmp"
	"net/url"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// hasJobOptions reports whether a submission has labels, a sender ID or a callback URL.
func hasJobOptions(o fax.Order) bool {
	return len(o.Labels) > 0 || o.SenderID != "" || o.Callback != ""
}

// checkJobOptions validates the labels, sender ID and callback URL of a submission.
func (s Sending) checkJobOptions(o fax.Order) error {
	if !hasJobOptions(o) {
		return nil
	}
	if err := cmp.Or(fax.CheckLabels(o.Labels), fax.CheckSenderID(o.SenderID)); err != nil || o.Callback == "" {
		return err
	}
	if _, err := url.Parse(o.Callback); err != nil {
		return fax.Errorf(fax.Invalid, "the callback URL %.100q is malformed", o.Callback)
	}
	destinations, err := s.Ledger.Destinations()
	if _, allowed := fax.CallbackDestination(destinations, o.Callback); err == nil && !allowed {
		err = fax.Errorf(fax.NotAllowed, "the callback URL %.100q is not below an allowed address; an administrator can allow one with: faxmesh admin webhook add NAME ADDRESS --callbacks", o.Callback)
	}
	return err
}

// inheritJobOptions gives a resend the labels, sender ID and callback URL of the earlier job,
// unless another account resends it.
func inheritJobOptions(resend *fax.Job, earlier fax.Job) {
	if resend.Owner == earlier.Owner {
		resend.Labels, resend.SenderID, resend.Callback = earlier.Labels, earlier.SenderID, earlier.Callback
	}
}
