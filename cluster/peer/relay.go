package peer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A node that cannot reach a peer asks a third node to relay the connection. The relay
// dials the peer directly and copies bytes. The two ends run their usual mutual TLS inside,
// so the relay can read nothing. A relay dials only members' cluster ports and never uses
// another relay, which rules out loops.

// relayDialTimeout limits how long a relay dials the target.
const relayDialTimeout = 3 * time.Second

// errNoRelay means that a node does not relay, for example because it runs an older
// version.
var errNoRelay = errors.New("the node does not support relaying connections to other nodes")

// relayed is a Network that reaches one node through a relay.
type relayed struct {
	mux  *Mux
	over string
	to   string
}

func (r relayed) Listen(string) (net.Listener, error) { return nil, errors.ErrUnsupported }

// Dial asks the relay to connect to the target. The address is ignored, since the relay may
// know a different one.
func (r relayed) Dial(ctx context.Context, _ string) (_ net.Conn, err error) {
	conn, err := r.mux.dialDirect(ctx, r.over, Relay)
	if err != nil {
		return nil, fmt.Errorf("cannot connect to relay node %s to reach node %s: %w", r.over, r.to, err)
	}
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	deadline, _ := ctx.Deadline() // set by dial
	conn.SetDeadline(deadline)
	err = WriteFrame(conn, []byte(r.to))
	if err == nil {
		var refusal []byte
		refusal, err = ReadFrame(conn, maxText)
		switch {
		case errors.Is(err, io.EOF):
			err = errNoRelay
		case err == nil && len(refusal) > 0:
			err = errors.New(string(refusal))
		}
	}
	if err != nil {
		conn.Close()
		return nil, fmt.Errorf("cannot reach node %s via node %s: %w", r.to, r.over, err)
	}
	conn.SetDeadline(time.Time{})
	return conn, nil
}

func (m *Mux) relay() {
	for {
		conn, err := m.listeners[Relay].Accept()
		if err != nil {
			return
		}
		m.work.Go(func() {
			if err := m.relayConn(conn); err != nil {
				m.cfg.Logger.Debug("cannot relay a connection between two other nodes", "peer", nameOf(conn), "err", err)
			}
		})
	}
}

// relayConn serves one relay request until either end closes.
func (m *Mux) relayConn(from net.Conn) error {
	defer from.Close()
	from.SetDeadline(time.Now().Add(HandshakeTime + m.slack("")))
	name, err := ReadFrame(from, fax.MaxName)
	if err != nil {
		return err
	}
	to, err := m.dialFor(string(name))
	if err != nil {
		return errors.Join(err, WriteFrame(from, []byte(err.Error())))
	}
	defer to.Close()
	if err := WriteFrame(from, nil); err != nil {
		return err
	}
	from.SetDeadline(time.Time{})
	defer context.AfterFunc(m.ctx, func() { to.Close(); from.Close() })()
	back := make(chan struct{})
	go func() {
		defer close(back)
		_, _ = io.Copy(from, to) // both ends are closed whatever the error
		from.Close()
	}()
	if _, err := io.Copy(to, from); err != nil {
		discardOnClose(to) // the requester gave up: unsent data must not arrive
	}
	to.Close()
	<-back
	return nil
}

func (m *Mux) dialFor(name string) (net.Conn, error) {
	addr, _, ok := m.cfg.Locate(name)
	if !ok || name == m.cfg.Identity.Name {
		return nil, fmt.Errorf("cannot relay a connection to %.80q: no other cluster member has that name", name)
	}
	ctx, cancel := context.WithTimeout(m.ctx, relayDialTimeout+m.slack(name))
	defer cancel()
	return m.cfg.Network.Dial(ctx, addr)
}

// discardOnClose makes the next Close of conn drop unsent data, which would otherwise be
// delivered when the network recovers.
func discardOnClose(conn net.Conn) {
	for {
		switch c := conn.(type) {
		case wrapper:
			conn = c.NetConn()
		case interface{ SetLinger(int) error }:
			_ = c.SetLinger(0) // fails only if already closed
			return
		default:
			return
		}
	}
}
