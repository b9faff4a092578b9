package ledger

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// mailsOf returns the deliveries of a ledger, and describes each.
func mailsOf(t *testing.T, l *Ledger) (all []fax.Delivery, described string) {
	t.Helper()
	all, err := l.FindDeliveries(fax.DeliveryFilter{}, 10)
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for _, d := range all {
		lines = append(lines, fmt.Sprint(d.Event.Kind, " ", d.Target.Link, " ", d.State()))
	}
	slices.Sort(lines)
	return all, strings.Join(lines, ", ")
}

func TestOneMailPerAddress(t *testing.T) {
	for _, c := range []struct {
		merged, ruleLink, accountLink, assignLater bool
		want                                       string
	}{
		{false, true, false, false, "received false pending, received true pending"},
		{true, false, false, false, "received false pending"},
		{true, true, false, false, "received true pending"},
		{true, false, true, false, "received true pending"},
		{true, true, true, false, "received true pending"},
		{true, true, false, true, "assigned true pending, received true pending"},
	} {
		l := fresh(t)
		must(t, l, account("ida", fax.IndividualReceived))
		must(t, l, PutMailAccount{Mail: fax.MailAccount{Account: "ida", Address: "Ida@example.com", Notify: []string{fax.MailReceived}, Link: c.accountLink}})
		if c.merged {
			must(t, l, MergeMail{})
		}
		if needed, err := l.NeedsMailMerge(); needed == c.merged || err != nil {
			t.Errorf("%+v: NeedsMailMerge returns %t, %v", c, needed, err)
		}
		f := fax.ReceivedFax{ID: "r1", Node: "north", At: 5, Targets: []fax.Target{{Kind: fax.KindMail, Address: "ida@example.com", Link: c.ruleLink}}}
		if !c.assignLater {
			f.Assigned = []string{"ida"}
		}
		must(t, l, Receive{Fax: f})
		if c.assignLater {
			must(t, l, AssignFax{ID: "r1", Accounts: []string{"ida"}, By: "chief", Node: "north", At: 9})
		}
		if _, got := mailsOf(t, l); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestBounceMail(t *testing.T) {
	l := fresh(t)
	must(t, l, Receive{Fax: fax.ReceivedFax{ID: "r1", Node: "north", At: 5, Targets: []fax.Target{{Kind: fax.KindMail, Address: "ida@example.com"}}}})
	queued, _ := mailsOf(t, l)
	id := queued[0].ID
	bounce := BounceMail{ID: id, Status: "5.1.1", Node: "north", At: 7}
	for _, step := range []struct {
		command Command
		want    string
	}{
		{SettleDelivery{ID: id, Outcome: Outcome{Node: "north", At: 6, Tries: 1}}, "delivered"},
		{bounce, "failed"},
		{RepeatDelivery{ID: id, Node: "north", At: 8}, "pending"},
		{bounce, "pending"}, // concerns the earlier mail
	} {
		must(t, l, step.command)
		if _, got := mailsOf(t, l); got != "received false "+step.want {
			t.Errorf("after %T: got %s, want %s", step.command, got, step.want)
		}
	}
	refused(t, l, fax.NotFound, BounceMail{ID: "msg_unknown"})
}
