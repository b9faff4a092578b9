//go:build linux

package scenario

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	crand "crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"math/big"
	"math/rand/v2"
	"net"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/test/ground"
)

// maxHostileMiB limits a node's memory under hostile connections. Logins use most of it: 19
// MiB per password hash.
const maxHostileMiB = 192

// TestHostile sends hostile traffic to one node of a cluster and invalid documents to the
// other, while a clerk keeps working on each.
func TestHostile(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/clientconn and cluster/peer")
	l := newLab(t)
	l.env = []string{"FAXMESH_REAL_HASHES=1"}
	north := l.initCluster(t, "north")
	south := l.join(t, north, "south", 1)
	goHome, othersGoHome := north.startBystander(t), south.startBystander(t)
	admin := north.login(t, "admin", adminPassword)

	north.proc.expectMemoryLimit(t, maxHostileMiB, func() {
		t.Run("all", func(t *testing.T) {
			t.Run("doors", func(t *testing.T) { // these expect exact errors
				t.Parallel()
				t.Run("clients", func(t *testing.T) { checkClientPort(t, north) })
				t.Run("nodes", func(t *testing.T) { checkClusterPort(t, north) })
				t.Run("gossip", func(t *testing.T) { checkGossipPort(t, north) })
				t.Run("names", func(t *testing.T) { checkAccountNames(t, north, admin) })
				t.Run("tokens", func(t *testing.T) { checkForgedTokens(t, north, admin) })
			})
			t.Run("documents", func(t *testing.T) { t.Parallel(); checkBadDocuments(t, south) })
		})
		// Rejection logging is rate-limited. The tests above use about one burst, the slow
		// peers are rejected afterwards, and the floods, which exhaust the limit, run last.
		t.Run("time", func(t *testing.T) {
			shown := startSlowPeers(t, north)
			t.Run("passwords", func(t *testing.T) { checkLoginBackoff(t, north, admin) })
			shown()
		})
		t.Run("crowd", func(t *testing.T) { checkConnectionLimits(t, north) })
		t.Run("noise", func(t *testing.T) { sendNoise(t, north) })
	})

	ctx, cancel := requestContext(t)
	defer cancel()
	nodes, err := admin.Cluster(ctx)
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range nodes {
		if !n.Alive {
			t.Errorf("%s has lost %s", north.name, n.Node.Name)
		}
	}
	if len(nodes) != 2 {
		t.Errorf("the cluster has %d nodes", len(nodes))
	}
	for line := range strings.Lines(north.proc.output.String() + south.proc.output.String()) {
		if strings.Contains(line, "level=ERROR") {
			t.Errorf("what strangers do is no error of the node: %s", line)
		}
	}
	goHome()
	othersGoHome()
	south.proc.stop(t)
	leaveConnectionsOpen(t, north)
	north.proc.stop(t)
}

// leaveConnectionsOpen leaves a connection at every protocol stage. None may block the
// node's shutdown.
func leaveConnectionsOpen(t *testing.T, n *node) {
	t.Helper()
	from := ground.Address(t, "strangers")
	for _, arrive := range []func(t *testing.T, from, to string) *rawConn{dialTCP, dialHandshaken, dialClient, dialLoggedIn} {
		arrive(t, from, n.clientAddr)
	}
	dialTCP(t, from, n.clusterAddr)
	dialHandshaken(t, from, n.clusterAddr)
	half := dialLoggedIn(t, from, n.clientAddr)
	id := half.sendRequest(t, wire.CmdUpload, &wire.Upload{Size: 1 << 20})
	if f := half.readFrame(t); f.Type != wire.RES {
		t.Fatalf("an upload is answered with %s", f.Type)
	}
	if _, err := half.Write(frame(wire.DATA, id, make([]byte, wire.Chunk))); err != nil {
		t.Fatal(err)
	}
}

// closedLine matches the log line with the node's reason for closing a connection.
func closedLine(addr, reason string) *regexp.Regexp {
	return regexp.MustCompile(`client connection closed.*peer=` + regexp.QuoteMeta(addr) + ` reason=[^\n]*` + regexp.QuoteMeta(reason))
}

// checkClientPort checks that a malformed frame closes the connection with a logged reason,
// while a well-formed but invalid request gets an error and leaves it open.
func checkClientPort(t *testing.T, n *node) {
	from := ground.Address(t, "strangers")
	for name, c := range map[string]struct {
		arrive func(t *testing.T, from, to string) *rawConn
		data   []byte
		hangUp bool
		told   bool // the node sends the reason before closing
		reason string
	}{
		"no TLS":              {dialTCP, []byte("GET / HTTP/1.1\r\nHost: fax\r\n\r\n"), false, false, "first record does not look like a TLS handshake"},
		"TLS, then HTTP":      {dialNoCert, []byte("GET / HTTP/1.1\r\nHost: fax\r\n\r\n"), false, false, "does not speak the faxmesh protocol"},
		"a later version":     {dialNoCert, []byte("FAX1\x09\x0a\x00\x00"), false, false, "the client supports 9 to 10, this node 1 to 1"},
		"oversized":           {dialClient, header(wire.MaxEarlyPayload+1, wire.REQ, 1), false, true, "the REQ frame declares 4097 bytes, but at most 4096 are allowed"},
		"four gigabytes":      {dialClient, header(1<<32-1, wire.REQ, 1), false, true, "at most 4096"},
		"no type of frame":    {dialClient, header(0, 99, 1), false, true, "unknown type 99"},
		"no login":            {dialClient, frame(wire.DATA, 1, []byte("x")), false, true, "DATA before login"},
		"a name of 10 kB":     {dialClient, frame(wire.REQ, 1, loginPayload(t, string(bytes.Repeat([]byte("a"), 10_000)))), false, false, "at most 4096"},
		"cut in a frame":      {dialClient, append(header(100, wire.REQ, 1), "abc"...), true, false, "unexpected EOF"},
		"known, oversized":    {dialLoggedIn, header(wire.MaxPayload+1, wire.REQ, 2), false, true, "at most 65536"},
		"known, foreign data": {dialLoggedIn, frame(wire.DATA, 9, []byte("x")), false, true, "has not started"},
		"known, cut":          {dialLoggedIn, append(header(60_000, wire.REQ, 2), "abc"...), true, false, "unexpected EOF"},
	} {
		t.Run(name, func(t *testing.T) {
			mark := n.proc.output.mark()
			s := c.arrive(t, from, n.clientAddr)
			// If the node closes before reading everything, the TCP reset may discard its
			// last message. The log still has the reason.
			if _, err := s.Write(c.data); err != nil && c.told {
				t.Fatal(err)
			}
			if c.hangUp {
				_ = s.Close()
			} else if why := s.awaitClose(t, closeTimeout); c.told {
				expectError(t, "the node's last words", why, fax.Invalid, c.reason)
			}
			n.proc.output.awaitMatch(t, mark, closedLine(s.addr, c.reason), closeTimeout)
		})
	}
	t.Run("nonsense is answered", func(t *testing.T) {
		s := dialClient(t, from, n.clientAddr)
		s.sendPayload(t, bytes.Repeat([]byte{0x91}, 4000))
		expectError(t, "deeply nested before login", s.readError(t), fax.Invalid, "nested deeper than 16")
		s.sendRequest(t, wire.CmdJobs, &wire.Jobs{})
		expectError(t, "jobs before login", s.readError(t), fax.BadLogin, "log in before")
		if _, err := s.login(t, wire.Login{Account: "admin", Password: adminPassword}); err != nil {
			t.Fatal(err)
		}
		for what, payload := range map[string]string{
			"nested deeper than 16":    string(bytes.Repeat([]byte{0x91}, 60_000)),
			"truncated":                "",
			"a value declares":         "\xdd\xff\xff\xff\xff",
			"has no command":           "\x80",
			"string is not UTF-8":      "\x81\xa1c\xa2\xff\xfe",
			"trailing bytes":           "\xc0\xc0",
			"unsupported msgpack type": "\xc1",
		} {
			s.sendPayload(t, []byte(payload))
			expectError(t, what, s.readError(t), fax.Invalid, what)
		}
		s.sendRequest(t, "teleport", &wire.Done{})
		expectError(t, "an unknown command", s.readError(t), fax.Unsupported, "teleport")
		s.sendRequest(t, wire.CmdJobs, &wire.Jobs{})
		if f := s.readFrame(t); f.Type != wire.RES {
			t.Errorf("after all that the node answers %s", f.Type)
		}
	})
}

func loginPayload(t *testing.T, account string) []byte {
	body, err := wire.Encode(&wire.Done{})
	if err != nil {
		t.Fatal(err)
	}
	return append(body, account...) // rejected for its size, before it is parsed
}

// dialNoCert is dialTLS without a client certificate.
func dialNoCert(t *testing.T, from, to string) *rawConn { return dialTLS(t, from, to) }

// dialHandshaken returns a connection that has completed only the TLS handshake.
func dialHandshaken(t *testing.T, from, to string) *rawConn {
	t.Helper()
	s := dialTLS(t, from, to)
	if err := s.Conn.(*tls.Conn).HandshakeContext(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s
}

// dialLoggedIn returns a raw connection that is logged in.
func dialLoggedIn(t *testing.T, from, to string) *rawConn {
	t.Helper()
	s := dialClient(t, from, to)
	if _, err := s.login(t, wire.Login{Account: "admin", Password: adminPassword}); err != nil {
		t.Fatal(err)
	}
	return s
}

// checkClusterPort checks that an unauthenticated peer receives nothing beyond the TLS
// handshake, and that the reason is logged.
func checkClusterPort(t *testing.T, n *node) {
	from := ground.Address(t, "strangers")
	joining := binary.BigEndian.AppendUint32([]byte("j"), 1<<31)
	for name, c := range map[string]struct {
		conn   *rawConn
		data   []byte
		reason string
	}{
		"no TLS":              {dialTCP(t, from, n.clusterAddr), []byte("GET / HTTP/1.1\r\n\r\n"), "first record does not look like a TLS handshake"},
		"no protocol":         {dialTLS(t, from, n.clusterAddr), []byte("\x00"), "unknown cluster protocol byte 0x0"},
		"gossip unproved":     {dialTLS(t, from, n.clusterAddr), []byte("g\x00\x00\x00"), "no client certificate for gossip"},
		"raft unproved":       {dialTLS(t, from, n.clusterAddr), []byte("r\x00\x00\x00"), "no client certificate for raft"},
		"blob unproved":       {dialTLS(t, from, n.clusterAddr), []byte("b\x00\x00\x00"), "no client certificate for blob"},
		"request unproved":    {dialTLS(t, from, n.clusterAddr), []byte("q\x00\x00\x00"), "no client certificate for request"},
		"another authority":   {dialTLS(t, from, n.clusterAddr, selfSignedCert(t)), []byte("q"), "certificate"},
		"joining, oversized":  {dialTLS(t, from, n.clusterAddr), joining, "frame too large: 2147483648 bytes, at most 8192"},
		"joining, not formed": {dialTLS(t, from, n.clusterAddr), []byte("j\x00\x00\x00\x04\x91\x91\x91\x91"), "malformed join request"},
		"joining, nested":     {dialTLS(t, from, n.clusterAddr), append([]byte("j\x00\x00\x1f\x40"), bytes.Repeat([]byte("["), 8000)...), "malformed join request"},
	} {
		t.Run(name, func(t *testing.T) {
			_, _ = c.conn.Write(c.data) // fails if the handshake is rejected
			_ = c.conn.SetReadDeadline(time.Now().Add(closeTimeout))
			got := make([]byte, 1)
			k, err := c.conn.Read(got)
			if timeout, ok := err.(net.Error); k > 0 || ok && timeout.Timeout() {
				t.Errorf("the stranger was told %q, %v", got[:k], err)
			}
			host, _, _ := net.SplitHostPort(c.conn.addr)
			n.proc.output.awaitMatch(t, 0, regexp.MustCompile(`level=WARN msg="(cluster connection rejected|join request failed)"[^\n]* from=`+
				regexp.QuoteMeta(host)+`[^\n]*`+regexp.QuoteMeta(c.reason)), closeTimeout)
		})
	}
}

// selfSignedCert returns a self-signed certificate for the node south.
func selfSignedCert(t *testing.T) tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), crand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		URIs:        []*url.URL{{Scheme: "faxmesh", Host: "0123456789abcdef", Path: "/node/south"}}}
	der, err := x509.CreateCertificate(crand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}

// checkGossipPort checks that packets not encrypted with the cluster's key are dropped and
// logged.
func checkGossipPort(t *testing.T, n *node) {
	to, err := net.ResolveUDPAddr("udp", n.clusterAddr)
	if err != nil {
		t.Fatal(err)
	}
	conn, err := net.DialUDP("udp", &net.UDPAddr{IP: net.ParseIP(ground.Address(t, "strangers"))}, to)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	random := rand.New(rand.NewPCG(3, 4))
	for _, size := range []int{0, 1, 2, 28, 29, 100, 1400, 2048, 2049, 9000, 60_000} {
		for range 20 {
			packet := make([]byte, size)
			for i := range packet {
				packet[i] = byte(random.Uint32())
			}
			if size > 0 && size%2 == 0 {
				packet[0] = 12 // type byte of an encrypted message
			}
			if _, err := conn.Write(packet); err != nil {
				t.Fatal(err)
			}
		}
	}
	n.proc.output.awaitMatch(t, 0, regexp.MustCompile(`level=WARN msg="gossip: [^\n]*`+regexp.QuoteMeta(conn.LocalAddr().String())), closeTimeout)
}

// startSlowPeers opens connections that send nothing, or one byte at a time. The returned
// function waits until the node has timed them all out.
func startSlowPeers(t *testing.T, n *node) (shown func()) {
	from := ground.Address(t, "strangers")
	hello := []byte{22, 3, 1, 0, 200, 1, 0, 0, 196, 3, 3} // start of a TLS handshake
	drip := append(header(200, wire.REQ, 1), bytes.Repeat([]byte{0x91}, 200)...)
	var waiting sync.WaitGroup
	for name, c := range map[string]struct {
		arrive func(t *testing.T, from, to string) *rawConn
		to     string
		data   []byte // sent one at a time
		within time.Duration
	}{
		"silent client":         {dialTCP, n.clientAddr, nil, wire.HandshakeTimeout},
		"slow client handshake": {dialTCP, n.clientAddr, hello, wire.HandshakeTimeout},
		"no preface":            {dialHandshaken, n.clientAddr, nil, wire.HandshakeTimeout},
		"no login":              {dialClient, n.clientAddr, nil, wire.LoginTimeout},
		"slow login":            {dialClient, n.clientAddr, drip, wire.LoginTimeout},
		"silent node":           {dialTCP, n.clusterAddr, nil, wire.HandshakeTimeout},
		"slow node handshake":   {dialTCP, n.clusterAddr, hello, wire.HandshakeTimeout},
		"no protocol":           {dialHandshaken, n.clusterAddr, nil, wire.HandshakeTimeout},
	} {
		s := c.arrive(t, from, c.to)
		begun := time.Now()
		waiting.Go(func() { s.drip(c.data) })
		waiting.Go(func() {
			s.awaitClose(t, c.within+closeTimeout/2)
			if took := time.Since(begun); took < c.within/2 {
				t.Errorf("%s: the node closed after %v already; nobody was slow here", name, took)
			}
			_ = s.Close()
		})
	}
	return waiting.Wait
}

// drip sends data slowly, one byte at a time.
func (s *rawConn) drip(data []byte) {
	for _, octet := range data {
		if _, err := s.Write([]byte{octet}); err != nil {
			return
		}
		time.Sleep(300 * time.Millisecond) // the delay under test
	}
}
