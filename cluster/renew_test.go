package cluster

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/keys"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/test/ground"
)

// renewKey makes a node replace its key.
func (w *testCluster) renewKey(name string) (fingerprint string) {
	w.t.Helper()
	c := w.nodes[name]
	before := c.id.Fingerprint()
	answer, err := c.keys.Renew(testContext(w.t), nil)
	if err != nil {
		w.t.Fatalf("%s changes its key: %v", name, err)
	}
	var r keys.Renewed
	if err := json.Unmarshal(answer, &r); err != nil || r.Fingerprint == before || r.Fingerprint != c.id.Fingerprint() {
		w.t.Fatalf("%s has the key %.8s, had %.8s; told %+v, %v", name, c.id.Fingerprint(), before, r, err)
	}
	waitFor(w.t, "all know "+name+" by its new key alone", func() bool {
		for _, other := range w.nodes {
			n, ok := other.roster.Find(name)
			if !ok || n.Fingerprint != r.Fingerprint || n.Was != before || n.Next != "" {
				return false
			}
		}
		return true
	})
	return r.Fingerprint
}

// All nodes, including the leader, renew their keys under load without losing anything. A
// restarted node uses its new key.
func TestKeysAreRenewed(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		old := w.nodes["south"].id.Certificate()
		for i, name := range []string{"south", "north", "west"} {
			w.renewKey(name)
			for other := range w.nodes {
				w.propose(other, fmt.Sprint("after ", i, " by ", other))
			}
		}
		w.waitConverged()
		south := w.nodes["south"]
		for _, other := range []string{"north", "west"} {
			conn, err := south.port.mux.Dial(testContext(t), other, peer.Request) // a new connection, not a pooled one
			if err != nil {
				t.Fatal(err)
			}
			conn.Close()
		}
		if north := w.nodes["north"]; north.roster.Member("south", peer.Fingerprint(old.Leaf)) || !north.roster.Stays("south", peer.Fingerprint(old.Leaf)) {
			t.Error("the key before opens a connection, or ends one")
		}
		addr, fingerprint := south.PeerAddr().String(), south.id.Fingerprint()
		if err := south.Close(); err != nil {
			t.Fatal(err)
		}
		if south = w.open("south", addr); south.id.Fingerprint() != fingerprint {
			t.Error("the new key is lost with the restart")
		}
		w.propose("south", "after the restart")
	})
}

// The leader renews its key while the only other node is down. That node can still return,
// although it knows only the old key.
func TestKeyChangedWhileAway(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south")
		w.waitConverged()
		addr := w.nodes["south"].PeerAddr().String()
		if err := w.nodes["south"].Close(); err != nil {
			t.Fatal(err)
		}
		delete(w.nodes, "south")
		w.renewKey("north")
		w.open("south", addr)
		w.waitConverged()
		w.propose("south", "back again")
	})
}

// An interrupted key renewal resumes at the next start.
func TestRenewalResumes(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		north := w.nodes["north"]
		if err := north.id.Prepare(filepath.Join(w.dirs["north"], datadir.Own, datadir.Identity)); err != nil {
			t.Fatal(err)
		}
		next := north.id.Next()
		if err := north.Close(); err != nil {
			t.Fatal(err)
		}
		north = w.open("north", w.free)
		waitFor(t, "the renewal is finished", func() bool {
			n, err := north.Ledger().Node("north")
			return err == nil && n.Fingerprint == next && n.Next == "" && north.id.Fingerprint() == next
		})
	})
}

// A removed node is disconnected immediately, whichever side dialled, and cannot reconnect.
func TestRemovedNodeIsDisconnected(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		north, west := w.nodes["north"], w.nodes["west"]
		in, err := west.port.mux.Dial(testContext(t), "north", peer.Request)
		if err != nil {
			t.Fatal(err)
		}
		defer in.Close()
		out, err := north.port.mux.Dial(testContext(t), "west", peer.Request)
		if err != nil {
			t.Fatal(err)
		}
		defer out.Close()
		if _, err := north.Remover().Remove(testContext(t), leave.RemoveOrder{Node: "west", Force: true}); err != nil {
			t.Fatal(err)
		}
		for name, conn := range map[string]*peer.Conn{"that it dialled": in, "by which it was dialled": out} {
			conn.SetReadDeadline(time.Now().Add(10 * time.Second))
			if n, err := conn.Read(make([]byte, 1)); n != 0 || err == nil || strings.Contains(err.Error(), "timeout") {
				t.Errorf("the connection %s goes on: %d, %v", name, n, err)
			}
		}
		for _, proto := range []peer.Proto{peer.Request, peer.Raft, peer.Blob, peer.Feed, peer.Gossip} {
			conn, err := peer.DialNode(testContext(t), peer.Machine{}, west.id, north.PeerAddr().String(), "north", north.id.Fingerprint(), proto)
			if err != nil {
				continue
			}
			conn.SetReadDeadline(time.Now().Add(10 * time.Second))
			if n, err := conn.Read(make([]byte, 1)); n != 0 || err == nil || strings.Contains(err.Error(), "timeout") {
				t.Errorf("a removed node gets in by %v: %d, %v", proto, n, err)
			}
			conn.Close()
		}
		if slices.ContainsFunc(north.Members(), func(m members.Status) bool { return m.Name == "west" }) {
			t.Error("it is still a member")
		}
	})
}

// A leaving node that missed its own removal is notified and stops, although it can no
// longer decrypt gossip.
func TestLeavingNodeIsNotified(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south")
		w.waitConverged()
		north, south := w.nodes["north"], w.nodes["south"]
		south.Leaver().Remains(func() string { return "a fax" })
		var p leave.Progress
		if err := south.adminCall(t, leave.Method, leave.Order{WhenDone: true}, &p); err != nil {
			t.Fatal(err)
		}
		waitFor(t, "the node waits for its unreplicated data", func() bool {
			err := south.adminCall(t, leave.Method, leave.Order{}, &p)
			return err == nil && len(p.Waits) == 1 && p.Waits[0] == "a fax"
		})
		if _, err := north.remover.Remove(testContext(t), leave.RemoveOrder{Node: "south", Force: true}); err != nil {
			t.Fatal(err)
		}
		select {
		case <-south.Failed():
		case <-testContext(t).Done():
			t.Fatal("it goes on leaving")
		}
		if err := south.Err(); err == nil || !strings.Contains(err.Error(), "was removed from the cluster by north") || !strings.Contains(err.Error(), "faxmeshd join --fresh") {
			t.Errorf("it ends with %v", err)
		}
	})
}
