package carrier

import (
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/gossip"
	"github.com/faxmesh/faxmesh/cluster/gossip/gossiptest"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/test/ground"
)

// testCluster is a set of nodes that run real gossip over a simulated network.
type testCluster struct {
	t     *testing.T
	lines *gossiptest.Lines
	nodes []*testNode
}

type testNode struct {
	*Carrier
	table  *presence.Table
	gossip *gossip.Gossip
	name   string
}

func newTestCluster(t *testing.T, nodes int, loss float64) *testCluster {
	w := &testCluster{t: t, lines: gossiptest.NewLines(loss)}
	var ports []*gossiptest.Port
	for i := range nodes {
		ports = append(ports, w.lines.Add(fmt.Sprintf("n%03d", i)))
	}
	quiet := slog.New(slog.DiscardHandler)
	for _, port := range ports {
		n := &testNode{name: port.Name, table: presence.New(port.Name, 1)}
		others := func() []string {
			return slices.DeleteFunc(n.table.Alive(), func(other string) bool { return other == n.name })
		}
		n.Carrier = Open(Config{Name: n.name, Table: n.table, Others: others, Call: port.Call, Changed: func() {}, Logger: quiet,
			Broadcast: func(name string, message []byte) error { return n.gossip.Broadcast(name, message) },
			Waiting:   func() int { return n.gossip.Waiting() }})
		n.Handle(port.Handle)
		w.nodes = append(w.nodes, n)
	}
	for i, n := range w.nodes {
		var err error
		n.gossip, err = gossip.Open(gossip.Config{Name: n.name, Cluster: "town", Keys: [][]byte{make([]byte, 32)}, Advertise: ports[i].At, Packets: ports[i], Streams: ports[i],
			Peers: w.lines.Addresses, Member: func(string) bool { return true }, State: n.table.Digest, Merge: n.Hear, Logger: quiet,
			Alive: func(node string, alive bool) {
				if n.table.SetAlive(node, alive) && alive {
					n.Alive(node)
				}
			}})
		if err != nil {
			t.Fatal(err)
		}
	}
	w.await("all nodes see all", 2*time.Minute, func(n *testNode) bool { return len(n.table.Alive()) == nodes })
	return w
}

func (w *testCluster) close() {
	for _, n := range w.nodes {
		if err := errors.Join(n.Close(), n.gossip.Close()); err != nil {
			w.t.Error(err)
		}
	}
	time.Sleep(time.Minute) // for goroutines that memberlist does not wait for
}

// await returns the virtual time until a condition holds on all nodes. It polls only 200
// times within the limit, because polling dominates the test's cost.
func (w *testCluster) await(what string, most time.Duration, is func(*testNode) bool) time.Duration {
	w.t.Helper()
	for begun := time.Now(); ; time.Sleep(most / 200) {
		if !slices.ContainsFunc(w.nodes, func(n *testNode) bool { return !is(n) }) {
			return time.Since(begun)
		}
		if time.Since(begun) > most {
			w.t.Fatalf("after %v it is not so that %s", most, what)
		}
	}
}

func (n *testNode) login(t *testing.T, id int) {
	change, err := n.table.PutSession(presence.Session{ID: fmt.Sprintf("%s-%020d", n.name, id), Account: fmt.Sprint("clerk of the ward ", id),
		Addr: netip.MustParseAddrPort("192.0.2.7:1500"), Fingerprint: strings.Repeat("ab", 32), Since: fax.At(time.Now()), Epoch: 7})
	if err != nil {
		t.Fatal(err)
	}
	n.Tell(fmt.Sprint("session ", id), change)
}

// With 2% packet loss a change reaches 100 nodes in about a second, and idle traffic stays
// low. The test uses 30 nodes unless FAXMESH_TEST_FULL=1.
func TestHundredNodes(t *testing.T) {
	ground.Long(t)
	nodes := ground.Size(30, 100)
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t, nodes, 0.02)
		defer w.close()
		time.Sleep(time.Minute)
		before, begun := w.lines.Moved.Load(), time.Now()
		time.Sleep(time.Minute)
		rest := float64(w.lines.Moved.Load()-before) / time.Since(begun).Seconds() / float64(nodes)
		var took []time.Duration
		for i := range 40 {
			time.Sleep(rand.N(time.Second))
			n := w.nodes[rand.N(len(w.nodes))]
			change, err := n.table.PutLine(fax.LineState{Name: "l1", Number: "+45 44 20 00 00", State: fmt.Sprint("sending page ", i), Kind: "class1", Job: strings.Repeat("j", 32)})
			if err != nil {
				t.Fatal(err)
			}
			n.Tell("line l1", change)
			took = append(took, w.await("all see the line", 10*time.Second, func(other *testNode) bool {
				return slices.ContainsFunc(other.table.Lines(), func(l fax.LineState) bool { return l.Node == n.name && l.State == fmt.Sprint("sending page ", i) })
			}))
		}
		slices.Sort(took)
		t.Logf("on all of %d nodes after %v (half of the changes), %v (nine of ten), %v (all); at rest a node sends %.0f bytes a second", nodes, took[20], took[36], took[39], rest)
		if took[20] > 1200*time.Millisecond || took[39] > 3*time.Second {
			t.Errorf("it takes %v, %v at most, until all know", took[20], took[39])
		}
		if rest > 20_000 {
			t.Errorf("at rest a node sends %.0f bytes a second", rest)
		}
	})
}

// Ten thousand clients log in at three nodes and a third log out again. The nodes converge
// quickly, and anti-entropy is then nearly free.
func TestTenThousandSessions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t, 3, 0.02)
		defer w.close()
		const each = 3333
		before := w.lines.Moved.Load()
		for i := range each {
			for _, n := range w.nodes {
				n.login(t, i)
			}
			if i%10 == 9 {
				time.Sleep(10 * time.Millisecond) // 3000 logins a second
			}
		}
		sessions := func(want int) func(*testNode) bool {
			return func(n *testNode) bool { return len(n.table.Sessions("")) == want }
		}
		took := w.await("all see all sessions", 30*time.Second, sessions(3*each))
		moved := w.lines.Moved.Load() - before
		t.Logf("%d sessions are on all nodes %v after the last login; %d bytes were moved, %d for each", 3*each, took, moved, moved/(3*each))
		if took > 3*time.Second || moved > 3*each*2*1000 {
			t.Errorf("it took %v and %d bytes", took, moved)
		}
		for _, n := range w.nodes {
			for i := range each / 3 {
				n.Tell(fmt.Sprint("session ", i), n.table.DropSession(fmt.Sprintf("%s-%020d", n.name, i)))
			}
			if size := len(n.table.Digest()); size > 1000 {
				t.Errorf("nodes that compare notes exchange %d bytes", size)
			}
		}
		w.await("all see who has left", 30*time.Second, sessions(3*(each-each/3)))
		time.Sleep(time.Minute)
		before = w.lines.Moved.Load()
		time.Sleep(time.Minute)
		rest := float64(w.lines.Moved.Load()-before) / 60 / 3
		t.Logf("at rest a node sends %.0f bytes a second", rest)
		if rest > 2000 {
			t.Errorf("at rest a node sends %.0f bytes a second", rest)
		}
	})
}
