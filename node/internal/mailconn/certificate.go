package mailconn

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"time"
)

// TLSConfig returns the configuration that verifies the server's certificate. A certificate that is
// itself among s.Roots identifies the server, whatever name it has.
func (s *Server) TLSConfig() *tls.Config {
	host, _, _ := net.SplitHostPort(s.Addr) // a malformed address fails in Connect
	if s.Roots == nil {
		return &tls.Config{ServerName: host}
	}
	verify := func(state tls.ConnectionState) error {
		leaf, options := state.PeerCertificates[0], x509.VerifyOptions{Roots: s.Roots, Intermediates: x509.NewCertPool()}
		for _, c := range state.PeerCertificates[1:] {
			options.Intermediates.AddCert(c)
		}
		chains, err := leaf.Verify(options)
		if err == nil && len(chains[0]) > 1 {
			err = leaf.VerifyHostname(host)
		}
		if err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
		}
		return nil
	}
	return &tls.Config{ServerName: host, InsecureSkipVerify: true, VerifyConnection: verify} // verify replaces the standard check
}

// Untrusted returns the certificate that has caused err, if adding it to Server.Roots would help.
func Untrusted(err error) *x509.Certificate {
	failure, ok := errors.AsType[*tls.CertificateVerificationError](err)
	if !ok || !errors.Is(err, ErrTLS) { // an OAuth2 provider's certificate is not the mail server's
		return nil
	}
	if c, now := failure.UnverifiedCertificates[0], time.Now(); !now.Before(c.NotBefore) && now.Before(c.NotAfter) {
		return c
	}
	return nil
}
