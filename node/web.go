package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"path/filepath"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/webaddr"
	"github.com/faxmesh/faxmesh/node/internal/webcert"
	"github.com/faxmesh/faxmesh/node/web"
)

// openWeb starts the web server as soon as its port can be opened.
func (n *Node) openWeb(cfg Config) {
	if cfg.Web == nil {
		return
	}
	others, poll := n.webAddr.Share()
	n.background(poll)
	c := web.Config{
		Desk:     browserDesk{n.desk},
		Node:     n.Name(),
		NewID:    func() string { return ids.New(time.Now()) },
		Scratch:  n.faxes.Scratch,
		Inactive: n.inactive != "",
		Proxies:  func() []netip.Prefix { return n.webSettings().Proxies },
		PublicHosts: func() []string {
			w := n.webSettings()
			return []string{w.Advertise, strings.TrimPrefix(w.URL, "https://")}
		},
		CurrentSite:    func() string { return n.ownSite().name },
		CurrentCountry: func() string { return n.config().Place.Country },
		Warnings:       n.overview.Warnings,
		SendDelay:      cfg.Web.SendDelay,
		ConvertsOffice: n.drawer.ConvertsOffice,
		Health:         health{n},
		Visitors:       cfg.Seating.Visitors != nil,
		Others:         others,
		Sheds:          n.cluster.Sheds,
		Demo:           cfg.Demo,
		Log:            n.log,
	}
	if n.printer != nil {
		c.Printer = n.printer.URL
	}
	watching, stop := context.WithCancel(context.Background())
	n.stopOnClose(stop)
	go n.certificates.Watch(watching) // Close must not wait for a certificate authority
	n.whenListening(cfg.ClientNetwork, "WEB", cfg.Web.Listen, func(ln net.Listener) func() error {
		n.webAddr.SetBound(cfg.Web.Listen, ln.Addr())
		if n.webAddr.ServesHTTPS() {
			c.TLS = n.certificates.TLS()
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
}

// webSettings returns the web settings in force.
func (n *Node) webSettings() *webaddr.Settings { return (*webaddr.Settings)(n.reloaded.Load().Web) }

// WebAddress returns the URL of the web client, or "" if there is no web server.
func (n *Node) WebAddress() string { return n.webAddr.Bound() }

// webURL returns the URL of the web client for a browser at peer; see fax.Session.Web.
func (n *Node) webURL(peer netip.Addr) string { return n.webAddr.URL(n.config().Mail.WebURL, peer) }

// openRedirect sends browsers that connect to addr with plain HTTP on to the web client.
func (n *Node) openRedirect(network peer.Network, addr string) {
	ln, err := network.Listen(addr)
	if err != nil { // worth no alarm: the web client works, and the port may have a better use
		n.log.Warn("cannot open [WEB] REDIRECTPORT", "err", err)
		return
	}
	s := &http.Server{
		Handler:        http.HandlerFunc(n.webAddr.Redirect),
		ReadTimeout:    10 * time.Second,
		WriteTimeout:   10 * time.Second,
		MaxHeaderBytes: 32 << 10,
	}
	n.onClose(s.Close)
	n.serving.Go(func() {
		if err := s.Serve(ln); !errors.Is(err, http.ErrServerClosed) && !errors.Is(err, net.ErrClosed) {
			n.log.Warn("[WEB] REDIRECTPORT has failed", "err", err)
		}
	})
}

func (n *Node) openWebAddr() {
	n.webAddr = &webaddr.Service{Cluster: n.cluster, Settings: n.webSettings}
}

func (n *Node) openCertificates(cfg Config) {
	n.certificates = webcert.NewWeb(webcert.Config{
		Store:      webcert.Store{Cluster: n.cluster, Dir: filepath.Join(cfg.Cluster.Dir, "cluster"), Log: n.log},
		Files:      &n.webFiles,
		Addr:       n.webAddr,
		Conditions: &n.conditions,
		Inactive:   n.inactive != "",
	})
}
