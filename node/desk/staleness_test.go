package desk

import (
	"context"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
)

// A client that another node notified of a fax finds it here once the local ledger has it.
// An island responds from its local state.
func TestAwait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		s := login(t, d, "clerk")
		began := time.Now()
		found := make(chan int)
		go func() {
			d.VisitOf(s).Await(t.Context(), 1)
			list, err := d.VisitOf(s).Inbox(t.Context(), 0)
			if err != nil {
				t.Error(err)
			}
			found <- len(list)
		}()
		synctest.Wait() // Await is now blocked
		w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "f1", Node: "west", Line: "LINE1", Assigned: []string{"clerk"}, Fax: document(1)}})
		if n := <-found; n != 1 || time.Since(began) >= access.Staleness {
			t.Errorf("%d faxes after %v", n, time.Since(began))
		}
		d.VisitOf(s).Await(t.Context(), 99)
		if waited := time.Since(began); waited != access.Staleness {
			t.Errorf("an event that does not come was awaited for %v", waited)
		}
	})
}

func document(pages int) fax.Document {
	return fax.Document{Hash: "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855", Size: 1, Pages: pages}
}

// A login respects changes committed at another node, even if this node has not applied
// them yet.
func TestFreshLogin(t *testing.T) {
	const none = fax.Kind(0)
	newHash, err := passwords.Hash("another horse")
	if err != nil {
		t.Fatal(err)
	}
	for why, c := range map[string]struct {
		changed  func(fax.Session) ledger.Command
		password string
		want     fax.Kind
		token    fax.Kind // result of resuming with the earlier token
	}{
		"nothing": {func(fax.Session) ledger.Command { return nil }, password, none, none},
		"the password, and the old one is tried": {func(fax.Session) ledger.Command {
			return ledger.SetPassword{Name: "clerk", Hash: newHash, By: "admin", Node: "south", At: now()}
		}, password, fax.BadLogin, fax.BadLogin},
		"the password": {func(fax.Session) ledger.Command {
			return ledger.SetPassword{Name: "clerk", Hash: newHash, By: "admin", Node: "south", At: now()}
		}, "another horse", none, fax.BadLogin},
		"the account is gone": {func(fax.Session) ledger.Command {
			return ledger.DropAccount{Name: "clerk", By: "admin", Node: "south", At: now()}
		}, password, fax.BadLogin, fax.BadLogin},
		"the session is over": {func(s fax.Session) ledger.Command {
			return ledger.EndSession{ID: s.ID, Account: "clerk", Expires: s.Expires, Node: "south", At: now()}
		}, password, none, fax.BadLogin},
	} {
		t.Run(why, func(t *testing.T) {
			d, w := setUp(t)
			s := login(t, d, "clerk")
			if changed := c.changed(s); changed != nil {
				w.behind = []ledger.Command{changed}
			}
			for _, try := range []struct {
				login fax.Login
				want  fax.Kind
			}{{fax.Login{Token: s.Token, Remote: from}, c.token}, {fax.Login{Account: "clerk", Password: c.password, Remote: from}, c.want}} {
				_, err := d.login(t.Context(), try.login)
				if got := fax.KindOf(err); (err == nil) != (try.want == none) || err != nil && got != try.want {
					t.Errorf("token %v: %v, want %v", try.login.Token != "", err, try.want)
				}
			}
		})
	}
}

// An administrator whose rights were just revoked elsewhere can change nothing.
func TestFreshRights(t *testing.T) {
	d, w := setUp(t)
	w.must(ledger.SetRights{Name: "other", Rights: fax.Administrator, By: "admin", Node: "north", At: now()})
	s := login(t, d, "other")
	for why, do := range map[string]func(context.Context) error{
		"rights":  func(ctx context.Context) error { return d.VisitOf(s).SetRights(ctx, "clerk", fax.Administrator) },
		"account": func(ctx context.Context) error { return d.VisitOf(s).AddAccount(ctx, "new", password, fax.Individual) },
		"token":   func(ctx context.Context) error { _, err := d.VisitOf(s).NewToken(ctx, 1, 1); return err },
		"password": func(ctx context.Context) error {
			return d.VisitOf(s).SetPassword(ctx, "clerk", "", "a new password")
		},
	} {
		w.must(ledger.SetRights{Name: "other", Rights: fax.Administrator, By: "admin", Node: "north", At: now()})
		w.behind = []ledger.Command{ledger.SetRights{Name: "other", Rights: fax.Individual, By: "admin", Node: "south", At: now()}}
		if err := do(t.Context()); fax.KindOf(err) != fax.NotAllowed {
			t.Errorf("%s: %v", why, err)
		}
	}
}

// A node that cannot catch up does not claim that there is nothing to cancel.
func TestCancelUnknownJob(t *testing.T) {
	d, w := setUp(t)
	v := d.VisitOf(login(t, d, "clerk"))
	for down, want := range map[bool]fax.Kind{false: fax.NotFound, true: fax.Unavailable} {
		w.mu.Lock()
		w.down = down
		w.mu.Unlock()
		if _, err := v.Direct(t.Context(), "sent-elsewhere", fax.Cancelled); fax.KindOf(err) != want {
			t.Errorf("without a leader: %v: got %v, want the kind %v", down, err, want)
		}
	}
}

// A node without quorum accepts the accounts it has, and records that it had no quorum.
func TestLoginWithoutQuorum(t *testing.T) {
	d, w := setUp(t)
	w.down = true
	s := login(t, d, "clerk")
	elsewhere := netip.MustParseAddrPort("192.0.2.99:4000")
	if _, err := d.login(t.Context(), fax.Login{Token: s.Token, Remote: elsewhere}); err != nil {
		t.Error(err)
	}
	if _, err := d.login(t.Context(), fax.Login{Account: "clerk", Password: "wrong", Remote: from}); fax.KindOf(err) != fax.BadLogin {
		t.Error(err)
	}
	said := 0
	for _, c := range w.kept {
		if n, ok := c.(ledger.Note); ok && strings.HasPrefix(n.Activity.What, "login") && strings.HasSuffix(n.Activity.Detail, "checked locally without quorum") {
			said++
		}
	}
	if said != 2 {
		t.Errorf("%d of 2 logins on record say that they were made alone: %+v", said, w.kept)
	}
}
