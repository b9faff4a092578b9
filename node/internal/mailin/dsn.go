package mailin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/emersion/go-smtp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Maximum lengths of ENVID and ORCPT (RFC 3461, 4.4 and 4.2).
const (
	maxEnvelopeID = 100
	maxOriginal   = 500
)

var errLongParameter = &smtp.SMTPError{Code: 501, EnhancedCode: smtp.EnhancedCode{5, 5, 4},
	Message: fmt.Sprintf("ENVID may have at most %d characters, and the address and ORCPT %d each", maxEnvelopeID, maxOriginal)}

// noteDSN records the notifications that a RCPT command requests. Without NOTIFY, failures are reported
// to a client that has used ENVID or RET. Other senders get the ordinary mail about the outcome.
func (s *session) noteDSN(to string, o *smtp.RcptOptions) error {
	r := fax.DSNRecipient{Address: to, Original: o.OriginalRecipient, Success: slices.Contains(o.Notify, smtp.DSNNotifySuccess),
		Failure: slices.Contains(o.Notify, smtp.DSNNotifyFailure) || len(o.Notify) == 0 && s.usesDSN}
	switch {
	case !r.Success && !r.Failure || s.dsn.To == "":
	case max(len(r.Address), len(r.Original)) > maxOriginal:
		return errLongParameter
	case !slices.Contains(s.dsn.Recipients, r):
		s.dsn.Recipients = append(s.dsn.Recipients, r)
	}
	return nil
}

const noteForeignSender = "no delivery notification will be sent, because the envelope sender is not an address of the account"

// requestDSN adds the notifications that the sender has requested for r to the fax. A client that has
// logged in can name any envelope sender, which must not make the cluster mail a stranger.
func (f *outgoing) requestDSN(from Sender, r recipient) {
	for _, to := range from.dsn.Recipients {
		if to.Address != r.address {
			continue
		}
		sender := withoutBounceTag(from.dsn.To)
		if fax.CheckMailAddress(from.dsn.To) != nil || !from.Settings.HasSender(sender) && !strings.EqualFold(sender, from.Settings.Address) {
			if !slices.Contains(f.Notes, noteForeignSender) {
				f.Notes = append(f.Notes, noteForeignSender)
			}
			return
		}
		if f.DSN == nil {
			f.DSN = &fax.DSN{To: from.dsn.To, EnvelopeID: from.dsn.EnvelopeID}
		}
		if r.inGroup { // one member's outcome is not the group's
			to.Address = strings.ReplaceAll(fax.RedactNumber(r.number), " ", "") + "@" + domainOf(to.Address)
		}
		if !slices.Contains(f.DSN.Recipients, to) {
			f.DSN.Recipients = append(f.DSN.Recipients, to)
		}
	}
}
