package gossip

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/cluster/gossip/gossiptest"
)

// testPool connects test nodes over a simulated network. Every node and packet sender needs
// its own port, and all ports are created up front.
type testPool struct {
	lines *gossiptest.Lines
	ports []*gossiptest.Port // unused ports

	mu    sync.Mutex
	nodes map[string]*node
	log   bytes.Buffer
}

// withPool runs test in virtual time on a network with the given number of ports.
func withPool(t *testing.T, ports int, test func(t *testing.T, w *testPool)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) }) // memberlist does not wait for all its goroutines
		w := &testPool{lines: gossiptest.NewLines(0), nodes: map[string]*node{}}
		for i := range ports {
			w.ports = append(w.ports, w.lines.Add(strconv.Itoa(i)))
		}
		test(t, w)
	})
}

// port returns an unused port.
func (w *testPool) port() *gossiptest.Port {
	p := w.ports[0]
	w.ports = w.ports[1:]
	return p
}

type node struct {
	*Gossip
	*gossiptest.Port
	town  *testPool
	name  string
	mu    sync.Mutex
	alive map[string]bool
	heard []string
}

// Close implements Streams.
func (n *node) Close() error { return n.Port.Close() }

func (n *node) DialNode(ctx context.Context, name string) (net.Conn, error) {
	n.town.mu.Lock()
	to := n.town.nodes[name]
	n.town.mu.Unlock()
	if to == nil {
		return nil, errors.New("nobody there")
	}
	return n.Port.DialNode(ctx, to.Port.Name)
}

func (w *testPool) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.Write(p)
}

// start starts a node that knows the given members.
func (w *testPool) start(t *testing.T, name string, key []byte, members ...string) *node {
	t.Helper()
	n := &node{Port: w.port(), town: w, name: name, alive: map[string]bool{}}
	w.mu.Lock()
	w.nodes[name] = n
	w.mu.Unlock()
	var err error
	n.Gossip, err = Open(Config{
		Name: name, Cluster: "test", Keys: [][]byte{key}, Advertise: n.At, Packets: n.Port, Streams: n,
		Peers: func() map[string]string {
			w.mu.Lock()
			defer w.mu.Unlock()
			peers := map[string]string{}
			for _, m := range members {
				if other := w.nodes[m]; other != nil && m != name {
					peers[m] = other.At.String()
				}
			}
			return peers
		},
		Member: func(other string) bool { return slices.Contains(members, other) },
		State:  func() []byte { return []byte("state of " + name) },
		Merge: func(msg []byte) {
			n.mu.Lock()
			defer n.mu.Unlock()
			n.heard = append(n.heard, string(msg))
		},
		Alive: func(other string, alive bool) {
			n.mu.Lock()
			defer n.mu.Unlock()
			n.alive[other] = alive
		},
		Logger: slog.New(slog.NewTextHandler(w, nil)),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Gossip.Close() })
	return n
}

func (n *node) sees(other string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.alive[other]
}

func (n *node) hasHeard(what string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Contains(n.heard, what)
}

// waitFor waits in virtual time, long enough for two particular nodes to pick each other
// for a state exchange.
func waitFor(t *testing.T, what string, is func() bool) {
	t.Helper()
	within(t, 2*time.Minute, what, is)
}

// broadcastUntil repeats a broadcast, as Broadcast requires of its callers, until it has arrived.
// That must take at most two seconds.
func broadcastUntil(t *testing.T, g *Gossip, message string, arrived func() bool) {
	t.Helper()
	within(t, 2*time.Second, fmt.Sprintf("the broadcast %.10q arrives", message), func() bool {
		if g.Waiting() == 0 {
			if err := g.Broadcast("test", []byte(message)); err != nil {
				t.Fatal(err)
			}
		}
		return arrived()
	})
}

func TestJoinAndBroadcast(t *testing.T) {
	withPool(t, 3, func(t *testing.T, w *testPool) {
		key := make([]byte, 32)
		rand.Read(key)
		members := []string{"north", "south", "far west"}
		north := w.start(t, "north", key, members...)
		south := w.start(t, "south", key, members...)
		west := w.start(t, "far west", key, members...)
		all := []*node{north, south, west}
		for _, a := range all {
			for _, b := range all {
				if a != b {
					waitFor(t, a.name+" sees "+b.name, func() bool { return a.sees(b.name) })
				}
			}
		}
		waitFor(t, "states are exchanged", func() bool {
			return south.hasHeard("state of north") && north.hasHeard("state of south")
		})
		large := string(bytes.Repeat([]byte{'x'}, MaxBroadcast))
		broadcastUntil(t, north.Gossip, large, func() bool { return south.hasHeard(large) && west.hasHeard(large) })
		if err := north.Broadcast("larger", []byte(large+"x")); err == nil {
			t.Error("a broadcast that fits no packet was accepted")
		}
		if err := south.Leave(); err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(south.Gossip.Close(), south.Gossip.Close()); err != nil {
			t.Fatal(err)
		}
		waitFor(t, "south is seen to leave", func() bool { return !north.sees("south") && !west.sees("south") })
	})
}

// Non-members, nodes with the wrong key and garbage are rejected, while members keep
// communicating.
func TestRejectsOutsiders(t *testing.T) {
	withPool(t, 5, func(t *testing.T, w *testPool) {
		key, other := make([]byte, 32), make([]byte, 32)
		rand.Read(key)
		rand.Read(other)
		north := w.start(t, "north", key, "north", "south")
		stranger := w.start(t, "stranger", key, "north")
		keyless := w.start(t, "south", other, "north", "south")
		if err := stranger.Broadcast("lie", []byte("lie")); err != nil {
			t.Fatal(err)
		}
		waitFor(t, "the refusal is logged", func() bool {
			w.mu.Lock()
			defer w.mu.Unlock()
			return bytes.Contains(w.log.Bytes(), []byte("not a member"))
		})
		waitFor(t, "the wrong key is noticed", func() bool {
			w.mu.Lock()
			defer w.mu.Unlock()
			return bytes.Contains(w.log.Bytes(), []byte("decrypt"))
		})
		if north.sees("south") || north.hasHeard("state of south") {
			t.Error("a stranger was believed")
		}
		noise := w.port()
		for n := range 3000 {
			packet := make([]byte, n)
			rand.Read(packet)
			noise.WriteToUDPAddrPort(packet, north.At)
		}
		keyless.Gossip.Close()
		south := w.start(t, "south", key, "north", "south")
		waitFor(t, "north and south meet", func() bool { return north.sees("south") && south.sees("north") })
		if north.sees("stranger") || keyless.hasHeard("state of north") {
			t.Error("a stranger got in")
		}
		w.mu.Lock()
		lines := bytes.Count(w.log.Bytes(), []byte("\n"))
		w.mu.Unlock()
		if lines > 200 {
			t.Errorf("3000 packets of noise have made %d log lines", lines)
		}
	})
}
