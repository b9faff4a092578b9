package mailout

import (
	"bytes"
	"io"
	"mime"
	"mime/multipart"
	"net/mail"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestDSNFormat(t *testing.T) {
	request := &fax.DSN{EnvelopeID: "QQ+1", Recipients: []fax.DSNRecipient{{Address: "1@f.example", Success: true},
		{Address: "/name=Ida Holm/fax=1/@f.example", Original: "jø+1@f.example", Failure: true}}}
	m := DSN(request, fax.Event{Kind: fax.EventDSNFailed, Text: "busy\nAction: delivered"}, fax.Job{ID: "j", Title: "Order", Submitted: 1000}, "", time.UTC)
	m.From, m.InReplyTo = "fax@example.com", "<m@example.com>"
	parsed, err := mail.ReadMessage(bytes.NewReader(m.Bytes()))
	if err != nil {
		t.Fatal(err)
	}
	kind, params, _ := mime.ParseMediaType(parsed.Header.Get("Content-Type"))
	got, parts := kind+" "+params["report-type"]+"\r\n", multipart.NewReader(parsed.Body, params["boundary"])
	_, _ = parts.NextPart() // the text for people
	for p, err := parts.NextPart(); err == nil; p, err = parts.NextPart() {
		body, _ := io.ReadAll(p)
		got += "# " + p.Header.Get("Content-Type") + "\r\n" + string(body)
	}
	const want = `multipart/report delivery-status
# message/delivery-status
Original-Envelope-Id: QQ+1
Reporting-MTA: dns; example.com
Arrival-Date: Thu, 01 Jan 1970 00:00:01 +0000

Original-Recipient: utf-8;j\x{F8}\x{2B}1@f.example
Final-Recipient: rfc822;"/name=Ida Holm/fax=1/"@f.example
Action: failed
Status: 5.0.0
Diagnostic-Code: X-Fax; busy\x{0A}Action: delivered
Final-Log-ID: j
# text/rfc822-headers
Message-ID: <m@example.com>
Subject: Order
`
	if got != strings.ReplaceAll(want, "\n", "\r\n") {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
