package clientlib

import (
	"context"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Probed is the result of a node's attempt to connect to this client, as seen from both
// ends.
type Probed struct {
	fax.Probe
	// Proved reports whether the node authenticated to the listener with its certificate
	// and the session secret.
	Proved bool
	// Ahead is the offset of the node's clock from the local clock (RFC 5905 clause 8). Off
	// is its maximum error.
	Ahead, Off time.Duration
}

// Probe asks a node to make a test connection to l, which may be Options.Listener or an
// otherwise unused listener. Probe does not close l.
func (c *Client) Probe(ctx context.Context, node string, l *Listener) (Probed, error) {
	session := c.Session()
	l.serveProbes(c.Fingerprint(), session.Secret, c)
	before := l.timesVerified(node)
	asked := time.Now()
	answer, err := ask(ctx, c, wire.AskProbe, &wire.Probe{Node: node, Callback: *l.callback()})
	answered := time.Now()
	if err != nil {
		return Probed{}, err
	}
	p := Probed{Probe: answer.Probe, Proved: l.timesVerified(node) > before}
	if got, left := p.Got.Time(), p.Left.Time(); p.Got != 0 && p.Left >= p.Got {
		p.Ahead = (got.Sub(asked) + left.Sub(answered)) / 2
		p.Off = (answered.Sub(asked) - left.Sub(got)) / 2
	}
	return p, nil
}

// serveProbes makes l accept test connections from nodes and ignore any events they send.
// It does nothing if l already accepts connections.
func (l *Listener) serveProbes(fingerprint, secret string, c *Client) {
	l.mu.Lock()
	idle := l.access == nil
	l.mu.Unlock()
	if idle {
		l.serve(fingerprint, secret, func([]fax.Event, Via, string) []uint64 { return nil }, c.options.Logger)
	}
}

// maxVerified limits the number of node names that a listener remembers.
const maxVerified = 1000

func (l *Listener) noteVerified(node string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, known := l.verified[node]; known || len(l.verified) < maxVerified {
		l.verified[node]++
	}
}

func (l *Listener) timesVerified(node string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.verified[node]
}

// Callers returns the sorted names of the nodes that have authenticated to the listener.
func (l *Listener) Callers() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Sorted(maps.Keys(l.verified))
}

// Advertised returns the port that nodes are asked to connect to.
func (l *Listener) Advertised() uint16 { return l.advertise }

// LocalAddr returns the local address of the connection, or nil while disconnected.
func (c *Client) LocalAddr() net.Addr {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn == nil || c.conn.ended() != nil {
		return nil
	}
	return c.conn.local
}

// ServerAddr returns the address of the connected node, or nil while disconnected.
func (c *Client) ServerAddr() net.Addr {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn == nil || c.conn.ended() != nil {
		return nil
	}
	return c.conn.remote
}
