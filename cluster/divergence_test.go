package cluster

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A node whose ledger has diverged stops and cannot be restarted. The other nodes continue.
func TestDivergedNodeStops(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.waitConverged()
		for name, c := range w.nodes {
			if _, lost := c.positions.LooksAstray(testContext(t)); lost {
				t.Errorf("%s takes itself for astray", name)
			}
		}
		name := "south"
		if w.nodes["north"].Leader() == name {
			name = "west"
		}
		faulty := w.nodes[name]
		delete(w.nodes, name)
		// Simulate a bit flip in one entry on this node only. Neither version records any activity;
		// otherwise the histories would have forked, and the node would adopt the leader's.
		index, _ := faulty.ledger.Applied()
		data, err := ledger.Encode(ledger.DropAccount{Name: "nobodx"})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := faulty.ledger.ApplyBatch([]ledger.Entry{{Index: index + 1, Data: data}}); err != nil {
			t.Fatal(err)
		}
		if _, err := w.nodes["north"].Propose(testContext(t), ledger.DropAccount{Name: "nobody"}); fax.KindOf(err) != fax.NotFound {
			t.Fatalf("the other nodes' entry at that index: %v", err)
		}
		waitFor(t, "the node detects the divergence", func() bool {
			_, lost := faulty.positions.LooksAstray(testContext(t))
			return lost
		})
		select {
		case <-faulty.Failed():
		case <-time.After(time.Minute):
			t.Fatal("the diverged node does not stop")
		}
		if err := faulty.Err(); err == nil || !strings.Contains(err.Error(), "has diverged") {
			t.Errorf("the node stops with %v, want a divergence", err)
		}
		faulty.Close()
		if marker, _, err := datadir.ReadStopped(w.dirs[name]); err != nil || !marker.Unsound {
			t.Errorf("stop marker %#v, %v; want Unsound, so that its faxes are handed over held", marker, err)
		}
		if _, err := Open(t.Context(), Options{Dir: w.dirs[name], PeerListen: w.free, Network: w.network()}); fax.KindOf(err) != fax.Conflict {
			t.Errorf("it is started again: %v", err)
		}
		w.propose("north", "another")
		w.waitConverged()
	})
}

// A node with the same log but another state reports a fault and keeps working. The other nodes
// report none.
func TestDifferingStateIsReported(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.propose("north", "clerk")
		w.waitConverged()
		// upgrade restarts west with a ledger as an older release leaves it: without a digest.
		upgrade := func(edit func(*bbolt.Tx) error) {
			addr := w.nodes["west"].PeerAddr().String()
			w.nodes["west"].Close()
			db, err := bbolt.Open(filepath.Join(w.dirs["west"], "cluster", "ledger.db"), 0o600, nil)
			if err != nil {
				t.Fatal(err)
			}
			err = db.Update(func(tx *bbolt.Tx) error {
				return errors.Join(tx.Bucket([]byte("meta")).Delete([]byte("keys1")), edit(tx))
			})
			if err := errors.Join(err, db.Close()); err != nil {
				t.Fatal(err)
			}
			w.open("west", addr)
		}
		faults := func() (all string) {
			time.Sleep(time.Minute) // several comparisons
			for _, name := range []string{"north", "south", "west"} {
				all += w.nodes[name].StateFault()
			}
			return all
		}
		upgrade(func(*bbolt.Tx) error { return nil })
		if got := faults(); got != "" {
			t.Fatalf("with equal states: %s", got)
		}
		upgrade(func(tx *bbolt.Tx) error { return tx.Bucket([]byte("accounts")).Delete([]byte(fax.Fold("clerk"))) })
		if got := faults(); !strings.HasPrefix(got, "node west has applied the same changes as north, south") || got != w.nodes["west"].StateFault() {
			t.Errorf("after west lost an account: %q", got)
		}
		w.propose("west", "another")
	})
}
