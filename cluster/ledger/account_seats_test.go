package ledger

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func takeSeat(id, account string, epoch uint64, use InUse) TakeSeat {
	return TakeSeat{ID: id, Account: account, Epoch: epoch, Node: "north", Remote: "192.0.2.7:4000", Client: "test", InUse: use, Since: 100, At: 100}
}

func visit(id, name string) Visit {
	return Visit{Seat: takeSeat(id, name, 0, InUseAllow), Hash: "$argon2id$x", Alike: strings.ToLower(name), From: "192.0.2.7", Most: 3, MostNear: 2, PerMinute: 5}
}

// seated lists an account's seats in the form "s1@north".
func seated(t *testing.T, l *Ledger, account string) (ids []string) {
	t.Helper()
	seats, err := l.Seats(account)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range seats {
		ids = append(ids, s.ID+"@"+s.Node)
	}
	return ids
}

func whySession(t *testing.T, l *Ledger, id string) string {
	t.Helper()
	why, err := l.WhyEnded(id)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(why)
}

func TestAccountInUse(t *testing.T) {
	l := fresh(t)
	epoch := must(t, l, account("Clerk", fax.Individual)).Index
	holds := func(want ...string) {
		t.Helper()
		if got := seated(t, l, "clerk"); !slices.Equal(got, want) {
			t.Fatalf("the account is held by %q, want %q", got, want)
		}
	}
	must(t, l, takeSeat("s1", "clerk", epoch, InUseRefuse))
	r := refused(t, l, fax.Conflict, takeSeat("s2", "CLERK", epoch, InUseRefuse))
	for _, word := range []string{"Clerk", "node north", "from 192.0.2.7 since"} {
		if !strings.Contains(r.Err.Text, word) {
			t.Errorf("%q does not say %q", r.Err.Text, word)
		}
	}
	moved := takeSeat("s1", "clerk", epoch, InUseRefuse)
	moved.Node, moved.Late, moved.Since = "south", true, 999
	taken := must(t, l, moved).Index // the same session fails over
	holds("s1@south")
	if s, err := l.Seat("clerk", "s1"); err != nil || s.Since != 100 || s.Taken != taken {
		t.Errorf("%+v, %v", s, err)
	}
	must(t, l, takeSeat("s2", "clerk", epoch, InUseAllow))
	holds("s1@south", "s2@north")
	before, _ := l.Voidings()
	must(t, l, takeSeat("s3", "clerk", epoch, InUseTakeOver))
	holds("s3@north")
	if after, _ := l.Voidings(); after <= before {
		t.Error("nobody is told that sessions have ended")
	}
	for _, id := range []string{"s1", "s2"} {
		if why := whySession(t, l, id); !strings.Contains(why, "taken over by a login at node north from 192.0.2.7") {
			t.Errorf("%s is told: %s", id, why)
		}
		refused(t, l, fax.BadLogin, takeSeat(id, "clerk", epoch, InUseTakeOver))
	}
	// A session that has lost its seat does not displace a newer one.
	late := takeSeat("s4", "clerk", epoch, InUseTakeOver)
	late.Late = true
	refused(t, l, fax.Conflict, late)
	late.Since = 101
	must(t, l, late)
	holds("s4@north")
	// A password change invalidates the seats.
	epoch2 := must(t, l, SetPassword{Name: "clerk", Hash: "$argon2id$y"}).Index
	holds()
	refused(t, l, fax.BadLogin, takeSeat("s5", "clerk", epoch, InUseAllow))
	taken = must(t, l, takeSeat("s6", "clerk", epoch2, InUseRefuse)).Index
	refused(t, l, fax.Conflict, LeaveSeat{ID: "s6", Account: "clerk", Taken: taken - 1, At: 5})
	must(t, l, LeaveSeat{ID: "s6", Account: "clerk", Taken: taken, At: 5})
	must(t, l, LeaveSeat{ID: "s6", Account: "clerk", Taken: taken, At: 5})
	holds()
	if why, _ := l.WhyEnded("s6"); why != nil {
		t.Errorf("a session that only left its seat was ended: %v", why)
	}
	must(t, l, takeSeat("s6", "clerk", epoch2, InUseRefuse))
	must(t, l, EndSession{ID: "s6", Account: "clerk", Expires: 300, Node: "north", At: 100, By: "admin", Why: "go home"})
	holds()
	if why := whySession(t, l, "s6"); !strings.Contains(why, "go home") {
		t.Error(why)
	}
	must(t, l, takeSeat("s7", "clerk", epoch2, InUseRefuse))
	epoch2 = must(t, l, EndTokens{Account: "clerk", By: "admin"}).Index
	holds()
	if a, _, err := l.Account("clerk"); err != nil || a.Epoch != epoch2 {
		t.Errorf("tokens are not void: %+v, %v", a, err)
	}
	must(t, l, takeSeat("s7", "clerk", epoch2, InUseRefuse))
	must(t, l, account("second", fax.Administrator))
	must(t, l, DropAccount{Name: "clerk", By: "second"})
	holds()
	refused(t, l, fax.NotFound, takeSeat("s8", "clerk", epoch2, InUseRefuse))
}

// A visitor is created with a session and deleted with the last one. Only its faxes and
// activity entries remain.
func TestVisitor(t *testing.T) {
	for name, end := range map[string]func(*Ledger, Seat) Command{
		"logout": func(_ *Ledger, s Seat) Command {
			return EndSession{ID: s.ID, Account: s.Account, Expires: 900, Node: "north", At: 200}
		},
		"left": func(_ *Ledger, s Seat) Command {
			return LeaveSeat{ID: s.ID, Account: s.Account, Taken: s.Taken, Why: "gone", Node: "north", At: 200}
		},
		"forced": func(_ *Ledger, s Seat) Command {
			return EndSession{ID: s.ID, Account: s.Account, Expires: 900, Node: "north", At: 200, By: "admin", Why: "closing time"}
		},
		"dropped":   func(_ *Ledger, s Seat) Command { return DropAccount{Name: s.Account, By: "admin", At: 200} },
		"as island": nil,
	} {
		t.Run(name, func(t *testing.T) {
			l := fresh(t)
			must(t, l, account("admin", fax.Administrator))
			born := must(t, l, visit("v1", "Guest")).Index
			a, _, err := l.Account("guest")
			if err != nil || !a.Visitor || a.Rights != fax.Individual || a.Epoch != born || a.Roams() != fax.VisitorRoams(born) {
				t.Fatalf("%+v, %v", a, err)
			}
			must(t, l, takeSeat("v2", "guest", born, InUseAllow)) // a second window
			must(t, l, job("j", "Guest", 1))
			must(t, l, Receive{fax.ReceivedFax{ID: "r", Node: "north", Assigned: []string{"guest"}}})
			must(t, l, PutRoute{Route: fax.Route{Number: "5", Accounts: []string{"guest"}}})
			must(t, l, EndSession{ID: "v2", Account: "guest", Expires: 900, Node: "north", At: 150})
			s, err := l.Seat("guest", "v1")
			if err != nil {
				t.Fatal(err)
			}
			if end != nil {
				must(t, l, end(l, s))
			} else {
				data := mustEncode(t, LeaveSeat{ID: s.ID, Account: s.Account, Taken: s.Taken, Why: "gone", Node: "north", At: 200})
				must(t, l, Import{Node: "south", Era: "e", First: 1, Commands: [][]byte{data}, At: 300})
			}
			if _, _, err := l.Account("guest"); fax.KindOf(err) != fax.NotFound {
				t.Fatalf("the account is there: %v", err)
			}
			if got := seated(t, l, ""); len(got) != 0 {
				t.Errorf("seats: %q", got)
			}
			if left, err := l.Former(0); err != nil || !slices.Equal(left, []Former{{1, born}}) {
				t.Errorf("left: %v, %v", left, err)
			}
			if left, _ := l.Former(1); len(left) != 0 {
				t.Errorf("left after the first: %v", left)
			}
			// The next visitor with the name inherits nothing.
			must(t, l, visit("v3", "guest"))
			if _, err := l.JobOf("guest", "j"); fax.KindOf(err) != fax.NotFound {
				t.Errorf("the next visitor has the fax of the former: %v", err)
			}
			if _, err := l.SeenBy("guest", "r"); fax.KindOf(err) != fax.NotFound {
				t.Errorf("the next visitor has what was assigned to the former: %v", err)
			}
			late := job("k", "guest", 1)
			late.Born = born
			must(t, l, late)
			if _, err := l.JobOf("guest", "k"); fax.KindOf(err) != fax.NotFound {
				t.Errorf("the next visitor has what the former handed in on an island: %v", err)
			}
			if j, err := l.Job("j"); err != nil || j.State != fax.Queued || j.Owner != "Guest" {
				t.Errorf("the fax of the former: %+v, %v", j, err)
			}
			if events, err := l.Events("guest", 0, 0); err != nil || len(events) != 0 {
				t.Errorf("events: %+v, %v", events, err)
			}
			if routes, err := l.Routes(); err != nil || len(routes) != 0 {
				t.Errorf("routes: %+v, %v", routes, err)
			}
		})
	}
}

func mustEncode(t *testing.T, c Command) []byte {
	t.Helper()
	data, err := Encode(c)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestVisitorLimits(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	refused(t, l, fax.Exists, visit("v1", "CLERK"))
	refused(t, l, fax.Invalid, visit("v1", "a/b"))
	must(t, l, visit("v1", "one"))
	alike := visit("v2", "0ne")
	alike.Alike = "one"
	refused(t, l, fax.Exists, alike)
	must(t, l, visit("v2", "two"))
	if r := refused(t, l, fax.Busy, visit("v3", "three")); !strings.Contains(r.Err.Text, "from your address") {
		t.Error(r.Err)
	}
	far := func(id, name string) Visit {
		v := visit(id, name)
		v.From = "198.51.100.1"
		return v
	}
	must(t, l, far("v3", "three"))
	if r := refused(t, l, fax.Busy, far("v4", "four")); !strings.Contains(r.Err.Text, "visitors at the moment") {
		t.Error(r.Err)
	}
	for i := range 2 { // leaving frees a place, but the rate limit still applies
		s, err := l.Seat([]string{"one", "two"}[i], fmt.Sprint("v", i+1))
		if err != nil {
			t.Fatal(err)
		}
		must(t, l, LeaveSeat{ID: s.ID, Account: s.Account, Taken: s.Taken, At: 110})
		must(t, l, visit(fmt.Sprint("w", i), fmt.Sprint("next ", i)))
	}
	s, _ := l.Seat("three", "v3")
	must(t, l, LeaveSeat{ID: s.ID, Account: s.Account, Taken: s.Taken, At: 110})
	if r := refused(t, l, fax.Busy, far("v6", "six")); !strings.Contains(r.Err.Text, "within a minute") {
		t.Error(r.Err)
	}
	later := far("v6", "six")
	later.Seat.At += 60_000
	must(t, l, later)
	refused(t, l, fax.Conflict, SetPassword{Name: "six", Hash: "$argon2id$y"})
	refused(t, l, fax.Conflict, SetRights{Name: "six", Rights: fax.Administrator})
	// Former visitors expire.
	s, _ = l.Seat("six", "v6")
	must(t, l, LeaveSeat{ID: s.ID, Account: s.Account, Taken: s.Taken, At: 110 + FormerLife})
	if left, err := l.Former(0); err != nil || len(left) != 1 || left[0].Seq != 4 {
		t.Errorf("remembered: %v, %v", left, err)
	}
}
