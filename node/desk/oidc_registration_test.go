package desk

import (
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/openid"
)

func TestNewRegistrationKeepsAccounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		ctx, o := t.Context(), &OIDC{OIDC: settings.OIDC{Issuer: "entra", Everybody: true}}
		person := func(client, object, login string) openid.Identity {
			return openid.Identity{ID: "entra " + client + object, Object: object, Login: login + "@example.org"}
		}
		opens := func(who openid.Identity, want string) {
			t.Helper()
			if a, err := d.admitIdentity(ctx, o, who); err != nil || a.Name != want {
				t.Fatalf("%+v opens %q, %v; want %q", who, a.Name, err, want)
			}
		}
		for id, login := range map[string]string{"entra old1": "jo", "entra old2": "kim", "entra old3": "lee", "entra new3": "lee.b"} {
			w.must(ledger.PutExternalAccount{Person: fax.External{Source: fax.SourceOIDC, ID: id, Login: login}}) // by the previous release
		}
		opens(person("old", "1", "jo"), "jo")
		opens(person("new", "1", "renamed"), "jo")
		opens(person("new", "9", "jo"), "jo-2")
		opens(person("old", "1", "jo"), "jo")

		t.Log("existing links stay")
		opens(person("old", "3", "lee"), "lee")
		opens(person("new", "3", "lee"), "lee.b")

		t.Log("without a sign-on since the upgrade, an administrator decides")
		kim := person("new", "2", "kim")
		wantKind(t, "the sign-on", errorOf(d.admitIdentity(ctx, o, kim)), fax.Exists)
		w.must(ledger.PrepareLink{Link: fax.AccountLink{Account: "kim", Person: fax.External{Login: kim.Login}}})
		opens(kim, "kim")

		w.must(ledger.PutExternalAccount{Person: fax.External{Source: fax.SourceOIDC, ID: "entra old4", Login: "jsmith"}})
		w.must(ledger.PutExternalAccount{Person: fax.External{Source: fax.SourceOIDC, ID: "entra old4", Login: "john", Mail: "J@example.org"}})
		wantKind(t, "the same login", errorOf(d.admitIdentity(ctx, o, person("new", "4", "John"))), fax.Exists)
		renamed := person("new", "4", "jack")
		renamed.Mail = "j@example.org"
		wantKind(t, "the same address", errorOf(d.admitIdentity(ctx, o, renamed)), fax.Exists)
		opens(person("new", "5", "newcomer"), "newcomer")

		t.Log("refusals and blocks follow the person")
		d.endRefusedAccess(ctx, o, person("third", "1", "jo"))
		if a, _, _ := d.office.Ledger.Account("jo"); !a.Disabled() {
			t.Error("a refused person keeps the account")
		}
		w.must(ledger.BlockAccount{Name: "kim", Blocked: true})
		w.must(ledger.DropAccount{Name: "kim"})
		wantKind(t, "a blocked person's sign-on", errorOf(d.admitIdentity(ctx, o, person("third", "2", "kim"))), fax.BadLogin)
	})
}
