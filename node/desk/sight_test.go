package desk

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// kinds formats the kinds of events, like "received comment".
func kinds(events []fax.Event) string {
	var words []string
	for _, e := range events {
		words = append(words, string(e.Kind))
	}
	return strings.Join(words, " ")
}

// An event is delivered only if the account may see the fax at the time of delivery. It
// becomes visible again when access is restored.
func TestEventsFollowRights(t *testing.T) {
	d, w := setUp(t)
	ctx := t.Context()
	clerk, admin := login(t, d, "clerk"), login(t, d, "admin")
	shown := presence.Session{ID: clerk.ID, Account: "Clerk", Epoch: w.epoch("clerk")}
	hears := func() string {
		t.Helper()
		all, err := w.ledger.Events("clerk", 0, 0)
		if err != nil {
			t.Fatal(err)
		}
		told, err := sight.Hears(w.ledger, shown, all)
		if err != nil {
			t.Fatal(err)
		}
		fetched, err := d.VisitOf(clerk).Events(ctx, 0, 0)
		if err != nil || !slices.Equal(fetched, told) {
			t.Errorf("told %q, fetched %q, %v", kinds(told), kinds(fetched), err)
		}
		return kinds(told)
	}
	expect := func(when, want string) {
		t.Helper()
		if got := hears(); got != want {
			t.Errorf("%s the clerk hears %q, want %q", when, got, want)
		}
	}
	doc := fax.Document{Hash: strings.Repeat("0a", 32), Size: 1, Pages: 1}
	receive := func(id string, to ...string) {
		w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", Line: "1", Fax: doc, At: 5, Assigned: to}})
	}
	comment := func(id, comment string) {
		t.Helper()
		if err := d.VisitOf(admin).Comment(ctx, id, comment, "a diagnosis"); err != nil {
			t.Fatal(err)
		}
	}

	receive("given", "clerk")
	if err := d.VisitOf(clerk).Comment(ctx, "given", "own", "I have called them"); err != nil {
		t.Fatal(err)
	}
	comment("given", "c1")
	expect("with the fax", "received comment")
	if err := d.VisitOf(admin).Withdraw(ctx, "given", []string{"clerk"}, nil); err != nil {
		t.Fatal(err)
	}
	comment("given", "c2")
	expect("without it", "withdrawn")
	if err := d.VisitOf(admin).Assign(ctx, "given", []string{"clerk"}); err != nil {
		t.Fatal(err)
	}
	expect("with it again", "received comment withdrawn assigned")
	if err := d.VisitOf(admin).Withdraw(ctx, "given", []string{"clerk"}, nil); err != nil {
		t.Fatal(err)
	}
	if _, err := d.VisitOf(admin).Delete(ctx, "given", true); err != nil {
		t.Fatal(err)
	}
	expect("after another's fax is deleted", "withdrawn withdrawn")

	w.must(ledger.PutDepartment{Name: "records", New: true, Edit: fax.DepartmentEdit{Members: []string{"clerk"}}, At: 1})
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "shared", Node: "north", Line: "1", Fax: doc, At: 6, Departments: []string{"records"}}})
	comment("shared", "c3")
	expect("in the department", "withdrawn withdrawn received comment")
	w.must(ledger.PutDepartment{Name: "records", Edit: fax.DepartmentEdit{Out: []string{"clerk"}}, At: 2})
	expect("out of it", "withdrawn withdrawn")

	w.must(ledger.SetRights{Name: "clerk", Rights: fax.IndividualReceived | fax.MayAdminister, Node: "north", At: 3})
	receive("others", "other")
	member := fax.Node{Name: "south", PeerAddr: "192.0.2.2:7487", Fingerprint: strings.Repeat("2", 64), Joined: 4, Knows: ledger.Newest}
	w.must(ledger.PutNode{Node: member})
	expect("with the rights", "withdrawn withdrawn received comment received node-joined")
	w.must(ledger.SetRights{Name: "clerk", Rights: fax.Individual, Node: "north", At: 5})
	expect("without them", "withdrawn withdrawn")

	// Committed events that cannot be read locally yet go to the accounts they name, except
	// for comments.
	last, err := w.ledger.LastEvent("clerk")
	if err != nil {
		t.Fatal(err)
	}
	ahead := []fax.Event{{Seq: last + 1, Kind: fax.EventReceived, Fax: "soon"}, {Seq: last + 2, Kind: fax.EventComment, Fax: "soon"}}
	if told, err := sight.Hears(w.ledger, shown, ahead); err != nil || kinds(told) != "received" {
		t.Errorf("of what cannot be read yet it hears %q, %v", kinds(told), err)
	}

	w.must(ledger.EndSession{ID: "ended", Account: "clerk", Expires: now() + 1e6, Node: "north", At: now()})
	ended := shown
	ended.ID = "ended"
	for _, over := range []struct {
		by      string
		session presence.Session
		end     ledger.Command
	}{
		{"a logout", ended, ledger.Note{}},
		{"a new password", shown, ledger.SetPassword{Name: "clerk", Hash: "x", By: "clerk", Node: "north", At: 6}},
		{"the end of the account", presence.Session{Account: "clerk", Epoch: 99}, ledger.DropAccount{Name: "clerk", By: "admin", Node: "north", At: 7}},
	} {
		w.must(over.end)
		if told, err := sight.Hears(w.ledger, over.session, ahead); err != nil || len(told) > 0 {
			t.Errorf("after %s it hears %q, %v", over.by, kinds(told), err)
		}
	}
}

func (w *testCluster) epoch(account string) uint64 {
	w.t.Helper()
	a, _, err := w.ledger.Account(account)
	if err != nil {
		w.t.Fatal(err)
	}
	return a.Epoch
}

// A script gets events while its token is valid and has the scope, and only over its own
// connection, because other nodes do not know its token.
func TestScriptEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, _, w, _ := setUpWithPolicy(t, Seating{})
		ctx := t.Context()
		admin := login(t, d, "admin")
		script := func(name string, scopes fax.Scopes, expires fax.Millis) (s fax.Session, tell func() (bool, error)) {
			t.Helper()
			secret, err := d.VisitOf(admin).NewAPIToken(ctx, fax.APIToken{Name: name, Scopes: scopes, Expires: expires})
			if err != nil {
				t.Fatal(err)
			}
			s, err = d.login(ctx, fax.Login{Token: secret, Remote: from, Callback: &fax.Callback{Port: 1500, Fingerprint: strings.Repeat("a", 64)}})
			if err != nil {
				t.Fatal(err)
			}
			if p, known := w.online(s.ID); !known || p.Addr.IsValid() {
				t.Errorf("%s is shown to other nodes as %+v", name, p)
			}
			w.push = nil
			heard := false
			stay(d, s, listener{events: func([]fax.Event) error { heard = true; return nil }})
			push := w.push
			return s, func() (bool, error) {
				if heard = false; push == nil {
					return false, nil
				}
				err := push([]fax.Event{{Seq: 1}})
				return heard, err
			}
		}
		for scope := fax.Scopes(1); scope&fax.KnownScopes != 0; scope <<= 1 {
			s, tell := script("only "+scope.String(), scope, 0)
			if heard, err := tell(); heard != (scope == fax.ScopeStatus) || err != nil {
				t.Errorf("with the scope %s: %v, %v", scope, heard, err)
			}
			if _, err := d.VisitOf(s).Events(ctx, 0, 0); (err == nil) != (scope == fax.ScopeStatus) {
				t.Errorf("with the scope %s events are fetched: %v", scope, err)
			}
		}
		for name, end := range map[string]func(){
			"revoked": func() {
				if err := d.VisitOf(admin).DropAPIToken(ctx, "", "revoked"); err != nil {
					t.Fatal(err)
				}
			},
			"expires": func() { time.Sleep(time.Hour) },
		} {
			s, tell := script(name, fax.ScopeStatus, now()+fax.Millis(time.Hour/time.Millisecond))
			ended := make(chan error, 1)
			stay(d, s, listener{end: func(why error) { ended <- why }})
			if heard, err := tell(); !heard || err != nil {
				t.Fatalf("%s: before, %v, %v", name, heard, err)
			}
			end()
			if heard, err := tell(); heard || fax.KindOf(err) != fax.BadLogin {
				t.Errorf("%s: it hears on: %v, %v", name, heard, err)
			}
			time.Sleep(checkInterval + time.Second)
			if len(ended) != 1 {
				t.Errorf("%s: its connection stays", name)
			}
		}
	})
}

// invoice-47 does not match invoice-471, even as the only id with that prefix.
func TestClientChosenIDHasNoPrefix(t *testing.T) {
	d, _ := setUp(t)
	clerk := login(t, d, "clerk")
	submit(t, d, clerk, "invoice-471")
	_, err := d.VisitOf(clerk).Direct(t.Context(), "invoice-47", fax.Cancelled)
	wantKind(t, "cancel a fax that there is not", err, fax.NotFound)
	if _, err := d.VisitOf(clerk).Direct(t.Context(), "invoice-471", fax.Cancelled); err != nil {
		t.Error(err)
	}
}
