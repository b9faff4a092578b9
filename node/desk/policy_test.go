package desk

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

func lockRules(w *testCluster, pairs ...string) {
	c := ledger.PutPolicy{Node: "north"}
	for _, pair := range pairs {
		key, value, _ := strings.Cut(pair, "=")
		c.Rules = append(c.Rules, fax.PolicyRule{Key: key, Value: value, Locked: true})
	}
	w.must(c)
}

// The policy overrides the nodes' own login rules at once, and these return when it is removed.
func TestPolicyOverridesLoginRules(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		north, south, w, _ := setUpWithPolicy(t, Seating{VisitorLimits: Visitors{Most: 1, MostNear: 5, PerMinute: 5}})
		lockRules(w, policy.AccountInUse+"=REFUSE", policy.AllowVisitors+"=1")
		first := connect(north, login(t, north, "clerk"))
		if _, err := enter(t, south, "clerk"); fax.KindOf(err) != fax.Conflict {
			t.Errorf("a second login: %v", err)
		}
		if s, err := enter(t, south, "guest"); err != nil || !s.Visitor {
			t.Errorf("a visitor: %v", err)
		}
		if _, err := enter(t, south, "stranger"); fax.KindOf(err) != fax.Busy {
			t.Errorf("a visitor above the node's own limit: %v", err)
		}
		lockRules(w, policy.AccountInUse+"=", policy.IdleLimit+"=20")
		if _, err := enter(t, south, "clerk"); err != nil {
			t.Errorf("a second login without the rule: %v", err)
		}
		time.Sleep(21 * time.Minute)
		if got := first.endReason(); !strings.Contains(got, "no activity for 20m0s") {
			t.Errorf("the session from before the idle limit ended with %q", got)
		}
		north.SetSeating(Seating{Life: time.Hour, Idle: time.Minute})
		login(t, north, "other")
		if got := north.sessions.limits(); got.Life != time.Hour || got.Idle != 20*time.Minute {
			t.Errorf("limits after a reload: %+v", got)
		}
	})
}

// A client that ignores a locked port range is not dialled, and learns why.
func TestLockedPortRange(t *testing.T) {
	d, w := setUp(t)
	lockRules(w, "SYSTEM.LOWTCPDYNAMICPORT=4000", "SYSTEM.HIGHTCPDYNAMICPORT=4005")
	token := login(t, d, "clerk").Token
	for port, allowed := range map[uint16]bool{4005: true, 9000: false} {
		s, err := d.login(t.Context(), fax.Login{Token: token, Remote: from, Callback: &fax.Callback{Port: port}})
		if err != nil {
			t.Fatal(err)
		}
		c := connect(d, s)
		if p, _ := w.online(s.ID); p.Addr.IsValid() != allowed || (len(c.warnings()) == 0) != allowed || len(s.Locks) != 2 {
			t.Errorf("port %d: nodes dial %v; notices %v; locks %v", port, p.Addr, c.warnings(), s.Locks)
		}
		c.leave()
	}
}

// A client cannot replace the cluster's locks by reporting locks of its machine.
func TestMachineLocks(t *testing.T) {
	d, w := setUp(t)
	lockRules(w, "send.cover=on")
	v, err := d.Login(t.Context(), fax.Login{Token: login(t, d, "clerk").Token, Remote: from,
		Locks: []fax.PolicyRule{{Key: "send.cover", Value: "off", Locked: true}, {Key: "send.fit", Value: "crop", Locked: true}}})
	if err != nil {
		t.Fatal(err)
	}
	if p, err := v.Profile(t.Context()); err != nil || !fax.Profile(p).On("send.cover") || fax.Profile(p).CheckOverride("send.fit", "fill") == nil {
		t.Errorf("profile %+v, %v", p, err)
	}
}

func TestIdleBrowsersEndByDefault(t *testing.T) {
	ground.Long(t)
	synctest.Test(t, func(t *testing.T) {
		north, _, _, _ := setUpWithPolicy(t, Seating{})
		s, err := north.login(t.Context(), fax.Login{Account: "clerk", Password: password, Remote: from, Client: fax.WebClient})
		if err != nil {
			t.Fatal(err)
		}
		browser, watcher := connect(north, s), connect(north, login(t, north, "other"))
		time.Sleep(8*time.Hour + time.Minute)
		if !strings.Contains(browser.endReason(), "no activity for 8h") || watcher.endReason() != "" {
			t.Errorf("the browser ended with %q, and the program with %q", browser.endReason(), watcher.endReason())
		}
	})
}
