package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

func submitCommand(id, node string) ledger.Submit {
	return ledger.Submit{Job: fax.Job{ID: id, Owner: "admin", Number: "0301", Home: node, Submitted: fax.At(time.Now()),
		Fax: fax.Document{Hash: strings.Repeat("0", 64), Size: 1, Pages: 1}}}
}

// sendCommands returns the commands that submit and send a fax on one node.
func sendCommands(id, node string) []ledger.Command {
	at := fax.At(time.Now())
	return []ledger.Command{submitCommand(id, node),
		ledger.Assign{Job: id, Attempt: 1, Node: node, Line: "1", At: at, Until: at + 30_000},
		ledger.Progress{Job: id, Attempt: 1, Node: node, State: fax.Dialing, At: at, Until: at + 30_000},
		ledger.Finish{Job: id, Attempt: 1, Node: node, State: fax.Done, Confirmed: 1, At: at}}
}

func (w *testCluster) mustPropose(c *Cluster, commands ...ledger.Command) {
	w.t.Helper()
	for _, cmd := range commands {
		if _, err := c.Propose(testContext(w.t), cmd); err != nil {
			w.t.Fatalf("%s: %#v: %v", c.Name(), cmd, err)
		}
	}
}

func (w *testCluster) waitIsland(c *Cluster) {
	w.t.Helper()
	waitFor(w.t, c.Name()+" is an island", func() bool { _, alone := c.Alone(); return alone })
}

func (w *testCluster) waitRejoined() {
	w.t.Helper()
	waitFor(w.t, "no node is an island", func() bool {
		for _, c := range w.nodes {
			if _, alone := c.Alone(); alone {
				return false
			}
		}
		return true
	})
	w.waitConverged()
}

// checkAllNodes checks job states on every node, and that no account has missing or
// duplicate events.
func (w *testCluster) checkAllNodes(states map[string]fax.State) {
	w.t.Helper()
	for name, c := range w.nodes {
		for id, state := range states {
			if j, err := c.Ledger().Job(id); err != nil || j.State != state || j.Alone != "" {
				w.t.Errorf("%s at %s: %+v, %v; want %s", id, name, j, err, state)
			}
		}
		events, err := c.Ledger().Events("admin", 0, 0)
		seen := map[fax.Event]bool{}
		recoveries, _, findErr := c.Ledger().FindActivity(fax.ActivityFilter{What: "recover"})
		err = errors.Join(err, findErr)
		last := uint64(0)
		for i, e := range events {
			leap := len(recoveries) > 0 && e.Seq > last+1<<32
			if e.Seq != last+1 && !leap || seen[e.Identity()] || err != nil {
				w.t.Errorf("%s: event %d is %+v, %v", name, i+1, e, err)
			}
			seen[e.Identity()], last = true, e.Seq
		}
		if _, err := ledger.VerifyActivity(c.Ledger().WholeActivity()); err != nil {
			w.t.Errorf("%s: %v", name, err)
		}
	}
}

func (w *testCluster) recorded(what string) (n int) {
	w.t.Helper()
	for _, c := range w.nodes {
		for a, err := range c.Ledger().WholeActivity() {
			if err != nil {
				w.t.Fatal(err)
			}
			if a.What == what {
				n++
			}
		}
		return n
	}
	return 0
}

// A partitioned leader keeps faxing while the others continue without it. After it is
// killed and restarted, every node has every record exactly once.
func TestIslandIsImported(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.mustPropose(w.nodes["south"], submitCommand("before", "south"))
		w.waitConverged()
		leader := w.nodes["south"].Leader()
		addr := w.nodes[leader].PeerAddr().String()
		island := w.partition(leader)
		w.waitIsland(island)
		w.mustPropose(island, sendCommands("alone", leader)...)
		w.mustPropose(island, submitCommand("waiting", leader), ledger.Receive{Fax: fax.ReceivedFax{ID: "r", Node: leader, Line: "1", Assigned: []string{"admin"}}},
			ledger.EndSession{ID: "s", Account: "admin", Node: leader, At: 1, Expires: 1000})
		for i := range 5 {
			if err := island.Keep(ledger.Note{Activity: fax.Activity{Who: "admin", Node: leader, What: "kept", Object: fmt.Sprint(i)}}); err != nil {
				t.Fatal(err)
			}
		}
		if j, err := island.Ledger().Job("waiting"); err != nil || j.Alone != leader {
			t.Errorf("%+v, %v", j, err)
		}
		begun := time.Now()
		for _, c := range []ledger.Command{ledger.SetRights{Name: "admin", Rights: fax.Administrator}, ledger.Direct{Job: "before", State: fax.Cancelled}} {
			if _, err := island.Propose(t.Context(), c); fax.KindOf(err) != fax.Unavailable || !strings.Contains(err.Error(), "majority") {
				t.Errorf("%T: %v", c, err)
			}
		}
		if took := time.Since(begun); took > 2*time.Second {
			t.Errorf("two refusals took %v", took)
		}
		waitFor(t, "the others go on together", func() bool { // on a slow machine they may have become islands too
			return !slices.ContainsFunc(w.others(leader), func(name string) bool { _, alone := w.nodes[name].Alone(); return alone })
		})
		for name, c := range w.nodes {
			w.mustPropose(c, sendCommands("mainland-"+name, name)[:1]...)
		}
		w.mustPropose(w.nodes[w.others(leader)[0]], ledger.Direct{Job: "before", State: fax.Cancelled, Node: "south", At: 5})
		if err := island.Close(); err != nil {
			t.Errorf("the island closes: %v", err)
		}
		again := w.open(leader, addr)
		if _, alone := again.Alone(); !alone {
			t.Error("it has forgotten that the others do not know all")
		}
		w.waitRejoined()
		waitFor(t, "the notes are on record", func() bool { return w.recorded("kept") == 5 })
		w.waitConverged()
		w.checkAllNodes(map[string]fax.State{"before": fax.Cancelled, "alone": fax.Done, "waiting": fax.Queued})
		if got := []int{w.recorded("kept"), w.recorded("receive"), w.recorded("logout"), w.recorded("import-refused")}; !slices.Equal(got, []int{5, 1, 1, 0}) || w.recorded("ashore") == 0 {
			t.Errorf("on record: %v", got) // on a slow machine other nodes also record "ashore"
		}
		w.mustPropose(again, sendCommands("after", leader)[:1]...)
		w.waitConverged()
		w.checkAllNodes(map[string]fax.State{"after": fax.Queued})
	})
}

func (w *testCluster) others(name string) (names []string) {
	for n := range w.nodes {
		if n != name {
			names = append(names, n)
		}
	}
	return names
}

// When all nodes are islands, each accepts faxes but none dials a job that another may
// have. One node rejoins without a restart.
func TestThreeIslands(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.waitConverged()
		addrs := map[string]string{}
		survivor := w.nodes["north"]
		for _, name := range []string{"south", "west"} {
			addrs[name] = w.nodes[name].PeerAddr().String()
			c := w.partition(name)
			w.waitIsland(c)
			w.mustPropose(c, sendCommands("by-"+name, name)...)
			w.mustPropose(c, submitCommand("everywhere", name)) // a client that retried on every node
			if err := c.Close(); err != nil {
				t.Errorf("close %s: %v", name, err)
			}
		}
		w.waitIsland(survivor)
		w.mustPropose(survivor, sendCommands("by-north", "north")...)
		again := submitCommand("everywhere", "north")
		again.Again = true
		w.mustPropose(survivor, again)
		if j, err := survivor.Ledger().Job("everywhere"); err != nil || j.Alone != "" || j.State != fax.Queued {
			t.Errorf("a fax that another node may have: %+v, %v", j, err)
		}
		if _, err := survivor.Propose(t.Context(), ledger.Assign{Job: "everywhere", Attempt: 1, Node: "north", Line: "1", At: 1, Until: 2}); fax.KindOf(err) != fax.Unavailable {
			t.Errorf("it is dialled: %v", err)
		}
		for i := range 3 * 32 {
			w.mustPropose(survivor, ledger.Note{Activity: fax.Activity{Who: "admin", Node: "north", What: "many", Object: fmt.Sprint(i)}})
		}
		for name, addr := range addrs {
			w.open(name, addr)
		}
		w.waitRejoined()
		w.checkAllNodes(map[string]fax.State{"by-north": fax.Done, "by-south": fax.Done, "by-west": fax.Done, "everywhere": fax.Queued})
		if many, ashore := w.recorded("many"), w.recorded("ashore"); many != 3*32 || ashore != 3 {
			t.Errorf("on record: %d of %d, %d came ashore", many, 3*32, ashore)
		}
	})
}

// A job submitted both to two islands and to the majority is held by the majority until
// both islands return. One island sends the fax and the other crashes during its call. A
// job that names only reachable nodes is not held.
func TestMajorityWaitsForIslands(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west", "east", "mid")
		w.waitVoters(5)
		w.waitConverged()
		again := func(id, node string, asked ...string) ledger.Submit {
			s := submitCommand(id, node)
			s.Again, s.Job.Asked = true, asked
			return s
		}
		w.mustPropose(w.nodes["north"], again("heard", "north", "south", "west", "north"))
		waitFor(t, "all have answered", func() bool {
			j, err := w.nodes["north"].Ledger().Job("heard")
			return err == nil && len(j.Asked) == 0
		})

		islands, addrs := map[string]*Cluster{}, map[string]string{}
		for _, name := range []string{"south", "west"} {
			addrs[name] = w.nodes[name].PeerAddr().String()
			islands[name] = w.partition(name)
			w.waitIsland(islands[name])
		}
		tell := submitCommand("sent", "south")
		tell.Tell = true
		if _, err := islands["south"].Propose(testContext(t), tell); fax.KindOf(err) != fax.Apart {
			t.Fatalf("a node that is cut off says %v", err)
		}
		w.mustPropose(islands["south"], sendCommands("sent", "south")...)
		w.mustPropose(islands["west"], sendCommands("calls", "west")[:3]...)
		w.mustPropose(islands["west"], again("sent", "west")) // the client retries on the island
		if j, err := islands["west"].Ledger().Job("sent"); err != nil || j.Alone != "" {
			t.Errorf("%+v, %v", j, err)
		}
		main := w.nodes["north"]
		for _, s := range []ledger.Submit{again("sent", "north", "south", "west"), again("calls", "north", "west"), again("lost", "north", "west")} {
			w.mustPropose(main, s)
			if _, err := main.Propose(testContext(t), ledger.Assign{Job: s.Job.ID, Attempt: 1, Node: "north", Line: "1", At: 1, Until: 2}); fax.KindOf(err) != fax.Conflict {
				t.Errorf("%s is dialled: %v", s.Job.ID, err)
			}
		}
		for _, name := range []string{"west", "south"} { // sequentially
			if err := islands[name].Close(); err != nil {
				t.Errorf("close %s: %v", name, err)
			}
			w.open(name, addrs[name])
			w.waitRejoined()
			if name == "west" {
				waitFor(t, "west has answered", func() bool {
					j, err := main.Ledger().Job("sent")
					return err == nil && slices.Equal(j.Asked, []string{"south"})
				})
				if _, err := main.Propose(testContext(t), ledger.Assign{Job: "sent", Attempt: 1, Node: "north", Line: "1", At: 1, Until: 2}); fax.KindOf(err) != fax.Conflict {
					t.Errorf("it is dialled before south has answered: %v", err)
				}
			}
		}
		waitFor(t, "both have answered", func() bool {
			for _, id := range []string{"sent", "calls", "lost"} {
				if j, err := main.Ledger().Job(id); err != nil || len(j.Asked) > 0 {
					return false
				}
			}
			return true
		})
		w.waitConverged()
		w.checkAllNodes(map[string]fax.State{"heard": fax.Queued, "sent": fax.Done, "calls": fax.Dialing, "lost": fax.Queued})
		if n := w.recorded("import-refused"); n != 0 {
			t.Errorf("%d records of the islands were refused", n)
		}
		if _, err := main.Propose(testContext(t), ledger.Assign{Job: "calls", Attempt: 2, Node: "north", Line: "1", At: 1, Until: 2}); fax.KindOf(err) != fax.Conflict {
			t.Errorf("a fax is dialled that is in a call: %v", err)
		}
	})
}

// A node with a failed disk sees no leader while it shuts down, but must not become an
// island. Its client would resubmit on another node, and both would dial the fax.
func TestFailedNodeIsNoIsland(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.waitConverged()
		failed, island := w.nodes["south"], w.partition("west")
		failed.raft.Fail(errors.New("the disk does not answer"))
		w.waitIsland(island) // a healthy node becomes an island in the same time
		if _, alone := failed.Alone(); alone {
			t.Error("the node that has failed takes itself for an island")
		}
		if r, err := failed.Propose(testContext(t), submitCommand("late", "south")); fax.KindOf(err) != fax.Unavailable {
			t.Errorf("the node that has failed takes a fax: %+v, %v", r.Job, err)
		}
		island.raft.Fail(errors.New("the disk does not answer"))
		if r, err := island.Propose(testContext(t), submitCommand("later", "west")); fax.KindOf(err) != fax.Unavailable {
			t.Errorf("the island that has failed takes a fax: %+v, %v", r.Job, err)
		}
	})
}

// An island rejects a cancelled request, because the client may have retried on another
// node.
func TestIslandRejectsCancelledRequest(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.waitConverged()
		island := w.partition("west")
		asking, leave := context.WithCancel(t.Context())
		answer := make(chan error)
		go func() {
			_, err := island.Propose(asking, submitCommand("gone", "west"))
			answer <- err
		}()
		leave()
		if err := <-answer; err == nil {
			t.Error("a fax was taken for a client that had gone")
		}
		w.waitIsland(island)
		if _, err := island.Propose(asking, submitCommand("gone", "west")); fax.KindOf(err) != fax.Unavailable {
			t.Errorf("an island takes a fax for a client that has gone: %v", err)
		}
		if j, err := island.Ledger().Job("gone"); fax.KindOf(err) != fax.NotFound {
			t.Errorf("the island has it: %+v, %v", j, err)
		}
		w.mustPropose(island, submitCommand("here", "west"))
	})
}
