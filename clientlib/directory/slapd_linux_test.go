package directory

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/directory/directorytest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// source returns a Source that logs in as the search account and trusts the given servers.
func source(t *testing.T, address string, trusted ...*directorytest.Server) *Source {
	t.Helper()
	s, err := Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	s.Account, s.Password = directorytest.Reader, directorytest.Password
	for i, server := range trusted {
		if i == 0 {
			err = s.Trust(server.Authority)
		} else if pem, _ := os.ReadFile(server.Authority); !s.Roots.AppendCertsFromPEM(pem) {
			t.Fatal("cannot read ", server.Authority)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return &s
}

func connect(t *testing.T, s *Source) *Conn {
	t.Helper()
	c, err := s.Connect(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func wantError(t *testing.T, what string, err error, text string) {
	t.Helper()
	if fax.KindOf(err) == fax.Internal || !strings.Contains(err.Error(), text) {
		t.Errorf("%s: got %v, want %q", what, err, text)
	}
}

func TestReadPassesTheDefaultSizeLimit(t *testing.T) {
	const people = 2000
	server := directorytest.Start(t, directorytest.People(people), directorytest.Person("no fax", "nofax"),
		directorytest.Group("inner", directorytest.DN("person 7"), directorytest.DN("no fax")), directorytest.Group("outer", "cn=inner,o=court", directorytest.DN("person 1999")))
	read := func(s *Source) (names []string, err error) {
		f, err := s.Read(t.Context())
		for _, in := range f.Items {
			names = append(names, in.Entry.UID+" "+in.Entry.Family+" "+in.Entry.Numbers[0].Number)
		}
		slices.Sort(names)
		return slices.Compact(names), err
	}
	grouped := source(t, server.Plain+"/ou=people,o=court")
	grouped.Group = "outer"
	for s, want := range map[*Source]int{
		source(t, server.Secure+"/o=court", server):               people,
		source(t, server.Plain+"/o=court???(departmentNumber=1)"): people / 2,
		grouped: 2,
	} {
		if names, err := read(s); err != nil || len(names) != want || !slices.Contains(names, "cn=person 7,ou=people,o=court Müller +49 30 5550007") {
			t.Errorf("%+v: %d people, want %d: %v", s, len(names), want, err)
		}
	}
	wrong, anonymous := source(t, server.Plain+"/o=court"), source(t, server.Plain+"/o=court")
	wrong.Password, anonymous.Account = "wrong", ""
	for s, want := range map[*Source]string{
		source(t, server.Secure+"/o=court"):              "signed by an unknown authority",
		source(t, server.Plain+"/o=bank"):                "no such base DN",
		source(t, server.Plain+"/o=court???(cn=nobody)"): "no entries with a fax number",
		source(t, "ldap://"+server.Host+":3891/o=court"): "cannot be read",
		wrong:     "name or the password is wrong",
		anonymous: "",
	} {
		_, err := read(s)
		wantError(t, s.server, err, want)
	}
}

func TestFindAndVerify(t *testing.T) {
	server := directorytest.Start(t, directorytest.People(3), directorytest.Person("spaced", "jo smith"))
	_, err := source(t, server.Plain+"/o=court").Connect(t.Context(), nil)
	wantError(t, "sign-on requires TLS even on loopback", err, "unknown authority")

	c := connect(t, source(t, server.Plain+"/o=court", server))
	for login, want := range map[string]int{"P1": 1, "jo smith": 1, "jo  smith": 0, "p*": 0, "p1)(uid=*": 0, "reader": 0} {
		if found, err := c.Find(login); len(found) != want || err != nil {
			t.Fatalf("%q: %+v, %v", login, found, err)
		}
	}
	found, _ := c.Find("p1")
	p := found[0]
	if want := (fax.External{Source: fax.SourceDirectory, ID: p.ID, Login: "p1", FullName: "person 1", Mail: "p1@example.org", Fax: "+49 30 5550001"}); p.External != want {
		t.Errorf("got %+v", p)
	}
	if err := c.Verify(p, directorytest.Password); err != nil {
		t.Error(err)
	}
	for _, password := range []string{"", "wrong"} {
		if err := c.Verify(p, password); fax.KindOf(err) != fax.BadLogin {
			t.Errorf("password %q: %v", password, err)
		}
	}
	server.Disable(p.DN)
	if found, err := c.FindID(p.ID); len(found) != 1 || !found[0].Disabled {
		t.Errorf("after disabling: %+v, %v", found, err)
	}
	server.Stop()
	if err := c.Verify(p, directorytest.Password); fax.KindOf(err) != fax.Unavailable {
		t.Errorf("with the server down: %v", err)
	}
}

func TestMembership(t *testing.T) {
	dn, group := directorytest.DN, directorytest.Group
	server := directorytest.Start(t, directorytest.People(4),
		group("a", "CN=b, O=court", dn("person 0")), group("b", "cn=a,o=court", dn("Person 1")), group("c", dn("person 1")), group("twin", dn("person 2")),
		"dn: cn=twin,ou=people,o=court\nobjectClass: posixGroup\ncn: twin\ngidNumber: 1\nmemberUid: p3\n\n",
		"dn: cn=empty,o=court\nobjectClass: posixGroup\ncn: empty\ngidNumber: 2\n\n")
	c := connect(t, source(t, server.Secure+"/ou=people,o=court", server))
	m, err := c.Membership([]string{"A", "c", "cn=twin,ou=people,o=court", "empty", "none"})
	people, _ := c.People()
	got := map[string][]string{}
	for _, p := range people {
		got[p.Login] = m.Of(p)
	}
	if got, want := fmt.Sprint(got, m.Unknown, err), "map[p0:[A] p1:[A c] p2:[] p3:[cn=twin,ou=people,o=court]] [none] <nil>"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	_, err = c.Membership([]string{"twin"})
	wantError(t, "two groups with one name", err, "2 groups are named")
	server.Set("cn=b,o=court", "description", "secret")
	_, err = c.Membership([]string{"a"})
	wantError(t, "hidden members", err, "hides the members")
}

func TestPrimaryGroup(t *testing.T) {
	withGID := func(login, gid string) string {
		return fmt.Sprintf("dn: %s\nobjectClass: person\nobjectClass: posixAccount\ncn: %s\nsn: x\nuid: %[2]s\nuidNumber: 1\nhomeDirectory: /\ngidNumber: %s\n\n", directorytest.DN(login), login, gid)
	}
	server := directorytest.Start(t, directorytest.People(1), withGID("listed", "7"), withGID("primary", "7"), withGID("other", "8"),
		"dn: cn=lab,o=court\nobjectClass: posixGroup\ncn: lab\ngidNumber: 7\nmemberUid: listed\n\n", directorytest.Group("all", "cn=lab,o=court"))
	c := connect(t, source(t, server.Secure+"/ou=people,o=court", server))
	m, err := c.Membership([]string{"lab", "all"})
	people, _ := c.People()
	got := map[string]string{}
	for _, p := range people {
		got[p.Login] = fmt.Sprint(m.Of(p), m.PrimaryOnly(p))
	}
	if got, want := fmt.Sprint(got, err), "map[listed:[all lab] [] other:[] [] p0:[] [] primary:[] [all lab]] <nil>"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestReferrals(t *testing.T) {
	referral := func(url string) string {
		return "dn: ou=branch,o=court\nobjectClass: referral\nobjectClass: extensibleObject\nou: branch\nref: " + url + "\n\n"
	}
	branch := directorytest.Start(t, directorytest.Person("far", "far"))
	head := directorytest.Start(t, directorytest.People(1), referral(branch.Plain+"/ou=people,o=court"))
	both := []*directorytest.Server{head, branch}
	for _, c := range []struct {
		name, base, allowed string
		trusted             []*directorytest.Server
		want                string
	}{
		{"allowed", "o=court", branch.Host, both, "[p0 far]"},
		{"allowed with its port", "o=court", branch.Host + ":3890", both, "[p0 far]"},
		{"another port is allowed", "o=court", branch.Host + ":6360", both, "[p0]"},
		{"not allowed", "o=court", head.Host, both, "[p0]"},
		{"the base is allowed", "ou=branch,o=court", branch.Host, both, "[far]"},
		{"the base is not allowed", "ou=branch,o=court", head.Host, both, "add it to [DIRECTORY] REFERRALS"},
		{"no trusted certificate", "o=court", branch.Host, both[:1], "unknown authority"},
	} {
		s := source(t, head.Secure+"/"+c.base, c.trusted...)
		s.Referrals = "other.invalid, " + c.allowed
		conn := connect(t, s)
		people, err := conn.People()
		if err != nil {
			wantError(t, c.name, err, c.want)
			continue
		}
		var logins []string
		for _, p := range people {
			if logins = append(logins, p.Login); conn.Verify(p, directorytest.Password) != nil {
				t.Errorf("%s: %s cannot log in", c.name, p.Login)
			}
		}
		if fmt.Sprint(logins) != c.want {
			t.Errorf("%s: got %v, want %s", c.name, logins, c.want)
		}
	}
}
