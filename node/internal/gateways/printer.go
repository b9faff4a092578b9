package gateways

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/ipp"
	"github.com/faxmesh/faxmesh/node/internal/webaddr"
)

// Printer is the fax printer of one node. It implements ipp.Desk.
type Printer struct {
	service *Service
	peers   *peerGateways
	bound   atomic.Pointer[string] // nil until Serve
}

// NewPrinter returns the printer for Config.IPP. The caller must run its WatchPeers.
func (s *Service) NewPrinter() *Printer {
	return &Printer{service: s, peers: s.peerGateways(printerAddresses(s.IPP))}
}

// WatchPeers keeps track of whether other nodes have the printer's address, until ctx is done.
func (p *Printer) WatchPeers(ctx context.Context) { p.peers.run(ctx) }

// Serve accepts print jobs on ln until stop is called.
func (p *Printer) Serve(ln net.Listener) (stop func() error) {
	s := p.service
	p.bound.Store(new(ln.Addr().String()))
	s.Log.Info("accepting print jobs", "addr", ln.Addr().String(), "tls", s.IPP.TLS)
	if s.IPP.TLS {
		ln = tls.NewListener(ln, s.Certificates.PrinterTLS())
	}
	server := &http.Server{
		ReadHeaderTimeout: 10 * time.Second,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    32 << 10,
		ErrorLog:          slog.NewLogLogger(s.Log.Handler(), slog.LevelDebug),
		Handler: ipp.Handler(ipp.Config{
			Desk:    p,
			Cluster: s.Cluster.ID(),
			MaxSize: s.IPP.MaxSize,
			PerHour: s.IPP.PerHour,
			Letter:  s.IPP.Letter,
			Log:     s.Log,
		}),
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		if err := server.Serve(ln); !errors.Is(err, http.ErrServerClosed) {
			s.Conditions.Raise(fax.AlarmGateway, "IPP", fmt.Sprintf("print to fax has failed: %v; restart the node", err))
		}
	})
	return func() error {
		defer serving.Wait()
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		if server.Shutdown(ctx) != nil {
			return server.Close()
		}
		return nil
	}
}

// URL returns the IPP URL of the personal printer with the given secret, for a user who reaches the web client at webHost.
func (p *Printer) URL(webHost, secret string) string {
	cfg, scheme := p.service.IPP, "ipp://"
	if cfg.TLS {
		scheme = "ipps://"
	}
	addr := webaddr.WithHostOf(*cmp.Or(p.bound.Load(), &cfg.Listen), net.JoinHostPort(webHost, ""))
	return scheme + cmp.Or(cfg.Advertise, addr) + ipp.PrintPath + "/" + secret
}

// Owner implements ipp.Desk.
func (p *Printer) Owner(ctx context.Context, secret string) (ipp.Account, error) {
	return p.service.Desk.PrinterOwner(ctx, secret)
}

// Login implements ipp.Desk.
func (p *Printer) Login(ctx context.Context, user, password string, remote netip.AddrPort) (ipp.Account, error) {
	v, err := p.service.Desk.GatewayLogin(ctx, "ipp", user, password, remote)
	if err != nil {
		return nil, err
	}
	if p.service.IPP.Advertise != "" { // otherwise the sender has chosen this node
		v.Numbers = gatewayNumbers{v.Numbers, p.service, p.peers.shares}
	}
	return p.peers.admit(v), nil
}
