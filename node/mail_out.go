package node

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/mailconn"
	"github.com/faxmesh/faxmesh/node/internal/mailin"
	"github.com/faxmesh/faxmesh/node/internal/mailout"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// Mail configures fax to mail and mail to fax. The zero value turns both off.
type Mail struct {
	settings.Mail                // with passwords and OAuth2 secrets in place of their file names
	Roots         *x509.CertPool // CAs of the mail servers; nil means the system's
	// RefreshStore keeps the OAuth2 refresh token when the provider replaces it. It may be nil.
	RefreshStore interface {
		Load() string
		Save(token string)
	}

	dial func(ctx context.Context, addr string) (net.Conn, error) // nil means TCP
}

func (m *Mail) server(s settings.MailServer) mailconn.Server {
	server := mailconn.Server{Addr: s.Addr, Security: mailconn.Security(s.Security), Roots: m.Roots, User: s.User, Password: s.Password, Dial: m.dial}
	if s.Password == "" && m.OAuthURL != "" {
		server.Tokens = mailconn.OAuth{TokenURL: m.OAuthURL, ClientID: m.OAuthClient, Secret: m.OAuthSecret, Scopes: m.OAuthScopes,
			RefreshToken: m.OAuthRefresh, Store: m.RefreshStore}.Tokens()
	}
	return server
}

func (m *Mail) relay() *mailout.Relay {
	return &mailout.Relay{Server: m.server(m.SMTP), From: m.From, FromName: m.FromName}
}

func (m *Mail) addresses() mailin.Addresses {
	return mailin.Addresses{Domain: m.Domain, Mailbox: m.Mailbox}
}

// SendTest sends a test mail and returns the SMTP server's reply.
func (m *Mail) SendTest(ctx context.Context, to string) (string, error) {
	now := time.Now()
	return m.relay().Send(ctx, ids.New(now), mailout.Message{To: to, Date: now, Subject: "Test mail from the fax server", Text: "The fax server can send mail.\n"})
}

// completeMail fills in the network and the token store of a node that was opened with cfg.
func (n *Node) completeMail(m Mail, cfg *Config) Mail {
	if m.dial == nil {
		m.dial = cfg.ClientNetwork.Dial
	}
	if m.RefreshStore == nil {
		m.RefreshStore = renewedToken{m.OAuthRefresh, filepath.Join(cfg.Cluster.Dir, "cluster", "mail-token"), n.cluster.Blobs().AtRest, n.log}
	}
	return m
}

func (n *Node) makesFax(address string) bool { return n.config().Mail.addresses().MakesFax(address) }

// openMailOut returns the delivery method for mail. Each attempt uses the settings in force.
func (n *Node) openMailOut() delivery.Kind {
	var current atomic.Pointer[delivery.Kind]
	n.live.subscribe(func(cfg *Config) { current.Store(new(n.mailKind(cfg.Mail.relay()))) }, "MAIL")
	rpc.Provide(n.cluster, methodSendsMail, func() bool { return n.config().Mail.SMTP.Addr != "" })
	kind := *current.Load()
	kind.Serves = func(t fax.Target) bool { return current.Load().Serves(t) }
	kind.Deliver = func(ctx context.Context, a delivery.Attempt) (string, error) {
		reply, err := current.Load().Deliver(ctx, a)
		n.noteMailResult(a.Target().Address, err)
		return reply, err
	}
	return kind
}

// noteMailResult keeps an alarm raised while the mail server refuses this node. Many accept their own
// domain from anybody, so only a mail to the refused domain ends it.
func (n *Node) noteMailResult(to string, err error) {
	domain := func(address string) string { return strings.ToLower(address[strings.LastIndex(address, "@")+1:]) }
	switch refused := n.unrelayed.Load(); {
	case mailout.RefusesClient(err) && len(n.cluster.OtherNodes()) > 0:
		n.unrelayed.Store(&to)
		n.noteFailing(fax.TestMail, admitNode(n.Name()))
	case err == nil && (refused == nil || domain(*refused) == domain(to)):
		n.unrelayed.Store(nil)
		n.noteWorking(fax.TestMail)
	}
}

func admitNode(name string) string {
	return fmt.Sprintf("the mail server must be set to relay mail from node %s", name)
}

func (n *Node) mailKind(relay *mailout.Relay) delivery.Kind {
	return relay.Kind(func(a delivery.Attempt) (mailout.Message, error) {
		cfg := n.config()
		zone := cmp.Or(cfg.Receipts.Zone, time.Local)
		if to := a.Target().Address; n.makesFax(to) {
			return mailout.Message{}, delivery.Permanent(fmt.Errorf("cannot send mail to %s: it is a mail-to-fax address, which could cause a loop", to))
		}
		m, err := n.composeMail(a, n.webURL(netip.Addr{}), zone)
		m.Date = a.Event.Event.At.Time().In(zone)
		return m, err
	})
}

// composeMail returns the content of the mail for a delivery.
func (n *Node) composeMail(a delivery.Attempt, webURL string, zone *time.Location) (m mailout.Message, err error) {
	e, link := a.Event.Event, ""
	if err := n.checkEnabled(e.Account, a.Target().Address); err != nil {
		return m, err
	}
	e.Fax = cmp.Or(e.AnswerTo, e.Fax) // the mail about an answer shows only the account's own fax
	if webURL != "" && e.Fax != "" {
		link = webURL + "/fax/" + e.Fax
	} else if webURL != "" && e.Kind == fax.EventAlarm {
		link = webURL + "/" + e.Alarm.Kind.Remedy()
	}
	if e.Kind != fax.EventReceived && e.Kind != fax.EventAssigned {
		return n.composeNotice(e, link, zone)
	}
	if e.Kind == fax.EventAssigned && e.By != "" && e.By == e.Account {
		return m, mailout.ErrTaken
	}
	f, err := a.Received()
	if err == nil && e.Account != "" {
		if err = n.checkMayView(e.Account, f.ID); fax.KindOf(err) == fax.NotFound && a.Event.Repeats == 0 {
			return m, mailout.ErrWithdrawn
		}
	}
	if fax.KindOf(err) == fax.NotFound {
		return m, delivery.Permanent(errors.New("the fax has been deleted, or the account may no longer see it"))
	} else if err != nil {
		return m, err
	}
	linkOnly, err := n.isLinkOnly(a)
	if err != nil {
		return m, err
	}
	if m = mailout.Received(f, link, linkOnly, zone); linkOnly || f.Fax.Pages == 0 {
		return m, nil
	}
	var pdf bytes.Buffer
	err = a.WritePDF(&pdf)
	m.PDF = pdf.Bytes()
	return m, err
}

// isLinkOnly reports whether the mail about a received fax must have no pages. The account's settings may
// have changed while the mail waited. Its former address gets the mail only if an administrator repeats it.
func (n *Node) isLinkOnly(a delivery.Attempt) (bool, error) {
	target, account := a.Target(), a.Event.Event.Account
	if account == "" {
		return target.Link, nil
	}
	now, err := n.cluster.Ledger().MailAccount(account)
	if err == nil && a.Event.Repeats == 0 && !strings.EqualFold(now.Address, target.Address) {
		err = delivery.Permanent(errors.New("the account's mail address has changed; redirect the delivery to the new one"))
	}
	return target.Link || now.Link, err
}

// composeNotice returns the mail about an event other than a received fax.
func (n *Node) composeNotice(e fax.Event, link string, zone *time.Location) (m mailout.Message, err error) {
	j, messageID, err := n.cluster.Ledger().JobForMail(e.Fax)
	if err != nil {
		return m, err
	}
	if e.Kind == fax.EventDSNDelivered || e.Kind == fax.EventDSNFailed {
		request, err := n.cluster.Ledger().DSN(e.Fax)
		if request == nil {
			return m, cmp.Or(err, delivery.Permanent(errors.New("the fax has been deleted, or the account may no longer see it")))
		}
		m = mailout.DSN(request, e, j, link, zone)
	} else {
		m = mailout.Notice(e, j, link, zone)
	}
	m.InReplyTo = messageID
	return m, nil
}

// checkEnabled returns a permanent error if the named account, for which a mail was queued, has
// been disabled or removed since. A routing rule's mail has no account, so its address decides.
func (n *Node) checkEnabled(account, address string) error {
	if account == "" {
		left, err := n.cluster.Ledger().LeaversAddress(address)
		if left {
			return delivery.Permanent(errors.New("the address belongs to a disabled account"))
		}
		return err
	}
	a, _, err := n.cluster.Ledger().Account(account)
	if err == nil && a.Disabled() || err != nil && fax.KindOf(err) == fax.NotFound {
		return delivery.Permanent(errors.New("the account has been disabled or removed"))
	}
	return err
}

// checkMayView returns NotFound unless the named account may see a received fax now.
func (n *Node) checkMayView(account, id string) error {
	a, _, err := n.cluster.Ledger().Account(account)
	if err == nil {
		_, err = sight.Of(access.New(access.Office{Node: n.Name(), Ledger: n.cluster.Ledger(), Log: n.log}), a).Received(id)
	}
	return err
}
