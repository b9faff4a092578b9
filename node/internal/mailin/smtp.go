package mailin

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"
	"golang.org/x/net/netutil"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/imaging/mail"
)

// Limits of the SMTP listener.
const (
	maxConnections = 64
	maxAccepting   = 4 // mails being converted
	commandTimeout = 5 * time.Minute
	acceptTimeout  = 9 * time.Minute // clients wait ten minutes (RFC 5321, 4.5.3.2.6)
	maxLine        = 1 << 20         // bytes; programs send HTML without line breaks
)

// Listener configures the SMTP listener.
type Listener struct {
	TLS *tls.Config // for STARTTLS, without which clients cannot log in
	// Trusted lists the mail servers and devices whose envelope sender is believed without a login.
	Trusted []netip.Prefix
	// Desk, if not nil, replaces the gateway's for identifying senders.
	Desk Desk
}

// Serve accepts mail on ln until ctx is done. It then closes ln and waits for submissions in progress.
func (g *Gateway) Serve(ctx context.Context, ln net.Listener, cfg Listener) {
	cfg.Desk = cmp.Or(cfg.Desk, g.Desk)
	b := &backend{Gateway: g, cfg: cfg, ctx: ctx, accepting: make(chan struct{}, maxAccepting)}
	b.memory.Store(sharedSize * g.MaxSize)
	s := smtp.NewServer(b)
	s.Domain, s.TLSConfig, s.ErrorLog = g.Domain, cfg.TLS, slog.NewLogLogger(g.Log.Handler(), slog.LevelDebug)
	s.MaxRecipients, s.MaxMessageBytes, s.MaxLineLength = MaxRecipients, g.MaxSize, maxLine
	s.ReadTimeout, s.WriteTimeout, s.EnableSMTPUTF8 = commandTimeout, commandTimeout, true
	s.EnableDSN = g.From != "" // otherwise the client's mail server reports that it has relayed the mail
	context.AfterFunc(ctx, func() {
		s.Close()
		ln.Close() // Close misses a listener that Serve has not registered yet
	})
	if err := s.Serve(netutil.LimitListener(ln, maxConnections)); err != nil {
		g.Log.Error("the SMTP listener failed; this node no longer accepts mail", "err", err)
	}
	b.active.Lock()
	defer b.active.Unlock()
	b.closed = true
}

type backend struct {
	*Gateway
	cfg       Listener
	ctx       context.Context
	accepting chan struct{} // semaphore
	memory    atomic.Int64  // available bytes; see chargedReader

	active sync.RWMutex // read-locked while a session uses the desk
	closed bool
}

var errStopping = fax.Errorf(fax.Unavailable, "the fax server is stopping; retry later")

// do calls f unless the listener has stopped, and converts the error to an SMTP reply.
func (b *backend) do(f func(ctx context.Context) error) error {
	b.active.RLock()
	defer b.active.RUnlock()
	if b.closed {
		return b.reply(errStopping)
	}
	ctx, cancel := context.WithTimeout(b.ctx, acceptTimeout)
	defer cancel()
	return b.reply(f(ctx))
}

// maxReply is the length to which a reason is cut. A reply line has 512 bytes (RFC 5321, 4.5.3.1.5).
const maxReply = 480

func (b *backend) reply(err error) error {
	if r := (*smtp.SMTPError)(nil); err == nil || errors.As(err, &r) {
		return err
	}
	var text strings.Builder
	for _, r := range oneLine(err.Error(), fax.MaxReason) {
		if r > '~' { // replies are ASCII
			text.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		} else {
			text.WriteRune(r)
		}
	}
	r := &smtp.SMTPError{Code: 550, EnhancedCode: smtp.EnhancedCode{5, 6, 0}, Message: oneLine("Not faxed: "+text.String(), maxReply)}
	switch kind := fax.KindOf(err); {
	case kind == fax.Internal:
		b.Log.Warn("cannot process a mail; the sender will retry", "err", err)
		r.Message = "Not faxed: internal error; retry later"
		fallthrough
	case isTemporary(err):
		r.Code, r.EnhancedCode = 451, smtp.EnhancedCode{4, 3, 0}
	case kind == fax.TooLarge:
		r.Code, r.EnhancedCode = 552, smtp.EnhancedCode{5, 3, 4}
	case kind == fax.NotAllowed:
		r.EnhancedCode = smtp.EnhancedCode{5, 7, 1}
	}
	return r
}

func (b *backend) NewSession(c *smtp.Conn) (smtp.Session, error) {
	remote, err := netip.ParseAddrPort(c.Conn().RemoteAddr().String())
	ip := remote.Addr().Unmap().WithZone("")
	return &session{backend: b, remote: remote, trusted: slices.ContainsFunc(b.cfg.Trusted, func(p netip.Prefix) bool { return p.Contains(ip) })}, err
}

// session is one SMTP connection.
type session struct {
	*backend
	remote  netip.AddrPort
	trusted bool
	user    *Sender // who has logged in, or nil

	envelopeFrom string // "" for a bounce
	from         Sender
	to           []string
	dsn          fax.DSN
	usesDSN      bool // MAIL had ENVID or RET
}

func (s *session) AuthMechanisms() []string { return []string{sasl.Plain, sasl.Login} }

func (s *session) Auth(mechanism string) (sasl.Server, error) {
	switch mechanism {
	case sasl.Plain:
		return sasl.NewPlainServer(func(_, user, secret string) error { return s.login(user, secret) }), nil
	case sasl.Login:
		return &loginServer{login: s.login}, nil
	}
	return nil, smtp.ErrAuthUnknownMechanism
}

func (s *session) login(user, secret string) error {
	return s.do(func(ctx context.Context) error {
		sender, err := s.cfg.Desk.Login(ctx, user, secret, s.remote)
		switch {
		case err == nil:
			s.user = &sender
			return nil
		case isTemporary(err):
			return &smtp.SMTPError{Code: 454, EnhancedCode: smtp.EnhancedCode{4, 7, 0}, Message: "Cannot log in now; retry later"}
		}
		return smtp.ErrAuthFailed
	})
}

// loginServer implements the LOGIN mechanism, the only one that many copiers support.
type loginServer struct {
	login func(user, secret string) error
	user  []byte
}

func (l *loginServer) Next(response []byte) (challenge []byte, done bool, err error) {
	switch {
	case l.user != nil:
		return nil, true, l.login(string(l.user), string(response))
	case len(response) == 0:
		return []byte("Username:"), false, nil
	}
	l.user = response
	return []byte("Password:"), false, nil
}

func (s *session) Mail(from string, o *smtp.MailOptions) error {
	if len(o.EnvelopeID) > maxEnvelopeID {
		return errLongParameter
	}
	s.dsn, s.usesDSN = fax.DSN{To: from, EnvelopeID: o.EnvelopeID}, o.EnvelopeID != "" || o.Return != ""
	from = withoutBounceTag(from)
	s.envelopeFrom, s.from = from, Sender{}
	return s.do(func(ctx context.Context) (err error) {
		switch {
		case s.user != nil:
			s.from = *s.user
		case !s.trusted:
			return &smtp.SMTPError{Code: 530, EnhancedCode: smtp.EnhancedCode{5, 7, 0},
				Message: fmt.Sprintf("Log in after STARTTLS, or have the administrator add %s to [MAIL] TRUSTED", s.remote.Addr())}
		case from != "":
			s.from, err = s.cfg.Desk.Sender(ctx, from)
		}
		return err
	})
}

// Rcpt checks only the domain. A wrong number is reported after DATA, so that the whole mail is refused.
func (s *session) Rcpt(to string, o *smtp.RcptOptions) error {
	if s.from.Account == nil && s.From != "" && strings.EqualFold(to, s.From) { // a bounce
		return nil
	}
	if !s.MakesFax(to) {
		return &smtp.SMTPError{Code: 550, EnhancedCode: smtp.EnhancedCode{5, 1, 2}, Message: "This server only sends faxes; use the address NUMBER@" + s.Domain}
	}
	if err := s.noteDSN(to, o); err != nil {
		return err
	}
	s.to = append(s.to, to)
	return nil
}

func (s *session) Data(r io.Reader) error {
	// With BDAT, Data runs in its own goroutine, and may outlast Reset.
	envelopeFrom, from, to := s.envelopeFrom, s.from, s.to
	from.dsn = s.dsn
	relayed := s.user == nil
	charged := &chargedReader{r: r, available: &s.memory}
	defer charged.release()
	raw, readErr := readMail(charged, s.MaxSize)
	if readErr != nil && !errors.Is(readErr, smtp.ErrDataTooLarge) {
		return s.reply(fax.Errorf(fax.Unavailable, "the mail was not received completely: %v", readErr))
	}
	h := mail.ReadHeader(raw)
	if relayed {
		from.doubt = checkDMARC(h)
	}
	log := s.Log.With("peer", s.remote, "account", from.Settings.Account, "mail", oneLine(h.Get("message-id"), fax.MaxTitle))
	return s.do(func(ctx context.Context) error {
		if from.Account == nil || isAutomaticReply(h) { // only a bounce has no sender
			return s.takeReply(ctx, h, raw)
		}
		select {
		case s.accepting <- struct{}{}:
			defer func() { <-s.accepting }()
		case <-ctx.Done():
			return fax.Errorf(fax.Busy, "the fax server is busy or stopping; retry later")
		}
		n, err := 0, s.errTooLarge()
		if readErr == nil {
			message := raw
			raw = nil // this closure would keep the mail in memory while its documents are converted
			n, err = s.accept(ctx, from, to, nil, message)
		}
		if err == nil {
			log.Info("accepted a mail", "faxes", n)
			return nil
		}
		log.Info("did not accept a mail", "why", err)
		// Nobody reads the bounce that goes to a copier or a program.
		if !isTemporary(err) && !strings.EqualFold(envelopeFrom, from.Settings.Address) {
			if err := s.reportRefusal(ctx, from, h, err); err != nil {
				log.Warn("cannot notify the sender's account that its mail was refused", "err", err)
				s.noteUntold(fmt.Sprintf("a mail from the account %s was refused, and the notice could not be queued: %v", from.Settings.Account, err))
			}
		}
		return err
	})
}

func (s *session) Reset()        { s.to = nil }
func (s *session) Logout() error { return nil }
