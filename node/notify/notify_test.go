package notify

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log/slog"
	"math/big"
	"net"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/cluster/simnet"
)

var quiet = slog.New(slog.NewTextHandler(io.Discard, nil))

// cluster is a fake that provides sessions and their events.
type cluster struct {
	mu       sync.Mutex
	sessions []presence.Session
	void     string // ID of a revoked session
	events   []fax.Event
	early    []fax.Event // tentative
	bells    []chan struct{}
	changes  uint64
	dead     string // name of a node that is down
	lost     bool   // the change lists are unavailable
	alone    bool   // only home nodes can reach their clients
	homes    map[string]*Notifier

	host simnet.Host // shared by all nodes and clients
	dial func(ctx context.Context, addr string) (net.Conn, error)
}

// withCluster runs a test in virtual time on a simulated network.
func withCluster(t *testing.T, test func(t *testing.T, c *cluster)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		host := simnet.NewNetwork().Host(loopback)
		test(t, &cluster{host: host, dial: host.Dial})
	})
}

var loopback = netip.MustParseAddr("127.0.0.1")

// listen opens a port on the simulated network.
func (c *cluster) listen(t *testing.T) net.Listener {
	t.Helper()
	l, err := c.host.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func (c *cluster) Sessions(string) []presence.Session {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.sessions)
}

func (c *cluster) Session(id string) (presence.Session, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.sessions, func(p presence.Session) bool { return p.Key() == id })
	if i < 0 {
		return presence.Session{}, false
	}
	return c.sessions[i], true
}

func (c *cluster) Lives(node string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return node != c.dead
}

// ChangedSessions reports only whether anything has changed.
func (c *cluster) ChangedSessions(after uint64) ([]string, uint64, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return nil, c.changes, after == c.changes
}

func (c *cluster) ChangedEvents(after uint64) ([]string, uint64, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return []string{"reception"}, c.changes, after > 0 && !c.lost
}

func (c *cluster) Events(_ string, after uint64, limit int) ([]fax.Event, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	rest := slices.Concat(c.events[min(int(after), len(c.events)):], c.early)
	return rest[:min(limit, len(rest))], nil
}

func (c *cluster) LastEvent(string) (uint64, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return uint64(len(c.events)), nil
}

func (c *cluster) Tentative(_ string, after uint64, limit int) ([]fax.Event, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var news []fax.Event
	for _, e := range c.early {
		if e.Seq > after && len(news) < limit {
			news = append(news, e)
		}
	}
	return news, nil
}

func (c *cluster) Hears(s presence.Session, events []fax.Event) ([]fax.Event, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.ID == c.void {
		return nil, nil
	}
	return events, nil
}

func (c *cluster) homeAlone(netip.AddrPort, string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.alone
}

func (c *cluster) Secret(session string) string { return "secret of " + session }

func (c *cluster) changed() (<-chan struct{}, func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	b := make(chan struct{}, 1)
	c.bells = append(c.bells, b)
	return b, func() {}
}

func (c *cluster) change(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.changes++
	f()
	for _, b := range c.bells {
		select {
		case b <- struct{}{}:
		default:
		}
	}
}

// addEvent commits the next event.
func (c *cluster) addEvent(node string) {
	c.change(func() {
		c.events = append(c.events, fax.Event{Account: "reception", Seq: uint64(len(c.events) + 1),
			Kind: fax.EventSent, Fax: "f1", Node: node, At: fax.At(time.Now())})
	})
}

func (c *cluster) logIn(p presence.Session) {
	c.change(func() { c.sessions = append(c.sessions, p) })
}

func (c *cluster) open(t *testing.T, node string, mayDial func(netip.AddrPort, string) error) *Notifier {
	cert := certificate(t)
	n := Open(Config{Node: node, Cluster: c, Presence: c, Changed: c.changed, Hears: c.Hears, Secret: c.Secret, MayDial: mayDial, HomeAlone: c.homeAlone,
		Certificate: func() tls.Certificate { return cert }, Relay: c.relay, Word: c.forwardAcks, Dial: c.dial, Grace: grace, Log: quiet})
	t.Cleanup(n.Close)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.homes == nil {
		c.homes = make(map[string]*Notifier)
	}
	c.homes[node] = n
	return n
}

// relay calls Relayed on the home node, standing in for the peer port.
func (c *cluster) relay(_ context.Context, home, session string, seqs []uint64) error {
	c.mu.Lock()
	n := c.homes[home]
	c.mu.Unlock()
	if n == nil {
		return errors.New("no such node")
	}
	return n.Relayed(session, seqs)
}

// forwardAcks calls Heard on the home node.
func (c *cluster) forwardAcks(_ context.Context, home string, had []Had) error {
	c.mu.Lock()
	n := c.homes[home]
	c.mu.Unlock()
	if n == nil {
		return errors.New("no such node")
	}
	return n.Heard(had)
}

func near(addr netip.AddrPort, _ string) error { return CheckAddress(addr, true) }

func certificate(t *testing.T) tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}

// delivery is an event and the node that delivered it.
type delivery struct {
	node  string
	event fax.Event
}

// client is a notification listener.
type client struct {
	net.Listener
	session   presence.Session
	delivered chan delivery
	calls     chan string // node of each authenticated connection
	deaf      bool        // never acknowledges
}

// newClient starts a client on the simulated network.
func (c *cluster) newClient(t *testing.T, id string) *client {
	t.Helper()
	return newClient(t, c.listen(t), id)
}

func newClient(t *testing.T, l net.Listener, id string) *client {
	t.Helper()
	cert := certificate(t)
	c := &client{Listener: l, delivered: make(chan delivery, 100), calls: make(chan string, 100),
		session: presence.Session{ID: id, Account: "reception", Node: "north", Since: fax.At(time.Now()),
			Addr: l.Addr().(*net.TCPAddr).AddrPort(), Fingerprint: wire.Fingerprint(cert.Certificate[0])}}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go c.serve(tls.Server(conn, &tls.Config{Certificates: []tls.Certificate{cert}, ClientAuth: tls.RequireAnyClientCert}))
		}
	}()
	return c
}

func (c *client) serve(conn net.Conn) {
	defer conn.Close()
	preface, err := wire.ReadPreface(conn)
	if err != nil {
		return
	}
	f, err := wire.ReadFrame(conn, wire.MaxEarlyPayload)
	var hello wire.Hello
	if err != nil || f.Type != wire.HELLO || wire.CheckThenDecode(f.Payload, &hello) != nil || !hello.Proves("secret of "+c.session.ID) {
		return
	}
	if wire.NewAnswer(preface).Write(conn) != nil {
		return
	}
	c.calls <- hello.Node
	for {
		f, err := wire.ReadFrame(conn, wire.MaxPayload)
		if err != nil {
			return
		}
		var events wire.Events
		if f.Type != wire.PUSH || wire.CheckThenDecode(f.Payload, &events) != nil {
			continue
		}
		var seqs wire.Seqs
		for _, e := range events.Events {
			c.delivered <- delivery{hello.Node, e}
			seqs.Seqs = append(seqs.Seqs, e.Seq)
		}
		if payload, err := wire.Encode(&seqs); err == nil && !c.deaf {
			_ = wire.WriteFrame(conn, wire.Frame{Type: wire.ACK, Payload: payload})
		}
	}
}

// next receives from ch, with a generous timeout.
func next[T any](t *testing.T, ch <-chan T) T {
	t.Helper()
	select {
	case v := <-ch:
		return v
	case <-time.After(time.Minute):
		t.Fatal("nothing came")
		panic("unreachable")
	}
}

// Only the node that handled the fax calls back, once per event, over one connection.
func TestCallback(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		cl := c.newClient(t, "s1")
		c.addEvent("south") // before the login: not delivered
		c.events[0].At -= 60_000
		c.logIn(cl.session)
		north := c.open(t, "north", near)
		c.open(t, "south", near)
		own := make(chan []fax.Event, 10)
		defer north.Attach("s1", "", "reception", 1, func(e []fax.Event) error { own <- e; return nil })()

		for i := range 3 {
			c.addEvent("south")
			got := next(t, cl.delivered)
			if got.node != "south" || got.event.Seq != uint64(i+2) {
				t.Errorf("got %+v", got)
			}
		}
		c.addEvent("north")
		if got := next(t, cl.delivered); got.node != "north" || got.event.Seq != 5 {
			t.Errorf("got %+v", got)
		}
		// Nothing is left for the fallback route: each node got its acknowledgements, and
		// south forwarded its own to north.
		time.Sleep(10 * Patience)
		if len(own) != 0 || len(cl.delivered) != 0 {
			t.Errorf("told again: %d times over the own connection, %d times by callback", len(own), len(cl.delivered))
		}
		if calls := len(cl.calls); calls != 2 {
			t.Errorf("%d connections, want one from each node", calls)
		}
	})
}

// Events fall back to the client's own connection when callbacks fail.
func TestFallback(t *testing.T) {
	refuse := func(netip.AddrPort, string) error { return errors.New("not allowed") }
	for _, tc := range []struct {
		name string
		dial func(netip.AddrPort, string) error
		set  func(cl *client)
		min  time.Duration
	}{
		{"no notification port", near, func(cl *client) { cl.session.Addr = netip.AddrPort{} }, 0},
		{"nobody listens", near, func(cl *client) { cl.Close() }, 0},
		{"another certificate", near, func(cl *client) { cl.session.Fingerprint = wire.Fingerprint([]byte("x")) }, 0},
		{"not acknowledged", near, func(cl *client) { cl.deaf = true }, Patience},
		{"address not allowed", refuse, func(*client) {}, 0},
	} {
		t.Run(tc.name, func(t *testing.T) {
			withCluster(t, func(t *testing.T, c *cluster) {
				cl := c.newClient(t, "s1")
				tc.set(cl)
				c.logIn(cl.session)
				n := c.open(t, "north", tc.dial)
				own := make(chan []fax.Event, 10)
				detach := n.Attach("s1", "", "reception", 0, func(e []fax.Event) error { own <- e; return nil })
				begun := time.Now()
				c.addEvent("north")
				got := next(t, own)
				if len(got) != 1 || got[0].Seq != 1 || time.Since(begun) < tc.min {
					t.Errorf("got %+v after %v", got, time.Since(begun))
				}
				detach()
				c.addEvent("north")
				time.Sleep(10 * Patience)
				if len(own) != 0 {
					t.Error("told after it was detached")
				}
			})
		})
	}
}

// A session that has ended is not called and leaves no state behind.
func TestLogout(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		cl := c.newClient(t, "s1")
		c.logIn(cl.session)
		n := c.open(t, "north", near)
		c.addEvent("north")
		next(t, cl.delivered)
		c.change(func() { c.sessions = nil })
		synctest.Wait()
		n.mu.Lock()
		if left := len(n.sessions); left != 0 {
			t.Errorf("%d sessions are left", left)
		}
		n.mu.Unlock()
		c.addEvent("north")
		time.Sleep(10 * Patience)
		if len(cl.delivered) != 0 {
			t.Errorf("told %+v after logout", <-cl.delivered)
		}
	})
}

// An event acknowledged before the home node sees it is not delivered again.
func TestAckFirst(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		north := c.open(t, "north", near)
		own := make(chan []fax.Event, 10)
		defer north.Attach("s1", "", "reception", 0, func(e []fax.Event) error { own <- e; return nil })()
		north.Ack("s1", "", []uint64{1, 3})
		for range 3 {
			c.addEvent("south")
		}
		var told []uint64
		for len(told) == 0 || told[len(told)-1] < 2 {
			for _, e := range next(t, own) {
				told = append(told, e.Seq)
			}
		}
		time.Sleep(10 * Patience)
		if len(own) != 0 || !slices.Equal(told, []uint64{2}) {
			t.Errorf("told %d, and %d times more; want 2 alone", told, len(own))
		}
	})
}

// A revoked session stays listed until its connection ends, but gets no events.
func TestRevokedSession(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		first, second := c.newClient(t, "s1"), c.newClient(t, "s2")
		c.logIn(first.session)
		c.logIn(second.session)
		c.open(t, "north", near)
		c.addEvent("north")
		next(t, first.delivered)
		next(t, second.delivered)
		c.change(func() { c.void = "s1" })
		for range 3 {
			c.addEvent("north")
			next(t, second.delivered)
		}
		time.Sleep(10 * Patience)
		if len(first.delivered) != 0 {
			t.Errorf("a void session was told %+v", <-first.delivered)
		}
	})
}

// A node that learns of a session late delivers the events since the login.
func TestSeenLate(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		cl := c.newClient(t, "s1")
		c.open(t, "south", near)
		c.addEvent("south")
		c.events[0].At = cl.session.Since - 1
		c.addEvent("south")
		c.logIn(cl.session)
		if got := next(t, cl.delivered); got.event.Seq != 2 {
			t.Errorf("got %+v", got)
		}
	})
}

// Each event stays on a route for that route's timeout, in order, and the oldest are
// dropped when the queue is full.
func TestDue(t *testing.T) {
	now := time.Unix(1000, 0)
	l := &fallback{}
	for i := range MaxPending + 2 {
		l.add(fax.Event{Seq: uint64(i + 1)}, viaHandler, now.Add(time.Duration(i)*time.Millisecond))
	}
	if len(l.waiting) != MaxPending || l.waiting[0].event.Seq != 3 || !l.next().Equal(now.Add(2*time.Millisecond)) {
		t.Fatalf("%d wait, the first is %d, due %v", len(l.waiting), l.waiting[0].event.Seq, l.next())
	}
	now = now.Add(3 * time.Millisecond)
	calls, pushes := l.due(now, true)
	if len(calls) != 2 || calls[0].Seq != 3 || calls[1].Seq != 4 || len(pushes) != 0 {
		t.Errorf("the home tells %v, the connection %v", calls, pushes)
	}
	now = now.Add(Patience)
	calls, pushes = l.due(now, true)
	if len(calls) != MaxPending-2 || len(pushes) != 2 || pushes[0].Seq != 3 || pushes[1].Seq != 4 {
		t.Errorf("the home tells %d, the connection %v", len(calls), pushes)
	}
	if calls, pushes = l.due(now.Add(Patience), true); len(calls) != 0 || len(pushes) != MaxPending-2 || !l.next().IsZero() {
		t.Errorf("the home tells %d, the connection %d; then %v", len(calls), len(pushes), l.next())
	}
	l.add(fax.Event{Seq: 1000}, viaHandler, now)
	if calls, pushes = l.due(now, false); len(calls) != 0 || len(pushes) != 1 {
		t.Errorf("without a port: the home tells %d, the connection %d", len(calls), len(pushes))
	}
}

func TestCheckAddress(t *testing.T) {
	for _, c := range []struct {
		addr string
		near bool
		ok   bool
	}{
		{"192.0.2.7:1500", false, true},
		{"10.0.0.7:7485", false, true},
		{"[2001:db8::1]:20000", false, true},
		{"192.0.2.7:1023", true, false},
		{"192.0.2.7:0", true, false},
		{"127.0.0.1:1500", false, false},
		{"127.0.0.1:1500", true, true},
		{"[::1]:1500", false, false},
		{"[::ffff:127.0.0.1]:1500", false, false},
		{"169.254.1.1:1500", false, false},
		{"[fe80::1]:1500", false, false},
		{"224.0.0.1:1500", true, false},
		{"[::ffff:224.0.0.1]:1500", true, false},
		{"[ff02::1]:1500", true, false},
		{"0.0.0.0:1500", true, false},
		{"[::]:1500", true, false},
		{"255.255.255.255:1500", true, false},
	} {
		if err := CheckAddress(netip.MustParseAddrPort(c.addr), c.near); (err == nil) != c.ok {
			t.Errorf("CheckAddress(%s, near %v) = %v", c.addr, c.near, err)
		}
	}
	if CheckAddress(netip.AddrPort{}, true) == nil {
		t.Error("no address is allowed")
	}
}

// An island node delivers its tentative events once.
func TestTentative(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		cl := c.newClient(t, "s1")
		c.logIn(cl.session)
		n := c.open(t, "north", near)
		own := make(chan []fax.Event, 10)
		defer n.Attach("s1", "", "reception", 0, func(e []fax.Event) error { own <- e; return nil })()
		for i := range uint64(2) {
			e := fax.Event{Account: "reception", Seq: fax.Tentative + 2*i + 1, Kind: fax.EventSent, Fax: "f", Node: "north", At: fax.At(time.Now())}
			old := e
			old.Seq, old.At = e.Seq-1, 1 // from before the login
			c.change(func() { c.early = append(c.early, old, e) })
			if got := next(t, cl.delivered); got.event.Identity() != e.Identity() || got.event.Seq != e.Seq {
				t.Fatalf("got %+v, want %+v", got, e)
			}
			n.Ack("s1", "", []uint64{e.Seq})
		}
		c.addEvent("north")
		if got := next(t, cl.delivered); got.event.Seq != 1 {
			t.Errorf("got %+v", got)
		}
	})
}
