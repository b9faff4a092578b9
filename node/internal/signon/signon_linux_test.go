package signon

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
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

// site is a single node without Raft, and its OpenLDAP server.
type site struct {
	*Service
	t      testing.TB
	server *directorytest.Server
	ledger *ledger.Ledger
	mu     sync.Mutex
}

func (s *site) Name() string                { return "north" }
func (s *site) Ledger() *ledger.Ledger      { return s.ledger }
func (s *site) Fresh(context.Context) error { return nil }
func (s *site) Call(context.Context, string, string, []byte) ([]byte, error) {
	return nil, errors.New("no other nodes")
}

func (s *site) Propose(_ context.Context, c ledger.Command) (ledger.Result, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	data, err := ledger.Encode(c)
	if err != nil {
		return ledger.Result{}, err
	}
	applied, _ := s.ledger.Applied()
	results, err := s.ledger.ApplyBatch([]ledger.Entry{{Index: applied + 1, Data: data}})
	if err != nil {
		return ledger.Result{}, err
	}
	return results[0], nil
}

func newSite(t testing.TB, records ...string) *site {
	s := siteFor(t, nil)
	s.server = directorytest.Start(t, records...)
	s.Source = s.sourceOf(s.server)
	return s
}

// siteFor returns a site that uses source instead of an OpenLDAP server.
func siteFor(t testing.TB, source *directory.Source) *site {
	s := &site{t: t}
	var err error
	s.ledger, err = ledger.Open(filepath.Join(t.TempDir(), "ledger.db"), slog.New(slog.DiscardHandler))
	s.check(err)
	t.Cleanup(func() { s.check(s.ledger.Close()) })
	s.Service = &Service{Settings: Settings{Source: source, MaxMissing: 10}, Cluster: s, Alive: func() []string { return nil }, Log: slog.New(slog.DiscardHandler)}
	return s
}

func (s *site) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) set(name, value string) {
	s.check(s.propose(s.t.Context(), ledger.PutSetting{Setting: fax.ClusterSetting{Name: name, Value: value}}))
}

// sync synchronizes, and compares the error with wantFault and the accounts with wantAccounts.
// An account is written as NAME, followed by =LOGIN if that differs, ! if it is disabled, and
// +GROUP for each group other than individual.
func (s *site) sync(wantFault, wantAccounts string) {
	s.t.Helper()
	if err := s.Sync(s.t.Context()); (err == nil) != (wantFault == "") || !strings.Contains(fmt.Sprint(err), wantFault) {
		s.t.Errorf("got the error %v, want %q", err, wantFault)
	}
	accounts, err := s.ledger.Accounts()
	s.check(err)
	var got []string
	for _, a := range accounts {
		text := a.Name
		if a.External != nil && a.External.Login != a.Name {
			text += "=" + a.External.Login
		}
		if a.Disabled() {
			text += "!"
		}
		for _, g := range a.Groups {
			if g != "individual" {
				text += "+" + g
			}
		}
		got = append(got, text)
	}
	if got := strings.Join(got, " "); got != wantAccounts {
		s.t.Errorf("got the accounts %s, want %s", got, wantAccounts)
	}
}

// login returns the account that a name logs in to, or the kind of the refusal.
func (s *site) login(name string) string {
	c, err := s.Verify(s.t.Context(), name, directorytest.Password)
	if err != nil {
		return fmt.Sprint(fax.KindOf(err))
	}
	p, err := s.ledger.PreviewExternal(c)
	s.check(err)
	return p.Account.Name
}

func (s *site) wantLogins(want map[string]any) {
	s.t.Helper()
	for name, want := range want {
		if got := s.login(name); got != fmt.Sprint(want) {
			s.t.Errorf("login as %s: got %s, want %v", name, got, want)
		}
	}
}

var dn = directorytest.DN

func TestLeavers(t *testing.T) {
	s := newSite(t, directorytest.People(9))
	s.sync("", "p0 p1 p2 p3 p4 p5 p6 p7 p8")
	applied, _ := s.ledger.Applied()
	s.sync("", "p0 p1 p2 p3 p4 p5 p6 p7 p8")
	if again, _ := s.ledger.Applied(); again != applied {
		t.Error("a synchronization without changes wrote to the ledger")
	}

	describe := func(from, to int, description string) {
		for i := from; i <= to; i++ {
			s.server.Set(dn(fmt.Sprint("person ", i)), "description", description)
		}
	}
	describe(0, 8, "hidden")
	s.sync("no people", "p0 p1 p2 p3 p4 p5 p6 p7 p8")
	describe(0, 1, "visible")
	s.server.Disable(dn("person 0"))
	s.sync("7 of 9 accounts are missing", "p0! p1 p2 p3 p4 p5 p6 p7 p8")
	describe(2, 8, "visible")
	s.server.Delete(dn("person 1"))
	s.sync("", "p0! p1! p2 p3 p4 p5 p6 p7 p8")
	s.wantLogins(map[string]any{"p0": fax.BadLogin, "p1": fax.NotFound, "p2": "p2"})

	s.server.Set(dn("person 0"), "pwdAccountLockedTime")
	s.sync("", "p0 p1! p2 p3 p4 p5 p6 p7 p8")
	s.server.Stop()
	s.sync("cannot be read", "p0 p1! p2 p3 p4 p5 p6 p7 p8")
	s.wantLogins(map[string]any{"p0": fax.Unavailable})
}

func TestTakenMailAddressIsReported(t *testing.T) {
	s := newSite(t, directorytest.People(2))
	s.server.Set(dn("person 0"), "mail", "ward@example.org")
	s.sync("", "p0 p1")
	s.server.Set(dn("person 1"), "mail", "ward@example.org")
	s.sync("", "p0 p1")
	for _, login := range []string{"", "p1"} {
		if got := fmt.Sprint(s.Diagnose(t.Context(), login, nil).Warnings); !strings.Contains(got, "mail is suspended for the account p1: ward@example.org already sends faxes for the account p0") {
			t.Errorf("the test of %q got the warnings %s", login, got)
		}
	}
}

func TestNames(t *testing.T) {
	s := newSite(t, directorytest.People(2), directorytest.Person("chief", "Admin"), directorytest.Person("twin 1", "twin"), directorytest.Person("twin 2", "twin"))
	s.check(s.propose(t.Context(), ledger.AddAccount{Account: fax.Account{Name: "admin"}, Hash: "h"}))
	s.sync("", "admin p0 p1")
	if got := fmt.Sprint(s.Diagnose(t.Context(), "", nil).Warnings); !strings.Contains(got, "belongs to a local account") || !strings.Contains(got, `have the login name "twin"`) {
		t.Errorf("got the warnings %s", got)
	}
	s.server.Set(dn("person 0"), "uid", "renamed")
	s.wantLogins(map[string]any{"renamed": "p0", "p0": "p0", "twin": fax.BadLogin})

	s.server.Add(directorytest.Person("newcomer", "p0"))
	s.server.Delete(dn("person 1"))
	s.server.Add(directorytest.Person("person 1", "p1")) // another person under the same DN
	s.server.Disable(dn("twin 1"))
	s.wantLogins(map[string]any{"renamed": "p0", "p0": "p0-2", "p1": "p1-2", "twin": "twin"})
	s.sync("", "admin p0=renamed p0-2=p0 p1! p1-2=p1 twin")
}

// People are often disabled and then moved out of the base, or excluded by the filter.
func TestAnyNumberOfDisabledPeopleLeave(t *testing.T) {
	s := newSite(t, directorytest.People(14))
	s.check(s.Sync(t.Context()))
	source, err := directory.Parse(s.server.Secure + "/ou=people,o=court???(!(description=left))")
	s.check(err)
	source.Account, source.Password, source.Roots = s.Source.Account, s.Source.Password, s.Source.Roots
	s.Source = &source
	each := func(from, to int, do func(dn string)) {
		for i := from; i <= to; i++ {
			do(dn(fmt.Sprint("person ", i)))
		}
	}
	each(1, 13, func(dn string) { s.server.Set(dn, "description", "left") })
	each(7, 13, s.server.Disable)
	s.sync("6 of 14 accounts are missing", "p0 p1 p10! p11! p12! p13! p2 p3 p4 p5 p6 p7! p8! p9!")
	s.server.Set(dn("person 0"), "description", "left")
	each(1, 6, s.server.Disable)
	s.sync("no people", "p0 p1! p10! p11! p12! p13! p2! p3! p4! p5! p6! p7! p8! p9!")
}

func TestPunctuationAndAddresses(t *testing.T) {
	s := newSite(t, directorytest.Person("pat", "o'brien"), directorytest.Person("bob", "bob", "mail: robert.ray@example.org"),
		directorytest.Person("guest", "kim@partner.example"), directorytest.Person("impostor", "eve", "mail: bob@example.org"))
	s.sync("", "bob eve kim=kim@partner.example obrien=o'brien")
	s.wantLogins(map[string]any{"O'Brien": "obrien", "obrien": "obrien", "robert.ray@example.org": "bob", "bob": "bob", "kim": "kim", "kim@partner.example": "kim",
		"robert.ray": fax.NotFound, "bob@elsewhere.example": fax.NotFound, "robert": fax.NotFound, "robert*": fax.NotFound, "x)(uid=bob": fax.NotFound})
	for login, want := range map[string]string{"BOB": "bob", "robert.ray@example.org": "", "obrien": ""} {
		if p, err := s.Lookup(t.Context(), login); p.Login != want || (err == nil) != (want != "") {
			t.Errorf("looking up %s: %+v, %v", login, p, err)
		}
	}
}

func TestRenamedGroupKeepsItsMembers(t *testing.T) {
	s := newSite(t, directorytest.People(3), directorytest.Group("admins", dn("person 0"), dn("person 1")))
	s.set("sign-on-groups", "admins = administrator; never existed = individual")
	s.sync("", "p0+administrator p1+administrator p2")
	s.server.Delete("cn=admins,o=court")
	s.server.Add(directorytest.Group("chiefs", dn("person 2")))
	s.server.Disable(dn("person 1"))
	for range 2 {
		s.sync(`no longer has the group "admins"`, "p0+administrator p1! p2")
	}
	s.set("sign-on-groups", "chiefs = administrator")
	s.sync("", "p0 p1! p2+administrator")
}

func TestGroups(t *testing.T) {
	s := newSite(t, directorytest.People(3), directorytest.Group("inner", dn("person 0"), dn("person 2")), directorytest.Group("admins", "cn=inner,o=court"))
	s.set("sign-on-groups", "* = individual; admins = administrator")
	s.CreateAtLogin = true
	s.sync("", "")
	c, err := s.Verify(t.Context(), "p0", directorytest.Password)
	s.check(err)
	s.check(s.propose(t.Context(), c))
	s.CreateAtLogin = false
	if a, _, _ := s.ledger.Account("p0"); !a.Rights.Has(fax.MayAdminister) {
		t.Errorf("after the first login: %+v", a)
	}
	s.sync("", "p0+administrator p1 p2+administrator")

	s.server.Set("cn=inner,o=court", "member", dn("person 1"))
	s.server.Disable(dn("person 2"))
	s.server.Set("cn=inner,o=court", "description", "secret")
	s.sync("hides the members", "p0+administrator p1 p2!")
	s.server.Set("cn=inner,o=court", "description")
	s.sync("", "p0 p1+administrator p2!")
}

func TestCachedPasswordsExpire(t *testing.T) {
	s := newSite(t, directorytest.People(1))
	s.sync("", "p0")
	a, _, _ := s.ledger.Account("p0")
	s.check(s.propose(t.Context(), ledger.CachePassword{Source: fax.SourceDirectory, ID: a.External.ID, Hash: "h", At: fax.At(time.Now().Add(-time.Hour))}))
	for _, c := range [][2]string{{"1d", "h"}, {"30m", ""}} {
		s.set("sign-on-offline", c[0])
		s.sync("", "p0")
		if _, hash, _ := s.ledger.Account("p0"); hash != c[1] {
			t.Errorf("with sign-on-offline %s, the hash is %q", c[0], hash)
		}
	}
}

func TestNameMatchesOneEntry(t *testing.T) {
	s := newSite(t, directorytest.Person("john", "jsmith\nuid: johnny", "mail: john@example.org", "mail: admissions@example.org"),
		directorytest.Person("jane", "jsmith2", "mail: jsmith@clinic.example", "mail: admissions@example.org"),
		directorytest.Person("leaver", "kim", "mail: k@example.org"), directorytest.Person("guest", "kim@partner.example"))
	s.server.Disable(dn("leaver"))
	s.sync("", "jsmith jsmith2 kim=kim@partner.example")
	s.wantLogins(map[string]any{"jsmith": "jsmith", "johnny": "jsmith", `COURT\jsmith`: "jsmith", "JSmith@clinic.example": "jsmith2",
		"jsmith@other.example": fax.NotFound, "admissions@example.org": fax.BadLogin, "kim": fax.BadLogin})
	if m, _ := s.ledger.MailAccount("jsmith"); m.Address != "john@example.org" {
		t.Errorf("got the address %q, want the first", m.Address)
	}
}

func TestLeaverGivesUpMailAddress(t *testing.T) {
	s := newSite(t, directorytest.People(2))
	s.sync("", "p0 p1")
	s.server.Disable(dn("person 0"))
	s.sync("", "p0! p1")
	s.server.Set(dn("person 1"), "mail", "p0@example.org")
	s.sync("", "p0! p1")
	s.server.Set(dn("person 0"), "pwdAccountLockedTime")
	s.sync("", "p0 p1")
	returned, _ := s.ledger.MailAccount("p0")
	if sender, err := s.ledger.MailSender("p0@example.org"); sender != "p1" || returned.Address != "" {
		t.Errorf("the address sends for %q (%v), and the former owner has %q", sender, err, returned.Address)
	}
}

func TestUnknownGroupIsReportedByTheNodeThatReadsGroups(t *testing.T) {
	s := newSite(t, directorytest.People(1), directorytest.Group("clerks", dn("person 0")))
	mapTo := func(group string, isNew bool) {
		s.check(s.propose(t.Context(), ledger.PutDepartment{Name: "ward", New: isNew, Edit: fax.DepartmentEdit{DirectoryGroup: &group}}))
		s.sync("", "p0")
	}
	mapTo("clerks, doctors", true)
	if got := s.UnknownGroup(); !strings.Contains(got, `no group "clerks, doctors"`) {
		t.Errorf("for a group that never existed, the alarm is %q", got)
	}

	s.Groups = groupsElsewhere{}
	s.sync("", "p0")
	if got := s.UnknownGroup(); got != "" {
		t.Errorf("while another node reads the groups, the alarm is %q", got)
	}
	if got := fmt.Sprint(s.Diagnose(t.Context(), "", nil).Steps); !strings.Contains(got, "node north reads the groups") {
		t.Errorf("the test has the steps %s", got)
	}

	s.Groups = nil
	mapTo("clerks", false)
	if got := s.UnknownGroup(); got != "" {
		t.Errorf("after the correction, the alarm is %q", got)
	}
}

func TestEveryDepartmentCanBeMapped(t *testing.T) {
	count := ground.Size(20, fax.MaxDepartments)
	records := []string{directorytest.People(2)}
	for i := range count {
		records = append(records, directorytest.Group(fmt.Sprint("ward ", i), dn(fmt.Sprint("person ", min(count-1-i, 1)))))
	}
	s := newSite(t, records...)
	for i := range count {
		edit := fax.DepartmentEdit{DirectoryGroup: new(fmt.Sprintf("cn=ward %d,o=court", i))}
		s.check(s.propose(t.Context(), ledger.PutDepartment{Name: fmt.Sprint("d", i), New: true, Edit: edit}))
	}
	last := fmt.Sprint("d", count-1)
	s.check(s.propose(t.Context(), ledger.PutGroup{Group: fax.Group{Name: "desk", DirectoryGroup: new(fmt.Sprint("ward ", count-1))}, New: true}))
	s.check(s.propose(t.Context(), ledger.PutGroup{Group: fax.Group{Name: "desk", Rights: fax.MayAssign}}))
	s.sync("", "p0+desk p1")
	if d, _ := s.ledger.Department(last); fmt.Sprint(d.Members) != "[p0]" {
		t.Errorf("the last department has the members %v", d.Members)
	}
	if got := s.Skipped(); !strings.Contains(got, "lacks p1") {
		t.Errorf("for a person in too many departments, the alarm is %q", got)
	}
	s.server.Delete(dn("person 1"))
	s.sync("", "p0+desk p1!")
	if got := s.Skipped(); got != "" {
		t.Errorf("after the person has left, the alarm is %q", got)
	}
}
