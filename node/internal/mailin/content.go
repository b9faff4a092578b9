package mailin

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/imaging"
	"github.com/faxmesh/faxmesh/node/imaging/mail"
)

// document is a file to be faxed.
type document struct {
	name    string
	content []byte
}

// content is the part of a mail that is faxed.
type content struct {
	text       string
	images     []mail.File // those in the text
	documents  []document
	icons      []document // those of images that are attachments, for a fax without the text
	notes      []string   // for the sender
	refusal    error      // why the mail cannot be faxed as it is, apart from textLoss
	textLoss   string     // the warning about content that text lacks, if any
	fileInText bool       // see mail.Message.FileInText
	codes      codes
	codedText  string // text before its codes were removed

	encoded map[string][]byte // each text with the images, as a document that recipients share
}

var errScanning = refuse("a virus scanner has replaced the attachments with a placeholder")

// readContent splits a mail into its text and its documents, which the converter then treats like
// any others. It fails if there is nothing that a draft could keep.
func readContent(ctx context.Context, raw []byte) (*content, error) {
	m := mail.Read(raw)
	switch {
	case m.Recall:
		return nil, refuse("a fax cannot be recalled by mail; if it has not been sent yet, cancel it in the web client or with faxmesh cancel")
	case m.Reaction:
		return nil, refuse("the mail is an emoji reaction, which is not faxed")
	case m.Scanning:
		return nil, errScanning
	}
	c := &content{textLoss: m.TextLoss, fileInText: m.FileInText, encoded: map[string][]byte{}}
	c.check(m)
	for _, f := range m.Files {
		c.add(ctx, f)
	}
	c.setText(printable(m.Text), raw)
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case len(c.documents)+len(c.icons) > fax.MaxDocuments:
		return nil, refuse("the mail has more than %d attachments; join them, or send several mails", fax.MaxDocuments)
	case c.text == "" && len(c.images)+len(c.documents) == 0:
		return nil, cmp.Or(c.refusal, refuse("the mail has neither text nor attachments"))
	}
	return c, nil
}

// setText stores the text of the mail raw and its codes, and records the refusal of any code.
func (c *content) setText(text string, raw []byte) {
	var err error
	c.codes, c.text, err = cutCodes(text)
	subject := []byte(mail.ReadHeader(raw).Text("subject"))
	c.codedText, c.refusal = text, cmp.Or(c.refusal, err, c.codes.checkStray(anyCode, subject, true), c.codes.checkStray(capitalCode, raw, false))
	for _, d := range c.documents {
		if strings.HasSuffix(strings.ToLower(d.name), ".txt") || bytes.IndexByte(d.content, 0) < 0 { // text under any name
			c.refusal = cmp.Or(c.refusal, c.codes.checkStray(capitalCode, d.content, true))
		}
	}
}

// codedNumber returns the value of <TOFAXNUM>, unless the text may quote another author.
func (c *content) codedNumber(h mail.Header) string {
	if c.fileInText || h.Get("in-reply-to")+h.Get("references")+h.Get("resent-from") != "" {
		return ""
	}
	return c.codes["TOFAXNUM"]
}

func errIncomplete(warning string) error {
	return fax.Errorf(fax.Incomplete, "the mail cannot be faxed completely: %s", warning)
}

// check records the warnings and the first fault of m and of the parsed mails that it holds. The
// converter cannot find them again.
func (c *content) check(m *mail.Message) {
	var fault error
	switch {
	case m.Err != nil:
		fault = refuse("%v", m.Err)
	case m.Sealed:
		fault = refuse("the mail is encrypted; send it without encryption")
	case m.Truncated:
		fault = refuse("the end of the mail is missing; send it again")
	case m.Loss != "":
		fault = errIncomplete(m.Loss)
	}
	c.refusal, c.notes = cmp.Or(c.refusal, fault), append(c.notes, m.Warnings...)
	for _, f := range m.Files {
		if f.Mail == nil {
			continue
		}
		if c.check(f.Mail); f.Mail.TextLoss != "" {
			c.refusal = cmp.Or(c.refusal, errIncomplete(f.Mail.TextLoss))
		}
	}
}

// add appends f to the images or the documents.
func (c *content) add(ctx context.Context, f mail.File) {
	switch inText, keep := imaging.InText(ctx, f); {
	case f.Mail != nil:
		f.Content = f.Mail.Encode()
	case !inText && (f.Data || len(f.Content) == 0):
		c.refusal = cmp.Or(c.refusal, errIncomplete(fmt.Sprintf("the attachment %.80q is empty or has no pages; remove it, or print it to a PDF file", f.Name)))
		return
	case f.Message && !mail.Is(f.Content): // the converter recognizes a mail by fields like these
		f.Content = slices.Concat([]byte("MIME-Version: 1.0\nX-Mailer: faxmesh\n"), f.Content)
	case inText && !f.Inline:
		c.images, c.icons = append(c.images, f), append(c.icons, document{f.Name, f.Content})
		return
	case inText:
		c.images, c.fileInText = append(c.images, f), c.fileInText || keep
		return
	}
	c.documents = append(c.documents, document{f.Name, f.Content})
}

// printable replaces control characters other than line feeds with spaces.
func printable(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' {
			return ' '
		}
		return r
	}, s)
}

// oneLine makes s one line of at most limit bytes.
func oneLine(s string, limit int) string {
	if s = strings.Join(strings.Fields(printable(s)), " "); len(s) > limit {
		return strings.ToValidUTF8(s[:limit-len("...")], "") + "..."
	}
	return s
}

// dropsText reports whether the account faxes only the attachments of this mail.
func (c *content) dropsText(account fax.MailAccount) bool {
	return account.NoCover && len(c.documents)+len(c.icons) > 0 && !c.fileInText
}

// fault returns the reason why the account cannot fax the mail as it is, or nil.
func (c *content) fault(account fax.MailAccount) error {
	if c.refusal == nil && c.textLoss != "" && !c.dropsText(account) {
		return errIncomplete(c.textLoss)
	}
	return c.refusal
}

// arrange returns the cover page, if any, and the documents for the fax to r. The mail's text goes
// on the cover page. If it is long or has images, or the mail has no attachments, it becomes the
// first document instead.
func (c *content) arrange(r recipient, subject string, account fax.MailAccount) (*fax.Cover, []document) {
	var cover *fax.Cover
	text := c.text
	switch {
	case c.dropsText(account):
		return nil, slices.Concat(c.documents, c.icons)
	case !account.NoCover && !r.noCover && !c.codes.has("NOCOVER"):
		cover = c.codes.cover(r)
		cover.Subject = oneLine(subject, fax.MaxCoverText)
		if len(subject) > fax.MaxCoverText {
			text = subject + "\n\n" + text
		}
		if len(text) <= fax.MaxCoverComments && len(c.documents) > 0 && len(c.images) == 0 {
			cover.Comments, text = text, ""
		}
	}
	if text == "" && len(c.images) == 0 {
		return cover, c.documents
	}
	if c.encoded[text] == nil {
		c.encoded[text] = (&mail.Message{Text: text, Files: c.images}).Encode()
	}
	return cover, append([]document{{"text of the mail", c.encoded[text]}}, c.documents...)
}
