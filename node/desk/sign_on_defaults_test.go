package desk

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/openid"
)

func TestNoAccountWithoutRequire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		ctx, admin := t.Context(), d.VisitOf(login(t, d, "admin"))
		o := &OIDC{OIDC: settings.OIDC{Issuer: "https://login.example"}}
		d.SetOIDC(o)
		signOn := func(login string) error {
			return errorOf(d.admitIdentity(ctx, o, openid.Identity{ID: login, Login: login}))
		}
		peer := fax.Node{Name: "south", Fingerprint: fmt.Sprintf("%064x", 1), Knows: ledger.Revision9}
		w.must(ledger.PutNode{Node: peer})
		wantSuccess(t, "a new person beside 0.9", signOn("jo"))
		if fault := d.SignOnFault(); fault != "" {
			t.Errorf("beside 0.9: %s", fault)
		}

		peer.Knows = ledger.Newest
		w.must(ledger.PutNode{Node: peer})
		wantSuccess(t, "an existing account", signOn("jo"))
		wantKind(t, "a new person", signOn("kim"), fax.NotAllowed)
		if _, _, err := w.ledger.Account("kim"); err == nil || d.SignOnFault() == "" {
			t.Errorf("the account exists, or no alarm asks: %v", err)
		}
		link, err := admin.PreviewLink(ctx, "clerk", "lee")
		wantSuccess(t, "preview", err)
		wantSuccess(t, "link", admin.LinkAccount(ctx, link))
		wantSuccess(t, "a person whom an administrator has linked", signOn("lee"))

		o.Everybody = true
		wantSuccess(t, "a new person after the choice", signOn("kim"))
		if fault := d.SignOnFault(); fault != "" {
			t.Errorf("after the choice: %s", fault)
		}
	})
}

func TestSignOnMaxAgeCountsFromTheUpgrade(t *testing.T) {
	const day = 24 * time.Hour
	for stored, want := range map[string]string{"": "day 90", "90d": "before the upgrade", "0s": "never"} {
		synctest.Test(t, func(t *testing.T) {
			d, w := setUp(t)
			if stored != "" {
				w.must(ledger.PutSetting{Setting: fax.ClusterSetting{Name: "sign-on-max-age", Value: stored, At: now()}})
			}
			_, err := d.admitIdentity(t.Context(), &OIDC{}, openid.Identity{ID: "1", Login: "jo"})
			wantSuccess(t, "a sign-on", err)
			d.Close() // its chores would make the days slow
			disabled := func() bool {
				wantSuccess(t, "the check", d.signOnChecker()(t.Context()))
				a, _, _ := w.ledger.Account("jo")
				return a.Disabled()
			}
			got := "never"
			time.Sleep(200 * day)
			if disabled() {
				got = "before the upgrade"
			}
			w.upgrade()
			for n := 0; n <= 100 && got == "never"; n++ {
				if disabled() {
					got = fmt.Sprint("day ", n)
				}
				time.Sleep(day)
			}
			if got != want {
				t.Errorf("with %q stored, the account is disabled: %s; want %s", stored, got, want)
			}
		})
	}
}

func TestEveryResetRevokesTokens(t *testing.T) {
	const fresh = "three other words"
	for name, reset := range map[string]func(*testing.T, *Desk) error{
		"reset": func(t *testing.T, d *Desk) error {
			return d.VisitOf(login(t, d, "admin")).ResetPassword(t.Context(), "other", fresh, false)
		},
		"set": func(t *testing.T, d *Desk) error {
			return d.VisitOf(login(t, d, "admin")).SetPassword(t.Context(), "other", "", fresh)
		},
		"on the server": func(t *testing.T, d *Desk) error {
			return d.ResetAdministrator(t.Context(), PasswordReset{Account: "other", Password: fresh})
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			d, w := setUp(t)
			w.must(ledger.SetRights{Name: "other", Rights: fax.Administrator})
			token := fax.APIToken{Account: "other", Name: "script", Scopes: fax.ScopeView}
			w.must(ledger.PutAPIToken{Hash: fmt.Sprintf("%064x", 1), Token: token})
			wantSuccess(t, name, reset(t, d))
			if left, err := w.ledger.APITokens("other"); err != nil || len(left) > 0 {
				t.Errorf("%s leaves %v, %v", name, left, err)
			}
		})
	}
}
