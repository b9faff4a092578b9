package mailout

import (
	"fmt"
	"mime/multipart"
	"net/mail"
	"net/textproto"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// report is the machine-readable content of a delivery status notification.
type report struct {
	request *fax.DSN
	event   fax.Event
	job     fax.Job
}

// DSN returns the delivery status notification (RFC 3464) for e, whose kind is fax.EventDSNDelivered
// or fax.EventDSNFailed. Its text is that of Notice.
func DSN(request *fax.DSN, e fax.Event, j fax.Job, link string, zone *time.Location) Message {
	outcome := e
	if outcome.Kind = fax.EventFailed; e.Kind == fax.EventDSNDelivered {
		outcome.Kind = fax.EventSent
	}
	m := Notice(outcome, j, link, zone)
	m.report = &report{request, e, j}
	return m
}

// writeReport adds the second and third part of a notification. The original mail is not stored, so
// the third has only the header fields that identify it, whatever RET asked for.
func (m *Message) writeReport(parts *multipart.Writer) {
	r := m.report
	w, _ := parts.CreatePart(textproto.MIMEHeader{"Content-Type": {"message/delivery-status"}})
	writeField(w, "Original-Envelope-Id", r.request.EnvelopeID)
	writeField(w, "Reporting-MTA", "dns; "+m.From[strings.LastIndex(m.From, "@")+1:])
	writeField(w, "Arrival-Date", r.job.Submitted.Time().In(m.Date.Location()).Format(time.RFC1123Z))
	for _, to := range r.request.For(r.event.Kind) {
		fmt.Fprint(w, "\r\n")
		writeField(w, "Original-Recipient", typedAddress(to.Original))
		quoted := (&mail.Address{Address: to.Address}).String()
		writeField(w, "Final-Recipient", typedAddress(strings.Trim(quoted, "<>")))
		if r.event.Kind == fax.EventDSNDelivered {
			fmt.Fprint(w, "Action: delivered\r\nStatus: 2.0.0\r\n")
		} else {
			fmt.Fprint(w, "Action: failed\r\nStatus: 5.0.0\r\n")
			writeField(w, "Diagnostic-Code", fmt.Sprintf("X-Fax; %.900s", escape(r.event.Text, "")))
		}
		writeField(w, "Final-Log-ID", r.job.ID)
	}
	w, _ = parts.CreatePart(textproto.MIMEHeader{"Content-Type": {"text/rfc822-headers"}})
	writeField(w, "Message-ID", m.InReplyTo)
	writeField(w, "Subject", encodeSubject(r.job.Title))
}

// typedAddress returns a mail address with its type, in ASCII (RFC 6533, section 3).
func typedAddress(address string) string {
	switch address {
	case "":
		return ""
	case escape(address, ""):
		return "rfc822;" + address
	}
	return "utf-8;" + escape(address, ` \+=`)
}

// escape writes the characters of s that are in special or are not printable ASCII as \x{HEX}.
func escape(s, special string) string {
	var b strings.Builder
	for _, r := range s {
		if r < ' ' || r > '~' || strings.ContainsRune(special, r) {
			fmt.Fprintf(&b, `\x{%02X}`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}
