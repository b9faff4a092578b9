package ledger

import (
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func person(id, login string) PutExternalAccount {
	return PutExternalAccount{Person: fax.External{Source: fax.SourceDirectory, ID: id, Login: login}, At: 1}
}

func linked(t *testing.T, l *Ledger, id string) fax.Account {
	t.Helper()
	a, err := l.ExternalAccount(fax.SourceDirectory, id)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func TestExternalAccountNeverTakesOverAnother(t *testing.T) {
	l := fresh(t)
	must(t, l, account("chief", fax.MayAdminister))
	refused(t, l, fax.Exists, person("1", "CHIEF"))
	refused(t, l, fax.Invalid, person("1", "a/b"))
	refused(t, l, fax.Invalid, person("", "miller"))

	must(t, l, person("1", "miller"))
	must(t, l, person("1", "smith")) // a rename
	must(t, l, person("2", "Miller"))
	other := person("1", "miller")
	other.Person.Source = "oidc"
	must(t, l, other)
	if first, second := linked(t, l, "1"), linked(t, l, "2"); first.Name != "miller" || first.External.Login != "smith" || second.Name != "Miller-2" {
		t.Errorf("got %+v and %+v", first, second)
	}
	if a, err := l.ExternalAccount("oidc", "1"); err != nil || a.Name != "miller-3" {
		t.Errorf("the same ID at another provider has account %q, %v", a.Name, err)
	}

	refused(t, l, fax.Conflict, SetPassword{Name: "miller", Hash: "h"})
	must(t, l, DropAccount{Name: "miller"})
	must(t, l, account("miller", fax.Individual))
	if a, err := l.ExternalAccount(fax.SourceDirectory, "1"); fax.KindOf(err) != fax.NotFound {
		t.Errorf("a removed account's identity leads to %+v, %v", a, err)
	}
}

func TestExternalGrants(t *testing.T) {
	l := fresh(t)
	must(t, l, account("chief", fax.MayAdminister))
	must(t, l, PutDepartment{Name: "wards", New: true})
	must(t, l, PutDepartment{Name: "lab", New: true})
	c := person("1", "miller")
	grant := func(g *fax.Grants, want string) {
		t.Helper()
		c.Grants = g
		must(t, l, c)
		p, err := l.PreviewExternal(c)
		wards, _ := l.Department("wards")
		lab, _ := l.Department("lab")
		if got := fmt.Sprint(linked(t, l, "1").Groups, wards.Members, wards.Supervisors, lab.Members, p.Skipped); got != want || p.Changes || err != nil {
			t.Errorf("%+v: got %s, want %s; repeating it changes the ledger: %t, %v", g, got, want, p.Changes, err)
		}
	}
	grant(&fax.Grants{Groups: []string{"Administrator", "none"}, Departments: []string{"WARDS", "none"}}, "[administrator] [miller] [] [] [group none department none]")
	refused(t, l, fax.Conflict, DropAccount{Name: "chief"}) // the last local administrator
	must(t, l, SetGroups{Name: "miller", Groups: []string{"administrator", "individual"}})
	must(t, l, PutDepartment{Name: "lab", Edit: fax.DepartmentEdit{Members: []string{"miller"}}})
	grant(nil, "[administrator individual] [miller] [] [miller] []")
	grant(&fax.Grants{Supervises: []string{"wards"}, Departments: []string{"lab"}}, "[individual] [miller] [miller] [miller] []")
	grant(&fax.Grants{}, "[individual] [] [] [miller] []")
}

func TestDisablingAnExternalAccount(t *testing.T) {
	l := fresh(t)
	c := person("1", "miller")
	c.Person.Mail, c.Grants = "miller@example.com", &fax.Grants{Groups: []string{"individual"}}
	must(t, l, c)
	token := PutAPIToken{Hash: hashOf(1), Token: fax.APIToken{Account: "miller", Name: "script", Scopes: fax.ScopeSend}}
	must(t, l, token)
	cache := CachePassword{Source: fax.SourceDirectory, ID: "1", Hash: "h", At: 5}
	must(t, l, cache)
	before, hash, _ := l.Account("miller")
	if sender, _ := l.MailSender("miller@example.com"); hash != "h" || before.PasswordSet != 5 || before.Rights == 0 || sender != "miller" {
		t.Fatalf("got %+v with hash %q and mail sender %q", before, hash, sender)
	}

	c.Person.Disabled = true
	must(t, l, c)
	after, hash, _ := l.Account("miller")
	if _, err := l.APIToken(hashOf(1)); err == nil || hash != "" || after.Rights != 0 || after.Epoch == before.Epoch {
		t.Errorf("a disabled account is %+v with hash %q; its token: %v", after, hash, err)
	}
	refused(t, l, fax.Conflict, token)
	refused(t, l, fax.NotFound, cache)
	must(t, l, SetRights{Name: "miller", Rights: before.Rights | fax.MaySeeReceived})
	must(t, l, Receive{Fax: fax.ReceivedFax{ID: "unassigned", Node: "north", At: 1}})
	if events, err := l.Events("miller", 0, 10); err != nil || len(events) > 0 {
		t.Errorf("a disabled account is notified of %v, %v", events, err)
	}
	must(t, l, SetRights{Name: "miller", Rights: before.Own})

	c.Person.Disabled = false
	must(t, l, c)
	must(t, l, cache)
	c.PasswordVersion = "2"
	must(t, l, c)
	if a, hash, _ := l.Account("miller"); a.Rights != before.Rights || hash != "" {
		t.Errorf("after enabling it and a password change: %+v with hash %q", a, hash)
	}
}

func TestOnlyNewMailSettingsAreUndecided(t *testing.T) {
	l := fresh(t)
	sync := func(login, address string, track, want bool) {
		t.Helper()
		c := person(login, login)
		c.Person.Mail, c.Track = address, track
		must(t, l, c)
		if m, err := l.MailAccount(login); m.Address != address || m.Undecided != want || err != nil {
			t.Errorf("%s has %+v (%v)", login, m, err)
		}
	}
	sync("bob", "b@example.org", false, false) // as release 0.3 stored it
	sync("ann", "a@example.org", true, true)
	must(t, l, PutMailAccount{Mail: fax.MailAccount{Account: "ann", Address: "a@example.org"}})
	sync("ann", "ann@example.org", true, false)
	if data, err := Encode(PutMailAccount{Mail: fax.MailAccount{Undecided: true}}); err != nil || Needs(data) != Revision4 {
		t.Errorf("the field needs level %d (%v)", Needs(data), err)
	}
}

func TestMailSettingsSurviveAnUnusableAddress(t *testing.T) {
	l := fresh(t)
	withMail := func(login, address string) PutExternalAccount {
		c := person(login, login)
		c.Person.Mail = address
		return c
	}
	update := func(login, address, want string) {
		t.Helper()
		must(t, l, withMail(login, address))
		if m, err := l.MailAccount(login); fmt.Sprint(m.Address, m.Notify) != want || err != nil {
			t.Errorf("%s with the address %q has %+v (%v), want %s", login, address, m, err, want)
		}
	}
	update("ann", "a@example.org", "a@example.org[]")
	update("bob", "b@example.org", "b@example.org[]")
	must(t, l, PutMailAccount{Mail: fax.MailAccount{Account: "ann", Address: "a@example.org", Notify: []string{fax.MailReceived}}})

	// Ann and Bob swap their addresses.
	update("ann", "b@example.org", "[]")
	const reason = "b@example.org already sends faxes for the account bob"
	entries, err := l.Activity(0, 100)
	if err != nil || !strings.HasPrefix(entries[len(entries)-1].Detail, "suspended: "+reason) {
		t.Errorf("the activity record is %+v (%v)", entries, err)
	}
	if p, err := l.PreviewExternal(withMail("ann", "b@example.org")); p.Changes || !strings.HasPrefix(fmt.Sprint(p.MailErr), reason) || err != nil {
		t.Errorf("the preview of the next synchronization is %+v (%v)", p, err)
	}
	update("bob", "a@example.org", "a@example.org[]")
	if p, err := l.PreviewExternal(withMail("ann", "b@example.org")); !p.Changes || p.MailErr != nil || err != nil {
		t.Errorf("the preview with a free address is %+v (%v)", p, err)
	}
	update("ann", "b@example.org", "b@example.org[received]")

	update("ann", "", "[]")
	update("ann", "not an address", "[]")
	update("ann", "c@example.org", "c@example.org[received]")

	// An administrator's decision replaces the suspended settings.
	update("ann", "a@example.org", "[]")
	must(t, l, PutMailAccount{Mail: fax.MailAccount{Account: "ann"}})
	update("bob", "b@example.org", "b@example.org[]")
	update("ann", "a@example.org", "[]")
}
