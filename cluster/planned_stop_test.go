package cluster

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/test/ground"
)

var oldJobWaits = map[string]fax.State{"old": fax.Queued}

func withPair(t *testing.T, name string, test func(m machines)) {
	t.Run(name, func(t *testing.T) { withMachines(t, []string{"south"}, test) })
}

func (m machines) shutDown(name string) {
	m.nodes[name].PassVote(m.t.Context())
	m.stop(name)
}

func (m machines) reboot(name string) {
	m.shutDown(name)
	m.start(name)
	m.settle()
}

// giveVote reboots a node until the other one keeps the vote, which returns home only once in ten minutes.
func (m machines) giveVote(name string) {
	for range 2 {
		if m.nodes[name].raft.SoleVoter() == name {
			m.reboot(name)
		}
	}
	if m.nodes[name].raft.SoleVoter() == name {
		m.t.Fatalf("%s keeps the vote", name)
	}
}

// crash stops nodes without a word to their peers.
func (m machines) crash(names ...string) {
	for _, name := range names {
		m.nodes[name].raft.Fail(ErrReopen)
	}
	for _, name := range names {
		m.addrs[name] = m.nodes[name].PeerAddr().String()
		_ = m.partition(name).Close() // its port is closed already
	}
}

func (m machines) expectVoter(want string) {
	m.t.Helper()
	for name, c := range m.nodes {
		if got := c.raft.SoleVoter(); got != want {
			m.t.Errorf("at %s, the only voter is %q, want %s", name, got, want)
		}
	}
}

func TestPassVote(t *testing.T) {
	for _, order := range [][]string{{"north", "south"}, {"south", "north"}} {
		withPair(t, order[0]+" returns first", func(m machines) {
			m.shutDown("north")
			m.expectVoter("south")
			m.propose("south", "locum")
			m.shutDown("south")
			m.start(order[0])
			m.settle()
			if got := m.nodes[order[0]].HasQuorum(); got != (order[0] == "south") {
				m.t.Errorf("it has a quorum: %v", got)
			}
			m.start(order[1])
			m.expect("", oldJobWaits)
			m.expectVoter("north")
		})
	}
}

// Whenever the second stop begins, one of the nodes can later work without the other.
func TestPassVoteWhileBothStop(t *testing.T) {
	ground.Long(t)
	for _, delay := range []time.Duration{-10, 0, 49, 50, 51, 53, 100, 500, 2000} {
		withPair(t, fmt.Sprint(delay*time.Millisecond), func(m machines) {
			var stops sync.WaitGroup
			north, south := m.nodes["north"], m.nodes["south"]
			for c, wait := range map[*Cluster]time.Duration{north: -delay, south: delay} {
				stops.Go(func() {
					time.Sleep(wait * time.Millisecond)
					begun := time.Now()
					c.PassVote(m.t.Context())
					if err := c.Close(); err != nil || time.Since(begun) > 5*time.Second {
						m.t.Errorf("%s stops after %v: %v", c.Name(), time.Since(begun), err)
					}
				})
			}
			stops.Wait()
			if a, b := north.raft.SoleVoter(), south.raft.SoleVoter(); (a == "north") == (b == "south") {
				m.t.Errorf("the only voter is %q at north, and %q at south", a, b)
			}
			m.stop("north", "south")
			m.start("north", "south")
			m.expect("", oldJobWaits)
		})
	}
}

// The standby's stop may begin after the leader has decided to promote it. A leader that left during
// that promotion would leave two voters behind.
func TestPassVoteAwaitsOwnOffer(t *testing.T) {
	ground.Long(t)
	withMachines(t, []string{"south"}, func(m machines) {
		north := m.nodes["north"]
		m.nodes["south"].AnnounceStop()
		waitFor(m.t, "north knows", func() bool { return north.table.Departing("south") })
		north.departure.offers.Store(true) // a simulated promotion
		time.AfterFunc(time.Second, func() { north.departure.offers.Store(false) })
		north.PassVote(m.t.Context())
		if north.departure.offers.Load() {
			m.t.Error("north stops during a promotion")
		}
	})
}

// Nobody can take over from a node that reaches nobody, so its stop does not wait for the failure detector.
func TestPassVoteWhileCutOff(t *testing.T) {
	ground.Long(t)
	withMachines(t, []string{"south", "west"}, func(m machines) {
		leader := m.nodes[m.nodes["north"].Leader()]
		m.net.Deafen(simulatedHost) // of all nodes
		begun := time.Now()
		leader.PassVote(m.t.Context())
		if took := time.Since(begun); took > 4*time.Second {
			m.t.Errorf("the stop is delayed by %v", took)
		}
		m.net.Mend()
	})
}

func TestPassVoteNeedsAFitSuccessor(t *testing.T) {
	ground.Long(t)
	reopen := func(m machines, alter func(*Options)) {
		m.stop("south")
		m.alter = alter
		m.start("south")
		m.settle()
	}
	for name, impair := range map[string]func(m machines){
		"has just died":   func(m machines) { m.crash("south") },
		"may not vote":    func(m machines) { reopen(m, func(o *Options) { o.NoVote = true }) },
		"stores no entry": func(m machines) { m.nodes["south"].raft.Fail(consensus.ErrStalled) },
		"is full": func(m machines) {
			waitFor(m.t, "north knows", func() bool {
				m.must(m.nodes["south"].Show().SetLoad(presence.Load{Room: presence.NoRoom}))
				return m.nodes["north"].Resting("south")
			})
		},
		"lags": func(m machines) {
			slow := &slowLedger{gate: make(gate, 1)}
			reopen(m, func(o *Options) {
				o.wrapMachine = func(machine consensus.StateMachine) consensus.StateMachine {
					slow.StateMachine = machine
					return slow
				}
			})
			slow.gate.Lock()
			m.t.Cleanup(slow.gate.Unlock)
			m.propose("north", "locum")
		},
	} {
		withPair(t, name, func(m machines) {
			impair(m)
			begun := time.Now()
			m.nodes["north"].PassVote(m.t.Context())
			limit := 4 * time.Second
			if name == "lags" || name == "stores no entry" { // it may yet recover
				limit = 11 * time.Second
			}
			if took := time.Since(begun); took > limit {
				m.t.Errorf("the stop is delayed by %v", took)
			}
			m.expectVoter("north")
		})
	}
}

func TestPassVoteThenRevert(t *testing.T) {
	ground.Long(t)
	for _, name := range []string{"north", "south"} { // two nodes then claim the vote, or none
		withPair(t, name, func(m machines) {
			m.snapshot(name)
			m.giveVote("north")
			m.work()
			m.revert(name)
			m.expect(name+" was rolled back", map[string]fax.State{"old": fax.Done, "later": fax.Held})
			m.waitVoters(1)
		})
	}
	withPair(t, "the vote has returned home", func(m machines) {
		m.snapshot("north")
		m.reboot("north")
		m.work()
		m.revert("north")
		m.expect("north was rolled back", map[string]fax.State{"old": fax.Done, "later": fax.Held})
		m.expectVoter("north")
	})
	for name, move := range map[string]func(machines, string){"moved": machines.giveVote, "moved and returned": machines.reboot} {
		withPair(t, "the vote has only "+name, func(m machines) {
			m.snapshot("north")
			move(m, "north")
			m.revert("north")
			m.expect("north was rolled back", nil)
			m.waitVoters(1)
		})
	}
	for reverted, intact := range map[string]string{"north": "south", "south": "north"} {
		withPair(t, reverted+" forks", func(m machines) {
			m.giveVote(intact)
			m.snapshot(reverted)
			m.giveVote(reverted)
			m.work()
			m.shutDown(reverted)
			m.shutDown(intact)
			m.dirs[reverted] = m.images[reverted]
			m.start(reverted)
			for range 3 { // its term overtakes the other's
				m.reboot(reverted)
			}
			m.mustPropose(m.nodes[reverted], submitCommand("forked", reverted))
			m.start(intact)
			m.expect(reverted+" was rolled back", map[string]fax.State{"old": fax.Done, "later": fax.Held, "forked": fax.Held})
			m.waitVoters(1)
		})
	}
}

// A stop warns if it leaves no quorum, and logs no errors about its own connections.
func TestPassVoteLog(t *testing.T) {
	for name, c := range map[string]struct {
		before func(m machines, disk gate)
		want   string
	}{
		"clean": {func(machines, gate) {}, ""},
		"alone": {func(m machines, _ gate) { m.crash("south") }, "too few other nodes are up"},
		"hung":  {func(_ machines, disk gate) { disk.Lock() }, "this node's disk is full or not responding"},
	} {
		withPair(t, name, func(m machines) {
			disk, log := make(gate, 1), filepath.Join(m.t.TempDir(), "log")
			file, err := os.OpenFile(log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
			m.must(err)
			defer file.Close()
			m.stop("north")
			m.alter = func(o *Options) {
				o.Logger = slog.New(slog.NewTextHandler(file, &slog.HandlerOptions{Level: slog.LevelWarn}))
				o.BeforeWrite = func() error {
					disk.Lock()
					defer disk.Unlock()
					return nil
				}
			}
			m.start("north")
			m.settle()
			c.before(m, disk)
			time.Sleep(12 * time.Second)
			m.must(file.Truncate(0))
			m.nodes["north"].PassVote(m.t.Context())
			if name == "hung" {
				disk.Unlock()
			}
			m.stop("north")
			if text, _ := os.ReadFile(log); !strings.Contains(string(text), c.want) || c.want == "" && strings.Contains(string(text), "raft: ") {
				m.t.Errorf("the log is:\n%s", text)
			}
		})
	}
}
