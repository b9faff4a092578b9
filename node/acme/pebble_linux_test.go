package acme

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"log/slog"
	"math/big"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/test/ground"
)

const name = "fax1.example"

// port returns a free loopback port.
func port(t *testing.T) int {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().(*net.TCPAddr).Port
}

func run(t *testing.T, program string, args ...string) {
	t.Helper()
	cmd := exec.Command(program, args...)
	// By default, Pebble rejects valid nonces at random. The client's backoff can then exceed issueWait.
	cmd.Env = append(os.Environ(), "PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cmd.Process.Kill(); err != nil {
			t.Error(err)
		}
		_ = cmd.Wait() // the process was killed
	})
}

// pebble starts Pebble, the Let's Encrypt test server. It resolves every name to this
// machine and validates at port served.
func pebble(t *testing.T, served int) (directory string, transport http.RoundTripper) {
	t.Helper()
	ground.Peer(t, "pebble", "pebble-challtestsrv")
	dir := t.TempDir()
	certificate := selfSigned(t)
	key, err := x509.MarshalPKCS8PrivateKey(certificate.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	at, names := "127.0.0.1:"+strconv.Itoa(port(t)), "127.0.0.1:"+strconv.Itoa(port(t))
	config, err := json.Marshal(map[string]any{"pebble": map[string]any{
		"listenAddress": at, "managementListenAddress": "127.0.0.1:" + strconv.Itoa(port(t)), "certificate": filepath.Join(dir, "cert.pem"), "privateKey": filepath.Join(dir, "key.pem"),
		"httpPort": port(t), "tlsPort": served,
	}})
	if err != nil {
		t.Fatal(err)
	}
	for file, data := range map[string][]byte{
		"config.json": config, "cert.pem": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Certificate[0]}),
		"key.pem": pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}),
	} {
		if err := os.WriteFile(filepath.Join(dir, file), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	run(t, "pebble-challtestsrv", "-defaultIPv4", "127.0.0.1", "-defaultIPv6", "", "-dns01", names, "-http01", "", "-https01", "", "-tlsalpn01", "", "-management", "127.0.0.1:"+strconv.Itoa(port(t)))
	run(t, "pebble", "-config", filepath.Join(dir, "config.json"), "-dnsserver", names)
	roots := x509.NewCertPool()
	roots.AddCert(certificate.Leaf)
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
	directory = "https://" + at + "/dir"
	for end := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) { // until Pebble is ready
		answer, err := client.Get(directory)
		if err == nil {
			answer.Body.Close()
			return directory, client.Transport
		}
		if time.Now().After(end) {
			t.Fatal(err)
		}
	}
}

func selfSigned(t *testing.T) *tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	like := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: true, BasicConstraintsValid: true}
	signed, err := x509.CreateCertificate(rand.Reader, like, like, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(signed)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Certificate{Certificate: [][]byte{signed}, PrivateKey: key, Leaf: leaf}
}

// The first browser gets a newly issued certificate, which survives a restart. Other host
// names get the fallback. A changed CA replaces the certificate once it has issued one.
func TestSigned(t *testing.T) {
	ground.Long(t, "TestNotSigned, without an authority")
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	c := Config{Name: name, Dir: t.TempDir(), Other: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return nil, errors.New("another name") }}
	c.Log = slog.New(slog.DiscardHandler)
	c.Authority, c.transport = pebble(t, ln.Addr().(*net.TCPAddr).Port)
	serve := func(c Config) (stop func()) {
		s := &http.Server{Handler: http.NotFoundHandler(), TLSConfig: TLS(c)}
		done := make(chan error, 1)
		go func() { done <- s.ServeTLS(ln, "", "") }()
		return func() {
			if err := errors.Join(s.Close(), <-done); !errors.Is(err, http.ErrServerClosed) {
				t.Error(err)
			}
		}
	}
	ask := func(name string) (*x509.Certificate, error) {
		conn, err := tls.Dial("tcp", ln.Addr().String(), &tls.Config{ServerName: name, InsecureSkipVerify: true}) // the issuer is checked below
		if err != nil {
			return nil, err
		}
		defer conn.Close()
		return conn.ConnectionState().PeerCertificates[0], nil
	}
	stop := serve(c)
	first, err := ask(name)
	if err != nil || first.VerifyHostname(name) != nil || first.Issuer.String() == first.Subject.String() {
		t.Fatalf("%+v, %v", first, err)
	}
	if _, err := ask("elsewhere.example"); err == nil {
		t.Error("another name gets the same certificate")
	}
	defer func() { stop() }()
	restart := func(authority string, transport http.RoundTripper) *x509.Certificate {
		t.Helper()
		stop()
		if ln, err = net.Listen("tcp", ln.Addr().String()); err != nil {
			t.Fatal(err)
		}
		next := c
		next.Authority, next.transport = authority, transport
		stop = serve(next)
		got, err := ask(name)
		if err != nil {
			t.Fatal(err)
		}
		return got
	}
	if !restart("https://ca.example/", &refusingCA{}).Equal(first) {
		t.Error("a CA that issues nothing has replaced the certificate")
	}
	if second := restart(pebble(t, ln.Addr().(*net.TCPAddr).Port)); second.Issuer.String() == first.Issuer.String() {
		t.Error("a changed CA has not replaced the certificate")
	}
	var unused refusingCA
	if !restart(c.Authority, &unused).Equal(first) || unused.requests.Load() > 0 {
		t.Error("the first CA's certificate was not cached")
	}
}

// The CA's reason is reported, also after a restart, which sends no request.
func TestFailedValidation(t *testing.T) {
	ground.Long(t)
	c := Config{Name: name, Dir: t.TempDir(), Log: slog.New(slog.DiscardHandler)}
	c.Authority, c.transport = pebble(t, port(t))
	for range 2 {
		m := New(c)
		for range 2 {
			if err := m.Check(); err == nil || !strings.Contains(err.Error(), "validation failed: Failed to connect") {
				t.Errorf("Check returns %v", err)
			}
		}
		c.transport = &refusingCA{}
	}
}
