package clientlib

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// maxRetries limits the retries of an idempotent request on new connections.
const maxRetries = 5

// Client is a session with a cluster. It is safe for concurrent use.
type Client struct {
	options    Options
	instanceID string // identifies this client among those of the session and the account
	feed       *feed
	changes    *changeNotifier
	reach      *reachTracker
	ctx        context.Context // cancelled when the session ends
	cancel     context.CancelFunc
	wg         sync.WaitGroup
	submitting sync.Map // for each document hash, the *submitter that may resume its upload

	renew chan struct{} // signals that the session token should be renewed

	mu        sync.Mutex
	conn      *conn
	changed   chan struct{} // closed and replaced when conn or endErr changes
	seeds     []string
	preferred preferredServer
	session   fax.Session
	lifecycle
}

type lifecycle struct {
	loggedIn bool
	closing  bool  // stops reconnecting
	endErr   error // why the session ended
}

func newClient(seeds []string, o Options) *Client {
	if len(o.Key) == 0 {
		o.Key = make([]byte, ed25519.SeedSize)
		rand.Read(o.Key)
	}
	ctx, cancel := context.WithCancel(context.Background())
	c := &Client{options: o, instanceID: NewID(), ctx: ctx, cancel: cancel, changed: make(chan struct{}), renew: make(chan struct{}, 1), seeds: seeds}
	c.feed, c.changes, c.reach = newFeed(), newChangeNotifier(), &reachTracker{onChange: o.OnReach, now: o.Reach}
	c.wg.Go(func() { c.feed.run(ctx, c.missed) })
	return c
}

// Close closes the connection and waits for the client's goroutines to stop. The session
// stays valid and can be resumed with its token.
func (c *Client) Close() error {
	c.finish(fax.Errorf(fax.Unavailable, "client is closed"))
	c.mu.Lock()
	cn := c.conn
	c.mu.Unlock()
	if cn != nil {
		cn.close()
	}
	if c.options.Listener != nil {
		_ = c.options.Listener.Close()
	}
	c.wg.Wait()
	return nil
}

// Session returns the current session, or the zero value before login.
func (c *Client) Session() fax.Session {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.session
}

// Key returns the session's private key. Another client needs it, as Options.Key, to resume
// the session. The key is never sent to a node.
func (c *Client) Key() []byte { return bytes.Clone(c.options.Key) }

// Fingerprint returns the fingerprint of the cluster CA that the client trusts.
func (c *Client) Fingerprint() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.options.Fingerprint
}

// Node returns the name of the connected node, or "" while reconnecting.
func (c *Client) Node() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn == nil || c.conn.ended() != nil {
		return ""
	}
	return c.conn.node
}

// Events returns the account's events, each once and in sequence order. The channel is
// closed when the session ends; Err gives the reason.
func (c *Client) Events() <-chan Delivery { return c.feed.out }

// Err returns the reason why the session ended. It returns nil while the session is active
// and after Logout.
func (c *Client) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.endErr == errLoggedOut {
		return nil
	}
	return c.endErr
}

// finish ends the session. Only the first reason is recorded.
func (c *Client) finish(why error) {
	c.mu.Lock()
	c.closing = true
	if c.endErr == nil {
		c.endErr = why
	}
	c.changeLocked()
	c.mu.Unlock()
	c.cancel()
}

func (c *Client) changeLocked() {
	close(c.changed)
	c.changed = make(chan struct{})
}

func (c *Client) setConn(cn *conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.setConnLocked(cn)
}

func (c *Client) setConnLocked(cn *conn) {
	c.conn = cn
	c.preferred.observe(cn)
	c.changeLocked()
}

// acquireConn returns the current connection, waiting if the client is reconnecting. The
// caller must release it with users.Done.
func (c *Client) acquireConn(ctx context.Context) (*conn, error) {
	for {
		c.mu.Lock()
		cn, changed, known, over := c.conn, c.changed, c.loggedIn, c.endErr
		ready := over == nil && known && cn != nil && cn.ended() == nil
		if ready {
			cn.users.Add(1) // under the lock, before the connection can be replaced
		}
		c.mu.Unlock()
		switch {
		case over != nil:
			return nil, over
		case !known:
			return nil, fax.Errorf(fax.BadLogin, "log in first")
		case ready:
			return cn, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// do runs fn on the current connection. If the connection is lost and idempotent is true, it
// retries fn after reconnecting.
func (c *Client) do(ctx context.Context, idempotent bool, fn func(*conn) error) error {
	for try := 0; ; try++ {
		cn, err := c.acquireConn(ctx)
		if err != nil {
			return err
		}
		err = fn(cn)
		cn.users.Done()
		if !idempotent || !isLost(err) || try == maxRetries {
			return err
		}
	}
}

// retryable is the argument to Client.do for idempotent requests.
const retryable = true

// ask sends a request that has a single response. It retries after a lost connection if the
// command is idempotent.
func ask[Q, A any](ctx context.Context, c *Client, cmd wire.Command[Q, A], q *Q) (answer A, err error) {
	err = c.exchange(ctx, cmd.Name, cmd.Again(q), cmd.Asked(q), cmd.Answered(&answer))
	return answer, err
}

// exchange is the part of ask that is not compiled again for each command.
func (c *Client) exchange(ctx context.Context, name string, retry bool, q, answer wire.Message) error {
	return c.do(ctx, retry, func(cn *conn) error { return cn.ask(ctx, name, q, answer) })
}

// do sends a request whose response is empty. It retries after a lost connection if the
// command is idempotent.
func do[Q any](ctx context.Context, c *Client, cmd wire.Command[Q, wire.Done], q *Q) error {
	return c.exchange(ctx, cmd.Name, cmd.Again(q), cmd.Asked(q), &wire.Done{})
}
