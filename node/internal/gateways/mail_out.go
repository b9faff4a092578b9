package gateways

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
	"github.com/faxmesh/faxmesh/node/internal/faxstore"
	"github.com/faxmesh/faxmesh/node/internal/mailconn"
	"github.com/faxmesh/faxmesh/node/internal/mailout"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// MethodSendsMail reports whether a node has a server for outgoing mail.
const MethodSendsMail rpc.Method[rpc.None, bool] = "sends-mail"

// Mailer writes and sends the mails of the delivery queue.
type Mailer struct {
	Cluster    *cluster.Cluster
	Conditions *alarm.Conditions
	Settings   func() Settings              // returns those in force
	WebURL     func(peer netip.Addr) string // for links
	Faxes      faxstore.Store
	Log        *slog.Logger

	// Unrelayed is an address for which the mail server has refused this node, or nil.
	Unrelayed atomic.Pointer[string]
	// Tested is when the mail settings last passed their test, in Unix nanoseconds.
	Tested atomic.Int64

	relay       atomic.Pointer[mailout.Relay]
	place       atomic.Pointer[alarm.Place] // in the current or last outage
	alarmMailed sync.Map                    // the time of the last alarm mail, by address in lower case
}

// Use sends the following mails through the server of m.
func (s *Mailer) Use(m *Mail) {
	relay := m.relay()
	relay.Server.Guard = s.NewGuard()
	s.relay.Store(relay)
}

// LoginPause is the average time between a cluster's attempts with a refused password.
const LoginPause = 10 * time.Minute

// NewGuard returns a guard whose pause grows with the cluster, and ends with a passed test.
func (s *Mailer) NewGuard() *mailconn.Guard {
	return mailconn.NewGuard(func(refusedAt time.Time) bool {
		nodes := len(s.Cluster.OtherNodes()) + 1
		return s.Tested.Load() < refusedAt.UnixNano() && time.Since(refusedAt) < time.Duration(nodes)*LoginPause
	})
}

// Start serves MethodSendsMail, and returns the delivery method for mail. Use must have been called.
func (s *Mailer) Start() delivery.Kind {
	rpc.Provide(s.Cluster, MethodSendsMail, func() bool { return s.Settings().Mail.SMTP.Addr != "" })
	s.place.Store(&alarm.Place{})
	rpc.Provide(s.Cluster, methodIsland, s.describeIsland)
	kind := s.mailKind(context.Background(), nil)
	kind.Serves = func(t fax.Target) bool { return s.mailKind(context.Background(), nil).Serves(t) }
	kind.NotBefore, kind.Deliver = s.notBefore, s.deliver
	return kind
}

func (s *Mailer) deliver(ctx context.Context, a delivery.Attempt) (string, error) {
	to := a.Target().Address
	companions, err := s.companions(a.Event)
	if err != nil {
		return "", err
	}
	reply, err := s.mailKind(ctx, companions).Deliver(ctx, a)
	s.NoteResult(to, err)
	if err == nil && isAlarmMail(a.Event) && !strings.HasPrefix(reply, disclosure.NotSent) {
		s.noteAlarmMail(ctx, to, companions, reply)
	}
	return reply, err
}

// NoteResult keeps an alarm raised while the mail server fails or refuses this node. Many accept their own
// domain from anybody, so only a mail to the refused domain ends it.
func (s *Mailer) NoteResult(to string, err error) {
	domain := func(address string) string { return strings.ToLower(address[strings.LastIndex(address, "@")+1:]) }
	switch refused := s.Unrelayed.Load(); {
	case mailout.RefusesClient(err) && len(s.Cluster.OtherNodes()) > 0:
		s.Unrelayed.Store(&to)
		s.Conditions.TestFailed(s.Cluster.Name(), fax.TestMail, RelayAdvice(s.Cluster.Name()))
	case delivery.IsUnavailable(err): // selfcheck ends a passing fault before its alarm starts
		s.Conditions.TestFailed(s.Cluster.Name(), fax.TestMail, err.Error())
	case refused == nil && s.Settings().Mail.OAuthURL != "": // a cached token outlasts its secret, so selfcheck decides
	case err == nil && (refused == nil || domain(*refused) == domain(to)):
		s.Unrelayed.Store(nil)
		s.Conditions.TestPassed(fax.TestMail)
	}
}

// RelayAdvice returns the remedy for a mail server that refuses the named node.
func RelayAdvice(name string) string {
	return fmt.Sprintf("the mail server must be set to relay mail from node %s", name)
}

// mailKind returns the delivery method of the current mail server. Its mail also lists the alarms of companions.
func (s *Mailer) mailKind(ctx context.Context, companions []fax.Delivery) delivery.Kind {
	return s.relay.Load().Kind(func(a delivery.Attempt) (mailout.Message, error) {
		cfg := s.Settings()
		zone := cmp.Or(cfg.Zone, time.Local)
		if to := a.Target().Address; cfg.Mail.MakesFax(to) {
			err := fmt.Errorf("cannot send mail to %s: it is a mail-to-fax address, which could cause a loop", to)
			return mailout.Message{}, delivery.Permanent(err)
		}
		m, err := s.composeMail(a, s.WebURL(netip.Addr{}), zone)
		if len(companions) > 0 {
			m = mailout.Alarms(append(companions, a.Event), s.WebURL(netip.Addr{}), zone)
		}
		if err == nil && a.Event.Event.Kind == fax.EventSent {
			s.showFirstPage(ctx, a, &m)
		}
		m.Date = a.Event.Event.At.Time().In(zone)
		return m, err
	})
}

// composeMail returns the content of the mail for a delivery.
func (s *Mailer) composeMail(a delivery.Attempt, webURL string, zone *time.Location) (m mailout.Message, err error) {
	if a.Paper != nil {
		return mailout.Filed(*a.Paper, a.Subject, zone), s.checkEnabled(fax.Event{}, a.Target().Address)
	}
	e, link := a.Event.Event, ""
	if err := s.checkEnabled(e, a.Target().Address); err != nil {
		return m, err
	}
	if isAlarmMail(a.Event) && s.isOutdated(e) {
		return m, mailout.ErrOutdated
	}
	e.Fax = cmp.Or(e.AnswerTo, e.Fax) // the mail about an answer shows only the account's own fax
	if webURL != "" && e.Fax != "" {
		link = webURL + "/fax/" + e.Fax
	} else if webURL != "" && e.Kind == fax.EventAlarm {
		link = webURL + "/" + e.Alarm.Kind.Remedy()
	} else if e.Kind == fax.EventReminder {
		link = webURL
	}
	if e.Kind != fax.EventReceived && e.Kind != fax.EventAssigned {
		return s.composeNotice(a, e, link, zone)
	}
	if e.Kind == fax.EventAssigned && e.By != "" && e.By == e.Account {
		return m, mailout.ErrTaken
	}
	f, err := a.Received()
	if err == nil && e.Account != "" {
		if err = s.checkMayView(e.Account, f.ID); fax.KindOf(err) == fax.NotFound && a.Event.Repeats == 0 {
			return m, mailout.ErrWithdrawn
		}
	}
	if fax.KindOf(err) == fax.NotFound {
		return m, delivery.Permanent(errors.New("the fax has been deleted, or the account may no longer see it"))
	} else if err != nil {
		return m, err
	}
	linkOnly, err := s.isLinkOnly(a)
	if err != nil {
		return m, err
	}
	m = mailout.Received(f, link, linkOnly, zone)
	if linkOnly || f.Fax.Pages == 0 {
		return m, nil
	}
	var pdf bytes.Buffer
	err = a.WritePDF(&pdf)
	m.File = pdf.Bytes()
	return m, err
}

// isOutdated reports whether the alarm of e has ended or returned since. Another node may already have mailed that.
func (s *Mailer) isOutdated(e fax.Event) bool {
	alarms, _ := s.Cluster.Ledger().Alarms() // if in doubt, the mail is sent
	return slices.ContainsFunc(alarms, func(a fax.Alarm) bool { return a.ID == e.Alarm.ID && e.At < max(a.Raised, a.Ended) })
}

// isLinkOnly reports whether the mail about a received fax must have no pages. The account's settings may
// have changed while the mail waited. Its former address gets the mail only if an administrator repeats it.
func (s *Mailer) isLinkOnly(a delivery.Attempt) (bool, error) {
	target, account := a.Target(), a.Event.Event.Account
	if account == "" {
		return target.Link, nil
	}
	now, err := s.Cluster.Ledger().MailAccount(account)
	if err == nil && a.Event.Repeats == 0 && !strings.EqualFold(now.Address, target.Address) {
		err = delivery.Permanent(errors.New("the account's mail address has changed; redirect the delivery to the new one"))
	}
	return target.Link || now.Link, err
}

// composeNotice returns the mail about an event other than a received fax.
func (s *Mailer) composeNotice(a delivery.Attempt, e fax.Event, link string, zone *time.Location) (m mailout.Message, err error) {
	j, messageID, err := s.Cluster.Ledger().JobForMail(e.Fax)
	if err != nil {
		return m, err
	}
	if linkOnly, _ := s.isLinkOnly(a); linkOnly { // the error concerns only the pages of a received fax
		j.Title = ""
	}
	if e.Kind == fax.EventDSNDelivered || e.Kind == fax.EventDSNFailed {
		request, err := s.Cluster.Ledger().DSN(e.Fax)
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

// checkEnabled returns a permanent error if the account for which a mail was queued has been disabled
// or removed since. A routing rule's mail has no account, so its address decides. The notice of a held fax is
// dropped instead, because the administrators learn of a leaver's held faxes.
func (s *Mailer) checkEnabled(e fax.Event, address string) error {
	if e.Account == "" {
		left, err := s.Cluster.Ledger().LeaversAddress(address)
		if left {
			return delivery.Permanent(errors.New("the address belongs to a disabled or removed account"))
		}
		return err
	}
	a, _, err := s.Cluster.Ledger().Account(e.Account)
	if err == nil && a.Disabled() || err != nil && fax.KindOf(err) == fax.NotFound {
		if e.Kind == fax.EventHeld {
			return mailout.ErrLeaver
		}
		return delivery.Permanent(errors.New("the account has been disabled or removed"))
	}
	return err
}

// checkMayView returns NotFound unless the named account may see a received fax now.
func (s *Mailer) checkMayView(account, id string) error {
	a, _, err := s.Cluster.Ledger().Account(account)
	if err == nil {
		_, err = sight.Of(s.office(), a).Received(id)
	}
	return err
}

func (s *Mailer) office() *access.Office {
	return access.New(access.Office{Node: s.Cluster.Name(), Ledger: s.Cluster.Ledger(), Log: s.Log})
}
