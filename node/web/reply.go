package web

import (
	"net/url"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/node/internal/extension"
)

// senderLinks holds the URLs of the actions on the sender of a received fax. An empty URL is not offered.
type senderLinks struct {
	Reply     string
	AddToBook string
}

// replyNumber returns the number at which the sender of f can be reached: the caller ID, or else a
// station ID that is a number. It returns "" if there is none.
func replyNumber(f fax.ReceivedFax) string {
	if f.SentAs != "" {
		// Only the caller ID of an internal fax leads back to its sender. Older releases, which
		// stored no name, gave the number of any line.
		if f.Name == "" {
			return ""
		}
		return f.Caller
	}
	const minDigits = 3
	for _, text := range []string{f.Caller, f.Remote} {
		// The sender chooses both texts, so pauses, secret digits and extensions are not accepted.
		plain := !strings.ContainsFunc(text, func(c rune) bool { return !unicode.IsDigit(c) && !strings.ContainsRune("+-/(). ", c) })
		if n, err := phone.Read(text); err == nil && plain && len(n.Digits) >= minDigits {
			return strings.TrimSpace(text)
		}
	}
	return ""
}

// senderLinks returns the links for replying to the sender of f and for adding the sender to an
// address book. A reply's cover page names the sender only if the name comes from an address book.
func (r *request) senderLinks(f fax.ReceivedFax) (links senderLinks) {
	maySend := r.session().Rights.Has(fax.MaySend)
	if f.ReplyTo != "" {
		if maySend {
			links.Reply = "/new?" + url.Values{"number": {replyPrefix + f.ID}, "name": {f.ReplyTo}, "reply": {f.ID}}.Encode()
		}
		return links
	}
	number := replyNumber(f)
	if number == "" {
		return links
	}
	name := r.lookUpNames([]string{number})[number]
	if maySend {
		links.Reply = "/new?" + url.Values{"number": {number}, "name": {name}, "reply": {f.ID}}.Encode()
	}
	if name == "" {
		if sender := senderOf(f, r.Locale); strings.ContainsFunc(sender, unicode.IsLetter) {
			name = sender
		}
		links.AddToBook = "/book/new-entry?" + url.Values{"number": {number}, "name": {name}}.Encode()
	}
	return links
}

const replyPrefix = extension.ReplyPrefix

// replyRecipient returns the sender of an internal fax as a recipient.
func (r *request) replyRecipient(faxID string) ([]recipient, error) {
	f, err := r.visit.ReceivedFax(r.Context(), faxID)
	return []recipient{{Name: f.ReplyTo, replyTo: faxID}}, err
}

// submitReply submits o to the only recipient in to, the sender of an internal fax.
func (r *request) submitReply(o fax.Order, to []recipient) (fax.Job, error) {
	if len(to) > 1 {
		return fax.Job{}, fax.Errorf(fax.Invalid, "a reply to a colleague without a fax number cannot have other recipients")
	}
	addressTo(&o, to[0])
	return r.visit.SubmitReply(r.Context(), to[0].replyTo, o)
}
