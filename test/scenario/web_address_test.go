//go:build linux

package scenario

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// A server on port 443 redirects port 80, and takes a stored certificate without a restart.
func TestWebAddress(t *testing.T) {
	ground.Peer(t, "ip", "unshare")
	t.Parallel()
	if !inPrivateNetwork(t) {
		return
	}
	l := &lab{dir: t.TempDir(), ip: lanIP}
	n := l.newNode("north", 0)
	password := l.file(t, "admin.pw", []byte(adminPassword+"\n"))
	l.mustRun(t, "faxmeshd", append([]string{"init", "--password-file", password, "--url", "https://fax.example.com"}, n.flags(nil)...)...)
	n.prepare(t)
	n.run(t, "NCFX_WEB_PORT=443")

	for method, want := range map[string]string{"GET": "https://fax.example.com/inbox?q=a%20b", "POST": ""} {
		r := must(new(http.Transport).RoundTrip(must(http.NewRequest(method, "http://"+lanIP+"/inbox?q=a%20b", nil))(t)))(t)
		r.Body.Close()
		if got := r.Header.Get("Location"); got != want {
			t.Errorf("%s is redirected to %q, want %q", method, got, want)
		}
	}

	own, other := selfSignedCert(t), selfSignedCert(t)
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: own.Certificate[0]})
	keyOf := func(key any) []byte {
		return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(key))(t)})
	}
	served := func() bool {
		conn := must(tls.Dial("tcp", lanIP+":443", &tls.Config{ServerName: "fax.example.com", InsecureSkipVerify: true}))(t)
		defer conn.Close()
		return bytes.Equal(conn.ConnectionState().PeerCertificates[0].Raw, own.Certificate[0])
	}
	l.mustRun(t, "faxmesh", "login", "admin@"+n.clientAddr, "--password-file", password)
	set := []string{"admin", "setting", "set", "--from-file", "WEB.CERTIFICATEPEM=web.pem"}
	for want, text := range map[string][]byte{
		"must include the private key": certificate,
		"belongs to the private key":   slices.Concat(certificate, keyOf(other.PrivateKey)),
	} {
		l.file(t, "web.pem", text)
		if output, status := l.runCommand(t, nil, "faxmesh", set...); status == 0 || !strings.Contains(output, want) {
			t.Errorf("status %d and %q, want a refusal with %q", status, output, want)
		}
	}
	pasted := slices.Concat([]byte("Bag Attributes\n"), keyOf(own.PrivateKey), certificate)
	l.file(t, "web.pem", bytes.ReplaceAll(pasted, []byte("\n"), []byte("\r\n")))
	shown := l.mustRun(t, "faxmesh", set...)
	waitUntil(t, "browsers get the certificate", readyTimeout, served)
	for _, command := range []string{"admin setting list WEB --json", "admin export", "admin activity --json"} {
		shown += l.mustRun(t, "faxmesh", strings.Fields(command)...)
	}
	if strings.Contains(shown+n.proc.output.String(), "-----BEGIN") {
		t.Errorf("the secret is shown:\n%s", shown)
	}
	l.mustRun(t, "faxmesh", "admin", "setting", "reset", "WEB.CERTIFICATEPEM")
	waitUntil(t, "the certificate is withdrawn", readyTimeout, func() bool { return !served() })
}
