// Package notify delivers events to logged-in clients over the shortest available route.
//
// The routes are tried in order:
//   - The node that handled the fax dials the client's notification port (a callback).
//   - The session's home node dials. It does so at once if the first node reports failure
//     or is down, and otherwise when the client has not acknowledged within Patience. If
//     only the home node can reach the client, it dials first.
//   - The home node pushes the event over the client's own connection, if its callback
//     fails or is not acknowledged within another Patience. A client without a notification
//     port gets the push at once.
//
// The first route does not need the home node, and stays in use for Config.Grace after that
// node has gone down.
//
// An event may arrive twice, and the client deduplicates by sequence number. A
// client that misses an event gets it when it requests the events after the last number it
// has seen.
//
// The first callback starts as soon as an event is committed on a quorum, while this node
// is still writing its ledger (see Foretold). The client's requests wait until the ledger
// has the events that the client has seen.
//
// A login may have several clients, such as one that watches and one that submits. Each is
// notified and acknowledges separately. In this package a session is one such client,
// identified by its presence.Key.
//
// The cost of an event does not depend on the number of sessions: the ledger reports which
// accounts have new events, the presence table which sessions changed, and a timer heap
// which sessions are due.
package notify

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

// Limits and timeouts.
const (
	Patience        = 2 * time.Second // wait for an acknowledgement before trying the next route
	MaxPending      = 256             // pending events per session; the oldest are dropped
	firstLookBack   = 4               // events examined when a session is first seen
	lookBack        = 100             // events examined if one of those is newer than the session
	readAtOnce      = 256             // events read at a time
	maxPollInterval = time.Minute     // maximum time between polls
)

// Cluster provides the accounts' events.
type Cluster interface {
	// ChangedEvents returns the case-folded names of the accounts with new events since
	// change number after. If known is false, any account may have some.
	ChangedEvents(after uint64) (accounts []string, last uint64, known bool)
	Events(account string, after uint64, limit int) ([]fax.Event, error)
	LastEvent(account string) (uint64, error)
	// Tentative returns the newest uncommitted events of an island node, after the given
	// tentative number.
	Tentative(account string, after uint64, limit int) ([]fax.Event, error)
}

// Presence provides the sessions on all live nodes.
type Presence interface {
	// ChangedSessions returns the keys of the sessions changed since change number after.
	// If known is false, any session may have changed.
	ChangedSessions(after uint64) (keys []string, last uint64, known bool)
	Session(key string) (presence.Session, bool)
	Sessions(account string) []presence.Session
	Lives(node string) bool
}

// Config configures a Notifier. All fields are required unless noted.
type Config struct {
	Node     string
	Cluster  Cluster
	Presence Presence
	Changed  func() (changed <-chan struct{}, stop func())
	// Hears returns the events that a session is allowed to see. It is called at the moment
	// of delivery, on every route.
	Hears func(s presence.Session, events []fax.Event) ([]fax.Event, error)
	// Secret returns the secret that authenticates a callback to a session's client.
	Secret func(session string) string
	// MayDial returns an error if this node must not dial a session's notification port.
	// CheckAddress implements the stateless part of the check.
	MayDial func(addr netip.AddrPort, home string) error
	// HomeAlone reports whether only a session's home node can reach its notification port.
	HomeAlone   func(addr netip.AddrPort, home string) bool
	Certificate func() tls.Certificate // proves that this node belongs to the cluster
	// Relay calls Relayed on a session's home node, for events that this node cannot
	// deliver.
	Relay func(ctx context.Context, home, key string, seqs []uint64) error
	// Word forwards clients' acknowledgements by calling Heard on their home node.
	Word func(ctx context.Context, home string, had []Had) error
	// Grace is how long a client is still called after its home node has gone down.
	Grace time.Duration
	// Told, if not nil, receives the latency of each delivered event.
	Told func(after time.Duration)
	// Dial connects to a notification port. If nil, TCP is used.
	Dial func(ctx context.Context, addr string) (net.Conn, error)
	Log  *slog.Logger
}

// Notifier delivers events to the cluster's sessions.
type Notifier struct {
	cfg    Config
	ctx    context.Context
	cancel context.CancelFunc
	done   sync.WaitGroup
	pool   *pool
	wakeup chan struct{} // signaled when a session attaches or a route fails

	committed committedQueue

	mu       sync.Mutex
	sessions map[string]*session          // by key
	accounts map[string]map[*session]bool // by case-folded account name
	dirty    map[string]bool              // case-folded accounts to check even if the ledger reports no change
	acks     map[string][]Had             // acknowledgements to forward, by home node
	wakes    wakes
	upTo     struct{ events, sessions uint64 } // last change numbers processed
}

// session is this node's delivery state for one client. The Notifier's mutex guards it.
type session struct {
	presence.Session
	caller        *caller   // nil until the first callback
	seen          uint64    // last event processed
	seenTentative uint64    // last tentative event processed
	called        []uint64  // events after seen that are already queued for a callback
	fallback      *fallback // nil unless the client is connected to this node
	wake          time.Time // next deadline; zero if none
	graceEnd      time.Time // when callbacks end; zero unless the home node is down
	causes        causes    // why callbacks from this node failed
}

func (s *session) callable() bool { return s.Addr.IsValid() && s.Fingerprint != "" }

// Open starts a Notifier.
func Open(cfg Config) *Notifier {
	if cfg.Dial == nil {
		cfg.Dial = dialTCP
	}
	ctx, cancel := context.WithCancel(context.Background())
	n := &Notifier{cfg: cfg, ctx: ctx, cancel: cancel, pool: newPool(MaxConnections, MaxDialing),
		wakeup: make(chan struct{}, 1), sessions: make(map[string]*session),
		accounts: make(map[string]map[*session]bool), dirty: make(map[string]bool), acks: make(map[string][]Had)}
	n.done.Go(n.loop)
	return n
}

// Close closes all callback connections and waits for them to end.
func (n *Notifier) Close() {
	n.cancel()
	n.done.Wait()
}

// loop calls poll whenever the cluster changes. It needs no rate limit: poll examines only
// what changed, and changes during a poll are coalesced.
func (n *Notifier) loop() {
	bell, stop := n.cfg.Changed()
	defer stop()
	for {
		timer := time.NewTimer(n.poll(time.Now()))
		select {
		case <-n.ctx.Done():
			timer.Stop()
			return
		case <-bell:
		case <-n.wakeup:
		case <-timer.C:
		}
		timer.Stop()
	}
}

// poll updates the sessions, dispatches new events and returns the time until the next
// deadline.
func (n *Notifier) poll(now time.Time) time.Duration {
	n.mu.Lock()
	n.syncSessionsLocked()
	n.callCommittedLocked()
	for account := range n.dirtyAccountsLocked() {
		for s := range n.accounts[account] {
			if err := errors.Join(n.dispatchNewLocked(s, now), n.tentativeLocked(s, now)); err != nil {
				n.dirty[account] = true
				n.cfg.Log.Error("cannot read an account's events; will retry the notification", "account", s.Account, "err", err)
			}
		}
	}
	pushes := n.dueLocked(now)
	next := n.wakes.next(now)
	n.mu.Unlock()
	for _, p := range pushes {
		n.push(p)
	}
	return next
}

// dirtyAccountsLocked returns and resets the set of accounts that may have new events.
func (n *Notifier) dirtyAccountsLocked() map[string]bool {
	dirty := n.dirty
	n.dirty = make(map[string]bool)
	changed, last, known := n.cfg.Cluster.ChangedEvents(n.upTo.events)
	n.upTo.events = last
	for _, account := range changed {
		dirty[account] = true
	}
	if !known {
		for account := range n.accounts {
			dirty[account] = true
		}
	}
	return dirty
}

// committedEvents returns an account's events with sequence numbers above afterSeq. It
// omits tentative events (created without quorum), which are numbered separately.
func (n *Notifier) committedEvents(account string, afterSeq uint64, limit int) ([]fax.Event, error) {
	events, err := n.cfg.Cluster.Events(account, afterSeq, limit)
	return slices.DeleteFunc(events, fax.Event.Tentative), err
}

func (n *Notifier) dispatchNewLocked(s *session, now time.Time) error {
	for {
		events, err := n.committedEvents(s.Account, s.seen, readAtOnce)
		if err != nil || len(events) == 0 {
			return err
		}
		for _, e := range events {
			s.seen = e.Seq
			n.dispatchLocked(s, e, now)
		}
		if len(events) < readAtOnce {
			return nil
		}
	}
}

// dispatchLocked starts delivering an event to a client. It calls the client back if the first
// attempt is this node's job (see dialsFirst). If the client is connected here, it also
// schedules a retry by another route.
func (n *Notifier) dispatchLocked(s *session, e fax.Event, now time.Time) {
	first := n.dialsFirst(s, e)
	if first && !s.wasCalled(e.Seq) {
		n.callLocked(s, e)
	}
	if s.fallback == nil {
		return
	}
	at := viaHandler
	switch {
	case !s.callable():
		at = viaConnection
	case first:
		at = viaHome
	}
	if at == viaHandler && !n.cfg.Presence.Lives(e.Node) {
		s.fallback.add(e, at, now)
	} else {
		s.fallback.add(e, at, now.Add(at.ackTimeout()))
	}
	n.wakeLocked(s, s.fallback.next())
}

func (n *Notifier) callLocked(s *session, e fax.Event) {
	if s.caller == nil {
		s.caller = newCaller(n, s.Session, &s.causes)
	}
	s.caller.enqueue(e)
}

// tentativeLocked dispatches the events that this node created without a quorum. Once
// committed, they are delivered again with their final sequence numbers, and the client
// deduplicates them by content.
func (n *Notifier) tentativeLocked(s *session, now time.Time) error {
	events, err := n.cfg.Cluster.Tentative(s.Account, s.seenTentative, readAtOnce)
	if err != nil || len(events) == 0 {
		return err
	}
	for _, e := range events {
		s.seenTentative = e.Seq
		if e.At >= s.Since {
			n.dispatchLocked(s, e, now)
		}
	}
	return nil
}
