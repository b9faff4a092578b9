package simnet

import (
	"net/netip"
	"time"
)

type oneWay struct{ from, to netip.Addr }

// Break blocks all traffic from one host to another until Mend or Restore. The reverse
// direction and other hosts are unaffected.
func (n *Network) Break(from, to netip.Addr) { n.setBroken(oneWay{from, to}, true) }

// Restore undoes Break.
func (n *Network) Restore(from, to netip.Addr) { n.setBroken(oneWay{from, to}, false) }

func (n *Network) setBroken(w oneWay, broken bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if broken {
		n.broken[w] = true
	} else {
		delete(n.broken, w)
	}
	n.changedLocked()
}

// Bar blocks new connections from one host to another until Mend. Existing connections and
// packets are unaffected.
func (n *Network) Bar(from, to netip.Addr) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.barred[oneWay{from, to}] = true
}

func (n *Network) isBarred(from, to netip.Addr) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.barred[oneWay{from, to}]
}

// DelayPackets delays the packets that a host sends, like a queue on its uplink. Streams are
// unaffected, and Mend does not undo it.
func (n *Network) DelayPackets(from netip.Addr, delay time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.delays[from] = delay
}

// Delay makes all traffic from one host to another take the given time, until Mend.
func (n *Network) Delay(from, to netip.Addr, delay time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.latency[oneWay{from, to}] = delay
}

func (n *Network) latencyOf(from, to netip.Addr) time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.latency[oneWay{from, to}]
}

// SetLinger with 0 makes Close discard unread data, as on a *net.TCPConn.
func (c *conn) SetLinger(seconds int) error {
	c.out.mu.Lock()
	defer c.out.mu.Unlock()
	c.out.discard = seconds == 0
	return nil
}
