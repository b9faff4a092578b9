package clientconn

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

type state uint8

const (
	hello state = iota // login is the only command
	loggedIn
	closed // no more responses are sent
)

// errProtocol marks a protocol violation by the client.
var errProtocol = errors.New("protocol violation")

// conn is one client's connection. Only the reading goroutine uses the fields state and
// last. Each request in progress has its own goroutine.
type conn struct {
	server  *Server
	visit   fullVisit // nil before login
	peer    netip.AddrPort
	log     *slog.Logger
	link    *wire.Link
	binding []byte // see wire.Binding
	state   state
	counted bool   // admission counts it as logged in
	last    uint32 // highest stream ID so far; IDs must increase

	pending *pendingConn // admission slot before login
	wg      sync.WaitGroup

	transfers chan struct{} // semaphore for concurrent transfers
	lists     chan struct{} // semaphore for concurrent list responses

	mu      sync.Mutex
	streams map[uint32]*stream
}

// serve handles the connection until it ends. It returns nil for a normal end, and
// otherwise the reason why the server closed it.
func (c *conn) serve(raw net.Conn) error {
	until := time.Now().Add(wire.HandshakeTimeout)
	stop := context.AfterFunc(c.server.ctx, func() { _ = raw.Close() })
	secure, err := c.handshake(raw, until)
	stop()
	if err != nil {
		_ = raw.Close()
		return c.unlessClosing(ignoreDisconnect(err))
	}
	ctx, cancel := context.WithCancel(c.server.ctx)
	c.link = wire.NewLink(secure, time.Now().Add(wire.LoginTimeout))
	stop = context.AfterFunc(*c.server.welcome.Load(), func() {
		if c.server.ctx.Err() != nil {
			c.goAway(fax.Errorf(fax.Unavailable, "this node is stopping: reconnect to another node"))
		}
		_ = c.link.Drain()
	})
	defer stop()

	err = c.login(ctx)
	if err == nil {
		c.visit.Stay(c)
		err = c.readLoop(ctx)
		c.visit.Close(errors.Is(err, io.EOF))
	}
	c.state = closed
	cancel()
	c.endStreams()
	c.wg.Wait()
	if errors.Is(err, errProtocol) || errors.Is(err, wire.ErrFrame) {
		c.goAway(fax.Errorf(fax.Invalid, "%v", err))
	}
	_ = c.link.Drain()
	return c.unlessClosing(ignoreDisconnect(err))
}

func (c *conn) handshake(raw net.Conn, until time.Time) (net.Conn, error) {
	if err := raw.SetDeadline(until); err != nil {
		return nil, err
	}
	secure := tls.Server(raw, c.server.tls)
	if err := secure.HandshakeContext(c.server.ctx); err != nil {
		return nil, fmt.Errorf("tls: %w", err)
	}
	var err error
	if c.binding, err = wire.Binding(secure.ConnectionState()); err != nil {
		return nil, err
	}
	preface, err := wire.ReadPreface(secure)
	if err != nil {
		return nil, err
	}
	answer := wire.NewAnswer(preface)
	if err := answer.Write(secure); err != nil {
		return nil, err
	}
	if answer.Version == 0 {
		return nil, fmt.Errorf("no common protocol version: the client supports %d to %d, this node %d to %d",
			preface.Min, preface.Max, wire.MinVersion, wire.MaxVersion)
	}
	return secure, raw.SetDeadline(time.Time{})
}

func (c *conn) readLoop(ctx context.Context) error {
	for {
		f, err := c.link.Read()
		if err != nil {
			return err
		}
		switch f.Type {
		case wire.REQ:
			err = c.request(ctx, f)
		case wire.DATA, wire.WINDOW:
			err = c.deliver(f)
		case wire.CANCEL:
			c.cancelStream(f.Stream)
		default:
			err = fmt.Errorf("%w: clients must not send %s", errProtocol, f.Type)
		}
		if err != nil {
			return err
		}
	}
}

// Push sends unsolicited events without blocking.
func (c *conn) Push(events []fax.Event) error {
	frames, err := wire.Pushes(events)
	if err != nil {
		return err
	}
	for _, f := range frames {
		if err := c.link.TrySend(f); err != nil {
			return err
		}
	}
	return nil
}

// Warn sends a notice for the user without blocking.
func (c *conn) Warn(n fax.Notice) error {
	f, err := wire.NoticeFrame(n)
	if err != nil {
		return err
	}
	return c.link.TrySend(f)
}

func (c *conn) Changed(changed fax.Changed) error {
	f, err := wire.PushChanged(changed)
	if err != nil {
		return err
	}
	return c.link.TrySend(f)
}

// End closes the connection because its session has ended. Pending single-response requests
// are answered first: one of them, such as a password change, may have ended the session, and
// the client must learn that it succeeded.
func (c *conn) End(why error) {
	c.awaitUnary()
	c.goAway(why)
	_ = c.link.Drain()
}

// goAway sends the client the reason for closing, on a best-effort basis.
func (c *conn) goAway(why error) {
	_ = c.link.TrySend(wire.Frame{Type: wire.GOAWAY, Payload: wire.Fail(why)})
}

// leave stops counting the connection against the server's Limits.
func (c *conn) leave() {
	if c.counted {
		c.server.admit.retire()
		return
	}
	c.server.admit.leave(c.pending)
}

// unlessClosing suppresses errors caused by the server's shutdown.
func (c *conn) unlessClosing(err error) error {
	if c.server.ctx.Err() != nil {
		return nil
	}
	return err
}

func ignoreDisconnect(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, net.ErrClosed) || fault.HungUp(err) || errors.Is(err, errLoggedOut) || errors.Is(err, errSignOnPending) {
		return nil
	}
	return err
}
