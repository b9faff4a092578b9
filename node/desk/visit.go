package desk

import (
	"context"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/books"
	"github.com/faxmesh/faxmesh/node/desk/drawers"
	"github.com/faxmesh/faxmesh/node/desk/news"
	"github.com/faxmesh/faxmesh/node/desk/people"
	"github.com/faxmesh/faxmesh/node/desk/reports"
	"github.com/faxmesh/faxmesh/node/desk/rules"
	"github.com/faxmesh/faxmesh/node/desk/sending"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/desk/tokens"
)

// Visit is the session handle of one authenticated connection. It offers all operations,
// and each operation checks the caller's rights on every call.
//
// A front end that wants notifications calls Stay, and Close when the connection ends.
type Visit struct {
	sending.Sending
	drawers.Drawers
	books.Library
	people.People
	rules.Rules
	reports.Reports

	desk   *Desk
	person access.Person

	mu      sync.Mutex
	session fax.Session
	leave   func(ended bool) // undoes Stay, or nil
}

// VisitOf returns a request handle for a session that Login has already opened.
func (d *Desk) VisitOf(s fax.Session) *Visit { return d.newVisit(s, nil) }

func (d *Desk) newVisit(s fax.Session, machineLocks policy.Rules) *Visit {
	v := &Visit{desk: d, session: s}
	v.person = access.Person{Office: d.officeFor(s), Caller: v}
	v.person.MachineLocks = machineLocks
	v.Sending, v.Drawers, v.Library = d.sending.For(v.person), d.drawers.For(v.person), d.books.For(v.person)
	v.People, v.Rules, v.Reports = d.people.For(v.person), d.rules.For(v.person), reports.Reports{Person: v.person}
	return v
}

// Session returns the current session data, which Renew changes.
func (v *Visit) Session() fax.Session {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.session
}

// Account returns the caller's account as it is in the ledger now. It returns an error if
// the session has ended.
func (v *Visit) Account() (fax.Account, error) { return v.desk.account(v.Session()) }

// CutOff reports whether this node currently has no quorum.
func (v *Visit) CutOff() bool { return v.desk.alone() }

// Client receives the notifications of a Visit. Its methods must not block: they fail if
// the client cannot accept more.
type Client = interface {
	// Push delivers the account's events. It is the fallback route: a client's notification
	// port, if any, is tried first.
	Push([]fax.Event) error
	// Changed reports changes made elsewhere. For profiles and address books it is a
	// coalesced hint, and the client calls Changes for details. For drawers it carries the
	// current counts.
	Changed(fax.Changed) error
	// Warn shows a notice to the user, or asks the client to renew its session.
	Warn(fax.Notice) error
	// End closes the connection because the session has ended.
	End(why error)
}

// sessionClient is the part of Client that receives session notices.
type sessionClient interface {
	Warn(fax.Notice) error
	End(why error)
}

// Stay subscribes client c to the session's notifications until v is closed.
func (v *Visit) Stay(c Client) {
	v.attend(c, v.attach(c), v.follow(c))
	if why := v.Session().PortRefused; why != "" {
		_ = c.Warn(fax.Notice{Text: why + "; notifications arrive over this connection instead", At: now()}) // fails only if the client is gone
	}
}

// attend marks c as connected and subscribes it to session notices, such as expiry warnings,
// but not to fax events. Close undoes this and runs cleanups.
func (v *Visit) attend(c sessionClient, cleanups ...func()) {
	gone, left := v.markConnected(), v.addConn(c)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.leave = func(ended bool) {
		for _, stop := range cleanups {
			stop()
		}
		left()
		gone(ended)
	}
}

// Close releases the Visit when its connection ends. If closedByClient is true, nodes stop
// calling the client's notification port. The session survives for SessionGrace, so a client
// that reconnects to any node misses nothing.
func (v *Visit) Close(closedByClient bool) {
	v.mu.Lock()
	leave := v.leave
	v.leave = nil
	v.mu.Unlock()
	if leave != nil {
		leave(closedByClient)
	}
}

// attach registers the client with the notifier. A script without the status scope receives
// no events.
func (v *Visit) attach(c Client) (stop func()) {
	if _, err := v.person.WhoFor(fax.ScopeStatus, 0); fax.KindOf(err) == fax.NotAllowed && err != nil {
		return func() {}
	}
	s := v.Session()
	return v.desk.cfg.Notifier.Attach(s.ID, s.Run, s.Account, s.Last, func(events []fax.Event) error {
		a, err := v.person.WhoFor(fax.ScopeStatus, 0) // the session may have ended at another node
		if err != nil {
			return err
		}
		return c.Push(sight.WithinScopes(a, events))
	})
}

func (v *Visit) markConnected() (gone func(ended bool)) {
	d, s := v.desk, v.Session()
	d.clients.Come(s.ID, s.Run)
	return func(ended bool) {
		if p, changed := d.clients.Leave(s.ID, s.Run, ended); changed {
			if err := d.cfg.Cluster.PutSession(p); err != nil {
				d.office.Log.Warn("cannot remove the notification address of a disconnected client", "session", s.ID, "err", err)
			}
		}
	}
}

// addConn registers the connection, so that the desk can warn the user and close it when
// the session ends.
func (v *Visit) addConn(c sessionClient) (left func()) {
	d, s := v.desk, v.Session()
	proved := func() bool {
		t, _, _, err := tokens.Read(s.Token)
		return err == nil && d.tokens.Receipted(t, s.Holder)
	}
	x := &connection{s.Run, s.ByToken, proved, c.Warn, c.End}
	d.sessions.edit(s.ID, func(g *localSession) {
		if g.conns == nil {
			g.conns = make(map[*connection]struct{})
		}
		g.conns[x] = struct{}{}
	})
	if _, err := v.Account(); fax.KindOf(err) == fax.BadLogin && err != nil { // the session ended before the connection was registered
		go c.End(err)
	}
	return func() { d.sessions.edit(s.ID, func(g *localSession) { delete(g.conns, x) }) }
}

func (v *Visit) follow(c Client) (stop func()) {
	a, err := v.person.Who(0)
	if err != nil {
		return func() {}
	}
	_, cabinets, err := drawers.CountsOf(v.desk.office, a)
	if err != nil {
		v.desk.office.Log.Error("cannot read the fax counts for a session", "account", a.Name, "err", err)
	}
	return v.desk.news.Follow(news.Follower{Client: v.person.Client(), Owner: a.Roams(), Cabinets: cabinets, Concerns: v.visibleChanges, Push: c.Changed})
}

// visibleChanges builds the client's notification about changed address books, profile and fax
// counts. It omits books that the account may not read. If fax counts changed, cabinets is as
// returned by drawers.CountsOf.
func (v *Visit) visibleChanges(changed []record.Book) (c fax.Changed, cabinets []string, err error) {
	a, err := v.person.Who(0)
	if err != nil {
		return c, nil, err
	}
	readable, _, err := v.desk.books.Readable(a)
	if err != nil {
		return c, nil, err
	}
	for _, b := range changed {
		switch b {
		case news.Counts:
			if c.Counts, cabinets, err = drawers.CountsOf(v.desk.office, a); err != nil {
				return c, nil, err
			}
		case record.Profile(a.Roams()):
			c.Profile = true
		}
		for _, named := range readable {
			if named.Book == b {
				c.Books = append(c.Books, named.Name)
			}
		}
	}
	return c, cabinets, nil
}

// Active records user activity, which resets the idle timeout.
func (v *Visit) Active() {
	v.desk.sessions.edit(v.Session().ID, func(g *localSession) { g.active, g.warned = time.Now(), time.Time{} })
}

// Await waits, for at most access.Staleness, until this node's ledger has the account's event
// eventSeq. A client that another node notified of a fax can then find the fax here.
func (v *Visit) Await(ctx context.Context, eventSeq uint64) {
	o, account := v.desk.office, v.Session().Account
	o.Await(ctx, access.Staleness, func() bool {
		last, err := o.Ledger.LastEvent(account)
		return err != nil || last >= eventSeq
	})
}

// Ack records that the client has received the given events, over this connection or by
// callback.
func (v *Visit) Ack(_ context.Context, seqs []uint64) error {
	if _, err := v.person.WhoFor(fax.ScopeStatus, 0); err != nil {
		return err
	}
	s := v.Session()
	v.desk.cfg.Notifier.Ack(s.ID, s.Run, seqs)
	return nil
}

// Passage returns a handover token: the encrypted session token, with which a web page can
// continue at another node.
func (v *Visit) Passage() (string, error) { return v.desk.tokens.Passage(v.Session().Token) }
