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

func TestProviderLeavers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		d.cfg.OIDC = &OIDC{}
		ctx, jo, kim := t.Context(), openid.Identity{ID: "1", Login: "jo"}, openid.Identity{ID: "2", Login: "kim"}
		tokens := 0
		signOn := func(who openid.Identity) {
			t.Helper()
			_, err := d.admitIdentity(ctx, d.cfg.OIDC, who)
			wantSuccess(t, "a sign-on", err)
			tokens++
			w.must(ledger.PutAPIToken{Hash: fmt.Sprintf("%064x", tokens), Token: fax.APIToken{Account: who.Login, Name: fmt.Sprint("t", tokens), Scopes: fax.ScopeView}})
		}
		expect := func(when, name string, disabled, hasTokens bool) {
			t.Helper()
			a, _, _ := d.office.Ledger.Account(name)
			if list, _ := d.office.Ledger.APITokens(name); a.Disabled() != disabled || (len(list) > 0) != hasTokens {
				t.Errorf("%s: %s is %+v with %d tokens", when, name, a, len(list))
			}
		}
		signOn(jo)
		signOn(kim)
		d.endRefusedAccess(ctx, d.cfg.OIDC, jo)
		expect("after a refusal", "jo", true, false)
		expect("after another's refusal", "kim", false, true)

		time.Sleep(2 * time.Hour)
		signOn(jo)
		wantSuccess(t, "expiry", d.expireSignOns(ctx, fax.At(time.Now().Add(-time.Hour)), now()))
		expect("after a recent sign-on", "jo", false, true)
		expect("without one", "kim", true, false)
		signOn(kim)

		w.must(ledger.BlockAccount{Name: "kim", Blocked: true})
		wantKind(t, "a blocked person's sign-on", errorOf(d.admitIdentity(ctx, d.cfg.OIDC, kim)), fax.BadLogin)
		expect("after a block", "kim", true, false)

		w.must(ledger.PutExternalAccount{Person: fax.External{Source: fax.SourceDirectory, ID: "3", Login: "lee"}})
		d.cfg.OIDC = &OIDC{OIDC: settings.OIDC{DirectoryAccounts: true}}
		lee := openid.Identity{ID: "9", Login: "lee"}
		signOn(lee)
		d.endRefusedAccess(ctx, d.cfg.OIDC, lee)
		expect("a directory account after a refusal", "lee", false, false)

		signOn(lee)
		d.endRefusedAccess(ctx, d.cfg.OIDC, openid.Identity{ID: lee.ID, Login: "l.ee@example.org"})
		expect("after a refusal under a name that needs the directory", "lee", false, false)
		signOn(lee)
		w.must(ledger.PutSetting{Setting: fax.ClusterSetting{Name: ledger.TOTPGroupsSetting, Value: "*"}})
		d.endRefusedAccess(ctx, d.cfg.OIDC, openid.Identity{ID: "10", Login: "lee"})
		expect("after the refusal of a person with a second factor", "lee", false, false)

		d.cfg.OIDC = &OIDC{}
		w.must(ledger.NoteSignOn{ID: jo.ID, At: fax.At(time.Now().Add(time.Hour))})
		d.endRefusedAccess(ctx, d.cfg.OIDC, jo)
		expect("after a sign-on at a node whose clock is ahead", "jo", true, false)
	})
}

func TestOffboardManyFaxes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		const faxes = 201 // more than one command moves
		for i := range faxes {
			w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: fmt.Sprint("fax", i), Node: "north", At: 5, Assigned: []string{"clerk"}}})
		}
		s, err := d.login(t.Context(), fax.Login{Account: "admin", Password: password, Remote: from})
		wantSuccess(t, "login", err)
		admin := d.VisitOf(s)
		wantKind(t, "offboarding oneself", errorOf(admin.Offboard(t.Context(), "Admin", fax.Offboarding{})), fax.Conflict)
		wantSuccess(t, "offboarding", errorOf(admin.Offboard(t.Context(), "clerk", fax.Offboarding{Successor: "admin"})))
		if lists, err := admin.References(t.Context(), "admin"); len(lists) != 1 || lists[0].Count != faxes || len(lists[0].Items) != fax.MaxReferencesListed {
			t.Errorf("the successor has %+v, %v", lists, err)
		}
		wantKind(t, "the leaver's login", errorOf(d.login(t.Context(), fax.Login{Account: "clerk", Password: password, Remote: from})), fax.BadLogin)
	})
}
