package gossip

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/cluster/gossip/gossiptest"
)

// detourStreams provides the second kind of stream on a port.
type detourStreams struct{ *gossiptest.Port }

const secondKind = " packets"

func (s detourStreams) DialNode(ctx context.Context, node string) (net.Conn, error) {
	return s.Port.DialNode(ctx, node+secondKind)
}

// detourNode is a node on the simulated network.
type detourNode struct {
	*Gossip
	port *gossiptest.Port

	mu    sync.Mutex
	heard []string
	away  int // number of times a peer was reported down
	log   bytes.Buffer
}

func (v *detourNode) Write(p []byte) (int, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.log.Write(p)
}

func (v *detourNode) has(said string) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.Contains(v.heard, said)
}

func startDetourNodes(t *testing.T, names ...string) (all []*detourNode) {
	t.Cleanup(func() { time.Sleep(time.Minute) }) // memberlist does not wait for all its goroutines
	lines := gossiptest.NewLines(0)
	for _, name := range names {
		all = append(all, &detourNode{port: lines.Add(name)})
	}
	peers := lines.Addresses()
	var kinds []detourStreams
	for _, name := range names {
		kinds = append(kinds, detourStreams{lines.Add(name + secondKind)})
	}
	for i, v := range all {
		var err error
		v.Gossip, err = Open(Config{Name: v.port.Name, Cluster: "village", Keys: [][]byte{make([]byte, 32)}, Advertise: v.port.At,
			Packets: v.port, Streams: v.port, Detour: kinds[i], Logger: slog.New(slog.NewTextHandler(v, nil)),
			Peers: func() map[string]string { return peers }, Member: func(string) bool { return true }, State: func() []byte { return nil },
			Merge: func(message []byte) {
				v.mu.Lock()
				defer v.mu.Unlock()
				v.heard = append(v.heard, string(message))
			},
			Alive: func(_ string, alive bool) {
				v.mu.Lock()
				defer v.mu.Unlock()
				if !alive {
					v.away++
				}
			}})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := v.Close(); err != nil {
				t.Error(err)
			}
		})
	}
	return all
}

// within waits up to the given virtual time for a condition.
func within(t *testing.T, most time.Duration, what string, is func() bool) {
	t.Helper()
	for begun := time.Now(); !is(); time.Sleep(10 * time.Millisecond) {
		if time.Since(begun) > most {
			t.Fatalf("after %v it is not so that %s", most, what)
		}
	}
}

// Blocked UDP is detected at both ends within half a minute. Broadcasts then travel over
// TCP at normal speed until UDP recovers.
func TestNoUDP(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := startDetourNodes(t, "north", "south", "west")
		north, south, west := all[0], all[1], all[2]
		within(t, 30*time.Second, "they know each other", func() bool { return north.nodes.Load() == 3 && south.nodes.Load() == 3 && west.nodes.Load() == 3 })
		time.Sleep(time.Minute)
		if d := north.Detours(); len(d) != 0 {
			t.Errorf("a detour on good lines: %v", d)
		}
		north.port.Mute.Store(true)
		within(t, 30*time.Second, "it is noticed", func() bool {
			return len(north.Detours()) == 2 && maps.Equal(south.Detours(), map[string]string{"north": north.port.At.String()}) && len(west.Detours()) == 1
		})
		for i, said := range []string{"one", "two", "three"} {
			broadcastUntil(t, north.Gossip, said, func() bool { return south.has(said) && west.has(said) })
			time.Sleep(time.Duration(i) * time.Minute)
		}
		north.port.Mute.Store(false)
		within(t, 15*time.Second, "packets go by UDP again", func() bool { return len(north.Detours())+len(south.Detours())+len(west.Detours()) == 0 })
		for _, v := range all {
			v.mu.Lock()
			if v.away > 0 {
				t.Errorf("%s has taken others for lost %d times", v.port.Name, v.away)
			}
			v.mu.Unlock()
		}
		synctest.Wait() // the end of a detour is logged afterwards
		south.mu.Lock()
		defer south.mu.Unlock()
		if log := south.log.String(); !strings.Contains(log, "peer=north open=\"UDP "+north.port.At.String()) || !strings.Contains(log, "again") {
			t.Errorf("south logs %s", log)
		}
	})
}

// A detour starts after several failed probes, and never for a node that has left.
func TestDetourBegins(t *testing.T) {
	w := &routes{to: map[string]*route{}}
	w.add("north", "192.0.2.1:7487")
	to := w.to["north"]
	for look := 1; look <= maxFailedProbes; look++ {
		if begin, _ := w.recordProbe("north", to, false); begin != (look == maxFailedProbes) {
			t.Errorf("look %d: %v", look, begin)
		}
	}
	w.remove("north")
	if begin, _ := w.recordProbe("north", to, false); begin || w.startDetour("north", to, nil, func() {}) || w.divert("north", []byte("x")) {
		t.Error("a node that has gone is led to")
	}
}

// A udpOnly address is parsed correctly, including for IPv6.
func TestUDPOnlyAddress(t *testing.T) {
	for _, addr := range []string{"192.0.2.1:7487", "[2001:db8::1]:7487"} {
		host, _, err := net.SplitHostPort(udpOnly(addr).String()) // as memberlist does
		if err != nil || host != netip.MustParseAddrPort(addr).Addr().String() {
			t.Errorf("%s: %q, %v", addr, host, err)
		}
	}
}

// unreachable is a network where every dial fails. With the error it returns a typed nil
// connection, as a real dialler may.
type unreachable struct{ Streams }

func (unreachable) DialNode(context.Context, string) (net.Conn, error) {
	var none *tls.Conn
	return none, errors.New("nobody there")
}

// The detour survives a broken connection followed by failed dials.
func TestDetourBreaks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &Gossip{cfg: Config{Detour: unreachable{}}}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		near, far := net.Pipe()
		far.Close()
		packets := make(chan []byte, 1)
		packets <- []byte("hello")
		g.runDetour(ctx, "south", near, packets)
	})
}
