package peer

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"
)

// Dial connects to a member, through a relay if the direct route fails. When Dial returns,
// the peer has been authenticated as the named node.
func (m *Mux) Dial(ctx context.Context, name string, p Proto) (*Conn, error) {
	return m.dialAnyRoute(ctx, name, p, directHeadStart)
}

func (m *Mux) dialDirect(ctx context.Context, name string, p Proto) (*Conn, error) {
	return m.dialMember(ctx, m.cfg.Network, "", name, p)
}

// dialMember connects to the named member through the given network. relay names the relay
// node, or is empty for a direct connection.
func (m *Mux) dialMember(ctx context.Context, network Network, relay, name string, p Proto) (*Conn, error) {
	if m.ctx.Err() != nil {
		return nil, net.ErrClosed
	}
	addr, fingerprint, ok := m.cfg.Locate(name)
	if !ok {
		return nil, fmt.Errorf("node %q is not a known cluster member", name)
	}
	to := dialTarget{addr, name, fingerprint, func(shown string) bool { return m.cfg.Member(name, shown) }, m.slack(name)}
	var conn *Conn
	var err error
	if relay == direct {
		conn, err = m.dialWithMTUFallback(ctx, network, to, p)
	} else {
		conn, err = dialNode(ctx, network, m.cfg.Identity, to, p, m.cfg.Versions)
	}
	if err != nil {
		return nil, err
	}
	conn.mux, conn.dialled, conn.established, conn.proto, conn.relay = m, true, time.Now(), p, relay
	m.mu.Lock()
	closed := m.closed
	if !closed {
		m.conns[conn] = struct{}{}
	}
	m.mu.Unlock()
	if closed {
		conn.Close()
		return nil, net.ErrClosed
	}
	if !m.cfg.Stays(name, conn.fingerprint) {
		conn.Close()
		return nil, fmt.Errorf("node %q was just removed from the cluster", name)
	}
	return conn, nil
}

type dialTarget struct {
	addr        string
	name        string
	fingerprint string                  // expected key fingerprint
	accepts     func(shown string) bool // reports whether the presented key is acceptable
	slack       time.Duration           // added to HandshakeTime
}

// DialNode connects to a node, member or not, given its address and key fingerprint. It is
// for callers that have no Mux.
func DialNode(ctx context.Context, over Network, id *Identity, addr, name, fingerprint string, p Proto) (*Conn, error) {
	return dialNode(ctx, over, id, dialTarget{addr, name, fingerprint, func(shown string) bool { return shown == fingerprint }, 0}, p, Spoken)
}

func dialNode(ctx context.Context, over Network, id *Identity, to dialTarget, p Proto, v Versions) (*Conn, error) {
	conn, err := dial(ctx, over, to.addr, p, v, HandshakeTime+to.slack, &tls.Config{
		MinVersion:         tls.VersionTLS13,
		Certificates:       []tls.Certificate{id.Certificate()},
		ServerName:         serverNameFor(to.fingerprint),
		InsecureSkipVerify: true, // checked in VerifyConnection: members are identified by key
		VerifyConnection: func(s tls.ConnectionState) error {
			cluster, peer, err := nodeOf(s.PeerCertificates[0])
			switch {
			case err != nil:
				return err
			case cluster != id.Cluster || peer != to.name:
				return &OtherError{fmt.Sprintf("the server at %s is node %q of cluster %s, not %q; check the address", to.addr, peer, cluster, to.name)}
			case !to.accepts(Fingerprint(s.PeerCertificates[0])):
				return &OtherError{fmt.Sprintf("certificate of node %q at %s does not match the member's key", to.name, to.addr)}
			}
			return checkValidity(s.PeerCertificates[0], time.Now())
		},
	})
	if err != nil {
		return nil, err
	}
	conn.Peer, conn.fingerprint = to.name, Fingerprint(conn.ConnectionState().PeerCertificates[0])
	return conn, nil
}

// DialJoin connects to the cluster at addr on behalf of a joining node, which has no
// certificate yet. caHash is the SHA-256 of the cluster's CA certificate.
func DialJoin(ctx context.Context, network Network, addr string, caHash [sha256.Size]byte) (*Conn, error) {
	return dial(ctx, network, addr, Join, Spoken, HandshakeTime, &tls.Config{
		MinVersion:         tls.VersionTLS13,
		ServerName:         serverNameFor(hex.EncodeToString(caHash[:])),
		InsecureSkipVerify: true, // checked in VerifyConnection, against the CA in the chain
		VerifyConnection: func(s tls.ConnectionState) error {
			chain := s.PeerCertificates
			ca := chain[len(chain)-1]
			if sha256.Sum256(ca.Raw) != caHash {
				return errors.New("the node's CA does not match the join token: the token is for another cluster, or its CA has since been retired; create a new token")
			}
			roots := x509.NewCertPool()
			roots.AddCert(ca)
			_, err := chain[0].Verify(x509.VerifyOptions{Roots: roots, DNSName: ServerName})
			return err
		},
	})
}

// PresentedAuthority returns the SHA-256 of the CA certificate that the node at addr presents. It
// verifies nothing; DialJoin does.
func PresentedAuthority(ctx context.Context, network Network, addr string) (caHash [sha256.Size]byte, err error) {
	conn, err := dial(ctx, network, addr, Join, Spoken, HandshakeTime, &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true})
	if err != nil {
		return caHash, err
	}
	defer conn.Close()
	chain := conn.ConnectionState().PeerCertificates
	return sha256.Sum256(chain[len(chain)-1].Raw), nil
}

func dial(ctx context.Context, over Network, addr string, p Proto, v Versions, timeout time.Duration, cfg *tls.Config) (*Conn, error) {
	cfg.NextProtos = v.names()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	raw, err := over.Dial(ctx, addr)
	if err != nil {
		return nil, err // already names the address and the cause
	}
	t := tls.Client(raw, cfg)
	if err := t.HandshakeContext(ctx); err != nil {
		raw.Close()
		return nil, fmt.Errorf("TLS handshake with %s failed: %w", addr, v.explain(err))
	}
	version := versionOf(t.ConnectionState().NegotiatedProtocol)
	if version == 0 {
		raw.Close()
		return nil, fmt.Errorf("%s is not a faxmesh cluster port; the default cluster port is %d", addr, Port)
	}
	deadline, _ := ctx.Deadline()
	t.SetDeadline(deadline)
	if _, err := t.Write([]byte{byte(p)}); err != nil {
		raw.Close()
		return nil, fmt.Errorf("cannot open a %s stream to %s: %w", p, addr, err)
	}
	t.SetDeadline(time.Time{})
	return &Conn{Conn: t, Version: version}, nil
}

// Network abstracts listening and dialling. Accepted connections must report their remote
// address as a *net.TCPAddr.
type Network interface {
	// Listen opens a TCP port at host:port. Port 0 picks a free port.
	Listen(addr string) (net.Listener, error)
	// Dial connects to the TCP port at host:port.
	Dial(ctx context.Context, addr string) (net.Conn, error)
}

// Machine is the host's real network.
type Machine struct{}

// Listen opens a TCP port.
func (Machine) Listen(addr string) (net.Listener, error) { return net.Listen("tcp", addr) }

// Dial opens a TCP connection with keep-alive enabled.
func (Machine) Dial(ctx context.Context, addr string) (net.Conn, error) {
	return (&net.Dialer{KeepAlive: keepAlive}).DialContext(ctx, "tcp", addr)
}

// OtherError means that the node at an address is not the one the dialler expected, for
// example because the machine rejoined under a new identity.
type OtherError struct{ text string }

func (e *OtherError) Error() string { return e.text }

// meantForOther reports whether a TLS server name requests a key or CA that this node does
// not have.
func (id *Identity) meantForOther(name string) bool {
	prefix := requestedPrefix(name)
	if raw, err := hex.DecodeString(prefix); err != nil || len(raw) != prefixLen/2 {
		return false
	}
	id.trust.mu.Lock()
	held := id.trust.all
	id.trust.mu.Unlock()
	for _, a := range append([]authority{id.activeCA()}, held...) {
		if a.fingerprint()[:prefixLen] == prefix {
			return false
		}
	}
	id.mu.Lock()
	all := append([]pair{id.own}, id.past...)
	for _, p := range []*pair{id.last, id.next} {
		if p != nil {
			all = append(all, *p)
		}
	}
	id.mu.Unlock()
	return !slices.ContainsFunc(all, func(p pair) bool { return Fingerprint(p.leaf)[:prefixLen] == prefix })
}
