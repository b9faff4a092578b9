package cluster

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/island"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/test/ground"
)

// file submits a job whose document is stored on one node only.
func (w *testCluster) file(node, id string) fax.Document {
	w.t.Helper()
	c := w.nodes[node]
	doc, _, err := c.Blobs().Put(testContext(w.t), strings.NewReader("the pages of "+id))
	if err != nil {
		w.t.Fatal(err)
	}
	doc.Pages = 1
	if _, err := c.Propose(testContext(w.t), ledger.Submit{Job: fax.Job{ID: id, Owner: "admin", Number: "0301", Home: node, State: fax.Held, Submitted: 1, Fax: doc}}); err != nil {
		w.t.Fatal(err)
	}
	return doc
}

func (c *Cluster) adminCall(t *testing.T, method string, order, answer any) error {
	t.Helper()
	own, err := control.ReachOver(c.opt.network(), c.opt.Dir, c.PeerAddr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close()
	return own.Call(testContext(t), method, order, answer)
}

// The leader of a two-node cluster leaves while it has the only vote and the only copy of a
// document. The other node receives both, and the old leader gets no further updates.
func TestLeaderLeaves(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		doc := w.file("north", "job")
		w.addNodes("south")
		w.waitConverged()
		north, south := w.nodes["north"], w.nodes["south"]
		if err := north.Show().SetLine(fax.LineState{Name: "l1", State: "sending"}); err != nil {
			t.Fatal(err)
		}
		var p leave.Progress
		if err := north.adminCall(t, leave.Method, leave.Order{}, &p); fax.KindOf(err) != fax.Conflict || !strings.Contains(err.Error(), "line l1 is sending") {
			t.Fatalf("it leaves while a call is under way: %+v, %v", p, err)
		}
		if err := north.adminCall(t, leave.Method, leave.Order{WhenDone: true}, &p); err != nil || p.Done {
			t.Fatalf("%+v, %v", p, err)
		}
		waitFor(t, "it waits for the call", func() bool {
			if err := north.adminCall(t, leave.Method, leave.Order{}, &p); err != nil {
				t.Fatal(err)
			}
			return len(p.Waits) == 1 && p.Waits[0] == "line l1 is sending"
		})
		var filed atomic.Bool
		north.Leaver().Remains(func() string {
			if filed.Load() {
				return ""
			}
			return "a fax"
		})
		if err := north.Keep(ledger.Note{Activity: fax.Activity{At: 1, Who: "clerk", What: "look", Object: "last"}}); err != nil {
			t.Fatal(err)
		}
		if err := north.Show().SetLine(fax.LineState{Name: "l1", State: "free"}); err != nil {
			t.Fatal(err)
		}
		waitFor(t, "the node waits for its received faxes", func() bool {
			if err := north.adminCall(t, leave.Method, leave.Order{}, &p); err != nil {
				t.Fatal(err)
			}
			return len(p.Waits) == 1 && p.Waits[0] == "a fax"
		})
		filed.Store(true)
		select {
		case <-north.Failed():
		case <-time.After(30 * time.Second):
			t.Fatalf("it does not leave: %+v", p)
		}
		if !errors.Is(north.Err(), leave.ErrLeft) {
			t.Errorf("it ends with %v", north.Err())
		}
		waitFor(t, "the other leads alone", func() bool {
			m := south.Members()
			return len(m) == 1 && m[0].Leader && m[0].Voter
		})
		north.Close()
		delete(w.nodes, "north")
		w.propose("south", "clerk")
		r, err := south.Blobs().Open(testContext(t), doc.Hash)
		if err != nil {
			t.Fatalf("the document: %v", err)
		}
		r.Close()
		if noted, _, err := south.Ledger().FindActivity(fax.ActivityFilter{Object: "last"}); len(noted) != 1 || err != nil {
			t.Errorf("what it noted last: %+v, %v", noted, err)
		}
		if _, err := Open(t.Context(), Options{Dir: w.dirs["north"], PeerListen: w.free, Network: w.network()}); fax.KindOf(err) != fax.Conflict {
			t.Errorf("it is started again: %v", err)
		}
	})
}

// removeWhileAway starts north and south, stops south and removes it. It returns the
// address of south.
func (w *testCluster) removeWhileAway(t *testing.T) (addr string) {
	t.Helper()
	w.addNodes("south")
	w.waitConverged()
	north := w.nodes["north"]
	addr = w.nodes["south"].PeerAddr().String()
	waitFor(t, "its address is known", func() bool {
		n, err := north.Ledger().Node("south")
		return err == nil && n.PeerAddr == addr
	})
	w.nodes["south"].Close()
	delete(w.nodes, "south")
	waitFor(t, "the node is reported down", func() bool { return len(north.Presence().Alive()) == 1 })
	var r leave.Removal
	if err := north.adminCall(t, leave.MethodRemove, leave.RemoveOrder{Node: "south"}, &r); err != nil || !r.Checked {
		t.Fatalf("%+v, %v", r, err)
	}
	return addr
}

// A removed node that restarts is notified before it can become an island and accept faxes.
func TestRemovedNodeIsNotifiedPromptly(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		addr := w.removeWhileAway(t)
		time.Sleep(5 * time.Second) // virtual time: north has tried to notify south and is backing off
		begun, south := time.Now(), w.open("south", addr)
		delete(w.nodes, "south")
		select {
		case <-south.Failed():
		case <-testContext(t).Done():
		}
		if took := time.Since(begun); south.Err() == nil || took >= island.DefaultAfter {
			t.Errorf("after %v: %v", took, south.Err())
		}
	})
}

// A node removed while offline is notified when it returns, and stops. A notice from a
// non-member, or about another node, is ignored.
func TestRemovedNodeIsNotified(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		addr := w.removeWhileAway(t)
		north := w.nodes["north"]
		removed, err := north.Ledger().Removed()
		if err != nil || len(removed) != 1 {
			t.Fatalf("%v, %v", removed, err)
		}
		south := w.open("south", addr)
		delete(w.nodes, "south")
		other := removed[0]
		other.Fingerprint = strings.Repeat("0", 64)
		body, err := json.Marshal(other)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := south.leaver.HearGone(t.Context(), "north", body); err == nil {
			t.Error("it takes the removal of another for its own")
		}
		if err := north.remover.Tell(testContext(t), removed[0]); err != nil {
			t.Fatal(err)
		}
		select {
		case <-south.Failed():
		case <-time.After(10 * time.Second):
			t.Fatal("it goes on")
		}
		if err := south.Err(); err == nil || !strings.Contains(err.Error(), "was removed from the cluster by north") {
			t.Errorf("it ends with %v", err)
		}
		w.propose("north", "clerk")
	})
}

// A node with a full disk is still up, finishing calls and holding received faxes, so it
// cannot be removed as lost.
func TestFullNodeIsNotLost(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south")
		w.waitConverged()
		north, south := w.nodes["north"], w.nodes["south"]
		waitFor(t, "the full disk is reported", func() bool {
			err := south.Show().SetLoad(presence.Load{Room: presence.NoRoom})
			return err == nil && slices.Contains(north.Presence().Alive(), "south") && north.Resting("south")
		})
		var r leave.Removal
		if err := north.adminCall(t, leave.MethodRemove, leave.RemoveOrder{Node: "south"}, &r); fax.KindOf(err) != fax.Conflict || !strings.Contains(err.Error(), "is up") {
			t.Errorf("%+v, %v", r, err)
		}
	})
}

// A removal that would lose documents requires force.
func TestRemovalThatLosesDocuments(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south")
		w.waitConverged()
		north, south := w.nodes["north"], w.nodes["south"]
		waitFor(t, "south is seen", func() bool { return len(north.Presence().Alive()) == 2 })
		doc := w.file("south", "job")
		south.documents.Replica.Close() // simulate north never receiving its copy
		if err := north.forgetDocument(doc.Hash); err != nil {
			t.Fatal(err)
		}
		south.Close()
		delete(w.nodes, "south")
		waitFor(t, "the node is reported down", func() bool { return len(north.Presence().Alive()) == 1 })
		var r leave.Removal
		refusal := north.adminCall(t, leave.MethodRemove, leave.RemoveOrder{Node: "south"}, &r)
		if fax.KindOf(refusal) != fax.Conflict ||
			!strings.Contains(refusal.Error(), "1 documents") ||
			!strings.Contains(refusal.Error(), doc.Hash) {
			t.Fatalf("%+v, %v", r, refusal)
		}
		if err := north.adminCall(t, leave.MethodRemove, leave.RemoveOrder{Node: "south", Force: true}, &r); err != nil || r.Documents != 1 {
			t.Errorf("%+v, %v", r, err)
		}
		w.addNodes("west")
		w.waitConverged()
		w.removeLost("west", "north")
	})
}

// removeLost stops a node and has another node remove it without force.
func (w *testCluster) removeLost(name, by string) {
	w.t.Helper()
	w.nodes[name].Close()
	delete(w.nodes, name)
	c := w.nodes[by]
	waitFor(w.t, name+" is reported down", func() bool { return !slices.Contains(c.Presence().Alive(), name) })
	var r leave.Removal
	if err := c.adminCall(w.t, leave.MethodRemove, leave.RemoveOrder{Node: name}, &r); err != nil || r.Documents != 0 || !r.Checked {
		w.t.Errorf("%s is removed: %+v, %v", name, r, err)
	}
}

// forgetDocument deletes a document from this node's disk.
func (c *Cluster) forgetDocument(hash string) error {
	files, err := filepath.Glob(filepath.Join(c.opt.Dir, datadir.Own, datadir.Documents, hash[:2], hash[2:4], "*"))
	for _, f := range files {
		err = errors.Join(err, os.Remove(f))
	}
	return err
}

// Not even a forced removal may cost the quorum.
func TestForcedRemovalKeepsQuorum(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		refused := func(node, at, why string) {
			t.Helper()
			_, err := w.nodes[at].Remover().Remove(testContext(t), leave.RemoveOrder{Node: node, Force: true})
			if fax.KindOf(err) != fax.Conflict || !strings.Contains(err.Error(), why) {
				t.Fatalf("removing %s: %v", node, err)
			}
			w.propose(at, "with "+node)
		}
		w.addNodes("south")
		w.waitConverged()
		waitFor(t, "north is seen", func() bool { return len(w.nodes["south"].Presence().Alive()) == 2 })
		refused("north", "south", "only voter")
		w.addNodes("west")
		w.waitVoters(3)
		w.nodes["west"].Close()
		delete(w.nodes, "west")
		refused("south", "north", "down: west")
	})
}

// The leader can be removed while the other voters are up.
func TestForcedRemovalOfLeader(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.waitConverged()
		if _, err := w.nodes["south"].Remover().Remove(testContext(t), leave.RemoveOrder{Node: "north", Force: true}); err != nil {
			t.Fatal(err)
		}
		waitFor(t, "another node leads", func() bool { return w.nodes["south"].IsLeader() || w.nodes["west"].IsLeader() })
		w.propose("south", "without north")
	})
}
