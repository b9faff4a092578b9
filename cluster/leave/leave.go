// Package leave ends cluster membership, either by decommissioning this node gracefully or
// by removing another node that is permanently lost.
package leave

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/position"
)

// Method is the admin RPC that makes a node leave. The client repeats its Order until the
// Progress is Done or has an Error.
const Method = "leave"

// Intervals and timeouts.
const (
	pollInterval  = 500 * time.Millisecond // between checks of the remaining work
	demoteTimeout = time.Minute            // for another voter to take over; see giveUpVote
	dropTimeout   = 3 * time.Second        // for a response that may never arrive; see dropSelf
	retryDelay    = 2 * time.Second        // between retries of document copies and of dropSelf
	copyTimeout   = time.Hour              // for one round of copying documents to peers
)

// Order holds the options of a leave request.
type Order struct {
	// WhenDone waits for calls and document copies without a time limit.
	WhenDone bool `json:"when_done"`
	// Force leaves immediately, aborting calls and leaving unreplicated documents behind.
	Force bool `json:"force"`
}

// Progress reports the state of a leave request.
type Progress struct {
	Waits []string `json:"waits"` // descriptions of the conditions being waited for
	Done  bool     `json:"done"`  // the node is no longer a member
	Error string   `json:"error"` // why the node gave up; it remains a member
}

// ErrLeft is the shutdown cause of a node that has left its cluster.
var ErrLeft = errors.New("the node has left its cluster")

// Config holds the dependencies of Leaver and Remover.
type Config struct {
	ID        *peer.Identity
	Network   peer.Network
	Ledger    *ledger.Ledger
	Members   *members.Book
	Documents Documents
	Knocks    *Knocks

	Status  func() []members.Status
	Others  func() []string        // live peers
	Lines   func() []fax.LineState // lines of all nodes
	CutOff  func() bool            // reports whether the node has no quorum
	Leads   func() bool            // reports whether this node is the leader
	Answers func(ctx context.Context, node string) bool
	Ask     func(ctx context.Context, nodes []string, wait time.Duration) map[string]position.Position
	Agree   func(ctx context.Context, c ledger.Command) (ledger.Result, error)
	Unheard func() string                      // describes unreplicated data, or returns ""
	End     func(why error, s datadir.Stopped) // stops this node permanently
	Logger  *slog.Logger

	// Slack extends the timeout for a distant node. It may be nil.
	Slack func(node string) time.Duration
}

// Documents is this node's document store.
type Documents interface {
	// HandOver copies the documents to peers and returns how many are still only on this
	// node.
	HandOver(ctx context.Context) (alone int, err error)
	// Lost returns the documents that no live node other than node has.
	Lost(ctx context.Context, node string) ([]string, error)
}

// Leaver decommissions this node on request. It is safe for concurrent use.
type Leaver struct {
	cfg     Config
	begin   chan struct{}        // signals a leave request
	removed chan datadir.Stopped // signals removal by another node

	mu       sync.Mutex
	leaving  bool // a leave is in progress
	dropping bool // the node has asked to be dropped from the member list
	gone     bool // another node has reported this node's removal
	order    Order
	progress Progress
	remains  func() string // see Remains
}

// NewLeaver returns the service that makes this node leave its cluster.
func NewLeaver(cfg Config) *Leaver {
	return &Leaver{cfg: cfg, begin: make(chan struct{}, 1), removed: make(chan datadir.Stopped, 1)}
}

// Run serves requests for this node to leave, until ctx is done. It also stops the node if the
// cluster removes it, even in the middle of leaving.
func (l *Leaver) Run(ctx context.Context) {
	var leaving sync.WaitGroup
	defer leaving.Wait()
	for {
		select {
		case <-l.begin:
			leaving.Go(func() { l.leave(ctx) })
		case s := <-l.removed:
			l.cfg.End(nil, s)
		case <-ctx.Done():
			return
		}
	}
}

// Now reports whether this node is leaving or has left the cluster, and so must accept no new
// work. To avoid a race, mark the work as started (for example, a line as busy) before calling
// Now.
func (l *Leaver) Now() bool { return l.UnderWay() || l.Gone() }

// UnderWay reports whether this node is leaving.
func (l *Leaver) UnderWay() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.leaving
}

// markGone records that this node is no longer a member, and reports whether it had asked
// to leave.
func (l *Leaver) markGone() (left bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.gone = true
	return l.dropping
}

// Gone reports whether this node is no longer a member.
func (l *Leaver) Gone() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.gone
}

func (l *Leaver) state() (Order, Progress) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.order, l.progress
}

func (l *Leaver) setWaiting(what ...string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.progress.Waits = what
}

// finish records the result of an attempt to leave. A failed attempt may be repeated.
func (l *Leaver) finish(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.progress = Progress{Done: err == nil}
	if err != nil {
		l.leaving, l.dropping = false, false
		l.progress.Error = err.Error()
	}
}

// takeFailure returns why the last attempt to leave failed, once. The request after that starts a
// new attempt.
func (l *Leaver) takeFailure() (failure string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if failure, l.progress.Error = l.progress.Error, ""; failure != "" {
		l.order = Order{}
	}
	return failure
}

// Answer handles the leave RPC (Method): it makes this node start leaving, if it has not yet,
// and returns the progress.
func (l *Leaver) Answer(ctx context.Context, body []byte) ([]byte, error) {
	var order Order
	if err := json.Unmarshal(body, &order); err != nil {
		return nil, fax.Errorf(fax.Invalid, "malformed leave request")
	}
	if failure := l.takeFailure(); failure != "" {
		return json.Marshal(Progress{Error: failure})
	}
	if !l.UnderWay() {
		if err := l.mayLeave(order); err != nil {
			return nil, err
		}
	}
	l.mu.Lock()
	begin := !l.leaving
	if begin {
		l.progress = Progress{Waits: []string{"the cluster to record that it is leaving"}}
	}
	l.leaving = true
	l.order = Order{WhenDone: l.order.WhenDone || order.WhenDone, Force: l.order.Force || order.Force}
	l.mu.Unlock()
	if begin {
		l.cfg.Logger.Info("leaving the cluster", "when_done", order.WhenDone, "force", order.Force)
		l.begin <- struct{}{}
	}
	_, progress := l.state()
	return json.Marshal(progress)
}

func (l *Leaver) mayLeave(order Order) error {
	members := l.cfg.Status()
	alive := 0
	for _, m := range members {
		if m.Alive && !m.Leaving && m.Name != l.cfg.ID.Name {
			alive++
		}
	}
	switch {
	case len(members) < 2:
		return fax.Errorf(fax.Conflict, "%s is the last node of its cluster and cannot leave it", l.cfg.ID.Name)
	case l.cfg.CutOff():
		return fax.Errorf(fax.Unavailable, "node %s has no quorum and cannot leave; retry when it has reconnected", l.cfg.ID.Name)
	case alive == 0:
		return fax.Errorf(fax.Conflict, "no other node is up to take over the data of %s", l.cfg.ID.Name)
	case order.WhenDone || order.Force:
		return nil
	}
	calls, err := l.calls()
	if err == nil && len(calls) > 0 {
		err = fax.Errorf(fax.Conflict, "%s; use --when-done to wait for the calls to end, or --force to abort them", strings.Join(calls, ", "))
	}
	return err
}

func (l *Leaver) calls() (calls []string, err error) {
	for _, line := range l.cfg.Lines() {
		if line.Node == l.cfg.ID.Name && line.InCall() {
			calls = append(calls, fmt.Sprintf("line %s is %s", line.Name, line.State))
		}
	}
	jobs, err := runningJobs(l.cfg.Ledger, l.cfg.ID.Name)
	if len(calls) == 0 && len(jobs) > 0 {
		calls = append(calls, fmt.Sprintf("this node is sending %d faxes", len(jobs)))
	}
	return calls, err
}

func runningJobs(in *ledger.Ledger, node string) (ids []string, err error) {
	f := ledger.JobFilter{States: []fax.State{fax.Assigned, fax.Dialing, fax.Sending}, Oldest: true}
	for {
		page, err := in.Jobs(f)
		if err != nil {
			return nil, err
		}
		for i := range page {
			if page[i].Last != nil && page[i].Last.Node == node {
				ids = append(ids, page[i].ID)
			}
		}
		if len(page) < ledger.MaxList {
			return ids, nil
		}
		f.After = ledger.PlaceOf(page[len(page)-1])
	}
}

// leave decommissions the node: it stops new work, waits for calls, replicates its records
// and documents, gives up its vote and ends its membership.
func (l *Leaver) leave(ctx context.Context) {
	err := l.decommission(ctx)
	l.finish(err)
	if err != nil {
		l.cfg.Logger.Warn("cannot leave the cluster; this node remains a member", "err", err)
		return
	}
	l.cfg.End(ErrLeft, datadir.Stopped{Reason: fmt.Sprintf("node %s has left its cluster; to use this machine again, join with --fresh", l.cfg.ID.Name)})
}

func (l *Leaver) decommission(ctx context.Context) error {
	if err := l.waitUntil(ctx, "the cluster to record that it is leaving", func(Order) (bool, error) {
		n, err := l.cfg.Ledger.Node(l.cfg.ID.Name)
		return n.Leaving, err
	}); err != nil {
		return err
	}
	if err := l.waitForCalls(ctx); err != nil {
		return err
	}
	if err := l.drain(ctx); err != nil { // received faxes become documents
		return err
	}
	if err := l.handOverDocuments(ctx); err != nil {
		return err
	}
	if err := l.drain(ctx); err != nil { // records added meanwhile
		return err
	}
	if err := l.giveUpVote(ctx); err != nil {
		return err
	}
	return l.dropSelf(ctx)
}

// waitUntil polls until cond is true, showing desc to the operator as the thing being waited
// for.
func (l *Leaver) waitUntil(ctx context.Context, desc string, cond func(Order) (bool, error)) error {
	for {
		order, _ := l.state()
		ok, err := cond(order)
		if ok || err != nil {
			return err
		}
		l.setWaiting(desc)
		if err := pause.For(ctx, pollInterval); err != nil {
			return err
		}
	}
}

func (l *Leaver) waitForCalls(ctx context.Context) error {
	for {
		calls, err := l.calls()
		order, _ := l.state()
		if err != nil || len(calls) == 0 || order.Force {
			return err
		}
		l.setWaiting(calls...)
		if err := pause.For(ctx, pollInterval); err != nil {
			return err
		}
	}
}

// handOverDocuments ensures that peers have all of this node's documents.
func (l *Leaver) handOverDocuments(ctx context.Context) error {
	for {
		l.setWaiting("its documents to be copied to other nodes")
		round, cancel := context.WithTimeout(ctx, copyTimeout)
		alone, err := l.cfg.Documents.HandOver(round)
		cancel()
		order, _ := l.state()
		switch {
		case err == nil && alone == 0, order.Force:
			return nil
		case !order.WhenDone && err != nil:
			return fmt.Errorf("cannot copy documents to other nodes: %w", err)
		case !order.WhenDone:
			return fax.Errorf(fax.Conflict, "%d documents exist only on this node and no other node could store them; wait with --when-done, or leave them behind with --force", alone)
		}
		l.setWaiting(fmt.Sprintf("%d documents that no other node could store yet", alone))
		if err := pause.For(ctx, retryDelay); err != nil {
			return err
		}
	}
}

// dropSelf ends this node's membership. Peers disconnect it once that is committed, so the
// response may never arrive.
func (l *Leaver) dropSelf(ctx context.Context) error {
	l.setWaiting("the cluster to remove it from the member list")
	l.mu.Lock()
	l.dropping = true
	l.mu.Unlock()
	for !l.Gone() {
		try, cancel := context.WithTimeout(ctx, dropTimeout)
		_, err := l.cfg.Agree(try, ledger.DropNode{Name: l.cfg.ID.Name, By: l.cfg.ID.Name, At: fax.At(time.Now())})
		cancel()
		if _, gone := l.cfg.Ledger.Node(l.cfg.ID.Name); err == nil || fax.KindOf(err) == fax.NotFound || fax.KindOf(gone) == fax.NotFound && gone != nil {
			return nil
		}
		if fax.KindOf(err) == fax.Conflict {
			return err
		}
		if l.rejectedByPeers(ctx) {
			return nil
		}
		if err := pause.For(ctx, retryDelay); err != nil {
			return err
		}
	}
	return nil
}

// rejectedByPeers reports whether gossip shows live peers but none answers an RPC, which means
// that this node was removed. It cannot detect a removal after the gossip keys have been
// rotated; HearGone covers that case.
func (l *Leaver) rejectedByPeers(ctx context.Context) bool {
	others := l.cfg.Others()
	return len(others) > 0 && len(l.cfg.Ask(ctx, others, position.Wait)) == 0
}
