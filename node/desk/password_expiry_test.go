package desk

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/totp"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

const replacement = "battery staple one"

func expirePasswords(t *testing.T, d *Desk) {
	t.Helper()
	wantSuccess(t, "expiry", d.ExpirePasswords(t.Context(), PasswordExpiry{LocalUser: "root"}))
}

func TestExpiryReplacesPasswordAndFactor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, _ := setUp(t)
		stolen, before := enableTOTP(t, d)
		try := func(l fax.Login) error {
			l.Account, l.Remote = "clerk", from
			return errorOf(d.login(t.Context(), l))
		}
		expirePasswords(t, d)
		expirePasswords(t, d) // a repetition must not forget who had a factor

		wantKind(t, "an open session", errorOf(d.VisitOf(before).Account()), fax.BadLogin)
		wantKind(t, "a remembered session", try(fax.Login{Token: before.Token}), fax.BadLogin)
		wantKind(t, "the old password and factor", try(fax.Login{Password: password, Code: stolen.Code(time.Now())}), fax.Expired)
		wantKind(t, "SMTP or IPP", errorOf(d.GatewayLogin(t.Context(), "smtp", "other", password, from)), fax.Expired)
		wantKind(t, "no new factor", try(fax.Login{Password: password, New: replacement, Code: stolen.Code(time.Now())}), fax.SetupRequired)
		setup := newSetup()
		wantSuccess(t, "a new password and factor", try(fax.Login{Password: password, New: replacement, Setup: setup}))

		time.Sleep(codeStep)
		wantKind(t, "the old factor", try(fax.Login{Password: replacement, Code: stolen.Code(time.Now())}), fax.CodeRequired)
		wantKind(t, "an old recovery code", try(fax.Login{Password: replacement, Code: before.RecoveryCodes[0]}), fax.CodeRequired)
		wantSuccess(t, "the new factor", try(fax.Login{Password: replacement, Code: totp.Secret(setup.Secret).Code(time.Now())}))
		if a, _, _ := d.office.Ledger.Account("clerk"); a.TOTPRequired {
			t.Error("the factor is no longer voluntary")
		}
	})
}

func TestExposedPasswordsCannotBeChosenAgain(t *testing.T) {
	d, _ := setUp(t)
	change := func(old, next string) error {
		return errorOf(d.login(t.Context(), fax.Login{Account: "clerk", Password: old, New: next, Remote: from}))
	}
	const fresh = "battery staple two"
	wantSuccess(t, "an earlier change", change(password, replacement))
	expirePasswords(t, d)
	wantKind(t, "the current password", change(replacement, replacement), fax.Invalid)
	wantKind(t, "an earlier password", change(replacement, password), fax.Invalid)
	wantSuccess(t, "a new password", change(replacement, fresh))
	wantSuccess(t, "a later change, under the cluster's policy", change(fresh, fresh))
}

func TestExpiryOfDirectoryAccounts(t *testing.T) {
	d, _, _ := withDirectory(t)
	withFactor := func() fax.Login {
		return fax.Login{Account: "miller", Password: directoryPassword, Setup: newSetup(), Remote: from}
	}
	wantSuccess(t, "a first factor", errorOf(d.login(t.Context(), withFactor())))
	before, err := tryLogin(t, d, "smith", directoryPassword)
	wantSuccess(t, "a login", err)
	expirePasswords(t, d)
	wantKind(t, "an open session", errorOf(before.Account()), fax.BadLogin)
	wantSuccess(t, "an account without a factor", errorOf(tryLogin(t, d, "smith", directoryPassword)))
	wantKind(t, "an account that had a factor", errorOf(tryLogin(t, d, "miller", directoryPassword)), fax.SetupRequired)
	wantSuccess(t, "a new factor", errorOf(d.login(t.Context(), withFactor())))
}

func TestExpiryRevokesTokensOnRequest(t *testing.T) {
	d, w := setUp(t)
	token, err := d.VisitOf(login(t, d, "clerk")).NewAPIToken(t.Context(), fax.APIToken{Name: "script", Scopes: fax.ScopeSend})
	wantSuccess(t, "a token", err)
	w.must(ledger.SetPrinterSecret{Account: "clerk", Secret: strings.Repeat("s", 32), Node: "north"})
	expirePasswords(t, d)
	wantSuccess(t, "the token", errorOf(d.login(t.Context(), fax.Login{Token: token, Remote: from})))
	wantSuccess(t, "the printer", errorOf(w.ledger.PrinterSecret("clerk")))

	wantSuccess(t, "expiry", d.ExpirePasswords(t.Context(), PasswordExpiry{RevokeTokens: true}))
	wantKind(t, "the token", errorOf(d.login(t.Context(), fax.Login{Token: token, Remote: from})), fax.BadLogin)
	wantKind(t, "the printer", errorOf(w.ledger.PrinterSecret("clerk")), fax.NotFound)
}

func TestExpirySparesVisitorsAndFreesAccountsInUse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, _, w, _ := setUpWithPolicy(t, Seating{Visitors: visitors(), InUse: ledger.InUseRefuse})
		guest := login(t, d, "guest")
		login(t, d, "clerk")
		expirePasswords(t, d)
		wantSuccess(t, "the visitor's session", errorOf(d.VisitOf(guest).Account()))
		for name, want := range map[string]int{"guest": 1, "clerk": 0} {
			if seats, err := w.ledger.Seats(name); err != nil || len(seats) != want {
				t.Errorf("the seats of %s are %+v, %v", name, seats, err)
			}
		}
	})
}

func TestExpiryLocksNoAdministratorOut(t *testing.T) {
	d, w := setUp(t)
	expirePasswords(t, d)
	wantSuccess(t, "reset", d.ResetAdministrator(t.Context(), PasswordReset{Account: "admin", Password: replacement}))
	wantSuccess(t, "the new password", errorOf(tryLogin(t, d, "admin", replacement)))
	wantKind(t, "the old password", errorOf(d.login(t.Context(), fax.Login{Account: "admin", Password: password, New: "battery staple two", Remote: from})), fax.BadLogin)

	entries, err := w.ledger.Activity(0, 0)
	if !slices.ContainsFunc(entries, func(a fax.Activity) bool {
		return a.What == "expire-passwords" && a.Who == "local user root" && a.Detail == "4 passwords, 0 second factors"
	}) {
		t.Errorf("the expiry is not on record: %+v, %v", entries, err)
	}
}

func TestRefusedExpiryChangesNothing(t *testing.T) {
	d, w := setUp(t)
	w.cut(true)
	wantKind(t, "expiry without a quorum", d.ExpirePasswords(t.Context(), PasswordExpiry{}), fax.Unavailable)
	w.cut(false)
	login(t, d, "clerk")
}
