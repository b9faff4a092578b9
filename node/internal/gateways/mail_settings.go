package gateways

import (
	"context"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/mailconn"
	"github.com/faxmesh/faxmesh/node/internal/mailin"
	"github.com/faxmesh/faxmesh/node/internal/mailout"
	"github.com/faxmesh/faxmesh/node/lines"
)

// Mail configures fax to mail and mail to fax. The zero value turns both off. Its exported
// fields are public, as those of node.Mail.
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

// Complete fills in the network and the token store of a node with the data directory dir.
func (m *Mail) Complete(network peer.Network, dir string, seal lines.Sealer, log *slog.Logger) {
	if m.dial == nil {
		m.dial = network.Dial
	}
	if m.RefreshStore == nil {
		m.RefreshStore = renewedToken{m.OAuthRefresh, filepath.Join(dir, "cluster", "mail-token"), seal, log}
	}
}

// MakesFax reports whether a mail to address would become a fax.
func (m *Mail) MakesFax(address string) bool { return m.addresses().MakesFax(address) }

// Probe checks that the SMTP server would accept a mail to the address. It sends none.
func (m *Mail) Probe(ctx context.Context, to string) error { return m.relay().Probe(ctx, to) }

// SendTest sends a test mail and returns the SMTP server's reply.
func (m *Mail) SendTest(ctx context.Context, to string) (string, error) {
	now := time.Now()
	return m.relay().Send(ctx, ids.New(now), mailout.Message{
		To:      to,
		Date:    now,
		Subject: "Test mail from the fax server",
		Text:    "The fax server can send mail.\n",
	})
}

// CountMailbox logs in to the IMAP server and returns the number of mails in the inbox.
func (m *Mail) CountMailbox(ctx context.Context) (int, error) {
	n, err := m.mailbox().Count(ctx)
	if err != nil {
		err = fmt.Errorf("IMAP server %s: %w", m.IMAP.Addr, err)
	}
	return n, err
}

func (m *Mail) mailbox() *mailin.Mailbox {
	return &mailin.Mailbox{Server: m.server(m.IMAP), Verifier: mailin.Verifier(m.Verify)}
}

func (m *Mail) server(s settings.MailServer) mailconn.Server {
	server := mailconn.Server{
		Addr:     s.Addr,
		Security: mailconn.Security(s.Security),
		Roots:    m.Roots,
		User:     s.User,
		Password: s.Password,
		Dial:     m.dial,
	}
	if s.Password == "" && m.OAuthURL != "" {
		server.Tokens = mailconn.OAuth{
			TokenURL:     m.OAuthURL,
			ClientID:     m.OAuthClient,
			Secret:       m.OAuthSecret,
			Scopes:       m.OAuthScopes,
			RefreshToken: m.OAuthRefresh,
			Store:        m.RefreshStore,
		}.Tokens()
	}
	return server
}

func (m *Mail) relay() *mailout.Relay {
	return &mailout.Relay{Server: m.server(m.SMTP), From: m.From, FromName: m.FromName}
}

func (m *Mail) addresses() mailin.Addresses {
	return mailin.Addresses{Domain: m.Domain, Mailbox: m.Mailbox}
}

// renewedToken stores, in an encrypted file of this node, the OAuth2 refresh token with which the
// provider has replaced the one in the settings. Entering another token makes the file obsolete.
type renewedToken struct {
	configured string
	path       string
	seal       lines.Sealer
	log        *slog.Logger
}

func (r renewedToken) Load() string {
	data, err := os.ReadFile(r.path)
	if err == nil {
		data, err = r.seal.Opened(data)
	}
	if token, ok := strings.CutPrefix(string(data), r.configured+"\n"); ok && err == nil {
		return token
	}
	return ""
}

func (r renewedToken) Save(token string) {
	data, err := r.seal.Sealed([]byte(r.configured + "\n" + token))
	if err == nil {
		err = durable.WriteFile(r.path, data, 0o600)
	}
	if err != nil {
		r.log.Warn("cannot save the new OAuth2 refresh token; mail may fail after a restart", "err", err)
	}
}
