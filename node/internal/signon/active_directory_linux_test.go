package signon

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/clientlib/directory/directorytest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestActiveDirectory shares one domain, which is slow to create. Each subtest has a copy of it.
func TestActiveDirectory(t *testing.T) {
	t.Parallel()
	domain := newDomain(t, "anna", "ben", "carla")
	domain.editFiles(fmt.Sprintf("dn: %s\nobjectClass: group\nsAMAccountName: fax-admins\nmember: %s\n\n", groupDN("Fax Admins"), staffDN("anna")) +
		fmt.Sprintf("dn: %s\nobjectClass: group\nsAMAccountName: Desk\nmember: %s\n\n", groupDN("Desk"), staffDN("ben")))
	for name, test := range map[string]func(*site, *controller){
		"hardened":        testHardenedDomain,
		"hidden status":   testLoginRevealsStatus,
		"search account":  testSearchAccount,
		"people":          testRefusedPeople,
		"two controllers": func(s *site, c *controller) { testTwoControllers(s, c, domain) },
	} {
		t.Run(name, func(t *testing.T) {
			if name == "two controllers" {
				ground.Release(t)
			}
			t.Parallel()
			c := domain.clone(t)
			c.start()
			s := siteFor(t, c.source("ldaps"))
			s.check(s.propose(t.Context(), ledger.FinishUpgrade{At: 1, Level: ledger.Revision10}))
			test(s, c)
		})
	}
}

func (s *site) wantText(what string, got any, want string) {
	s.t.Helper()
	if !strings.Contains(fmt.Sprint(got), want) {
		s.t.Errorf("%s: got %q, want %q", what, fmt.Sprint(got), want)
	}
}

func (s *site) epoch(name string) uint64 {
	a, _, err := s.ledger.Account(name)
	s.check(err)
	return a.Epoch
}

func testHardenedDomain(s *site, c *controller) {
	const hidden = "let it read userAccountControl and accountExpires"
	c.change(staffDN("anna"), "replace", "userAccountControl: 514")
	c.change(staffDN("carla"), "replace", "accountExpires: 130000000000000000")
	s.sync("", "ben")
	c.change(staffDN("anna"), "replace", "userAccountControl: 512")
	s.sync("", "anna ben")
	c.change(staffDN("anna"), "replace", "userAccountControl: 514")
	s.sync("", "anna! ben")
	sessions := s.epoch("ben")

	c.change(compatibleDN, "delete", "member")
	c.edit(userRecord(staffDN("dirk"), "dirk"))
	s.sync(hidden, "anna! ben")
	s.wantLogins(map[string]any{"anna": fax.BadLogin, "ben": "ben", "carla": fax.BadLogin, "dirk": "dirk"})
	_, err := s.Lookup(s.t.Context(), "dirk")
	s.wantText("a lookup without a password", err, hidden)
	for _, login := range []string{"", "ben"} {
		s.wantText("the test", s.Diagnose(s.t.Context(), login, nil).Failure, hidden)
	}

	s.wantText("the alarm", s.Sync(s.t.Context()), "(4, such as anna, ben, carla)")

	// A filter on a hidden attribute stops matching people who have not left.
	all := s.Source
	filtered, err := directory.Parse(all.URL() + "/" + staffUnit + "???(|(userAccountControl=512)(cn=anna))")
	s.check(err)
	filtered.Account, filtered.Password, filtered.Roots = all.Account, all.Password, all.Roots
	s.Source = &filtered
	s.sync(hidden, "anna! ben")
	s.Source = all

	// The manual's permission: Read all user information.
	c.permit(staffUnit, "OA;CIIO;RP;;bf967aba-0de6-11d0-a285-00aa003049e2")
	s.sync("", "anna! ben dirk")
	if s.epoch("ben") != sessions {
		s.t.Error("ben has lost his sessions")
	}
	c.change(staffDN("ben"), "replace", unicodePwd("another long password"))
	s.sync("", "anna! ben dirk")
	if s.epoch("ben") == sessions {
		s.t.Error("ben's sessions outlast a reset of his password")
	}
}

func testLoginRevealsStatus(s *site, c *controller) {
	const hidden = "cannot see"
	s.sync("", "anna ben carla")
	c.change(compatibleDN, "delete", "member")
	c.change(staffDN("anna"), "replace", "userAccountControl: 514")
	c.change(staffDN("ben"), "replace", "accountExpires: 130000000000000000")
	s.sync(hidden, "anna ben carla")
	s.wantLogins(map[string]any{"anna": fax.BadLogin, "ben": fax.BadLogin})
	s.sync(hidden, "anna! ben! carla")

	c.change(staffDN("anna"), "replace", "userAccountControl: 512")
	c.change(staffDN("ben"), "replace", "accountExpires: 0")
	_, err := s.Verify(s.t.Context(), "anna", "wrong")
	s.wantText("a wrong password", err, "the password is wrong")
	_, err = s.Lookup(s.t.Context(), "anna")
	s.wantText("a lookup without a password", err, hidden)
	s.sync(hidden, "anna! ben! carla")
	_, err = s.Identify(s.t.Context(), "anna")
	s.check(err)
	update, err := s.Verify(s.t.Context(), "anna", directorytest.Password)
	s.check(err)
	s.check(s.propose(s.t.Context(), update))
	s.sync(hidden, "anna ben! carla")
	c.permit(staffUnit, "OA;CIIO;RP;;bf967aba-0de6-11d0-a285-00aa003049e2")
	s.sync("", "anna ben carla")
}

func testSearchAccount(s *site, c *controller) {
	ctx := s.t.Context()
	for _, scheme := range []string{"ldap", "ldaps"} {
		untrusted := c.source(scheme)
		untrusted.Roots = nil
		if _, err := untrusted.Connect(ctx, nil); !errors.As(err, new(directory.AuthorityError)) {
			s.t.Errorf("%s without the CA: %v", scheme, err)
		}
	}

	s.Guard = s.Guard.For("")
	s.Replicas = []*directory.Source{c.source("ldap")}
	configure := func(account, password string) {
		for _, source := range s.sources() {
			source.Account, source.Password, source.Guard = account, password, s.Guard
		}
	}
	configure(readerDN, "mistyped")
	var logins sync.WaitGroup
	for range 5 {
		logins.Go(func() { s.wantLogins(map[string]any{"anna": fax.Unavailable}) })
	}
	logins.Wait()
	s.sync("to avoid a lockout", "")
	_, err := s.Source.Read(ctx)
	s.wantText("the address book", err, "to avoid a lockout")
	s.wantText("the check", s.Probe(ctx).Failure, "to avoid a lockout")
	s.Guard.Resume()

	c.agePassword(readerDN, 40)
	day := time.Now().UTC().AddDate(0, 0, 2).Format("2006-01-")
	for _, account := range []string{readerDN, `HOSPITAL\reader`, "reader@hospital.example"} {
		configure(account, directorytest.Password)
		s.sync("", "anna ben carla")
		s.wantText("the warning", s.Expiries(time.Now())["DIRECTORY.PASSWORD"], account+" is "+day)
	}
	if early := s.Expiries(time.Now().AddDate(0, 0, -10)); len(early) > 0 {
		s.t.Errorf("12 days ahead: %v", early)
	}
	s.wantText("the warning", s.Expiries(time.Now().AddDate(0, 0, 350))[s.Source.URL()], "the certificate CN=dc")
	c.agePassword(readerDN, 43)
	s.sync("the password has expired", "anna ben carla")
}

func testRefusedPeople(s *site, c *controller) {
	ctx := s.t.Context()
	s.check(s.propose(ctx, ledger.PutGroup{Group: fax.Group{Name: "desk", DirectoryGroup: new("Desk")}, New: true}))
	s.set("sign-on-groups", `HOSPITAL\fax-admins = administrator; ELSEWHERE\Desk = administrator`)
	s.sync("", "anna+administrator ben+desk carla")
	c.edit("dn: " + staffDN("Desk") + "\nobjectClass: group\nsAMAccountName: desk-list\ngroupType: 8\n\n")
	c.change(groupDN("Fax Admins"), "replace", "member: "+staffDN("carla"))
	s.sync(groupDN("Desk")+" | "+staffDN("Desk"), "anna ben+desk carla+administrator")
	c.edit("dn: " + staffDN("Desk") + "\nchangetype: delete\n\n")
	c.permit(groupDN("Fax Admins"), "OD;;RP;bf9679c0-0de6-11d0-a285-00aa003049e2;") // hides member
	c.change(groupDN("Desk"), "delete", "member")
	s.sync("hides the members", "anna ben carla+administrator")

	c.change(staffDN("anna"), "replace", "logonHours:: "+strings.Repeat("A", 28))
	c.change(staffDN("ben"), "replace", "pwdLastSet: 0")
	for _, try := range []struct {
		login, password string
		kind            fax.Kind
		reason          string
	}{
		{"anna", directorytest.Password, fax.NotAllowed, "logon hours"},
		{"anna", "wrong", fax.BadLogin, "the password is wrong"},
		{"ben", directorytest.Password, fax.Expired, "must be changed"},
		{"carla", "wrong", fax.BadLogin, "the password is wrong"},
		{"carla", "also wrong", fax.BadLogin, "the password is wrong"},
		{"carla", "wrong again", fax.BadLogin, ""},
		{"carla", directorytest.Password, fax.BadLogin, "locked"},
	} {
		if _, err := s.Verify(ctx, try.login, try.password); fax.KindOf(err) != try.kind || !strings.Contains(fmt.Sprint(err), try.reason) {
			s.t.Errorf("%+v: got %v, %v", try, fax.KindOf(err), err)
		}
	}
	s.wantText("the test without a password", s.Diagnose(ctx, "carla", nil).Failure, "locked")
}

func testTwoControllers(s *site, first, domain *controller) {
	second := domain.clone(first.t)
	second.start()
	s.Replicas = []*directory.Source{second.source("ldaps")}
	s.set("sign-on-groups", "Fax Admins = administrator")
	s.sync("", "anna+administrator ben carla")

	promote := func(c *controller, login string) {
		c.change(groupDN("Fax Admins"), "replace", "member: "+staffDN(login))
	}
	promote(first, "ben")
	s.sync("", "anna ben+administrator carla")

	first.stop()
	s.sync(first.host, "anna ben carla")  // the second still lists anna, and lacks ben
	s.histories, s.unreachable = nil, nil // a restart
	second.change(groupDN("Fax Admins"), "add", "member: "+staffDN("ben"))
	s.sync(first.host, "anna ben+administrator carla")
	s.wantText("the test", s.Diagnose(s.t.Context(), "anna", nil).Warnings, "stays out of the group")
	promote(second, "carla")
	second.change(staffDN("anna"), "replace", "userAccountControl: 514")
	s.sync(first.host, "anna! ben carla+administrator")

	first.start() // with stale data
	s.Source.Roots = first.source("ldaps").Roots
	for range 2 {
		s.sync("", "anna! ben carla+administrator")
	}
	steps := fmt.Sprint(s.Diagnose(s.t.Context(), "carla", nil).Steps)
	s.wantText("the test", steps, second.host+" count")
	s.wantText("the test", steps, first.host+" do not count")
	if strings.Count(steps, "logs in to account") != 1 || strings.Contains(steps, "referral") {
		s.t.Errorf("the test has the steps %s", steps)
	}

	promote(first, "carla")
	s.sync("", "anna! ben carla+administrator")
	first.change(groupDN("Fax Admins"), "delete", "member")
	for range 2 {
		s.sync("", "anna! ben carla")
	}

	// The second catches up. It may then give the membership back.
	second.change(groupDN("Fax Admins"), "delete", "member")
	s.sync("", "anna! ben carla")
	promote(second, "carla")
	s.sync("", "anna! ben carla")
	first.stop()
	s.sync(first.host, "anna! ben carla+administrator")
}
