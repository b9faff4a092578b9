package pace

import (
	"cmp"
	"context"
	"io"
	"net"
	"sync"
	"time"
)

// unpaced holds the size in bytes up to which a write never waits. Such writes are heartbeats,
// requests and single commands.
var unpaced = [...]int{Foreground: 4 << 10, Background: 1 << 10}

// Conn is a connection with paced writes. The time for which they are held back extends the
// connection's deadlines. Only one goroutine may write at a time.
type Conn struct {
	net.Conn
	pacer  *Pacer
	peer   string
	ctx    context.Context
	cancel context.CancelFunc

	mu              sync.Mutex
	class           Class
	readBy, writeBy time.Time
}

// Conn paces the writes on a connection to peer.
func (p *Pacer) Conn(conn net.Conn, peer string, class Class) *Conn {
	ctx, cancel := context.WithCancel(p.ctx)
	return &Conn{Conn: conn, pacer: p, peer: peer, class: class, ctx: ctx, cancel: cancel}
}

// NetConn returns the wrapped connection.
func (c *Conn) NetConn() net.Conn { return c.Conn }

// SetClass implements Mark. It also applies to the rest of a write in progress.
func (c *Conn) SetClass(class Class) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.class = class
}

func (c *Conn) Write(b []byte) (written int, err error) {
	for err == nil && written < len(b) {
		var n int
		n, err = c.writeChunk(b[written:], len(b))
		written += n
	}
	return written, err
}

// writeChunk sends the next part of the rest of a write of the given size.
func (c *Conn) writeChunk(rest []byte, size int) (int, error) {
	c.mu.Lock()
	class := c.class
	c.mu.Unlock()
	if class == Control || size <= unpaced[class] {
		return c.Conn.Write(rest)
	}
	if class == Foreground {
		c.pacer.countUrgent(c.peer, 1)
		defer c.pacer.countUrgent(c.peer, -1)
	}
	n, err := c.wait(class, len(rest))
	if err != nil {
		return 0, err
	}
	return c.Conn.Write(rest[:n])
}

// wait returns how many of the remaining bytes of a write may be sent.
func (c *Conn) wait(class Class, remaining int) (int, error) {
	begun := time.Now()
	n, err := c.pacer.wait(c.ctx, c.peer, class, remaining)
	if err != nil {
		return 0, net.ErrClosed
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, deadline := range []*time.Time{&c.readBy, &c.writeBy} {
		if !deadline.IsZero() {
			*deadline = deadline.Add(time.Since(begun))
		}
	}
	return n, cmp.Or(c.Conn.SetReadDeadline(c.readBy), c.Conn.SetWriteDeadline(c.writeBy))
}

// SetDeadline implements net.Conn.
func (c *Conn) SetDeadline(t time.Time) error {
	return cmp.Or(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

// SetReadDeadline implements net.Conn.
func (c *Conn) SetReadDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readBy = t
	return c.Conn.SetReadDeadline(t)
}

// SetWriteDeadline implements net.Conn.
func (c *Conn) SetWriteDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writeBy = t
	return c.Conn.SetWriteDeadline(t)
}

// Close closes the connection, and ends a write that is held back.
func (c *Conn) Close() error {
	c.cancel()
	return c.Conn.Close()
}

// Reader paces a background transfer whose connection is out of reach, by the delay to peer.
func (p *Pacer) Reader(ctx context.Context, r io.Reader, peer string) io.Reader {
	granted := 0
	return reader(func(b []byte) (n int, err error) {
		if granted == 0 && len(b) > 0 {
			if granted, err = p.wait(ctx, peer, Background, len(b)); err != nil {
				return 0, err
			}
		}
		n, err = r.Read(b[:min(granted, len(b))])
		granted -= n
		return n, err
	})
}

type reader func([]byte) (int, error)

func (r reader) Read(b []byte) (int, error) { return r(b) }
