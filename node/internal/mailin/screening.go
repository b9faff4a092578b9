package mailin

import (
	"regexp"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/mail"
)

// Verifier says who verifies the senders of the mails in a mailbox. Any value other than the
// constants is the name with which the mail server starts its Authentication-Results (RFC 8601).
type Verifier string

// Special values of Verifier.
const (
	ByMailbox   Verifier = "mailbox"   // the mailbox accepts mail only from authenticated senders
	ByMicrosoft Verifier = "microsoft" // Authentication-Results has no server name
)

// commentOrQuote matches the free text in Authentication-Results, which the sender may influence.
var commentOrQuote = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\((?:[^()\\]|\\.)*\)`)

// withoutFreeText returns an Authentication-Results field in lower case, without comments and quoted strings.
func withoutFreeText(field string) string {
	for range 3 { // nested comments
		field = commentOrQuote.ReplaceAllString(field, " ")
	}
	return strings.ToLower(field)
}

var dmarcFailure = regexp.MustCompile(`(?:^|;)\s*dmarc\s*=\s*fail\b`)

// checkDMARC returns an error if a mail server has found that a mail fails DMARC. Every Authentication-Results
// counts: each filter of a server may add its own, and nobody gains by forging a failure.
func checkDMARC(h mail.Header) error {
	for _, field := range h["authentication-results"] {
		if dmarcFailure.MatchString(withoutFreeText(field)) {
			return refuse("the mail failed the DMARC check, so its sender may be forged")
		}
	}
	return nil
}

// sender returns the address of a mail's sender, and an error unless the mail server has verified it.
// The sender of a mail that was sent on unchanged is its latest Resent-From.
func (v Verifier) sender(h mail.Header) (address string, err error) {
	from := headerAddresses(h, "from")
	if len(from) != 1 || len(h["from"]) != 1 {
		return "", refuse("the mail does not have exactly one sender")
	}
	author := strings.ToLower(from[0].Address)
	if address = author; len(h["resent-from"]) > 0 {
		if from = headerAddresses(mail.Header{"": h["resent-from"][:1]}, ""); len(from) != 1 {
			return "", refuse("the mail does not have exactly one sender")
		}
		address = strings.ToLower(from[0].Address)
	}
	if !v.verifies(h, address, address == author) {
		err = refuse("the mail server has not verified the sender %.80q; see [MAIL] IMAPVERIFY", address)
	}
	return address, err
}

// verifies reports whether the mail server has verified address, which is the mail's From if isAuthor
// is set. Only the topmost Authentication-Results counts, because the sender can write the others.
func (v Verifier) verifies(h mail.Header, address string, isAuthor bool) bool {
	// Exchange Online checks no DMARC within a tenant. It removes this field from outside mail.
	authAs := h["x-ms-exchange-organization-authas"]
	if v == ByMailbox || v == ByMicrosoft && isAuthor && len(authAs) == 1 && strings.EqualFold(authAs[0], "Internal") {
		return true
	}
	field := withoutFreeText(h.Get("authentication-results"))
	results := strings.Split(field, ";")
	name, _, _ := strings.Cut(strings.TrimSpace(results[0]), " ")
	if !strings.ContainsAny(field, `("`) && (v == ByMicrosoft && strings.Contains(name, "=") || v != "" && strings.EqualFold(name, string(v))) {
		domain := domainOf(address)
		for _, result := range results {
			words := " " + strings.Join(strings.Fields(result), " ") + " "
			if isAuthor && strings.HasPrefix(words, " dmarc=pass ") && strings.Contains(words, " header.from="+domain+" ") ||
				strings.HasPrefix(words, " auth=pass ") && strings.Contains(words, " smtp.auth="+address+" ") {
				return true
			}
		}
	}
	return false
}

// bounceTag matches the tag that some servers put before an envelope sender to recognize real bounces
// (BATV), as in prvs=0123abcd=ida@example.com.
var bounceTag = regexp.MustCompile(`(?i)^(?:(?:ms)?prvs1?=[^=@]+=|btv1==[^=@]+==)`)

func withoutBounceTag(address string) string { return bounceTag.ReplaceAllString(address, "") }
