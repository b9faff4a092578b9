package node

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestRuleDoesNotMailALeaver(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, withMail(nil), func(t *testing.T, w *testCluster) {
		admin, server := w.addEva(fax.MailAccount{}), w.startMailServer(&mailServer{})
		rule := fax.RoutingRule{Name: "all", Accounts: []string{"admin"}, Mail: []string{evaMail, "ward@example.com"}}
		if err := errors.Join(admin.PutRoutingRule(testContext(t), rule), admin.BlockAccount(testContext(t), "eva")); err != nil {
			t.Fatal(err)
		}
		send(t, admin, "0301", 1)
		server.await(t, "Fax from")
		time.Sleep(time.Minute)
		if mails := server.with(""); len(mails) != 1 || !strings.Contains(mails[0], "To: ward@example.com") {
			t.Errorf("got the mails %.200q, want only the ward's", mails)
		}
	})
}
