package ledger

import (
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestMailAccounts(t *testing.T) {
	l := fresh(t)
	put := func(name, address string, senders ...string) Command {
		return PutMailAccount{Mail: fax.MailAccount{Account: name, Address: address, Senders: senders, Notify: []string{fax.MailAlarms}}}
	}
	sends := func(address, want string) {
		t.Helper()
		if got, _ := l.MailSender(address); got != want {
			t.Errorf("%s sends for %q, want %q", address, got, want)
		}
	}
	must(t, l, account("chief", fax.MayAdminister))
	must(t, l, account("clerk", fax.Individual))
	must(t, l, put("CHIEF", "Chief@example.com"))
	must(t, l, put("clerk", "clerk@example.com"))
	refused(t, l, fax.Exists, put("clerk", "chief@example.com"))
	refused(t, l, fax.Invalid, put("clerk", "a@example.com\r\nBcc: b@example.com"))
	sends("chief@EXAMPLE.com", "chief")
	sends("clerk@example.com", "clerk")
	must(t, l, put("clerk", "clerk@example.com", "copier@example.com"))
	sends("clerk@example.com", "")
	sends("copier@example.com", "clerk")

	must(t, l, SetAlarm{Source: westDown, Text: "down", ID: "a", Node: "north", At: 10})
	queued, err := l.FindDeliveries(fax.DeliveryFilter{}, 10)
	if err != nil || !slices.EqualFunc(queued, []string{"Chief@example.com"}, func(d fax.Delivery, to string) bool { return d.Target.Address == to }) {
		t.Errorf("an alarm must be mailed to the administrator alone: %+v, %v", queued, err)
	}

	must(t, l, DropAccount{Name: "clerk"})
	must(t, l, account("clerk", fax.Individual))
	sends("copier@example.com", "")
	if m, err := l.MailAccount("clerk"); err != nil || m.Address != "" {
		t.Errorf("a new account inherits %+v, %v", m, err)
	}
}
