package web

import (
	"cmp"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/node/internal/httpguard"
)

var (
	errBusy     = fax.Errorf(fax.Unavailable, "The server is busy. Please try again in a moment.")
	errStopping = fax.Errorf(fax.Unavailable, "The server is shutting down. Please try again in a moment, or use another server.")
)

// admit wraps next to limit concurrent requests and time out stalled ones. It also sets each
// request's RemoteAddr to the real client, which may be behind a trusted proxy.
func (s *Server) admit(next http.Handler) http.Handler {
	return httpguard.Deadlines(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		client := httpguard.Client(q, s.cfg.Proxies())
		q.RemoteAddr = client.String()
		if q.URL.Path == eventsPath || q.URL.Path == healthPath { // streams are long-lived, and a busy node is alive
			next.ServeHTTP(w, q)
			return
		}
		if release, ok := s.slots.Acquire(client.Addr(), cmp.Or(q.Header.Get("Authorization"), tokenOf(q))); ok {
			defer release()
			next.ServeHTTP(w, q)
			return
		}
		w.Header().Set("Retry-After", "1")
		if q.ProtoMajor == 1 {
			w.Header().Set("Connection", "close") // respond without waiting for the request's body
		}
		if strings.HasPrefix(q.URL.Path, api.Base+"/") {
			api.WriteProblem(w, http.StatusServiceUnavailable, fax.Unavailable, errBusy.Error())
			return
		}
		http.Error(w, errBusy.Error(), http.StatusServiceUnavailable)
	}))
}

// remoteOf returns the client's address: the peer's, or the one that a trusted proxy names.
func remoteOf(q *http.Request) netip.AddrPort {
	addr, _ := netip.ParseAddrPort(q.RemoteAddr)
	return netip.AddrPortFrom(addr.Addr().Unmap(), addr.Port())
}

// publicHosts returns the configured hosts that other machines use, as in a Host header.
func (s *Server) publicHosts() (hosts []string) {
	configured := []string{s.cfg.Advertise}
	if s.cfg.PublicHosts != nil {
		configured = s.cfg.PublicHosts()
	}
	for _, host := range configured {
		if host != "" && !Loopback(host) {
			hosts = append(hosts, strings.TrimSuffix(host, ":443"))
		}
	}
	return hosts
}

// toPublicName reports whether q is addressed to a public host name, which browsers
// reach only over HTTPS.
func (s *Server) toPublicName(q *http.Request) bool {
	host := func(hostPort string) string { return (&url.URL{Host: hostPort}).Hostname() }
	return slices.ContainsFunc(s.publicHosts(), func(public string) bool { return strings.EqualFold(host(q.Host), host(public)) })
}

// overHTTPS reports whether the browser uses HTTPS, to this server or to a proxy. The proxy
// need not be trusted: a false claim only makes the sender's own cookie stricter.
func (s *Server) overHTTPS(q *http.Request) bool {
	return s.cfg.TLS != nil || s.toPublicName(q) || strings.HasPrefix(q.Header.Get("X-Forwarded-Proto"), "https")
}

// fromThisMachine reports whether q comes from a local program and not through a proxy.
func (s *Server) fromThisMachine(q *http.Request) bool {
	return remoteOf(q).Addr().IsLoopback() && !httpguard.Forwarded(q) && (s.cfg.TLS != nil || !s.toPublicName(q))
}

// stopped reports whether the server has cancelled its requests in order to shut down.
func (s *Server) stopped() bool { return s.ctx.Err() != nil }
