package history

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/island"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/position"
)

const (
	checkInterval = 500 * time.Millisecond
	maxBackoff    = time.Minute
	electionPoll  = 10 * time.Millisecond
	stepTimeout   = 10 * time.Second
	ranInterval   = 10 * time.Minute // between updates of state.Ran
	// peerGrace is how long dialling waits for a peer: for its first response, since machines that
	// start together are not ready together, and for it to declare its Doubt.
	peerGrace = 15 * time.Second
)

// Config holds the dependencies of a Guard.
type Config struct {
	Node      datadir.Node
	ID        *peer.Identity
	Addr      string // as advertised to the peers
	HoldQueue bool   // the administrator reports that the cluster was reverted

	Ledger    *ledger.Ledger
	Raft      *consensus.Node
	Island    *island.Island
	Positions *position.Exchange
	Queue     Queue // commits with a quorum only

	Others  func() []string    // the other members
	Backups func() []time.Time // the times of the node's scheduled backups
	Fresh   func(context.Context) error
	Call    func(ctx context.Context, node, method string, body []byte) ([]byte, error)
	Dial    func(ctx context.Context, node string, p peer.Proto) (*peer.Conn, error)
}

// Guard applies the rule on a running node. It is safe for concurrent use.
type Guard struct {
	Config
	started    chan struct{}
	lastActive fax.Millis // the time of the last activity entry at the start
	lastRan    fax.Millis // state.Ran before the start
	begun      fax.Millis // no job from before the start was submitted later
	waitUntil  time.Time  // for peers, if the node had jobs to dial at the start
	yieldTo    atomic.Pointer[string]

	// Owned by Start, and then by Run:
	running  bool
	declared map[string]uint64 // the run of each peer whose other history has become a Doubt

	writing sync.Mutex // serializes update
	mu      sync.Mutex
	state   state
	peers   map[string]peerState
}

// New returns a Guard that admits no peer until Start has returned.
func New() *Guard {
	return &Guard{started: make(chan struct{}), declared: map[string]uint64{}, peers: map[string]peerState{}}
}

// Start collects the evidence and, if the node needs no vote to lead, asks its peers. Call it after
// setting Config, and before the node proposes or serves anything. It may return ErrReopen.
func (g *Guard) Start(ctx context.Context) error {
	s, err := readState(g.Node.Own())
	if err != nil {
		return err
	}
	last, _ := g.Ledger.ActivityMark(0) // damage stops the node anyway
	now, due := fax.At(time.Now()), false
	g.lastActive, g.lastRan, g.begun = cmp.Or(last.At, s.Ran, now), s.Ran, now
	for j, err := range g.Queue.jobs(ledger.Place{}, fax.Queued, fax.Assigned, fax.Dialing, fax.Sending) {
		if err != nil {
			return err
		}
		due, g.begun, g.waitUntil = due || j.NotBefore <= now, max(g.begun, j.Submitted), time.Now().Add(peerGrace)
	}
	s.Doubt, s.Ran, s.Running = s.Doubt.merge(g.evidence(s.Ran, due && s.Running)), now, true
	here := place(g.Addr)
	if s.Place != "" && s.Place != here {
		s.Moved = now
	}
	s.Place = here
	if s.Inactive == "" {
		s.Original = ""
	}
	if err := errors.Join(g.update(func(to *state) { *to = s }), g.noteVote(), g.collectDamaged()); err != nil {
		g.Node.Logger.Warn("cannot record this start", "err", err) // a node must start on a full disk
	}
	if g.Raft.LostLog() {
		err = g.rebuild(ctx)
	} else if g.sole() {
		err = g.compare(ctx, g.Others())
	}
	if errors.Is(err, ErrReopen) { // Run retries after any other error
		return err
	}
	g.holdReserved(ctx)
	close(g.started)
	return nil
}

// holdReserved holds the jobs in doubt that this node would dial as an island, or release to the others.
func (g *Guard) holdReserved(ctx context.Context) {
	q, d := g.Queue, g.Doubt()
	if _, alone := g.Island.Alone(); !alone || d.Scope == 0 {
		return
	}
	q.Commit = func(_ context.Context, c ledger.Command) error {
		_, err := g.Island.Take(c, nil)
		return err
	}
	jobs, err := q.Pending(func(j fax.Job) bool { return j.Alone == q.Node && j.Submitted <= d.Until })
	if err = errors.Join(err, q.hold(ctx, d, jobs)); err != nil {
		g.Node.Logger.Error("cannot hold the faxes that this node may have sent as an island", "err", err)
	}
}

// update changes the state and stores it. After an error, the change holds until the node stops.
func (g *Guard) update(change func(*state)) error {
	g.writing.Lock()
	defer g.writing.Unlock()
	g.mu.Lock()
	change(&g.state)
	s := g.state
	g.mu.Unlock()
	return s.write(g.Node.Own())
}

func (g *Guard) add(d Doubt) error { return g.update(func(s *state) { s.Doubt = s.Doubt.merge(d) }) }

// Ran records that the node runs now. It must precede each scheduled backup.
func (g *Guard) Ran() error { return g.update(func(s *state) { s.Ran = fax.At(time.Now()) }) }

// RolledBack records that a peer has seen this node's log further ahead than it was at the start.
func (g *Guard) RolledBack(ctx context.Context) {
	d := g.doubt(Reverted, "node %s was rolled back to an earlier state", g.ID.Name)
	d.Until = g.begun
	if err := g.add(d); err != nil {
		g.Node.Logger.Warn("cannot record the rollback", "err", err)
	}
	g.holdReserved(ctx)
	g.Positions.Ask(ctx, g.Others(), position.Wait) // the next leader must wait for the Doubt
}

// Doubt returns the Doubt that this node has yet to declare, or the zero value.
func (g *Guard) Doubt() Doubt { return g.current().Doubt }

func (g *Guard) current() state {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.state
}

func (g *Guard) heard() map[string]peerState {
	g.mu.Lock()
	defer g.mu.Unlock()
	return maps.Clone(g.peers)
}

func (g *Guard) peersThat(match func(peerState) bool) (names []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for name, p := range g.peers {
		if match(p) {
			names = append(names, name)
		}
	}
	return names
}

// MayDial reports whether this node may assign and start calls. It does not block.
func (g *Guard) MayDial() bool {
	since, alone := g.Island.Alone()
	if time.Now().Before(g.waitUntil) && (alone && fax.At(since) <= g.begun || g.sole() && len(g.heard()) < len(g.Others())) {
		return false
	}
	return alone || g.Doubt().Scope == 0 && g.peersThat(func(p peerState) bool { return time.Since(p.doubting) < peerGrace }) == nil
}

// Run resolves differing histories and declares doubts until ctx is done. It makes the node fail
// with ErrReopen if its files must be replaced.
func (g *Guard) Run(ctx context.Context) {
	g.running = true
	for ran, wait := time.Now(), checkInterval; pause.For(ctx, wait) == nil; {
		err := g.resolve(ctx)
		if errors.Is(err, ErrReopen) {
			g.Raft.Fail(err)
			return
		}
		if time.Since(ran) > ranInterval {
			ran, err = time.Now(), errors.Join(err, g.Ran())
		}
		if err = errors.Join(err, g.noteVote(), g.declare(ctx)); err == nil {
			wait = checkInterval
		} else if wait = min(2*wait, maxBackoff); ctx.Err() == nil {
			g.Node.Logger.Warn("cannot settle this node's history; will retry", "err", err)
		}
	}
	if err := g.update(func(s *state) { s.Ran, s.Running = fax.At(time.Now()), false }); err != nil {
		g.Node.Logger.Warn("cannot record this shutdown", "err", err)
	}
}

func (g *Guard) resolve(ctx context.Context) error {
	if leader := g.yieldTo.Swap(nil); leader != nil {
		return g.adopt(ctx, *leader, true, Doubt{})
	}
	if g.Raft.LostLog() {
		return g.rebuild(ctx)
	}
	if suspects := g.peersThat(func(p peerState) bool { return p.suspect }); suspects != nil && g.Raft.IsLeader() {
		return g.compare(ctx, suspects)
	}
	return g.reclaimVote(ctx)
}

// declare commits the node's Doubt, if it has one and reaches a leader.
func (g *Guard) declare(ctx context.Context) error {
	stored := g.Doubt()
	if reaches, _ := g.Island.ReachesLeader(); stored.Scope == 0 || !reaches || g.Fresh(ctx) != nil {
		return nil
	}
	d := stored
	if d.Scope == Idle || d.Scope == Reverted {
		d.Scope = d.narrowed(g.ID.Name, g.Positions.Own(), slices.Collect(maps.Values(g.Positions.Ask(ctx, g.Others(), position.Wait))))
	}
	if d.Scope != 0 {
		jobs, err := g.Queue.Pending(func(j fax.Job) bool { return d.covers(j, g.ID.Name) })
		if err == nil && d.Scope == All {
			err = g.Queue.Commit(ctx, ledger.NoteRollback{Cause: d.Cause, Node: g.ID.Name, At: fax.At(time.Now())})
		}
		if err != nil {
			return err
		}
		if err := g.Queue.Declare(ctx, d, jobs); err != nil {
			return err
		}
		g.Node.Logger.Error("the history may have gone backwards; see faxmeshd review", "why", d.String(), "held", len(jobs))
	}
	defer g.Positions.Ask(ctx, g.Others(), position.Wait) // they wait for this Doubt
	return g.update(func(s *state) {
		if s.Doubt == stored {
			s.Doubt = Doubt{}
		}
	})
}
