// Package webcert chooses the TLS certificates of a node's web server, printer and mail listener:
// configured, from ACME or self-signed.
//
// It raises an alarm before the web certificate expires.
package webcert

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/durable"
)

// Store supplies the certificates that a node uses when none is configured.
type Store struct {
	Cluster *cluster.Cluster
	Dir     string // holds the self-signed certificates, and those from ACME
	Log     *slog.Logger
}

// Node returns the node's current TLS certificate, signed by the CA that the client names
// in hello. A client that missed a CA rotation can thus still verify the node.
func (s Store) Node(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	shown := s.Cluster.Keys().CertificateUnder(wire.AuthorityAsked(hello.ServerName))
	return &shown, nil
}

// Default returns the GetCertificate function to use when no web certificate is
// configured. Clients that support Ed25519 get the node's certificate. Browsers would abort
// that handshake, so they get a self-signed ECDSA certificate, which is stored in the named file.
func (s Store) Default(file string) func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	forBrowsers := s.cachedCertificate(file, selfSigned)
	return func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		if slices.Contains(hello.SignatureSchemes, tls.Ed25519) {
			return s.Node(hello)
		}
		return forBrowsers()
	}
}

// ForMail returns the GetCertificate function of the SMTP listener for when no certificate
// is configured. It is like Default, but has an RSA certificate for the many copiers that
// support no other kind.
func (s Store) ForMail() func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	preferred := s.Default("mail.pem")
	fallback := s.cachedCertificate("mail-rsa.pem", selfSignedRSA)
	return func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		anyName := *hello // the certificates name no host
		anyName.ServerName = ""
		if c, err := preferred(hello); err != nil || anyName.SupportsCertificate(c) == nil {
			return c, err
		}
		return fallback()
	}
}

func selfSignedRSA(path, node string, now time.Time) (*tls.Certificate, error) {
	newKey := func() (crypto.Signer, error) { return rsa.GenerateKey(rand.Reader, 2048) }
	return selfSignedWith(newKey, path, node, now, selfSignedLifetime, x509.ExtKeyUsageServerAuth)
}

// selfSignedLifetime is the longest validity that Apple's systems accept.
const selfSignedLifetime = 825 * 24 * time.Hour

type loader func(path, node string, now time.Time) (*tls.Certificate, error)

// cachedCertificate returns a function that returns the certificate in the named file. It calls load,
// such as selfSigned, at first and when the certificate has expired.
func (s Store) cachedCertificate(file string, load loader) func() (*tls.Certificate, error) {
	path := filepath.Join(s.Dir, file)
	var mu sync.Mutex
	var cached *tls.Certificate
	return func() (_ *tls.Certificate, err error) {
		mu.Lock()
		defer mu.Unlock()
		if now := time.Now(); cached == nil || !validAt(cached, now) {
			if cached, err = load(path, s.Cluster.Name(), now); err != nil {
				s.Log.Warn("cannot store a self-signed certificate; clients will warn again after a restart", "file", path, "err", err)
			}
		}
		if cached == nil {
			return nil, err
		}
		return cached, nil
	}
}

func validAt(c *tls.Certificate, t time.Time) bool {
	return !t.Before(c.Leaf.NotBefore) && t.Before(c.Leaf.NotAfter)
}

// selfSigned loads the certificate and key at path, or replaces them if they are missing,
// corrupt or expired. They are stored because a browser's exception applies to one
// certificate only. If only storing fails, it returns both the certificate and the error.
func selfSigned(path, node string, now time.Time) (*tls.Certificate, error) {
	return SelfSignedFor(path, node, now, selfSignedLifetime, x509.ExtKeyUsageServerAuth)
}

// SelfSignedFor is like selfSigned, for a certificate with any lifetime and usage.
func SelfSignedFor(path, node string, now time.Time, lifetime time.Duration, usage ...x509.ExtKeyUsage) (*tls.Certificate, error) {
	newKey := func() (crypto.Signer, error) { return ecdsa.GenerateKey(elliptic.P256(), rand.Reader) }
	return selfSignedWith(newKey, path, node, now, lifetime, usage...)
}

// selfSignedWith is like SelfSignedFor, for any kind of key.
func selfSignedWith(
	newKey func() (crypto.Signer, error), path, node string, now time.Time, lifetime time.Duration, usage ...x509.ExtKeyUsage,
) (*tls.Certificate, error) {
	if c, err := tls.LoadX509KeyPair(path, path); err == nil && validAt(&c, now) {
		return &c, nil
	}
	key, err := newKey()
	if err != nil {
		return nil, fmt.Errorf("generate key: %w", err)
	}
	from := now.Add(-24 * time.Hour) // tolerates a browser whose clock is behind
	template := &x509.Certificate{
		Subject:     pkix.Name{CommonName: node, Organization: []string{"faxmesh"}},
		NotBefore:   from,
		NotAfter:    from.Add(lifetime),
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: usage,
	}
	certDER, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, fmt.Errorf("sign certificate: %w", err)
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("encode key: %w", err)
	}
	both := slices.Concat(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certDER}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
	c, err := tls.X509KeyPair(both, both)
	if err != nil {
		return nil, fmt.Errorf("parse certificate: %w", err)
	}
	return &c, durable.WriteFile(path, both, 0o600)
}
