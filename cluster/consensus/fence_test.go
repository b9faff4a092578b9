package consensus

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"slices"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// faultyDisk is a log store with injectable faults.
type faultyDisk struct {
	logStore

	mu     sync.Mutex
	append error         // returned by StoreLogs
	all    error         // returned by every write
	hang   chan struct{} // entry writes block until it is closed
	slow   time.Duration // duration of every write
	writes int           // all writes
	calls  int           // writes since the fault was injected
}

func (d *faultyDisk) inject(set func(*faultyDisk)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	set(d)
}

// write returns the result of a write. entries reports whether it writes log entries.
func (d *faultyDisk) write(entries bool) error {
	d.mu.Lock()
	hang, err := d.hang, d.all
	if entries && err == nil {
		err = d.append
	}
	if hang != nil || err != nil {
		d.calls++
	}
	d.writes++
	slow := d.slow
	d.mu.Unlock()
	time.Sleep(slow)
	if hang != nil && entries {
		<-hang
	}
	return err
}

// space reports no free space while writes are rejected.
func (d *faultyDisk) space() (free, total uint64, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if errors.Is(d.all, syscall.ENOSPC) || errors.Is(d.append, syscall.ENOSPC) {
		return 0, 100 << 30, nil
	}
	return 50 << 30, 100 << 30, nil
}

func (d *faultyDisk) StoreLogs(entries []*raft.Log) error {
	if err := d.write(true); err != nil {
		return err
	}
	return d.logStore.StoreLogs(entries)
}

func (d *faultyDisk) Set(key, value []byte) error {
	if err := d.write(false); err != nil {
		return err
	}
	return d.logStore.Set(key, value)
}

func (d *faultyDisk) SetAll(values map[string][]byte) error {
	if err := d.write(false); err != nil {
		return err
	}
	return d.logStore.SetAll(values)
}

func (d *faultyDisk) SetUint64(key []byte, value uint64) error {
	if err := d.write(false); err != nil {
		return err
	}
	return d.logStore.SetUint64(key, value)
}

// faultyCluster starts three nodes on faulty disks.
func faultyCluster(t *testing.T, net *network) (map[string]*site, map[string]*faultyDisk) {
	t.Helper()
	sites, disks := map[string]*site{}, map[string]*faultyDisk{}
	names := []string{"north", "south", "west"}
	for _, name := range names {
		disk := &faultyDisk{}
		disks[name] = disk
		sites[name] = start(t, net, name, t.TempDir(), func(cfg *Config) {
			cfg.openLog = func(path string) (_ logStore, err error) {
				disk.logStore, err = openStore(path)
				return disk, err
			}
			cfg.space = func(string) (uint64, uint64, error) { return disk.space() }
		})
	}
	join(t, sites, names...)
	agree(t, sites, 0)
	return sites, disks
}

// A leader whose disk fails steps down permanently, and the others recover within
// five seconds.
func TestLeaderWithFaultyDisk(t *testing.T) {
	t.Parallel()
	broken := &fs.PathError{Op: "sync", Path: "raft.db", Err: syscall.EIO}
	for _, c := range []struct {
		name  string
		ill   func(*faultyDisk)
		cause error
	}{
		{name: "full at fsync", ill: func(d *faultyDisk) { d.all = syscall.ENOSPC }, cause: syscall.ENOSPC},
		{name: "fsync fails", ill: func(d *faultyDisk) { d.all = broken }, cause: syscall.EIO},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				net := newNetwork()
				sites, disks := faultyCluster(t, net)
				old := leaderOf(t, sites)
				old.apply(t, "one")
				agree(t, sites, 1)
				sick := disks[old.name]
				sick.inject(c.ill)
				begun := time.Now()
				ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
				defer cancel()
				if _, err := old.Apply(ctx, note(t, "lost")); !errors.Is(err, ErrUnknown) {
					t.Errorf("a command on a sick disk ended with %v", err)
				}
				delete(sites, old.name)
				next := leaderOf(t, sites)
				next.apply(t, "two")
				if gap := time.Since(begun); gap > 5*time.Second {
					t.Errorf("the cluster took no command for %v", gap)
				}
				<-old.Failed()
				if !old.transport.streams.isCut() {
					t.Error("the node has failed and can still speak to the others")
				}
				if err := old.Err(); !errors.Is(err, c.cause) {
					t.Errorf("the node failed with %v", err)
				}
				time.Sleep(time.Minute)
				if old.IsLeader() || leaderOf(t, sites) != next {
					t.Error("the sick node has troubled the others again")
				}
				agree(t, sites, 2)
				sick.inject(func(d *faultyDisk) {
					if d.calls != 1 {
						t.Errorf("%d writes reached the sick disk", d.calls)
					}
				})
				if err := old.Close(); err != nil {
					t.Errorf("closing a node with a sick disk: %v", err)
				}
				synctest.Wait()
				if err := errors.Join(old.disk.Close(), old.ledger.Close()); err != nil {
					t.Error(err)
				}
				stopAll(t, sites)
			})
		})
	}
}

// A failed node sends no requests and no responses, whatever Raft does.
func TestFenceCutsBothWays(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		net := newNetwork()
		south := peer(t, net, "south")
		n := newTransport(Config{Name: "north", Stream: net.port("north"), Timeouts: defaults}, newLogger(slog.New(slog.DiscardHandler)))
		asked := func(from transport, to raft.ServerAddress) error {
			return from.RequestVote("", to, &raft.RequestVoteRequest{}, &raft.RequestVoteResponse{})
		}
		go func() { answer(<-n.Consumer()) }()
		if err := errors.Join(asked(n, "south"), asked(south, "north")); err != nil {
			t.Fatal(err)
		}
		waiting := make(chan error)
		go func() { waiting <- asked(south, "north") }()
		rpc := <-n.Consumer()
		begun := time.Now()
		n.streams.cut()
		answer(rpc) // Raft has not noticed yet
		if err := <-waiting; err == nil {
			t.Error("a node that is cut off has answered")
		}
		if err := asked(n, "south"); err == nil {
			t.Error("a node that is cut off has asked")
		}
		if err := asked(south, "north"); err == nil {
			t.Error("a node that is cut off can be asked")
		}
		if took := time.Since(begun); took > time.Second {
			t.Errorf("it took %v to say so", took)
		}
		if err := n.shut(); err != nil {
			t.Error(err)
		}
	})
}

// A call that exceeds the disk timeout stalls the node until the call returns.
func TestDiskTimeout(t *testing.T) {
	t.Parallel()
	for takes, want := range map[time.Duration][]bool{
		leaderDiskTimeout - timeoutStep: nil,
		leaderDiskTimeout + timeoutStep: {true, false},
		time.Hour:                       {true, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := newFence()
			var changes []bool
			f.onStall = func(stalled bool) { changes = append(changes, stalled) }
			g := &guard{fence: f, timeout: func() time.Duration { return leaderDiskTimeout }}
			err := g.write("write", func() error {
				time.Sleep(takes)
				return nil
			})
			if err != nil || f.err() != nil || !slices.Equal(changes, want) {
				t.Errorf("a write of %v: error %v, failure %v, stalls %v, want %v", takes, err, f.err(), changes, want)
			}
		})
	}
}

// A single node waits for its disk and then leads again.
func TestSingleNodeWaitsForItsDisk(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		hang := make(chan struct{})
		sick := &faultyDisk{}
		s := start(t, newNetwork(), "north", t.TempDir(), func(cfg *Config) {
			cfg.openLog = func(path string) (_ logStore, err error) {
				sick.logStore, err = openStore(path)
				return sick, err
			}
		})
		join(t, map[string]*site{"north": s}, "north")
		sick.inject(func(d *faultyDisk) { d.hang = hang })
		time.AfterFunc(4*followerDiskTimeout, func() { close(hang) })
		s.apply(t, "slow")
		if err := s.Err(); err != nil {
			t.Errorf("it failed with %v", err)
		}
		synctest.Wait()
		if leads := <-s.Leadership(); !leads {
			t.Error("the node has not announced that it leads again")
		}
		s.stop(t)
		time.Sleep(time.Minute)
	})
}

// probed is a state machine with a Probe method.
type probed struct {
	*counter
	disk chan struct{} // closed when the disk responds
}

func (p probed) Probe() error {
	<-p.disk
	time.Sleep(timeoutStep * 9 / 10) // so that a stall which each probe ends is visible
	return nil
}

// A slow command stalls a node only if its disk does not respond to probes.
func TestProbeExtendsTimeout(t *testing.T) {
	t.Parallel()
	for _, well := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			c := probed{&counter{hang: make(chan struct{})}, make(chan struct{})}
			if well {
				close(c.disk)
			}
			s := start(t, newNetwork(), "north", t.TempDir(), func(cfg *Config) { cfg.Machine = c })
			join(t, map[string]*site{"north": s}, "north")
			time.AfterFunc(2*followerDiskTimeout+timeoutStep/2, func() {
				if stalled := errors.Is(s.Resting(), ErrStalled); stalled == well {
					t.Errorf("the disk responds: %v, the node is stalled: %v", well, stalled)
				}
				close(c.hang)
				if !well {
					close(c.disk)
				}
			})
			if _, err := s.Apply(t.Context(), []byte("hang")); err != nil || s.Resting() != nil || s.Err() != nil {
				t.Errorf("the command ended with %v; resting: %v, failed: %v", err, s.Resting(), s.Err())
			}
			s.stop(t)
			time.Sleep(time.Minute)
		})
	}
}
