package delivery

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/httpout"
)

// alertTime is the wait for a TLS 1.3 server's rejection of the client, which follows the handshake.
const alertTime = time.Second

var errClientRejected = errors.New("it demands a client certificate that it trusts")

// rejectsClient returns an error if the server of a webhook ends each connection for want of a client certificate.
// net/http reports that as any lost connection, after which the server might have the request.
func rejectsClient(ctx context.Context, t fax.FilingDestination, certificates []tls.Certificate) error {
	u, err := url.Parse(t.Address)
	if err != nil || u.Scheme != "https" {
		return nil
	}
	t.Address, t.TLS = net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "443")), new(true)
	conn, err := dialReceiver(ctx, t, certificates)
	if err == nil {
		conn.Close()
	}
	if !errors.Is(err, errClientRejected) {
		return nil
	}
	return err
}

// dialReceiver connects to the host and port of t. After an error, it has certainly got no message.
func dialReceiver(ctx context.Context, t fax.FilingDestination, certificates []tls.Certificate) (net.Conn, error) {
	dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: PostTime}, Config: httpout.Trusting(t.CA)}
	if !t.UsesTLS() {
		return dialer.NetDialer.DialContext(ctx, "tcp", t.Address)
	}
	asked := false
	dialer.Config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		asked = true
		if len(certificates) == 0 {
			return &tls.Certificate{}, nil
		}
		return &certificates[0], nil
	}
	conn, err := dialer.DialContext(ctx, "tcp", t.Address)
	if err == nil && asked {
		err = awaitRejection(conn)
	}
	if err != nil && asked {
		return nil, fmt.Errorf("%w: %w", errClientRejected, err)
	}
	return conn, err
}

// awaitRejection closes conn and returns an error if the receiver ends it within alertTime.
func awaitRejection(conn net.Conn) error {
	_ = conn.SetReadDeadline(time.Now().Add(alertTime)) // fails only if Read does
	_, err := conn.Read(make([]byte, 1))
	if err == nil || errors.Is(err, os.ErrDeadlineExceeded) {
		return conn.SetReadDeadline(time.Time{})
	}
	conn.Close()
	return err
}
