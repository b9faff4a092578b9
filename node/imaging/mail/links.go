package mail

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/internal/htmltext"
)

// fileEnd is the end of a document's name. Mail has no other mark for an attachment that is only a link.
const fileEnd = `\S\.(?i:pdf|docx?|xlsx?|pptx?|od[tsp]|rtf|txt|csv|tiff?|jpe?g|png|heic|zip)`

var (
	// fileCaption matches a text that names a file. A path or an address only mentions one.
	fileCaption = regexp.MustCompile(`^[^/\\]*` + fileEnd + `(?:[\s\pZ\p{Cf}\d]|$)`)
	// textLink captures an address in plain text, after any file name that precedes it.
	textLink = regexp.MustCompile(`(?:(.*` + fileEnd + `)[\s\pZ\p{Cf}]*<?)?(https?://[^\s<>]+)`)
	// signatureLine matches the line that starts a signature (RFC 3676, section 4.3).
	signatureLine = regexp.MustCompile(`\n--[ \x{a0}]?\r?\n`)
)

// checkLinks reports the links that stand for attachments. Their addresses decide nothing.
func (r *reader) checkLinks() {
	inHTML, isNote, whole := map[string]bool{}, r.hasDocument(), strings.TrimSpace(r.Text)
	for _, l := range r.links {
		inHTML[l.Target] = true
	}
	for i, text := range signatureLine.Split(r.Text, 2) {
		for _, m := range textLink.FindAllStringSubmatch(text, maxParts) {
			if !inHTML[m[2]] {
				r.links = append(r.links, htmltext.Link{Target: m[2], Text: cmp.Or(m[1], m[2]), InSignature: i > 0})
			}
		}
	}
	for _, l := range r.links {
		named := fileCaption.MatchString(l.Text) && strings.ContainsAny(l.Target, `/\`)
		switch {
		case r.Loss != "", l.Text == "", l.InSignature && !named, named && r.isAttached(l.Text):
		case l.Text == whole && len(r.Files) == 0,
			named && !l.InSignature && (l.HasIcon || !isNote): // a plain link beside a document is usually the sender's terms
			r.lose(&r.Loss, r.warn(fmt.Sprintf("%.60q is only a link to a file, and the file is not on the fax; attach a copy of it", l.Text)))
		case named, l.HasIcon && !isNote:
			r.warn("the text has a link to a file; that file is not on the fax")
		}
	}
}

// isAttached reports whether the message has a copy of the file that a link's text names.
func (r *reader) isAttached(name string) bool {
	return slices.ContainsFunc(r.Files, func(f File) bool { return strings.EqualFold(f.Name, strings.TrimSpace(name)) })
}
