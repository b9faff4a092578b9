package peer

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"sync"
	"syscall"
	"testing"
	"time"
)

// blockingNetwork is a network on which some addresses are unreachable.
type blockingNetwork struct {
	Machine
	mu    sync.Mutex
	bars  map[string]bool
	calls map[string]int // dial attempts per address
}

func (b *blockingNetwork) Dial(ctx context.Context, addr string) (net.Conn, error) {
	b.mu.Lock()
	no := b.bars[addr]
	b.calls[addr]++
	b.mu.Unlock()
	if no {
		return nil, syscall.EHOSTUNREACH
	}
	return b.Machine.Dial(ctx, addr)
}

func (b *blockingNetwork) block(addr string, no bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.bars[addr] = no
}

// relayCluster is a testCluster whose nodes can relay for each other.
type relayCluster struct {
	testCluster
	muxes map[string]*Mux
	nets  map[string]*blockingNetwork
	asked map[string][]string // relays available to each node
}

func newRelayCluster(t *testing.T, names ...string) *relayCluster {
	t.Helper()
	q := &relayCluster{muxes: map[string]*Mux{}, nets: map[string]*blockingNetwork{}, asked: map[string][]string{}}
	q.members, q.addrs = map[string]string{}, map[string]string{}
	first := foundCluster(t, names[0])
	for _, name := range names {
		id := first
		if name != names[0] {
			id = admit(t, first, name)
		}
		q.nets[name] = &blockingNetwork{bars: map[string]bool{}, calls: map[string]int{}}
		m, err := Listen("127.0.0.1:0", Config{Identity: id, Member: q.member, Locate: q.locate, Network: q.nets[name], Logger: slog.New(slog.NewTextHandler(q, nil)),
			Around: func(string) []string { return q.asked[name] }})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { m.Close() })
		q.muxes[name] = m
		q.members[name], q.addrs[name] = id.Fingerprint(), m.Addr().String()
	}
	return q
}

// partition blocks the direct route from one node to another.
func (q *relayCluster) partition(from, to string) { q.nets[from].block(q.addrs[to], true) }

// cancelingNetwork is a network that cancels the caller's context on Dial.
type cancelingNetwork struct {
	Machine
	leave context.CancelFunc
}

func (l cancelingNetwork) Dial(context.Context, string) (net.Conn, error) {
	l.leave()
	return nil, syscall.ECONNRESET
}

// A caller that cancels while only the previous relay has been tried gets an error.
func TestCancelWhileRelaying(t *testing.T) {
	q := newRelayCluster(t, "north", "south", "west")
	m := q.muxes["north"]
	ctx, cancel := context.WithCancel(t.Context())
	m.cfg.Network = cancelingNetwork{leave: cancel}
	m.routes.mu.Lock()
	m.routes.of("south").relay = "west"
	m.routes.mu.Unlock()
	if conn, err := m.Dial(ctx, "south", Request); conn != nil || !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("%v, %v", conn, err)
	}
}

// A node reached through a relay sees the original caller, and data flows in both
// directions.
func TestRelay(t *testing.T) {
	q := newRelayCluster(t, "north", "south", "west", "east")
	q.asked["north"] = []string{"east", "west"}
	q.partition("north", "south")
	q.partition("east", "south") // east cannot reach south either
	conn, err := q.muxes["north"].Dial(testContext(t), "south", Blob)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	far, err := q.muxes["south"].Listener(Blob).Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer far.Close()
	if who := far.(*Conn).Peer; who != "north" || conn.Peer != "south" {
		t.Errorf("%q called, and reached %q", who, conn.Peer)
	}
	for _, c := range []struct{ from, to net.Conn }{{conn, far}, {far, conn}} {
		said, heard := "a document", make([]byte, 10)
		if _, err := c.from.Write([]byte(said)); err != nil {
			t.Fatal(err)
		}
		if _, err := io.ReadFull(c.to, heard); err != nil || string(heard) != said {
			t.Errorf("heard %q, %v", heard, err)
		}
	}
	if over := q.muxes["north"].Detours()["south"]; over != "west" {
		t.Errorf("south is reached by way of %q", over)
	}
	conn.Close()
	if _, err := far.Read(make([]byte, 1)); err == nil {
		t.Error("the other end does not hear that the connection has ended")
	}
}

// Each relay dials an unreachable node once and never uses another relay. The caller then
// backs off.
func TestRelaysDoNotChain(t *testing.T) {
	q := newRelayCluster(t, "north", "south", "west", "east")
	for _, name := range []string{"north", "west", "east"} {
		q.partition(name, "south")
		q.asked[name] = []string{"north", "west", "east"}
	}
	for range 2 {
		if _, err := q.muxes["north"].Dial(testContext(t), "south", Request); !errors.Is(err, syscall.EHOSTUNREACH) {
			t.Errorf("a node that nobody reaches: %v", err)
		}
	}
	for name, most := range map[string]int{"north": 2, "west": 1, "east": 1} {
		n := q.nets[name]
		n.mu.Lock()
		if got := n.calls[q.addrs["south"]]; got != most {
			t.Errorf("%s has dialled %d times, not %d", name, got, most)
		}
		n.mu.Unlock()
	}
}

// A relay dials only members, and never itself.
func TestRelayOnlyToMembers(t *testing.T) {
	q := newRelayCluster(t, "north", "west")
	stranger, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer stranger.Close()
	for _, name := range []string{"west", "nobody", stranger.Addr().String(), ""} {
		if conn, err := (relayed{q.muxes["north"], "west", name}).Dial(testContext(t), ""); err == nil {
			conn.Close()
			t.Errorf("west passes connections on to %q", name)
		}
	}
	q.nets["west"].mu.Lock()
	defer q.nets["west"].mu.Unlock()
	if len(q.nets["west"].calls) > 0 {
		t.Errorf("west has dialled %v", q.nets["west"].calls)
	}
}

// A node that does not relay, such as an older version, is not asked repeatedly.
func TestRelayOfAnOlderVersion(t *testing.T) {
	q := newRelayCluster(t, "north", "south", "west")
	q.asked["north"] = []string{"west"}
	q.partition("north", "south")
	q.muxes["west"].Listener(Relay).Close()
	for range 3 {
		if _, err := q.muxes["north"].Dial(testContext(t), "south", Request); err == nil {
			t.Error("reached by way of a node that does not know how")
		}
	}
	n := q.nets["north"]
	n.mu.Lock()
	defer n.mu.Unlock()
	if got := n.calls[q.addrs["west"]]; got != 1 {
		t.Errorf("the older node was asked %d times", got)
	}
}

// Traffic returns to the direct route when that recovers.
func TestDirectRouteRecovers(t *testing.T) {
	q := newRelayCluster(t, "north", "south", "west")
	q.asked["north"] = []string{"west"}
	server := Serve(q.muxes["south"].Listener(Request), slog.New(slog.DiscardHandler))
	defer server.Close()
	server.Handle("echo", func(_ context.Context, from string, body []byte) ([]byte, error) { return []byte(from), nil })
	client := NewClient(func(ctx context.Context, node string) (net.Conn, error) {
		return q.muxes["north"].Dial(ctx, node, Request)
	})
	defer client.Close()
	q.partition("north", "south")
	if who, err := client.Call(testContext(t), "south", "echo", nil); err != nil || string(who) != "north" {
		t.Fatalf("%q, %v", who, err)
	}
	q.nets["north"].block(q.addrs["south"], false)
	m := q.muxes["north"]
	for range recoveryProbes {
		m.probe("south")
	}
	if over := m.Detours(); len(over) > 0 {
		t.Errorf("still by way of another: %v", over)
	}
	until := time.Now().Add(30 * time.Second)
	for len(m.connsWhere(func(c *Conn) bool { return c.relay != "" })) > 0 {
		if time.Now().After(until) {
			t.Fatal("the connection by way of another node stays")
		}
		time.Sleep(10 * time.Millisecond)
	}
	if _, err := client.Call(testContext(t), "south", "echo", nil); err != nil {
		t.Error(err)
	}
}

// A node that refuses a connection just before it starts to listen is not relayed to.
func TestNoRelayAfterOneFailure(t *testing.T) {
	q := newRelayCluster(t, "north", "south", "west")
	q.partition("north", "south")
	m := q.muxes["north"]
	m.cfg.Slack = func() time.Duration { return time.Minute }
	m.cfg.Around = func(string) []string {
		q.nets["north"].block(q.addrs["south"], false)
		return []string{"west"}
	}
	conn, err := m.Dial(testContext(t), "south", Blob)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if conn.relay != direct || len(m.Detours()) > 0 {
		t.Errorf("connected through %q; relays: %v", conn.relay, m.Detours())
	}
}

// impatientNetwork refuses connections to addr, and cancels the caller during the second attempt.
type impatientNetwork struct {
	Machine
	addr     string
	attempts int
	cancel   context.CancelFunc
}

func (n *impatientNetwork) Dial(ctx context.Context, addr string) (net.Conn, error) {
	if addr != n.addr {
		return n.Machine.Dial(ctx, addr)
	}
	if n.attempts++; n.attempts == 2 {
		n.cancel()
	}
	return nil, syscall.EHOSTUNREACH
}

func TestNoRelayAfterCancelledRetry(t *testing.T) {
	q := newRelayCluster(t, "north", "south", "west")
	q.asked["north"] = []string{"west"}
	m := q.muxes["north"]
	ctx, cancel := context.WithCancel(t.Context())
	m.cfg.Network = &impatientNetwork{addr: q.addrs["south"], cancel: cancel}
	conn, err := m.Dial(ctx, "south", Blob)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if len(m.Detours()) > 0 {
		t.Errorf("relays: %v", m.Detours())
	}
}
