package peer

import (
	"context"
	"net"
	"time"
)

// A tunnel may silently drop large packets (an MTU black hole). A connection then opens,
// but the first large write never arrives and no error is reported. The TLS handshake, with
// its large certificates, just times out. A slow handshake is therefore raced against a
// second one that uses small packets.

// smallAfter is how long a handshake may take before a second one is started with small
// packets.
const smallAfter = 750 * time.Millisecond

// Narrow tracks network paths that drop large packets. Its methods are safe for concurrent
// use and do not block.
type Narrow interface {
	// Small returns a network whose packets are small enough for any path.
	Small() Network
	// Suspect records that small packets reached node and large ones did not.
	Suspect(node string)
	// Since returns the nodes that are sent small packets, and when that began.
	Since() map[string]time.Time
}

// signalingNetwork is a Network that signals each successful Dial.
type signalingNetwork struct {
	Network
	opened chan<- struct{} // buffered
}

// dialWithMTUFallback connects to target. If the connection opens but the TLS handshake
// stalls, it races a second connection that uses small packets.
func (m *Mux) dialWithMTUFallback(ctx context.Context, by Network, target dialTarget, p Proto) (*Conn, error) {
	if m.cfg.Narrow == nil || !m.cfg.Narrow.Since()[target.name].IsZero() {
		return dialNode(ctx, by, m.cfg.Identity, target, p, m.cfg.Versions)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // stops the slower attempt
	type result struct {
		conn  *Conn
		err   error
		small bool
	}
	results, opened := make(chan result, 2), make(chan struct{}, 1)
	try := func(by Network, small bool) {
		conn, err := dialNode(ctx, by, m.cfg.Identity, target, p, m.cfg.Versions)
		results <- result{conn, err, small}
	}
	go try(signalingNetwork{by, opened}, false)
	var long <-chan time.Time
	var failure error
	for inFlight := 1; inFlight > 0; {
		select {
		case <-opened:
			long = time.After(smallAfter + m.slack(target.name))
		case <-long:
			inFlight++
			go try(m.cfg.Narrow.Small(), true)
		case r := <-results:
			inFlight--
			if r.err != nil {
				if long = nil; !r.small || failure == nil { // the normal attempt gives the more useful error
					failure = r.err
				}
				continue
			}
			if inFlight > 0 {
				go func() {
					if late := <-results; late.err == nil {
						late.conn.Close()
					}
				}()
			}
			if r.small {
				m.cfg.Narrow.Suspect(target.name)
				m.closeObsolete()
			}
			return r.conn, nil
		}
	}
	return nil, failure
}

func (o signalingNetwork) Dial(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := o.Network.Dial(ctx, addr)
	if err == nil {
		o.opened <- struct{}{}
	}
	return conn, err
}

// exceedsMTU reports whether c should be closed because of an MTU problem: it was dialled
// before this node switched to small packets for that peer, and it is stalled or idle.
// smallSince holds the time of that switch for each peer.
func (c *Conn) exceedsMTU(smallSince map[string]time.Time) bool {
	from, narrow := smallSince[c.Peer]
	return narrow && c.dialled && c.relay == direct && c.established.Before(from) && (c.stalled() || c.unused())
}
