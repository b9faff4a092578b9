// Package webaddr finds the addresses at which browsers reach this node and the others, for links,
// redirects and failover.
package webaddr

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/web"
)

// Settings configures the web server. It converts from node.Web, which describes the fields.
type Settings struct {
	Listen                   string
	Advertise                string
	URL                      string
	RedirectListen           string
	Certificate              *tls.Certificate
	CertificateFile, KeyFile string
	Proxies                  []netip.Prefix
	ACME, Authority          string
	SendDelay                time.Duration
}

// Service knows the web addresses of one node. It is safe for concurrent use.
type Service struct {
	Cluster  *cluster.Cluster
	Settings func() *Settings // returns those in force; never nil

	bound atomic.Pointer[boundAddr] // nil until the web server listens
}

// boundAddr is the address of an open listener.
type boundAddr struct {
	configured string
	net.Addr
}

// SetBound records that the web server has opened the configured address, and listens on addr.
func (s *Service) SetBound(configured string, addr net.Addr) {
	s.bound.Store(&boundAddr{configured, addr})
}

// ServesHTTPS reports whether the web server is listening and uses TLS.
func (s *Service) ServesHTTPS() bool {
	bound := s.bound.Load()
	return bound != nil && !web.Loopback(bound.String())
}

// Bound returns the URL of the open listener, or "" if there is none.
func (s *Service) Bound() string {
	switch addr := s.bound.Load(); {
	case addr == nil:
		return ""
	case s.ServesHTTPS():
		return fmt.Sprintf("https://%s/", addr)
	default:
		return fmt.Sprintf("http://%s/", addr)
	}
}

// URL returns the URL of the web client for a browser at peer, or "". The zero peer stands for any
// other machine. override, if set, is [MAIL] WEBURL and takes precedence.
func (s *Service) URL(override string, peer netip.Addr) string {
	w := *s.Settings()
	if bound := s.bound.Load(); bound != nil && !web.Loopback(bound.String()) {
		w.Listen = bound.configured // a changed ADDRESS or PORT needs a restart
	} else if bound != nil {
		w.Listen = bound.String()
	}
	return webURLFor(&w, override, s.Cluster.ClientAdvertised(), peer)
}

// WithHostOf returns the listen address, with the host of other in place of a wildcard.
func WithHostOf(listen, other string) string {
	host, port, _ := net.SplitHostPort(listen) // OriginOf rejects an invalid address
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host, _, _ = net.SplitHostPort(other)
	}
	return net.JoinHostPort(host, port)
}

// webURLFor returns the URL, without a trailing slash, at which a browser on the machine
// with the address peer reaches the web client, or "" if there is none. If the web server
// listens on all addresses, the URL has the host of clientAddr, the node's advertised address
// for clients.
func webURLFor(w *Settings, override, clientAddr string, peer netip.Addr) string {
	if override != "" || w == nil {
		return override
	}
	addr := WithHostOf(w.Listen, clientAddr)
	switch {
	case w.URL != "":
		return w.URL
	case w.Advertise != "":
		addr = w.Advertise
	case w.ACME != "":
		addr = net.JoinHostPort(w.ACME, "443")
	}
	origin, err := web.OriginOf(addr)
	switch {
	case err != nil || web.Loopback(addr) && !peer.Unmap().IsLoopback():
		return ""
	case web.Loopback(addr) && !web.Loopback(w.Listen): // such a listener uses TLS for loopback too
		return "https://" + addr
	}
	return origin
}

// Redirect refers to the public URL. It refuses requests with credentials or data, so that a
// program that sends them unencrypted does not appear to work.
func (s *Service) Redirect(w http.ResponseWriter, r *http.Request) {
	public := s.Settings().URL
	if public == "" || r.Method != http.MethodGet && r.Method != http.MethodHead || r.Header.Get("Authorization") != "" {
		http.Error(w, "Use https:// in place of http://.", http.StatusBadRequest)
		return
	}
	http.Redirect(w, r, public+"/"+strings.TrimPrefix(r.URL.RequestURI(), "/"), http.StatusFound)
}

// The web client fails over to another node when its node dies, so nodes poll each other
// for their web addresses.

// methodBrowsers returns the host:port at which browsers reach a node, or "".
const (
	methodBrowsers       = "browsers"
	browsersPollInterval = 30 * time.Second
)

// Share offers this node's address to the other nodes. poll collects theirs until its context is
// done, and others returns those to which a browser can fail over.
func (s *Service) Share() (others func() []web.Place, poll func(context.Context)) {
	addrs, poll := rpc.Share(s.Cluster, methodBrowsers, browsersPollInterval, s.failoverAddr)
	return func() []web.Place { return webPlaces(s.Cluster.Members(), s.Cluster.Name(), addrs.Of) }, poll
}

// webPlaces returns the other nodes that a browser can fail over to. It skips a remote node
// whose web address is loopback, because the browser would reach an unrelated local program
// there.
func webPlaces(members []members.Status, localNode string, webAddrOf func(node string) string) (all []web.Place) {
	for _, m := range members {
		at := webAddrOf(m.Name)
		if m.Name == localNode || at == "" || web.Loopback(at) && !web.Loopback(m.PeerAddr) {
			continue
		}
		if origin, err := web.OriginOf(at); err == nil {
			all = append(all, web.Place{Node: m.Name, Origin: origin, Alive: m.Alive && !m.Leaving && !m.Resting})
		}
	}
	slices.SortFunc(all, func(a, b web.Place) int { return cmp.Compare(a.Node, b.Node) })
	return all
}

// failoverAddr returns the response to methodBrowsers.
func (s *Service) failoverAddr() string {
	w, bound := *s.Settings(), s.bound.Load()
	if bound == nil {
		return ""
	}
	w.Listen = bound.configured
	if client := s.Cluster.ClientAdvertised(); len(w.Proxies) == 0 && !web.Loopback(client) {
		w.Listen = WithHostOf(w.Listen, client)
	}
	return webAddrFor(w, bound)
}

// webAddrFor returns the host:port at which browsers reach this node, or "" if it cannot be
// derived from the settings w and listenAddr.
func webAddrFor(w Settings, listenAddr net.Addr) string {
	host, _, err := net.SplitHostPort(w.Listen)
	_, port, errBound := net.SplitHostPort(listenAddr.String())
	switch ip := net.ParseIP(host); {
	case w.Advertise != "":
		return w.Advertise
	case w.ACME != "":
		return net.JoinHostPort(w.ACME, "443")
	case err != nil || errBound != nil || host == "" || ip != nil && ip.IsUnspecified():
		return ""
	case web.Loopback(listenAddr.String()):
		return listenAddr.String()
	}
	return net.JoinHostPort(host, port)
}
