package cluster

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/test/ground"
)

// After two of three nodes are permanently lost, the third recovers with all committed
// state. The lost nodes are stopped if they reappear, and new nodes can join.
func TestRecoverFromOneNode(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.file("north", "job")
		lost := w.file("south", "lost")
		w.propose("south", "clerk")
		w.waitConverged()
		opt := func(name string) Options { return Options{Dir: w.dirs[name], Network: w.network(), Logger: w.logger()} }
		north, addr := w.nodes["north"], w.nodes["south"].PeerAddr().String()
		port := north.PeerAddr().String()
		if err := north.Close(); err != nil {
			t.Fatal(err)
		}
		delete(w.nodes, "north")
		if err := north.forgetDocument(lost.Hash); err != nil { // as if only the lost nodes had it
			t.Fatal(err)
		}
		waitFor(t, "the others go on", func() bool { return w.nodes["south"].Leader() != "" && w.nodes["south"].Leader() != "north" })
		if _, err := create.Recover(testContext(t), opt("north").Node(), true); fax.KindOf(err) != fax.Conflict || !strings.Contains(err.Error(), "there is a quorum") {
			t.Fatalf("a recovery beside a majority: %v", err)
		}
		for _, name := range []string{"south", "west"} {
			w.nodes[name].Close()
			delete(w.nodes, name)
		}
		r, err := create.Recover(testContext(t), opt("north").Node(), false)
		if err != nil || len(r.Others) != 2 || r.Others[0].Answers || r.Jobs.Held != 2 || r.Documents != 1 {
			t.Fatalf("%+v, %v", r, err)
		}
		if r, err = create.Recover(testContext(t), opt("north").Node(), true); err != nil {
			t.Fatal(err)
		}
		north = w.open("north", port)
		w.propose("north", "after the fire")
		if m := north.Members(); len(m) != 1 || !m[0].Leader {
			t.Errorf("members %+v", m)
		}
		for _, name := range []string{"clerk", "admin", "after the fire"} {
			if _, _, err := north.Ledger().Account(name); err != nil {
				t.Error(err)
			}
		}
		removed, err := north.Ledger().Removed()
		if err != nil || len(removed) != 2 || removed[0].Era != 1 {
			t.Fatalf("%+v, %v", removed, err)
		}
		south := w.open("south", addr)
		delete(w.nodes, "south")
		for _, r := range removed {
			if r.Name == "south" {
				if err := north.remover.Tell(testContext(t), r); err != nil {
					t.Fatal(err)
				}
			}
		}
		<-south.Failed()
		if err := south.Err(); err == nil || !strings.Contains(err.Error(), "dropped when the cluster was recovered") {
			t.Errorf("it ends with %v", err)
		}
		south.Close()
		w.addNodes("east", "west")
		w.waitVoters(3)
		w.propose("east", "new")
		w.waitConverged()
		if given, err := w.nodes["east"].Ledger().GivenUp(lost.Hash); !given || err != nil {
			t.Errorf("the lost document is given up: %v, %v", given, err)
		}
		w.removeLost("west", "east")
	})
}

// A reachable survivor stays a member, with its documents and its work as an island. The former
// leader's uncommitted entry gives way to the recovery, and a follower that lags catches up.
func TestRecoverKeepsSurvivors(t *testing.T) {
	ground.Long(t)
	for _, survivorLeads := range []bool{true, false} {
		t.Run(fmt.Sprint("survivor leads ", survivorLeads), func(t *testing.T) {
			withCluster(t, func(t *testing.T, w *testCluster) { w.recoverWithSurvivor(t, survivorLeads) })
		})
	}
}

func (w *testCluster) recoverWithSurvivor(t *testing.T, survivorLeads bool) {
	w.addNodes("south", "west", "east", "far")
	w.waitVoters(5)
	leader := w.nodes["north"].Leader()
	followers := w.others(leader)
	first, second, lost := leader, followers[0], followers[1:]
	if survivorLeads {
		first, second = second, first
	}
	doc := w.file(second, "job")
	w.waitConverged()
	recovering, survivor := w.nodes[first], w.nodes[second]
	firstAddr, secondAddr := recovering.PeerAddr().String(), survivor.PeerAddr().String()
	if !survivorLeads {
		survivor.Close()
		w.propose(first, "missed")
	}
	for _, name := range lost {
		w.partition(name)
	}
	w.partition(first)
	if survivorLeads {
		if err := addAccount(testContext(t), survivor, "uncommitted"); err == nil {
			t.Fatal("a change was committed without a quorum")
		}
	} else {
		survivor = w.open(second, secondAddr)
	}
	recovering.Close()
	if err := recovering.forgetDocument(doc.Hash); err != nil {
		t.Fatal(err)
	}
	w.waitIsland(survivor)
	w.mustPropose(survivor, submitCommand("at-island", second))

	r, err := create.Recover(testContext(t), Options{Dir: w.dirs[first], Network: w.network(), Logger: w.logger()}.Node(), true)
	if err != nil || r.Documents != 0 {
		t.Fatalf("%+v, %v", r, err)
	}
	for _, o := range r.Others {
		if o.Kept != (o.Name == second) {
			t.Errorf("%+v", o)
		}
	}
	recovering = w.open(first, firstAddr)
	w.waitRejoined()
	w.propose(second, "after the fire")
	w.waitConverged()
	w.checkAllNodes(map[string]fax.State{"job": fax.Held, "at-island": fax.Queued})
	if removed, err := survivor.Ledger().Removed(); err != nil || len(removed) != len(lost) || removed[0].Era != 1 || len(survivor.Members()) != 2 {
		t.Errorf("removed %+v, %v; members %+v", removed, err, survivor.Members())
	}
	if given, err := survivor.Ledger().GivenUp(doc.Hash); given || err != nil {
		t.Errorf("the survivor's document is given up: %v, %v", given, err)
	}
	content, err := recovering.Blobs().Open(testContext(t), doc.Hash)
	if err != nil {
		t.Fatal(err)
	}
	content.Close()
	waitFor(t, "the keys of the lost nodes are replaced", func() bool {
		ring, err := survivor.Ledger().Ring()
		return err == nil && !ring.Asked
	})
	if err := survivor.Err(); err != nil {
		t.Error(err)
	}
}

// An interrupted recovery must be completed before the node starts.
func TestInterruptedRecovery(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.propose("north", "clerk")
		if err := w.nodes["north"].Close(); err != nil {
			t.Fatal(err)
		}
		half := []byte(`{"at":1,"reason":"a recovery of this node has begun and not ended; run faxmeshd recover again"}`)
		if err := os.WriteFile(filepath.Join(w.dirs["north"], datadir.Own, "stopped.json"), half, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Open(t.Context(), Options{Dir: w.dirs["north"], PeerListen: w.free, Network: w.network()}); fax.KindOf(err) != fax.Conflict {
			t.Fatalf("it is started: %v", err)
		}
		if _, err := create.Recover(testContext(t), Options{Dir: w.dirs["north"], Network: w.network()}.Node(), true); err != nil {
			t.Fatal(err)
		}
		w.open("north", w.free)
		w.propose("north", "another")
	})
}
