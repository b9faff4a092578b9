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

// second is the other kind of streams of a port.
type second struct{ *gossiptest.Port }

const secondKind = " packets"

func (s second) DialNode(ctx context.Context, node string) (net.Conn, error) {
	return s.Port.DialNode(ctx, node+secondKind)
}

// villager is a node over simulated lines.
type villager struct {
	*Gossip
	port *gossiptest.Port

	mu    sync.Mutex
	heard []string
	away  int // times that another node was taken for lost
	log   bytes.Buffer
}

func (v *villager) Write(p []byte) (int, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.log.Write(p)
}

func (v *villager) has(said string) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.Contains(v.heard, said)
}

func village(t *testing.T, names ...string) (all []*villager) {
	lines := gossiptest.NewLines(0)
	for _, name := range names {
		all = append(all, &villager{port: lines.Add(name)})
	}
	peers := lines.Addresses()
	var kinds []second
	for _, name := range names {
		kinds = append(kinds, second{lines.Add(name + secondKind)})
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
	}
	return all
}

// within is how long it takes, in virtual time, until something is so.
func within(t *testing.T, most time.Duration, what string, is func() bool) {
	t.Helper()
	for begun := time.Now(); !is(); time.Sleep(10 * time.Millisecond) {
		if time.Since(begun) > most {
			t.Fatalf("after %v it is not so that %s", most, what)
		}
	}
}

// A node whose packets a firewall swallows is noticed in half a minute, at both
// ends; then what it says gets to the others as fast as ever, until UDP is back.
func TestNoUDP(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := village(t, "north", "south", "west")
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
			if err := north.Broadcast(said, []byte(said)); err != nil {
				t.Fatal(err)
			}
			within(t, 2*time.Second, "all hear "+said, func() bool { return south.has(said) && west.has(said) })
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
			if err := v.Close(); err != nil {
				t.Error(err)
			}
		}
		time.Sleep(time.Minute) // for what memberlist does not wait for
		south.mu.Lock()
		defer south.mu.Unlock()
		if log := south.log.String(); !strings.Contains(log, "peer=north open=\"UDP "+north.port.At.String()) || !strings.Contains(log, "again") {
			t.Errorf("south logs %s", log)
		}
	})
}

// A detour begins after some looks in vain, and never for whoever has gone meanwhile.
func TestDetourBegins(t *testing.T) {
	w := &ways{to: map[string]*way{}}
	w.open("north", "192.0.2.1:7487")
	to := w.to["north"]
	for look := 1; look <= looksLost; look++ {
		if begin, _ := w.looked("north", to, false); begin != (look == looksLost) {
			t.Errorf("look %d: %v", look, begin)
		}
	}
	w.shut("north")
	if begin, _ := w.looked("north", to, false); begin || w.lead("north", to, nil, func() {}) || w.take("north", []byte("x")) {
		t.Error("a node that has gone is led to")
	}
}

// A packet goes straight whatever way others make, to IPv6 too.
func TestStraight(t *testing.T) {
	for _, addr := range []string{"192.0.2.1:7487", "[2001:db8::1]:7487"} {
		host, _, err := net.SplitHostPort(straight(addr).String()) // as memberlist does
		if err != nil || host != netip.MustParseAddrPort(addr).Addr().String() {
			t.Errorf("%s: %q, %v", addr, host, err)
		}
	}
}

// silent is a network in which nobody answers. Beside the error it gives a
// connection that is none, as a dialler does that knows but one kind of them.
type silent struct{ Streams }

func (silent) DialNode(context.Context, string) (net.Conn, error) {
	var none *tls.Conn
	return none, errors.New("nobody there")
}

// The connection over which packets make their detour breaks, and the node does
// not answer for a while.
func TestDetourBreaks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &Gossip{cfg: Config{Detour: silent{}}}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		near, far := net.Pipe()
		far.Close()
		packets := make(chan []byte, 1)
		packets <- []byte("hello")
		g.lead(ctx, "south", near, packets)
	})
}
