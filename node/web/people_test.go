package web

import (
	"html"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk"
)

// withPeople returns a cluster with several accounts, and a session of joel.
func withPeople(t *testing.T) (*testCluster, *desk.Visit) {
	c, ctx := newCluster(t), t.Context()
	c.AddPerson("joel", testPassword, fax.MaySend)
	c.AddPerson("joel & mina", testPassword, 0)
	c.Expire("joel & mina")
	c.Apply(ledger.AddAccount{Account: fax.Account{Name: "walk-in", Visitor: true, Created: fax.At(time.Now())}, Hash: "unused", Node: "north"})
	c.setUp(c.admin.PutGroup(ctx, fax.Group{Name: markupName, Rights: fax.MaySeeReceived}, true), c.admin.SetGroups(ctx, "joel", []string{markupName}))
	joel := must(c.login(fax.Login{Account: "Joel", Password: testPassword, Remote: netip.MustParseAddrPort("192.0.2.7:99"), Client: hostile}))(t)
	joel.Stay(idleClient{})
	t.Cleanup(func() { joel.Close(false) })
	return c, joel
}

// idleClient keeps a session online, and ignores its events.
type idleClient struct{}

func (idleClient) Push([]fax.Event) error    { return nil }
func (idleClient) Changed(fax.Changed) error { return nil }
func (idleClient) Warn(fax.Notice) error     { return nil }
func (idleClient) End(error)                 {}

// sessionOf returns the ID of an account's session, or "" if it is not online.
func (c *testCluster) sessionOf(account string) string {
	for _, s := range must(c.admin.Sessions(c.t.Context()))(c.t) {
		if s.Account == account {
			return s.ID
		}
	}
	return ""
}

// account returns the named account, or the zero value.
func (c *testCluster) account(name string) fax.Account {
	for _, a := range must(c.admin.Accounts(c.t.Context()))(c.t) {
		if a.Name == name {
			return a
		}
	}
	return fax.Account{}
}

func TestPeople(t *testing.T) {
	cluster, joel := withPeople(t)
	session := joel.Session().ID
	login := func(who string, at time.Time) ledger.Command {
		return ledger.Note{Activity: fax.Activity{At: fax.At(at), Who: who, Node: "north", What: "login"}}
	}
	// The last login of joel is by a token, and on the second page of the activity record.
	cluster.Apply(login("joel/nightly", time.Now().AddDate(-1, 0, 0)))
	cluster.Apply(slices.Repeat([]ledger.Command{login("Ana", time.Now())}, ledger.MaxList)...)
	b := cluster.browser(fax.MayAdminister)
	own := cluster.sessionOf("clerk")
	if own == "" {
		t.Fatal("the browser's session is not listed")
	}
	year := time.Now().AddDate(-1, 0, 0).Format("2006")
	for _, c := range []struct {
		path string
		has  []string
		not  []string
	}{
		{
			"/admin/people",
			[]string{
				"Everything",
				"Send faxes; read all received faxes.",
				"Password change required",
				"Visitor",
				"never",
				year,
				"192.0.2.7",
				`value="` + session + `"`,
				`/admin/person?name=joel+%26+mina"`,
			},
			[]string{`name="session" value="` + own + `"`},
		},
		{"/admin/people?search=JOEL", []string{"joel"}, []string{"walk-in"}},
		{"/admin/people?from=4", []string{"walk-in"}, []string{"Everything"}},
		{"/admin/person?name=JOEL", []string{`name="right" value="1" checked`, year, `value="` + session + `"`, "/admin/person/block", "/admin/person/offboard"}, []string{`name="right" value="2" checked`}},
		{"/admin/person?name=joel&done=lock", []string{"Account locked."}, nil},
		{"/admin/person?name=clerk", []string{"your own account"}, []string{"/admin/person/block", "/admin/remove"}},
		{"/admin/person?name=walk-in", []string{"/admin/remove"}, []string{"/admin/person/block", "/admin/person/password", `id="person"`}},
	} {
		w := b.get(c.path)
		page := html.UnescapeString(w.Body.String())
		for _, want := range c.has {
			if !strings.Contains(page, want) {
				t.Errorf("%s: %d, without %q", c.path, w.Code, want)
			}
		}
		for _, not := range c.not {
			if strings.Contains(page, not) {
				t.Errorf("%s has %q", c.path, not)
			}
		}
		if unescaped(w.Body.String()) {
			t.Errorf("%s: text of people is part of the page", c.path)
		}
	}
	if w := b.get("/admin/person?name=nobody"); w.Code != http.StatusNotFound {
		t.Errorf("an account that there is not: %d", w.Code)
	}
}

// A personChange is a form that changes an account.
type personChange struct {
	path, form string
	to         string      // where the browser is sent
	recorded   string      // see testCluster.changes
	applied    func() bool // checks the details that the record lacks
}

// personChanges returns forms for the cluster of withPeople, to be submitted in order.
func personChanges(c *testCluster, joel *desk.Visit) []personChange {
	ctx, session := c.t.Context(), joel.Session().ID
	must(joel.NewAPIToken(ctx, fax.APIToken{Name: "nightly", Scopes: fax.ScopeSend}))(c.t)
	hasToken := func() bool { return len(must(c.admin.APITokens(ctx, "joel"))(c.t)) > 0 }
	admits := func(name, newPassword string) bool {
		_, err := c.login(fax.Login{Account: name, Password: "long enough", New: newPassword})
		return err == nil
	}
	return []personChange{
		{"/admin/session", "to=/admin/people&session=" + session, "/admin/people", "end-session " + session,
			func() bool { _, err := joel.Account(); return err != nil }},
		{"/admin/people", "name=+mina+&password=long+enough&right=1&right=2", "/admin/person?name=mina", "add-account mina",
			func() bool { return c.account("mina").Own == fax.MaySend|fax.MaySeeReceived && admits("mina", "") }},
		{"/admin/people", "name=noor&password=long+enough&must=on", "/admin/person?name=noor", "add-account noor",
			func() bool {
				a := c.account("noor")
				return a.Own == 0 && a.MustChange && admits("noor", "longer still")
			}},
		{"/admin/person/rights", "name=joel&right=1&right=x&right=4294967295", "/admin/person?name=joel&done=rights", "set-rights joel",
			func() bool { return c.account("joel").Own == fax.Known }},
		{"/admin/person/password", "name=joel&password=long+enough", "/admin/person?name=joel&done=password", "set-password joel",
			func() bool { return admits("joel", "") && !hasToken() }},
		{"/admin/person/delete", "name=joel+%26+mina", "/admin/people", "drop-account joel & mina",
			func() bool { return c.account("joel & mina").Name == "" }},
		{"/admin/person/lock", "name=joel", "/admin/person?name=joel&done=lock", "set-password joel",
			func() bool { return c.account("joel").MustChange && !admits("joel", "longer still") && !hasToken() }},
		{"/admin/person/unlock", "name=joel", "/admin/person?name=joel&done=unlock", "unlock joel", nil},
	}
}

func TestPersonActions(t *testing.T) {
	c, joel := withPeople(t)
	b := c.browser(fax.Known)
	for _, x := range personChanges(c, joel) {
		if w := b.post(x.path, fields(x.form)); w.Code != http.StatusSeeOther || w.Header().Get("Location") != x.to {
			t.Errorf("%s with %s: %d to %s", x.path, x.form, w.Code, w.Header().Get("Location"))
		}
		if equal(t, c.changes(), x.recorded); x.applied != nil && !x.applied() {
			t.Errorf("%s with %s is not applied", x.path, x.form)
		}
	}
	if w := b.post("/admin/people", url.Values{
		"name":     {"omar"},
		"password": {"pw123"},
		"right":    {"2"},
	}); w.Code != http.StatusUnprocessableEntity ||
		!strings.Contains(w.Body.String(), "fewer than 8") ||
		!strings.Contains(w.Body.String(), `value="omar"`) ||
		!strings.Contains(w.Body.String(), `value="2" checked`) ||
		strings.Contains(w.Body.String(), "pw123") {
		t.Errorf("a short password: %d\n%s", w.Code, w.Body)
	}
	if w := b.post("/admin/person/lock", url.Values{"name": {"Clerk"}}); w.Code != http.StatusUnprocessableEntity || !strings.Contains(w.Body.String(), "another administrator") {
		t.Errorf("the own account: %d", w.Code)
	}
	if w := b.post("/admin/person/explode", url.Values{"name": {"joel"}}); w.Code != http.StatusNotFound {
		t.Errorf("an unknown deed: %d", w.Code)
	}
	equal(t, c.changes(), "")

	c.setUp(c.admin.SetPasswordRules(t.Context(), fax.PasswordRules{MinLength: 64}))
	b.submit("/admin/person/lock", "name=mina") // the random password satisfies any policy
}

// The pages report the desk's authorization errors.
func TestPeopleAreForAdministrators(t *testing.T) {
	c, joel := withPeople(t)
	b := c.browser(fax.Individual)
	for _, path := range []string{"/admin/people", "/admin/person?name=joel"} {
		if w := b.get(path); w.Code != http.StatusForbidden || strings.Contains(w.Body.String(), "joel") {
			t.Errorf("%s: %d", path, w.Code)
		}
	}
	for _, x := range personChanges(c, joel) {
		if w, done := b.post(x.path, fields(x.form)), c.changes(); w.Code != http.StatusForbidden || done != "" {
			t.Errorf("%s: %d, done %q", x.path, w.Code, done)
		}
	}
}

func TestHelpdeskPages(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.MaySend | fax.MayHelpdesk)
	c.setUp(c.admin.PutDepartment(t.Context(), "ward", true, fax.DepartmentEdit{}), c.admin.SetHelpdesk(t.Context(), "clerk", []string{"ward"}))
	b.submit("/admin/people", "name=omar&full-name=Night+Nurse&password=a+temporary+secret&right=1")
	for path, want := range map[string]string{"/admin/people": "Night Nurse", "/admin/people/new": `value="ward"`, "/admin/person?name=omar": "Set password", "/admin/person/offboard?name=omar": "ward"} {
		page := b.get(path).Body.String()
		if !strings.Contains(page, want) || strings.Contains(page, "name=ana") || strings.Contains(page, "/admin/remove") || strings.Contains(page, `"see-all"`) {
			t.Errorf("%s:\n%s", path, page)
		}
	}
	b.submit("/admin/person/password", "name=omar&password=another+temporary+secret")
	b.submit("/admin/person/offboard", "name=omar&departments=end")
	equal(t, b.get("/admin/person/offboard?name=omar&done=1").Code, http.StatusOK)
	equal(t, c.account("omar").Blocked, true)
}
