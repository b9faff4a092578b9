package peer

import (
	"sync"
	"time"
)

// activity tracks when a connection last sent and received data.
type activity struct {
	mu           sync.Mutex
	pendingSince time.Time // first write since the last read; zero if none
	lastTransfer time.Time // last transfer in either direction
}

// beforeWrite marks the connection as awaiting a response, unless it is already marked.
func (t *activity) beforeWrite() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.pendingSince.IsZero() {
		t.pendingSince = time.Now()
		t.lastTransfer = t.pendingSince
	}
}

func (t *activity) afterWrite() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lastTransfer = time.Now()
}

func (t *activity) afterRead() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.pendingSince, t.lastTransfer = time.Time{}, time.Now()
}

// state reports whether a response is pending and when data was last transferred.
func (t *activity) state() (waits bool, moved time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !t.pendingSince.IsZero(), t.lastTransfer
}

// expectsReplies reports whether the peer responds to every message on c.
func (c *Conn) expectsReplies() bool { return c.proto == Raft || c.proto == Request }

// stalled reports whether a direct outgoing connection has waited stallTimeout for a
// response without any traffic.
func (c *Conn) stalled() bool {
	waits, moved := c.activity.state()
	return c.dialled && c.relay == direct && waits && time.Since(moved) >= stallTimeout+c.mux.slack(c.Peer)
}

// unused reports whether c can be closed without interrupting a request.
func (c *Conn) unused() bool {
	waits, moved := c.activity.state()
	return !waits && c.expectsReplies() && (c.proto == Raft || time.Since(moved) > relayIdleTimeout)
}

func (c *Conn) unusedRelay() bool { return c.dialled && c.relay != direct && c.unused() }

func (c *Conn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if n > 0 {
		c.activity.afterRead()
	}
	return n, err
}

func (c *Conn) Write(b []byte) (int, error) {
	c.activity.beforeWrite()
	n, err := c.Conn.Write(b)
	c.activity.afterWrite()
	return n, err
}
