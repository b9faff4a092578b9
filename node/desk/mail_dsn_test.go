package desk

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A fax keeps its request for a delivery notification, and a whole domain can be a sender.
func TestProgramMail(t *testing.T) {
	d, w := setUp(t)
	s := login(t, d, "admin")
	order := fax.Order{ID: "a", Number: "123", Upload: upload(t, d, s, "PAGE"), DSN: &fax.DSN{To: "sap@example.com"}}
	wantSuccess(t, "submission", errorOf(d.VisitOf(s).Submit(t.Context(), order)))
	if stored, err := w.ledger.DSN("a"); stored == nil || stored.To != order.DSN.To {
		t.Errorf("the stored request is %v, %v; want %v", stored, err, order.DSN)
	}
	mail := fax.MailAccount{Account: "clerk", Address: "a@example.com", Senders: []string{"*@example.com"}}
	wantSuccess(t, "mapping a domain", d.VisitOf(s).PutMailAccount(t.Context(), mail))
}
