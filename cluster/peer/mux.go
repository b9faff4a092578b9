package peer

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// Config configures a Mux and decides who may connect.
type Config struct {
	Identity *Identity
	// Member reports whether the named node is a member with the given key fingerprint.
	Member func(name, fingerprint string) bool
	// Stays reports whether a connection that the node opened with the given key
	// fingerprint may stay open. If nil, Member is used.
	Stays func(name, fingerprint string) bool
	// Locate returns a member's host:port and expected key fingerprint.
	Locate func(name string) (addr, fingerprint string, ok bool)
	// Around returns the nodes that can relay to a member when the direct route fails, best
	// first. If nil, no relays are used.
	Around func(name string) []string
	// Slack returns the time to add to every timeout, so that a slow machine is not mistaken
	// for a failed route and loaded with more handshakes. If nil, nothing is added.
	Slack func() time.Duration
	// PeerSlack returns further time for a distant member, or for the most distant if name is "". It may be nil.
	PeerSlack func(name string) time.Duration
	// Dialled receives the outcome of each attempt to connect to a member by any route. It may be nil.
	Dialled func(name string, begun time.Time, direct bool, err error)

	Narrow   Narrow   // if nil, no path drops large packets
	Versions Versions // Spoken if zero
	Network  Network  // Machine if nil
	Logger   *slog.Logger
}

// Mux is the listening cluster port. It is safe for concurrent use.
type Mux struct {
	cfg       Config
	listener  net.Listener
	listeners map[Proto]*listener
	refusals  *Refusals
	ctx       context.Context // canceled by Close
	cancel    context.CancelFunc
	work      sync.WaitGroup
	routes    routeTable

	mu         sync.Mutex
	closed     bool
	handshakes map[netip.Addr]int // unauthenticated connections per address
	pending    int
	conns      map[*Conn]struct{}
}

// Conn is an authenticated connection.
type Conn struct {
	*tls.Conn
	Peer        string // name of the remote node; "" for Join
	Version     int    // negotiated protocol version
	fingerprint string
	mux         *Mux // owner; nil if dialled without a Mux
	dialled     bool
	established time.Time // when an outgoing connection was established
	proto       Proto
	relay       string // relay it was dialled through, or ""
	activity    activity
}

// Listen opens the cluster port at a TCP address and serves it until Close.
func Listen(addr string, cfg Config) (*Mux, error) {
	if cfg.Stays == nil {
		cfg.Stays = cfg.Member
	}
	if cfg.Versions == (Versions{}) {
		cfg.Versions = Spoken
	}
	if cfg.Slack == nil {
		cfg.Slack = func() time.Duration { return 0 }
	}
	if cfg.Network == nil {
		cfg.Network = Machine{}
	}
	l, err := cfg.Network.Listen(addr)
	if err != nil {
		return nil, fmt.Errorf("cannot open the cluster port: %w", err)
	}
	m := &Mux{
		cfg:        cfg,
		listener:   l,
		listeners:  map[Proto]*listener{},
		refusals:   NewRefusals(cfg.Logger),
		handshakes: map[netip.Addr]int{},
		conns:      map[*Conn]struct{}{},
		routes:     routeTable{to: map[string]*route{}, noRelay: map[string]time.Time{}},
	}
	m.ctx, m.cancel = context.WithCancel(context.Background())
	for _, p := range []Proto{Gossip, Raft, Blob, Request, Feed, Backup, Packets, Relay, Join} {
		m.listeners[p] = &listener{mux: m, queue: make(chan net.Conn, acceptQueue), done: make(chan struct{})}
	}
	m.work.Go(m.accept)
	m.work.Go(m.relay)
	m.work.Go(m.watchRoutes)
	return m, nil
}

// slack returns the time to add to a timeout for the named member, or for any if name is "".
func (m *Mux) slack(name string) time.Duration {
	if m.cfg.PeerSlack == nil {
		return m.cfg.Slack()
	}
	return m.cfg.Slack() + m.cfg.PeerSlack(name)
}

// Addr returns the address the port is bound to.
func (m *Mux) Addr() *net.TCPAddr { return m.listener.Addr().(*net.TCPAddr) }

// Listener returns the listener for one stream type. Closing it disables that stream type
// on the port.
func (m *Mux) Listener(p Proto) net.Listener { return m.listeners[p] }

func (m *Mux) accept() {
	for {
		conn, err := m.listener.Accept()
		if err != nil {
			select {
			case <-m.ctx.Done():
				return
			case <-time.After(100 * time.Millisecond): // out of file descriptors: wait for some to be freed
				m.Refused("accept failed on cluster port", "err", err)
				continue
			}
		}
		addr := remoteIP(conn)
		if !m.beginHandshake(addr) {
			conn.Close()
			m.Refused("connection rejected: too many unauthenticated connections", "from", addr)
			continue
		}
		m.work.Go(func() {
			m.handleConn(conn, addr)
		})
	}
}

// beginHandshake reserves a slot for an unauthenticated connection from addr, until
// endHandshake. It returns false if the total or per-address limit is reached.
func (m *Mux) beginHandshake(addr netip.Addr) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed || m.pending >= MaxStrangers || m.handshakes[addr] >= MaxPerAddress {
		return false
	}
	m.pending++
	m.handshakes[addr]++
	return true
}

func (m *Mux) endHandshake(addr netip.Addr) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.pending--
	if m.handshakes[addr]--; m.handshakes[addr] == 0 {
		delete(m.handshakes, addr)
	}
}

// handleConn authenticates an incoming connection and passes it to the listener for its
// stream type, or closes it.
func (m *Mux) handleConn(raw net.Conn, addr netip.Addr) {
	conn, proto, err := m.authenticate(raw)
	m.endHandshake(addr)
	if err == nil {
		err = m.admit(conn, proto)
	}
	if err == nil && proto != Join && !m.cfg.Stays(conn.Peer, conn.fingerprint) {
		err = fmt.Errorf("node %q was just removed from the cluster", conn.Peer) // removed between the check and admit, so Expel missed it
	}
	if err == nil {
		err = m.listeners[proto].enqueue(conn)
	}
	if err != nil {
		if conn != nil {
			conn.Close()
		}
		raw.Close()
		if other := (*OtherError)(nil); errors.As(err, &other) {
			m.cfg.Logger.Debug("incoming connection was meant for another node", "from", addr, "err", err)
			return
		}
		m.Refused("cluster connection rejected", "from", addr, "err", err)
	}
}

// authenticate performs the TLS handshake, reads the byte that selects the stream type and
// identifies the peer, within HandshakeTime plus Config.Slack.
func (m *Mux) authenticate(raw net.Conn) (*Conn, Proto, error) {
	ctx, cancel := context.WithTimeout(m.ctx, HandshakeTime+m.slack(""))
	defer cancel()
	stop := context.AfterFunc(ctx, func() { raw.Close() })
	defer stop()
	t := tls.Server(raw, m.serverConfig())
	if err := t.HandshakeContext(ctx); err != nil {
		err = fmt.Errorf("TLS handshake: %w", m.cfg.Versions.explain(err))
		if m.cfg.Identity.meantForOther(t.ConnectionState().ServerName) {
			err = &OtherError{err.Error()}
		}
		return nil, 0, err
	}
	var first [1]byte
	if _, err := io.ReadFull(t, first[:]); err != nil {
		return nil, 0, fmt.Errorf("cannot read the stream type of a cluster connection: %w", err)
	}
	if !stop() {
		return nil, 0, errors.New("handshake timeout")
	}
	proto := Proto(first[0])
	if m.listeners[proto] == nil {
		return nil, 0, fmt.Errorf("unknown cluster protocol byte %#x", first[0])
	}
	conn := &Conn{Conn: t, mux: m, proto: proto}
	if proto == Join && len(t.ConnectionState().PeerCertificates) > 0 {
		return nil, 0, errors.New("unexpected client certificate on a connection for joining the cluster")
	}
	if proto != Join {
		if err := m.identify(conn, proto); err != nil {
			return nil, 0, err
		}
	}
	conn.Version = versionOf(t.ConnectionState().NegotiatedProtocol)
	return conn, proto, nil
}

// identify verifies that the client certificate belongs to a member and records its name in
// conn.
func (m *Mux) identify(conn *Conn, proto Proto) error {
	certs := conn.ConnectionState().PeerCertificates
	if len(certs) == 0 {
		return fmt.Errorf("no client certificate for %s stream", proto)
	}
	cluster, name, err := nodeOf(certs[0])
	if err != nil {
		return err
	}
	conn.Peer, conn.fingerprint = name, Fingerprint(certs[0])
	if cluster != m.cfg.Identity.Cluster || !m.cfg.Member(name, conn.fingerprint) {
		return fmt.Errorf("the certificate for node %q does not belong to a cluster member: the node was removed or never joined", name)
	}
	return checkValidity(certs[0], time.Now())
}

// admit registers an authenticated connection if the connection limits allow. Closing the
// connection unregisters it.
func (m *Mux) admit(conn *Conn, proto Proto) error {
	limit := MaxPerMember
	switch proto {
	case Join:
		limit = MaxJoining
	case Relay:
		limit = MaxRelayed
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	same, all := 0, 0
	for c := range m.conns {
		if !c.dialled {
			all++
			if c.Peer == conn.Peer && (c.proto == Relay) == (proto == Relay) {
				same++
			}
		}
	}
	switch {
	case m.closed:
		return net.ErrClosed
	case all >= MaxConnections || same >= limit:
		return fmt.Errorf("connection limit reached: %q has %d connections, and all peers together have %d", conn.Peer, same, all)
	}
	m.conns[conn] = struct{}{}
	return nil
}

// Close closes the connection.
func (c *Conn) Close() error {
	if c.mux != nil {
		c.mux.mu.Lock()
		delete(c.mux.conns, c)
		c.mux.mu.Unlock()
	}
	// Skip close_notify, which would block if the peer is not reading.
	return c.Conn.NetConn().Close()
}

// Expel closes the connections of nodes that are no longer members.
func (m *Mux) Expel() {
	m.mu.Lock()
	var gone []*Conn
	for c := range m.conns {
		if c.Peer != "" && !m.cfg.Stays(c.Peer, c.fingerprint) {
			gone = append(gone, c)
		}
	}
	m.mu.Unlock()
	for _, c := range gone {
		m.cfg.Logger.Info("closed connection to a node that is no longer a member", "peer", c.Peer)
		c.Close()
	}
}

// Refused logs a rejected connection. All callers share one rate limit.
func (m *Mux) Refused(msg string, args ...any) {
	if m.ctx.Err() == nil {
		m.refusals.Warn(msg, args...)
	}
}

// Close closes the port and all its connections and waits for its goroutines to exit.
func (m *Mux) Close() error {
	m.mu.Lock()
	if m.closed {
		m.mu.Unlock()
		m.work.Wait()
		return nil
	}
	m.closed = true
	open := slices.Collect(maps.Keys(m.conns))
	m.mu.Unlock()
	m.cancel()
	err := m.listener.Close()
	for _, c := range open {
		c.Close()
	}
	m.work.Wait()
	if err != nil {
		return fmt.Errorf("cannot close the cluster port: %w", err)
	}
	return nil
}

func (m *Mux) serverConfig() *tls.Config {
	return &tls.Config{
		MinVersion:             tls.VersionTLS13,
		GetCertificate:         m.getCertificate,
		NextProtos:             m.cfg.Versions.names(),
		ClientAuth:             tls.RequestClientCert, // checked in identify: members are identified by key
		SessionTicketsDisabled: true,                  // every connection authenticates afresh
	}
}

// getCertificate returns the certificate only to clients that offer the cluster protocol.
// Others, such as port scanners, learn only that the port uses TLS.
func (m *Mux) getCertificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	if len(hello.SupportedProtos) == 0 { // crypto/tls rejects clients that offer only other protocols
		return nil, errors.New("client offered no cluster protocol version (ALPN)")
	}
	return m.cfg.Identity.certificateFor(hello)
}

func remoteIP(c net.Conn) netip.Addr {
	if a, ok := c.RemoteAddr().(*net.TCPAddr); ok {
		return a.AddrPort().Addr().Unmap()
	}
	return netip.Addr{}
}
