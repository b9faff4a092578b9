// Package dispatch turns queued fax jobs into telephone calls.
//
// Every node runs two loops. The leader loop, active on the Raft leader and on an island,
// asks package queue which job goes to which line and proposes leases. The worker loop
// makes the calls leased to this node and reports their progress and results.
//
// Invariants:
//   - A job has at most one call at a time, cluster-wide. A node dials only after the
//     ledger has committed a renewal of its lease, and only before that lease expires.
//   - A node ends each call within queue.LongestCall. The leader reclaims a dialled attempt
//     only after the lease and that time have passed, unless it will not be retried or a user
//     accepts the risk of a duplicate.
//   - The start of a call, each confirmed page and the result are written to the local
//     journal before they are reported. A call waits for that write and never for Raft.
//   - After a restart, the node ends each interrupted attempt in the ledger with the pages
//     that were confirmed. The next attempt sends only the rest.
//   - A fax is done only if every page was confirmed. One that may have arrived is not
//     resent unless Config.Again allows it.
package dispatch

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/dialplan"
	"github.com/faxmesh/faxmesh/node/queue"
)

// Limits and timeouts.
const (
	ProposeTimeout  = 10 * time.Second // for one proposal
	CloseGrace      = 5 * time.Second  // how long Close waits for the ledger to record results, once the calls have ended
	retryFirst      = 200 * time.Millisecond
	retryMax        = 15 * time.Second
	compactEvery    = 1000        // settled calls between journal compactions while other calls are running
	idle            = time.Minute // polling interval when nothing changes
	queuePage       = 250         // queued jobs read at once
	queuePages      = 8           // such reads per round
	leasesPerWorker = 8           // assignments of a round for each concurrent proposal
	maxLeaseWorkers = 64
	settleIn        = queue.Skew // how long a new leader may lag behind earlier commits
)

// Cluster gives the dispatcher access to the replicated state.
type Cluster interface {
	Propose(ctx context.Context, c ledger.Command) (ledger.Result, error)
	IsLeader() bool
	// Alone reports whether this node has no quorum. It then acts as the leader for the
	// jobs that it accepted as an island.
	Alone() bool
	// Running returns all jobs with an attempt in progress.
	Running() ([]fax.Job, error)
	// Waiting returns up to limit queued jobs that follow after, oldest first.
	Waiting(after ledger.Place, limit int) ([]fax.Job, error)
	// ChangedJobs returns the jobs changed since change number after; see
	// ledger.ChangedJobs.
	ChangedJobs(after uint64) (jobs []fax.Job, last uint64, known bool, err error)
	DialPlan() (*dialplan.Plan, error)
	// Overdue returns the jobs past their deadline; see ledger.Overdue.
	Overdue(now fax.Millis) (late []fax.Job, next fax.Millis, err error)
	// Lines returns the lines of all live nodes.
	Lines() []fax.LineState
	// Answers reports whether node responds before ctx is done.
	Answers(ctx context.Context, node string) bool
	// Understood reports whether all members support c with all the fields that it sets.
	Understood(c ledger.Command) bool
}

// Journal is the node's local write-ahead log. Append returns once the record is on disk.
// The journal may also hold records of other packages.
type Journal interface {
	Append(record []byte) error
	Records() ([][]byte, error)
	Compact(keep func(record []byte) bool) error
}

// Document is an open document of a job.
type Document interface {
	modem.Pages
	io.Closer
}

// Config configures Open. Policy is optional, as is any field whose comment says that it
// may be nil. The others are required.
type Config struct {
	Node    string
	Cluster Cluster
	Journal Journal
	// Changed returns a channel that is signalled when the state of Cluster may have
	// changed, and a function that unsubscribes.
	Changed func() (bell <-chan struct{}, stop func())
	// Dial makes a call on a line of this node.
	Dial func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report
	// Standing returns how far a line of this node is trusted. Nil means queue.Sound.
	Standing func(line string) queue.Standing
	// Number returns the string that a line dials for a job. An error of kind NotAllowed
	// fails the job permanently. If nil, the job's number is dialled unchanged.
	Number func(line string, j *fax.Job) (string, error)
	// CallerID returns the number that a line shows for a job. If nil, it is the job's.
	CallerID func(line string, j *fax.Job) string
	// StationID returns the station ID that a line transmits for a job, or "" for its own. If nil, it is the job's SenderID.
	StationID func(line string, j *fax.Job) string
	// Head adds the header line to the pages of a job about to be sent. If nil, there is no
	// header.
	Head func(line string, j *fax.Job, at time.Time, pages modem.Pages) modem.Pages
	// Inside delivers faxes to the cluster's own numbers without a call. If nil, they are
	// dialled.
	Inside Inside
	// Document opens a document, fetching it from another node if necessary. An error of kind
	// NotFound means that only an unreachable node can have it.
	Document func(ctx context.Context, doc fax.Document) (Document, error)
	// Unheld returns the documents that no responding node has, and the members that did not respond.
	// Nil means none.
	Unheld func(ctx context.Context, hashes []string) (absent, silent []string)
	// Memory is the cluster-wide record of remote stations. If nil, this node keeps its own
	// in the file named by Stations.
	Memory   Memory
	Stations string
	Policy   queue.Policy
	// Prove records a call's evidence for receipts in the ledger, and Clock returns the
	// state of this node's clock. Either may be nil.
	Prove func(context.Context, ledger.PutProof) error
	Clock func() fax.Clock
	// Proofs returns the recorded calls of a job, oldest first. It may be nil.
	Proofs func(job string) ([]fax.Proof, error)
	// Redials returns the current retry schedules. If nil, those of Policy apply.
	Redials func() queue.Redials
	// Again reports whether to resend a fax that may have arrived. Nil means false.
	Again func() bool
	// PageSends returns how often a page is sent to a receiver that rejects it. nil: the default.
	PageSends func() int
	// KeepTranscript stores the call log for a job that shared another job's call. If nil,
	// only the first job has the log.
	KeepTranscript func(job, dialogue string)
	// Together reports whether several faxes to number may share a call. Nil means true.
	Together func(number string) bool
	// Drained reports whether a line starts no new calls. Its call in progress then takes no
	// further faxes. Nil means false.
	Drained func(line string) bool
	// MayDial reports whether calls may be assigned and started. It is polled while it is false. Nil means true.
	MayDial func() bool
	// Alive reports whether a node can be reached. Nil means true.
	Alive func(node string) bool
	// Slack returns the further time that a distant node gets to respond. Nil means none.
	Slack func(node string) time.Duration
	// Trunks returns the SIP trunks whose channel limit several lines share. It may be nil.
	Trunks func() []queue.Trunk
	Log    *slog.Logger

	followed int // queued jobs held in memory; 0 means maxFollowed
}

// Reasons for this node to end a call.
var (
	errCancelled = errors.New("the job was cancelled")
	errRevoked   = errors.New("the cluster withdrew this node's assignment to send the fax")
	errClosing   = errors.New("the node is shutting down")
	errTooLong   = errors.New("the call timed out")
	errLate      = errors.New("the fax's deadline has passed")
)

// Dispatch is a node's running dispatcher.
type Dispatch struct {
	cfg    Config
	remote *stations
	stop   context.CancelCauseFunc // ends the calls
	done   sync.WaitGroup
	busy   sync.WaitGroup  // the worker loop and the attempts that it started, until their calls end
	settle context.Context // cancelled CloseGrace after the calls have ended
	late   context.CancelFunc
	led    leaderState // used only by the leader loop
	opened time.Time

	mu      sync.Mutex
	silence queue.Silence          // covers all calls in the cluster, since any node may become the leader
	calls   map[string]*call       // by job: in progress, or ended but not yet recorded in the ledger
	settled int                    // count of calls whose results the ledger has recorded
	shared  map[string]*sharedCall // calls that accept further faxes, by line and number
}

// Open recovers interrupted calls from the journal and starts the dispatcher.
func Open(cfg Config) (*Dispatch, error) {
	if cfg.Number == nil {
		cfg.Number = func(_ string, j *fax.Job) (string, error) { return j.Called(), nil }
	}
	if cfg.Drained == nil {
		cfg.Drained = func(string) bool { return false }
	}
	if cfg.MayDial == nil {
		cfg.MayDial = func() bool { return true }
	}
	if cfg.Alive == nil {
		cfg.Alive = func(string) bool { return true }
	}
	if cfg.Slack == nil {
		cfg.Slack = func(string) time.Duration { return 0 }
	}
	if cfg.Unheld == nil {
		cfg.Unheld = func(context.Context, []string) (_, _ []string) { return nil, nil }
	}
	if cfg.Trunks == nil {
		cfg.Trunks = func() []queue.Trunk { return nil }
	}
	d := &Dispatch{cfg: cfg, opened: time.Now(), calls: make(map[string]*call), shared: make(map[string]*sharedCall), silence: queue.Silence{}}
	interrupted, err := d.recover()
	if err != nil {
		return nil, err
	}
	if d.remote, err = openStations(cfg.Stations); err != nil {
		cfg.Log.Warn("cannot read the saved capabilities of remote fax machines; they will be detected again in later calls", "err", err)
	}
	calling, stop := context.WithCancelCause(context.Background())
	d.stop = stop
	d.settle, d.late = context.WithCancel(context.Background())
	for _, c := range interrupted {
		d.calls[c.job.ID] = c
	}
	for _, c := range interrupted { // each is removed from d.calls once the ledger has its result
		d.done.Go(func() { d.reportEnd(c) })
	}
	d.busy.Go(func() { d.loop(calling, d.callRound) })
	d.done.Go(func() { d.loop(calling, d.leaderRound) })
	if cfg.Memory != nil {
		d.done.Go(func() { d.share(calling) })
	}
	return d, nil
}

// Close ends this node's calls. Their results are written to the journal, and to the ledger
// unless that takes longer than CloseGrace, counted from the end of the last call.
func (d *Dispatch) Close() {
	d.stop(errClosing)
	d.busy.Wait() // a modem may take seconds to hang up
	grace := time.AfterFunc(CloseGrace, d.late)
	d.done.Wait()
	grace.Stop()
	d.late()
}

// loop runs step whenever the cluster changes or the delay that step last returned expires. To
// limit the load, it pauses after each run for as long as the run took.
func (d *Dispatch) loop(ctx context.Context, step func(ctx context.Context, now fax.Millis) time.Duration) {
	bell, stop := d.cfg.Changed()
	defer stop()
	for {
		begun := time.Now()
		next := step(ctx, fax.At(begun))
		pause := time.NewTimer(time.Since(begun))
		select {
		case <-ctx.Done():
			pause.Stop()
			return
		case <-pause.C:
		}
		timer := time.NewTimer(next)
		select {
		case <-ctx.Done():
			timer.Stop()
			return
		case <-bell:
		case <-timer.C:
		}
		timer.Stop()
	}
}

// propose submits c to the ledger with a timeout. An error such as fax.Conflict means that
// the ledger rejected c; fax.Internal means that the outcome is unknown.
func (d *Dispatch) propose(ctx context.Context, c ledger.Command) (ledger.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, ProposeTimeout+d.cfg.Slack(""))
	defer cancel()
	r, err := d.cfg.Cluster.Propose(ctx, c)
	if err != nil {
		return r, err
	}
	if r.Err != nil {
		return r, r.Err
	}
	return r, nil
}

// refused reports whether err is a permanent rejection rather than a failure to reach a
// quorum.
func refused(err error) bool {
	if err == nil {
		return false
	}
	switch fax.KindOf(err) {
	case fax.Conflict, fax.NotFound, fax.Invalid, fax.NotAllowed, fax.Exists, fax.TooLarge, fax.Unsupported:
		return true
	}
	return false
}
