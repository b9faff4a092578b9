package httpguard

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"
)

// RequireHTTPS passes to next the requests that came over TLS, or from a trusted proxy that has
// ended TLS. It redirects the others to the same URL under https. An untrusted proxy gets an
// error instead, because its browser is at that URL already.
func RequireHTTPS(next http.Handler, trusted func() []netip.Prefix) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		peer := Client(r, nil).Addr()
		scheme, _, _ := strings.Cut(r.Header.Get("X-Forwarded-Proto"), ",")
		plainBrowser := strings.EqualFold(scheme, "http")
		if r.TLS != nil || contains(trusted(), peer) && !plainBrowser {
			next.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Connection", "close")
		_ = http.NewResponseController(w).SetReadDeadline(time.Now()) // do not wait for the body
		if Forwarded(r) && !plainBrowser {
			http.Error(w, fmt.Sprintf("This server requires HTTPS. If %s is your reverse proxy, add it to [WEB] TRUSTEDPROXIES.", peer), http.StatusBadRequest)
			return
		}
		host := cmp.Or(r.Host, fmt.Sprint(r.Context().Value(http.LocalAddrContextKey)))
		to := url.URL{Scheme: "https", Host: host, Path: r.URL.Path, RawPath: r.URL.RawPath, RawQuery: r.URL.RawQuery}
		http.Redirect(w, r, to.String(), http.StatusTemporaryRedirect)
	})
}

// TLSListener is like tls.NewListener, but also accepts plain HTTP; see RequireHTTPS. It closes a
// connection that sends nothing within timeout.
func TLSListener(inner net.Listener, config *tls.Config, timeout time.Duration) net.Listener {
	l := &mixedListener{Listener: inner, config: config, timeout: timeout, conns: make(chan net.Conn), errs: make(chan error)}
	l.ctx, l.cancel = context.WithCancel(context.Background())
	go l.run()
	return l
}

type mixedListener struct {
	net.Listener
	config  *tls.Config
	timeout time.Duration
	conns   chan net.Conn
	errs    chan error
	ctx     context.Context // cancelled by Close
	cancel  context.CancelFunc
}

func (l *mixedListener) run() {
	for l.ctx.Err() == nil {
		c, err := l.Listener.Accept()
		if err == nil {
			go l.classify(c)
			continue
		}
		select {
		case l.errs <- err:
		case <-l.ctx.Done():
		}
	}
}

// classify waits for the first byte of raw, and passes it to Accept as a TLS or plain connection.
func (l *mixedListener) classify(raw net.Conn) {
	ctx, cancel := context.WithTimeout(l.ctx, l.timeout)
	defer cancel()
	keep := context.AfterFunc(ctx, func() { raw.Close() })
	first := make([]byte, 1)
	if _, err := io.ReadFull(raw, first); err != nil || !keep() {
		return
	}
	var c net.Conn = &peekedConn{raw, first}
	if first[0] < 'A' || first[0] > 'Z' { // an HTTP method starts with a letter, a TLS handshake with 0x16
		c = tls.Server(c, l.config)
	}
	select {
	case l.conns <- c:
	case <-l.ctx.Done():
		raw.Close()
	}
}

func (l *mixedListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case err := <-l.errs:
		return nil, err
	case <-l.ctx.Done():
		return nil, net.ErrClosed
	}
}

func (l *mixedListener) Close() error {
	l.cancel()
	return l.Listener.Close()
}

// peekedConn is a connection whose first bytes have been read already.
type peekedConn struct {
	net.Conn
	peeked []byte
}

func (c *peekedConn) Read(p []byte) (int, error) {
	if len(c.peeked) == 0 {
		return c.Conn.Read(p)
	}
	n := copy(p, c.peeked)
	c.peeked = c.peeked[n:]
	return n, nil
}
