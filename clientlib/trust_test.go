package clientlib_test

import (
	"crypto/tls"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/clienttest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestAnotherClusterIsRefused(t *testing.T) {
	c := start(t, "north")
	trusted := clienttest.NewAuthority(t, "test").Fingerprint()
	_, err := clientlib.Dial(testContext(t), c.Addrs(), clientlib.Options{Fingerprint: trusted})
	var untrusted *clientlib.UntrustedError
	if !errors.As(err, &untrusted) {
		t.Fatalf("error %v", err)
	}
	for _, part := range []string{trusted, c.Authority.Fingerprint(), c.Addrs()[0]} {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("%q does not name %s", err, part)
		}
	}
}

func TestFirstUse(t *testing.T) {
	c := start(t, "north")
	var asked string
	client, err := clientlib.Dial(testContext(t), c.Addrs(), clientlib.Options{OnFirstUse: func(f string) error {
		asked = f
		return nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if asked != c.Authority.Fingerprint() || client.Fingerprint() != asked {
		t.Errorf("asked about %q, trusts %q", asked, client.Fingerprint())
	}
	no := errors.New("not mine")
	if _, err := clientlib.Dial(testContext(t), c.Addrs(), clientlib.Options{OnFirstUse: func(string) error { return no }}); !errors.Is(err, no) {
		t.Errorf("error %v", err)
	}
	_, err = clientlib.Dial(testContext(t), c.Addrs(), clientlib.Options{})
	wantKind(t, err, fax.Invalid)
	_, err = clientlib.Dial(testContext(t), c.Addrs(), clientlib.Options{Fingerprint: "12:34"})
	wantKind(t, err, fax.Invalid)
}

func TestFingerprintFormats(t *testing.T) {
	c := start(t, "north")
	var parts []string
	f := strings.ToUpper(c.Authority.Fingerprint())
	for i := 0; i < len(f); i += 2 {
		parts = append(parts, f[i:i+2])
	}
	dial(t, c, clientlib.Options{Fingerprint: strings.Join(parts, ":")})
}

func TestNobodyAnswers(t *testing.T) {
	const nobody = "127.0.0.1:1" // a port that was just closed might be reused by another test
	c := start(t, "north")
	_, err := clientlib.Dial(testContext(t), []string{nobody}, clientlib.Options{Fingerprint: c.Authority.Fingerprint()})
	wantKind(t, err, fax.Unavailable)
	client, err := clientlib.Dial(testContext(t), []string{nobody, c.Addrs()[0]}, clientlib.Options{Fingerprint: c.Authority.Fingerprint()})
	if err != nil {
		t.Fatal(err)
	}
	client.Close()
}

const clientPortHint = "is probably not the client port, which is 7488"

// Dialling the cluster port or another program's port gives a hint about the client port.
func TestWrongPortHint(t *testing.T) {
	for what, answer := range map[string]func(net.Conn){
		"between nodes": func(c net.Conn) {
			_ = tls.Server(c, &tls.Config{GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return nil, errors.New("a stranger") }}).Handshake()
		},
		"not of TLS": func(c net.Conn) { _, _ = c.Write([]byte("SSH-2.0-x\r\n")) },
	} {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer ln.Close()
		go func() {
			if c, err := ln.Accept(); err == nil {
				answer(c)
				c.Close()
			}
		}()
		_, err = clientlib.Dial(testContext(t), []string{ln.Addr().String()}, clientlib.Options{Fingerprint: strings.Repeat("0", 64)})
		if wantKind(t, err, fax.Unavailable); !strings.Contains(err.Error(), clientPortHint) {
			t.Errorf("%s: %v", what, err)
		}
	}
}

// Dialling a web port gives a hint about the client port.
func TestWebPortHint(t *testing.T) {
	t.Parallel()
	ca := clienttest.NewAuthority(t, "test")
	for name, start := range map[string]func(*httptest.Server){
		"HTTP":                           (*httptest.Server).Start,
		"HTTPS with another certificate": (*httptest.Server).StartTLS,
		"HTTPS with the node's certificate": func(s *httptest.Server) { // silent until the client times out
			s.TLS = &tls.Config{Certificates: []tls.Certificate{ca.Node(t, "north")}}
			s.StartTLS()
		},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "HTTPS with the node's certificate" {
				ground.Long(t)
			}
			t.Parallel()
			s := httptest.NewUnstartedServer(http.NotFoundHandler())
			s.Config.ErrorLog = log.New(io.Discard, "", 0)
			if name == "HTTP" { // the TLS hello may lack a newline, which the server would wait for
				s.Config.ReadHeaderTimeout = time.Second
			}
			start(s)
			defer s.Close()
			_, err := clientlib.Dial(t.Context(), []string{s.Listener.Addr().String()}, clientlib.Options{Fingerprint: ca.Fingerprint()})
			wantKind(t, err, fax.Unavailable)
			if text := err.Error(); !strings.Contains(text, clientPortHint) || strings.Contains(text, "closed network connection") {
				t.Error(err)
			}
		})
	}
}
