package node

import (
	"context"
	"net"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/clientconn"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/test/ground"
)

// When a node dies, all its clients resume elsewhere at their first attempt and receive the
// event that they missed, although far fewer may wait to log in from their address.
func TestClientsFailOverTogether(t *testing.T) {
	ground.Long(t)
	twoAtATime := func(_ string, c *Config) { c.ClientLimits = clientconn.Limits{PerAddress: 2} }
	inVirtualTime(t, testCluster{alter: twoAtATime}, func(t *testing.T, w *testCluster) {
		network, _ := w.host("")
		var dials atomic.Int32
		options := clientlib.Options{Fingerprint: w.login("west", "admin").Fingerprint(), Dial: func(ctx context.Context, addr string) (net.Conn, error) {
			dials.Add(1)
			defer time.Sleep(100 * time.Millisecond) // a slow handshake
			return network.Dial(ctx, addr)
		}}
		clients := make([]*clientlib.Client, 20)
		for i := range clients {
			clients[i] = must(clientlib.Dial(testContext(t), []string{w.nodes["west"].ClientAddr().String()}, options))(t)
			defer clients[i].Close()
			must(clients[i].Login(testContext(t), "admin", password))(t)
		}
		sender := w.login("north", "admin")
		_, west := w.host("west")
		time.Sleep(5 * time.Second) // gossip spreads the sessions
		dials.Store(0)
		w.net.Cut([]netip.Addr{netip.MustParseAddr(west)})
		w.net.Reset(netip.MustParseAddr(west))
		defer w.net.Mend()
		must(sender.Tell(testContext(t), []string{"admin"}, false, "west is down"))(t)
		for _, c := range clients {
			until(t, c, "", fax.EventMessage)
		}
		if n := int(dials.Load()); n != len(clients) {
			t.Errorf("%d clients dialled %d times", len(clients), n)
		}
	})
}

// Without a quorum, a node still refuses a second login to an account that allows only one.
func TestSingleLoginOnIsland(t *testing.T) {
	inVirtualTime(t, testCluster{seats: desk.Seating{InUse: ledger.InUseRefuse}}, func(t *testing.T, w *testCluster) {
		_, west := w.host("west")
		_, clients := w.host("")
		w.net.Cut([]netip.Addr{netip.MustParseAddr(west), netip.MustParseAddr(clients)})
		defer w.net.Mend()
		waitFor(t, "west is an island", func() bool { _, alone := w.nodes["west"].Cluster().Alone(); return alone })
		w.login("west", "admin")
		if _, err := w.dial("west").Login(testContext(t), "ADMIN", password); fax.KindOf(err) != fax.Conflict {
			t.Errorf("second login: %v, want a conflict", err)
		}
	})
}
