package node

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/web"
)

// Web configures the web server.
type Web struct {
	Listen    string // host:port
	Advertise string // host:port at which browsers reach the node, if different
	URL       string // the public origin, such as https://fax.example; may be empty
	// RedirectListen, if set, is the host:port that redirects plain HTTP to URL.
	RedirectListen string
	// Certificate is used on non-loopback addresses. If nil, browsers get a self-signed
	// certificate and show a warning.
	Certificate *tls.Certificate
	// CertificateFile and KeyFile name PEM files that take the place of Certificate. They are
	// read again when they change.
	CertificateFile, KeyFile string
	// Proxies are the reverse proxies whose X-Forwarded-For header is trusted.
	Proxies []netip.Prefix
	// ACME, if set, is the host name to obtain a certificate for, and Authority is the ACME
	// server; see acme.Config.
	ACME, Authority string
	// SendDelay is how long a fax from the web client waits so that its sender can undo it.
	SendDelay time.Duration
}

// webSettings returns the web settings in force.
func (n *Node) webSettings() *Web { return n.reloaded.Load().Web }

// openWeb starts the web server as soon as its port can be opened.
func (n *Node) openWeb(cfg Config) error {
	n.openStatus()
	if cfg.Web == nil {
		return nil
	}
	c := web.Config{Desk: browserDesk{n.desk}, Node: n.cluster.Name(), NewID: func() string { return ids.New(time.Now()) },
		Scratch: filepath.Join(cfg.Cluster.Dir, "scratch"), Log: n.log}
	c.Inactive = n.inactive != ""
	c.Proxies = func() []netip.Prefix { return n.webSettings().Proxies }
	c.PublicHosts = func() []string {
		w := n.webSettings()
		return []string{w.Advertise, strings.TrimPrefix(w.URL, "https://")}
	}
	c.CurrentSite = func() string { return n.ownSite().name }
	c.Warnings = n.overviewWarnings
	c.Printer, c.CurrentCountry = n.printerURL(cfg.IPP), func() string { return n.config().Place.Country }
	c.SendDelay, c.ConvertsOffice = cfg.Web.SendDelay, n.drawer.ConvertsOffice
	c.Health, c.Visitors = health{n}, cfg.Seating.Visitors != nil
	browsers, poll := rpc.Share(n.cluster, methodBrowsers, browsersPollInterval, n.failoverAddr)
	n.background(poll)
	c.Others = func() []web.Place { return webPlaces(n.cluster.Members(), n.cluster.Name(), browsers.Of) }
	tlsConfig := n.openWebTLS(filepath.Join(cfg.Cluster.Dir, "cluster"))
	n.whenListening(cfg.ClientNetwork, "WEB", cfg.Web.Listen, func(ln net.Listener) func() error {
		if n.webAddr.Store(&boundAddr{cfg.Web.Listen, ln.Addr()}); n.servesHTTPS() {
			c.TLS = tlsConfig
		}
		s := web.New(c)
		n.serving.Go(func() {
			if err := s.Serve(ln); err != nil && !errors.Is(err, net.ErrClosed) {
				n.conditions.Raise(fax.AlarmGateway, "WEB", fmt.Sprintf("the web server has failed: %v; restart the node", err))
			}
		})
		n.log.Info("serving browsers", "address", n.WebAddress())
		return s.Close
	})
	if cfg.Web.RedirectListen != "" {
		n.openRedirect(cfg.ClientNetwork, cfg.Web.RedirectListen)
	}
	return nil
}

// boundAddr is the address of an open listener.
type boundAddr struct {
	configured string
	net.Addr
}

// servesHTTPS reports whether the web server is listening and uses TLS.
func (n *Node) servesHTTPS() bool {
	bound := n.webAddr.Load()
	return bound != nil && !web.Loopback(bound.String())
}

// health provides the readiness check and the metrics.
type health struct{ *Node }

func (h health) Ready() error {
	if err := h.cluster.Err(); err != nil {
		return err
	}
	if h.stopping.Load() {
		return errors.New("the node is stopping")
	}
	if h.cluster.Leader() == "" && !h.cluster.IsIsland() {
		return errors.New("no cluster leader is known yet")
	}
	return nil // an island still accepts faxes
}

// WebAddress returns the URL of the web client, or "" if there is no web server.
func (n *Node) WebAddress() string {
	switch addr := n.webAddr.Load(); {
	case addr == nil:
		return ""
	case n.servesHTTPS():
		return fmt.Sprintf("https://%s/", addr)
	default:
		return fmt.Sprintf("http://%s/", addr)
	}
}

// The web client fails over to another node when its node dies, so nodes poll each other
// for their web addresses.

// methodBrowsers returns the host:port at which browsers reach a node, or "".
const (
	methodBrowsers       = "browsers"
	browsersPollInterval = 30 * time.Second
)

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
			all = append(all, web.Place{Node: m.Name, Origin: origin, Alive: m.Alive && !m.Leaving})
		}
	}
	slices.SortFunc(all, func(a, b web.Place) int { return cmp.Compare(a.Node, b.Node) })
	return all
}

// failoverAddr returns the response to methodBrowsers.
func (n *Node) failoverAddr() string {
	w, bound := *n.webSettings(), n.webAddr.Load()
	if bound == nil {
		return ""
	}
	w.Listen = bound.configured
	if client := n.cluster.ClientAdvertised(); len(w.Proxies) == 0 && !web.Loopback(client) {
		w.Listen = withHostOf(w.Listen, client)
	}
	return webAddrFor(w, bound)
}

// webAddrFor returns the host:port at which browsers reach this node, or "" if it cannot be
// derived from the settings w and listenAddr.
func webAddrFor(w Web, listenAddr net.Addr) string {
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
