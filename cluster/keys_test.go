package cluster

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/keys"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/test/ground"
)

// waitRotated waits until all open nodes use only the gossip key with the given serial and
// see each other.
func (w *testCluster) waitRotated(serial uint64) {
	w.t.Helper()
	waitFor(w.t, fmt.Sprintf("all gossip with key %d", serial), func() bool {
		for _, c := range w.nodes {
			ring, err := c.roster.Ring()
			has, _ := c.keys.Entries()
			if err != nil || ring.InUse != serial || len(ring.Keys) != 1 || ring.Asked || has != ring.Index {
				return false
			}
			for name := range w.nodes {
				if !slices.Contains(c.Presence().Alive(), name) {
					return false
				}
			}
		}
		return true
	})
}

// Gossip keys are rotated on request and when a node is removed. Returning and joining
// nodes fetch them before they gossip.
func TestGossipKeyRotation(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.waitRotated(0)
		south, addr := w.nodes["south"], w.nodes["west"].PeerAddr().String()
		first, _, err := south.keys.Gossip()
		if err != nil {
			t.Fatal(err)
		}
		if err := w.nodes["west"].Close(); err != nil {
			t.Fatal(err)
		}
		delete(w.nodes, "west")
		var p keys.RotateProgress
		answer, err := south.keys.Rotate(testContext(t), []byte(`{}`))
		if err == nil {
			err = json.Unmarshal(answer, &p)
		}
		if err != nil || p.Serial != 0 || p.Done {
			t.Fatalf("%+v, %v", p, err)
		}
		w.waitRotated(1)
		w.open("west", addr)
		w.waitRotated(1)
		w.addNodes("east")
		w.waitRotated(1)
		second, _, err := w.nodes["east"].keys.Gossip()
		if err != nil || len(second) != 1 || slices.Equal(first[0], second[0]) {
			t.Errorf("%d keys, the first is the one of before; %v", len(second), err)
		}

		west := w.nodes["west"]
		delete(w.nodes, "west")
		if _, err := w.nodes["north"].Remover().Remove(testContext(t), leave.RemoveOrder{Node: "west", Force: true}); err != nil {
			t.Fatal(err)
		}
		w.waitRotated(2)
		if ring, err := west.Ledger().Ring(); err != nil || ring.InUse == 2 {
			t.Errorf("the removed node has the new key: %+v, %v", ring, err)
		}
		if answer, err = south.keys.Rotate(testContext(t), []byte(`{"look":true}`)); err != nil ||
			!strings.HasPrefix(string(answer), `{"serial":2,"generation":`) ||
			!strings.HasSuffix(string(answer), `,"waits":[]}`) {
			t.Errorf("%s, %v", answer, err)
		}
	})
}

// waitTrust waits until all open nodes use the given key generation, with identical keys.
func (w *testCluster) waitTrust(serial uint64) {
	w.t.Helper()
	waitFor(w.t, fmt.Sprintf("all use generation %d", serial), func() bool {
		var first []byte
		authorities := map[[32]byte]bool{}
		for _, c := range w.nodes {
			at, key := c.keys.SessionKey()
			if at != serial || first != nil && !bytes.Equal(first, key) {
				return false
			}
			first = key
			authorities[c.id.Authority()] = true
		}
		return len(authorities) == 1
	})
}

// The session key and CA are rotated on request and when a node is removed. Rotation
// survives a node being offline, which returns with its identity, and the loss of the
// leader.
func TestCARotation(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west", "east")
		w.waitTrust(0)
		old := w.token()
		first := w.nodes["north"].id.Authority()
		west := w.nodes["west"].PeerAddr().String()
		if err := w.nodes["west"].Close(); err != nil {
			t.Fatal(err)
		}
		delete(w.nodes, "west")
		answer, err := w.nodes["south"].keys.Rotate(testContext(t), []byte(`{"all":true}`))
		var p keys.RotateProgress
		if err == nil {
			err = json.Unmarshal(answer, &p)
		}
		if err != nil || p.Generation != 0 || p.Done {
			t.Fatalf("%+v, %v", p, err)
		}
		leader := ""
		waitFor(t, "somebody leads", func() bool { leader = w.nodes["south"].Leader(); return w.nodes[leader] != nil })
		addr := w.nodes[leader].PeerAddr().String()
		if err := w.nodes[leader].Close(); err != nil { // at an arbitrary point in the rotation
			t.Fatal(err)
		}
		delete(w.nodes, leader)
		w.open("west", west)
		w.open(leader, addr)
		w.waitTrust(1)
		if w.nodes["west"].id.Authority() == first {
			t.Error("the authority is the one of before")
		}
		w.propose("west", "after")

		// A token issued under the old CA still works, and the joining node gets the new
		// CA.
		w.dirs["centre"] = t.TempDir()
		if err := Join(testContext(t), w.dirs["centre"], old, w.nodes["north"].PeerAddr().String(), Options{Name: "centre", Network: w.network()}); err != nil {
			t.Fatal(err)
		}
		w.open("centre", w.free)
		w.waitTrust(1)

		// A removed node does not receive later keys.
		gone := w.nodes["east"]
		delete(w.nodes, "east")
		if _, err := w.nodes["north"].Remover().Remove(testContext(t), leave.RemoveOrder{Node: "east", Force: true}); err != nil {
			t.Fatal(err)
		}
		w.waitTrust(2)
		if known, err := gone.Ledger().Trust(); err != nil || known.InUse == 2 || known.Newest().Serial == 2 {
			t.Errorf("the removed node has the new keys: %+v, %v", known, err)
		}
		_, g, err := w.nodes["north"].keys.SessionKeyOf(1)
		if err != nil || !g.Void || g.Ended == 0 {
			t.Errorf("the key that the removed node knows: %+v, %v", g, err)
		}
		if _, _, err := w.nodes["north"].keys.SessionKeyOf(9); fax.KindOf(err) != fax.Unavailable {
			t.Errorf("a key that nobody knows: %v", err)
		}
		// The removed node uses the old CA key to forge a member's certificate. Peers
		// reject it because they check the member's key.
		dir := t.TempDir()
		forged, err := peer.Apply(dir, "south")
		if err != nil {
			t.Fatal(err)
		}
		request, err := forged.Request()
		if err != nil {
			t.Fatal(err)
		}
		cert, err := gone.id.Admit(request, "south")
		if err != nil {
			t.Fatal(err)
		}
		as, err := gone.id.Membership(cert)
		if err != nil {
			t.Fatal(err)
		}
		id, err := forged.Accept(as)
		if err != nil {
			t.Fatal(err)
		}
		north := w.nodes["north"]
		conn, err := peer.DialNode(testContext(t), peer.Machine{}, id, north.PeerAddr().String(), "north", north.id.Fingerprint(), peer.Request)
		if err == nil {
			conn.SetDeadline(time.Now().Add(10 * time.Second))
			if _, err = conn.Read(make([]byte, 1)); err == nil {
				t.Error("a node answers a forged certificate")
			}
			conn.Close()
		}
		// The new keys are in the ledger, so they survive a restart.
		addr = north.PeerAddr().String()
		if err := north.Close(); err != nil {
			t.Fatal(err)
		}
		delete(w.nodes, "north")
		w.open("north", addr)
		w.waitTrust(2)
		if id, err := peer.Load(filepath.Join(w.dirs["north"], datadir.Own, datadir.Identity)); err != nil || id.Authority() != first {
			t.Errorf("the identity on disk: %v", err)
		}
	})
}
