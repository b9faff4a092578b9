package gateways

import (
	"context"
	"crypto/tls"
	"errors"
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
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/mailconn"
	"github.com/faxmesh/faxmesh/node/internal/mailin"
)

// methodMailbox is the RPC that returns the address of the mailbox that a node is able to read.
const methodMailbox = "mailbox"

// listenRetry is the time between attempts to open the mail port.
const listenRetry = 10 * time.Second

// StartMail runs the SMTP listener and the polling of the mailbox, if m configures them, in wg until ctx is done.
func (s *Service) StartMail(ctx context.Context, m *Mail, guard *mailconn.Guard, wg *sync.WaitGroup) {
	peers := s.peerGateways(mailAddresses(m))
	if peers.own != nil {
		wg.Go(func() { peers.run(ctx) })
	}
	g := &mailin.Gateway{
		Addresses: m.addresses(),
		From:      m.From,
		Desk:      mailDesk{Service: s, peers: peers, mailbox: true},
		MaxSize:   m.MaxSize,
		PerHour:   m.PerHour,
		Log:       s.Log,
	}
	s.Conditions.Watch(fax.AlarmMail, "refused", g.Untold)
	if m.IMAP.Addr != "" {
		wg.Go(func() { s.pollMailbox(ctx, g, m, guard) })
	}
	if m.Listen != "" {
		s.startMailListener(ctx, m, g, peers, wg)
	}
}

// startMailListener accepts mail until ctx is done. A port that cannot be opened is retried, with an alarm.
func (s *Service) startMailListener(ctx context.Context, m *Mail, g *mailin.Gateway, peers *peerGateways, wg *sync.WaitGroup) {
	certificate := func(*tls.ClientHelloInfo) (*tls.Certificate, error) { // read each time, so that a renewal needs no restart
		c, err := tls.LoadX509KeyPair(m.Certificate, m.Key)
		return &c, err
	}
	if m.Certificate == "" {
		certificate = s.Certificates.Store.ForMail()
	}
	listen := func() (ln net.Listener, err error) {
		if m.Certificate != "" {
			if _, err := certificate(nil); err != nil {
				return nil, fmt.Errorf("cannot load [MAIL] CERTIFICATE: %w", err)
			}
		}
		if ln, err = s.Network.Listen(m.Listen); err != nil {
			err = fmt.Errorf("cannot open [MAIL] PORT: %w", fault.ListenError(err, "MAIL"))
		}
		return ln, err
	}
	ln, err := listen()
	wg.Go(func() {
		for err != nil && ctx.Err() == nil {
			s.Conditions.Raise(fax.AlarmMail, "port", fmt.Sprintf("mail to fax is off: %v; the node keeps retrying", err))
			if pause.For(ctx, listenRetry) == nil {
				ln, err = listen()
			}
		}
		s.Conditions.Clear(fax.AlarmMail, "port")
		if err != nil {
			return
		}
		defer ln.Close() // before the next listener opens the port
		s.Log.Info("accepting mail", "addr", ln.Addr().String(), "domain", m.Domain)
		g.Serve(ctx, ln, mailin.Listener{
			TLS:     &tls.Config{GetCertificate: certificate},
			Trusted: m.Trusted,
			Desk:    mailDesk{Service: s, peers: peers},
		})
	})
}

// pollMailbox faxes the mail in the mailbox until ctx is done, unless another node does.
// Idempotency keys prevent duplicate faxes while the chore moves.
func (s *Service) pollMailbox(ctx context.Context, g *mailin.Gateway, m *Mail, guard *mailconn.Guard) {
	mailbox, address := m.mailbox(), strings.ToLower(m.Mailbox)
	mailbox.Server.Guard = guard
	lastFine := time.Now()
	s.polling.Offer(address)
	defer s.polling.Offer("")
	defer s.Conditions.Clear(fax.AlarmMail, "mailbox")
	for pause.For(ctx, m.PollEvery) == nil {
		var err error
		if !s.Cluster.IsIsland() && !s.polling.DoneElsewhere(ctx) {
			err = g.Poll(ctx, mailbox)
		}
		// A mail that the cluster cannot accept now would not fare better at another node.
		// A refused password rarely would, so the next node gets its turn later.
		justRefused := errors.Is(err, mailconn.ErrRefused) && time.Since(lastFine) < LoginPause
		s.polling.SetFailing(err != nil && fax.KindOf(err) == fax.Internal && !justRefused)
		if err == nil {
			lastFine = time.Now()
			s.Conditions.Clear(fax.AlarmMail, "mailbox")
		} else if ctx.Err() == nil {
			s.Log.Warn("cannot process the mailbox; will retry", "mailbox", address, "err", err)
			s.Conditions.Raise(fax.AlarmMail, "mailbox", fmt.Sprintf("mailbox %s at %s: %v", address, m.IMAP.Addr, err))
		}
	}
}

// mailDesk adapts the desk to the mail gateway.
type mailDesk struct {
	*Service
	peers   *peerGateways
	mailbox bool // which any node may read
}

func (d mailDesk) Login(ctx context.Context, user, secret string, remote netip.AddrPort) (mailin.Sender, error) {
	if account, err := d.Cluster.Ledger().MailSender(user); err == nil {
		user = account
	}
	return d.sender(d.Desk.GatewayLogin(ctx, "mail", user, secret, remote))
}

func (d mailDesk) Sender(ctx context.Context, address string) (mailin.Sender, error) {
	return d.sender(d.Desk.MailSender(ctx, address))
}

func (d mailDesk) sender(v *desk.GatewayVisit, err error) (mailin.Sender, error) {
	if err != nil {
		return mailin.Sender{}, err
	}
	v.Numbers = gatewayNumbers{v.Numbers, d.Service, d.peers.shares}
	if !d.mailbox {
		v = d.peers.admit(v)
	}
	settings, err := d.Cluster.Ledger().MailAccount(v.Session().Account)
	if err != nil {
		return mailin.Sender{}, err
	}
	return mailin.Sender{Account: v, Settings: settings, Named: v.HasCoverName()}, nil
}

func (d mailDesk) Knows(address string) bool {
	_, err := d.Cluster.Ledger().MailSenderOrDomain(address)
	return err == nil
}

func (d mailDesk) Bounced(ctx context.Context, b mailin.Bounce) error {
	bounce := ledger.BounceMail{ID: b.Delivery, Repeats: b.Repeats, Status: b.Status, Node: d.Cluster.Name(), At: fax.At(time.Now())}
	return d.Cluster.Commit(ctx, bounce)
}

func (d mailDesk) Refused(ctx context.Context, to fax.MailAccount, mailID, text string) error {
	return d.mailTo(ctx, to, fax.Event{Kind: fax.EventMailRefused, Fax: mailID, At: fax.At(time.Now()), Text: text})
}

// mailTo queues a mail about e for an account.
func (s *Service) mailTo(ctx context.Context, to fax.MailAccount, e fax.Event) error {
	e.Account, e.Node = to.Account, s.Cluster.Name()
	return s.Cluster.Commit(ctx, ledger.Enqueue{Target: fax.Target{Kind: fax.KindMail, Address: to.Address}, Event: e})
}

// UpgradeChore proposes ledger.MergeMail as soon as it is due.
func (s *Service) UpgradeChore() chore.Chore {
	return chore.Chore{Name: "upgrade-mail-queue", When: s.Cluster.Leads, Every: 2 * time.Second, Step: s.mergeMail}
}

func (s *Service) mergeMail(ctx context.Context) error {
	needed, err := s.Cluster.Ledger().NeedsMailMerge()
	if needed {
		err = s.Cluster.Commit(ctx, ledger.MergeMail{})
	}
	return err
}
