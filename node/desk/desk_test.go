package desk

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/guesses"
	"github.com/faxmesh/faxmesh/node/desk/tokens"
)

func TestLogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		s, err := d.login(t.Context(), fax.Login{Account: "CLERK", Password: password, Remote: from,
			Callback: &fax.Callback{Port: 1500, Fingerprint: strings.Repeat("a", 64)}})
		if err != nil {
			t.Fatal(err)
		}
		if s.Account != "Clerk" || s.Rights != fax.Individual || s.Home != "north" || s.Cluster != "c1" || s.Secret != d.tokens.Secret(s.ID) {
			t.Errorf("session = %+v", s)
		}
		p, _ := w.online(s.ID)
		if p.Addr != netip.MustParseAddrPort("192.0.2.1:1500") || p.Account != "Clerk" {
			t.Errorf("presence = %+v: the address must be the one seen, the port the one offered", p)
		}
		for _, ended := range []bool{false, true} { // a client that closed the connection is no longer called back
			stay(d, s, listener{})(ended)
			if p, known := w.online(s.ID); !known || p.Addr.IsValid() == ended {
				t.Errorf("ended: %v, shown as %+v, %v", ended, p, known)
			}
		}
		again, err := d.login(t.Context(), fax.Login{Token: s.Token, Remote: from})
		if err != nil || again.ID != s.ID || again.Secret != s.Secret {
			t.Errorf("by token: %+v, %v", again, err)
		}

		_, unknown := d.login(t.Context(), fax.Login{Account: "nobody", Password: password, Remote: from})
		_, wrong := d.login(t.Context(), fax.Login{Account: "clerk", Password: password + "x", Remote: from})
		wantKind(t, "unknown name", unknown, fax.BadLogin)
		wantKind(t, "wrong password", wrong, fax.BadLogin)
		if unknown.Error() != wrong.Error() {
			t.Errorf("%q and %q tell who exists", unknown, wrong)
		}
		for _, token := range []string{"x", s.Token + "x", s.Token[1:], "." + s.Token, strings.Repeat("a", 5000)} {
			_, err := d.login(t.Context(), fax.Login{Token: token, Remote: from})
			wantKind(t, "token "+token[:min(9, len(token))], err, fax.BadLogin)
		}
		_, err = d.login(t.Context(), fax.Login{Account: "a/b", Password: password, Remote: from})
		wantKind(t, "odd name", err, fax.Invalid)

		if err := d.VisitOf(s).Logout(t.Context()); err != nil {
			t.Error(err)
		}
		if _, online := w.online(s.ID); online {
			t.Error("still logged in")
		}
		for _, want := range []string{"Clerk login", "nobody login-refused", "clerk login-refused", "Clerk logout"} {
			if got := activity(t, w); !slices.Contains(got, want) {
				t.Errorf("%q is not on record: %q", want, got)
			}
		}
	})
}

// Changing the password or removing the account invalidates tokens and sessions.
func TestTokensEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		clerk, other, admin := login(t, d, "clerk"), login(t, d, "other"), login(t, d, "admin")
		wantKind(t, "wrong old password", d.VisitOf(clerk).SetPassword(t.Context(), "clerk", "wrong", "new password"), fax.NotAllowed)
		wantKind(t, "another's password", d.VisitOf(clerk).SetPassword(t.Context(), "other", password, "new password"), fax.NotAllowed)
		wantKind(t, "too short", d.VisitOf(clerk).SetPassword(t.Context(), "clerk", password, "ünïcöd3"), fax.Invalid)
		// Another Unicode normalization is the same password.
		if err := d.VisitOf(clerk).SetPassword(t.Context(), "Clerk", password, "p\u00e4ssw\u00f6rter"); err != nil {
			t.Fatal(err)
		}
		if _, err := d.login(t.Context(), fax.Login{Account: "clerk", Password: "pa\u0308sswo\u0308rter", Remote: from}); err != nil {
			t.Error(err)
		}
		_, err := d.VisitOf(clerk).Jobs(t.Context(), fax.JobFilter{})
		wantKind(t, "after a new password", err, fax.BadLogin)
		_, err = d.login(t.Context(), fax.Login{Token: clerk.Token, Remote: from})
		wantKind(t, "after a new password", err, fax.BadLogin)

		if err := d.VisitOf(admin).DropAccount(t.Context(), "other"); err != nil {
			t.Fatal(err)
		}
		_, err = d.VisitOf(other).Jobs(t.Context(), fax.JobFilter{})
		wantKind(t, "after the account is gone", err, fax.BadLogin)

		a, _, _ := w.ledger.Account("admin")
		const hour = 3600_000
		for what, c := range map[string]struct {
			expires fax.Millis
			want    fax.Kind
		}{
			"expired":                            {now() - 1, fax.BadLogin},
			"made by a clock that differs":       {now() + 13*hour, 0},
			"made by a clock that was far ahead": {now() + 13*hour + 1, fax.BadLogin},
		} {
			signed, err := d.tokens.Sign(tokens.Token{Account: "admin", Session: "s", Epoch: a.Epoch, Expires: c.expires, Home: "north"})
			if err != nil {
				t.Fatal(err)
			}
			if _, err = d.login(t.Context(), fax.Login{Token: signed, Remote: from}); c.want != 0 {
				wantKind(t, what, err, c.want)
			} else if err != nil {
				t.Errorf("%s: %v", what, err)
			}
		}
		forged := admin
		forged.Account = "reader"
		_, err = d.VisitOf(forged).Inbox(t.Context(), 0)
		wantKind(t, "a token of another account", err, fax.BadLogin)
	})
}

func TestWrongPasswords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, _ := setUp(t)
		for range guesses.FreeOfAccount + 1 {
			_, err := d.login(t.Context(), fax.Login{Account: "clerk", Password: "wrong", Remote: from})
			wantKind(t, "wrong password", err, fax.BadLogin)
		}
		elsewhere := netip.MustParseAddrPort("198.51.100.1:1")
		_, err := d.login(t.Context(), fax.Login{Account: "CLERK", Password: password, Remote: elsewhere})
		wantKind(t, "the right one, too soon", err, fax.Busy)
		login(t, d, "other")
	})
}

// Precomposed é and e with a combining accent are the same name.
func TestComposedNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, _ := setUp(t)
		admin, ctx := login(t, d, "admin"), t.Context()
		const one, other = "ren\u00e9", "rene\u0301"
		if err := d.VisitOf(admin).AddAccount(ctx, other, password, fax.Individual); err != nil {
			t.Fatal(err)
		}
		wantKind(t, "the same name", d.VisitOf(admin).AddAccount(ctx, one, password, fax.Individual), fax.Exists)
		for _, name := range []string{one, other} {
			s, err := d.login(ctx, fax.Login{Account: name, Password: password, Remote: from})
			if err != nil || s.Account != one {
				t.Errorf("login as %+q: session of %+q, %v", name, s.Account, err)
			}
		}
		for what, err := range map[string]error{
			"rights":   d.VisitOf(admin).SetRights(ctx, other, 0),
			"password": d.VisitOf(admin).SetPassword(ctx, other, "", "another one"),
			"drop":     d.VisitOf(admin).DropAccount(ctx, other),
		} {
			if err != nil {
				t.Errorf("%s: %v", what, err)
			}
		}
	})
}

// Some administrative requests are tried with and without the right. TestRights in test/scenario covers every command.
func TestAdministration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		clerk, admin := login(t, d, "clerk"), login(t, d, "admin")
		member := fax.Node{Name: "south", PeerAddr: "h:1", ClientAddr: "h:2", Fingerprint: strings.Repeat("b", 64), Knows: ledger.Newest}
		w.must(ledger.PutNode{Node: member})
		ctx := t.Context()
		for what, ask := range map[string]func(s fax.Session) error{
			"add":    func(s fax.Session) error { return d.VisitOf(s).AddAccount(ctx, "new", "long enough", fax.Individual) },
			"rights": func(s fax.Session) error { return d.VisitOf(s).SetRights(ctx, "other", fax.Individual|fax.MayAssign) },
			"list":   func(s fax.Session) error { _, err := d.VisitOf(s).Accounts(ctx); return err },
			"rule": func(s fax.Session) error {
				return d.VisitOf(s).PutDialRule(ctx, fax.DialRule{Prefix: "2", Node: "south"})
			},
			"rules":  func(s fax.Session) error { _, err := d.VisitOf(s).DialRules(ctx); return err },
			"route":  func(s fax.Session) error { return d.VisitOf(s).PutRoute(ctx, fax.Route{Accounts: []string{"clerk"}}) },
			"routes": func(s fax.Session) error { _, err := d.VisitOf(s).Routes(ctx); return err },
			"token":  func(s fax.Session) error { _, err := d.VisitOf(s).NewToken(ctx, 1, 1); return err },
			"record": func(s fax.Session) error {
				_, _, err := d.VisitOf(s).Activity(ctx, fax.ActivityFilter{Limit: 10})
				return err
			},
		} {
			wantKind(t, what, ask(clerk), fax.NotAllowed)
			wantKind(t, what, ask(fax.Session{}), fax.BadLogin)
			if err := ask(admin); err != nil {
				t.Errorf("%s: %v", what, err)
			}
		}
		wantKind(t, "there already", d.VisitOf(admin).AddAccount(ctx, "NEW", "long enough", 0), fax.Exists)
		wantKind(t, "short password", d.VisitOf(admin).AddAccount(ctx, "newer", "short", 0), fax.Invalid)
		_, err := d.VisitOf(admin).NewToken(ctx, 0, 1)
		wantKind(t, "no use", err, fax.Invalid)
		if _, err := d.VisitOf(clerk).Cluster(ctx); err != nil {
			t.Error(err)
		}
	})
}

// An account just created at another node can log in, and a fax announced by another node
// can be opened. A lookup of a nonexistent fax waits only without quorum.
func TestChangesFromOtherNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		hash, err := passwordHash()
		if err != nil {
			t.Fatal(err)
		}
		late := func(c ledger.Command) {
			time.Sleep(access.Staleness / 2)
			w.mu.Lock()
			defer w.mu.Unlock()
			if _, err := w.proposeLocked(c); err != nil {
				t.Error(err)
			}
		}
		w.behind = []ledger.Command{ledger.AddAccount{Account: fax.Account{Name: "new", Rights: fax.Individual}, Hash: hash, Node: "south"}}
		s := login(t, d, "new")
		tiff, err := w.blobs.Put(strings.NewReader("TIFF"))
		if err != nil {
			t.Fatal(err)
		}
		received := func(id string) ledger.Command {
			return ledger.Receive{Fax: fax.ReceivedFax{ID: id, Node: "west", Fax: tiff, Assigned: []string{"new"}}}
		}
		opens := func(id string, after time.Duration, there bool) {
			t.Helper()
			began := time.Now()
			_, r, err := d.VisitOf(s).OpenFax(t.Context(), id)
			if err == nil {
				r.Close()
			}
			if took := time.Since(began); took != after || (err == nil) != there || err != nil && fax.KindOf(err) != fax.NotFound {
				t.Errorf("%s: %v after %v, want an answer after %v", id, err, took, after)
			}
		}
		w.behind = []ledger.Command{received("rrrr1")}
		opens("rrrr1", 0, true)
		opens("rrrr2", 0, false)
		w.cut(true)
		opens("rrrr2", access.Staleness, false)
		go late(received("rrrr3"))
		opens("rrrr3", access.Staleness/2, true)
	})
}
