package node

import (
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/mailin"
	"github.com/faxmesh/faxmesh/test/ground"
)

// mailWithDSN sends a mail that requests notifications of success and failure, and closes conn.
func mailWithDSN(t *testing.T, conn net.Conn, from, envelopeID, raw string, to ...string) {
	t.Helper()
	c := smtp.NewClient(conn)
	defer c.Close()
	err := c.Mail(from, &smtp.MailOptions{EnvelopeID: envelopeID, Return: smtp.DSNReturnHeaders})
	for _, address := range to {
		err = errors.Join(err, c.Rcpt(address, &smtp.RcptOptions{Notify: []smtp.DSNNotify{smtp.DSNNotifySuccess, smtp.DSNNotifyFailure},
			OriginalRecipientType: smtp.DSNAddressTypeRFC822, OriginalRecipient: address}))
	}
	if err != nil {
		t.Fatal(err)
	}
	w := must(c.Data())(t)
	must(io.WriteString(w, raw))(t)
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
}

// A program in a mapped domain gets its notifications, also through a server that refuses the empty sender.
func TestMailFromAProgram(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, withMail(nil), func(t *testing.T, w *testCluster) {
		const sap = "buyer@erp.example.com"
		var emptySenders atomic.Int32
		server := w.startMailServer(&mailServer{hook: func(step, _ string) error {
			if step == "empty sender" && emptySenders.Add(1) > 1 {
				return &smtp.SMTPError{Code: 553, Message: "not your address"}
			}
			return nil
		}})
		admin := w.addEva(fax.MailAccount{Senders: []string{"*@erp.example.com"}, NoCover: true})
		submit := func(node, id, codes string, to ...string) {
			network, _ := w.host("")
			_, ip := w.host(node)
			mailWithDSN(t, must(network.Dial(testContext(t), ip+":2525"))(t), sap, id, strings.Replace(letter(id, to[0], id, "text"), "Hello", codes, 1), to...)
		}
		expect := func(subject string, lines ...string) {
			t.Helper()
			got := server.await(t, subject)
			for _, line := range append(lines, "To: "+sap) {
				if !strings.Contains(got, "\r\n"+line+"\r\n") {
					t.Errorf("the line %q is missing from\n%s", line, got)
				}
			}
		}
		submit("north", "PO+1", "<BILLINFO1:4410>", "FAX=0301@fax.example.com")
		submit("south", "PO+1", "<BILLINFO1:4410>", "FAX=0301@fax.example.com")
		expect("was sent: PO+1", "Original-Envelope-Id: PO+1", "Original-Recipient: rfc822;FAX=0301@fax.example.com", "Action: delivered", "Message-ID: <PO+1@example.com>")

		// These faxes and their requests exceed one ledger command.
		var many []string
		for i := range mailin.MaxRecipients {
			many = append(many, fmt.Sprintf("FAX=0301/T33S=%d/co=%s@fax.example.com", i+1, strings.Repeat("x", 440)))
		}
		submit("north", "PO+2", "<BILLINFO1:4411><ATDATE:"+time.Now().AddDate(0, 0, 2).Format(time.DateOnly)+">", many...)
		must(admin.Direct(testContext(t), w.mailJobs("north")[0].ID, fax.Cancelled))(t)
		expect("FAILED: PO+2", "Original-Envelope-Id: PO+2", "Action: failed", "Diagnostic-Code: X-Fax; cancelled by admin")
		if sent := server.with("was sent"); len(sent) != 1 || emptySenders.Load() != 2 {
			t.Errorf("got %d mails about the sent fax and %d empty senders, want 1 and 2", len(sent), emptySenders.Load())
		}
		rows := must(admin.Report(testContext(t), fax.ReportFilter{By: "label:billinfo1"}))(t).Rows
		if len(rows) != 3 || rows[1].Of != "4410" || rows[1].Sent != 1 || rows[2].Waiting != len(many)-1 {
			t.Errorf("the report has the rows %+v", rows)
		}
	})
}
