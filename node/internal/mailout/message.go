// Package mailout writes the mails about received faxes, outcomes and alarms, and sends them by SMTP.
package mailout

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net/mail"
	"net/textproto"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Message is a mail. From, To and the IDs must be validated; the other fields may hold any text.
type Message struct {
	From, To  string
	FromName  string // "" stands for "Fax"
	ID        string // Message-ID, with angle brackets
	InReplyTo string // may be ""
	Date      time.Time
	Subject   string
	Text      string
	FileName  string
	File      []byte // a PDF file or a PNG image; nil for no attachment
	Refusal   bool   // the mail answers a refused mail

	key      string  // if set, forms the Message-ID: mail systems drop a mail whose ID they have seen, even with more alarms
	needsPDF bool    // the mail fails if it is too large
	report   *report // set for a delivery status notification
}

// Bytes encodes m. The header asks mail servers not to reply automatically (RFC 3834), and has the
// mark by which the fax gateway recognizes its own mails.
func (m *Message) Bytes() []byte {
	var b bytes.Buffer // writes never fail
	field := func(name, value string) { writeField(&b, name, value) }
	if m.FromName == "" {
		field("From", "Fax <"+m.From+">")
	} else {
		field("From", (&mail.Address{Name: m.FromName, Address: m.From}).String())
	}
	field("To", m.To)
	field("Subject", encodeSubject(m.Subject))
	field("Date", m.Date.Format(time.RFC1123Z))
	field("Message-ID", m.ID)
	field("In-Reply-To", m.InReplyTo)
	field("References", m.InReplyTo)
	if m.Refusal || m.report != nil { // the gateway drops such a mail if it comes back, instead of refusing it in turn
		field("Auto-Submitted", "auto-replied")
	} else {
		field("Auto-Submitted", "auto-generated")
	}
	field("X-Auto-Response-Suppress", "All")
	field("X-Faxmesh-Loop", m.From)
	field("MIME-Version", "1.0")
	const plain, printable = "text/plain; charset=utf-8", "quoted-printable"
	if m.File == nil && m.report == nil {
		field("Content-Type", plain)
		field("Content-Transfer-Encoding", printable)
		b.WriteString("\r\n")
		writeText(&b, m.Text)
		return b.Bytes()
	}
	parts, kind := multipart.NewWriter(&b), "multipart/mixed"
	if m.report != nil {
		kind = "multipart/report; report-type=delivery-status"
	}
	field("Content-Type", kind+";\r\n boundary="+parts.Boundary())
	b.WriteString("\r\n")
	_, _ = parts.CreatePart(textproto.MIMEHeader{"Content-Type": {plain}, "Content-Transfer-Encoding": {printable}})
	writeText(&b, m.Text)
	if m.report != nil {
		m.writeReport(parts)
	} else {
		m.writeFile(parts)
	}
	_ = parts.Close()
	return b.Bytes()
}

func (m *Message) writeFile(parts *multipart.Writer) {
	mediaType, disposition := "application/pdf", "attachment"
	if bytes.HasPrefix(m.File, []byte("\x89PNG")) {
		mediaType, disposition = "image/png", "inline"
	}
	w, _ := parts.CreatePart(textproto.MIMEHeader{
		"Content-Transfer-Encoding": {"base64"},
		"Content-Type":              {mime.FormatMediaType(mediaType, map[string]string{"name": m.FileName})},
		"Content-Disposition":       {mime.FormatMediaType(disposition, map[string]string{"filename": m.FileName})},
	})
	for line := range slices.Chunk(m.File, 57) { // 76 characters
		fmt.Fprint(w, base64.StdEncoding.EncodeToString(line), "\r\n")
	}
}

// writeField writes a header field, unless its value is empty.
func writeField(w io.Writer, name, value string) {
	if value != "" {
		fmt.Fprintf(w, "%s: %s\r\n", name, value)
	}
}

func writeText(b *bytes.Buffer, text string) {
	w := quotedprintable.NewWriter(b)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
}

// maxSubject is the length in characters to which a subject is cut.
const maxSubject = 300

// encodeSubject returns s as one header value. Text that resembles an encoded word is broken up, so
// that mail programs do not decode it.
func encodeSubject(s string) string {
	s = strings.Join(strings.FieldsFunc(s, func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) }), " ")
	s = fmt.Sprintf("%.*s", maxSubject, strings.ReplaceAll(strings.ToValidUTF8(s, "?"), "=?", "= ?"))
	return strings.ReplaceAll(mime.QEncoding.Encode("utf-8", s), "?= =?", "?=\r\n =?")
}
