package desk

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/desk/tokens"
)

// fakePresence is a desk's view of the other nodes of a testCluster.
type fakePresence struct {
	*testCluster
	leads  bool
	desks  []*Desk
	mu     sync.Mutex
	erased []string
}

func (l *fakePresence) Sessions() []presence.Session {
	l.testCluster.mu.Lock()
	defer l.testCluster.mu.Unlock()
	var all []presence.Session
	for _, s := range l.testCluster.sessions {
		all = append(all, s)
	}
	return all
}

func (l *fakePresence) Active(_ context.Context, node string) (map[string]fax.Millis, error) {
	for _, d := range l.desks {
		if d.office.Node == node {
			return d.Actives(), nil
		}
	}
	return nil, fmt.Errorf("no answer from %s", node)
}

func (l *fakePresence) IsLeader() bool { return l.leads }

func (l *fakePresence) Resting() bool { return false }

func (l *fakePresence) Alone() bool {
	l.testCluster.mu.Lock()
	defer l.testCluster.mu.Unlock()
	return l.testCluster.down
}

func (l *fakePresence) EraseRoaming(owner string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !slices.Contains(l.erased, owner) {
		l.erased = append(l.erased, owner)
	}
	return nil
}

func (l *fakePresence) gone() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.erased)
}

// setUpWithPolicy is like setUp with two desks, north and south, and a session policy.
// South is the leader.
func setUpWithPolicy(t *testing.T, rules Seating) (north, south *Desk, w *testCluster, sees *fakePresence) {
	t.Helper()
	north, w = setUp(t)
	south = w.desk("south")
	sees = &fakePresence{testCluster: w, leads: true, desks: []*Desk{north, south}}
	rules.Presence = &fakePresence{testCluster: w}
	north.enforcePolicy(rules)
	rules.Presence = sees
	south.enforcePolicy(rules)
	return north, south, w, sees
}

// client is a connection of a session.
type client struct {
	mu      sync.Mutex
	warned  []fax.Notice
	why     error
	leave   func()
	session fax.Session
}

func connect(d *Desk, s fax.Session) *client {
	c := &client{session: s}
	leave := stay(d, s, listener{warn: func(n fax.Notice) error {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.warned = append(c.warned, n)
		return nil
	}, end: func(why error) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.why = why
	}})
	c.leave = func() { leave(false) }
	return c
}

// endReason returns why the connection was ended, or "".
func (c *client) endReason() string {
	time.Sleep(100 * revocationPause) // virtual time; a check may have just run
	synctest.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.why == nil {
		return ""
	}
	return c.why.Error()
}

// warnings returns the notices received so far.
func (c *client) warnings() []fax.Notice {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.warned)
}

func enter(t *testing.T, d *Desk, name string) (fax.Session, error) {
	t.Helper()
	return d.login(t.Context(), fax.Login{Account: name, Password: password, Remote: from, Client: "test"})
}

func slotHolders(t *testing.T, w *testCluster, account string) (ids []string) {
	t.Helper()
	seats, err := w.ledger.Seats(account)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range seats {
		ids = append(ids, s.ID)
	}
	return ids
}

// A session keeps its slot while it has a client at one node, even if a client at another
// node has left. A logout at one node ends the other client.
func TestSlotWithSeveralClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		north, south, w, _ := setUpWithPolicy(t, Seating{InUse: ledger.InUseRefuse})
		s, err := enter(t, north, "clerk")
		if err != nil {
			t.Fatal(err)
		}
		watch := connect(north, s)
		again := func(d *Desk, run string) *client {
			t.Helper()
			s, err := d.login(t.Context(), fax.Login{Token: s.Token, Remote: from, Client: "test", Run: run})
			if err != nil {
				t.Fatal(err)
			}
			return connect(d, s)
		}
		again(south, "send").leave()
		time.Sleep(SessionGrace + time.Minute)
		if got := slotHolders(t, w, "clerk"); len(got) != 1 || watch.endReason() != "" {
			t.Fatalf("the account is held by %q, and the client that stays is told %q", got, watch.endReason())
		}
		if _, err := enter(t, south, "clerk"); fax.KindOf(err) != fax.Conflict {
			t.Errorf("a second login: %v", err)
		}
		other := again(north, "inbox")
		out := again(north, "logout")
		if err := north.VisitOf(out.session).Logout(t.Context()); err != nil {
			t.Fatal(err)
		}
		if watch.endReason() == "" || other.endReason() == "" || out.endReason() != "" {
			t.Errorf("after a logout the others are told %q and %q, the one that asked for it %q", watch.endReason(), other.endReason(), out.endReason())
		}
		if _, there := w.online(s.ID); there {
			t.Error("the session is shown after its logout")
		}
	})
}

// The session keeps its slot through a failover, until it has been gone for SessionGrace.
func TestRefuseSecondLogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		north, south, w, _ := setUpWithPolicy(t, Seating{InUse: ledger.InUseRefuse})
		first := login(t, north, "clerk")
		c := connect(north, first)
		for _, d := range []*Desk{north, south} {
			_, err := enter(t, d, "CLERK")
			wantKind(t, "second login at "+d.office.Node, err, fax.Conflict)
			for _, word := range []string{"node north", "from 192.0.2.1"} {
				if err != nil && !strings.Contains(err.Error(), word) {
					t.Errorf("%q does not say %q", err, word)
				}
			}
		}
		if _, err := enter(t, south, "other"); err != nil {
			t.Errorf("another account: %v", err)
		}
		c.leave() // its node is lost; the client moves to another
		time.Sleep(SessionGrace / 2)
		moved, err := south.login(t.Context(), fax.Login{Token: first.Token, Remote: from})
		if err != nil || moved.ID != first.ID {
			t.Fatalf("fail-over: %+v, %v", moved, err)
		}
		c = connect(south, moved)
		time.Sleep(2 * SessionGrace) // the grace period at north expires
		_, err = enter(t, north, "clerk")
		wantKind(t, "login while it goes on elsewhere", err, fax.Conflict)
		if err != nil && !strings.Contains(err.Error(), "node south") {
			t.Error(err)
		}
		c.leave()
		time.Sleep(SessionGrace + time.Second)
		synctest.Wait()
		second, err := enter(t, north, "clerk")
		if err != nil {
			t.Fatalf("after the holder has gone: %v", err)
		}
		_, err = south.login(t.Context(), fax.Login{Token: moved.Token, Remote: from})
		wantKind(t, "the earlier holder comes again", err, fax.Conflict)
		if got := slotHolders(t, w, "clerk"); !slices.Equal(got, []string{second.ID}) {
			t.Errorf("held by %q, want %q", got, second.ID)
		}
	})
}

// A session that ends while its node is claiming a slot for it does not keep the account in use.
func TestLeaveDuringClaim(t *testing.T) {
	for name, idle := range map[string]time.Duration{"no idle timeout": 0, "idle timeout": time.Hour} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				north, south, w, _ := setUpWithPolicy(t, Seating{InUse: ledger.InUseRefuse, Idle: idle})
				first := login(t, north, "clerk")
				synctest.Wait()
				claimed := false
				w.before = func(c ledger.Command) {
					if claim, ok := c.(ledger.TakeSeat); ok && claim.Late {
						claimed = true
						north.clientGone(first.ID, first.Run, true)
					}
				}
				g, _ := north.sessions.find(first.ID)
				north.releaseSlot(g) // as the leader does during a partition
				north.claimSlots(t.Context())
				if _, err := enter(t, south, "clerk"); err != nil || !claimed {
					t.Errorf("the next login: %v; the slot was claimed: %t", err, claimed)
				}
			})
		})
	}
}

// The slot of a session whose node died is released after the grace period, not before.
func TestDeadNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		north, south, w, _ := setUpWithPolicy(t, Seating{InUse: ledger.InUseRefuse})
		first := login(t, north, "clerk")
		defer connect(north, first).leave()
		north.Close()
		w.DropSession(first.ID) // no node publishes it any more
		time.Sleep(SessionGrace - time.Second)
		_, err := enter(t, south, "clerk")
		wantKind(t, "within the grace", err, fax.Conflict)
		time.Sleep(2*sweepInterval + time.Second)
		if _, err := enter(t, south, "clerk"); err != nil {
			t.Errorf("after the grace: %v", err)
		}
	})
}

// The earlier session gets the reason at once, at any node.
func TestTakeOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		north, south, w, _ := setUpWithPolicy(t, Seating{InUse: ledger.InUseTakeOver})
		first := login(t, north, "clerk")
		c := connect(north, first)
		second := login(t, south, "clerk")
		if got := c.endReason(); !strings.Contains(got, "taken over by a login at node south from 192.0.2.1") {
			t.Errorf("the first was told: %q", got)
		}
		if isValid(t, north, first) || isValid(t, south, first) {
			t.Error("the session that was taken over is good")
		}
		_, err := north.login(t.Context(), fax.Login{Token: first.Token, Remote: from})
		if err == nil || !strings.Contains(err.Error(), "taken over") {
			t.Errorf("its token: %v", err)
		}
		if !isValid(t, south, second) {
			t.Error("the second is not good")
		}
		if got := activity(t, w); !slices.Contains(got, "Clerk take-over") {
			t.Errorf("on record: %q", got)
		}
		// Of two simultaneous logins at two nodes, one remains.
		var both sync.WaitGroup
		for _, d := range []*Desk{north, south} {
			both.Go(func() { _, _ = enter(t, d, "other") })
		}
		both.Wait()
		if got := slotHolders(t, w, "other"); len(got) != 1 {
			t.Errorf("held by %q", got)
		}
	})
}

// A node without quorum accepts an account that it sees logged in nowhere. After it
// rejoins, the account has one session again.
func TestInUseOnAnIsland(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		north, south, w, _ := setUpWithPolicy(t, Seating{InUse: ledger.InUseRefuse})
		w.cut(true)
		alone := login(t, north, "clerk")
		if !alone.Alone {
			t.Error("the session does not say that its server is cut off")
		}
		c := connect(north, alone)
		_, err := enter(t, north, "clerk")
		wantKind(t, "a second login on the island", err, fax.Conflict)
		w.cut(false)
		if back, err := north.login(t.Context(), fax.Login{Token: alone.Token}); err != nil || back.Alone {
			t.Errorf("when the link is back it is %+v, %v", back, err)
		}
		time.Sleep(checkInterval + time.Second)
		if got := slotHolders(t, w, "clerk"); !slices.Equal(got, []string{alone.ID}) {
			t.Errorf("the island's session has not claimed the account: %q", got)
		}
		w.cut(true)
		w.mu.Lock()
		seen := w.sessions
		w.sessions = map[string]presence.Session{}
		w.mu.Unlock()
		other := login(t, south, "other") // as if the majority side had accepted it meanwhile
		d := connect(south, other)
		w.mu.Lock()
		delete(w.sessions, other.ID)
		w.mu.Unlock()
		same := login(t, north, "other")
		w.mu.Lock()
		for id, s := range seen {
			w.sessions[id] = s
		}
		w.mu.Unlock()
		e := connect(north, same)
		w.cut(false)
		time.Sleep(2*checkInterval + time.Second)
		left := slotHolders(t, w, "other")
		if len(left) != 1 {
			t.Fatalf("held by %q", left)
		}
		for _, c := range []*client{d, e} {
			if told := c.endReason(); (told == "") != (c.session.ID == left[0]) || told != "" && !strings.Contains(told, "in use") {
				t.Errorf("%s, held by %s, was told %q", c.session.ID, left[0], told)
			}
		}
		if told := c.endReason(); told != "" {
			t.Errorf("the clerk was told %q", told)
		}
	})
}

// A session is warned and then ended. Activity resets only the idle timeout.
func TestLimitsOfSessions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		north, south, _, _ := setUpWithPolicy(t, Seating{Idle: 20 * time.Minute, Life: time.Hour})
		first, second := login(t, north, "clerk"), login(t, south, "other")
		idle, busy := connect(north, first), connect(south, second)
		for range 12 {
			time.Sleep(4*time.Minute + 50*time.Second)
			south.VisitOf(second).Active()
		}
		if got := idle.endReason(); !strings.Contains(got, "no activity for 20m0s") {
			t.Errorf("the idle one was told %q", got)
		}
		if warned := idle.warnings(); len(warned) != 1 || !strings.Contains(warned[0].Text, "ends in") || warned[0].At < first.Expires-fax.Millis(tokens.Life/time.Millisecond) {
			t.Errorf("the idle one was warned %+v", warned)
		}
		if isValid(t, south, first) {
			t.Error("the token of the idle one is good")
		}
		if told, warned := busy.endReason(), busy.warnings(); told != "" || len(warned) == 0 {
			t.Fatalf("the busy one was told %q, warned %+v", told, warned)
		}
		time.Sleep(2*time.Minute + 5*time.Second)
		if got := busy.endReason(); !strings.Contains(got, "maximum session lifetime is 1h0m0s") {
			t.Errorf("the busy one was told %q", got)
		}
		if second.Expires > fax.At(time.Now()) {
			t.Error("its token lives longer than it may")
		}
		// A session without a client also ends when idle.
		third := login(t, north, "clerk")
		time.Sleep(21 * time.Minute)
		synctest.Wait()
		if isValid(t, south, third) {
			t.Error("a token is good that nobody has used for longer than the limit")
		}
	})
}

// An administrator can end all sessions of an account, or one. The user gets the reason.
func TestForcedLogout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		north, south, w, _ := setUpWithPolicy(t, Seating{})
		admin := login(t, south, "admin")
		first := login(t, north, "clerk")
		time.Sleep(time.Second)
		second, third := login(t, south, "clerk"), login(t, north, "clerk")
		a, b := connect(north, first), connect(south, second)
		time.Sleep(2 * SessionGrace) // the third has no client, as between two commands
		all, err := south.VisitOf(admin).Sessions(t.Context())
		if err != nil || len(all) != 2 || all[0].ID != first.ID || all[0].Node != "north" || all[0].Remote != from.String() || all[0].Client != "test" || all[0].Since == 0 || all[0].Active != all[0].Since {
			t.Errorf("logged in: %+v, %v", all, err)
		}
		_, err = south.VisitOf(second).Sessions(t.Context())
		wantKind(t, "a clerk asks who is logged in", err, fax.NotAllowed)
		_, err = south.VisitOf(second).EndSessions(t.Context(), "clerk", "")
		wantKind(t, "a clerk logs out", err, fax.NotAllowed)
		_, err = south.VisitOf(admin).EndSessions(t.Context(), "nobody", "")
		wantKind(t, "nobody", err, fax.NotFound)

		n, err := south.VisitOf(admin).EndSessions(t.Context(), first.ID, "")
		if err != nil || n != 1 || !strings.Contains(a.endReason(), "administrator admin") || b.endReason() != "" {
			t.Errorf("one session: %d, %v; told %q and %q", n, err, a.endReason(), b.endReason())
		}
		n, err = south.VisitOf(admin).EndSessions(t.Context(), "CLERK", "paint")
		if err != nil || n != 1 || !strings.Contains(b.endReason(), "administrator admin: paint") {
			t.Errorf("the account: %d, %v; told %q", n, err, b.endReason())
		}
		for _, d := range []*Desk{north, south} {
			for i, s := range []fax.Session{first, second, third} {
				if isValid(t, d, s) {
					t.Errorf("session %d is good at %s", i+1, d.office.Node)
				}
			}
		}
		if !isValid(t, south, admin) || !isValid(t, north, login(t, north, "clerk")) {
			t.Error("others are logged out, or the account is locked")
		}
		if got := activity(t, w); !slices.Contains(got, "admin end-session") || !slices.Contains(got, "admin end-tokens") {
			t.Errorf("on record: %q", got)
		}
	})
}
