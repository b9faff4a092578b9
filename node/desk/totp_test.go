package desk

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/totp"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

const codeStep = 30 * time.Second

func newSetup() *fax.TOTPSetup {
	secret := totp.NewSecret()
	return &fax.TOTPSetup{Secret: secret, Code: secret.Code(time.Now())}
}

// enableTOTP gives the clerk a second factor, and waits until its first code has expired.
func enableTOTP(t *testing.T, d *Desk) (totp.Secret, fax.Session) {
	t.Helper()
	setup := newSetup()
	s, err := d.login(t.Context(), fax.Login{Account: "clerk", Password: password, Setup: setup, Remote: from})
	if err != nil || len(s.RecoveryCodes) != totp.RecoveryCodes {
		t.Fatalf("setup returned %d recovery codes, %v", len(s.RecoveryCodes), err)
	}
	wantKind(t, "the code of the setup", loginWithCode(d, setup.Code), fax.CodeRequired)
	time.Sleep(codeStep)
	return setup.Secret, s
}

func loginWithCode(d *Desk, code string) error {
	_, err := d.login(context.Background(), fax.Login{Account: "clerk", Password: password, Code: code, Remote: from})
	return err
}

func wantSuccess(t *testing.T, what string, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("%s: %v", what, err)
	}
}

func TestPasswordAloneOpensNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, _ := setUp(t)
		ctx := t.Context()
		before := login(t, d, "clerk")
		token, err := d.VisitOf(before).NewAPIToken(ctx, fax.APIToken{Name: "printer", Scopes: fax.ScopeSend})
		wantSuccess(t, "a token", err)
		secret, _ := enableTOTP(t, d)

		wantKind(t, "an earlier session", errorOf(d.VisitOf(before).Account()), fax.BadLogin)
		for what, l := range map[string]fax.Login{
			"no code": {}, "a wrong code": {Code: "abcdef"}, "a wrong recovery code": {Code: strings.Repeat("a", 16)},
			"a password change": {New: "battery staple one"}, "another setup": {Setup: newSetup()},
		} {
			l.Account, l.Password, l.Remote = "clerk", password, from
			wantKind(t, what, errorOf(d.login(ctx, l)), fax.CodeRequired)
		}
		code := secret.Code(time.Now())
		wantKind(t, "a code alone", errorOf(d.login(ctx, fax.Login{Account: "clerk", Password: "wrong", Code: code, Remote: from})), fax.BadLogin)
		wantKind(t, "SMTP or IPP", errorOf(d.GatewayLogin(ctx, "smtp", "clerk", password, from)), fax.BadLogin)
		wantSuccess(t, "SMTP or IPP with a token", errorOf(d.GatewayLogin(ctx, "smtp", "clerk", token, from)))
		wantSuccess(t, "the unchanged password and factor", loginWithCode(d, code))
	})
}

func TestCodeIsAcceptedOnceInTheCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		north, w := setUp(t)
		desks := []*Desk{north, w.desk("south"), w.desk("west")}
		secret, s := enableTOTP(t, north)
		for _, code := range []string{secret.Code(time.Now()), s.RecoveryCodes[4]} {
			errs := make([]error, len(desks))
			var wg sync.WaitGroup
			for i, d := range desks {
				wg.Go(func() { errs[i] = loginWithCode(d, code) })
			}
			wg.Wait()
			if refused := slices.DeleteFunc(errs, func(err error) bool { return fax.KindOf(err) != fax.CodeRequired }); len(refused) != len(desks)-1 {
				t.Errorf("%d nodes refused the code %s: %v", len(refused), code, refused)
			}
		}
		if a, _, _ := north.office.Ledger.Account("clerk"); a.RecoveryCodes != totp.RecoveryCodes-1 {
			t.Errorf("%d recovery codes are left", a.RecoveryCodes)
		}
	})
}

// A correct password resets the limit on passwords, but must not reset the one on codes.
func TestCodeGuessesAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		north, w := setUp(t)
		desks := []*Desk{north, w.desk("south")}
		secret, s := enableTOTP(t, north)
		guesses := 0
		for i := range 24 * 6 {
			for fax.KindOf(loginWithCode(desks[(i+guesses)%2], "abcdef")) == fax.CodeRequired {
				if guesses++; guesses > 35 {
					t.Fatal("more than 35 codes were checked within a day")
				}
			}
			time.Sleep(10 * time.Minute)
		}
		_ = loginWithCode(north, "abcdef") // the delay starts again, unless it is still running
		wantKind(t, "a correct code during the delay", loginWithCode(north, secret.Code(time.Now())), fax.Busy)
		wantSuccess(t, "a recovery code during the delay", loginWithCode(north, s.RecoveryCodes[0]))
		wantSuccess(t, "a code afterwards", loginWithCode(north, secret.Code(time.Now())))
	})
}

func TestGroupRequiresSecondFactor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		ctx := t.Context()
		w.must(ledger.PutGroup{Group: fax.Group{Name: "Ward 3"}, New: true})
		w.must(ledger.SetGroups{Name: "clerk", Groups: []string{"Ward 3"}})
		admin, clerk := d.VisitOf(login(t, d, "admin")), login(t, d, "clerk")
		require := func(v *Visit, groups string) error { return v.SetClusterSetting(ctx, "totp-groups", groups) }
		wantKind(t, "an unknown group", require(admin, "Ward 4"), fax.Invalid)
		wantSuccess(t, "the requirement", require(admin, " ward 3, "))

		wantKind(t, "an open session", errorOf(d.VisitOf(clerk).Account()), fax.BadLogin)
		wantKind(t, "a resumed session", errorOf(d.login(ctx, fax.Login{Token: clerk.Token, Remote: from})), fax.BadLogin)
		wantKind(t, "SMTP or IPP", errorOf(d.GatewayLogin(ctx, "ipp", "clerk", password, from)), fax.BadLogin)
		wantKind(t, "a login", loginWithCode(d, "123456"), fax.SetupRequired)
		empty := &fax.TOTPSetup{Code: totp.Secret(nil).Code(time.Now())}
		wantKind(t, "an empty secret", errorOf(d.login(ctx, fax.Login{Account: "clerk", Password: password, Setup: empty, Remote: from})), fax.SetupRequired)

		secret, clerk := enableTOTP(t, d)
		wantKind(t, "removing a required factor", d.VisitOf(clerk).RemoveTOTP(ctx, "clerk", secret.Code(time.Now())), fax.Conflict)
		wantSuccess(t, "a reset", admin.RemoveTOTP(ctx, "clerk", ""))
		wantKind(t, "a login after the reset", loginWithCode(d, secret.Code(time.Now())), fax.SetupRequired)

		token, err := admin.NewAPIToken(ctx, fax.APIToken{Name: "script", Scopes: fax.ScopeAdmin})
		wantSuccess(t, "a token", err)
		wantSuccess(t, "a built-in group", require(admin, "administrator"))
		wantKind(t, "an administrator by own rights", errorOf(admin.Account()), fax.BadLogin)
		script, err := d.Login(ctx, fax.Login{Token: token, Remote: from})
		wantSuccess(t, "a script", err)
		wantKind(t, "a script that lifts the requirement", script.ResetClusterSetting(ctx, "totp-groups"), fax.NotAllowed)
	})
}

func TestTokenCannotExemptFromSecondFactor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		ctx := t.Context()
		admin := d.VisitOf(login(t, d, "admin"))
		token, err := admin.NewAPIToken(ctx, fax.APIToken{Name: "script", Scopes: fax.ScopeAdmin})
		wantSuccess(t, "a token", err)
		script, err := d.Login(ctx, fax.Login{Token: token, Remote: from})
		wantSuccess(t, "a script", err)
		for _, name := range []string{"ward", "lab"} {
			w.must(ledger.PutGroup{Group: fax.Group{Name: name, Rights: fax.Individual}, New: true})
		}
		w.must(ledger.SetRights{Name: "clerk"})
		w.must(ledger.SetGroups{Name: "clerk", Groups: []string{"ward"}})
		require := func(groups string) {
			w.must(ledger.PutSetting{Setting: fax.ClusterSetting{Name: ledger.TOTPGroupsSetting, Value: groups}})
		}

		require("ward,lab")
		wantKind(t, "leaving the group", script.SetGroups(ctx, "Clerk", nil), fax.NotAllowed)
		wantKind(t, "removing the group", script.DropGroup(ctx, "Ward"), fax.NotAllowed)
		wantKind(t, "an unknown group", script.SetGroups(ctx, "clerk", []string{"none"}), fax.NotFound)
		wantSuccess(t, "moving to another listed group", script.SetGroups(ctx, "clerk", []string{"lab"}))
		wantSuccess(t, "removing an empty group", script.DropGroup(ctx, "ward"))
		wantSuccess(t, "leaving the group, with a password", admin.SetGroups(ctx, "clerk", nil))
		wantSuccess(t, "joining the group", script.SetGroups(ctx, "clerk", []string{"lab"}))

		require("individual")
		wantKind(t, "reducing the group's rights", script.PutGroup(ctx, fax.Group{Name: "lab"}, false), fax.NotAllowed)
		wantSuccess(t, "granting the rights directly", script.SetRights(ctx, "clerk", fax.Administrator&^fax.MayAdminister))
		wantSuccess(t, "leaving the group, but keeping its rights", script.SetGroups(ctx, "clerk", nil))
		wantKind(t, "reducing the account's rights", script.SetRights(ctx, "clerk", 0), fax.NotAllowed)

		require("administrator")
		w.must(ledger.SetRights{Name: "clerk", Rights: fax.Administrator})
		wantSuccess(t, "demoting an administrator", script.SetRights(ctx, "clerk", fax.Individual))
	})
}

// A client that only receives events makes no request that could be refused.
func TestRequirementDisconnectsWatchers(t *testing.T) {
	require := ledger.PutSetting{Setting: fax.ClusterSetting{Name: ledger.TOTPGroupsSetting, Value: "administrator"}}
	promote := ledger.PutGroup{Group: fax.Group{Name: "wards", Rights: fax.Administrator}}
	for _, commands := range [][2]ledger.Command{{promote, require}, {require, promote}} {
		synctest.Test(t, func(t *testing.T) {
			d, _, w, _ := setUpWithPolicy(t, Seating{})
			w.must(ledger.PutGroup{Group: fax.Group{Name: "wards"}, New: true})
			w.must(ledger.SetGroups{Name: "clerk", Groups: []string{"wards"}})
			c := connect(d, login(t, d, "clerk"))
			defer c.leave()
			for i, want := range []string{"", errFactorMissing.Error()} {
				w.must(commands[i])
				if got := c.endReason(); got != want {
					t.Errorf("after %T the connection ends with %q, want %q", commands[i], got, want)
				}
			}
		})
	}
}

func TestOlderNodePreventsSecondFactor(t *testing.T) {
	previous := []fax.Node{{Knows: ledger.Revision3 - 1}}
	for _, c := range []ledger.Command{ledger.SetTOTP{}, ledger.PutSetting{Setting: fax.ClusterSetting{Name: ledger.TOTPGroupsSetting, Value: "*"}}} {
		data, err := ledger.Encode(c)
		if err != nil || ledger.KnownTo(previous, c) || ledger.Supported(previous, ledger.Needs(data)) {
			t.Errorf("%T is allowed beside a node that would ignore it (%v)", c, err)
		}
	}
}

func TestCodesWithoutQuorum(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		secret, s := enableTOTP(t, d)
		code := secret.Code(time.Now())
		w.cut(true)
		wantKind(t, "by default", loginWithCode(d, code), fax.Unavailable)
		wantSuccess(t, "an existing session", errorOf(d.login(t.Context(), fax.Login{Token: s.Token, Remote: from})))
		w.cut(false)
		w.must(ledger.PutSetting{Setting: fax.ClusterSetting{Name: "totp-without-quorum", Value: "on"}})
		w.cut(true)
		wantKind(t, "a recovery code", loginWithCode(d, s.RecoveryCodes[0]), fax.Unavailable)
		wantKind(t, "a wrong code", loginWithCode(d, "abcdef"), fax.CodeRequired)
		wantSuccess(t, "with the setting", loginWithCode(d, code))
		wantKind(t, "a second time", loginWithCode(d, code), fax.CodeRequired)
		w.cut(false)
		wantKind(t, "after the quorum is back", loginWithCode(d, code), fax.CodeRequired)
	})
}

// The ledger cannot be brought up to date, but the node is no island.
func TestStaleLedgerIsNoLostQuorum(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		secret, _ := enableTOTP(t, d)
		w.cut(true)
		err := loginWithCode(d, secret.Code(time.Now()))
		if fax.KindOf(err) != fax.Unavailable || !strings.Contains(err.Error(), "cannot confirm that its accounts are up to date") {
			t.Errorf("the login returns %v, want unavailable without a claim about the quorum", err)
		}
	})
}

func TestReplaceAndRemoveSecondFactor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		ctx := t.Context()
		old, first := enableTOTP(t, d)
		w.must(ledger.SetPassword{Name: "clerk", Hash: mustHash(t, "battery staple one"), Must: true})
		l := fax.Login{Account: "clerk", Password: "battery staple one", Code: old.Code(time.Now()), Setup: newSetup(), Remote: from}
		wantKind(t, "an expired password, which must not use up the code", errorOf(d.login(ctx, l)), fax.Expired)
		l.New = password
		s, err := d.login(ctx, l)
		wantSuccess(t, "a new password and a new factor", err)
		time.Sleep(codeStep)
		for _, code := range []string{"", old.Code(time.Now()), first.RecoveryCodes[0]} {
			wantKind(t, "removal with the code "+code, d.VisitOf(s).RemoveTOTP(ctx, "clerk", code), fax.CodeRequired)
		}
		wantSuccess(t, "removal", d.VisitOf(s).RemoveTOTP(ctx, "clerk", s.RecoveryCodes[0]))
		login(t, d, "clerk")
	})
}

func TestRefusedNewPasswordKeepsTheCode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		wantSuccess(t, "the policy", d.VisitOf(login(t, d, "admin")).SetPasswordRules(t.Context(), fax.PasswordRules{MinLength: 8, Previous: 2}))
		_, s := enableTOTP(t, d)
		w.must(ledger.SetPassword{Name: "clerk", Hash: mustHash(t, "battery staple one"), Must: true})
		change := func(to, code string) error {
			return errorOf(d.login(t.Context(), fax.Login{Account: "clerk", Password: "battery staple one", New: to, Code: code, Remote: from}))
		}
		wantKind(t, "a short password, before a code is asked for", change("short", ""), fax.Invalid)
		wantKind(t, "an earlier password and a wrong code", change(password, "abcdef"), fax.CodeRequired)
		wantKind(t, "an earlier password", change(password, s.RecoveryCodes[0]), fax.Invalid)
		wantSuccess(t, "the same code", change("battery staple two", s.RecoveryCodes[0]))
		_, err := d.login(t.Context(), fax.Login{Account: "clerk", Password: "battery staple two", Code: s.RecoveryCodes[0], Remote: from})
		if err != errWrongRecoveryCode {
			t.Errorf("a used recovery code: %v", err)
		}
	})
}

func TestFinishedSetupIsNotRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, _ := setUp(t)
		secret, _ := enableTOTP(t, d)
		for _, code := range []string{"", secret.Code(time.Now())} {
			l := fax.Login{Account: "clerk", Password: password, Setup: &fax.TOTPSetup{Secret: secret, Code: code}, Remote: from}
			wantKind(t, "the first code "+code, errorOf(d.login(t.Context(), l)), fax.Conflict)
		}
	})
}

func TestLocalResetRemovesFactorOnRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		w.must(ledger.SetRights{Name: "clerk", Rights: fax.Administrator})
		enableTOTP(t, d)
		wantSuccess(t, "reset", d.ResetAdministrator(t.Context(), PasswordReset{Account: "clerk", Password: password}))
		wantKind(t, "a login", loginWithCode(d, ""), fax.CodeRequired)
		wantSuccess(t, "reset", d.ResetAdministrator(t.Context(), PasswordReset{Account: "clerk", Password: password, RemoveTOTP: true}))
		login(t, d, "clerk")
	})
}

func TestMistypedNameWithCodeCreatesNoVisitor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, _, _, _ := setUpWithPolicy(t, Seating{Visitors: visitors()})
		for what, l := range map[string]fax.Login{"a code": {Code: "123456"}, "a setup": {Setup: newSetup()}} {
			l.Account, l.Password, l.Remote = "clrek", password, from
			wantKind(t, what, errorOf(d.login(t.Context(), l)), fax.BadLogin)
		}
	})
}
