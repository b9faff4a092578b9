package cluster

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/test/ground"
)

// A clone of the leader's directory sees only itself as leader and so cannot register its
// address. It still reports the duplicate.
func TestCloneOfLeader(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.waitConverged()
		if err := w.nodes["west"].Close(); err != nil {
			t.Fatal(err)
		}
		image := filepath.Join(t.TempDir(), "image")
		if err := os.CopyFS(image, os.DirFS(w.dirs["west"])); err != nil {
			t.Fatal(err)
		}
		west := w.open("west", w.free)
		w.waitConverged()
		if err := w.nodes["south"].Close(); err != nil { // leave west as the only possible successor
			t.Fatal(err)
		}
		delete(w.nodes, "south")
		waitFor(t, "west leads", func() bool {
			if w.nodes["north"].IsLeader() {
				w.nodes["north"].raft.Transfer()
			}
			return west.IsLeader()
		})
		w.open("south", w.free)
		w.waitConverged()

		w.dirs["west"] = image
		twin := w.open("west", w.free)
		waitFor(t, "the clone reports a duplicate", func() bool {
			r, err := twin.Report(testContext(t))
			return err == nil && strings.Contains(strings.Join(r.Warnings, "\n"), "two machines run as node west, this one at "+twin.PeerAddr().String()+" and another one at "+west.PeerAddr().String())
		})
		if !west.IsLeader() {
			t.Error("the copy has taken the lead away")
		}
	})
}

// A broadcast made before gossip is open is dropped, not queued.
func TestBroadcastBeforeGossip(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		synctest.Wait() // the node's own broadcasts are queued
		opened := w.nodes["north"].gossip.Load()
		before := opened.Waiting()
		var g lazyGossip
		if err := g.broadcast("early", []byte("change")); err != nil || g.queued() != 0 {
			t.Errorf("before gossip is open: %d broadcasts are queued, %v; want none", g.queued(), err)
		}
		g.Store(opened)
		if err := g.broadcast("late", []byte("change")); err != nil || g.queued() != before+1 {
			t.Errorf("%d broadcasts are queued, %v; want only the late one", g.queued()-before, err)
		}
	})
}
