package cluster

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// machines is a cluster of virtual machines.
type machines struct {
	*testCluster
	addrs, images map[string]string
}

// withMachines runs test on north and the named nodes, with the job "old" waiting.
func withMachines(t *testing.T, others []string, test func(m machines)) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes(others...)
		w.waitVoters(len(others)/2*2 + 1)
		w.mustPropose(w.nodes["north"], submitCommand("old", "north"))
		m := machines{w, map[string]string{}, map[string]string{}}
		m.settle()
		test(m)
	})
}

func (m machines) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m machines) stop(names ...string) {
	for _, name := range names {
		m.addrs[name] = m.nodes[name].PeerAddr().String()
		m.must(m.nodes[name].Close())
		delete(m.nodes, name)
	}
}

func (m machines) start(names ...string) {
	for _, name := range names {
		m.open(name, m.addrs[name])
	}
}

func (m machines) snapshot(names ...string) {
	m.stop(names...)
	for _, name := range names {
		m.images[name] = m.t.TempDir()
		m.must(os.CopyFS(m.images[name], os.DirFS(m.dirs[name])))
	}
	m.start(names...)
	m.settle()
}

func (m machines) revert(names ...string) {
	m.stop(names...)
	for _, name := range names {
		m.dirs[name] = m.images[name]
	}
	m.start(names...)
}

// settle lets time pass, and reopens the nodes that ask for it.
func (m machines) settle() {
	for range 40 {
		time.Sleep(time.Second)
		for name, c := range m.nodes {
			if errors.Is(c.Err(), ErrReopen) {
				m.stop(name)
				m.start(name)
			}
			m.must(m.nodes[name].Err())
		}
	}
}

// work sends the job "old" and submits "later".
func (m machines) work() {
	m.mustPropose(m.nodes["north"], append(sendCommands("old", "north"), submitCommand("later", "north"))...)
	m.settle()
}

// expect checks the start of the alarm, or that there is none, and the jobs, and that every node works.
func (m machines) expect(alarm string, jobs map[string]fax.State) {
	m.t.Helper()
	m.settle()
	for name, c := range m.nodes {
		m.propose(name, name+time.Now().Format("150405"))
		var r Review
		m.must(c.adminCall(m.t, MethodReview, ReviewOrder{}, &r))
		if !strings.Contains(r.Alarm, alarm) || alarm == "" && r.Alarm != "" || !c.MayDial() {
			m.t.Errorf("%s has the alarm %q, want %q; it may dial: %v", name, r.Alarm, alarm, c.MayDial())
		}
		for id, want := range jobs {
			listed := slices.ContainsFunc(r.Held, func(j fax.Job) bool { return j.ID == id })
			if j, err := c.Ledger().Job(id); j.State != want || listed != (want == fax.Held) {
				m.t.Errorf("%s has job %s as %q, want %s; listed for review: %v; %v", name, id, j.State, want, listed, err)
			}
		}
	}
	m.waitConverged()
}

func TestHistoryGoesBackwards(t *testing.T) {
	ground.Long(t)
	type jobs = map[string]fax.State
	two, three := []string{"south"}, []string{"south", "west"}
	loseLog := func(m machines) {
		m.stop("north")
		m.must(os.Remove(filepath.Join(m.dirs["north"], datadir.Own, datadir.Log, "raft.db")))
		m.start("north")
	}
	// fork reverts nodes while south is off, and lets them accept the job "forked".
	fork := func(m machines, reverted ...string) {
		m.snapshot(reverted...)
		m.work()
		m.stop("south")
		m.revert(reverted...)
		m.settle()
		m.mustPropose(m.nodes["north"], submitCommand("forked", "north"))
	}
	notes := func(m machines, n int) {
		for range n {
			m.mustPropose(m.nodes["north"], ledger.Note{Activity: fax.Activity{At: fax.At(time.Now()), Who: "admin", What: "look"}})
		}
	}
	for name, c := range map[string]struct {
		others []string
		story  func(m machines)
		alarm  string
		want   jobs
	}{
		"restart without the second node": {two, func(m machines) { m.stop("south", "north"); m.start("north") }, "", jobs{"old": fax.Queued}},
		"voter reverted": {two, func(m machines) {
			m.snapshot("north")
			m.work()
			if m.revert("north"); m.nodes["north"].MayDial() {
				m.t.Error("north may dial at once")
			}
		}, "north was rolled back", jobs{"old": fax.Done, "later": fax.Held}},
		"non-voter reverted":    {two, func(m machines) { m.snapshot("south"); m.work(); m.revert("south") }, "only this node had", jobs{"old": fax.Done, "later": fax.Queued}},
		"one of three reverted": {three, func(m machines) { m.snapshot("north"); m.work(); m.revert("north") }, "only this node had", jobs{"old": fax.Done, "later": fax.Queued}},
		"two of three reverted": {three, func(m machines) { m.snapshot("north", "west"); m.work(); m.revert("north", "west") }, "rolled back", jobs{"old": fax.Done, "later": fax.Held}},
		"voter forks and overtakes": {two, func(m machines) {
			fork(m, "north")
			notes(m, 30)
			m.snapshot("north") // a restart forgets the hashes of the log
			m.start("south")
		}, "north was rolled back", jobs{"old": fax.Done, "later": fax.Held, "forked": fax.Held}},
		"voter outgrows the original": {two, func(m machines) { fork(m, "north"); notes(m, 1100); m.start("south") },
			"north was rolled back", jobs{"old": fax.Done, "later": fax.Held, "forked": fax.Held}},
		"quorum forks": {three, func(m machines) { fork(m, "north", "west"); notes(m, 30); m.start("south") },
			"rolled back", jobs{"old": fax.Done, "later": fax.Held, "forked": fax.Held}},
		"voter loses its log": {two, loseLog, "Raft log of node north", jobs{"old": fax.Held}},
		"log lost twice": {nil, func(m machines) {
			loseLog(m)
			m.settle()
			m.mustPropose(m.nodes["north"], submitCommand("later", "north"))
			notes(m, 30)
			loseLog(m)
			time.Sleep(time.Millisecond)
			m.mustPropose(m.nodes["north"], submitCommand("new", "north"))
		}, "Raft log of node north", jobs{"old": fax.Held, "later": fax.Held, "new": fax.Queued}},
		"night off":   {nil, func(m machines) { m.stop("north"); time.Sleep(16 * time.Hour); m.start("north") }, "", jobs{"old": fax.Queued}},
		"weekend off": {nil, func(m machines) { m.stop("north"); time.Sleep(62 * time.Hour); m.start("north") }, "", jobs{"old": fax.Queued}},
		"marked as arrived": {nil, func(m machines) {
			loseLog(m)
			m.settle()
			m.mustPropose(m.nodes["north"], submitCommand("later", "north"))
			m.must(m.nodes["north"].adminCall(m.t, MethodReview, ReviewOrder{State: fax.Done, Jobs: []string{"old", "later"}}, nil))
		}, "", jobs{"old": fax.Done, "later": fax.Queued}},
		"log lost after a repair of the ledger": {nil, func(m machines) {
			m.stop("north")
			m.must(consensus.MarkFed(filepath.Join(m.dirs["north"], datadir.Own, datadir.Log)))
			m.start("north")
			m.settle()
			loseLog(m)
		}, "Raft log of node north", jobs{"old": fax.Held}},
		"old snapshot of a running node": {nil, func(m machines) {
			image := m.t.TempDir()
			synctest.Wait()
			m.must(os.CopyFS(image, os.DirFS(m.dirs["north"])))
			m.stop("north")
			time.Sleep(48 * time.Hour)
			m.dirs["north"] = image
			m.start("north")
		}, "has not run for 48 hours", jobs{"old": fax.Held}},
		"newer backup": {nil, func(m machines) {
			folder := m.t.TempDir()
			m.alter = func(o *Options) { o.BackupFolder = folder }
			m.snapshot("north")
			_, err := m.nodes["north"].BackupSeries(folder).Add(testContext(m.t), time.Now(), "a long passphrase", nil)
			m.must(err)
			time.Sleep(time.Second)
			m.stop("north")
			m.start("north")
			m.expect("", jobs{"old": fax.Queued})
			m.revert("north")
		}, "older than its last backup", jobs{"old": fax.Held}},
		"held start, then released": {three, func(m machines) {
			m.stop("north", "south", "west")
			m.alter = func(o *Options) { o.HoldQueue = o.Name == "south" }
			m.start("north", "south", "west")
			m.expect("--hold-queue", jobs{"old": fax.Held})
			m.must(m.nodes["west"].adminCall(m.t, MethodReview, ReviewOrder{State: fax.Queued, Jobs: []string{"old"}}, nil))
		}, "", jobs{"old": fax.Queued}},
		"island reverted after its merge": {two, func(m machines) {
			m.stop("north")
			m.waitIsland(m.nodes["south"])
			m.mustPropose(m.nodes["south"], submitCommand("alone", "south"))
			m.snapshot("south")
			m.mustPropose(m.nodes["south"], sendCommands("alone", "south")...)
			m.start("north")
			m.settle()
			m.revert("south")
			time.Sleep(time.Millisecond)
			m.mustPropose(m.nodes["south"], submitCommand("new", "south"))
		}, "south was rolled back", jobs{"alone": fax.Done, "new": fax.Queued}},
		"island's journal damaged": {two, func(m machines) {
			m.stop("north")
			m.waitIsland(m.nodes["south"])
			m.mustPropose(m.nodes["south"], submitCommand("alone", "south"), ledger.Note{Activity: fax.Activity{At: 1, Who: "hippopotamus", What: "look"}})
			m.mustPropose(m.nodes["south"], sendCommands("alone", "south")...)
			m.stop("south")
			corrupt(m.t, filepath.Join(m.dirs["south"], datadir.Own, datadir.Island), "hippopotamus")
			m.start("south", "north")
		}, "the file island of node south", jobs{"old": fax.Queued, "alone": fax.Held}},
	} {
		t.Run(name, func(t *testing.T) {
			withMachines(t, c.others, func(m machines) {
				c.story(m)
				m.expect(c.alarm, c.want)
			})
		})
	}
}
