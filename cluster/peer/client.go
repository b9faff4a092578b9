package peer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"
)

// Errors for a call that received no response. Any other error is the remote node's
// response.
var (
	// ErrUnsent means that the request was not sent and so had no effect.
	ErrUnsent = errors.New("node unreachable")
	// ErrUnanswered means that the request was sent and may or may not have been executed.
	ErrUnanswered = errors.New("no response from node")
)

// Client sends requests to members over pooled connections. It is safe for concurrent use.
type Client struct {
	dial func(ctx context.Context, node string) (net.Conn, error)
	work sync.WaitGroup

	mu     sync.Mutex
	closed bool
	conns  map[*pooledConn]struct{}
	idle   map[string][]*pooledConn // subset of conns, most recently used last
	limits map[string]semaphores
}

// semaphores limit the concurrent requests and connection attempts to one node.
type semaphores struct{ calls, dials chan struct{} }

// pooledConn is a reusable connection. A goroutine reads from it at all times, so a close
// by the peer is detected before the next use.
type pooledConn struct {
	conn   net.Conn
	frames chan []byte // responses; closed when the connection dies
	used   time.Time
}

// NewClient returns a client that connects with dial.
func NewClient(dial func(ctx context.Context, node string) (net.Conn, error)) *Client {
	return &Client{dial: dial, conns: map[*pooledConn]struct{}{}, idle: map[string][]*pooledConn{}, limits: map[string]semaphores{}}
}

// Call sends a request to node and waits at most CallTime for the response. If a pooled
// connection dies, the request is retried once on a new connection, so the method may run
// twice.
func (c *Client) Call(ctx context.Context, node, method string, body []byte) ([]byte, error) {
	return c.call(ctx, node, method, body, true)
}

// CallOnce sends a request to node on a new connection and waits for the response. It never
// retries, so the method runs at most once.
func (c *Client) CallOnce(ctx context.Context, node, method string, body []byte) ([]byte, error) {
	return c.call(ctx, node, method, body, false)
}

// call sends a request and returns the response. It uses a pooled connection only if retry is
// true.
func (c *Client) call(ctx context.Context, node, method string, body []byte, retry bool) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, CallTime)
	defer cancel()
	release, err := acquire(ctx, node, c.limitsFor(node).calls)
	if err != nil {
		return nil, err
	}
	defer release()
	return c.send(ctx, node, method, body, retry)
}

// Probe is like Call without a body, but does not wait for other calls. ctx must have a deadline.
func (c *Client) Probe(ctx context.Context, node, method string) ([]byte, error) {
	return c.send(ctx, node, method, nil, true)
}

func (c *Client) send(ctx context.Context, node, method string, body []byte, retry bool) ([]byte, error) {
	if retry {
		if l := c.take(node); l != nil {
			answer, err := c.roundTrip(ctx, node, l, method, body)
			if !errors.Is(err, ErrUnanswered) || ctx.Err() != nil {
				return answer, err
			}
			// If the peer restarted, every pooled connection is dead but looks alive. Retry
			// on a new one.
		}
	}
	return c.callNew(ctx, node, method, body)
}

func (c *Client) limitsFor(node string) semaphores {
	c.mu.Lock()
	defer c.mu.Unlock()
	g, known := c.limits[node]
	if !known {
		g = semaphores{make(chan struct{}, MaxCalls), make(chan struct{}, MaxDials)}
		c.limits[node] = g
	}
	return g
}

func acquire(ctx context.Context, node string, sem chan struct{}) (release func(), err error) {
	select {
	case sem <- struct{}{}:
		return func() { <-sem }, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("%w: %s: %d requests to that node are already pending: %w", ErrUnsent, node, cap(sem), ctx.Err())
	}
}

func (c *Client) callNew(ctx context.Context, node, method string, body []byte) ([]byte, error) {
	if len(method) == 0 || len(method) > MaxMethod || len(body) > MaxBody {
		return nil, fmt.Errorf("cannot send request %q of %d bytes: %w", method, len(body), errFrame)
	}
	dialled, err := acquire(ctx, node, c.limitsFor(node).dials)
	if err != nil {
		return nil, err
	}
	conn, err := c.dial(ctx, node)
	dialled()
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrUnsent, node, err)
	}
	l := &pooledConn{conn: conn, frames: make(chan []byte, 1)}
	c.mu.Lock()
	if c.closed {
		c.mu.Unlock()
		conn.Close()
		return nil, fmt.Errorf("%w: %s: %w", ErrUnsent, node, net.ErrClosed)
	}
	c.conns[l] = struct{}{}
	c.work.Go(func() {
		l.read()
		c.mu.Lock()
		delete(c.conns, l)
		c.mu.Unlock()
	})
	c.mu.Unlock()
	return c.roundTrip(ctx, node, l, method, body)
}

func (l *pooledConn) read() {
	defer close(l.frames)
	defer l.conn.Close()
	for {
		frame, err := ReadFrame(l.conn, 2+max(MaxBody, maxText))
		if err != nil {
			return
		}
		select {
		case l.frames <- frame:
		default: // unsolicited response
			return
		}
	}
}

// roundTrip sends one request and waits for the response. The connection then returns to
// the pool.
func (c *Client) roundTrip(ctx context.Context, node string, l *pooledConn, method string, body []byte) ([]byte, error) {
	if len(method) == 0 || len(method) > MaxMethod || len(body) > MaxBody {
		c.put(node, l)
		return nil, fmt.Errorf("cannot send request %q of %d bytes: %w", method, len(body), errFrame)
	}
	deadline, _ := ctx.Deadline() // set by call
	l.conn.SetWriteDeadline(deadline)
	stop := context.AfterFunc(ctx, func() { l.conn.Close() }) // a paced write waits while the node is silent
	err := WriteFrame(l.conn, encodeRequest(time.Until(deadline), method, body))
	if !stop() {
		err = ctx.Err()
	}
	if err != nil {
		l.conn.Close()
		return nil, fmt.Errorf("%w: %s: %w", ErrUnanswered, node, err)
	}
	select {
	case frame, alive := <-l.frames:
		if !alive {
			return nil, fmt.Errorf("%w: %s closed the connection", ErrUnanswered, node)
		}
		c.put(node, l)
		return decodeResponse(frame)
	case <-ctx.Done():
		c.drain(node, l)
		return nil, fmt.Errorf("%w: %s: %w", ErrUnanswered, node, ctx.Err())
	}
}

// drain waits for the response to an abandoned request and then returns the connection to
// the pool. A new handshake would add load to a node that is already slow, and cause more
// requests to time out.
func (c *Client) drain(node string, l *pooledConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return
	}
	c.work.Go(func() {
		late := time.NewTimer(LateTime)
		defer late.Stop()
		select {
		case _, alive := <-l.frames:
			if alive {
				c.put(node, l)
			}
		case <-late.C:
			discardOnClose(l.conn) // an abandoned request must not arrive when the network recovers
			l.conn.Close()
		}
	})
}

// take returns a pooled connection that is not known to be dead, or nil.
func (c *Client) take(node string) *pooledConn {
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		links := c.idle[node]
		if len(links) == 0 {
			delete(c.idle, node)
			return nil
		}
		l := links[len(links)-1]
		c.idle[node] = links[:len(links)-1]
		select {
		case <-l.frames: // dead, or sent an unsolicited response
		default:
			if time.Since(l.used) < ReuseTime {
				l.conn.SetReadDeadline(time.Time{})
				return l
			}
		}
		l.conn.Close()
	}
}

func (c *Client) put(node string, l *pooledConn) {
	l.used = time.Now()
	l.conn.SetReadDeadline(l.used.Add(ReuseTime + time.Second)) // then read closes it, which ends its keep-alive probes
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed || len(c.idle[node]) >= MaxIdle {
		l.conn.Close()
		return
	}
	c.idle[node] = append(c.idle[node], l)
}

// Close closes all connections. Requests in progress fail with ErrUnanswered.
func (c *Client) Close() error {
	c.mu.Lock()
	c.closed = true
	for l := range c.conns {
		l.conn.Close()
	}
	clear(c.idle)
	c.mu.Unlock()
	c.work.Wait()
	return nil
}
