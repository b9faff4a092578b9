package hostcheck

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// debianHosts resolves names as a machine called north does after Debian's installation.
func debianHosts(_ context.Context, _, host string) ([]netip.Addr, error) {
	addr, err := netip.ParseAddr(strings.NewReplacer("localhost", "127.0.0.1", "north.example", "127.0.1.1", "fax.example", "203.0.113.9").Replace(host))
	if err != nil {
		return nil, err
	}
	return []netip.Addr{addr}, nil
}

// writeCertificate returns a file with a certificate for name and its key.
func writeCertificate(t *testing.T, name string) string {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{DNSNames: []string{name}}
	certificate, certificateErr := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	private, keyErr := x509.MarshalPKCS8PrivateKey(key)
	both := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})...)
	path := filepath.Join(t.TempDir(), "web.pem")
	if err := errors.Join(certificateErr, keyErr, os.WriteFile(path, both, 0o600)); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestFindings(t *testing.T) {
	file := writeCertificate(t, "fax.example")
	direct := func(w settings.Web) []Finding { return Web(t.Context(), w, false, debianHosts) }
	for i, tc := range []struct {
		got  []Finding
		want string
	}{
		{direct(settings.Web{URL: "https://fax.example"}), ""},
		{direct(settings.Web{Listen: "localhost:7480"}), ""},
		{direct(settings.Web{Listen: "north.example:7480"}), "ADDRESS north.example is the loopback address 127.0.1.1"},
		{direct(settings.Web{Listen: "127.0.0.1:7480", ACME: "fax.example"}), "ACME has no effect"},
		{direct(settings.Web{Listen: "[::1]:7480", Certificate: file}), "CERTIFICATE has no effect"},
		{direct(settings.Web{Listen: "127.0.0.1:7480", URL: "https://fax.example"}), "listens on loopback"},
		{Web(t.Context(), settings.Web{Listen: "127.0.0.1:7480", URL: "https://fax.example"}, true, debianHosts), ""},
		{direct(settings.Web{Listen: ":7480", URL: "https://north.example"}), "names port 443 of this machine"},
		{direct(settings.Web{Listen: ":443", URL: "https://north.example"}), ""},
		{direct(settings.Web{Listen: ":7480", URL: "https://fax.example", Certificate: file, Key: file}), ""},
		{direct(settings.Web{Listen: ":443", URL: "https://north.example", Certificate: file, Key: file}), "not valid for https://north.example"},
		{Folder("OUT", t.TempDir()), ""},
		{Folder("OUT", file), "is not a folder"},
		{Folder("OUT", file+".d"), "does not exist"},
		{Program("GHOSTSCRIPT", "off"), ""},
		{Program("GHOSTSCRIPT", file+".exe"), "cannot be run"},
	} {
		if (len(tc.got) == 0) != (tc.want == "") || tc.want != "" && !strings.Contains(tc.got[0].Text, tc.want) {
			t.Errorf("row %d: got %v, want %q", i, tc.got, tc.want)
		}
	}
}

func TestListenErrorBlamesDNS(t *testing.T) {
	err := fault.ListenError(&net.OpError{Op: "listen", Err: &net.DNSError{Name: "north.example"}}, "WEB")
	if want := "cannot resolve the name north.example: check DNS, or change [WEB] ADDRESS"; err.Error() != want {
		t.Errorf("got %q, want %q", err, want)
	}
}
