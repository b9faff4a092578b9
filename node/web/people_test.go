package web

import (
	"context"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// accountDesk is a fakeDesk with accounts. It records the calls that change them.
type accountDesk struct {
	*fakeDesk
	accounts []fax.Account
	online   []fax.Online
	done     []string
}

func (s *accountDesk) may() error {
	a := s.Session()
	if !a.Rights.Has(fax.MayAdminister) {
		return fax.Errorf(fax.NotAllowed, "the account %s may not do this", a.Account)
	}
	return nil
}
func (s *accountDesk) do(format string, args ...any) error {
	if err := s.may(); err != nil {
		return err
	}
	s.done = append(s.done, fmt.Sprintf(format, args...))
	return nil
}
func (s *accountDesk) Accounts(_ context.Context) ([]fax.Account, error) {
	return slices.Clone(s.accounts), s.may()
}
func (s *accountDesk) Groups(_ context.Context) ([]fax.Group, error) {
	return []fax.Group{{Name: "individual", Rights: fax.Individual, Standing: true}, {Name: "Night", Rights: fax.MaySeeAll}}, s.may()
}
func (s *accountDesk) Sessions(_ context.Context) ([]fax.Online, error) {
	return s.online, s.may()
}
func (s *accountDesk) AddAccount(_ context.Context, name, password string, rights fax.Rights) error {
	if len(password) < 8 {
		return fax.Errorf(fax.Invalid, "the password has less than 8 characters")
	}
	return s.do("add %s %s %s", name, password, rights)
}
func (s *accountDesk) AddAccountWithTemporaryPassword(ctx context.Context, name, password string, rights fax.Rights) error {
	return s.AddAccount(ctx, name, password+" (temporary)", rights)
}
func (s *accountDesk) Departments(context.Context) ([]fax.Department, error) { return nil, nil }
func (s *accountDesk) DropAccount(_ context.Context, name string) error {
	return s.do("drop %s", name)
}
func (s *accountDesk) SetRights(_ context.Context, name string, rights fax.Rights) error {
	return s.do("rights %s %s", name, rights)
}
func (s *accountDesk) ResetPassword(_ context.Context, name, password string, must, tokens bool) error {
	if len(password) >= 64 {
		password = "long"
	}
	return s.do("password %s %s %v %v", name, password, must, tokens)
}
func (s *accountDesk) Unlock(_ context.Context, name string) error {
	return s.do("unlock %s", name)
}
func (s *accountDesk) EndSessions(_ context.Context, who, _ string) (int, error) {
	return 1, s.do("end %s", who)
}
func (s *accountDesk) Activity(_ context.Context, f fax.ActivityFilter) ([]fax.Activity, uint64, error) {
	if f.Before != 0 {
		return []fax.Activity{{Who: "joel/nightly", At: fax.At(time.Now().AddDate(-1, 0, 0))}}, 0, s.may()
	}
	if f.Account != "" && fax.Fold(f.Account) != "ana" {
		return nil, 7, s.may()
	}
	return []fax.Activity{{Who: "Ana", At: fax.At(time.Now())}}, 7, s.may()
}

func openAccountDesk(t *testing.T, rights fax.Rights) (*browser, *accountDesk) {
	o := &accountDesk{fakeDesk: &fakeDesk{rights: rights}, accounts: []fax.Account{
		{Name: "ana", Rights: fax.Administrator, Own: fax.Administrator}, {Name: "clerk", Rights: fax.MayAdminister}, {Name: "joel & mina", MustChange: true},
		{Name: "joel", Rights: fax.MaySend | fax.MaySeeReceived, Own: fax.MaySend, Groups: []string{hostile}}, {Name: "guest", Visitor: true},
	}, online: []fax.Online{{ID: "s", Account: "clerk", Client: clientName}, {ID: "s2", Account: "Joel", Remote: "192.0.2.7:99", Client: hostile}}}
	s := New(Config{Desk: fakeLogin{o}, Node: "north", Scratch: t.TempDir(), NewID: func() string { return "id1" }})
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	b := &browser{t: t, handler: s.Handler()}
	b.signIn()
	return b, o
}

func TestPeople(t *testing.T) {
	b, _ := openAccountDesk(t, fax.MayAdminister)
	year := time.Now().AddDate(-1, 0, 0).Format("2006")
	for _, c := range []struct {
		path string
		has  []string
		not  []string
	}{
		{"/admin/people", []string{"Everything", "Send faxes; read all received faxes.", "Password change required", "Visitor", "never", year, "192.0.2.7", `value="s2"`, `/admin/person?name=joel+%26+mina"`}, []string{`name="session" value="s"`}},
		{"/admin/people?search=JOEL", []string{"joel"}, []string{"guest"}},
		{"/admin/people?from=4", []string{"guest"}, []string{"Everything"}},
		{"/admin/person?name=JOEL", []string{`name="right" value="1" checked`, year, `value="s2"`, "/admin/person/block", "/admin/person/offboard"}, []string{`name="right" value="2" checked`}},
		{"/admin/person?name=joel&done=lock", []string{"Account locked."}, nil},
		{"/admin/person?name=clerk", []string{"your own account"}, []string{"/admin/person/block", "/admin/person/delete"}},
		{"/admin/person?name=guest", []string{"/admin/person/delete"}, []string{"/admin/person/block", "/admin/person/password", `id="person"`}},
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
		if strings.Contains(w.Body.String(), hostile) {
			t.Errorf("%s: text of people is part of the page", c.path)
		}
	}
	if w := b.get("/admin/person?name=nobody"); w.Code != http.StatusNotFound {
		t.Errorf("an account that there is not: %d", w.Code)
	}
}

var personForms = []struct {
	path string
	form url.Values
	to   string
	done string
}{
	{"/admin/people", url.Values{"name": {" mina "}, "password": {"long enough"}, "right": {"1", "2"}}, "/admin/person?name=mina", "add mina long enough send,see-received"},
	{"/admin/people", url.Values{"name": {"mina"}, "password": {"long enough"}, "must": {"on"}}, "/admin/person?name=mina", "add mina long enough (temporary) none"},
	{"/admin/person/rights", url.Values{"name": {"joel"}, "right": {"1", "x", "4294967295"}}, "/admin/person?name=joel&done=rights", "rights joel " + fax.Known.String()},
	{"/admin/person/password", url.Values{"name": {"joel"}, "password": {"long enough"}}, "/admin/person?name=joel&done=password", "password joel long enough false false"},
	{"/admin/person/lock", url.Values{"name": {"joel"}}, "/admin/person?name=joel&done=lock", "password joel long true true"},
	{"/admin/person/unlock", url.Values{"name": {"joel"}}, "/admin/person?name=joel&done=unlock", "unlock joel"},
	{"/admin/person/delete", url.Values{"name": {"joel"}}, "/admin/people", "drop joel"},
	{"/admin/session", url.Values{"session": {"s2"}, "to": {"/admin/people"}}, "/admin/people", "end s2"},
}

func TestPersonActions(t *testing.T) {
	b, o := openAccountDesk(t, fax.MayAdminister)
	for _, c := range personForms {
		o.done = nil
		if w := b.post(c.path, c.form); w.Code != http.StatusSeeOther || w.Header().Get("Location") != c.to || strings.Join(o.done, "; ") != c.done {
			t.Errorf("%s with %v: %d to %s, done %q", c.path, c.form, w.Code, w.Header().Get("Location"), o.done)
		}
	}
	o.done = nil
	if w := b.post("/admin/people", url.Values{"name": {"mina"}, "password": {"pw123"}, "right": {"2"}}); w.Code != http.StatusUnprocessableEntity || !strings.Contains(w.Body.String(), "less than 8") || !strings.Contains(w.Body.String(), `value="mina"`) || !strings.Contains(w.Body.String(), `value="2" checked`) || strings.Contains(w.Body.String(), "pw123") {
		t.Errorf("a short password: %d\n%s", w.Code, w.Body)
	}
	if w := b.post("/admin/person/lock", url.Values{"name": {"Clerk"}}); w.Code != http.StatusUnprocessableEntity || !strings.Contains(w.Body.String(), "another administrator") {
		t.Errorf("the own account: %d", w.Code)
	}
	if w := b.post("/admin/person/explode", url.Values{"name": {"joel"}}); w.Code != http.StatusNotFound {
		t.Errorf("an unknown deed: %d", w.Code)
	}
	if len(o.done) > 0 {
		t.Errorf("done all the same: %q", o.done)
	}
}

// The pages report the desk's authorization errors.
func TestPeopleAreForAdministrators(t *testing.T) {
	b, o := openAccountDesk(t, 0)
	for _, path := range []string{"/admin/people", "/admin/person?name=joel"} {
		if w := b.get(path); w.Code != http.StatusForbidden || strings.Contains(w.Body.String(), "joel") {
			t.Errorf("%s: %d", path, w.Code)
		}
	}
	for _, c := range personForms {
		if w := b.post(c.path, c.form); w.Code != http.StatusForbidden || len(o.done) > 0 {
			t.Errorf("%s: %d, done %q", c.path, w.Code, o.done)
		}
	}
}
