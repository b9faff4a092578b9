package mailin

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/imaging/mail"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

// outgoing is the fax to one number.
type outgoing struct {
	fax.Order
	recipient  recipient
	documents  []document
	undatedKey string // the idempotency key that release 0.3 stored
}

// retryWindow is how long after an upgrade a client may still repeat a mail that was accepted before.
const retryWindow = 12 * time.Hour

// submitted reports whether an earlier copy of the mail has made the fax f.
func (f outgoing) submitted(ctx context.Context, from Sender) (bool, error) {
	if done, err := from.Submitted(ctx, f.Key); done || err != nil || f.Key == f.undatedKey {
		return done, err
	}
	j, err := from.JobByKey(ctx, f.undatedKey)
	return err == nil && time.Since(j.Submitted.Time()) < retryWindow, nil
}

// plan returns one fax for each distinct number among the recipients.
func plan(ctx context.Context, from Sender, to []recipient, subject string, c *content, h mail.Header, now time.Time) (faxes []outgoing, err error) {
	if to, err = resolve(ctx, from, to); err != nil {
		return nil, err
	}
	undated, seen := identity(h, c, now), map[string]int{}
	id := withDate(undated, h)
	for _, r := range to {
		number, err := from.Canonical(ctx, r.number)
		if err == nil {
			err = c.codes.checkNumber(ctx, from, number)
		}
		if err != nil {
			return nil, err
		}
		key := fax.MailKey(idempotency.Digest(id, number, r.subaddress), h.Get("message-id"))
		if i, ok := seen[key]; ok {
			faxes[i].requestDSN(from, r)
			continue
		}
		seen[key] = len(faxes)
		f := outgoing{recipient: r, Order: fax.Order{Key: key, Number: r.number, Subaddress: r.subaddress, Title: oneLine(subject, fax.MaxTitle),
			Whole: true, Defaults: &fax.Defaults{Except: []string{"send.cover"}}}}
		f.undatedKey = fax.MailKey(idempotency.Digest(undated, number, r.subaddress), h.Get("message-id"))
		if f.Cover, f.documents = c.arrange(r, subject, from.Settings); f.Cover != nil {
			_, east := now.Zone()
			f.Cover.Zone, f.Cover.FromName = east/60, cmp.Or(f.Cover.FromName, from.coverName(h))
			f.NoteFirst = len(c.documents) > 0 && len(f.documents) > len(c.documents)
		}
		if len(c.images) > len(c.icons) && c.dropsText(from.Settings) {
			f.Notes = []string{"the account faxes only attachments, so the images in the mail's text are not on the fax"}
		}
		if err := c.codes.apply(&f.Order, now); err != nil {
			return nil, err
		}
		f.requestDSN(from, r)
		for _, note := range c.notes {
			f.Notes = append(f.Notes, oneLine(note, fax.MaxJobNote))
		}
		faxes = append(faxes, f)
	}
	if len(faxes) > MaxRecipients {
		return nil, refuse("the mail has %d recipients; at most %d are allowed", len(faxes), MaxRecipients)
	}
	return faxes, nil
}

// coverName returns the display name of the mail's From, if that is an address of the account and the
// account has no name of its own. Otherwise it returns "".
func (s Sender) coverName(h mail.Header) string {
	from := headerAddresses(h, "from")
	if s.Named || len(from) != 1 || !s.Settings.HasSender(from[0].Address) {
		return ""
	}
	return oneLine(from[0].Name, fax.MaxCoverText)
}

// resolve replaces the names among the recipients with their numbers from the address books.
func resolve(ctx context.Context, from Sender, to []recipient) (all []recipient, err error) {
	for _, r := range to {
		if r.entry == "" {
			all = append(all, r)
			continue
		}
		found, err := from.Resolve(ctx, r.entry)
		if err != nil {
			return nil, err
		}
		for _, f := range found {
			r.number, r.name, r.company, r.inGroup = f.Number, f.Name, f.Company, len(found) > 1
			all = append(all, r)
		}
	}
	return all, nil
}

// unhashedCode matches the codes that identity omits. It must be the same in every release.
var unhashedCode = regexp.MustCompile(`(?i)<(?:NOCOVER|(?:BILLINFO[12]|COVER|PRIORITY|UNIQUEID|(?:TO|FROM)(?:NAME|COMPANY|FAXNUM|PHONE|CONTACTNUM|CITYSTATE))\s*:[^<>\n]*)>`)

// identity returns a hash for detecting a mail that is delivered twice. It covers the content as
// well as the Message-ID, which some devices reuse. For a mail with neither Message-ID nor Date it
// covers the day of arrival, so that a daily report with unchanged content is still sent.
func identity(h mail.Header, c *content, now time.Time) string {
	text, documents := strings.TrimSpace(unhashedCode.ReplaceAllString(c.codedText, "")), c.documents
	for _, f := range c.images {
		if len(c.documents) == 0 {
			documents = append(documents, document{content: f.Content})
		} else { // earlier releases left the logos out, and their hash must match
			text = strings.TrimSpace(strings.ReplaceAll(text, f.Label, ""))
		}
	}
	parts := []string{cmp.Or(h.Get("message-id"), h.Get("date"), now.UTC().Format(time.DateOnly)), h.Text("subject"), text}
	for _, d := range documents {
		sum := sha256.Sum256(d.content)
		parts = append(parts, hex.EncodeToString(sum[:]))
	}
	return idempotency.Digest(parts)
}

// withDate extends the identity of a mail by the time at which it was written or sent on, so that a
// device that reuses its Message-ID can send an unchanged report every day.
func withDate(identity string, h mail.Header) string {
	if h.Get("message-id") == "" && h.Get("resent-date") == "" { // identity has the date
		return identity
	}
	return idempotency.Digest(identity, h.Get("date"), h.Get("resent-date"))
}

// submit validates f's fax number, uploads its documents and calls add with the resulting
// submission.
func (f outgoing) submit(ctx context.Context, from Sender, add func(fax.Order) error) error {
	doubts, err := from.Doubts(ctx, []string{f.Number})
	if err != nil {
		return err
	}
	for _, d := range doubts {
		if d.Never {
			return refuse("%s", d.Why)
		} else if d.Twice {
			return refuse("%s A mail cannot confirm a number: add it to an address book, or use the web client.", d.Why)
		}
	}
	o := f.Order
	for i, d := range f.documents {
		id, err := from.Store(ctx, d.content)
		defer from.Discard(id)
		if err != nil {
			return err
		}
		if o.Names = append(o.Names, d.name); i == 0 {
			o.Upload = id
		} else {
			o.More = append(o.More, id)
		}
	}
	return add(o)
}
