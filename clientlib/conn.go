package clientlib

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// maxUnread limits the unread response bytes buffered for one request.
const maxUnread = 8 << 20

// errEnded closes the queue of a finished or abandoned call.
var errEnded = errors.New("request has ended")

// conn is a connection to one node. Any goroutine may send requests; a single reader
// dispatches the responses.
type conn struct {
	node     string
	endpoint endpoint // the endpoint that was dialled
	local    net.Addr
	remote   net.Addr
	link     *wire.Link
	binding  []byte       // TLS channel binding; see wire.Binding
	raw      *trackedConn // the connection under TLS
	window   int64
	feed     *feed
	notice   func(fax.Notice)
	changes  *changeNotifier
	done     chan struct{} // closed when the reader exits

	users     sync.WaitGroup // Client.do calls in progress
	uploads   atomic.Int32   // uploads that are sending data
	logins    atomic.Int32   // logins in progress
	requested chan struct{}  // signalled when a request starts

	// silent receives a context when a ping is overdue. The context is cancelled when data
	// arrives or the connection ends.
	silent chan context.Context

	features    atomic.Pointer[[]string] // see wire.Features; nil before login
	submissions atomic.Bool              // see fax.Session
	otherSite   atomic.Bool              // see readsAtOtherSite

	opening sync.Mutex // guards next and keeps requests in ID order
	next    uint32

	mu       sync.Mutex
	calls    map[uint32]*call
	goaway   error // reason from the node's GOAWAY
	abortErr error // reason passed to abort
	err      error // why the connection ended
}

// call is a request in flight.
type call struct {
	id     uint32
	conn   *conn
	queue  *wire.Queue
	failed atomic.Bool // the node has ended the request with an ERR frame
}

// lostError means that the connection ended before the response arrived. Its error kind
// comes from the node's GOAWAY frame, or is Unavailable.
type lostError struct{ err error }

func (e *lostError) Error() string { return e.err.Error() }

func (e *lostError) Unwrap() error { return e.err }

func isLost(err error) bool {
	var lost *lostError
	return errors.As(err, &lost)
}

func newConn(secure net.Conn, raw *trackedConn, node string, answer wire.Answer, events *feed, notice func(fax.Notice), roamed *changeNotifier) *conn {
	c := &conn{
		node:      node,
		local:     secure.LocalAddr(),
		remote:    secure.RemoteAddr(),
		link:      wire.NewLink(secure, time.Time{}),
		raw:       raw,
		window:    int64(answer.Window),
		feed:      events,
		notice:    notice,
		changes:   roamed,
		done:      make(chan struct{}),
		requested: make(chan struct{}, 1),
		silent:    make(chan context.Context),
		calls:     map[uint32]*call{},
	}
	c.link.Trust() // TLS has authenticated the peer as a cluster node
	go c.read()
	return c
}

func (c *conn) close() {
	_ = c.link.Close()
	<-c.done
}

func (c *conn) read() {
	defer close(c.done)
	for {
		f, err := c.link.Read()
		if err == nil {
			err = c.dispatch(f)
		}
		if err != nil {
			_ = c.link.Close()
			c.end(err)
			return
		}
	}
}

func (c *conn) dispatch(f wire.Frame) error {
	switch f.Type {
	case wire.RES, wire.ERR, wire.DATA, wire.WINDOW:
		c.mu.Lock()
		cl := c.calls[f.Stream]
		c.mu.Unlock()
		if cl == nil {
			return nil // the call was abandoned
		}
		if err := cl.queue.Put(f); err != nil && !errors.Is(err, errEnded) {
			return err
		}
		return nil
	case wire.PUSH:
		var e wire.Events
		if err := wire.CheckThenDecode(f.Payload, &e); err != nil {
			return err
		}
		c.feed.offer(e.Events, ViaConnection, c.node)
		if e.Changed != nil {
			c.changes.add(*e.Changed)
		}
		return nil
	case wire.NOTICE:
		var n wire.Notice
		if err := wire.CheckThenDecode(f.Payload, &n); err != nil {
			return err
		}
		if c.notice != nil {
			c.notice(n.Notice)
		}
		return nil
	case wire.GOAWAY:
		why := decodeFailure(f.Payload)
		c.mu.Lock()
		c.goaway = why
		c.mu.Unlock()
		return why
	}
	return fmt.Errorf("%w: unexpected %s frame from the node", wire.ErrFrame, f.Type)
}

func (c *conn) end(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.goaway != nil {
		err = c.goaway
	} else {
		err = cmp.Or(c.abortErr, err)
		err = fmt.Errorf("%w: %w", fax.Errorf(fax.Unavailable, "the connection to node %s was lost", c.node), err)
	}
	c.err = &lostError{err}
	for _, cl := range c.calls {
		cl.queue.Close(c.err)
	}
}

func (c *conn) ended() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// checkFeatures returns an error if the node is too old for an option of the request, which the
// node would ignore.
func (c *conn) checkFeatures(request wire.Message) error {
	supported := c.features.Load()
	if supported == nil {
		return nil
	}
	if name := wire.MissingFeature(request, *supported); name != "" {
		return fax.Errorf(fax.Unsupported, "server %s runs an older release that does not support %s; upgrade it, or use another server", c.node, name)
	}
	return nil
}

func (c *conn) begin(ctx context.Context, command string, q wire.Message) (*call, error) {
	if err := c.checkFeatures(q); err != nil {
		return nil, err
	}
	body, err := wire.Encode(q)
	if err != nil {
		return nil, err
	}
	r := wire.Request{Command: command, Seen: c.feed.newest(), Body: body}
	if d, ok := ctx.Deadline(); ok {
		r.Left = uint32(min(max(time.Until(d).Milliseconds(), 1), int64(time.Hour/time.Millisecond)))
	}
	payload, err := wire.Encode(&r)
	if err != nil {
		return nil, err
	}
	c.opening.Lock()
	defer c.opening.Unlock()
	c.next++
	cl := &call{id: c.next, conn: c, queue: wire.NewQueue(maxUnread)}
	c.mu.Lock()
	err = c.err
	if err == nil {
		c.calls[cl.id] = cl
	}
	c.mu.Unlock()
	if err != nil {
		return nil, err
	}
	signal(c.requested)
	if err := cl.send(ctx, wire.Frame{Type: wire.REQ, Payload: payload}); err != nil {
		cl.drop()
		return nil, err
	}
	return cl, nil
}

func (cl *call) drop() {
	cl.queue.Close(errEnded)
	cl.conn.mu.Lock()
	defer cl.conn.mu.Unlock()
	delete(cl.conn.calls, cl.id)
}

// cancel abandons the request and sends CANCEL, unless the node has ended the request itself.
func (cl *call) cancel() {
	cl.drop()
	if !cl.failed.Load() {
		_ = cl.conn.link.TrySend(wire.Frame{Type: wire.CANCEL, Stream: cl.id})
	}
}

func (cl *call) send(ctx context.Context, f wire.Frame) error {
	f.Stream = cl.id
	send := cl.conn.link.Send
	if f.Type == wire.DATA {
		send = cl.conn.link.SendBulk
	}
	err := send(ctx, f)
	if err == nil || ctx.Err() != nil {
		return err
	}
	<-cl.conn.done // wait for the reader to record the cause
	return cl.conn.ended()
}

// receive waits for the next frame. An ERR frame is returned as an error.
func (cl *call) receive(ctx context.Context) (wire.Frame, error) {
	f, err := cl.queue.Get(ctx)
	if err != nil {
		return wire.Frame{}, err
	}
	if f.Type == wire.ERR {
		cl.failed.Store(true)
		return wire.Frame{}, decodeFailure(f.Payload)
	}
	return f, nil
}

// expect waits for a response frame and decodes it into m. The bool reports whether further
// response frames follow.
func (cl *call) expect(ctx context.Context, m wire.Message) (more bool, err error) {
	f, err := cl.receive(ctx)
	if err != nil {
		return false, err
	}
	if f.Type != wire.RES {
		return false, fmt.Errorf("%w: expected a response, got %s", wire.ErrFrame, f.Type)
	}
	return f.Flags&wire.More != 0, wire.CheckThenDecode(f.Payload, m)
}

func (c *conn) ask(ctx context.Context, command string, q, answer wire.Message) error {
	return c.askAll(ctx, command, q, answer, func() error { return nil })
}

// askAll sends a request whose reply may span several messages. It decodes each into response
// and then calls onMessage.
func (c *conn) askAll(ctx context.Context, command string, q, response wire.Message, onMessage func() error) error {
	cl, err := c.begin(ctx, command, q)
	if err != nil {
		return err
	}
	for more := true; more; {
		if more, err = cl.expect(ctx, response); err == nil {
			err = onMessage()
		}
		if err != nil {
			cl.cancel()
			return err
		}
	}
	cl.drop()
	return nil
}

func decodeFailure(payload []byte) error {
	var e wire.Failure
	if err := wire.CheckThenDecode(payload, &e); err != nil {
		return err
	}
	if e.Text == "" {
		e.Text = "the node gave no reason"
	}
	return &e.Error
}
