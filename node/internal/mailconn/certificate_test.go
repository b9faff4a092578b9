package mailconn

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"testing"
	"time"
)

func TestTrustedCertificates(t *testing.T) {
	keys := map[*x509.Certificate]ed25519.PrivateKey{}
	issue := func(name string, valid time.Duration, parent *x509.Certificate) *x509.Certificate {
		public, key, _ := ed25519.GenerateKey(nil)
		c := &x509.Certificate{Subject: pkix.Name{CommonName: name}, DNSNames: []string{name}, NotAfter: time.Now().Add(valid), IsCA: name == "ca", BasicConstraintsValid: true}
		if parent == nil {
			parent, keys[c] = c, key
		}
		der, err := x509.CreateCertificate(rand.Reader, c, parent, public, keys[parent])
		if err == nil {
			c, err = x509.ParseCertificate(der)
		}
		if err != nil {
			t.Fatal(err)
		}
		keys[c] = key
		return c
	}
	ca, own, expired := issue("ca", time.Hour, nil), issue("debian", time.Hour, nil), issue("mail", -time.Hour, nil)
	for name, c := range map[string]struct {
		trusted, shown    *x509.Certificate
		accepted, offered bool
	}{
		"itself, with another name": {own, own, true, false},
		"a lookalike":               {own, issue("debian", time.Hour, nil), false, true},
		"itself, expired":           {expired, expired, false, false},
		"by the CA":                 {ca, issue("mail", time.Hour, ca), true, false},
		"by the CA, for another":    {ca, issue("web", time.Hour, ca), false, true},
	} {
		s := Server{Addr: "mail:25", Roots: x509.NewCertPool()}
		s.Roots.AddCert(c.trusted)
		err := s.TLSConfig().VerifyConnection(tls.ConnectionState{PeerCertificates: []*x509.Certificate{c.shown}})
		if offered := Untrusted(fmt.Errorf("%w: %w", ErrTLS, err)) != nil; (err == nil) != c.accepted || offered != c.offered {
			t.Errorf("%s: %v, offered: %t", name, err, offered)
		}
	}
}
