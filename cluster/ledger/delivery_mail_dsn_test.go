package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestDSNIsQueued(t *testing.T) {
	sent := []Command{assign("j", 1), Finish{Job: "j", Attempt: 1, Node: assign("j", 1).Node, State: fax.Done, Confirmed: 1}}
	cancel := Direct{Job: "j", State: fax.Cancelled, Node: "north"}
	for i, c := range []struct {
		to      string
		success bool
		then    []Command
		want    string
	}{
		{"sap@example.com", true, sent, "dsn-delivered false pending"},
		{"sap@example.com", false, sent, "sent false pending"},
		{"sap@example.com", true, []Command{cancel}, "cancelled false pending, dsn-failed false pending"},
		{"IDA@example.com", true, []Command{cancel}, "dsn-failed false pending"},
		{"ida@example.com", true, []Command{Offboard{Name: "ida", Plan: fax.Offboarding{Successor: "sue"}}, cancel}, "cancelled false pending"},
	} {
		l := fresh(t)
		for _, name := range []string{"ida", "sue"} {
			must(t, l, account(name, fax.Individual))
			must(t, l, PutMailAccount{Mail: fax.MailAccount{Account: name, Address: name + "@example.com"}})
		}
		s := job("j", "ida", 1)
		s.Request = &Request{Key: fax.MailKey("d", ""), DSN: &fax.DSN{To: c.to, Recipients: []fax.DSNRecipient{{Success: c.success, Failure: true}}}}
		for _, command := range append([]Command{s}, c.then...) {
			must(t, l, command)
		}
		if _, got := mailsOf(t, l); got != c.want {
			t.Errorf("case %d: got %q, want %q", i, got, c.want)
		}
	}
}

func TestDomainSender(t *testing.T) {
	l := fresh(t)
	for name, senders := range map[string][]string{"sap": {"*@Example.com"}, "ida": nil, "lea": nil} {
		must(t, l, account(name, fax.Individual))
		must(t, l, PutMailAccount{Mail: fax.MailAccount{Account: name, Address: name + "@example.com", Senders: senders}})
	}
	must(t, l, Offboard{Name: "lea"})
	refused(t, l, fax.Exists, PutMailAccount{Mail: fax.MailAccount{Account: "ida", Address: "ida@example.com", Senders: []string{"*@example.com"}}})
	for address, want := range map[string]string{"any@EXAMPLE.com": "sap", "ida@example.com": "ida", "lea@example.com": "", "any@sub.example.com": "", "example.com": ""} {
		if got, err := l.MailSenderOrDomain(address); got != want || got == "" && fax.KindOf(err) != fax.NotFound {
			t.Errorf("%s sends for %q (%v), want %q", address, got, err, want)
		}
	}
}
