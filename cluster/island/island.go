// Package island lets a node keep faxing without a quorum, and merges its work into the
// cluster afterwards.
//
// A node that has reached no leader for Config.After becomes an island. It accepts only
// commands that must not wait (ledger.Importable): submitting, sending and receiving faxes,
// triage and logouts. All others fail immediately. An accepted command is validated by
// the ledger, synced to the node's backlog and then applied to an overlay (ledger.Try), so
// readers see it as if it were committed.
//
// When a leader is reachable again, the node imports its backlog (ledger.Import), appending
// new commands until the last is in. It then releases its remaining jobs to all nodes
// (ledger.Ashore) and stops being an island.
//
// Invariants:
//   - An accepted command is on disk before it is acknowledged, and is imported in order
//     and at most once. If the ledger is rolled back, the lost commands are imported again.
//     Commands that the ledger rejects are saved to a file.
//   - A command is stored with the state that its author saw, and the import applies it to
//     that state only (ledger.Offline).
//   - A job accepted by an island is reserved for it (Job.Alone). Only the island dials
//     that job, and it dials no others. For an earlier job it only finishes a call in
//     progress and records the result.
//   - A job that may already be committed, because a response was lost or the client tried
//     another node, is accepted but not dialled until after the merge, which deduplicates
//     it by ID.
//   - Before it requests the release, the node records the request in its backlog and stops
//     dialling those jobs, because the majority may dial them even if the response is lost.
//     It still dials jobs submitted later.
//   - A node that stops before the release restarts as an island. If an administrator
//     removes it instead, all nodes may dial its imported jobs, except that a fax it may
//     have sent is held for its sender (ledger.DropNode). Commands that were not imported
//     stay on its disk (Records).
//   - The majority retries a job leased to the island only after the lease has expired and
//     the longest possible call has ended. A call result seen by the island overrides an
//     unknown result.
package island

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/backlog"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// MostStale bounds the staleness of a node's reads, unless it reports that it is an island
// (Alone) or that it lags. It includes the time to detect a silent leader plus
// DefaultAfter, on healthy machines.
const MostStale = 20 * time.Second

// Limits and timeouts.
const (
	DefaultAfter      = 8 * time.Second        // time without a leader before a node becomes an island
	maxInDoubt        = 10 * fax.MaxOrder      // remembered jobs whose submission got no response
	checkInterval     = 250 * time.Millisecond // between checks of the island state
	finalBatch        = 32                     // last records, imported while new commands are blocked
	mergeTimeout      = 10 * time.Second       // for one attempt at the final batch
	mergeRetryDelay   = time.Second            // between merge attempts
	clearThreshold    = 1 << 20                // file size in bytes at which the Keep backlog is cleared
	minRebaseInterval = 250 * time.Millisecond // between rebuilds of the overlay
)

// Config holds the node's name and its access to the cluster.
type Config struct {
	Name   string
	Dir    string // cluster state directory
	Ledger *ledger.Ledger
	After  time.Duration // time without a leader; default DefaultAfter

	Slack   func() time.Duration                        // extends After on slow machines and links; optional
	Leader  func() string                               // the known leader, or ""
	Answers func(ctx context.Context, node string) bool // pings a node; true for this node
	Lost    func(node string) time.Time                 // since when a node cannot be reached, or zero; default: by Answers
	Agree   func(ctx context.Context, c ledger.Command) (ledger.Result, error)
	Fresh   func(ctx context.Context) error // read barrier; optional
	Failed  func() bool                     // reports whether this node has failed and is shutting down
	Resting func() bool                     // reports whether this node is suspended (disk full or stalled)
	Changed func()                          // called when the node enters or leaves island mode
	Logger  *slog.Logger

	// Leaderless, if not nil, reports that no node can lead, so that waiting for an election is useless.
	Leaderless func() bool
}

// Island holds a node's island state and its uncommitted commands. It is safe for
// concurrent use.
type Island struct {
	cfg     Config
	backlog *backlog.Backlog // commands accepted as an island
	queue   *backlog.Backlog // commands queued by Keep
	wake    chan struct{}

	gate       gate // held to append to the backlog, and during the final batch
	mu         sync.Mutex
	since      time.Time // zero if this node is not an island
	unanswered map[string]bool
	afterMerge []func() // KeepOpen callbacks, run after the merge
}

// gate is a mutex that may be held across network waits. It is a channel so that waiting
// for it also works in virtual time (testing/synctest).
type gate chan struct{}

func (g gate) Lock()   { g <- struct{}{} }
func (g gate) Unlock() { <-g }

// Open loads the node's uncommitted commands. If some were made without a quorum, the node
// keeps working locally until they are merged.
func Open(cfg Config) (_ *Island, err error) {
	if cfg.After <= 0 {
		cfg.After = DefaultAfter
	}
	if cfg.Leaderless == nil {
		cfg.Leaderless = func() bool { return false }
	}
	if cfg.Lost == nil {
		cfg.judgeByPings()
	}
	n := &Island{cfg: cfg, gate: make(gate, 1), wake: make(chan struct{}, 1), unanswered: map[string]bool{}}
	imported := func(era string) (uint64, error) { return cfg.Ledger.Imported(cfg.Name, era) }
	if n.backlog, err = backlog.Open(filepath.Join(cfg.Dir, datadir.Island), cfg.Name, imported, cfg.Logger); err != nil {
		return nil, err
	}
	if n.queue, err = backlog.Open(filepath.Join(cfg.Dir, datadir.Kept), cfg.Name, imported, cfg.Logger); err != nil {
		return nil, errors.Join(err, n.backlog.Close())
	}
	left, err := n.unmerged()
	if err == nil && left {
		err = n.enter("the node stopped before the changes it made without a quorum were merged")
	} else if err == nil {
		os.Remove(filepath.Join(cfg.Dir, datadir.IslandShown)) // best effort; a crash leaves it, with the text of faxes
	}
	if err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

// Close closes the command queues. Run must have returned.
func (n *Island) Close() error { return errors.Join(n.queue.Close(), n.backlog.Close()) }

// Run detects the loss of quorum and commits queued commands whenever there is a quorum,
// until ctx is done.
func (n *Island) Run(ctx context.Context) {
	var work sync.WaitGroup
	for _, part := range []func(context.Context){n.pingLeader, n.monitor, n.flushQueue, n.answerLoop} {
		work.Go(func() { part(ctx) })
	}
	work.Wait()
}

// unmerged reports whether the node has uncommitted changes made without a quorum, or jobs
// that only it may dial.
func (n *Island) unmerged() (bool, error) {
	if _, pending := n.backlog.Pending(); len(pending) > 0 {
		return true, nil
	}
	return n.cfg.Ledger.Reserved(n.cfg.Name)
}

// After returns how long the node waits for a leader before it starts working without a
// quorum.
func (n *Island) After() time.Duration {
	if n.cfg.Slack == nil {
		return n.cfg.After
	}
	return n.cfg.After + 2*n.cfg.Slack() // for detecting the loss of a leader, and an election
}

// Alone reports whether this node is an island (working without a quorum), and since when. The
// node stays an island until the cluster has imported its changes.
func (n *Island) Alone() (since time.Time, alone bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.since, !n.since.IsZero()
}

func (n *Island) enter(why string) error {
	n.gate.Lock()
	defer n.gate.Unlock()
	if err := n.cfg.Ledger.OpenTail(filepath.Join(n.cfg.Dir, datadir.IslandShown), n.cfg.Name, n.backlog.Era()); err != nil {
		return err
	}
	first, pending := n.backlog.Pending()
	if err := n.cfg.Ledger.Rebase(first, pending, n.backlog.Offered()); err != nil {
		return err
	}
	n.mu.Lock()
	n.since = time.Now()
	n.mu.Unlock()
	n.cfg.Logger.Warn("no quorum; this node goes on alone and will merge its changes when it reconnects", "why", why, "records", len(pending))
	n.cfg.Changed()
	return nil
}

// monitor switches to working without a quorum when no leader is reachable, and merges the
// local changes when a leader returns.
func (n *Island) monitor(ctx context.Context) {
	lastContact, retryAt := time.Now(), time.Time{}
	var warned time.Time
	var reached string // the leader at lastContact
	for pause.For(ctx, checkInterval) == nil {
		if n.cfg.Failed() {
			return
		}
		now := time.Now()
		if n.cfg.Resting() {
			lastContact = now
			continue
		}
		leader, lost := n.ReachesLeader()
		if leader {
			lastContact, reached = now, n.cfg.Leader()
		} else if !lost.IsZero() && lost.Before(lastContact) && reached == n.cfg.Leader() { // a new leader may have just returned
			lastContact = lost
		}
		_, alone := n.Alone()
		switch silence := now.Sub(lastContact); {
		case !alone && (silence >= n.After() || !leader && now.After(retryAt) && n.cfg.Leaderless()):
			if err := n.enter(fmt.Sprintf("no leader has answered for %v", silence.Round(time.Second))); err != nil {
				n.cfg.Logger.Error("no quorum, and this node cannot switch to working alone (island mode); will retry", "err", err)
				lastContact, retryAt = now, now.Add(n.After())
			}
		case alone && leader && now.After(retryAt):
			if err := n.merge(ctx); err != nil {
				if now.Sub(warned) >= time.Minute {
					warned = now
					n.cfg.Logger.Warn("cannot merge the changes made without a quorum yet; will retry", "err", err)
				}
				retryAt = time.Now().Add(mergeRetryDelay)
			}
		}
	}
}

// ErrAshore means that the node is not an island, so the command must go through Raft.
var ErrAshore = errors.New("this node is not in island mode (working without a quorum)")

// Take stores and applies cmd locally while this node has no quorum. earlierProposal, if not
// nil, identifies a proposal of cmd that got no response; it is stored too, so that the
// cluster applies cmd only once.
func (n *Island) Take(cmd ledger.Command, earlierProposal *ledger.Once) (ledger.Result, error) {
	n.gate.Lock()
	defer n.gate.Unlock()
	since, alone := n.Alone()
	if !alone {
		return ledger.Result{}, ErrAshore
	}
	if n.cfg.Failed() {
		return ledger.Result{}, fax.Errorf(fax.Unavailable, "node %s has failed and is shutting down: use another node", n.cfg.Name)
	}
	if reaches, _ := n.ReachesLeader(); reaches && !ledger.Importable(cmd) {
		return ledger.Result{}, ErrAshore
	}
	switch c := cmd.(type) {
	case ledger.Submit:
		cmd = n.reserve(c, earlierProposal != nil)
	case ledger.Resend:
		c.Submit = n.reserve(c.Submit, earlierProposal != nil)
		cmd = c
	}
	if earlierProposal == nil {
		cmd = reserveForwards(cmd, n.cfg.Name, since)
	}
	r, _, err := n.cfg.Ledger.TryOffline(n.backlog.Next(), cmd, func(stored ledger.Command) error {
		data, err := ledger.Encode(stored)
		if err == nil && earlierProposal != nil {
			data, err = ledger.Encode(ledger.Once{Node: earlierProposal.Node, Run: earlierProposal.Run, Seq: earlierProposal.Seq, Open: earlierProposal.Open, Command: data})
		}
		if err != nil {
			return err
		}
		return n.backlog.Append(data, Happened(cmd))
	})
	switch {
	case errors.Is(err, backlog.ErrFull):
		return r, fax.Errorf(fax.Busy, "node %s: %v; restore the connection to the other nodes", n.cfg.Name, err)
	case err != nil:
		return r, diskspace.Explain(n.cfg.Name, err)
	case r.Err != nil:
		return r, r.Err
	}
	return r, nil
}

// reserve returns s with its job reserved for this node, unless the cluster may have the job too.
// proposed means that s itself was proposed and got no response.
func (n *Island) reserve(s ledger.Submit, proposed bool) ledger.Submit {
	s.Job.Alone = n.cfg.Name
	if proposed || s.Again || n.InDoubt(s.Job.ID) || n.hasJob(s.Job.ID) {
		s.Job.Alone = ""
	}
	return s
}

// Happened reports whether cmd records a past event, such as a finished call, instead of
// requesting a change.
func Happened(cmd ledger.Command) bool { return ledger.Happened(cmd) }

// InDoubt reports whether an earlier submission of the job got no response.
func (n *Island) InDoubt(job string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.unanswered[job]
}

// KeepOpen runs fn once the changes that this node made without a quorum are merged, or at
// once if it has a quorum. Callers use it to delay releasing a command's sequence number.
func (n *Island) KeepOpen(fn func()) {
	n.mu.Lock()
	alone := !n.since.IsZero()
	if alone {
		n.afterMerge = append(n.afterMerge, fn)
	}
	n.mu.Unlock()
	if !alone {
		fn()
	}
}

// Remember records that cmd got no response and may have been committed. If its fax jobs are
// resubmitted while this node has no quorum, the node does not dial them, because the cluster
// may be sending them.
func (n *Island) Remember(cmd ledger.Command) {
	var jobs []string
	switch cmd := cmd.(type) {
	case ledger.Submit:
		jobs = append(jobs, cmd.Job.ID)
	case ledger.SubmitAll:
		for _, s := range cmd.Each {
			jobs = append(jobs, s.Job.ID)
		}
	case ledger.SubmitOrder: // its jobs may be resubmitted individually
		count := len(cmd.To)
		if cmd.Staged != nil {
			count = cmd.Submit.Job.Order.Of
		}
		for i := range count {
			jobs = append(jobs, fax.JobID(cmd.Submit.Job.ID, i))
		}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(jobs) > 0 && len(n.unanswered) >= maxInDoubt {
		clear(n.unanswered) // their clients gave up long ago
	}
	for _, id := range jobs {
		n.unanswered[id] = true
	}
}
