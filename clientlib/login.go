package clientlib

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Reconnection backoff. It is randomized so that the clients of a failed node do not all
// return at once.
const (
	minBackoff = 250 * time.Millisecond
	maxBackoff = 15 * time.Second
	// reportedBackoff selects the round of attempts, the fifth, after which an outage is reported.
	reportedBackoff = 16 * minBackoff
	loginTimeout    = 45 * time.Second // for one login while reconnecting
)

var errLoggedOut = errors.New("client has logged out; create a new client with Dial")

// Login opens a session.
func (c *Client) Login(ctx context.Context, account, password string) (fax.Session, error) {
	return c.open(ctx, wire.Login{Account: account, Password: password})
}

// Resume reopens a session with its token, at any node.
func (c *Client) Resume(ctx context.Context, token string) (fax.Session, error) {
	return c.open(ctx, wire.Login{Token: token})
}

func (c *Client) open(ctx context.Context, q wire.Login) (fax.Session, error) {
	c.mu.Lock()
	cn, known, over := c.conn, c.loggedIn, c.endErr
	c.mu.Unlock()
	switch {
	case over != nil:
		return fax.Session{}, over
	case known:
		return fax.Session{}, fax.Errorf(fax.Conflict, "client is already logged in; log out first")
	}
	session, err := c.loginAt(ctx, cn, q)
	if isLost(err) { // the node closed the idle connection before the user logged in
		if cn, err = c.connect(ctx, c.seeds, headStart); err != nil {
			return fax.Session{}, err
		}
		c.setConn(cn)
		session, err = c.loginAt(ctx, cn, q)
		if q.New != "" && fax.KindOf(err) == fax.BadLogin { // the password was changed before the connection was lost
			q.Password, q.New = q.New, ""
			session, err = c.loginAt(ctx, cn, q)
		}
	}
	if err != nil {
		return fax.Session{}, err
	}
	if !c.begin(session, fax.IsAPIToken(q.Token)) {
		return fax.Session{}, fax.Errorf(fax.Conflict, "login failed: another goroutine logged in or closed this client at the same time")
	}
	c.reportExpired(session, c.options.After)
	select {
	case <-c.feed.caughtUp: // no event can be missed from here on
	case <-c.ctx.Done():
	case <-ctx.Done():
	}
	return session, nil
}

// begin starts the session's goroutines. It returns false if the client is already logged
// in or closed.
func (c *Client) begin(session fax.Session, byAPIToken bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.loggedIn || c.endErr != nil {
		return false
	}
	c.loggedIn = true
	after := session.Last
	if c.options.After != nil {
		after = min(after, *c.options.After)
	}
	c.feed.start(after, session.Newest)
	c.setSessionLocked(session)
	c.wg.Go(c.maintainConn)
	if !byAPIToken { // such a session gets no callbacks, so there is no redelivery to stop
		c.wg.Go(c.acknowledge)
	}
	c.wg.Go(c.renewLoop)
	return true
}

func (c *Client) setSessionLocked(session fax.Session) {
	c.session = session
	if l := c.options.Listener; l != nil {
		l.serve(c.options.Fingerprint, session.Secret, c.feed.offer, c.options.Logger)
	}
}

func (c *Client) loginAt(ctx context.Context, cn *conn, q wire.Login) (fax.Session, error) {
	q.Client, q.Authority, q.Run = c.options.Program, c.Fingerprint(), c.instanceID
	q.Origin, q.Locks = c.origin(cn), c.options.Locks
	if cn.binding != nil { // the connection uses TLS
		q.Prove(ed25519.NewKeyFromSeed(c.options.Key), cn.binding)
	}
	if l := c.options.Listener; l != nil {
		q.Callback = l.callback()
	}
	cn.logins.Add(1)
	defer cn.logins.Add(-1)
	var answer wire.Session
	if err := cn.ask(ctx, wire.AskLogin.Name, &q, &answer); err != nil {
		return fax.Session{}, err
	}
	if err := c.adoptCA(answer.Session.Authority); err != nil {
		return fax.Session{}, err
	}
	cn.features.Store(new(wire.FeaturesOf(answer.Session)))
	if err := cn.checkFeatures(&q); err != nil { // the node's features are known only now
		return fax.Session{}, err
	}
	cn.submissions.Store(answer.Session.Submissions)
	cn.otherSite.Store(readsAtOtherSite(answer.Session, q.Origin))
	return answer.Session, nil
}

// maintainConn reconnects when the connection is lost or silent, and returns to the preferred
// server when it recovers, until the session ends.
func (c *Client) maintainConn() {
	for {
		c.mu.Lock()
		cn := c.conn
		c.mu.Unlock()
		back, stop := c.failbackTimer(cn)
		select {
		case <-cn.done:
			stop()
		case silence := <-cn.silent:
			stop()
			c.leaveSilent(silence, cn)
			continue
		case <-back:
			c.failBack(cn)
			continue
		case <-c.ctx.Done():
			stop()
			return
		}
		cn.close()
		c.options.Logger.Info("connection lost", "node", cn.node, "err", cn.ended())
		if err := cn.ended(); fax.KindOf(err) == fax.BadLogin { // the node ended the session
			c.finish(err)
			return
		}
		if !c.reconnect(cn.node) {
			return
		}
	}
}

// leaveSilent moves the session to another node, if one completes a handshake before silence is
// cancelled. If the client's own link has stalled, none does, and the client stays.
func (c *Client) leaveSilent(silence context.Context, oldConn *conn) {
	c.mu.Lock()
	closing, nodes := c.closing, c.session.Nodes
	c.mu.Unlock()
	others := slices.DeleteFunc(c.addresses(oldConn.node), func(addr string) bool {
		listed := slices.ContainsFunc(nodes, func(n fax.Node) bool { return n.Name == oldConn.node && n.ClientAddr == addr })
		return listed || addr == oldConn.endpoint.name // handshakes would add to the load of a busy node
	})
	if closing || len(others) == 0 {
		return
	}
	cn, err := c.connect(silence, others, reconnectHeadStart)
	if err == nil {
		err = c.resumeOn(cn)
	}
	if err != nil {
		c.options.Logger.Info("the node is slow to respond, and no other node took over the session", "node", oldConn.node, "err", err)
		return
	}
	c.options.Logger.Info("moved the session from a node that does not respond", "from", oldConn.node, "node", cn.node)
	if silence.Err() == nil {
		oldConn.abort(errKeepalive) // its requests are retried
	}
	c.retire(oldConn)
}

// reconnect tries all nodes with exponential backoff, leaving the node that just
// disconnected for last. It returns false if the session has ended.
func (c *Client) reconnect(lostNode string) bool {
	for wait := minBackoff; ; wait = min(2*wait, maxBackoff) {
		select {
		case <-time.After(rand.N(wait)):
		case <-c.ctx.Done():
			return false
		}
		for addrs := c.addresses(lostNode); len(addrs) > 0; {
			cn, err := c.connect(c.ctx, addrs, reconnectHeadStart)
			if err == nil {
				addrs = slices.DeleteFunc(addrs, func(addr string) bool { return addr == cn.endpoint.name })
				err = c.resumeOn(cn)
			} else {
				addrs = nil
			}
			if err == nil {
				return true
			}
			if c.ctx.Err() != nil {
				return false
			}
			if fax.KindOf(err) == fax.BadLogin {
				c.finish(err)
				return false
			}
			c.options.Logger.Info("cannot resume the session at another node yet; will retry", "err", err)
			if wait == reportedBackoff && len(addrs) == 0 {
				c.options.Logger.Warn("the connection was lost and no node is available; still trying", "err", err)
			}
		}
	}
}

func (c *Client) resumeOn(cn *conn) error {
	ctx, cancel := context.WithTimeout(c.ctx, loginTimeout)
	defer cancel()
	session, err := c.loginAt(ctx, cn, wire.Login{Token: c.Session().Token})
	if err == nil && session.AloneBecause == fax.AloneDisk && c.Node() != "" { // the present connection is better
		err = fmt.Errorf("node %s cannot write to its disk", cn.node)
	}
	if err != nil {
		cn.close()
		return err
	}
	c.mu.Lock()
	left := c.closing
	if !left {
		c.setSessionLocked(session)
		c.setConnLocked(cn)
	}
	c.mu.Unlock()
	if left {
		cn.close()
		return errLoggedOut
	}
	c.reportExpired(session, new(c.feed.newest()))
	c.feed.resume(session.Last, session.Newest)
	return nil
}

func (c *Client) reportExpired(s fax.Session, after *uint64) {
	if after == nil || *after >= s.Last || s.Last-*after <= fax.EventsKept {
		return
	}
	const leap = 100_000_000 // event numbers rise by more than this after a restore
	if s.Last-*after > leap {
		c.handleNotice(fax.Notice{Text: "the cluster has been restored or recovered, and recent changes may be undone; check the inbox and the status of your faxes"})
		return
	}
	c.handleNotice(fax.Notice{Text: fmt.Sprintf("%d missed events have expired, because servers store only the last %d; check the inbox and the status of your faxes",
		s.Last-*after-fax.EventsKept, fax.EventsKept)})
}

// addresses returns the addresses to try when reconnecting: the cluster's nodes in random
// order, then the node that just disconnected, then the addresses passed to Dial.
func (c *Client) addresses(lostNode string) []string {
	session := c.Session()
	nodes := slices.Clone(session.Nodes)
	rand.Shuffle(len(nodes), func(i, k int) { nodes[i], nodes[k] = nodes[k], nodes[i] })
	var list, last []string
	for _, n := range nodes {
		switch {
		case n.ClientAddr == "":
		case n.Name == lostNode:
			last = append(last, n.ClientAddr)
		default:
			list = append(list, n.ClientAddr)
		}
	}
	list = append(list, last...)
	for _, seed := range c.seeds {
		if !slices.Contains(list, seed) {
			list = append(list, seed)
		}
	}
	return list
}

// Logout ends the session permanently. The client cannot be used afterwards.
func (c *Client) Logout(ctx context.Context) error {
	cn, err := c.acquireConn(ctx)
	if err != nil {
		return err
	}
	c.mu.Lock()
	c.closing = true
	c.mu.Unlock()
	defer cn.users.Done()
	err = cn.ask(ctx, wire.AskLogout.Name, &wire.Done{}, &wire.Done{})
	c.finish(errLoggedOut)
	return err
}
