package replica

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/peer"
)

// Limits of the connection pool.
const (
	maxIdle       = 32              // per node; further connections are closed after use
	idleTime      = stallTime / 2   // shorter than stallTime, after which the peer closes
	pooledTimeout = 5 * time.Second // without progress, before the first response
)

// connPool holds idle outgoing connections, because a handshake costs more than
// transferring a fax page.
type connPool struct {
	mu     sync.Mutex
	closed bool
	idle   map[string][]*idleConn // by node, most recently used last
}

type idleConn struct {
	net.Conn
	expiry *time.Timer
}

// take returns an idle connection to node, or nil. The connection may be dead.
func (l *connPool) take(node string) net.Conn {
	l.mu.Lock()
	defer l.mu.Unlock()
	for conns := l.idle[node]; len(conns) > 0; {
		last := conns[len(conns)-1]
		conns = conns[:len(conns)-1]
		l.setLocked(node, conns)
		if last.expiry.Stop() {
			return last.Conn
		}
	}
	return nil
}

func (l *connPool) put(node string, conn net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed || len(l.idle[node]) >= maxIdle {
		conn.Close()
		return
	}
	one := &idleConn{Conn: conn}
	one.expiry = time.AfterFunc(idleTime, func() { l.expire(node, one) })
	l.idle[node] = append(l.idle[node], one)
}

func (l *connPool) expire(node string, one *idleConn) {
	one.Close()
	l.mu.Lock()
	defer l.mu.Unlock()
	var conns []*idleConn
	for _, other := range l.idle[node] {
		if other != one {
			conns = append(conns, other)
		}
	}
	l.setLocked(node, conns)
}

func (l *connPool) setLocked(node string, conns []*idleConn) {
	if len(conns) == 0 {
		delete(l.idle, node)
	} else {
		l.idle[node] = conns
	}
}

func (l *connPool) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	for _, conns := range l.idle {
		for _, one := range conns {
			one.expiry.Stop()
			one.Close()
		}
	}
	l.idle = nil
}

// deadlineConn is a connection that fails after stallTime without progress in either direction.
type deadlineConn struct {
	net.Conn
	moved func() // if not nil, called after each progress
}

func (c deadlineConn) Read(b []byte) (int, error) { return c.move(c.Conn.Read, b) }

func (c deadlineConn) Write(b []byte) (int, error) { return c.move(c.Conn.Write, b) }

func (c deadlineConn) move(op func([]byte) (int, error), b []byte) (int, error) {
	c.SetDeadline(time.Now().Add(stallTime))
	n, err := op(b)
	if n > 0 && c.moved != nil {
		c.moved()
	}
	return n, err
}

// watchedReader calls moved after each read that returns data.
type watchedReader struct {
	io.Reader
	moved func()
}

func (w watchedReader) Read(b []byte) (int, error) {
	n, err := w.Reader.Read(b)
	if n > 0 {
		w.moved()
	}
	return n, err
}

// operate sends a request of t to node and passes the first response to handle.
func (r *Replica) operate(ctx context.Context, t *transfer, node string, request []byte, handle func(conn deadlineConn, code byte, rest []byte) error) error {
	if conn := r.pool.take(node); conn != nil {
		// If the node died or restarted, its pooled connections are dead but look alive.
		// Time out quickly and retry on a new one.
		quick := time.AfterFunc(pooledTimeout, func() { conn.Close() })
		moved := func() {
			if t.advance(); quick.Stop() {
				quick.Reset(pooledTimeout)
			}
		}
		t.use(conn)
		answered, err := r.operateOver(ctx, deadlineConn{conn, moved}, node, request, func(conn deadlineConn, code byte, rest []byte) error {
			quick.Stop()
			return handle(conn, code, rest)
		})
		quick.Stop()
		if answered || ctx.Err() != nil {
			return err
		}
	}
	conn, err := r.cfg.Dial(ctx, node)
	if err != nil {
		return err
	}
	t.use(conn)
	_, err = r.operateOver(ctx, deadlineConn{conn, t.advance}, node, request, handle)
	return err
}

// operateOver runs an operation on a given connection and pools the connection on success.
// It reports whether a first response arrived.
func (r *Replica) operateOver(ctx context.Context, conn deadlineConn, node string, op []byte, do func(conn deadlineConn, code byte, rest []byte) error) (answered bool, err error) {
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	code, rest, err := exchange(conn, framed(op))
	answered = err == nil || errors.Is(err, errRefused) || errors.Is(err, errWire)
	if err == nil {
		err = do(conn, code, rest)
	}
	if stop() && (err == nil || err == errMissing) {
		r.pool.put(node, conn.Conn)
	} else if conn.Close(); err != nil && ctx.Err() != nil {
		err = ctx.Err()
	}
	return answered, err
}

func (r *Replica) accept() {
	for {
		conn, err := r.cfg.Listener.Accept()
		if err != nil {
			return
		}
		if !r.register(conn) {
			conn.Close() // the peer tries another node or retries later
			continue
		}
		r.work.Go(func() {
			defer context.AfterFunc(r.ctx, func() { conn.Close() })()
			if err := r.serveAll(deadlineConn{Conn: conn}); err != nil && r.ctx.Err() == nil {
				r.cfg.Logger.Debug("document transfer aborted", "from", conn.RemoteAddr(), "err", err)
			}
			conn.Close()
			r.mu.Lock()
			delete(r.serving, conn)
			r.mu.Unlock()
		})
	}
}

// register tracks an incoming connection and reports whether it was accepted. At the
// connection limit it closes an idle connection, whose peer redials.
func (r *Replica) register(conn net.Conn) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.closed && len(r.serving) >= maxServing {
		for other, idle := range r.serving {
			if idle {
				other.Close()
				delete(r.serving, other)
				break
			}
		}
	}
	if r.closed || len(r.serving) >= maxServing {
		return false
	}
	r.serving[conn] = false
	return true
}

func (r *Replica) setIdle(conn net.Conn, idle bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, counted := r.serving[conn]; counted {
		r.serving[conn] = idle
	}
}

func (r *Replica) serveAll(conn deadlineConn) error {
	for first := true; ; first = false {
		r.setIdle(conn.Conn, !first)
		op, err := peer.ReadFrame(r.reporting(conn, time.Time{}), maxOpFrame)
		if err != nil && !first {
			return nil // an idle connection was closed
		}
		if err != nil {
			return err
		}
		r.setIdle(conn.Conn, false)
		if err := r.serve(conn, op); err != nil {
			return err
		}
	}
}
