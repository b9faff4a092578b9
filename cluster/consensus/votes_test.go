package consensus

import (
	"context"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/faxmesh/faxmesh/test/ground"
)

// After any sequence of configuration changes, whichever nodes missed them, any majority of
// the current voters elects a leader.
func TestMajorityElects(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	for seed := range uint64(8) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				names := []string{"east", "north", "south", "up", "west"}
				c := votingCluster{net: newNetwork(), rand: rand.New(rand.NewPCG(seed, 0))}
				c.sites = cluster(t, c.net, names...)
				defer stopAll(t, c.sites)
				c.voters = names
				checked := 0
				for range 12 {
					leader := leaderOf(t, c.sites)
					c.majority(leader.name)
					if c.change(t, leader) {
						checked++
						leaderOf(t, c.majority("")).apply(t, "a note")
					}
					c.heal()
				}
				if checked < 3 {
					t.Errorf("only %d of the changes were agreed on", checked)
				}
			})
		})
	}
}

// votingCluster is a cluster with a changing set of voters.
type votingCluster struct {
	net    *network
	rand   *rand.Rand
	sites  map[string]*site
	voters []string
}

// majority isolates as many voters as possible, except the named one, and returns the rest.
func (c *votingCluster) majority(with string) map[string]*site {
	c.heal()
	here, spare := map[string]*site{}, (len(c.voters)-1)/2
	for _, i := range c.rand.Perm(len(c.voters)) {
		if name := c.voters[i]; spare > 0 && name != with {
			c.net.isolate(name, true)
			spare--
		} else {
			here[name] = c.sites[name]
		}
	}
	return here
}

func (c *votingCluster) heal() {
	for name := range c.sites {
		c.net.isolate(name, false)
	}
}

// change promotes or demotes some nodes, and reports whether all changes were committed. If
// not, it heals the partition and waits until the configurations agree.
func (c *votingCluster) change(t *testing.T, leader *site) bool {
	for range 1 + c.rand.IntN(3) {
		members, err := leader.Members()
		if err != nil {
			t.Fatal(err)
		}
		m := members[c.rand.IntN(len(members))]
		if m.Name == leader.name {
			continue
		}
		do := leader.AddVoter
		if m.Voter {
			do = leader.Demote
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		err = do(ctx, m.Name)
		cancel()
		if err != nil { // no quorum
			c.heal()
			eventually(t, "there is a leader for all", func() bool {
				leader = leaderOf(t, c.sites)
				return leader.Barrier(t.Context()) == nil
			})
			c.count(t, leader)
			return false
		}
	}
	c.count(t, leader)
	return true
}

// count reads the set of voters from the leader.
func (c *votingCluster) count(t *testing.T, leader *site) {
	members, err := leader.Members()
	if err != nil {
		t.Fatal(err)
	}
	c.voters = nil
	for _, m := range members {
		if m.Voter {
			c.voters = append(c.voters, m.Name)
		}
	}
	slices.Sort(c.voters)
}

// A leader promotes a node and fails before all nodes have the change. The rest still elect
// a node that has it, with the vote of one that does not.
func TestLeaderFailsWithNewVoter(t *testing.T) {
	t.Parallel()
	type change struct {
		vote bool
		name string
	}
	for op, c := range map[string]struct {
		known  []change // before one node is isolated
		away   string
		missed []change
	}{
		"a stranger to one that votes":        {[]change{{true, "south"}}, "south", []change{{true, "west"}}},
		"a follower to one that votes":        {[]change{{true, "south"}, {false, "west"}}, "south", []change{{true, "west"}}},
		"a follower to one that follows":      {[]change{{false, "south"}, {false, "west"}}, "south", []change{{true, "west"}, {true, "south"}}},
		"a stranger to one that only follows": {[]change{{false, "south"}}, "south", []change{{true, "west"}, {true, "south"}}},
	} {
		t.Run(op, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				net := newNetwork()
				sites := map[string]*site{}
				for _, name := range []string{"north", "south", "west"} {
					sites[name] = start(t, net, name, t.TempDir())
				}
				defer stopAll(t, sites)
				north := sites["north"]
				join(t, sites, "north")
				alter := func(changes []change) {
					for _, c := range changes {
						do := north.AddNonvoter
						if c.vote {
							do = north.AddVoter
						}
						if err := do(t.Context(), c.name); err != nil {
							t.Fatalf("%+v: %v", c, err)
						}
					}
				}
				alter(c.known)
				north.apply(t, "one")
				eventually(t, "the node knows the others", func() bool {
					members, err := sites[c.away].Members()
					at, _ := sites[c.away].Logged()
					end, _ := north.Logged()
					return err == nil && len(members) == 1+len(c.known) && at == end
				})
				net.isolate(c.away, true)
				alter(c.missed)
				net.isolate("north", true)
				net.isolate(c.away, false)
				rest := map[string]*site{"south": sites["south"], "west": sites["west"]}
				leader := leaderOf(t, rest)
				if leader.name == c.away {
					t.Errorf("%s leads, which lacks what was agreed on", leader.name)
				}
				leader.apply(t, "two")
				net.isolate("north", false)
				agree(t, sites, 2)
			})
		})
	}
}

// tightDisk allows a limited number of term and vote writes; a negative limit allows all.
type tightDisk struct {
	logStore
	left atomic.Int32
}

func (d *tightDisk) write(do func() error) error {
	switch left := d.left.Load(); {
	case left == 0:
		return &fs.PathError{Op: "write", Path: "raft.db", Err: syscall.ENOSPC}
	case left > 0:
		d.left.Store(left - 1)
	}
	return do()
}

func (d *tightDisk) Set(key, value []byte) error {
	return d.write(func() error { return d.logStore.Set(key, value) })
}

func (d *tightDisk) SetAll(values map[string][]byte) error {
	return d.write(func() error { return d.logStore.SetAll(values) })
}

func (d *tightDisk) SetUint64(key []byte, value uint64) error {
	return d.write(func() error { return d.logStore.SetUint64(key, value) })
}

func (d *tightDisk) space() (free, total uint64, err error) {
	if d.left.Load() == 0 {
		return 0, 100 << 30, nil
	}
	return 50 << 30, 100 << 30, nil
}

// votingSite starts north on a tightDisk with entries 1 to 5 of term 4, in which it voted
// for east. wins reports whether a candidate of term 5 with the given last index gets its
// vote.
func votingSite(t *testing.T, dir string) (north *site, disk *tightDisk, wins func(name string, last uint64) bool) {
	net, disk := newNetwork(), &tightDisk{}
	disk.left.Store(-1)
	writeLog(t, dir, 1, 5, 4)
	north = start(t, net, "north", dir, func(cfg *Config) {
		cfg.openLog = func(path string) (_ logStore, err error) {
			disk.logStore, err = openStore(path)
			return disk, err
		}
		cfg.space = func(string) (uint64, uint64, error) { return disk.space() }
	})
	return north, disk, func(name string, last uint64) bool {
		asks := raft.RequestVoteRequest{Term: 5, LastLogIndex: last, LastLogTerm: min(last, 4),
			RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(name), Addr: []byte(name)}}
		var answer raft.RequestVoteResponse
		err := peer(t, net, name).RequestVote("north", "north", &asks, &answer)
		return err == nil && answer.Granted
	}
}

// A partially written vote must not count for an earlier term's candidate, which Raft would
// vote for again without checking its log.
func TestHalfVote(t *testing.T) {
	t.Parallel()
	for writes := range int32(2) {
		synctest.Test(t, func(t *testing.T) {
			north, disk, wins := votingSite(t, t.TempDir())
			defer north.stop(t)
			disk.left.Store(writes)
			if got := wins("south", 5); got != (writes == 1) {
				t.Errorf("with room for %d writes the vote is given: %v", writes, got)
			}
			disk.left.Store(-1)
			eventually(t, "the disk has room again", func() bool { return north.Resting() == nil && north.raft().State() == raft.Follower })
			if wins("east", 0) {
				t.Errorf("after %d writes a candidate without a log has got the vote of an earlier term again", writes)
			}
			if got := wins("south", 5); !got {
				t.Errorf("after %d writes nobody gets the vote", writes)
			}
		})
	}
}

// A node with a full disk reports only its persisted term. Otherwise peers would consider
// it rolled back after a restart, and if that hit all nodes, none would vote.
func TestReportedTermIsPersisted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		north, disk, wins := votingSite(t, dir)
		disk.left.Store(0)
		if wins("south", 5) {
			t.Error("a vote is given that is on no disk")
		}
		var told Standpoint
		told.Index, told.Term = north.Logged()
		north.stop(t)
		north = start(t, newNetwork(), "north", dir)
		defer north.stop(t)
		if opened := north.Opened(); opened.Before(told) || told.Term == 0 {
			t.Errorf("told %+v, and began again at %+v", told, opened)
		}
	})
}

// A node that lost its log does not vote in the term in which it rejoins, but does in the
// next.
func TestForgottenVote(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		net, dir := newNetwork(), t.TempDir()
		if err := SetLogAside(filepath.Join(dir, "raft"), filepath.Join(t.TempDir(), "aside")); err != nil {
			t.Fatal(err)
		}
		north := start(t, net, "north", dir)
		defer north.stop(t)
		north.Rejoin(5)
		south := peer(t, net, "south")
		for term := uint64(5); term <= 6; term++ {
			asks := raft.RequestVoteRequest{Term: term, LastLogIndex: 9, LastLogTerm: 4,
				RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("south"), Addr: []byte("south")}}
			var answer raft.RequestVoteResponse
			if err := south.RequestVote("north", "north", &asks, &answer); err != nil || answer.Granted != (term == 6) {
				t.Errorf("in term %d the vote is given: %v, %v", term, answer.Granted, err)
			}
		}
	})
}
