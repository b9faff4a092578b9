// Package propose submits ledger commands to the Raft leader and retries them so that each
// is applied exactly once.
package propose

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/island"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// Timeouts of a proposal.
const (
	Time           = 10 * time.Second      // overall, including an election
	islandMargin   = 4 * time.Second       // minimum time beyond IslandAfter, if the command may be applied on an island
	attemptTimeout = 3 * time.Second       // for one attempt
	minBackoff     = 2 * time.Millisecond  // first retry delay, doubled each time
	maxBackoff     = 50 * time.Millisecond // maximum retry delay
)

// Method is the RPC that forwards a command, numbered by the caller, to the leader.
const Method = "propose"

// The first byte of the response to a forwarded proposal.
const (
	Done      = 0 // followed by the result
	NotLeader = 1 // followed by the leader's name, if known
	Unknown   = 2 // followed by the reason why the outcome is unknown
)

// errUnknownOutcome means that a command may or may not have been applied.
var errUnknownOutcome = errors.New("outcome of the change is unknown")

// Config holds the dependencies of a Proposer.
type Config struct {
	Name   string
	Ledger *ledger.Ledger
	Raft   *consensus.Node
	Island *island.Island
	Leader func() string
	Alive  func() []string // the members that are up
	Call   func(ctx context.Context, node, method string, body []byte) ([]byte, error)
	Slack  func() time.Duration // extends the timeouts for a distant leader; may be nil
	Logger *slog.Logger
}

// Proposer submits one node's commands. It is safe for concurrent use.
type Proposer struct {
	cfg     Config
	ctx     context.Context // canceled when the node stops
	started time.Time
	numbers sequencer
	fresh   rounds
}

// New returns a Proposer that stops when ctx is done.
func New(ctx context.Context, cfg Config) (*Proposer, error) {
	p := &Proposer{cfg: cfg, ctx: ctx, started: time.Now(), fresh: rounds{wake: make(chan struct{}, 1)}}
	run, err := cfg.Ledger.RunOf(cfg.Name)
	p.numbers.begin(run)
	return p, err
}

// Propose commits a command through the leader and returns once this node's ledger has applied
// it. If the ledger rejects the command, Propose returns the ledger's error. The command is
// retried until there is a response, but applied only once (see ledger.Once).
//
// An Unavailable error means no quorum, no response before ctx or Time expired, or a member
// too old for the command; its text says which. A timed-out command may still take effect
// until this node's next command is applied. A TooLarge error means that cmd can never be stored.
//
// Without a quorum, the node applies permitted commands locally and rejects the rest. With a
// full disk, it accepts only commands that record past events.
func (p *Proposer) Propose(ctx context.Context, cmd ledger.Command) (ledger.Result, error) {
	if ctx.Err() != nil {
		return ledger.Result{}, canceledError(ctx)
	}
	if err := p.checkDiskFull(cmd); err != nil {
		return ledger.Result{}, err
	}
	if err := members.MaySubmit(p.cfg.Ledger, cmd); err != nil {
		return ledger.Result{}, err
	}
	if res, err := p.cfg.Island.Take(cmd, nil); !errors.Is(err, island.ErrAshore) {
		return res, err
	}
	return p.commit(ctx, cmd, true)
}

// Agree commits cmd through the leader and waits until it is applied locally. Unlike Propose,
// it always requires a quorum.
func (p *Proposer) Agree(ctx context.Context, cmd ledger.Command) (ledger.Result, error) {
	if err := members.MaySubmit(p.cfg.Ledger, cmd); err != nil {
		return ledger.Result{}, err
	}
	return p.commit(ctx, cmd, false)
}

// checkDiskFull returns an error if this node's disk is full or stalled, unless cmd records something
// that has already happened.
func (p *Proposer) checkDiskFull(cmd ledger.Command) error {
	if err := p.cfg.Raft.Resting(); err != nil && !island.Happened(cmd) {
		if errors.Is(err, consensus.ErrStalled) {
			return fax.Errorf(fax.Unavailable, "the disk of node %s is not responding; try again later, or log in at another node", p.cfg.Name)
		}
		return diskspace.Explain(p.cfg.Name, err)
	}
	return nil
}

// extended returns timeout plus an allowance for slow machines, on which a command waits for
// several writes in turn, and for a distant leader.
func (p *Proposer) extended(timeout time.Duration) time.Duration {
	if p.cfg.Slack != nil {
		timeout += p.cfg.Slack()
	}
	return timeout + 2*p.cfg.Raft.Slack()
}

// commit proposes cmd and waits until it is applied. If the node loses quorum meanwhile and
// allowIsland is set, cmd is applied locally, provided that it is allowed without a quorum.
func (p *Proposer) commit(ctx context.Context, cmd ledger.Command, allowIsland bool) (ledger.Result, error) {
	data, err := ledger.Encode(cmd)
	if err != nil {
		return ledger.Result{}, err
	}
	timeout := p.extended(Time)
	if allowIsland { // leave time to detect the partition before the command times out
		timeout = max(timeout, p.cfg.Island.After()+islandMargin)
	}
	q := proposal{cmd: cmd, data: data, allowIsland: allowIsland, due: time.Now().Add(timeout)}
	if allowIsland && ledger.SendsFax(cmd) {
		timeout = max(timeout, ledger.FaxTimeout)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if res, err := p.awaitFloor(ctx, &q); q.onIsland || err != nil {
		return res, err
	}
	res, err := p.proposeNumbered(ctx, &q)
	if q.onIsland || err != nil {
		return res, err
	}
	ctx, cancel = context.WithDeadline(ctx, q.due)
	defer cancel()
	if err := p.waitApplied(ctx, res.Index); err != nil {
		p.cfg.Island.Remember(cmd)
		if !ledger.SendsFax(cmd) {
			return res, fax.Errorf(fax.Unavailable, "the change was committed, but node %s has not applied it yet", p.cfg.Name)
		}
	}
	if res.Err != nil {
		return res, res.Err
	}
	return res, nil
}

type proposal struct {
	cmd         ledger.Command
	data        []byte
	due         time.Time // afterwards, only the outcome of a fax is awaited
	allowIsland bool      // may be applied on an island
	unsure      bool      // an attempt got no response
	onIsland    bool      // was applied on the island
}

// awaitFloor returns the error of members.MayCommit. Nodes that were upgraded together have their old
// release on record until they have elected a leader, so a node that has just started waits for that.
// If it becomes an island meanwhile, it applies the command as commit describes.
func (p *Proposer) awaitFloor(ctx context.Context, q *proposal) (ledger.Result, error) {
	for {
		err := members.MayCommit(p.cfg.Ledger, q.cmd, p.cfg.Alive)
		if err == nil || time.Since(p.started) > p.extended(Time) || pause.For(ctx, maxBackoff) != nil {
			return ledger.Result{}, err
		}
		if !q.allowIsland {
			continue
		}
		if res, err := p.cfg.Island.Take(q.cmd, nil); !errors.Is(err, island.ErrAshore) {
			q.onIsland = true
			return res, err
		}
	}
}

// proposeNumbered assigns a sequence number and proposes the command. Each start of the node
// begins a new number series, with an ID taken from the clock. If the ledger rejects that ID
// because the clock was set back, proposeNumbered retries with a higher ID.
func (p *Proposer) proposeNumbered(ctx context.Context, q *proposal) (ledger.Result, error) {
	for {
		n, err := p.numbers.next(ctx)
		if err != nil {
			return ledger.Result{}, err
		}
		res, err := p.proposeUntil(ctx, q, n)
		if q.onIsland && q.unsure {
			p.cfg.Island.KeepOpen(func() { p.numbers.release(n) })
		} else {
			p.numbers.release(n)
		}
		if err != nil || res.Void != ledger.VoidEarlierRun || q.unsure {
			return res, err
		}
		p.numbers.begin(res.Run)
	}
}

func (p *Proposer) proposeUntil(ctx context.Context, q *proposal, n number) (ledger.Result, error) {
	once := ledger.Once{Node: p.cfg.Name, Run: n.run, Seq: n.seq, Open: n.low, Command: q.data}
	data, err := ledger.Encode(once)
	if err != nil {
		return ledger.Result{}, err
	}
	hint := ""
	for backoff := minBackoff; ; backoff = min(2*backoff, maxBackoff) {
		res, leader, err := p.proposeOnce(ctx, data, hint)
		switch {
		case errors.Is(err, errUnknownOutcome):
			q.unsure = true
			p.cfg.Island.Remember(q.cmd)
		case err == nil || !errors.Is(err, ErrNoLeader):
			return res, err
		}
		hint = leader
		if p.ctx.Err() != nil {
			return res, fax.Errorf(fax.Unavailable, "node %s is stopping", p.cfg.Name)
		}
		if q.allowIsland && ctx.Err() == nil { // otherwise the caller has gone, perhaps to another node
			var unsure *ledger.Once
			if q.unsure {
				unsure = &once
			}
			res, err := p.cfg.Island.Take(q.cmd, unsure)
			// The island's refusal of a fax does not show that the leader lacks it.
			inDoubt := q.unsure && ledger.SendsFax(q.cmd) && err != nil
			switch {
			case errors.Is(err, island.ErrAshore), inDoubt && p.cfg.Leader() != "" && time.Now().Before(q.due.Add(ledger.FaxTimeout/2)):
			case inDoubt && fax.KindOf(err) == fax.Unavailable:
				return res, p.timeoutError(ctx, q, err)
			default:
				q.onIsland = true
				return res, err
			}
		}
		if pause.For(ctx, backoff) != nil || time.Now().After(q.due) && p.cfg.Raft.Resting() != nil {
			return res, p.timeoutError(ctx, q, err)
		}
	}
}

// timeoutError explains why q was given up after an attempt that failed with err. An attempt also
// fails while the leader is busy or this node's disk stalls, and neither is a lost quorum.
func (p *Proposer) timeoutError(ctx context.Context, q *proposal, err error) error {
	_, alone := p.cfg.Island.Alone()
	switch {
	case q.unsure:
		return fax.Errorf(fax.Unavailable, "no response from the leader; check whether the change was made before you retry")
	case errors.Is(ctx.Err(), context.Canceled):
		return canceledError(ctx)
	case alone, p.cfg.Leader() == "" && p.cfg.Raft.Resting() == nil:
		return fax.Errorf(fax.Unavailable, "no quorum: node %s cannot reach a majority of nodes and goes on alone: %v", p.cfg.Name, err)
	}
	return fax.Errorf(fax.Unavailable, "node %s could not commit the change in time; retry later or use another node", p.cfg.Name)
}

func canceledError(ctx context.Context) error {
	return fax.Errorf(fax.Unavailable, "change canceled by the caller: %v", ctx.Err())
}

// ErrNoLeader means that the command has not been and will not be applied.
var ErrNoLeader = errors.New("the cluster has no leader")

// proposeOnce makes one attempt to commit an encoded command, locally if this node is the
// leader and by RPC otherwise. hint is the node to try if no leader is known.
func (p *Proposer) proposeOnce(ctx context.Context, data []byte, hint string) (res ledger.Result, leader string, err error) {
	ctx, cancel := context.WithTimeout(ctx, p.extended(attemptTimeout))
	defer cancel()
	if p.cfg.Raft.IsLeader() {
		return p.proposeLocal(ctx, data)
	}
	if leader = p.cfg.Leader(); leader == "" {
		leader = hint
	}
	if leader == "" || leader == p.cfg.Name {
		return res, "", ErrNoLeader
	}
	answer, err := p.callLeader(ctx, leader, Method, data)
	switch {
	case errors.Is(err, peer.ErrUnsent):
		return res, "", fmt.Errorf("%w: %w", ErrNoLeader, err)
	case errors.Is(err, peer.ErrUnanswered):
		return res, "", fmt.Errorf("%w: %w", errUnknownOutcome, err)
	case err != nil:
		return res, "", err
	case len(answer) == 0:
		return res, "", fmt.Errorf("%w: empty response from %s", errUnknownOutcome, leader)
	}
	switch text := answer[1:]; answer[0] {
	case Done:
		res, err = decodeResult(text)
		return res, leader, err
	case NotLeader:
		return res, string(text), ErrNoLeader
	default:
		return res, "", fmt.Errorf("%w: %s", errUnknownOutcome, text)
	}
}

// proposeLocal applies a command on this node, which believes it is the leader.
func (p *Proposer) proposeLocal(ctx context.Context, data []byte) (res ledger.Result, leader string, err error) {
	if err := members.MayPropose(p.cfg.Ledger, data); err != nil {
		return res, "", err
	}
	answer, err := p.cfg.Raft.Apply(ctx, data)
	var notLeader consensus.ErrNotLeader
	switch {
	case err == nil:
		res, err = decodeResult(answer)
		return res, p.cfg.Name, err
	case errors.As(err, &notLeader):
		return res, notLeader.Leader, ErrNoLeader
	case errors.Is(err, consensus.ErrUnknown):
		return res, "", fmt.Errorf("%w: %w", errUnknownOutcome, err)
	case errors.Is(err, consensus.ErrBusy), errors.Is(err, consensus.ErrClosed), ctx.Err() != nil:
		return res, "", fmt.Errorf("%w: %w", ErrNoLeader, err)
	}
	return res, "", err
}

// decodeResult decodes the result of a committed command. Without it, the outcome is unknown.
func decodeResult(data []byte) (ledger.Result, error) {
	res, err := ledger.DecodeResult(data)
	if err != nil {
		return res, fmt.Errorf("%w: %w", errUnknownOutcome, err)
	}
	return res, nil
}

// Answer serves the RPC with which another node forwards an encoded command to the leader. The
// command must carry that node's sequence number, or it could be applied twice.
func (p *Proposer) Answer(ctx context.Context, from string, data []byte) ([]byte, error) {
	if by, numbered := ledger.ProposerOf(data); !numbered || by != from {
		return nil, fax.Errorf(fax.Invalid, "the command proposed by node %s does not carry a sequence number issued by that node", from)
	}
	res, leader, err := p.proposeLocal(ctx, data)
	switch {
	case errors.Is(err, ErrNoLeader):
		return append([]byte{NotLeader}, leader...), nil
	case errors.Is(err, errUnknownOutcome):
		return append([]byte{Unknown}, err.Error()...), nil
	case err != nil:
		return nil, fmt.Errorf("the leader rejected a change proposed by node %s: %w", from, err)
	}
	result, err := ledger.EncodeResult(res)
	if err != nil {
		return nil, err
	}
	return append([]byte{Done}, result...), nil
}

func (p *Proposer) waitApplied(ctx context.Context, index uint64) error {
	changed, stop := p.cfg.Ledger.Watch()
	defer stop()
	for {
		if applied, _ := p.cfg.Ledger.Applied(); applied >= index {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		case <-p.ctx.Done():
			return p.ctx.Err()
		}
	}
}
