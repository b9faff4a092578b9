// Package mail reads saved e-mails and web archives (.eml, .mht, .msg, winmail.dat): the
// visible header, the text and the attachments.
//
// Mail programs break the standards in many ways, and the package is as tolerant as they
// are. Content that cannot be read is never skipped silently: see Message.Err and
// Message.Warnings.
package mail

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/codepage"
	"github.com/faxmesh/faxmesh/node/imaging/internal/htmltext"
)

// Limits on one message.
const (
	maxDepth = 20 // nested parts
	maxParts = 10_000
	maxFiles = 1000
)

// ErrLimit means that a message has too many parts or nests them too deeply.
var ErrLimit = errors.New("the message has too many parts, or they are nested too deeply; print it to a PDF file in your mail program")

var errPartial = errors.New("the message is one piece of a split e-mail; turn off message splitting on the device that sent it, or send the document itself")

// Message is the visible content of an e-mail.
type Message struct {
	Head  []Line
	Text  string
	Files []File
	// Page is the HTML of an attached web page. The other fields render it without a browser.
	Page string
	// FileInText is set if Text includes a named file, which the sender attached to be shown inline,
	// or an image that may be a document.
	FileInText bool
	// Sealed is set if the message is encrypted, so that only the recipient's mail program can
	// show it.
	Sealed bool
	// Recall is set if the message is Outlook's request to withdraw an earlier one, and Reaction if
	// it is an emoji reaction to one. Mail programs send both to the earlier message's recipients.
	Recall, Reaction bool
	// Scanning is set if a virus scanner has put a placeholder in place of the attachments. It puts
	// them back later if the message stays in its mailbox. Loss says so, too.
	Scanning bool
	// Truncated is set if a multipart body lacks its closing delimiter. Warnings says so, too.
	Truncated bool
	// Err is why the message cannot be shown completely. The other fields are then partial.
	Err error
	// Warnings describe content that Text and Files lack, in sentences for the sender.
	Warnings []string
	// TextLoss is the first warning about visible content that Text lacks, other than decoration
	// and colours. Loss is the first about anything else that the sender meant to send.
	TextLoss, Loss string
	// Losses lists all warnings of these two kinds.
	Losses []string
}

// Line is a header field for display, such as the subject.
type Line struct{ Name, Value string }

// File is an attachment or an inline image.
type File struct {
	Name    string
	Content []byte
	Inline  bool     // an image in the text, such as a logo
	Message bool     // an attached e-mail, or a web page in that form
	Mail    *Message // the attached e-mail if already parsed, else nil
	Data    bool     // machine-readable, such as a calendar entry

	// Label marks the position of an inline image in Message.Text, such as "[image 1]"
	// with a no-break space. It is empty if the text does not refer to the file.
	Label string
	// Width and Height are the size at which the HTML displays the image, in CSS pixels.
	// Either is 0 if the HTML does not set it.
	Width, Height int
	MaxWidth      int // the HTML's limit on the displayed width, or 0
	// Banner is set if the image is part of a signature, or a link in the note to a document.
	Banner bool
	// Advert is set if the image is a link in a signature, which a pasted image never is.
	Advert bool
}

// shown lists the header fields that are displayed, with their labels.
var shown = []Line{{"from", "From"}, {"to", "To"}, {"cc", "Cc"}, {"date", "Date"}, {"subject", "Subject"}, {"snapshot-content-location", "Address"}}

// reader builds a Message.
type reader struct {
	redactions int // bodies so far that hide text by its colour
	Message
	zone    *time.Location // for times that are stored without a zone
	parts   *int           // read so far, including those of embedded messages
	sources map[string]int // index in Files by the URL with which HTML refers to the file
	labels  int
	links   []htmltext.Link
	encoded bool // Encode wrote the message, so its links have been judged
	inPlace bool // the raw message may be overwritten
}

func newReader(zone *time.Location) *reader {
	return &reader{zone: zone, parts: new(int), sources: map[string]int{}}
}

// child returns a reader for an embedded message.
func (r *reader) child() *reader {
	c := newReader(r.zone)
	c.parts = r.parts
	return c
}

// Read reads a message in MIME or TNEF format.
func Read(raw []byte) *Message { return newReader(time.Local).read(raw) }

// ReadInPlace is like Read, but saves memory by overwriting raw with the decoded attachments.
func ReadInPlace(raw []byte) *Message {
	r := newReader(time.Local)
	r.inPlace = true
	return r.read(raw)
}

func (r *reader) read(raw []byte) *Message {
	if isTNEF(raw) {
		item, err := parseTNEF(raw, 0)
		if err != nil {
			return &Message{Err: err}
		}
		return r.message(item, 0)
	}
	p := parsePart(trimPreamble(raw))
	if p.params[pageParam] != "" {
		return r.page(string(p.body))
	}
	for _, l := range shown {
		r.header(l.Value, p.headerText(l.Name))
	}
	// Exchange puts the class of the recalled message into this field, in every language.
	r.Recall = strings.HasPrefix(strings.ToLower(p.head["x-callingtelephonenumber"]), "ipm.")
	r.encoded = p.params["boundary"] == encodeBoundary
	return r.finish(r.part(p, false, 0))
}

// page returns a web page as a message.
func (r *reader) page(html string) *Message {
	r.Page = html
	return r.finish(body{html: html})
}

// finish renders b and returns the message. Call it after reading all attachments.
func (r *reader) finish(b body) *Message {
	r.Text = r.replaceOrnaments(strings.Trim(r.render(b), "\n"))
	if !r.encoded {
		r.checkLinks()
	}
	return &r.Message
}

func (r *reader) header(name, value string) {
	if value = strings.Join(strings.Fields(value), " "); value != "" {
		r.Head = append(r.Head, Line{name, value})
	}
}

func (r *reader) fail(err error) {
	if r.Err == nil {
		r.Err = err
	}
}

// warn records a warning and returns it.
func (r *reader) warn(warning string) string {
	if !slices.Contains(r.Warnings, warning) {
		r.Warnings = append(r.Warnings, warning)
	}
	return warning
}

// lose classifies a warning as a loss, and stores it in first unless that is set.
func (r *reader) lose(first *string, warning string) {
	*first = cmp.Or(*first, warning)
	if !slices.Contains(r.Losses, warning) {
		r.Losses = append(r.Losses, warning)
	}
}

// enter counts one more MIME part, nested at depth. It reports whether reading may continue,
// which is false after an error or an exceeded limit.
func (r *reader) enter(depth int) bool {
	if *r.parts++; depth > maxDepth || *r.parts > maxParts {
		r.fail(ErrLimit)
	}
	return r.Err == nil
}

// gmailReaction is the media type of Gmail's reactions. RFC 9078 uses a disposition instead.
const gmailReaction = "text/vnd.google.email-reaction+json"

// Media types that have no visible content, that style a page, and that only programs read.
var (
	invisibleTypes = []string{"application/pkcs7-signature", "application/x-pkcs7-signature", "application/pgp-signature", "application/pgp-keys", "application/applefile", gmailReaction}
	styleTypes     = []string{"text/css", "text/javascript", "application/javascript"}
	dataTypes      = []string{"text/calendar", "application/ics", "message/external-body", "application/mac-binhex40"}
)

// officeResource matches the files that Word and Outlook store beside HTML for their own use.
var officeResource = regexp.MustCompile(`(?i)(?:^|/)(?:(?:filelist|colorschememapping|item\d+|props\d+)\.xml|themedata\.thmx|(?:ole|edit)data\.mso|image\d+\.[ew]mz)$`)

// part adds the attachments of a MIME part to the message and returns the part's text.
// related is set within multipart/related, whose parts form one document.
func (r *reader) part(p part, related bool, depth int) body {
	r.Reaction = r.Reaction || p.kind == gmailReaction || p.disposition == "reaction"
	switch {
	case !r.enter(depth), slices.Contains(invisibleTypes, p.kind):
		return body{}
	case p.disposition != "attachment" && (slices.Contains(styleTypes, p.kind) || related && officeResource.MatchString(p.fileName(p.head["content-location"]))):
		return body{}
	case p.kind == "application/pkcs7-mime", p.kind == "application/x-pkcs7-mime":
		if signed := signedContent(p.content(r.inPlace)); signed != nil {
			return r.part(parsePart(signed), related, depth+1)
		}
		fallthrough
	case p.kind == "multipart/encrypted":
		r.Sealed = true
		return body{}
	case p.kind == "message/partial":
		r.fail(errPartial)
		return body{}
	case strings.HasPrefix(p.kind, "multipart/"), p.kind == "" && !isDocument(p.body):
		if parts, closed := p.parts(); parts != nil {
			if !closed {
				r.Truncated = true
				r.lose(&r.Loss, r.warn("the e-mail has no end marker and may be truncated; check its last page"))
			}
			return r.multipart(p.kind, parts, depth)
		}
		p.kind = ""
	}
	return r.leaf(p, p.content(r.inPlace), related, depth)
}

func (r *reader) multipart(kind string, parts [][]byte, depth int) body {
	b := body{alternatives: kind == "multipart/alternative"}
	for i, raw := range parts {
		if i > 0 && losesFragment(raw, b.alternatives) {
			r.lose(&r.Loss, r.warn("the e-mail's text seems to contain the line that separates its parts, so some of it may be missing; check the preview, or send the text as a file"))
		}
		child := parsePart(raw)
		if child.kind == "" && kind == "multipart/digest" {
			child.kind = "message/rfc822"
		}
		b.parts = append(b.parts, r.part(child, kind == "multipart/related", depth+1))
	}
	return b
}

var (
	pgpMessage = regexp.MustCompile(`^\s*-----BEGIN PGP MESSAGE-----`)
	vCard      = regexp.MustCompile(`(?i)^[\s\x{feff}]*BEGIN:VCARD\s`)
	// splitText matches the files that Exchange makes of the text after an attachment.
	splitText = regexp.MustCompile(`(?i)^ATT\d+\.(?:txt|html?)$`)
	// scanPlaceholder matches the attachment of Microsoft Defender's dynamic delivery.
	scanPlaceholder = regexp.MustCompile(`(?i)^(?:Safe Attachments|ATP) Scan In Progress`)
)

// leaf reads a MIME part that is not multipart. It trusts the content over the declared
// type.
func (r *reader) leaf(p part, content []byte, related bool, depth int) body {
	attached := p.disposition == "attachment"
	head := content[:min(len(content), sample)]
	text := !isDocument(content) || codepage.UTF16(content) != nil && strings.HasPrefix(p.kind, "text/")
	encoding := strings.ToLower(p.head["content-transfer-encoding"])
	if attached && text && splitText.MatchString(p.fileName("")) {
		p.disposition = "inline"
		return body{parts: []body{r.leaf(p, content, related, depth)}, wasFile: true}
	}
	switch {
	case isTNEF(content):
		return r.tnef(content, depth)
	case text && vCard.Match(head):
		r.attach(File{Name: p.fileName("vCard"), Content: content})
	case text && (p.kind == "message/rfc822" || p.kind == "message/global"):
		r.attach(File{Name: p.fileName(cmp.Or(ReadHeader(content).Text("subject"), "message")), Content: content, Message: true})
	case text && (slices.Contains(dataTypes, p.kind) || slices.Contains(styleTypes, p.kind)):
		r.attach(File{Name: p.fileName(p.kind), Content: content, Data: true})
	case text && pgpMessage.Match(head):
		r.Sealed = true
	case text && strings.Contains(encoding, "uu"):
		return r.plain(content, p.params["charset"], depth)
	case text && (p.kind == "text/html" || p.kind == "application/xhtml+xml" || htmlStart.Match(head)):
		b := body{html: decodeHTML(content, p.params["charset"])}
		if !attached {
			r.noteInline(p)
			return b
		}
		if page := r.child().page(b.html); page.Err == nil && isBlank(page.Text) {
			r.skipBlank(p.fileName("page"))
		} else { // unparsed, because its warnings do not apply if a browser draws it
			r.attach(File{Name: p.fileName("page"), Content: page.Encode(), Message: true})
		}
	case text && (p.kind == "" || strings.HasPrefix(p.kind, "text/") || strings.HasPrefix(p.kind, "message/")):
		if !attached {
			r.noteInline(p)
			return r.plain(content, p.params["charset"], depth)
		}
		b := r.plain(content, p.params["charset"], depth)
		if text := b.parts[0].text; isBlank(text) {
			r.skipBlank(p.fileName("text"))
		} else {
			r.attach(File{Name: p.fileName("text"), Content: []byte(text)})
		}
		return body{parts: b.parts[1:]}
	case related && !attached && len(content) == 0 && strings.HasPrefix(p.kind, "image/"): // left by replies; like a linked image
		r.warn(fmt.Sprintf("the image %.80q is empty", p.fileName("image")))
	default:
		inline := !attached && strings.HasPrefix(p.kind, "image/") && (related || p.head["content-id"] != "")
		f := File{Name: p.fileName("file"), Content: content, Inline: inline}
		f.readPlacement(p.params)
		r.attach(f, contentURL(p.head["content-id"]), p.headerText("content-location"), p.fileName(""))
	}
	return body{}
}

// plain converts a plain-text MIME part to a body. Uuencoded files in the text become
// attachments.
func (r *reader) plain(content []byte, charset string, depth int) body {
	content, files, err := cutEncodedFiles(content)
	if err != nil {
		r.fail(err)
	}
	b := body{parts: []body{{text: decodeText(content, charset)}}}
	for _, f := range files {
		if isTNEF(f.Content) {
			b.parts = append(b.parts, r.tnef(f.Content, depth))
		} else {
			r.attach(f)
		}
	}
	return b
}

// attach adds f as an attachment. The HTML body may refer to f by any of urls.
func (r *reader) attach(f File, urls ...string) {
	switch {
	case len(f.Content) > 0 && len(bytes.TrimSpace(f.Content)) == 0:
		r.skipBlank(f.Name)
		return
	case vCard.Match(f.Content[:min(len(f.Content), sample)]):
		r.warn(fmt.Sprintf("the contact card %.80q is not on the fax", f.Name))
		return
	case scanPlaceholder.MatchString(f.Name):
		r.Scanning = true
		r.lose(&r.Loss, r.warn("a virus scanner has replaced the attachments with a placeholder; wait until they are back, and send the e-mail again"))
		return
	case len(r.Files) == maxFiles:
		r.fail(ErrLimit)
		return
	}
	for _, url := range urls {
		if _, taken := r.sources[url]; url != "" && !taken {
			r.sources[url] = len(r.Files)
		}
	}
	r.Files = append(r.Files, f)
}

func isBlank(text string) bool { return strings.Trim(strings.TrimSpace(text), "\ufeff\x1a \r\n") == "" }

// generatedName matches the names of the files that mail servers make of the text between
// attachments, and the default names of unnamed parts.
var generatedName = regexp.MustCompile(`(?i)^(?:ATT\d+\.\w+|text|page|file)$`)

// noteInline sets FileInText if p, a MIME part that becomes part of the text, is a file that the
// sender named.
func (r *reader) noteInline(p part) {
	r.FileInText = r.FileInText || !generatedName.MatchString(p.fileName("text"))
}

func (r *reader) skipBlank(name string) {
	if !generatedName.MatchString(name) {
		r.lose(&r.Loss, r.warn(fmt.Sprintf("attachment %.80q is blank and is not on the fax", name)))
	}
}
