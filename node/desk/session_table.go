package desk

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/lookup"
)

// Presence reports which sessions are logged in at which nodes.
type Presence interface {
	Sessions() []presence.Session
	// Active returns the result of Desk.Actives at the given node.
	Active(ctx context.Context, node string) (map[string]fax.Millis, error)
	IsLeader() bool
	// Alone reports whether this node has no quorum.
	Alone() bool
	// Resting reports whether this node has suspended replication because its disk is full.
	Resting() bool
	// EraseRoaming deletes a profile and a personal address book cluster-wide.
	EraseRoaming(owner string) error
}

// Seating is the session policy: who may log in, and for how long. A zero duration means no
// limit.
type Seating struct {
	Presence Presence
	InUse    ledger.InUse  // how to handle a login to an account that is in use
	Idle     time.Duration // idle timeout
	Life     time.Duration // maximum session lifetime, from the login
	Visitors *Visitors     // nil: visitors are not allowed
	// VisitorLimits applies if Visitors is nil but the cluster's policy allows visitors.
	VisitorLimits Visitors

	browserIdle time.Duration // see agreed.BrowserIdleLimit
}

// of returns the policy with the idle timeout that applies to g.
func (s Seating) of(g *localSession) Seating {
	if g.client == fax.WebClient && g.account.Key == "" && s.browserIdle > 0 && (s.Idle == 0 || s.browserIdle < s.Idle) {
		s.Idle = s.browserIdle
	}
	return s
}

// Visitors holds the limits on visitors.
type Visitors struct {
	Most      int           // concurrent visitors
	MostNear  int           // concurrent visitors from one address
	PerMinute int           // new visitors
	Grace     time.Duration // how long a visitor without a connection stays logged in
}

// enforcePolicy sets the session policy and starts its monitors and the desk's housekeeping. Without it,
// sessions are unlimited and visitors are refused.
func (d *Desk) enforcePolicy(s Seating) {
	d.sessions.presence, d.sessions.own = s.Presence, s
	d.sessions.inForce.Store(&s) // until the first login or check reads the ledger
	ctx, cancel := context.WithCancel(context.Background())
	d.sessions.stop = cancel
	d.sessions.work.Go(func() { d.watchRevocations(ctx) })
	d.sessions.work.Go(func() { d.watchKeys(ctx) })
	runner, missed := d.cfg.Tasks, map[string]orphanSlot{}
	runner.Log = d.cfg.Log
	for _, t := range []chore.Chore{
		{Name: "end-expired-sessions", Every: checkInterval, Step: d.checkSessions},
		{Name: "free-single-logins", Every: sweepInterval, Step: func(ctx context.Context) error { return d.sweep(ctx, missed, time.Now()) }},
		{Name: "erase-visitors", Every: sweepInterval, Step: d.visitorEraser()},
		{Name: "disable-leavers", When: d.leads, Every: sweepInterval, Step: d.signOnChecker()},
		lookup.Chore(d.drawers.Lookups),
	} {
		d.sessions.work.Go(func() { runner.Run(ctx, t) })
	}
}

func (d *Desk) leads() bool { return d.sessions.presence.IsLeader() && !d.alone() }

// sessionTable holds this node's sessions and the session policy.
type sessionTable struct {
	presence Presence
	stop     context.CancelFunc
	work     sync.WaitGroup

	updating sync.Mutex              // guards own, and orders the updates of inForce
	own      Seating                 // from this node's settings
	inForce  atomic.Pointer[Seating] // own with the cluster's policy applied

	lookalikes naming.Known

	mu   sync.Mutex
	byID map[string]*localSession // by session id
}

// localSession is the state of a session at this node.
type localSession struct {
	id      string
	account fax.Account
	remote  string
	client  string
	started time.Time // time of the login, at any node
	active  time.Time // time of the last request
	warned  time.Time // time of the expiry warning, or zero
	slot    uint64    // log index at which its slot was acquired, or 0
	gone    bool      // disconnected for longer than its grace period
	conns   map[*connection]struct{}
}

type connection struct {
	run      string      // the client's run id
	byToken  fax.Millis  // see fax.Session
	hasProof func() bool // reports whether the session has a valid login proof
	warn     func(fax.Notice) error
	end      func(error)
}

func (s *sessionTable) close() {
	if s.stop != nil {
		s.stop()
	}
	s.work.Wait()
}

// needsSlot reports whether the account's sessions need a slot: a ledger record (see
// ledger.TakeSeat) that marks the account as in use.
func (s *sessionTable) needsSlot(a fax.Account) bool {
	if a.Key != "" {
		return false // a script must not lock users out
	}
	return a.Visitor || s.limits().InUse != ledger.InUseAllow
}

// grace returns how long a session survives without a connection.
func (s *sessionTable) grace(visitor bool) time.Duration {
	if v := s.limits().Visitors; visitor && v != nil && v.Grace > 0 {
		return v.Grace
	}
	return SessionGrace
}

func (s *sessionTable) put(g localSession) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byID == nil {
		s.byID = make(map[string]*localSession)
	}
	if old := s.byID[g.id]; old != nil {
		g.conns = old.conns
	}
	s.byID[g.id] = &g
}

func (s *sessionTable) remove(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.byID, id)
}

func (s *sessionTable) all() []localSession {
	return s.filter(func(*localSession) bool { return true })
}

// filter returns copies of the sessions for which match returns true. It calls match with the
// lock held.
func (s *sessionTable) filter(match func(*localSession) bool) (list []localSession) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range s.byID {
		if match(g) {
			list = append(list, *g)
		}
	}
	return list
}

func (s *sessionTable) edit(id string, change func(*localSession)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if g := s.byID[id]; g != nil {
		change(g)
	}
}

// setSlot records the slot of a session. It returns false if the session has left this node.
func (s *sessionTable) setSlot(id string, slot uint64) (present bool) {
	s.edit(id, func(g *localSession) { g.slot, present = slot, !g.gone })
	return present
}

// markGone records that a session has left this node, and returns it with its latest slot.
func (s *sessionTable) markGone(id string) (last localSession, known bool) {
	s.edit(id, func(g *localSession) {
		g.gone = true
		last, known = *g, true
	})
	return last, known
}

func (s *sessionTable) find(id string) (localSession, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if g := s.byID[id]; g != nil {
		return *g, true
	}
	return localSession{}, false
}

func (s *sessionTable) connsOf(id string) (conns []*connection) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if g := s.byID[id]; g != nil {
		for x := range g.conns {
			conns = append(conns, x)
		}
	}
	return conns
}

// takeSlot marks the account as in use by session g, if the policy requires that (see
// needsSlot). It returns the Raft index of that change, or 0 if none was made.
func (d *Desk) takeSlot(ctx context.Context, g localSession, resumed bool) (logIndex uint64, err error) {
	s := &d.sessions
	if !s.needsSlot(g.account) {
		return 0, nil
	}
	r, err := d.office.Propose(ctx, ledger.TakeSeat{ID: g.id, Account: g.account.Name, Epoch: g.account.Epoch, Node: d.office.Node, Remote: g.remote, Client: g.client,
		InUse: s.limits().InUse, Late: resumed, Since: fax.At(g.started), At: now()})
	switch kind := fax.KindOf(err); {
	case err == nil:
	case kind == fax.NotFound: // the visitor has left
		return 0, errSessionInvalid
	case kind == fax.Unavailable:
		return 0, d.checkInUseLocally(g)
	case kind == fax.Conflict:
		d.refusedWithin(d.limits.passwords, g.account.Name, g.remote, err.Error())
	}
	return r.Index, err
}

// checkInUseLocally refuses a second login to an account that allows only one, as far as a
// node without quorum can tell. A wrongly accepted session ends when the node rejoins.
func (d *Desk) checkInUseLocally(g localSession) error {
	if d.sessions.limits().InUse != ledger.InUseRefuse {
		return nil
	}
	candidates := d.sessions.presence.Sessions
	if index, ok := d.sessions.presence.(sessionIndex); ok {
		candidates = func() []presence.Session { return index.SessionsOf(g.account.Name) }
	}
	for _, p := range candidates() {
		if p.ID != g.id && fax.Fold(p.Account) == fax.Fold(g.account.Name) {
			return fax.Errorf(fax.Conflict, "the account %s is in use: logged in at node %s from %s since %s; log out there, or wait until that session has ended",
				p.Account, p.Node, p.Remote.Addr(), p.Since.Time().UTC().Format("2006-01-02 15:04 MST"))
		}
	}
	return nil
}

// releaseSlot marks an account as no longer in use after its session g has left this node,
// unless g was resumed meanwhile.
func (d *Desk) releaseSlot(g localSession) {
	if g.slot == 0 {
		return
	}
	leave := ledger.LeaveSeat{ID: g.id, Account: g.account.Name, Taken: g.slot, Why: "the client disconnected", Node: d.office.Node, At: now()}
	ctx, cancel := context.WithTimeout(context.Background(), access.ProposeTimeout)
	defer cancel()
	_, err := d.office.Propose(ctx, leave)
	if err == nil || fax.KindOf(err) == fax.Conflict {
		return
	}
	if err := d.cfg.Cluster.Keep(leave); err != nil {
		d.office.Log.Error("cannot free a single-login account for a new login after its client disconnected; the cluster leader will do so later", "session", g.id, "err", err)
	}
}

// dismiss removes an ended session and closes its connections. It skips a session that is
// logging out here, because Logout must first respond to the client.
func (d *Desk) dismiss(id string, why error) {
	if d.logouts.has(id) {
		return
	}
	d.clear(id, func(*connection) bool { return true }, why)
	d.office.Log.Info("session ended", "session", id, "why", why)
}

// clear removes the local state of an ended session and closes those of its connections for
// which match returns true.
func (d *Desk) clear(id string, match func(*connection) bool, why error) {
	conns := d.sessions.connsOf(id)
	for _, run := range d.clients.Forget(id) {
		d.cfg.Cluster.DropSession(presence.Key(id, run))
	}
	d.uploads.Drop(id)
	d.sessions.remove(id)
	for _, x := range conns {
		if match(x) {
			go x.end(why)
		}
	}
}
