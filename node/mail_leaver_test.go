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

func TestQueuedMailDoesNotReachARemovedAccount(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, withMail(nil), func(t *testing.T, w *testCluster) {
		admin := w.addEva(fax.MailAccount{})
		rule := fax.RoutingRule{Name: "all", Accounts: []string{"admin"}, Mail: []string{evaMail, "ward@example.com"}}
		must(0, admin.PutRoutingRule(testContext(t), rule))(t)
		send(t, admin, "0301", 1)
		time.Sleep(3 * time.Minute) // the fax arrives while there is no mail server
		must(0, admin.DropAccount(testContext(t), "eva"))(t)
		server := w.startMailServer(&mailServer{})
		time.Sleep(time.Hour)
		if mails := server.with("Fax from"); len(mails) != 1 || !strings.Contains(mails[0], "To: ward@example.com") {
			t.Errorf("got the mails %.200q, want only the ward's", mails)
		}

		must(0, admin.PutRoutingRule(testContext(t), rule))(t) // the administrator chooses the address again
		send(t, admin, "0301", 1)
		time.Sleep(3 * time.Minute)
		if mails := server.with("Fax from"); len(mails) != 3 {
			t.Errorf("got %d mails, want two more", len(mails))
		}
	})
}

func TestDestinationDoesNotMailARemovedAccount(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, withMail(nil), func(t *testing.T, w *testCluster) {
		admin, server := w.addEva(fax.MailAccount{}), w.startMailServer(&mailServer{})
		change := fax.FilingDestinationChange{Name: "letters", Kind: fax.KindMail, Address: evaMail, Everybody: true}
		must(admin.PutFilingDestination(testContext(t), change))(t)
		must(0, admin.DropAccount(testContext(t), "eva"))(t)
		for want := range 2 {
			must(admin.TestFilingDestination(testContext(t), "letters", nil))(t)
			time.Sleep(time.Minute)
			if mails := server.with(""); len(mails) != want {
				t.Fatalf("got %d mails, want %d", len(mails), want)
			}
			change.Replace = true
			must(admin.PutFilingDestination(testContext(t), change))(t)
		}
	})
}
