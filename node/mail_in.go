package node

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/mailin"
	"github.com/faxmesh/faxmesh/node/internal/task"
)

func (m *Mail) mailbox() *mailin.Mailbox {
	return &mailin.Mailbox{Server: m.server(m.IMAP), Verifier: mailin.Verifier(m.Verify)}
}

// CountMailbox logs in to the IMAP server and returns the number of mails in the inbox.
func (m *Mail) CountMailbox(ctx context.Context) (int, error) {
	n, err := m.mailbox().Count(ctx)
	if err != nil {
		err = fmt.Errorf("IMAP server %s: %w", m.IMAP.Addr, err)
	}
	return n, err
}

// methodMailbox is the RPC that returns the address of the mailbox that a node is able to read.
const methodMailbox = "mailbox"

// openMailIn runs the SMTP listener and the polling of the mailbox while they are configured.
func (n *Node) openMailIn() {
	n.repeat(task.Task{Name: "upgrade-mail-queue", When: n.cluster.Leads, Every: handoverInterval, Step: n.mergeMail})
	polling := task.Share(n.cluster, methodMailbox)
	n.follow(func(ctx context.Context, cfg *Config, tasks *sync.WaitGroup) {
		m := &cfg.Mail
		peers := n.peerGateways(mailAddresses(m))
		if peers.own != nil {
			tasks.Go(func() { peers.run(ctx) })
		}
		g := &mailin.Gateway{Addresses: m.addresses(), From: m.From, Desk: mailDesk{Node: n, peers: peers, mailbox: true}, MaxSize: m.MaxSize, PerHour: m.PerHour, Log: n.log}
		n.conditions.Watch(fax.AlarmMail, "refused", g.Untold)
		if m.IMAP.Addr != "" {
			tasks.Go(func() { n.pollMailbox(ctx, g, m, polling) })
		}
		if m.Listen != "" {
			n.startMailListener(ctx, cfg, g, peers, tasks)
		}
	}, "MAIL")
}

// startMailListener accepts mail until ctx is done. A port that cannot be opened is retried, with an alarm.
func (n *Node) startMailListener(ctx context.Context, cfg *Config, g *mailin.Gateway, peers *peerGateways, tasks *sync.WaitGroup) {
	m := &cfg.Mail
	certificate := func(*tls.ClientHelloInfo) (*tls.Certificate, error) { // read each time, so that a renewal needs no restart
		c, err := tls.LoadX509KeyPair(m.Certificate, m.Key)
		return &c, err
	}
	if m.Certificate == "" {
		certificate = n.certificates.Store.ForMail()
	}
	listen := func() (ln net.Listener, err error) {
		if m.Certificate != "" {
			if _, err := certificate(nil); err != nil {
				return nil, fmt.Errorf("cannot load [MAIL] CERTIFICATE: %w", err)
			}
		}
		if ln, err = cfg.ClientNetwork.Listen(m.Listen); err != nil {
			err = fmt.Errorf("cannot open [MAIL] PORT: %w", fault.ListenError(err, "MAIL"))
		}
		return ln, err
	}
	ln, err := listen()
	tasks.Go(func() {
		for err != nil && ctx.Err() == nil {
			n.conditions.Raise(fax.AlarmMail, "port", fmt.Sprintf("mail to fax is off: %v; the node keeps retrying", err))
			if pause.For(ctx, settingsRetry) == nil {
				ln, err = listen()
			}
		}
		if n.conditions.Clear(fax.AlarmMail, "port"); err != nil {
			return
		}
		defer ln.Close() // before the next listener opens the port
		n.log.Info("accepting mail", "addr", ln.Addr().String(), "domain", m.Domain)
		g.Serve(ctx, ln, mailin.Listener{TLS: &tls.Config{GetCertificate: certificate}, Trusted: m.Trusted, Desk: mailDesk{Node: n, peers: peers}})
	})
}

// pollMailbox faxes the mail in the mailbox until ctx is done, unless another node does.
// Idempotency keys prevent duplicate faxes while the task moves.
func (n *Node) pollMailbox(ctx context.Context, g *mailin.Gateway, m *Mail, polling *task.Shared) {
	mailbox, address := m.mailbox(), strings.ToLower(m.Mailbox)
	polling.Offer(address)
	defer polling.Offer("")
	defer n.conditions.Clear(fax.AlarmMail, "mailbox")
	for pause.For(ctx, m.PollEvery) == nil {
		var err error
		if !n.cluster.IsIsland() && !polling.DoneElsewhere(ctx) {
			err = g.Poll(ctx, mailbox)
		}
		// A mail that the cluster cannot accept now would not fare better at another node.
		if polling.SetFailing(err != nil && fax.KindOf(err) == fax.Internal); err == nil {
			n.conditions.Clear(fax.AlarmMail, "mailbox")
		} else if ctx.Err() == nil {
			n.log.Warn("cannot process the mailbox; will retry", "mailbox", address, "err", err)
			n.conditions.Raise(fax.AlarmMail, "mailbox", fmt.Sprintf("mailbox %s at %s: %v", address, m.IMAP.Addr, err))
		}
	}
}

// mailDesk adapts the desk to the mail gateway.
type mailDesk struct {
	*Node
	peers   *peerGateways
	mailbox bool // which any node may read
}

func (d mailDesk) Login(ctx context.Context, user, secret string, remote netip.AddrPort) (mailin.Sender, error) {
	if account, err := d.cluster.Ledger().MailSender(user); err == nil {
		user = account
	}
	return d.sender(d.desk.GatewayLogin(ctx, "mail", user, secret, remote))
}

func (d mailDesk) Sender(ctx context.Context, address string) (mailin.Sender, error) {
	return d.sender(d.desk.MailSender(ctx, address))
}

func (d mailDesk) sender(v *desk.GatewayVisit, err error) (mailin.Sender, error) {
	if err != nil {
		return mailin.Sender{}, err
	}
	v.Numbers = gatewayNumbers{v.Numbers, d.Node, d.peers.shares}
	if !d.mailbox {
		v = d.peers.admit(v)
	}
	settings, err := d.cluster.Ledger().MailAccount(v.Session().Account)
	if err != nil {
		return mailin.Sender{}, err
	}
	return mailin.Sender{Account: v, Settings: settings, Named: v.HasCoverName()}, nil
}

func (d mailDesk) Knows(address string) bool {
	_, err := d.cluster.Ledger().MailSenderOrDomain(address)
	return err == nil
}

func (d mailDesk) Bounced(ctx context.Context, b mailin.Bounce) error {
	bounce := ledger.BounceMail{ID: b.Delivery, Repeats: b.Repeats, Status: b.Status, Node: d.Name(), At: fax.At(time.Now())}
	return d.cluster.Commit(ctx, bounce)
}

func (d mailDesk) Refused(ctx context.Context, to fax.MailAccount, mailID, text string) error {
	return d.mailTo(ctx, to, fax.Event{Kind: fax.EventMailRefused, Fax: mailID, At: fax.At(time.Now()), Text: text})
}

// mailTo queues a mail about e for an account.
func (n *Node) mailTo(ctx context.Context, to fax.MailAccount, e fax.Event) error {
	e.Account, e.Node = to.Account, n.Name()
	return n.cluster.Commit(ctx, ledger.Enqueue{Target: fax.Target{Kind: fax.KindMail, Address: to.Address}, Event: e})
}

// mergeMail proposes ledger.MergeMail as soon as it is due.
func (n *Node) mergeMail(ctx context.Context) error {
	needed, err := n.cluster.Ledger().NeedsMailMerge()
	if needed {
		err = n.cluster.Commit(ctx, ledger.MergeMail{})
	}
	return err
}
