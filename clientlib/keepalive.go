package clientlib

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Keepalive timing. Pings detect a node that is powered off behind a router, frozen or
// blocked by a firewall, which TCP alone notices only after many minutes.
const (
	pingWhenIdle    = 4 * time.Second  // silence before a ping
	pingWhenWaiting = 2 * time.Second  // the same while a response is pending
	pingDuringLogin = 30 * time.Second // the same during login, when the node does not read and may be slow
	minPingTimeout  = 4 * time.Second  // wait for any data after a ping
	maxPingTimeout  = 20 * time.Second // also applies if the ping is queued behind an upload
	pingTrips       = 16               // round trips that TCP needs to retransmit a segment four times
)

// pingTimeout returns the time after which the response to a ping is overdue. Both a slow link and
// a busy node lengthen the round trip.
func pingTimeout(roundTrip time.Duration) time.Duration {
	return min(minPingTimeout+pingTrips*roundTrip, maxPingTimeout)
}

var errKeepalive = errors.New("keepalive timeout")

// trackedConn records when the last byte was received. It wraps the TCP connection, not
// TLS, because a whole TLS record can take a long time on a slow link.
type trackedConn struct {
	net.Conn
	last     atomic.Pointer[time.Time]
	received chan struct{} // signalled when last changes
}

func newTrackedConn(raw net.Conn) *trackedConn {
	h := &trackedConn{Conn: raw, received: make(chan struct{}, 1)}
	h.touch()
	return h
}

func (h *trackedConn) touch() {
	now := time.Now()
	h.last.Store(&now)
	signal(h.received)
}

func (h *trackedConn) Read(p []byte) (int, error) {
	n, err := h.Conn.Read(p)
	if n > 0 {
		h.touch()
	}
	return n, err
}

// keepalive pings the node whenever it is silent, until the connection ends. roundTrip is the
// first estimate of the node's response time.
func (c *conn) keepalive(roundTrip time.Duration) {
	for c.ended() == nil {
		wait := c.pingInterval() - time.Since(*c.raw.last.Load())
		switch {
		case wait > 0:
			c.await(c.requested, min(wait, pingWhenIdle)) // the end of a login is not signalled
		case c.uploads.Load() > 0:
			c.ping(maxPingTimeout)
		default:
			sent := time.Now()
			c.ping(pingTimeout(roundTrip))
			roundTrip += (time.Since(sent) - roundTrip) / 4
		}
	}
}

// pingInterval returns the silence after which a ping is due.
func (c *conn) pingInterval() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.logins.Load() > 0:
		return pingDuringLogin
	case len(c.calls) > 0:
		return pingWhenWaiting
	}
	return pingWhenIdle
}

// ping sends a ping and waits for any data. After timeout it reports the silence on c.silent, so
// that the client can look for another node. After twice that time it aborts the connection.
func (c *conn) ping(timeout time.Duration) {
	select {
	case <-c.raw.received: // earlier data
	default:
	}
	_ = c.link.TrySend(wire.Frame{Type: wire.PING}) // if the queue is full, the queued frames serve as the ping
	if c.await(c.raw.received, timeout) {
		return
	}
	silence, end := context.WithCancel(context.Background())
	defer end()
	go func() {
		select {
		case c.silent <- silence:
		case <-silence.Done():
		}
	}()
	if !c.await(c.raw.received, timeout) {
		c.abort(errKeepalive)
		<-c.done
	}
}

// await waits for a signal on wake or the end of the connection. It returns false after timeout.
func (c *conn) await(wake <-chan struct{}, timeout time.Duration) bool {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-timer.C:
		return false
	case <-wake:
	case <-c.done:
	}
	return true
}

// abort closes the connection at once, without a TLS shutdown.
func (c *conn) abort(why error) {
	c.mu.Lock()
	c.abortErr = why
	c.mu.Unlock()
	_ = c.raw.Close()
}
