package sip

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/test/ground"
)

var anyLoopbackPort = netip.MustParseAddrPort("127.0.0.1:0")

// openReal opens a Trunk on real sockets.
func openReal(t *testing.T, cfg Config) *Trunk {
	t.Helper()
	trunk, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { trunk.Close() })
	return trunk
}

func eventually(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !done(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// selfSigned returns a configuration that presents and trusts a certificate for an IP address.
func selfSigned(t *testing.T, ip string) *tls.Config {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: ip}, IPAddresses: []net.IP{net.ParseIP(ip)}, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	certificate, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	cfg := &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}, RootCAs: x509.NewCertPool()}
	cfg.RootCAs.AddCert(certificate)
	return cfg
}

// TestStreams sets up a call on real sockets, which the called side ends.
func TestStreams(t *testing.T) {
	for _, transport := range []Transport{UDP, TCP, TLS} {
		t.Run(string(transport), func(t *testing.T) {
			cfg := Config{Server: "127.0.0.1:9", Listen: anyLoopbackPort, Transport: transport, TLS: selfSigned(t, "127.0.0.1"), NoPing: true}
			called := openReal(t, cfg).Channel()
			cfg.Server = called.trunk.Addr().String()
			caller := openReal(t, cfg).Channel()
			result := answer(t.Context(), called)
			eventually(t, "a call", func() bool { return dial(t.Context(), caller)().Code == status.OK })
			_, err := result()
			wantStatus(t, err, status.OK)
			called.HangUp(t.Context())
			eventually(t, "BYE", func() bool { return strings.Contains(fmt.Sprint(caller.Remarks()), "SIP < BYE") })
		})
	}
}

func TestServerRequiresSRTP(t *testing.T) {
	cfg := Config{Server: "127.0.0.1:9", Listen: anyLoopbackPort, Transport: TLS, TLS: selfSigned(t, "127.0.0.1"), NoPing: true, SRTP: SRTPRequire}
	server := openReal(t, cfg)
	cfg.Server, cfg.SRTP = server.Addr().String(), SRTPAccept
	for range 2 { // one refuses the plain offer
		answer(t.Context(), server.Channel())
	}
	wantStatus(t, dial(t.Context(), openReal(t, cfg).Channel())(), status.OK)
}

func TestConnectionFromElsewhereIsClosed(t *testing.T) {
	trunk := openReal(t, Config{Server: "192.0.2.2", Listen: anyLoopbackPort, Transport: TCP, NoPing: true})
	conn, err := net.Dial("tcp", trunk.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprint(conn, "\r\n\r\n") // an admitted peer gets a reply to this keep-alive
	if n, err := conn.Read(make([]byte, 2)); err == nil {
		t.Errorf("%d bytes were received", n)
	}
}

// A registration names its connection, so a new connection must replace the old contact.
func TestRegisterAfterLostConnection(t *testing.T) {
	ground.Long(t)
	registrar, err := net.Listen("tcp", anyLoopbackPort.String())
	if err != nil {
		t.Fatal(err)
	}
	defer registrar.Close()
	cfg := account
	cfg.Server, cfg.Listen, cfg.Transport = registrar.Addr().String(), anyLoopbackPort, TCP
	trunk, old := openReal(t, cfg), ""
	for range 2 {
		conn, err := registrar.Accept()
		if err != nil {
			t.Fatal(err)
		}
		var m text
		for b := make([]byte, 4096); !strings.HasSuffix(string(m), "\r\n\r\n"); {
			n, err := conn.Read(b)
			if m += text(b[:n]); err != nil {
				t.Fatal(err)
			}
		}
		if m.get("Contact") != fmt.Sprintf("<sip:acct@%v;transport=tcp>", conn.RemoteAddr()) || !strings.Contains(string(m), old) {
			t.Fatalf("want the new contact and %q in:\n%s", old, m)
		}
		old = m.get("Contact") + ";expires=0"
		fmt.Fprintf(conn, "SIP/2.0 200 OK\r\nVia: %s\r\nCSeq: %s\r\nContact: %s\r\nContent-Length: 0\r\n\r\n", m.get("Via"), m.get("CSeq"), m.get("Contact"))
		eventually(t, "the registration", func() bool { return trunk.State().Registered })
		conn.Close()
	}
	registrar.Close() // so that the removal fails at once
}
