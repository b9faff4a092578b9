package clientlib

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// UntrustedError means that a server presented a certificate from a CA other than the
// trusted one. No data was sent to it.
type UntrustedError struct {
	Addr    string
	Shown   string // fingerprint of the presented CA
	Trusted string // expected fingerprint
}

func (e *UntrustedError) Error() string {
	return fmt.Sprintf("server %s belongs to another cluster: its CA fingerprint is %s, expected %s; "+
		"somebody may be impersonating the server, "+
		"unless the cluster was recreated or rotated its CA while this client was offline for a long time",
		e.Addr, e.Shown, e.Trusted)
}

func normalizeFingerprint(s string) (string, error) {
	s = strings.ToLower(strings.NewReplacer(":", "", " ", "").Replace(s))
	if s != "" && (len(s) != 64 || strings.Trim(s, "0123456789abcdef") != "") {
		return "", fax.Errorf(fax.Invalid, "the fingerprint %q is not 64 hexadecimal digits; get it from your administrator or from the first login", s)
	}
	return s, nil
}

var errNotNode = errors.New("not a faxmesh node")

// chainCA returns the cluster's CA certificate, which a node presents last in its chain.
func chainCA(certs []*x509.Certificate) (*x509.Certificate, error) {
	if len(certs) < 2 {
		return nil, fmt.Errorf("%w: the peer sent no CA certificate", errNotNode)
	}
	ca := certs[len(certs)-1]
	if !ca.IsCA || !ca.BasicConstraintsValid {
		return nil, fmt.Errorf("%w: the peer's certificate chain does not end in a CA", errNotNode)
	}
	return ca, nil
}

// checkNode verifies that certs is a node's chain, issued by the CA with the given
// fingerprint, and returns the node's name. The role is in the certificate's URI,
// faxmesh://CLUSTER/node/NAME. Host names are not checked, because a node may be reached
// under many.
func checkNode(addr string, certs []*x509.Certificate, fingerprint string) (string, error) {
	ca, err := chainCA(certs)
	if err != nil {
		return "", fmt.Errorf("%s: %w", addr, err)
	}
	if shown := wire.Fingerprint(ca.Raw); shown != fingerprint {
		return "", &UntrustedError{Addr: addr, Shown: shown, Trusted: fingerprint}
	}
	roots := x509.NewCertPool()
	roots.AddCert(ca)
	if _, err := certs[0].Verify(x509.VerifyOptions{Roots: roots, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}}); err != nil {
		return "", fmt.Errorf("cannot verify the certificate of %s: %w", addr, err)
	}
	name, ok := nodeName(certs[0])
	if !ok {
		return "", fmt.Errorf("the certificate of %s is not a node certificate", addr)
	}
	return name, nil
}

func nodeName(cert *x509.Certificate) (string, bool) {
	if cert.IsCA || len(cert.URIs) != 1 || cert.URIs[0].Scheme != "faxmesh" {
		return "", false
	}
	name, ok := strings.CutPrefix(cert.URIs[0].Path, "/node/")
	return name, ok && fax.CheckName("node", name) == nil
}

// clientTLSConfig returns the TLS configuration for connecting to a node. An empty
// fingerprint accepts any CA and must be used only to read the fingerprint.
func clientTLSConfig(addr, fingerprint string) *tls.Config {
	return &tls.Config{
		MinVersion:         tls.VersionTLS13,
		ServerName:         wire.AuthorityName(fingerprint), // selects the chain after a CA rotation
		InsecureSkipVerify: true,                            // VerifyConnection checks against the pinned CA
		VerifyConnection: func(cs tls.ConnectionState) error {
			if fingerprint == "" {
				_, err := chainCA(cs.PeerCertificates)
				return err
			}
			_, err := checkNode(addr, cs.PeerCertificates, fingerprint)
			return err
		},
	}
}
