package cluster

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A leader keeps its office through an interruption that is shorter than Options.Timeouts.
func TestConfiguredTimeoutsBridgePause(t *testing.T) {
	ground.Long(t)
	const timeout = 10 * time.Second
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		for i, name := range []string{"north", "south", "west"} {
			w.moveTo(name, i+1, func(o *Options) {
				o.Timeouts = consensus.Timeouts{Heartbeat: timeout, Election: timeout, Lease: timeout}
			})
			w.waitRecorded(map[string]string{name: portAt(i + 1)})
		}
		w.propose("north", "before the pause")
		leader := w.nodes[w.nodes["north"].Leader()]
		for _, c := range w.nodes {
			if c != leader {
				c.Close()
			}
		}
		time.Sleep(timeout / 2)
		if leader.Leader() != leader.Name() {
			t.Errorf("%s stepped down within %v", leader.Name(), timeout/2)
		}
	})
}

// slowDialer is a network on which connecting takes longer than peer.HandshakeTime.
type slowDialer struct{ Network }

func (d slowDialer) Dial(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := d.Network.Dial(ctx, addr)
	time.Sleep(peer.HandshakeTime + 2*time.Second)
	return conn, err
}

func TestConnectTimeoutAllowsSlowConnections(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south")
		w.waitConverged()
		w.moveTo("north", 1, func(o *Options) { o.ConnectTimeout = 20 * time.Second }) // the accepting side must wait too
		w.waitRecorded(map[string]string{"north": portAt(1)})
		for timeout, works := range map[time.Duration]bool{0: false, 20 * time.Second: true} {
			south := w.moveTo("south", 2, func(o *Options) { o.Network, o.ConnectTimeout = slowDialer{o.Network}, timeout })
			conn, err := south.port.mux.Dial(testContext(t), "north", peer.Request)
			if err == nil {
				conn.Close()
			}
			if (err == nil) != works {
				t.Errorf("with ConnectTimeout %v, the error is %v", timeout, err)
			}
		}
	})
}
