package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestLinkAccount(t *testing.T) {
	l := fresh(t)
	link := func(account, id, replaces string) LinkAccount {
		p := person(id, "ann").Person
		p.Mail = id + "@example.org"
		return LinkAccount{Link: fax.AccountLink{Account: account, Person: p, Replaces: replaces}}
	}
	wantMail := func(address, want string) {
		t.Helper()
		if got, _ := l.MailSender(address); got != want {
			t.Errorf("%s sends for %q, want %q", address, got, want)
		}
	}
	must(t, l, account("chief", fax.MayAdminister))
	must(t, l, account("alee", fax.IndividualReceived))
	local, _, _ := l.Account("alee")
	refused(t, l, fax.Conflict, link("chief", "1", ""))
	refused(t, l, fax.NotFound, link("nobody", "1", ""))
	refused(t, l, fax.Conflict, UnlinkAccount{Name: "alee"})

	must(t, l, PutExternalAccount{Person: link("", "1", "").Link.Person})
	refused(t, l, fax.Conflict, link("alee", "1", ""))
	must(t, l, link("ALEE", "1", "ann"))
	a, hash, _ := l.Account("alee")
	if linked(t, l, "1").Name != "alee" || a.Born != local.Born || a.Rights != local.Rights || a.Epoch == local.Epoch || hash != "" {
		t.Errorf("after linking: %+v, hash %q", a, hash)
	}
	if _, _, err := l.Account("ann"); fax.KindOf(err) != fax.NotFound {
		t.Errorf("the replaced account: %v", err)
	}
	wantMail("1@example.org", "alee")
	if must(t, l, link("alee", "1", "")); linked(t, l, "1").Epoch != a.Epoch {
		t.Error("repeating a link ends the sessions")
	}

	granted := PutExternalAccount{Person: *a.External, Grants: &fax.Grants{Groups: []string{"administrator"}}}
	must(t, l, granted)
	must(t, l, link("alee", "2", ""))
	if _, err := l.ExternalAccount(fax.SourceDirectory, "1"); fax.KindOf(err) != fax.NotFound || linked(t, l, "2").Rights != local.Rights {
		t.Errorf("after linking to another person: %+v, %v", linked(t, l, "2"), err)
	}
	wantMail("1@example.org", "")

	must(t, l, CachePassword{Source: fax.SourceDirectory, ID: "2", Hash: "cached"})
	must(t, l, UnlinkAccount{Name: "alee"})
	if a, hash, _ := l.Account("alee"); a.External != nil || a.Born != local.Born || hash != "" {
		t.Errorf("after unlinking: %+v, hash %q", a, hash)
	}
	wantMail("2@example.org", "")
	must(t, l, SetPassword{Name: "alee", Hash: "h"})
}

func TestSecondFactorDoesNotPassToAnotherPerson(t *testing.T) {
	l := fresh(t)
	must(t, l, FinishUpgrade{Level: Revision10})
	must(t, l, account("chief", fax.MayAdminister))
	must(t, l, account("alee", fax.Individual))
	a, _, _ := l.Account("alee")
	must(t, l, SetTOTP{Name: "alee", Epoch: a.Epoch, TOTP: TOTP{Secret: []byte("sealed")}})
	for _, c := range []struct {
		id    string
		stays bool
	}{{"1", true}, {"2", false}} {
		must(t, l, LinkAccount{Link: fax.AccountLink{Account: "alee", Person: person(c.id, "ann").Person}})
		if got := linked(t, l, c.id).TOTP; got != c.stays {
			t.Errorf("after linking to person %s, the account has a second factor: %t", c.id, got)
		}
	}
}
