package mail

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/node/imaging/internal/htmltext"
	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
)

// Columns is the line width to which HTML is laid out in Message.Text.
const Columns = 80

// body is the text of a message before rendering: plain text, HTML, or several bodies.
type body struct {
	text, html   string
	parts        []body
	alternatives bool // parts are versions of one text, the richest last
	repeats      bool // the body may be a richer copy of the text before it, as in TNEF
	wasFile      bool // the body came as an attachment
}

// cidMark is how Outlook marks an inline image in the plain version of a text.
var cidMark = regexp.MustCompile(`\[cid:[^\]\s]+\]`)

func (r *reader) render(b body) string {
	switch {
	case b.html != "":
		return r.renderHTML(b.html)
	case b.text != "":
		return cidMark.ReplaceAllStringFunc(b.text, func(mark string) string {
			if label := r.image(htmltext.Image{Source: mark[1 : len(mark)-1]}, false); label != "" {
				return label
			}
			return mark
		})
	case b.alternatives && !arePlain(b.parts):
		return r.choose(b.parts)
	}
	var texts []string
	for _, part := range b.parts {
		redactions := r.redactions
		text := strings.Trim(r.render(part), "\n")
		if strings.TrimSpace(text) == "" {
			continue
		}
		r.FileInText = r.FileInText || part.wasFile
		if n := len(texts); n > 0 && (part.repeats || b.alternatives && covers(texts[n-1], text)) && (r.redactions > redactions || covers(text, texts[n-1])) {
			texts = texts[:n-1]
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, "\n\n")
}

// ornament matches private-use characters that stand apart, and captures the space around them. Within a
// word, one may be a letter such as µ.
var ornament = regexp.MustCompile(`(^|[\s\pZ])\p{Co}(?:[ \pZ]*\p{Co})*([\s\pZ:]|$)`)

// replaceOrnaments puts placeholders for the signs of unknown fonts. Not every signature is marked as one.
func (r *reader) replaceOrnaments(text string) string {
	text = strings.NewReplacer("\uf04a", "☺", "\uf0b7", "•").Replace(text) // Outlook's smiley and Word's bullet
	if !ornament.MatchString(text) {
		return text
	}
	r.warn("the fax shows ◊ for signs of an unknown font; if they matter, print the e-mail to a PDF file")
	for range 2 { // neighbours share a line break
		text = ornament.ReplaceAllString(text, "${1}"+string(htmltext.UnknownSign)+"$2")
	}
	return text
}

// arePlain reports whether all parts are plain text. Programs that append text to a message often leave it
// marked as an alternative.
func arePlain(parts []body) bool {
	return !slices.ContainsFunc(parts, func(b body) bool { return b.html != "" || b.repeats || !arePlain(b.parts) })
}

// choose renders one of an e-mail's alternative bodies, normally the richest (such as HTML). A
// plainer body wins if it has over twice as many words, since the richer is then a stub. A
// body with redactions always wins, so that redacted text stays hidden.
func (r *reader) choose(alternatives []body) string {
	best, most := "", 0
	for _, b := range slices.Backward(alternatives) {
		redactions := r.redactions
		text, words := r.render(b), 0
		if best == "" && r.redactions > redactions {
			return text
		}
		for range strings.FieldsSeq(linkMark.ReplaceAllString(text, "")) {
			words++
		}
		if words > 2*most {
			best, most = text, words
		}
	}
	return best
}

// linkMark matches the link targets that only the plain version of a text spells out.
var linkMark = regexp.MustCompile(`<(?:https?|mailto|tel):\S*>`)

// covers reports whether richText contains all letters and digits of plainText, in order.
func covers(richText, plainText string) bool {
	for _, c := range plainText {
		if unicode.IsLetter(c) || unicode.IsDigit(c) {
			var found bool
			if _, richText, found = strings.Cut(richText, string(c)); !found {
				return false
			}
		}
	}
	return true
}

// MaxLogo was the largest area, in pixels, of an image that was taken for a logo.
//
// Deprecated: Images are drawn whatever their size.
const MaxLogo = 64_000

// placeholder matches the text that stands for a missing image.
var placeholder = regexp.MustCompile(`\[image\s+not\s+included[^\]]*\]`)

// hasDocument reports whether the message has an attachment to which its text is only a note.
func (r *reader) hasDocument() bool {
	return slices.ContainsFunc(r.Files, func(f File) bool { return !f.Inline || documentStart.Match(f.Content[:min(len(f.Content), sample)]) })
}

// MaxBanner is the height, in CSS pixels, above which an image may be a document.
const MaxBanner = inventory.MaxBanner

// isBanner reports whether img is part of a signature, or a link in the note to a document.
func isBanner(img htmltext.Image, inNote bool) bool { return img.InSignature || img.InLink && inNote }

func (r *reader) renderHTML(page string) string {
	illustration, isNote := "", r.hasDocument()
	link := func(l htmltext.Link) { r.links = append(r.links, l) }
	out, err := htmltext.Render(page, htmltext.Options{Columns: Columns, Link: link, Image: func(img htmltext.Image) string {
		label := r.image(img, isBanner(img, isNote))
		if illustration == "" && label == "" && img.Height > MaxBanner && !isBanner(img, isNote) {
			address, _, _ := strings.Cut(img.Source, "?")
			illustration = fmt.Sprintf(", among them %.80q", cmp.Or(img.Description, address))
		}
		return label
	}})
	if err != nil {
		r.fail(ErrLimit)
	}
	if out.Missing > 0 {
		warning := r.warn(fmt.Sprintf("some images or objects are not stored in the e-mail or cannot be drawn, "+
			"so the fax shows placeholders (%d in total%s); to send them, print the e-mail to a PDF file",
			out.Missing, illustration))
		remains := isNote || strings.ContainsFunc(placeholder.ReplaceAllString(out.Text, ""), func(c rune) bool { return unicode.In(c, unicode.Letter, unicode.Digit) })
		if out.Objects > 0 || illustration != "" || !remains {
			r.lose(&r.TextLoss, warning)
		}
	}
	if out.Unapplied {
		r.lose(&r.TextLoss, r.warn(
			"the e-mail's style sheet may add text or apply strikethrough, superscript or subscript, "+
				"which the fax does not show; check the preview, or print the e-mail to a PDF file"))
	}
	if out.Coloured {
		r.warn("a table in the e-mail has coloured cells, and the fax names only red, orange, yellow and green; if others matter, print the e-mail to a PDF file")
	}
	if out.Redacted {
		r.redactions++
	}
	if out.WhiteBody {
		r.lose(&r.TextLoss, r.warn("the e-mail has white text on a white background, which is not on the fax; if it was written in dark mode, send it as plain text"))
	} else if out.Hidden {
		r.warn("the e-mail has hidden text, which is not on the fax")
	}
	return out.Text
}

// contentURL returns the cid URL for a Content-ID (RFC 2392).
func contentURL(id string) string {
	if id = strings.Trim(id, "<> "); id == "" {
		return ""
	}
	return "cid:" + strings.ToLower(id)
}

// image returns the label, such as [image 1], of the attachment that an img element refers
// to, or "" if the message lacks it. External images are never fetched.
func (r *reader) image(img htmltext.Image, banner bool) string {
	source := img.Source
	scheme, rest, _ := strings.Cut(source, ":")
	if strings.EqualFold(scheme, "cid") {
		if source = contentURL(rest); !r.has(source) {
			source = contentURL(unescape(rest))
		}
	}
	if strings.EqualFold(scheme, "data") && !r.has(source) { // RFC 2397
		kind, data, _ := strings.Cut(rest, ",")
		content := []byte(unescape(data))
		if strings.HasSuffix(strings.ToLower(kind), ";base64") {
			content = unbase64(content)
		}
		r.attach(File{Name: "image", Content: content}, source)
	}
	if !r.has(source) {
		return ""
	}
	f := &r.Files[r.sources[source]]
	if f.Label == "" {
		r.labels++
		f.Inline, f.Label, f.Banner, f.Advert = true, imageLabel(r.labels), banner, img.InSignature && img.InLink
		f.Width, f.Height, f.MaxWidth = img.Width, img.Height, img.MaxWidth
	} else if img.Width > f.Width && f.Width > 0 { // the largest use counts
		f.Width, f.Height, f.MaxWidth = img.Width, img.Height, img.MaxWidth
	}
	r.FileInText = r.FileInText || !f.Banner && f.Height > MaxBanner
	return f.Label
}

func imageLabel(number int) string { return fmt.Sprintf("[image\u00a0%d]", number) }

func (r *reader) has(source string) bool {
	_, ok := r.sources[source]
	return ok
}

func unescape(s string) string {
	if plain, err := url.PathUnescape(s); err == nil {
		return plain
	}
	return s
}
