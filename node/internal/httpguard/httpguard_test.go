package httpguard

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestClient(t *testing.T) {
	trusted := []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32"), netip.MustParsePrefix("10.1.0.0/16")}
	for _, c := range []struct {
		name, peer string
		forwarded  []string
		want       string
	}{
		{"no proxy", "192.0.2.1:9", nil, "192.0.2.1"},
		{"untrusted peer", "192.0.2.1:9", []string{"192.0.2.7"}, "192.0.2.1"},
		{"trusted peer", "127.0.0.1:9", []string{"192.0.2.7"}, "192.0.2.7"},
		{"mapped peer", "[::ffff:127.0.0.1]:9", []string{"192.0.2.7"}, "192.0.2.7"},
		{"no header", "127.0.0.1:9", nil, "127.0.0.1"},
		{"entry from the client", "127.0.0.1:9", []string{"10.1.0.1, 192.0.2.7"}, "192.0.2.7"},
		{"two proxies, two headers", "127.0.0.1:9", []string{"192.0.2.9, 192.0.2.7", "10.1.0.1"}, "192.0.2.7"},
		{"with a port", "127.0.0.1:9", []string{"[2001:db8::1]:4711"}, "2001:db8::1"},
		{"not an address", "127.0.0.1:9", []string{"192.0.2.7, unknown"}, "127.0.0.1"},
	} {
		r := &http.Request{RemoteAddr: c.peer, Header: http.Header{"X-Forwarded-For": c.forwarded}}
		if got := Client(r, trusted).Addr().String(); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestSlots(t *testing.T) {
	s := NewSlots(16)
	var releases []func()
	takeAll := func(addr, credential string) (n int) {
		for ; ; n++ {
			release, ok := s.Acquire(netip.MustParseAddr(addr), credential)
			if !ok {
				return n
			}
			releases = append(releases, release)
		}
	}
	for range 2 {
		got := [...]int{takeAll("192.0.2.1", "a"), takeAll("192.0.2.3", "a"), takeAll("2001:db8::1", ""), takeAll("2001:db8::2", "b"), takeAll("192.0.2.2", "")}
		if want := [...]int{8, 0, 4, 0, 2}; got != want {
			t.Errorf("the clients get %v slots, want %v", got, want)
		}
		for _, release := range releases {
			release()
		}
		releases = nil
	}
}

// pipes is a listener for in-memory connections.
type pipes chan net.Conn

func (p pipes) Accept() (net.Conn, error) {
	if c, ok := <-p; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}
func (p pipes) Close() error   { close(p); return nil }
func (p pipes) Addr() net.Addr { return &net.TCPAddr{} }

func (p pipes) dial(context.Context, string, string) (net.Conn, error) {
	client, server := net.Pipe()
	p <- server
	return client, nil
}

// bothProtocols runs test with HTTP/1.1 and HTTP/2. The test's serve function starts a server
// and returns its client.
func bothProtocols(t *testing.T, test func(t *testing.T, serve func(http.HandlerFunc) *http.Client)) {
	for _, h2 := range []bool{false, true} {
		t.Run(fmt.Sprint("h2=", h2), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				test(t, func(h http.HandlerFunc) *http.Client {
					var protocols http.Protocols
					protocols.SetHTTP1(!h2)
					protocols.SetUnencryptedHTTP2(h2)
					ln := make(pipes)
					s := &http.Server{Handler: Deadlines(h), Protocols: &protocols}
					go s.Serve(ln)
					t.Cleanup(func() { s.Close(); time.Sleep(time.Hour) }) // lets slow bodies end
					return &http.Client{Transport: &http.Transport{DialContext: ln.dial, Protocols: &protocols}}
				})
			})
		})
	}
}

// drip is a body of count pieces of size bytes, each after a pause.
type drip struct {
	count, size int
	pause       time.Duration
}

func (d *drip) Read(p []byte) (int, error) {
	if d.count--; d.count < 0 {
		return 0, io.EOF
	}
	time.Sleep(d.pause)
	return min(d.size, len(p)), nil
}

func TestSlowRequests(t *testing.T) {
	for _, c := range []struct {
		name string
		body drip
		ok   bool
	}{
		{"slow but steady", drip{100, 8 << 10, 10 * time.Second}, true},
		{"stalled", drip{1, 8 << 10, ReadStall + time.Second}, false},
		{"a byte at a time", drip{100, 1, time.Second}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			bothProtocols(t, func(t *testing.T, serve func(http.HandlerFunc) *http.Client) {
				result, body := make(chan error, 1), c.body
				client := serve(func(_ http.ResponseWriter, r *http.Request) {
					_, err := io.Copy(io.Discard, r.Body)
					result <- err
				})
				if resp, err := client.Post("http://fax/", "", &body); err == nil {
					resp.Body.Close()
				}
				if err := <-result; (err == nil) != c.ok {
					t.Errorf("reading the body: %v", err)
				}
			})
		})
	}
}

// The time that a handler takes before, between and after its reads and writes is unlimited.
func TestSlowHandler(t *testing.T) {
	bothProtocols(t, func(t *testing.T, serve func(http.HandlerFunc) *http.Client) {
		client := serve(func(w http.ResponseWriter, r *http.Request) {
			for range 4 {
				time.Sleep(2 * WriteStall)
				n, _ := io.CopyN(io.Discard, r.Body, 2)
				defer func() {
					fmt.Fprint(w, n, r.Context().Err())
					http.NewResponseController(w).Flush()
					time.Sleep(2 * WriteStall)
				}()
			}
		})
		resp, err := client.Post("http://fax/", "", &drip{count: 3, size: 1})
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if got, err := io.ReadAll(resp.Body); string(got) != "0 <nil>0 <nil>1 <nil>2 <nil>" || err != nil {
			t.Errorf("got %q, %v", got, err)
		}
	})
}

func TestUnreadResponse(t *testing.T) {
	bothProtocols(t, func(t *testing.T, serve func(http.HandlerFunc) *http.Client) {
		result := make(chan error, 1)
		resp, err := serve(func(w http.ResponseWriter, _ *http.Request) {
			_, err := w.Write(make([]byte, 8<<20)) // more than HTTP/2 flow control allows
			result <- err
		}).Get("http://fax/")
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if err := <-result; err == nil {
			t.Error("the write succeeded although the client reads nothing")
		}
	})
}

func TestRequireHTTPS(t *testing.T) {
	lender := httptest.NewTLSServer(nil) // of a certificate, and of a client that trusts it
	defer lender.Close()
	const proxied = "GET / HTTP/1.1\r\nHost: fax.example\r\nX-Forwarded-Proto: "
	for _, tc := range []struct {
		trusted, request string
		status           int
		location         string
	}{
		{"192.0.2.0/24", "GET /fax/a%2Fb?x=1 HTTP/1.1\r\nHost: fax1.example:7480", 307, "https://fax1.example:7480/fax/a%2Fb?x=1"},
		{"192.0.2.0/24", "GET //other.example/ HTTP/1.1\r\nHost: fax1.example", 307, "https://fax1.example//other.example/"},
		{"192.0.2.0/24", "HEAD / HTTP/1.0", 307, "https://LISTENER/"},
		{"192.0.2.0/24", proxied + "https", 400, ""},
		{"127.0.0.0/8", proxied + "https", 404, ""},
		{"127.0.0.0/8", proxied + "http", 307, "https://fax.example/"},
	} {
		s := httptest.NewUnstartedServer(RequireHTTPS(http.NotFoundHandler(), func() []netip.Prefix { return []netip.Prefix{netip.MustParsePrefix(tc.trusted)} }))
		s.Listener, s.Config.ErrorLog = TLSListener(s.Listener, lender.TLS, time.Minute), log.New(io.Discard, "", 0)
		s.Start()
		defer s.Close()
		addr := s.Listener.Addr().String()
		c, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if resp, err := lender.Client().Get("https://" + addr); err != nil || resp.Body.Close() != nil || resp.StatusCode != http.StatusNotFound {
			t.Errorf("HTTPS beside a silent connection: %v, %v", resp, err)
		}
		io.WriteString(c, tc.request+"\r\n\r\n")
		resp, err := http.ReadResponse(bufio.NewReader(c), nil)
		if err != nil || resp.StatusCode != tc.status || resp.Header.Get("Location") != strings.Replace(tc.location, "LISTENER", addr, 1) {
			t.Errorf("%+v: %v, %v", tc, resp, err)
		}
	}
}
