package node

import (
	"net"
	"net/netip"

	"github.com/faxmesh/faxmesh/node/web"
)

// webURLs returns a function that gives the web client's URL for a client at the address peer;
// see fax.Session.Web.
func (n *Node) webURLs() func(peer netip.Addr) string {
	return func(peer netip.Addr) string { return n.webURL(n.config().Mail, peer) }
}

// webURL is webURLFor with the settings in force. The zero peer stands for any other machine.
func (n *Node) webURL(mail Mail, peer netip.Addr) string {
	w := *n.webSettings()
	if bound := n.webAddr.Load(); bound != nil && !web.Loopback(bound.String()) {
		w.Listen = bound.configured // a changed ADDRESS or PORT needs a restart
	} else if bound != nil {
		w.Listen = bound.String()
	}
	return webURLFor(Config{Web: &w, Mail: mail}, n.cluster.ClientAdvertised(), peer)
}

// withHostOf returns the listen address, with the host of other in place of a wildcard.
func withHostOf(listen, other string) string {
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
func webURLFor(cfg Config, clientAddr string, peer netip.Addr) string {
	if cfg.Mail.WebURL != "" || cfg.Web == nil {
		return cfg.Mail.WebURL
	}
	addr := withHostOf(cfg.Web.Listen, clientAddr)
	switch {
	case cfg.Web.URL != "":
		return cfg.Web.URL
	case cfg.Web.Advertise != "":
		addr = cfg.Web.Advertise
	case cfg.Web.ACME != "":
		addr = net.JoinHostPort(cfg.Web.ACME, "443")
	}
	origin, err := web.OriginOf(addr)
	switch {
	case err != nil || web.Loopback(addr) && !peer.Unmap().IsLoopback():
		return ""
	case web.Loopback(addr) && !web.Loopback(cfg.Web.Listen): // such a listener uses TLS for loopback too
		return "https://" + addr
	}
	return origin
}
