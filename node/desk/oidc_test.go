package desk

import (
	"cmp"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/tokens"
	"github.com/faxmesh/faxmesh/node/internal/openid"
)

func TestProviderAccounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		d.cfg.OIDC = &OIDC{}
		w.must(ledger.PutSetting{Setting: fax.ClusterSetting{Name: "sign-on-groups", Value: "Fax Admins = administrator"}})
		w.must(ledger.PutSetting{Setting: fax.ClusterSetting{Name: ledger.TOTPGroupsSetting, Value: "*"}})
		for _, c := range []struct {
			what, id, login, group string
			want                   string // account; empty if refused
		}{
			{"a first sign-on", "1", "jo@example.org", "fax admins", "jo"},
			{"a rename, and no group any more", "1", `EXAMPLE\joanna`, "", "jo"},
			{"another person with the old name", "2", "jo", "", "jo-2"},
			{"the name of a local account", "3", "Admin@example.org", "", ""},
			{"no name", "4", "@example.org", "", ""},
		} {
			a, err := d.accountOfIdentity(t.Context(), d.cfg.OIDC, openid.Identity{ID: c.id, Login: c.login, Groups: []string{c.group}})
			if a.Name != c.want || (err != nil) != (c.want == "") || a.Rights.Has(fax.MayAdminister) != (c.group != "") || a.TOTPRequired {
				t.Errorf("%s: %+v, %v", c.what, a, err)
			}
		}
		for _, typed := range []string{"", password} {
			wantKind(t, "a password", errorOf(d.login(t.Context(), fax.Login{Account: "jo", Password: typed, Remote: from})), fax.BadLogin)
		}
	})
}

func TestProviderOpensDirectoryAccounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		d.cfg.OIDC = &OIDC{OIDC: settings.OIDC{DirectoryAccounts: true}}
		put := func(id, login string, disabled bool) {
			w.must(ledger.PutExternalAccount{Person: fax.External{Source: fax.SourceDirectory, ID: id, Login: login, Disabled: disabled}})
		}
		expect := func(login, want string) {
			t.Helper()
			if a, err := d.accountOfIdentity(t.Context(), d.cfg.OIDC, openid.Identity{ID: "9", Login: login}); a.Name != want || (err != nil) != (want == "") {
				t.Errorf("%s signs on as %q, %v; want %q", login, a.Name, err, want)
			}
		}
		put("1", "jo", false)
		expect("JO", "jo")
		expect("jo@guest.example", "")
		expect("admin", "")
		put("1", "joanna", false)
		put("2", "jo", false)
		expect("joanna", "jo")
		expect("jo", "jo-2")
		put("2", "jo", true)
		expect("jo", "")
		w.must(ledger.PutSetting{Setting: fax.ClusterSetting{Name: ledger.TOTPGroupsSetting, Value: "*"}})
		expect("joanna", "")
	})
}

func TestDirectoryAccountNeedsSecondFactor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		ctx, f := t.Context(), &fakeDirectory{ids: map[string]string{"jo": "1", "joanna": "1"}, password: password}
		d.cfg.Directory = f
		w.must(ledger.PutSetting{Setting: fax.ClusterSetting{Name: ledger.TOTPGroupsSetting, Value: "individual"}})
		w.must(ledger.PutSetting{Setting: fax.ClusterSetting{Name: "sign-on-offline", Value: "7d"}})
		l := fax.Login{Account: "jo", Password: password, Remote: from}
		wantKind(t, "a first login", errorOf(d.login(ctx, l)), fax.SetupRequired)
		l.Setup = newSetup()
		wantSuccess(t, "setup", errorOf(d.login(ctx, l)))
		l.Setup = nil
		for _, l.Account = range []string{"joanna", "jo"} { // after a rename, and from the cache
			wantKind(t, l.Account, errorOf(d.login(ctx, l)), fax.CodeRequired)
			wantKind(t, "SMTP or IPP", errorOf(d.GatewayLogin(ctx, "smtp", l.Account, password, from)), fax.BadLogin)
			f.down = true
		}
	})
}

func TestSealedStateExpiresAndKeepsItsPurpose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		north, w := setUp(t)
		south, want := w.desk("south"), []string{"state"}
		sealed, err := north.Seal(browserTicket, want)
		wantSuccess(t, "Seal", err)
		var got []string
		if err := south.Unseal(browserTicket, sealed, &got); err != nil || !slices.Equal(got, want) {
			t.Errorf("another node reads %q, %v", got, err)
		}
		wantKind(t, "another purpose", south.Unseal(deviceTicket, sealed, &got), fax.BadLogin)
		wantKind(t, "as a handover token", errorOf(south.Pass(sealed)), fax.BadLogin)
		time.Sleep(tokens.SealLife)
		wantKind(t, "too late", south.Unseal(browserTicket, sealed, &got), fax.BadLogin)
	})
}

func TestPreparedLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, _ := setUp(t)
		d.SetOIDC(&OIDC{})
		ctx, admin := t.Context(), d.VisitOf(login(t, d, "admin"))
		signOn := func(what, id, login, want string) {
			t.Helper()
			if a, err := d.accountOfIdentity(ctx, &OIDC{}, openid.Identity{ID: id, Login: login}); a.Name != want {
				t.Errorf("%s: got the account %q, %v; want %q", what, a.Name, err, want)
			}
		}
		prepare := func(account, login string) error {
			link, err := admin.PreviewLink(ctx, account, login)
			return cmp.Or(err, admin.LinkAccount(ctx, link))
		}
		signOn("a colleague", "2", "jo@example.org", "jo")
		if err := cmp.Or(prepare("clerk", "clerk@example.org"), admin.UnlinkAccount(ctx, "clerk")); err != nil {
			t.Fatal(err)
		}
		signOn("a matching name alone", "1", "clerk@example.org", "")
		if err := prepare("clerk", "Clerk@example.org"); err != nil {
			t.Fatal(err)
		}
		wantKind(t, "one person for two accounts", prepare("other", "clerk@example.org"), fax.Conflict)
		wantKind(t, "the last local administrator", prepare("admin", "admin@example.org"), fax.Conflict)
		login(t, d, "clerk")
		signOn("a guest from another domain", "3", "clerk@example.com", "")
		signOn("the colleague, renamed", "2", "clerk@example.org", "jo")
		signOn("the person", "1", "clerk@example.org", "Clerk")
		signOn("a later holder of the name", "4", "clerk@example.org", "clerk-2")
		signOn("a second account", "5", "kim@example.org", "kim")
		if err := prepare("other", "kim@example.org"); err != nil {
			t.Fatal(err)
		}
		signOn("which is replaced", "5", "kim@example.org", "other")
	})
}
