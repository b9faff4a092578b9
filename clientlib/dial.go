package clientlib

import (
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// DefaultPort is the default client port of a node.
const DefaultPort = 7488

// connectTimeout limits a connection attempt to one address, including TLS and the preface.
const connectTimeout = 10 * time.Second

// errNoPreface means that a server completed the TLS handshake and then stayed silent. A
// node's HTTPS port does that: it has the node's certificate, but waits for an HTTP request.
var errNoPreface = errors.New("timed out waiting for a response in the faxmesh protocol")

// Options configure which cluster a client trusts and how it receives events. Either
// Fingerprint or OnFirstUse is required.
type Options struct {
	// Fingerprint is the hexadecimal SHA-256 of the cluster's CA certificate. Nodes with
	// another CA are rejected with UntrustedError.
	Fingerprint string
	// OnFirstUse is called if Fingerprint is empty. It returns nil to trust the CA, and
	// should then store the fingerprint, or an error to reject it. It may block: no
	// connection is open meanwhile.
	OnFirstUse func(fingerprint string) error
	// OnAuthority is called when a node authenticated by the old CA announces a new CA. It
	// should replace the stored fingerprint.
	OnAuthority func(before, fingerprint string)
	// OnRenew is called whenever the session gets a new token.
	OnRenew func(fax.Session)
	// Key is the Client.Key of an earlier client of the session, stored with the session
	// token. It lets the session continue without a password after a node is removed from
	// the cluster. If nil, a key is generated.
	Key []byte
	// Program is the name and version of the application, for the activity record.
	Program string
	// Listener receives events directly from nodes. If nil, events arrive only over the
	// client's connection. A Listener serves one client, which closes it.
	Listener *Listener
	// After is the sequence number of the last event seen before this session. Later events
	// are replayed first. If nil, only new events are delivered.
	After *uint64
	// OnNotice, if not nil, receives notices for the user, such as a warning that the
	// session will end soon. It must not block.
	OnNotice func(fax.Notice)
	// Reach is the value last passed to an earlier client's OnReach. It lets Dial avoid
	// waiting for unresponsive servers.
	Reach Reach
	// OnReach is called when Reach changes, so that it can be stored for the next client.
	// It must not block.
	OnReach func(Reach)
	// Logger receives diagnostics. If nil, they are discarded.
	Logger *slog.Logger
	// Dial connects to a node's client port, for example through a proxy. If nil, plain TCP
	// is used.
	Dial DialFunc
	// Locks holds the profile settings that are locked on this machine. The node enforces them.
	Locks []fax.PolicyRule
}

// DialFunc connects to a TCP port at host:port.
type DialFunc func(ctx context.Context, addr string) (net.Conn, error)

func dialTCP(ctx context.Context, addr string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", addr)
}

// Dial connects to the first node in addrs (host or host:port) that responds. The first
// address is the client's preferred server: the others are tried if it does not respond
// promptly, and the client returns to it once it recovers. The caller must Close the
// client.
func Dial(ctx context.Context, addrs []string, options Options) (*Client, error) {
	if len(addrs) == 0 {
		return nil, fax.Errorf(fax.Invalid, "no server address given")
	}
	fingerprint, err := normalizeFingerprint(options.Fingerprint)
	if err != nil {
		return nil, err
	}
	options.Fingerprint = fingerprint
	if n := len(options.Key); n != 0 && n != ed25519.SeedSize {
		return nil, fax.Errorf(fax.Invalid, "the session key has %d bytes, expected %d", n, ed25519.SeedSize)
	}
	if options.Logger == nil {
		options.Logger = slog.New(slog.DiscardHandler)
	}
	if options.Dial == nil {
		options.Dial = dialTCP
	}
	seeds := make([]string, len(addrs))
	for i, a := range addrs {
		seeds[i] = withPort(a)
	}
	if fingerprint == "" {
		if options.Fingerprint, err = firstUse(ctx, options.Dial, seeds, options.OnFirstUse); err != nil {
			return nil, err
		}
	}
	c := newClient(seeds, options)
	cn, err := c.connect(ctx, seeds, headStart)
	if err != nil {
		c.cancel()
		c.wg.Wait()
		return nil, err
	}
	c.setConn(cn)
	return c, nil
}

// firstUse implements trust on first use: it fetches the CA fingerprint of the first server
// that responds and passes it to confirm.
func firstUse(ctx context.Context, dial DialFunc, addrs []string, confirm func(string) error) (string, error) {
	if confirm == nil {
		return "", fax.Errorf(fax.Invalid, "the cluster's CA fingerprint is not set, so the server cannot be verified")
	}
	look := race[string]{
		start:   headStart,
		resolve: Resolve,
		attempt: func(ctx context.Context, w endpoint) (string, error) { return fetchFingerprint(ctx, dial, w) },
		drop:    func(string) {},
		spawn:   func(f func()) { go f() },
		life:    ctx,
	}
	fingerprint, _, err := look.run(ctx, newDialQueue(addrs, addrs[0], Reach{}))
	if err != nil {
		return "", unreachable(err)
	}
	return fingerprint, confirm(fingerprint)
}

func fetchFingerprint(ctx context.Context, dial DialFunc, w endpoint) (string, error) {
	raw, err := dial(ctx, w.addr)
	if err != nil {
		return "", err
	}
	secure, err := startTLS(ctx, raw, w, "")
	if err != nil {
		return "", err
	}
	defer secure.Close()
	ca, err := chainCA(secure.ConnectionState().PeerCertificates)
	if err != nil {
		return "", fmt.Errorf("%s: %w", w.name, err)
	}
	return wire.Fingerprint(ca.Raw), nil
}

// connect dials the servers and returns a connection to the first that responds. stagger is the
// delay between the starts of two attempts. connect does not log in.
func (c *Client) connect(ctx context.Context, addrs []string, stagger time.Duration) (*conn, error) {
	var handshakes atomic.Int32 // attempts with an open TCP connection
	all := race[*conn]{
		start:   stagger,
		resolve: Resolve,
		attempt: func(ctx context.Context, w endpoint) (*conn, error) { return c.connectTo(ctx, w, &handshakes) },
		drop:    (*conn).close,
		late:    func(addr string, silent bool) { c.reach.update(raceOutcome{silent: map[string]bool{addr: silent}}) },
		spawn:   c.wg.Go,
		life:    c.ctx,
	}
	if stagger == reconnectHeadStart {
		all.queued = func() bool { return handshakes.Load() > 0 }
	}
	cn, found, err := all.run(ctx, newDialQueue(addrs, c.seeds[0], c.reach.known()))
	if err != nil {
		return nil, unreachable(err)
	}
	c.reach.update(found)
	return cn, nil
}

// connectTo connects to one endpoint. It increments the handshakes counter while it waits for a
// server that has accepted the TCP connection.
func (c *Client) connectTo(ctx context.Context, w endpoint, handshakes *atomic.Int32) (*conn, error) {
	raw, err := c.options.Dial(ctx, w.addr)
	if err != nil {
		return nil, err
	}
	handshakes.Add(1)
	defer handshakes.Add(-1)
	secure, err := startTLS(ctx, raw, w, c.Fingerprint())
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = secure.NetConn().Close() })
	sent := time.Now()
	answer, err := preface(secure)
	roundTrip := time.Since(sent)
	var binding []byte
	if err == nil {
		binding, err = wire.Binding(secure.ConnectionState())
	}
	if !stop() {
		if err == nil || errors.Is(ctx.Err(), context.Canceled) {
			err = ctx.Err()
		} else {
			err = errNoPreface // instead of the error caused by closing the connection
		}
	}
	if err != nil {
		_ = secure.Close()
		return nil, fmt.Errorf("%s: %w%s", w.name, err, wrongPortHint(w.name, err))
	}
	name, _ := nodeName(secure.ConnectionState().PeerCertificates[0])
	cn := newConn(secure, secure.NetConn().(*trackedConn), name, answer, c.feed, c.handleNotice, c.changes)
	cn.endpoint, cn.binding = w, binding
	go cn.keepalive(roundTrip)
	return cn, nil
}

func preface(secure net.Conn) (wire.Answer, error) {
	if err := (wire.Preface{Min: wire.MinVersion, Max: wire.MaxVersion}).Write(secure); err != nil {
		return wire.Answer{}, err
	}
	return wire.ReadAnswer(secure)
}

// startTLS performs the client's TLS handshake on raw, which it closes on error.
func startTLS(ctx context.Context, raw net.Conn, w endpoint, fingerprint string) (*tls.Conn, error) {
	wire.LimitSocket(raw)
	secure := tls.Client(newTrackedConn(raw), clientTLSConfig(w.name, fingerprint))
	if err := secure.HandshakeContext(ctx); err != nil {
		_ = raw.Close()
		return nil, fmt.Errorf("TLS handshake with %s failed: %w%s", w.name, err, wrongPortHint(w.name, err))
	}
	return secure, nil
}

// wrongPortHint returns a hint for the user if err suggests that addr is not a client port
// but, for example, the web port or the cluster port. Otherwise it returns "".
func wrongPortHint(addr string, err error) string {
	var plain tls.RecordHeaderError
	otherProtocol := refusedByAlert(err) || errors.As(err, &plain) || errors.Is(err, io.EOF) ||
		errors.Is(err, errNotNode) || errors.Is(err, errNoPreface) || errors.Is(err, wire.ErrNotFaxmesh)
	_, port, _ := net.SplitHostPort(addr)
	if !otherProtocol || port == strconv.Itoa(DefaultPort) {
		return ""
	}
	return fmt.Sprintf("; port %s is probably not the client port, which is %d by default (server setting SERVERTCPPORT)", port, DefaultPort)
}

func unreachable(err error) error {
	var untrusted *UntrustedError
	if errors.As(err, &untrusted) {
		return err // a retry would not help
	}
	return fmt.Errorf("%w: %w", fax.Errorf(fax.Unavailable, "no server answers"), err)
}

func withPort(addr string) string {
	if _, _, err := net.SplitHostPort(addr); err == nil {
		return addr
	}
	return net.JoinHostPort(strings.Trim(addr, "[]"), strconv.Itoa(DefaultPort))
}
