package node

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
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

		must(0, admin.PutRoutingRule(testContext(t), rule))(t) // the administrator chooses the address again, and confirms it
		must(0, admin.AcknowledgeAlarm(testContext(t), awaitAlarm(t, admin, ledger.UnconfirmedAddressesAlarm, true).ID))(t)
		send(t, admin, "0301", 1)
		time.Sleep(3 * time.Minute)
		if mails := server.with("Fax from"); len(mails) != 3 {
			t.Errorf("got %d mails, want two more", len(mails))
		}
	})
}

func TestDestinationDoesNotMailALeaver(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, withMail(nil), func(t *testing.T, w *testCluster) {
		admin, server := w.addEva(fax.MailAccount{}), w.startMailServer(&mailServer{})
		change := fax.FilingDestinationChange{Name: "letters", Kind: fax.KindMail, Address: evaMail, Everybody: true}
		put := func(replace bool) error {
			change.Replace = replace
			_, err := admin.PutFilingDestination(testContext(t), change)
			return err
		}
		after := func(step string, err error, want int) {
			t.Helper()
			must(0, err)(t)
			must(admin.TestFilingDestination(testContext(t), "letters", nil))(t)
			time.Sleep(time.Minute)
			if mails := server.with(""); len(mails) != want {
				t.Fatalf("after %s, there are %d mails, want %d", step, len(mails), want)
			}
		}
		after("a block", errors.Join(put(false), admin.BlockAccount(testContext(t), "eva")), 0)
		if lists := must(admin.References(testContext(t), "eva"))(t); lists[len(lists)-1].Kind != fax.RefDestinations {
			t.Errorf("offboarding lists %+v", lists)
		}
		after("the removal", admin.DropAccount(testContext(t), "eva"), 0)
		after("an unrelated edit", put(true), 0)
		after("adding the destination anew", errors.Join(admin.DropFilingDestination(testContext(t), "letters"), put(false)), 1)
	})
}
