package desk

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/guesses"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
)

// TestPasswordRules checks the password policy, expiry and resets.
func TestPasswordRules(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		ctx := t.Context()
		admin, clerk := login(t, d, "admin"), login(t, d, "clerk")
		rules := fax.PasswordRules{MinLength: 12, MaxAge: 30, Previous: 2}
		wantKind(t, "rules without the right", d.VisitOf(clerk).SetPasswordRules(ctx, rules), fax.NotAllowed)
		wantKind(t, "rules that ask too little", d.VisitOf(admin).SetPasswordRules(ctx, fax.PasswordRules{MinLength: 3}), fax.Invalid)
		w.must(ledger.SetPassword{Name: "clerk", Hash: mustHash(t, password), By: "admin", Node: "north", At: now()})
		w.must(ledger.SetPassword{Name: "admin", Hash: mustHash(t, password), By: "admin", Node: "north", At: now()})
		admin = login(t, d, "admin")
		if err := d.VisitOf(admin).SetPasswordRules(ctx, rules); err != nil {
			t.Fatal(err)
		}
		wantKind(t, "a short one for another", d.VisitOf(admin).ResetPassword(ctx, "clerk", "elevenchars", false), fax.Invalid)
		clerk = login(t, d, "clerk")
		wantKind(t, "a short one", d.VisitOf(clerk).SetPassword(ctx, "clerk", password, "elevenchars"), fax.Invalid)
		wantKind(t, "the same again", d.VisitOf(clerk).SetPassword(ctx, "clerk", password, password), fax.Invalid)
		change := func(old, fresh string) error {
			t.Helper()
			_, err := d.login(ctx, fax.Login{Account: "clerk", Password: old, New: fresh, Remote: from})
			return err
		}
		for _, step := range []struct {
			old, fresh string
			want       fax.Kind
		}{
			{password, "battery staple one", 0},
			{"battery staple one", password, fax.Invalid}, // the previous password
			{"battery staple one", "battery staple two", 0},
			{"battery staple two", password, 0}, // two others were used since
			{"wrong password", "battery staple six", fax.BadLogin},
		} {
			err := change(step.old, step.fresh)
			if err != nil && fax.KindOf(err) != step.want || err == nil && step.want != 0 {
				t.Errorf("%q -> %q: %v, want %v", step.old, step.fresh, err, step.want)
			}
		}

		// The password expires.
		w.must(ledger.SetPassword{Name: "clerk", Hash: mustHash(t, password), By: "clerk", Node: "north", At: now()})
		time.Sleep(30*24*time.Hour - time.Minute)
		clerk = login(t, d, "clerk")
		time.Sleep(2 * time.Minute)
		_, err := d.login(ctx, fax.Login{Account: "clerk", Password: password, Remote: from})
		wantKind(t, "an old password", err, fax.Expired)
		if err == nil || !strings.Contains(err.Error(), "faxmesh password") {
			t.Errorf("the error does not say what to do: %v", err)
		}
		_, err = d.login(ctx, fax.Login{Account: "clerk", Password: "wrong", Remote: from})
		wantKind(t, "a wrong password of an account whose right one is old", err, fax.BadLogin)
		if _, err := d.login(ctx, fax.Login{Token: clerk.Token, Remote: from}); err != nil {
			t.Errorf("a session that is open ends with the age of the password: %v", err)
		}
		w.cut(true)
		if _, err := d.login(ctx, fax.Login{Account: "clerk", Password: password, Remote: from}); err != nil {
			t.Errorf("an old password at a server that is cut off: %v", err)
		}
		wantKind(t, "change it there", change(password, "battery staple ten"), fax.Unavailable)
		w.cut(false)
		if err := change(password, "battery staple ten"); err != nil {
			t.Errorf("change it: %v", err)
		}

		// An administrator resets it.
		w.must(ledger.SetPassword{Name: "admin", Hash: mustHash(t, password), By: "admin", Node: "north", At: now()})
		if err := d.VisitOf(login(t, d, "admin")).ResetPassword(ctx, "clerk", "temporary word", true); err != nil {
			t.Fatal(err)
		}
		_, err = d.login(ctx, fax.Login{Account: "clerk", Password: "temporary word", Remote: from})
		wantKind(t, "a password that was reset", err, fax.Expired)
		wantKind(t, "the same in its place", change("temporary word", "temporary word"), fax.Invalid)
		if err := change("temporary word", "a word of my own"); err != nil {
			t.Error(err)
		}
		if _, err := d.login(ctx, fax.Login{Account: "clerk", Password: "a word of my own", Remote: from}); err != nil {
			t.Error(err)
		}
	})
}

func mustHash(t *testing.T, password string) string {
	t.Helper()
	hash, err := passwords.Hash(password)
	if err != nil {
		t.Fatal(err)
	}
	return hash
}

// Unlock lets a blocked account log in.
func TestUnlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, _ := setUp(t)
		ctx := t.Context()
		clerk, admin := login(t, d, "other"), login(t, d, "admin")
		for range guesses.FreeOfAccount + 1 {
			_, err := d.login(ctx, fax.Login{Account: "reader", Password: "wrong", Remote: from})
			wantKind(t, "wrong", err, fax.BadLogin)
		}
		_, err := d.login(ctx, fax.Login{Account: "reader", Password: password, Remote: from})
		wantKind(t, "too many", err, fax.Busy)
		wantKind(t, "unlock without the right", d.VisitOf(clerk).Unlock(ctx, "reader"), fax.NotAllowed)
		wantKind(t, "unlock nobody", d.VisitOf(admin).Unlock(ctx, "nobody"), fax.NotFound)
		if err := d.VisitOf(admin).Unlock(ctx, "READER"); err != nil {
			t.Fatal(err)
		}
		login(t, d, "reader")
	})
}

// A script may do what both its scopes and its account allow, as long as token and account
// exist.
func TestAPITokens(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		ctx := t.Context()
		admin, clerk := login(t, d, "admin"), login(t, d, "clerk")
		secret := func(s fax.Session, name string, scopes fax.Scopes, expires fax.Millis) string {
			t.Helper()
			secret, err := d.VisitOf(s).NewAPIToken(ctx, fax.APIToken{Name: name, Scopes: scopes, Expires: expires})
			if err != nil {
				t.Fatal(err)
			}
			return secret
		}
		script := func(secret string) fax.Session {
			t.Helper()
			s, err := d.login(ctx, fax.Login{Token: secret, Client: "cron", Remote: from})
			if err != nil {
				t.Fatal(err)
			}
			return s
		}
		asks := map[string]func(fax.Session) error{
			"jobs":     func(s fax.Session) error { _, err := d.VisitOf(s).Jobs(ctx, fax.JobFilter{}); return err },
			"inbox":    func(s fax.Session) error { _, err := d.VisitOf(s).Inbox(ctx, 0); return err },
			"upload":   func(s fax.Session) error { _, err := d.VisitOf(s).BeginUpload(ctx, fax.Upload{Size: 1}); return err },
			"view":     func(s fax.Session) error { _, _, err := d.VisitOf(s).OpenFax(ctx, "nnnnn"); return err },
			"assign":   func(s fax.Session) error { return d.VisitOf(s).Assign(ctx, "nnnnn", []string{"clerk"}) },
			"rights":   func(s fax.Session) error { return d.VisitOf(s).SetRights(ctx, "other", fax.Individual) },
			"password": func(s fax.Session) error { return d.VisitOf(s).SetPassword(ctx, s.Account, password, "another phrase") },
			"token": func(s fax.Session) error {
				_, err := d.VisitOf(s).NewAPIToken(ctx, fax.APIToken{Name: "more", Scopes: fax.KnownScopes})
				return err
			},
		}
		const none = fax.Kind(0)
		no := fax.NotAllowed
		for who, c := range map[string]struct {
			session fax.Session
			scopes  fax.Scopes
			want    map[string]fax.Kind
		}{
			"a clerk's for everything": {clerk, fax.KnownScopes, map[string]fax.Kind{
				"jobs": none, "inbox": none, "upload": none, "view": fax.NotFound,
				"assign": no, "rights": no, "password": no, "token": no,
			}},
			"a clerk's to send": {clerk, fax.ScopeSend, map[string]fax.Kind{
				"jobs": no, "inbox": no, "upload": none, "view": no,
				"assign": no, "rights": no, "password": no, "token": no,
			}},
			"the admin's to look": {admin, fax.ScopeStatus | fax.ScopeInbox, map[string]fax.Kind{
				"jobs": none, "inbox": none, "upload": no, "view": no,
				"assign": no, "rights": no, "password": no, "token": no,
			}},
			"the admin's to rule": {admin, fax.ScopeAdmin | fax.ScopeAssign, map[string]fax.Kind{
				"jobs": no, "inbox": no, "upload": no, "view": no,
				"assign": fax.NotFound, "rights": none, "password": no, "token": no,
			}},
		} {
			s := script(secret(c.session, strings.ReplaceAll(c.scopes.String(), ",", " "), c.scopes, 0))
			for what, ask := range asks {
				err := ask(s)
				if got := fax.KindOf(err); (err == nil) != (c.want[what] == none) || err != nil && got != c.want[what] {
					t.Errorf("%s by %s: %v, want %v", what, who, err, c.want[what])
				}
			}
		}

		// The activity record names the token and its account.
		entries, _, err := w.ledger.FindActivity(fax.ActivityFilter{Account: "admin", What: "set-rights"})
		if err != nil || len(entries) != 0 { // nothing was changed
			t.Errorf("%+v, %v", entries, err)
		}
		s := script(secret(admin, "nightly", fax.ScopeAdmin, 0))
		if err := d.VisitOf(s).SetRights(ctx, "other", fax.IndividualReceived); err != nil {
			t.Fatal(err)
		}
		entries, _, err = w.ledger.FindActivity(fax.ActivityFilter{Account: "admin", What: "set-rights"})
		if err != nil || len(entries) != 1 || entries[0].Who != "admin/nightly" {
			t.Errorf("on record: %+v, %v", entries, err)
		}

		// Expiry and revocation.
		day := fax.Millis(24 * 60 * 60 * 1000)
		short := secret(clerk, "short", fax.ScopeStatus, now()+day)
		open := script(short)
		time.Sleep(25 * time.Hour)
		_, err = d.login(ctx, fax.Login{Token: short, Remote: from})
		wantKind(t, "an expired token", err, fax.BadLogin)
		wantKind(t, "a session of an expired token", asks["jobs"](open), fax.BadLogin)
		admin, clerk = login(t, d, "admin"), login(t, d, "clerk")
		used := secret(clerk, "used", fax.ScopeStatus, 0)
		open = script(used)
		tokens, err := d.VisitOf(admin).APITokens(ctx, "clerk")
		if err != nil || len(tokens) != 3 || tokens[2].Name != "used" || tokens[2].Used == 0 { // the expired token was evicted
			t.Errorf("the clerk's tokens: %+v, %v", tokens, err)
		}
		_, err = d.VisitOf(clerk).APITokens(ctx, "admin")
		wantKind(t, "another's tokens", err, no)
		wantKind(t, "revoke another's", d.VisitOf(clerk).DropAPIToken(ctx, "admin", "nightly"), no)
		if err := d.VisitOf(clerk).SetPassword(ctx, "clerk", password, "a new password"); err != nil {
			t.Fatal(err)
		}
		wantKind(t, "a session from before the change of the password", asks["jobs"](open), fax.BadLogin)
		open = script(used) // the API token remains valid
		if again, err := d.login(ctx, fax.Login{Token: open.Token, Remote: from}); err != nil {
			t.Error(err)
		} else {
			wantKind(t, "more by the session opened again", asks["upload"](again), no)
		}
		if err := d.VisitOf(admin).DropAPIToken(ctx, "clerk", "USED"); err != nil {
			t.Fatal(err)
		}
		wantKind(t, "a session of a revoked token", asks["jobs"](open), fax.BadLogin)
		_, err = d.login(ctx, fax.Login{Token: open.Token, Remote: from})
		wantKind(t, "its session opened again", err, fax.BadLogin)
		if err := d.VisitOf(admin).ResetPassword(ctx, "admin", password, false); err != nil {
			t.Fatal(err)
		}
		wantKind(t, "a session of a token voided with the password", asks["rights"](s), fax.BadLogin)
		w.must(ledger.SetRights{Name: "other", Rights: fax.Administrator, By: "x", Node: "north", At: now()})
		gone := secret(login(t, d, "reader"), "of one who goes", fax.ScopeStatus, 0)
		w.must(ledger.DropAccount{Name: "reader", By: "other", Node: "north", At: now()})
		w.must(ledger.AddAccount{Account: fax.Account{Name: "reader", Rights: fax.Administrator}, Hash: mustHash(t, password), Node: "north"})
		_, err = d.login(ctx, fax.Login{Token: gone, Remote: from})
		wantKind(t, "a token of an earlier account of the name", err, fax.BadLogin)

		// Guessing slows the address down.
		busy := 0
		for range guesses.FreeOfAddress + 5 {
			if _, err := d.login(ctx, fax.Login{Token: fax.APITokenPrefix + "guess", Remote: from}); fax.KindOf(err) == fax.Busy {
				busy++
			}
		}
		if busy == 0 {
			t.Error("API tokens can be guessed without end")
		}
	})
}

// A login that changes the password succeeds even if the account is in use, because the
// change ends the old sessions.
func TestPasswordChangeAtLogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		north, south, _, _ := setUpWithPolicy(t, Seating{InUse: ledger.InUseRefuse})
		login(t, north, "clerk")
		const fresh = "staple battery"
		if _, err := south.login(t.Context(), fax.Login{Account: "clerk", Password: password, New: fresh, Remote: from}); err != nil {
			t.Fatal(err)
		}
		wantKind(t, "the old password", tryFrom(t, south, from, "clerk", password), fax.BadLogin)
		wantKind(t, "the new one, where somebody is logged in", tryFrom(t, south, from, "clerk", fresh), fax.Conflict)
	})
}

// If the login fails after the password was changed, the error mentions the change.
func TestChangedButNotLoggedIn(t *testing.T) {
	for kind, err := range map[fax.Kind]error{
		fax.Busy:        fax.Errorf(fax.Busy, "too many clients"),
		fax.Unavailable: errors.New("a disk that fails"),
	} {
		told := afterPasswordChange(fax.Login{New: "staple battery"}, err)
		if fax.KindOf(told) != kind || !strings.HasPrefix(told.Error(), "the password was changed, but the login failed") {
			t.Errorf("%v is told as %v", err, told)
		}
		if told := afterPasswordChange(fax.Login{}, err); told != err {
			t.Errorf("without a change %v is told as %v", err, told)
		}
	}
}

// Every way of setting a password rejects a weak one with advice. An existing weak password
// still works.
func TestWeakPasswords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		admin, clerk, ctx := login(t, d, "admin"), login(t, d, "clerk"), t.Context()
		const sunshine = "$argon2id$v=19$m=64,t=1,p=1$AAAAAAAAAAAAAAAAAAAAAA$VyZXQWLUOQv3kAK3PkDatNNDmpQkeeck8/1DEc+ULvk"
		w.must(ledger.AddAccount{Account: fax.Account{Name: "of before", Rights: fax.Individual}, Hash: sunshine, Node: "north"})
		if err := tryFrom(t, d, site, "of before", "sunshine"); err != nil {
			t.Errorf("a weak password of before: %v", err)
		}
		for what, set := range map[string]func(name, password string) error{
			"a new account": func(name, password string) error {
				return d.VisitOf(admin).AddAccount(ctx, name, password, fax.Individual)
			},
			"by an administrator": func(name, password string) error {
				return d.VisitOf(admin).ResetPassword(ctx, name, password, false)
			},
			"one's own": func(_, fresh string) error { return d.VisitOf(clerk).SetPassword(ctx, "clerk", password, fresh) },
			"at the login": func(_, fresh string) error {
				_, err := d.login(ctx, fax.Login{Account: "clerk", Password: password, New: fresh, Remote: site})
				return err
			},
		} {
			for _, weak := range []string{"Password1!", "Clerk2026", "12345678"} {
				err := set("clerk", weak)
				if fax.KindOf(err) != fax.Invalid || !strings.Contains(err.Error(), "choose another, such as") {
					t.Errorf("%s: %q gives %v", what, weak, err)
				}
			}
		}
	})
}
