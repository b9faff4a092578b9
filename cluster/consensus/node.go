// Package consensus replicates commands to all nodes in one order, using hashicorp/raft.
// The replicated state is package ledger.
//
// Invariants:
//   - A command is acknowledged only after a quorum has synced it and this node has applied
//     it.
//   - An error either means that the command had no effect, or wraps ErrUnknown.
//   - A leader acts only after applying all entries of earlier terms.
//   - A node whose disk fails never leads, votes or responds again (fence). A full disk has
//     the same effect until there is free space (suspend). A node whose disk hangs does not
//     lead until the disk responds.
//   - A node that may have forgotten entries or votes does not vote (voteFilter).
//
// The package also works around known faults of the library: heartbeats are ordered with
// other messages (transport), a snapshot install loop is broken (installs), and followers
// get the commit index immediately (commitNotifier).
package consensus

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/hashicorp/raft"
)

// Limits.
const (
	MaxCommand        = 64 << 10         // bytes per command
	MaxInFlight       = 1024             // local commands waiting to be applied
	maxPool           = 3                // idle streams per peer
	snapshotThreshold = 8192             // entries between checkpoints
	snapshotInterval  = 10 * time.Second // between checks of the threshold; Raft randomizes up to twice that
	trailingLogs      = 10240            // entries kept before a checkpoint for slow followers
)

// Config configures a Node.
type Config struct {
	Name     string // the node's name; both its Raft ID and address
	Dir      string // for the log and snapshots
	Machine  StateMachine
	Stream   Stream   // closed by Node.Close
	Timeouts Timeouts // minimum values; long round trips and slow machines raise them
	Logger   *slog.Logger
	// MayVote reports whether this node may exchange votes with the named one. It must not
	// block. nil allows all.
	MayVote func(with string) bool
	// BeforeWrite, if not nil, precedes each write. A simulation blocks or fails in it, as a disk does.
	BeforeWrite func() error

	openLog func(path string) (logStore, error)              // openStore; replaced in tests
	space   func(dir string) (free, total uint64, err error) // diskspace.Free; replaced in tests
	length  func(path string) (octets int64, err error)      // fileLength; replaced in tests
}

// Node is the local Raft node.
type Node struct {
	cfg       Config
	log       *logger
	current   atomic.Value // *instance; atomic.Pointer would compile its promoted methods into every importer
	machine   *machine
	transport transport
	filter    voteFilter
	opened    Standpoint
	disk      *disk
	snapshots *snapshotStore
	fence     *fence
	strain    strain

	slots   chan struct{} // semaphore for commands in flight
	feeding sync.RWMutex  // held for reading while the feed changes the state
	running sync.WaitGroup
	life    lifetime
	leading
}

type leading struct {
	leadership   chan bool
	restarted    chan struct{} // signals a restart of Raft
	stallChanged chan struct{} // signals that a stall of the disk has begun or ended
	readyTerm    atomic.Uint64 // term in which this node is leader and has caught up
	transferring atomic.Bool   // a leadership transfer is in progress; commands are rejected
}

type lifetime struct {
	once    sync.Once
	closing chan struct{}
	err     error // result of Close

	mu       sync.Mutex // held while Raft is restarted or reconfigured
	ended    bool       // Raft must not be started again
	timeouts Timeouts
}

// Open starts a node from the files in cfg.Dir. A new node waits to be added to a cluster,
// or for Bootstrap.
func Open(cfg Config) (*Node, error) {
	cfg.Timeouts = cfg.Timeouts.orDefaults()
	if cfg.openLog == nil {
		cfg.openLog = openStore
	}
	if cfg.space == nil {
		cfg.space = diskspace.Free
	}
	if cfg.length == nil {
		cfg.length = fileLength
	}
	log := newLogger(cfg.Logger)
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("cannot create the Raft directory: %w", err)
	}
	store, err := cfg.openLog(filepath.Join(cfg.Dir, logFile))
	if err != nil {
		return nil, fmt.Errorf("cannot open the Raft log in %s: %w", cfg.Dir, err)
	}
	n := &Node{
		cfg:       cfg,
		log:       log,
		transport: newTransport(cfg, log),
		fence:     newFence(),
		slots:     make(chan struct{}, MaxInFlight),
		life:      lifetime{closing: make(chan struct{}), timeouts: cfg.Timeouts.Over(0)},
		leading:   leading{leadership: make(chan bool, 1), restarted: make(chan struct{}, 1), stallChanged: make(chan struct{}, 1)},
	}
	n.fence.cut, n.fence.mend = n.transport.streams.cut, n.transport.streams.mend
	n.transport.catchUpClass = n.catchUpClass
	n.fence.onStall = n.onStall
	guard := &guard{fence: n.fence, timeout: n.diskTimeout, closing: n.life.closing, beforeWrite: cfg.BeforeWrite}
	n.disk = newDisk(store, guard)
	n.disk.onWrite = n.onWrite
	n.disk.ballot.campaigning = func() bool { r := n.raft(); return r != nil && r.State() == raft.Candidate }
	if n.snapshots, err = openSnapshotStore(cfg.Dir, cfg.Machine, n.disk, log); err != nil {
		return nil, errors.Join(fmt.Errorf("cannot open the Raft snapshots in %s: %w", cfg.Dir, err), n.transport.shut(), n.disk.Close())
	}
	n.snapshots.ending = n.life.closing
	n.machine = &machine{state: cfg.Machine, snapshots: n.snapshots, guard: guard, installs: newInstalls(), onCommit: n.transport.notifier.onCommit}
	if n.opened, err = n.readStandpoint(); err != nil {
		return nil, errors.Join(err, n.transport.shut(), n.disk.Close())
	}
	if err := n.measureLog(filepath.Join(cfg.Dir, logFile)); err != nil {
		return nil, errors.Join(err, n.transport.shut(), n.disk.Close())
	}
	if cfg.MayVote == nil {
		cfg.MayVote = func(string) bool { return true }
	}
	lost, err := fileExists(filepath.Join(cfg.Dir, lostFile))
	if err != nil {
		return nil, errors.Join(err, n.transport.shut(), n.disk.Close())
	}
	if lost {
		n.opened = nothingForgotten
	} else if last, _ := n.disk.LastIndex(); n.opened.Term == 0 && last == 0 && n.opened.Index > 0 { // a checkpoint without its log
		return nil, errors.Join(fmt.Errorf("%w: %s was deleted or emptied", durable.ErrDamaged, logFile), n.transport.shut(), n.disk.Close())
	}
	n.filter = newVoteFilter(n.transport, n.disk, cfg.MayVote, lost, n.asVoter, n.life.closing)
	applied := cfg.Machine.Applied()
	if err = n.startLocked(); err == nil && !lost && n.SoleVoter() == cfg.Name { // n is not shared yet
		if err = checkLogCovers(applied, n.opened.Index); err != nil {
			n.shutdown()
		}
	}
	if err != nil {
		close(n.life.closing)
		return nil, errors.Join(err, n.transport.shut(), n.disk.Close())
	}
	n.updateTrailing() // based on the log found at startup
	n.running.Go(n.followLeadership)
	n.running.Go(n.watchLeader)
	n.running.Go(n.watchFence)
	n.running.Go(n.watchSpace)
	n.running.Go(n.watchStrain)
	n.running.Go(n.measureIdleDisk)
	n.running.Go(n.checkpointLoop)
	return n, nil
}

// instance is one raft.Raft, from start to shutdown.
type instance struct {
	*raft.Raft
	batcher batcher
	log     raft.LogStore // the cached log store
	stopped chan struct{} // closed after shutdown
	once    sync.Once     // closes stopped
}

func (n *Node) raft() *instance {
	r, _ := n.current.Load().(*instance) // nil before the first start
	return r
}

func (n *Node) startLocked() error {
	n.transport.streams.unblock(byEnd)
	restore, err := recovery(n.disk, n.snapshots, n.wasFed)
	if err != nil {
		return fmt.Errorf("cannot verify that the ledger matches the Raft log in %s: %w", n.cfg.Dir, err)
	}
	cache, err := raft.NewLogCache(trailingCache, n.disk)
	if err != nil {
		return fmt.Errorf("cannot create the Raft log cache: %w", err)
	}
	r, err := raft.NewRaft(raftConfig(n.cfg.Name, n.life.timeouts, n.log, restore), n.machine, fencedLog{cache, n.fence}, n.disk, n.snapshots, n.filter)
	if err != nil {
		return fmt.Errorf("start Raft: %w", err)
	}
	n.current.Store(&instance{Raft: r, batcher: batcher{send: r.Apply, timeout: n.cfg.Timeouts.Apply, slowWrite: n.strain.slowWrite}, log: cache, stopped: make(chan struct{})})
	err = n.fence.err() // a read failed while Raft was starting
	if err == nil {
		err = n.leadAloneLocked()
	}
	if err != nil {
		n.shutdown()
	}
	return err
}

// trailingCache is the number of recent entries cached in memory for followers.
const trailingCache = 512

func raftConfig(name string, t Timeouts, log *logger, restore bool) *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(name)
	c.HeartbeatTimeout = t.Heartbeat
	c.ElectionTimeout = t.Election
	c.LeaderLeaseTimeout = t.Lease
	c.CommitTimeout = t.Commit
	c.BatchApplyCh = true
	c.SnapshotThreshold = snapshotThreshold
	c.SnapshotInterval = snapshotInterval
	c.TrailingLogs = trailingLogs
	c.NoSnapshotRestoreOnStart = !restore // the state is already on disk
	c.NoLegacyTelemetry = true
	c.Logger = log
	return c
}

// Bootstrap makes this node the only voter of a new cluster. It fails if the node has ever
// been in a cluster.
func (n *Node) Bootstrap() error {
	err := n.raft().BootstrapCluster(raft.Configuration{Servers: []raft.Server{
		{Suffrage: raft.Voter, ID: raft.ServerID(n.cfg.Name), Address: raft.ServerAddress(n.cfg.Name)},
	}}).Error()
	if errors.Is(err, raft.ErrCantBootstrap) {
		return fmt.Errorf("node %s already belongs to a cluster; start it instead of creating a new one: %w", n.cfg.Name, err)
	}
	if err != nil {
		return fmt.Errorf("bootstrap cluster: %w", err)
	}
	n.life.mu.Lock()
	defer n.life.mu.Unlock()
	return n.leadAloneLocked()
}

// Failed returns a channel that is closed when the disk or state machine fails. The node is
// then disconnected, so that the others can elect a leader, and Err returns the cause. The
// caller should close the node and exit.
func (n *Node) Failed() <-chan struct{} { return n.fence.failed }

// Err returns the cause of the node's failure, or nil.
func (n *Node) Err() error { return n.fence.err() }

// ErrReopen is the cause of a deliberate Fail, after which the caller opens the node again.
var ErrReopen = errors.New("the node must restart to take a newer history, or to become active or inactive")

// Fail stops the node as after a disk failure, with err as the cause; see Failed.
func (n *Node) Fail(err error) { n.fence.fail(err) }

// Space returns the free and total bytes of the log's file system, or
// errors.ErrUnsupported.
func (n *Node) Space() (free, total uint64, err error) { return n.cfg.space(n.cfg.Dir) }

// diskTimeout returns how long a disk operation may take, which depends on the node's Raft
// role.
func (n *Node) diskTimeout() time.Duration {
	if r := n.raft(); r != nil && r.State() == raft.Leader && n.otherVoters() > 0 {
		return leaderDiskTimeout + n.Slack()
	}
	return followerDiskTimeout + n.Slack()
}

// onStall stops or resumes sending when a stall of the disk begins or ends.
func (n *Node) onStall(stalled bool) {
	n.transport.streams.mute(stalled)
	select {
	case n.stallChanged <- struct{}{}:
	default:
	}
}

// watchFence stops or suspends Raft when a failure disconnects the node.
func (n *Node) watchFence() {
	for {
		select {
		case <-n.fence.failed:
			if err := n.fence.err(); errors.Is(err, ErrReopen) {
				n.log.log.Info(err.Error())
			} else {
				n.log.log.Error("this node has failed and disconnected itself from the cluster", "err", err)
			}
			n.end()
			return
		case <-n.fence.suspends:
			n.suspend()
		case <-n.life.closing:
			return
		}
	}
}

const (
	// drainTimeout is how long Raft may finish requests at shutdown before its streams are
	// closed. A snapshot transfer could otherwise take minutes.
	drainTimeout = time.Second
	// shutdownTimeout limits how long a failed node waits for Raft, which may hang in an
	// unguarded disk call such as writing a snapshot.
	shutdownTimeout = 5 * time.Second
)

func (n *Node) end() {
	n.life.mu.Lock()
	defer n.life.mu.Unlock()
	n.life.ended = true
	n.shutdown()
}

func (n *Node) shutdown() {
	r := n.raft()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = r.Shutdown().Error() // always nil
	}()
	defer r.once.Do(func() { close(r.stopped) })
	select {
	case <-ended:
		return
	case <-n.fence.failed:
	case <-time.After(drainTimeout):
		n.transport.streams.block(byEnd)
	}
	select {
	case <-ended:
		return
	case <-n.fence.failed:
	}
	select {
	case <-ended:
	case <-time.After(shutdownTimeout):
	}
}

// Close transfers leadership if this node has it, and stops the node. It waits for
// everything except hung disk calls. The state machine stays open.
func (n *Node) Close() error {
	n.life.once.Do(func() {
		if n.raft().State() == raft.Leader && n.otherVoters() > 0 && !n.fence.stalled() {
			// If the transfer fails, the others hold an election after we stop.
			_ = n.transferLeadership("")
		}
		n.log.closing.Store(true)
		close(n.life.closing)
		n.end()
		n.transport.streams.block(byEnd)
		n.running.Wait()
		n.life.err = errors.Join(n.transport.shut(), n.disk.Close())
	})
	if n.life.err != nil {
		return fmt.Errorf("stop Raft: %w", n.life.err)
	}
	return nil
}
