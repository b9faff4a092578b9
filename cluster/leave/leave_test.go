package leave

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// A node that cannot leave reports the cause and the remedy.
func TestMayLeave(t *testing.T) {
	l, _ := ledgertest.Open(t)
	north, south := members.Status{Node: fax.Node{Name: "north"}, Alive: true}, members.Status{Node: fax.Node{Name: "south"}, Alive: true}
	away, leaving := south, south
	away.Alive, leaving.Leaving = false, true
	busy := []fax.LineState{{Node: "north", Name: "l1", State: "sending"}, {Node: "south", Name: "l2", State: "sending"}}
	for name, c := range map[string]struct {
		members []members.Status
		lines   []fax.LineState
		cutOff  bool
		order   Order
		kind    fax.Kind
		text    string // "" if it may leave
	}{
		"with another":             {members: []members.Status{north, south}},
		"the last one":             {members: []members.Status{north}, order: Order{Force: true}, kind: fax.Conflict, text: "last node"},
		"cut off":                  {members: []members.Status{north, south}, cutOff: true, order: Order{Force: true}, kind: fax.Unavailable, text: "no quorum"},
		"the other is away":        {members: []members.Status{north, away}, kind: fax.Conflict, text: "no other node is up"},
		"the other leaves as well": {members: []members.Status{north, leaving}, kind: fax.Conflict, text: "no other node is up"},
		"in a call":                {members: []members.Status{north, south}, lines: busy, kind: fax.Conflict, text: "line l1 is sending; use --when-done to wait"},
		"after the call":           {members: []members.Status{north, south}, lines: busy, order: Order{WhenDone: true}},
		"in spite of the call":     {members: []members.Status{north, south}, lines: busy, order: Order{Force: true}},
	} {
		leaver := NewLeaver(Config{
			ID:     &peer.Identity{Name: "north"},
			Ledger: l,
			Status: func() []members.Status { return c.members },
			Lines:  func() []fax.LineState { return c.lines },
			CutOff: func() bool { return c.cutOff },
		})
		err := leaver.mayLeave(c.order)
		if (err == nil) != (c.text == "") || err != nil && (fax.KindOf(err) != c.kind || !strings.Contains(err.Error(), c.text)) {
			t.Errorf("%s: %v, want %v with %q", name, err, c.kind, c.text)
		}
	}
}

// Removed nodes are tracked by key. One that dials again well after being notified has
// forgotten its removal.
func TestKnocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var k Knocks
		never, notified := time.Time{}, time.Now()
		if k.dialledSince("a", never) || k.isAware("a", never) {
			t.Error("nobody has dialled, and nobody was told")
		}
		if k.Add("a"); !k.dialledSince("a", never) || k.dialledSince("b", never) {
			t.Error("it is confused with another node")
		}
		time.Sleep(notifyInterval / 2) // still shutting down
		if k.Add("a"); !k.isAware("a", notified) {
			t.Error("it is told a second time while it ends")
		}
		time.Sleep(notifyInterval)
		if !k.isAware("a", notified) {
			t.Error("it is told again though it has ended")
		}
		if k.Add("a"); k.isAware("a", notified) {
			t.Error("it runs again, and nobody tells it")
		}
	})
}

// A node that is removed while waiting to leave stops, because no peer will accept its data
// any more.
func TestRemovedWhileLeaving(t *testing.T) {
	id, err := peer.Found("north")
	if err != nil {
		t.Fatal(err)
	}
	l, agree := ledgertest.Open(t)
	if _, err := agree(t.Context(), ledger.PutNode{Node: fax.Node{Name: "north", Fingerprint: id.Fingerprint()}}); err != nil {
		t.Fatal(err)
	}
	ended := make(chan datadir.Stopped, 1)
	leaver := NewLeaver(Config{
		ID: id, Ledger: l, Logger: slog.New(slog.DiscardHandler), CutOff: func() bool { return false },
		Status: func() []members.Status {
			return []members.Status{{Node: fax.Node{Name: "north"}, Alive: true}, {Node: fax.Node{Name: "south"}, Alive: true}}
		},
		End: func(_ error, s datadir.Stopped) { ended <- s },
	})
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { leaver.Run(ctx) })
	defer running.Wait()
	defer cancel()
	if _, err := leaver.Answer(ctx, []byte(`{"when_done": true}`)); err != nil {
		t.Fatal(err)
	}
	removed, err := json.Marshal(ledger.Removed{Name: "north", Fingerprint: id.Fingerprint(), By: "south"})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := leaver.HearGone(ctx, "south", removed); err != nil {
		t.Fatal(err)
	}
	select {
	case s := <-ended:
		if !strings.Contains(s.Reason, "removed from the cluster by south") {
			t.Errorf("it ends because %q", s.Reason)
		}
	case <-time.After(time.Minute):
		t.Error("it goes on leaving a cluster of which it is no member")
	}
}

// Unreachable removed nodes do not starve the notification of others.
func TestLeastTried(t *testing.T) {
	removed := make([]ledger.Removed, 2*maxNotifyPerRound+1)
	for i := range removed {
		removed[i].Fingerprint = fmt.Sprint(i)
	}
	tries := map[string]int{}
	for range 3 {
		if n := len(leastTried(slices.Clone(removed), tries)); n != maxNotifyPerRound {
			t.Fatalf("%d nodes are tried in a round, want %d", n, maxNotifyPerRound)
		}
	}
	if len(tries) != len(removed) {
		t.Errorf("%d of %d nodes were tried", len(tries), len(removed))
	}
}
