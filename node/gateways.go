package node

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/internal/gateways"
	"github.com/faxmesh/faxmesh/node/internal/outbox"
)

// Mail configures fax to mail and mail to fax. The zero value turns both off.
//
// It embeds a settings.Mail, with passwords and OAuth2 secrets in place of their file names. Roots holds
// the CAs of the mail servers; nil means the system's. RefreshStore, which may be nil, keeps the OAuth2
// refresh token when the provider replaces it.
type Mail gateways.Mail

// SendTest sends a test mail and returns the SMTP server's reply.
func (m *Mail) SendTest(ctx context.Context, to string) (string, error) {
	return m.gateway().SendTest(ctx, to)
}

// CountMailbox logs in to the IMAP server and returns the number of mails in the inbox.
func (m *Mail) CountMailbox(ctx context.Context) (int, error) { return m.gateway().CountMailbox(ctx) }

func (m *Mail) gateway() *gateways.Mail { return (*gateways.Mail)(m) }

// completeMail fills in the network and the token store of a node that was opened with cfg.
func (n *Node) completeMail(m Mail, cfg *Config) Mail {
	m.gateway().Complete(cfg.ClientNetwork, cfg.Cluster.Dir, n.cluster.Blobs().AtRest, n.log)
	return m
}

func (n *Node) gatewaySettings() gateways.Settings {
	cfg := n.config()
	return gateways.Settings{
		Mail:  cfg.Mail.gateway(),
		Place: cfg.Place,
		Site:  cfg.Cluster.Site,
		Zone:  cfg.Receipts.Zone,
	}
}

// openMailOut returns the delivery method for mail. Each attempt uses the settings in force.
func (n *Node) openMailOut() delivery.Kind {
	n.mailer = &gateways.Mailer{
		Cluster:    n.cluster,
		Conditions: &n.conditions,
		Settings:   n.gatewaySettings,
		WebURL:     n.webURL,
		Faxes:      n.faxes,
		Log:        n.log,
	}
	n.live.subscribe(func(cfg *Config) { n.mailer.Use(cfg.Mail.gateway()) }, "MAIL")
	return n.mailer.Start()
}

// openGateways starts mail to fax, the fax printer and the watched folders.
func (n *Node) openGateways(cfg Config) {
	n.gateways = gateways.New(gateways.Config{
		Cluster:      n.cluster,
		Desk:         n.desk,
		Network:      cfg.ClientNetwork,
		Certificates: n.certificates,
		Conditions:   &n.conditions,
		IPP:          cfg.IPP,
		Settings:     n.gatewaySettings,
		Log:          n.log,
	})
	n.repeat(n.gateways.UpgradeChore())
	n.follow(func(ctx context.Context, cfg *Config, wg *sync.WaitGroup) {
		n.gateways.StartMail(ctx, cfg.Mail.gateway(), n.mailer.NewGuard(), wg)
	}, "MAIL")
	if cfg.IPP.Listen != "" {
		n.printer = n.gateways.NewPrinter()
		n.background(n.printer.WatchPeers)
		n.whenListening(cfg.ClientNetwork, "IPP", cfg.IPP.Listen, n.printer.Serve)
	}
	for _, f := range cfg.InFolders {
		n.background(func(ctx context.Context) { n.gateways.WatchFolder(ctx, f) })
	}
}

func (n *Node) openOutbox(cfg Config) (err error) {
	if n.inactive != "" {
		return nil
	}
	n.outbox, err = outbox.Open(outbox.Config{
		Cluster:    n.cluster,
		Faxes:      n.faxes,
		Reading:    n.reading,
		TextWaits:  func() (folder, mail time.Duration) { return n.config().Reading.FolderWait, n.config().Reading.MailWait },
		Zone:       func() *time.Location { return cmp.Or(n.config().Receipts.Zone, time.Local) },
		Mail:       n.openMailOut(),
		Folders:    cfg.OutFolders,
		Printing:   cfg.Printing,
		Secrets:    n.settings,
		Dir:        cfg.Cluster.Dir,
		Conditions: &n.conditions,
		Log:        n.log,
	})
	if err != nil {
		return err
	}
	n.stopOnClose(n.outbox.Close)
	n.repeat(append(n.outbox.Chores(), n.mailer.TurnsChore())...)
	return nil
}
