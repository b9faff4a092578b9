// Package mailin turns mails into faxes. Mails arrive at an SMTP listener or in an IMAP mailbox.
//
// Invariants:
//   - A mail is faxed only for a sender who has logged in, or whom a trusted server has verified.
//   - A mail is acknowledged, or moved out of the inbox, only after its faxes are in the ledger.
//   - Each pair of mail and number has one idempotency key, so a repeated mail makes no second fax.
//   - The faxes of a mail are submitted only if none would lack content, and atomically as far as the desk can.
//   - Such a sender's mail is faxed or refused with a reason, unless it is certainly an automatic reply.
//   - A refused mail leaves a draft, unless it has no content to keep.
//   - Replies go only to the account's own addresses, never to another that a mail names.
//   - A RightFax code in a mail's text is obeyed, or the mail is refused.
package mailin

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"runtime/debug"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/imaging/mail"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

// MaxRecipients is the maximum number of faxes that one mail makes.
const MaxRecipients = 50

// Account offers the operations of an account, with its rights.
type Account interface {
	// Store uploads a document and returns the ID for an order.
	Store(ctx context.Context, content []byte) (string, error)
	Discard(upload string)
	Resolve(ctx context.Context, name string) ([]fax.Recipient, error)
	Canonical(ctx context.Context, typed string) (string, error)
	// Complete is an extract.Plan.
	Complete(typed string) (canonical string)
	Doubts(ctx context.Context, typed []string) ([]fax.Doubt, error)
	// Submitted reports whether the account has used an idempotency key.
	Submitted(ctx context.Context, key string) (bool, error)
	JobByKey(ctx context.Context, key string) (fax.Job, error)
	SaveDraft(ctx context.Context, d fax.Draft) error
	SubmitAll(ctx context.Context, collect func(add func(fax.Order) error) error) error
}

// Sender is the verified sender of a mail.
type Sender struct {
	Account
	Settings fax.MailAccount // Address is "" if the account has none
	Named    bool            // the account's profile has a name for cover pages

	dsn   fax.DSN // the notifications requested for the current mail
	doubt error   // why the current mail may be another person's, which makes it a draft
}

// Desk is the gateway's access to accounts.
type Desk interface {
	// Login verifies an account's password or API token.
	Login(ctx context.Context, user, secret string, remote netip.AddrPort) (Sender, error)
	// Sender returns the account for which a verified address may send.
	Sender(ctx context.Context, address string) (Sender, error)
	// Knows reports whether an account sends from address.
	Knows(address string) bool
	// Bounced fails the delivery of a mail.
	Bounced(ctx context.Context, b Bounce) error
	// Refused queues a mail that explains a refusal to the account's address.
	Refused(ctx context.Context, to fax.MailAccount, mailID, text string) error
}

// Gateway submits mails as faxes. It is safe for concurrent use.
type Gateway struct {
	Addresses
	From    string // the sender of outgoing mail, to which bounces return; may be ""
	Desk    Desk
	MaxSize int64 // bytes per mail
	PerHour int   // faxes per account at this node
	Log     *slog.Logger

	mu     sync.Mutex
	recent map[string][]time.Time // by account, the submissions of the last hour
	untold untold
	// answered counts the refusals of mails to From since answeredAt; see mayAnswer.
	answered   map[string]int
	answeredAt time.Time
}

// refuse returns an error that a retry cannot fix.
func refuse(format string, args ...any) error { return fax.Errorf(fax.Invalid, format, args...) }

// isTemporary reports whether the same mail may be accepted later.
func isTemporary(err error) bool {
	switch fax.KindOf(err) {
	case fax.Internal, fax.Busy, fax.Unavailable, fax.Apart, fax.Full:
		return true
	}
	return false
}

func (g *Gateway) errTooLarge() error {
	return fax.Errorf(fax.TooLarge, "the mail is larger than %d MiB; scan at a lower resolution, or send several mails", g.MaxSize>>20)
}

// accept submits a mail to the given fax addresses and returns the number of recipients.
// unaddressed, if not nil, is the reason why the addresses are unknown.
func (g *Gateway) accept(ctx context.Context, from Sender, addresses []string, unaddressed error, raw []byte) (int, error) {
	h := mail.ReadHeader(raw)
	if err := checkOrigin(h); err != nil {
		return 0, err
	}
	size := len(raw)
	c, err := readContent(ctx, raw)
	if err != nil {
		return 0, err
	}
	if size > largeMail {
		debug.FreeOSMemory() // the converter makes copies faster than the collector's pacing adapts
	}
	from.Settings.NoCover = from.Settings.NoCover && !c.codes.wantsCover() && c.codes["NOTE"] == ""
	to, subject, err := g.recipients(from.Complete, addresses, h, c.codedNumber(h))
	if err = cmp.Or(unaddressed, err); err != nil {
		to, subject = nil, h.Text("subject")
	}
	var faxes []outgoing
	if err == nil {
		faxes, err = plan(ctx, from, to, subject, c, h, time.Now())
	}
	if err == nil {
		to, err = g.submit(ctx, from, faxes, cmp.Or(c.fault(from.Settings), from.doubt))
	}
	if err == nil {
		return len(faxes), nil
	} else if isTemporary(err) {
		return 0, err
	}
	if from.doubt != nil && err != from.doubt {
		err = refuse("%v; %v", from.doubt, err)
	}
	d, documents := c.draftOf(to, subject, from.Settings, err)
	d.ID = idempotency.Digest(withDate(identity(h, c, time.Now()), h), addresses) // a repeated mail replaces its draft
	return 0, g.leaveDraft(ctx, from, d, documents, err)
}

// submit submits those of faxes that no earlier copy of the mail has made, and returns their
// recipients. If there are any, a fault other than nil refuses them.
func (g *Gateway) submit(ctx context.Context, from Sender, faxes []outgoing, fault error) (to []recipient, err error) {
	var pending []outgoing
	for _, f := range faxes {
		if done, err := f.submitted(ctx, from); err != nil {
			return nil, err
		} else if !done {
			pending, to = append(pending, f), append(to, f.recipient)
		}
	}
	if err := cmp.Or(g.checkRate(from.Settings.Account, len(pending), time.Now()), fault); err != nil && len(pending) > 0 {
		return to, err
	}
	err = from.SubmitAll(ctx, func(add func(fax.Order) error) error {
		for _, f := range pending {
			if err := f.submit(ctx, from, add); err != nil {
				return err
			}
		}
		return nil
	})
	if fax.KindOf(err) == fax.Apart {
		return to, fax.Errorf(fax.Apart, "this fax server has no quorum and cannot check whether another one has accepted the mail; retry later or at another server")
	} else if err != nil {
		return to, err
	}
	for range pending {
		g.count(from.Settings.Account, time.Now())
	}
	return to, nil
}

// reportRefusal mails the reason for a refusal to the sender's account. If that has no address, or
// seems to answer each refusal, it raises the alarm instead.
func (g *Gateway) reportRefusal(ctx context.Context, from Sender, h mail.Header, reason error) error {
	if from.Settings.Address == "" {
		if from.Account != nil {
			g.noteUntold(fmt.Sprintf("a mail from the account %s, which has no address, was refused: %v", from.Settings.Account, reason))
		}
		return nil
	}
	if !g.mayAnswer(from.Settings.Account, h) {
		g.noteUntold(fmt.Sprintf("the account %s keeps writing to %s, as an autoresponder does, and gets no more refusals today: %v", from.Settings.Account, g.From, reason))
		return nil
	}
	text := fmt.Sprintf("The mail %.100q from %.100s was refused: %v", h.Text("subject"), h.Text("from"), reason)
	return g.Desk.Refused(ctx, from.Settings, idempotency.Digest(h.Get("message-id"), text), oneLine(text, fax.MaxReason))
}

// checkRate returns an error if n more faxes would exceed the account's hourly limit.
func (g *Gateway) checkRate(account string, n int, now time.Time) error {
	if n > g.PerHour {
		return refuse("the mail has %d recipients, but an account may send only %d faxes per hour by mail", n, g.PerHour)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	times := g.recent[account]
	for len(times) > 0 && now.Sub(times[0]) >= time.Hour {
		times = times[1:]
		g.recent[account] = times
	}
	if n > 0 && len(times)+n > g.PerHour {
		return fax.Errorf(fax.Busy, "the account %s may send only %d faxes per hour by mail; retry later", account, g.PerHour)
	}
	return nil
}

func (g *Gateway) count(account string, now time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.recent == nil {
		g.recent = map[string][]time.Time{}
	}
	g.recent[account] = append(g.recent[account], now)
}
