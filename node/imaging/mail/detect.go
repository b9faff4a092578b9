package mail

import (
	"bytes"
	"regexp"

	"github.com/faxmesh/faxmesh/clientlib/codepage"
)

// headLine matches a header line or its folded continuation.
var headLine = regexp.MustCompile(`^(?:[!-9;-~]+[ \t]*:|[ \t])`)

// evidence matches unfolded header fields in a syntax that only mail software writes. The
// name alone proves nothing: a laboratory report has a line "Received:", too.
var evidence = regexp.MustCompile(`(?i)^(?:` +
	`mime-version\s*:\s*(?:\(.*\)\s*)?1\.0\b|` +
	`content-type\s*:\s*"?(?:text|multipart|message|application|image)/[\w.+-]+|` +
	`content-transfer-encoding\s*:\s*(?:7bit|8bit|binary|base64|quoted-printable)\b|` +
	`(?:message-id|in-reply-to|references)\s*:\s*<\S+@\S+>|` +
	`return-path\s*:\s*(?:<>|<?\S+@\S+)|` +
	`delivered-to\s*:\s*\S+@\S+|` +
	`(?:x-)?received\s*:\s*(?:from|by|\().*;.*\d\d:\d\d(?::\d\d)?\s+(?:[+-]\d{4}|[A-Z]{2,3}\b)|` +
	`(?:dkim-signature|arc-seal|arc-message-signature)\s*:.*\b[avi]=|` +
	`authentication-results\s*:.*\b(?:spf|dkim|dmarc)=|` +
	`x-mozilla-status2?\s*:\s*[0-9a-f]{4}|x-ms-[\w-]+:|x-mailer\s*:)`)

// ordinary matches the header fields that prove nothing but are usual in mail.
var ordinary = regexp.MustCompile(`(?i)^(?:from|to|cc|bcc|date|subject|sender|reply-to|user-agent|content-[\w-]+|x-unsent|x-priority)\s*:`)

// printed matches the fields that appear on the page, in the syntax of mail.
var printed = regexp.MustCompile(`(?i)^(?:(?:from|to|cc)\s*:.*\S@\S|subject\s*:|date\s*:.*\d\d:\d\d)`)

// envelope is the line before a message that was taken from a mailbox file.
var envelope = regexp.MustCompile(`^From \S+ [^\r\n]*\d\d:\d\d[^\r\n]*\r?\n`)

// Is reports whether head, the start of a file, is certainly a saved e-mail. The header must
// have one of: two mail-specific fields; one mail-specific field and no unusual fields; or
// only fields that the fax prints (pre-MIME mail). The check is strict because a text mistaken
// for an e-mail would lose the unprinted header lines.
func Is(head []byte) bool {
	if isTNEF(head) {
		return true
	}
	proofs, unusual := 0, false
	var field []byte
	fields, names := 0, map[string]bool{}
	judge := func() {
		if len(field) > 0 {
			fields++
		}
		if name, _, _ := bytes.Cut(field, []byte(":")); printed.Match(field) {
			names[string(bytes.ToLower(bytes.TrimSpace(name)))] = true
		}
		if evidence.Match(field) {
			proofs++
		} else if len(field) > 0 && !ordinary.Match(field) {
			unusual = true
		}
	}
	for line := range bytes.Lines(trimPreamble(head)) {
		text := bytes.TrimRight(line, "\r\n")
		if len(text) == 0 || len(text) == len(line) { // the last line may be truncated
			break
		}
		if !headLine.Match(text) {
			unusual = true
			break
		}
		if text[0] != ' ' && text[0] != '\t' {
			judge()
			field = field[:0]
		}
		field = append(field, text...)
	}
	judge()
	return proofs >= 2 || !unusual && (proofs == 1 || fields >= 3 && len(names) == fields && names["from"])
}

// trimPreamble removes the bytes that mail programs write before a saved message. It converts a
// message that was saved as UTF-16.
func trimPreamble(b []byte) []byte {
	if wide := codepage.UTF16(b[:min(len(b), sample)]); wide != nil {
		b, _ = wide.NewDecoder().Bytes(b) // invalid input becomes U+FFFD
	}
	b = bytes.TrimLeft(bytes.TrimPrefix(b, []byte("\ufeff")), "\r\n")
	return b[len(envelope.Find(b)):]
}

// nextMessage matches the start of another message in an mbox file.
var nextMessage = regexp.MustCompile(`\n\r?\nFrom [^\r\n]*\d\d:\d\d[^\r\n]*\r?\n[!-9;-~]+:`)

// IsMailbox reports whether raw is an mbox file with several messages.
func IsMailbox(raw []byte) bool {
	return bytes.HasPrefix(raw, []byte("From ")) && nextMessage.Match(raw)
}

// documentStart matches the documents that can pass for text.
var documentStart = regexp.MustCompile(`^[\s\x{feff}]*(?:%PDF-|%!PS|\{\\rtf|GIF8[79]a|\x1b%-12345X)`)

// htmlStart matches a complete HTML document.
var htmlStart = regexp.MustCompile(`(?i)^[\s\x{feff}]*<(?:!doctype\s+html|html)[\s>]`)

// sample is how many bytes of a part decide its type.
const sample = 4096

// isDocument reports whether content is a document or binary file rather than text,
// regardless of its declared type. An occasional control character does not make a text
// binary.
func isDocument(content []byte) bool {
	head := bytes.TrimRight(content[:min(len(content), sample)], "\x00")
	controls := 0
	for _, c := range head {
		if c < ' ' && (c < '\b' || c > '\r') && c != 0x1B && c != 0x1A {
			controls++
		}
	}
	return documentStart.Match(head) || controls > 1 && controls*100 > len(head)
}
