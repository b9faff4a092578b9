package node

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
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/infolder"
	"github.com/faxmesh/faxmesh/node/internal/ipp"
	"github.com/faxmesh/faxmesh/node/internal/mailout"
	"github.com/faxmesh/faxmesh/node/internal/webaddr"
)

const folderPollInterval = 2 * time.Second

// openGateways starts the fax printer, the watched folders and the expiry of drafts.
func (n *Node) openGateways(cfg Config) {
	n.shareGatewayAddresses(cfg)
	if cfg.IPP.Listen != "" {
		n.openPrinter(cfg)
	}
	for _, f := range cfg.InFolders {
		n.background(func(ctx context.Context) { n.watchFolder(ctx, f) })
	}
	n.openDraftExpiry(cfg.Cluster.Dir)
}

// openPrinter starts the IPP server as soon as its port can be opened.
func (n *Node) openPrinter(cfg Config) {
	peers := n.watchPeerGateways(printerAddresses(cfg))
	n.whenListening(cfg.ClientNetwork, "IPP", cfg.IPP.Listen, func(ln net.Listener) func() error { return n.servePrinter(cfg, ln, peers) })
}

func (n *Node) servePrinter(cfg Config, ln net.Listener, peers *peerGateways) (stop func() error) {
	n.printer.Store(new(ln.Addr().String()))
	n.log.Info("accepting print jobs", "addr", ln.Addr().String(), "tls", cfg.IPP.TLS)
	if cfg.IPP.TLS {
		ln = tls.NewListener(ln, n.certificates.PrinterTLS())
	}
	s := &http.Server{ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 32 << 10, ErrorLog: slog.NewLogLogger(n.log.Handler(), slog.LevelDebug),
		Handler: ipp.Handler(ipp.Config{Desk: printerDesk{n.desk, peers}, Cluster: n.cluster.ID(), MaxSize: cfg.IPP.MaxSize, PerHour: cfg.IPP.PerHour, Letter: cfg.IPP.Letter, Log: n.log})}
	n.serving.Go(func() {
		if err := s.Serve(ln); !errors.Is(err, http.ErrServerClosed) {
			n.conditions.Raise(fax.AlarmGateway, "IPP", fmt.Sprintf("print to fax has failed: %v; restart the node", err))
		}
	})
	return func() error {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		if s.Shutdown(ctx) != nil {
			return s.Close()
		}
		return nil
	}
}

// printerURL returns a function that builds the IPP URL of a user's fax printer, or nil if the
// fax printer is off.
func (n *Node) printerURL(cfg settings.IPP) func(webHost, secret string) string {
	if cfg.Listen == "" {
		return nil
	}
	scheme := "ipp://"
	if cfg.TLS {
		scheme = "ipps://"
	}
	return func(webHost, secret string) string {
		addr := cfg.Listen
		if bound := n.printer.Load(); bound != nil {
			addr = *bound
		}
		return scheme + cmp.Or(cfg.Advertise, webaddr.WithHostOf(addr, net.JoinHostPort(webHost, ""))) + ipp.PrintPath + "/" + secret
	}
}

// printerDesk adapts the desk to the IPP server.
type printerDesk struct {
	desk  *desk.Desk
	peers *peerGateways
}

func (d printerDesk) Owner(ctx context.Context, secret string) (ipp.Account, error) {
	return d.desk.PrinterOwner(ctx, secret)
}

func (d printerDesk) Login(ctx context.Context, user, password string, remote netip.AddrPort) (ipp.Account, error) {
	v, err := d.desk.GatewayLogin(ctx, "ipp", user, password, remote)
	if err != nil {
		return nil, err
	}
	if n := d.peers.node; n.config().IPP.Advertise != "" { // otherwise the sender has chosen this node
		v.Numbers = gatewayNumbers{v.Numbers, n, d.peers.shares}
	}
	return d.peers.admit(v), nil
}

// watchFolder polls a folder and faxes the documents in it until ctx is done. A poll that hangs
// on a dead network share raises an alarm and does not delay shutdown.
func (n *Node) watchFolder(ctx context.Context, cfg settings.InFolder) {
	const stalled = 15 * time.Minute
	folder := &infolder.Folder{Dir: cfg.Dir, Settle: cfg.Settle, Node: n.Name(), Alone: n.cluster.IsIsland}
	folder.Notify = func(ctx context.Context, notice infolder.Notice) error {
		return n.mailRefusedFile(ctx, cfg.Account, notice)
	}
	raise := func(err error) {
		n.conditions.Raise(fax.AlarmGateway, cfg.Section, fmt.Sprintf("documents in %s are waiting to be sent: %v", cfg.Dir, err))
	}
	for pause.For(ctx, folderPollInterval) == nil {
		done := make(chan error, 1)
		go func() {
			defer time.AfterFunc(stalled, func() { raise(errors.New("the folder does not respond")) }).Stop()
			account, err := n.desk.ActAs(cfg.Account)
			var a fax.Account
			if err == nil {
				a, err = account.Account()
			}
			if err == nil && slices.ContainsFunc(n.cluster.Members(), func(m members.Status) bool { return m.Site != n.config().Cluster.Site }) {
				account.Numbers = gatewayNumbers{account.Numbers, n, folder.WatchedBy}
				err = folder.Announce()
			}
			if err == nil {
				folder.AccountCreated = a.Created.Time()
				err = folder.Poll(ctx, account, time.Now())
			}
			n.conditions.Raise(fax.AlarmGateway, cfg.Section+" refused", folder.Refused()) // no text, no alarm
			n.conditions.Raise(fax.AlarmGateway, cfg.Section+" overlooked", folder.Overlooked())
			done <- err
		}()
		select {
		case <-ctx.Done():
		case err := <-done:
			if err == nil {
				n.conditions.Clear(fax.AlarmGateway, cfg.Section)
			} else if ctx.Err() == nil {
				raise(err)
			}
		}
	}
}

// mailRefusedFile mails a notice to the named account, if that gets mail about failed faxes.
func (n *Node) mailRefusedFile(ctx context.Context, account string, notice infolder.Notice) error {
	to, err := n.cluster.Ledger().MailAccount(account)
	if err != nil || !slices.Contains(to.Notify, fax.MailFailed) {
		return err
	}
	kind := mailout.EventFileRefused
	if notice.Changed {
		kind = mailout.EventFileChanged
	}
	return n.mailTo(ctx, to, fax.Event{Kind: kind, Fax: notice.ID, At: fax.At(notice.At), Text: notice.Text})
}
