package mailout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
	"github.com/faxmesh/faxmesh/node/internal/mailconn"
)

const sendTimeout = 10 * time.Minute

// Relay is the SMTP server that takes outgoing mail.
type Relay struct {
	Server   mailconn.Server
	From     string // the sender of all mails
	FromName string // its display name; may be empty
}

func (r *Relay) domain() string { return r.From[strings.LastIndex(r.From, "@")+1:] }

// Send sends m and returns the server's reply. id must be unique; it forms the Message-ID. Errors
// are marked so that the delivery queue can decide whether to retry. If m is too large for the
// server, it is sent without its attachment, unless it files a paper.
func (r *Relay) Send(ctx context.Context, id string, m Message) (reply string, err error) {
	if m.report != nil {
		// A notification has an empty envelope sender (RFC 3461, 6.1), but some servers accept only the
		// address of the login. 535 is a refusal of the login itself.
		reply, err = r.send(ctx, id, "", m)
		if refusal, ok := errors.AsType[*smtp.SMTPError](err); !ok || refusal.Temporary() || refusal.Code == 535 {
			return reply, err
		}
	}
	if reply, err = r.send(ctx, id, r.From, m); m.File == nil || m.needsPDF || !isTooLarge(err) {
		return reply, err
	}
	if reply, err = r.send(ctx, id, r.From, m.withoutPages()); err != nil {
		return "", err
	}
	return disclosure.WithoutPages + ", which are too large for the mail server: " + reply, nil
}

func (r *Relay) send(ctx context.Context, id, sender string, m Message) (reply string, err error) {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	m.From, m.FromName, m.ID = r.From, r.FromName, "<"+id+"@"+r.domain()+">"
	c, err := r.open(ctx, sender)
	if err != nil {
		return "", delivery.Unavailable(fmt.Errorf("mail server %s: %w", r.Server.Addr, err))
	}
	if reply, err = transmit(c, m); err != nil {
		return "", classify(fmt.Errorf("mail server %s did not accept the mail to %s: %w", r.Server.Addr, m.To, err))
	}
	c.CommandTimeout = 5 * time.Second
	_ = c.Quit() // the mail is accepted
	return "250 " + reply, nil
}

// Probe checks that the server takes mail from this machine for an address, without sending any. An
// unknown address and greylisting are no errors.
func (r *Relay) Probe(ctx context.Context, to string) error {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	c, err := r.open(ctx, r.From)
	if err != nil {
		return fmt.Errorf("mail server %s: %w", r.Server.Addr, err)
	}
	defer c.Quit()
	err = c.Rcpt(to, nil)
	reply, replied := errors.AsType[*smtp.SMTPError](err)
	if err == nil || replied && !clientText.MatchString(reply.Message) && (reply.Temporary() || !isPolicyRefusal(reply)) {
		return nil
	}
	return fmt.Errorf("mail server %s did not accept the mail to %s: %w", r.Server.Addr, to, err)
}

// open connects to the mail server, logs in and sends MAIL FROM. The connection is closed when ctx
// is done.
func (r *Relay) open(ctx context.Context, sender string) (c *smtp.Client, err error) {
	conn, err := r.Server.Connect(ctx)
	if err != nil {
		return nil, err
	}
	if r.Server.Security == mailconn.StartTLS {
		if conn, err = startTLS(conn, r.domain(), r.Server.TLSConfig()); err != nil {
			return nil, fmt.Errorf("%w (see [MAIL] SECURITY and AUTHORITY): %w", mailconn.ErrTLS, err)
		}
	}
	c = smtp.NewClient(conn)
	if err := c.Hello(r.domain()); err != nil {
		return nil, fmt.Errorf("cannot start an SMTP session (see [MAIL] SECURITY and AUTHORITY): %w", err)
	}
	if r.Server.User != "" {
		err := r.Server.Login(func() (bool, error) {
			mechanism, err := r.Server.SASL(c.SupportsAuth)
			if err == nil {
				err = c.Auth(mechanism)
			}
			reply, replied := errors.AsType[*smtp.SMTPError](err)
			return replied && !reply.Temporary(), err
		})
		if err != nil {
			return nil, err
		}
	}
	if err := c.Mail(sender, nil); err != nil {
		return nil, fmt.Errorf("the sender %s was refused: %w", cmp.Or(sender, "<>"), err)
	}
	return c, nil
}

func transmit(c *smtp.Client, m Message) (reply string, err error) {
	raw := m.Bytes()
	if limit, _ := c.MaxMessageSize(); limit > 0 && len(raw) > limit { // some servers would just close the connection
		return "", smtp.ErrDataTooLarge
	}
	if err := c.Rcpt(m.To, nil); err != nil {
		return "", err
	}
	w, err := c.Data()
	if err != nil {
		return "", err
	}
	if _, err := w.Write(raw); err != nil {
		return "", err
	}
	response, err := w.CloseWithResponse()
	if _, refused := errors.AsType[*smtp.SMTPError](err); refused {
		return "", err
	} else if err != nil {
		return "", delivery.Uncertain(err)
	}
	return response.StatusText, nil
}

// Replies that concern the sender, whoever the recipient is. The codes are Google's daily limit, and
// Microsoft's blocked sender and daily limit. STOREDRV.Submission is a fault of the sending mailbox at
// Microsoft, which keeps a copy of each mail there and may be full.
var (
	senderCodes = []smtp.EnhancedCode{{5, 4, 5}, {5, 1, 8}, {5, 1, 90}}
	senderText  = regexp.MustCompile(`(?i)STOREDRV\.(Client)?Submi|SubmissionQuotaExceeded|` +
		`sender('s)? (mailbox|account|verif|address rejected)|SendAsDenied|OutboundSpam|` +
		`(sending|daily|hourly|relay|rate) (\w+ )?(limit|quota)`)
	// clientText matches the refusals of this machine by servers that send no enhanced code, such as Exim.
	clientText = regexp.MustCompile(`(?i)relay(ing)? (access )?(is )?(denied|not permitted|not allowed|prohibited)|(unable|not permitted|not allowed) to relay|client host|rcpthosts`)
	// mailText matches the submission faults that concern one mail, which must not hold up the others.
	mailText = regexp.MustCompile(`(?i)InvalidRecipient|TooManyRecipient|Too(Big|Large)|SizeExceeded|CorruptData|Conversion`)
)

// classify marks a 5xx reply as permanent, with two exceptions. A reply about the sender, such as a
// daily limit, makes the server unavailable. Policy refusals (5.7.x, such as "relay access denied")
// are retried, because they usually end when the administrator corrects a setting.
func classify(err error) error {
	switch reply, ok := errors.AsType[*smtp.SMTPError](err); {
	case !ok:
	case slices.Contains(senderCodes, reply.EnhancedCode) || senderText.MatchString(reply.Message) && !mailText.MatchString(reply.Message):
		return delivery.Unavailable(err)
	case reply.Code >= 500 && !isPolicyRefusal(reply):
		return delivery.Permanent(err)
	}
	return err
}

// RefusesClient reports whether err says that the server does not relay mail from this machine.
func RefusesClient(err error) bool {
	reply, ok := errors.AsType[*smtp.SMTPError](err)
	return ok && clientText.MatchString(reply.Message)
}

func isPolicyRefusal(reply *smtp.SMTPError) bool {
	return reply.Code == 530 || reply.EnhancedCode[1] == 7 || clientText.MatchString(reply.Message)
}

var sizeText = regexp.MustCompile(`(?i)too (large|big)|size ?(limit|exceed)`)

// isTooLarge reports whether err is a server's refusal of a mail for its size (RFC 1870, RFC 3463).
func isTooLarge(err error) bool {
	reply, ok := errors.AsType[*smtp.SMTPError](err)
	if !ok || reply.Code < 500 {
		return false
	}
	code := reply.EnhancedCode
	return code == smtp.EnhancedCode{5, 3, 4} || code == smtp.EnhancedCode{5, 2, 3} || reply.Code == 552 && code[0] <= 0 || sizeText.MatchString(reply.Message)
}
