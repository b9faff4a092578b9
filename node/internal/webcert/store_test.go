package webcert

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/node/internal/webaddr"
)

func TestSelfSignedCertificate(t *testing.T) {
	path, now := filepath.Join(t.TempDir(), "web.pem"), time.Now()
	load := func(at time.Time) *tls.Certificate {
		t.Helper()
		c, err := selfSigned(path, "north", at)
		if err != nil || !validAt(c, at) {
			t.Fatalf("no valid certificate: %v", err)
		}
		return c
	}
	first := load(now)
	browser := &tls.ClientHelloInfo{SupportedVersions: []uint16{tls.VersionTLS13}, SignatureSchemes: []tls.SignatureScheme{tls.ECDSAWithP256AndSHA256, tls.PSSWithSHA256}}
	if err := browser.SupportsCertificate(first); err != nil {
		t.Errorf("a browser cannot use the certificate: %v", err)
	}
	if !load(now.Add(time.Hour)).Leaf.Equal(first.Leaf) {
		t.Error("the certificate changed at a restart")
	}
	load(now.Add(selfSignedLifetime)) // expired
	if err := os.WriteFile(path, []byte("corrupt"), 0o600); err != nil {
		t.Fatal(err)
	}
	load(now)
	if c, err := selfSigned(filepath.Join(path, "unwritable"), "north", now); c == nil || err == nil {
		t.Errorf("unwritable path: got certificate %t and error %v, want both", c != nil, err)
	}
}

func TestCertificateForAnotherHost(t *testing.T) {
	for url, warns := range map[string]bool{"": false, "https://fax.example.com:8443": false, "https://fax.example.org": true} {
		if err := hostWarning(&webaddr.Settings{URL: url}, &x509.Certificate{DNSNames: []string{"*.example.com"}}); (err != nil) != warns {
			t.Errorf("%q: %v", url, err)
		}
	}
}
