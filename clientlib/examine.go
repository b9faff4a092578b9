package clientlib

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/netip"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Stage is a step in connecting to a client port.
type Stage string

// The stages, in order.
const (
	StageName     Stage = "name"     // name resolution
	StageConnect  Stage = "connect"  // TCP
	StageTLS      Stage = "tls"      // TLS handshake
	StageIdentity Stage = "identity" // certificate verification against the trusted CA
	StageVersion  Stage = "version"  // protocol version negotiation
	StageDone     Stage = "done"
)

// Door is the result of testing a connection to a server's client port.
type Door struct {
	Addr      netip.AddrPort // address dialled; invalid if name resolution failed
	Local     netip.AddrPort // source address
	Stage     Stage          // StageDone, or the stage that failed
	Err       error          // nil at StageDone
	Connected time.Duration  // TCP connect time; 0 on failure
	Authority string         // fingerprint of the presented CA; "" before TLS
	Node      string         // node name from the certificate
	Expires   time.Time      // expiry of the certificate
	Answer    wire.Answer    // the node's protocol versions
}

// examineTimeout limits the check of one address; resolveTimeout limits a DNS lookup.
const (
	examineTimeout = 6 * time.Second
	resolveTimeout = 5 * time.Second
	maxResolved    = 8 // addresses tried per name
)

// Resolve returns the addresses of host or host:port. The port defaults to DefaultPort.
func Resolve(ctx context.Context, addr string) ([]netip.AddrPort, error) {
	host, port, err := net.SplitHostPort(withPort(addr))
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, resolveTimeout)
	defer cancel()
	number, err := net.DefaultResolver.LookupPort(ctx, "tcp", port)
	if err != nil {
		return nil, err
	}
	ips, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return nil, err
	}
	var all []netip.AddrPort
	for _, ip := range ips[:min(len(ips), maxResolved)] {
		all = append(all, netip.AddrPortFrom(ip.Unmap(), uint16(number)))
	}
	return all, nil
}

// Examine checks a client port without logging in: TCP, TLS, the certificate and the
// protocol version. An empty fingerprint accepts any CA.
func Examine(ctx context.Context, addr netip.AddrPort, fingerprint string) Door {
	return ExamineBy(ctx, new(net.Dialer), addr, fingerprint)
}

// ExamineBy checks a client port without logging in, as Examine does, but connects with
// dialer.
func ExamineBy(ctx context.Context, dialer *net.Dialer, addr netip.AddrPort, fingerprint string) Door {
	ctx, cancel := context.WithTimeout(ctx, examineTimeout)
	defer cancel()
	d := Door{Addr: addr, Stage: StageConnect}
	begun := time.Now()
	raw, err := dialer.DialContext(ctx, "tcp", addr.String())
	if err != nil {
		d.Err = err
		return d
	}
	defer raw.Close()
	stop := context.AfterFunc(ctx, func() { _ = raw.Close() })
	defer stop()
	d.Connected = time.Since(begun)
	if local, ok := raw.LocalAddr().(*net.TCPAddr); ok {
		d.Local = netip.AddrPortFrom(local.AddrPort().Addr().Unmap(), local.AddrPort().Port())
	}
	d.Err = d.handshake(ctx, raw, fingerprint)
	return d
}

func (d *Door) handshake(ctx context.Context, raw net.Conn, fingerprint string) error {
	d.Stage = StageTLS
	config := clientTLSConfig(d.Addr.String(), "")
	config.ServerName = wire.AuthorityName(fingerprint)
	secure := tls.Client(raw, config) // the certificate is verified below
	if err := secure.HandshakeContext(ctx); err != nil {
		return fmt.Errorf("tls: %w", err)
	}
	d.Stage = StageIdentity
	certs := secure.ConnectionState().PeerCertificates
	ca, err := chainCA(certs)
	if err != nil {
		return err
	}
	d.Authority, d.Expires = wire.Fingerprint(ca.Raw), certs[0].NotAfter
	fingerprint = cmp.Or(fingerprint, d.Authority)
	if d.Node, err = checkNode(d.Addr.String(), certs, fingerprint); err != nil {
		return err
	}
	d.Stage = StageVersion
	if err := (wire.Preface{Min: wire.MinVersion, Max: wire.MaxVersion}).Write(secure); err != nil {
		return err
	}
	d.Answer, err = wire.ReadAnswer(secure)
	if err != nil {
		return err
	}
	d.Stage = StageDone
	return nil
}
