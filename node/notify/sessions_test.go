package notify

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

func TestSince(t *testing.T) {
	c := &cluster{}
	for seq := range uint64(2 * lookBack) {
		c.events = append(c.events, fax.Event{Seq: seq + 1, At: fax.Millis(seq + 1)})
	}
	n := &Notifier{cfg: Config{Cluster: c}}
	for login, want := range map[fax.Millis]uint64{500: 200, 200: 199, 197: 196, 150: 149, 1: 100} {
		if got := n.since(presence.Session{Since: login}); got != want {
			t.Errorf("a session from %d begins after event %d, want %d", login, got, want)
		}
	}
}

func TestTracksOnlyReachableSessions(t *testing.T) {
	n := &Notifier{cfg: Config{Node: "north", Cluster: &cluster{}},
		sessions: map[string]*session{}, accounts: map[string]map[*session]bool{}, dirty: map[string]bool{}}
	for _, step := range []struct {
		p       presence.Session
		tracked bool
	}{
		{presence.Session{ID: "here", Node: "north"}, true},
		{presence.Session{ID: "there", Node: "south"}, false},
		{presence.Session{ID: "there", Node: "south", Addr: netip.AddrPortFrom(loopback, 7485), Fingerprint: "f"}, true},
	} {
		n.syncSessionLocked(step.p.Key(), step.p, true)
		if got := n.sessions[step.p.Key()] != nil; got != step.tracked {
			t.Errorf("%+v is tracked: %v, want %v", step.p, got, step.tracked)
		}
	}
}

const grace = time.Minute

func TestCallbacksOutliveHomeNode(t *testing.T) {
	for name, test := range map[string]struct {
		then   func(*cluster, presence.Session)
		after  time.Duration
		called bool
	}{
		"within the grace period": {func(*cluster, presence.Session) {}, grace - time.Second, true},
		"after the grace period":  {func(*cluster, presence.Session) {}, grace + time.Second, false},
		"home is back without it": {func(c *cluster, _ presence.Session) { c.change(func() { c.dead = "" }) }, time.Second, false},
		"logged in elsewhere":     {(*cluster).logIn, 2 * grace, true},
	} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, func(t *testing.T, c *cluster) {
				cl := c.newClient(t, "s1")
				c.logIn(cl.session)
				c.open(t, "south", near)
				synctest.Wait()
				c.change(func() { c.dead, c.sessions = "north", nil })
				synctest.Wait()
				moved := cl.session
				moved.Node = "west"
				test.then(c, moved)
				time.Sleep(test.after)
				c.addEvent("south")
				synctest.Wait()
				if called := len(cl.delivered) == 1; called != test.called {
					t.Errorf("called = %t, want %t", called, test.called)
				}
			})
		})
	}
}
