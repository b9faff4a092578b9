// Package httpout makes the HTTP clients with which a node reaches webhooks and records systems.
package httpout

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"syscall"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const maxHeader = 64 << 10 // bytes of a response

// ParseURL parses the URL of another system. Plain HTTP is allowed only for loopback.
func ParseURL(address string) (*url.URL, error) {
	u, err := url.Parse(address)
	switch {
	case err != nil || u.Host == "" || u.Hostname() == "":
		return nil, fax.Errorf(fax.Invalid, "%.80q is not a valid URL; expected one like https://example.org/faxes", address)
	case u.User != nil:
		return nil, fax.Errorf(fax.Invalid, "remove the user name and password from the URL, and give them as the header Authorization: Basic USER:PASSWORD")
	case u.Fragment != "":
		return nil, fax.Errorf(fax.Invalid, "remove the fragment #%.40s from the URL; it is never sent to the server", u.Fragment)
	case u.Scheme == "https":
		return u, nil
	case u.Scheme != "http":
		return nil, fax.Errorf(fax.Invalid, "the URL must start with https://, not %.40s", u.Scheme)
	}
	if IsLoopback(u.Hostname()) {
		return u, nil
	}
	return nil, fax.Errorf(fax.Invalid, "http:// is allowed only for the same machine, as in http://127.0.0.1:8000/; use https://")
}

// IsLoopback reports whether host is localhost or a loopback address.
func IsLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.Unmap().IsLoopback() || strings.EqualFold(host, "localhost")
}

// Trusting returns a TLS configuration in which the PEM certificates in ca, if any, replace the system's CAs.
func Trusting(ca string) *tls.Config {
	config := &tls.Config{}
	if ca != "" {
		config.RootCAs = x509.NewCertPool()
		config.RootCAs.AppendCertsFromPEM([]byte(ca)) // an empty pool trusts nobody
	}
	return config
}

// NewClient returns a client for a result of ParseURL. It neither reuses connections nor follows redirects. For plain
// HTTP, it refuses a host that resolves to another machine.
func NewClient(u *url.URL, config *tls.Config) *http.Client {
	dialer := &net.Dialer{}
	t := &http.Transport{
		Proxy:                  http.ProxyFromEnvironment,
		DialContext:            dialer.DialContext,
		TLSClientConfig:        config,
		DisableKeepAlives:      true,
		ForceAttemptHTTP2:      true,
		MaxResponseHeaderBytes: maxHeader,
	}
	if u.Scheme == "http" {
		t.Proxy = nil
		dialer.Control = func(_, address string, _ syscall.RawConn) error { return onThisMachine(address) }
	}
	return &http.Client{Transport: t, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

func onThisMachine(address string) error {
	if to, err := netip.ParseAddrPort(address); err != nil || !to.Addr().Unmap().IsLoopback() {
		return fmt.Errorf("plain HTTP to %s is refused, because it is not a loopback address; use https://", address)
	}
	return nil
}

// StatusText returns a status with its standard name, such as "404 Not Found". The other system's own wording is untrusted.
func StatusText(status int) string {
	return strings.TrimSpace(fmt.Sprintf("%d %s", status, http.StatusText(status)))
}
