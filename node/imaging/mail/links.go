package mail

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/internal/htmltext"
)

var (
	// sharedFile matches the address of a file in cloud storage, also inside a link that a mail
	// filter has rewritten. Sites, forms and calendars of the same providers do not match.
	sharedFile = regexp.MustCompile(`(?i)\b(?:sharepoint\.(?:com|us|de|cn)/(?::[a-z]:/|\S*(?:\.(?:pdf|docx?|xlsx?|pptx?)\b|/(?:doc|download|guestaccess)\.aspx))|` +
		`1drv\.ms/|onedrive\.live\.com/\S|drive\.google\.com/(?:file/|open\?|uc\?|drive/folders/)|docs\.google\.com/(?:document|spreadsheets|presentation|file)/|` +
		`icloud\.com/(?:attachment|iclouddrive)|dropbox\.com/(?:s|scl|t)/|box\.com/s/|we\.tl/)`)
	// nextcloudShare matches the path of a share of Nextcloud or ownCloud, which run under any name, and captures its token.
	nextcloudShare = regexp.MustCompile(`/s/([A-Za-z\d]{15})(?:$|/download|[?&])`)
	// serverPath matches the address of a file or folder on a file server, which people often only mention.
	serverPath = regexp.MustCompile(`(?i)^(?:file:|\\\\)`)
	// mailDrop matches the address of an attachment that Apple Mail has moved to iCloud.
	mailDrop = regexp.MustCompile(`(?i)\bicloud\.com/attachment`)
	// fileIcon matches the source or description of the icon that Outlook and Gmail give a shared file.
	fileIcon = regexp.MustCompile(`(?i)/file-?icon/|/doclist/images/|//drive-thirdparty\.|\b(?:pdf|docx?|xlsx?|pptx?|folder) icon`)
	// endsInFileName matches a text whose last word is the name of a document.
	endsInFileName = regexp.MustCompile(`(?i)\S\.(?:pdf|docx?|xlsx?|pptx?|od[tsp]|rtf|txt|csv|tiff?|jpe?g|png|heic|zip)[\s\pZ\p{Cf}]*$`)
	// textLink matches an address in plain text. Mail programs put it into angle brackets after the
	// text of a link.
	textLink = regexp.MustCompile(`(<?)(https?://[^\s<>]+)`)
)

// isShared reports whether address is that of a file in cloud storage.
func isShared(address string) bool {
	m := nextcloudShare.FindStringSubmatch(address)
	return sharedFile.MatchString(address) || m != nil && m[1][1:] != strings.ToLower(m[1][1:]) // a token is random, unlike a word
}

// link reports a link to a file: as a loss if it stands for an attached file, and as a warning
// if it only resembles one. A linked logo is ordinary.
func (r *reader) link(l htmltext.Link) {
	target := unescape(l.Target)
	named, titled := endsInFileName.MatchString(l.Text), l.Icon != "" && l.Text != ""
	// A file on any other server counts only by its name. Beside a document it is usually the sender's terms.
	// A path that the text spells out is only mentioned.
	mentioned := strings.ContainsAny(l.Text, `/\`)
	shared, elsewhere := isShared(target) || named && serverPath.MatchString(target), named && !mentioned && strings.Contains(target, "/") && !l.InSignature
	if r.Loss != "" || !shared && !elsewhere || named && r.isAttached(l.Text) {
		return
	}
	attached := mailDrop.MatchString(target) || titled && fileIcon.MatchString(l.Icon)
	if !l.InSignature {
		attached = attached || named && shared || l.Text != "" && !r.hasDocument()
	}
	if attached && !(mentioned && serverPath.MatchString(target)) {
		r.lose(&r.Loss, r.warn(fmt.Sprintf("%.60q is only a link to a file, and the file is not on the fax; attach a copy of it", cmp.Or(l.Text, l.Target))))
	} else if named || titled || isShared(unescape(l.Text)) {
		r.warn("the text has a link to a file; that file is not on the fax")
	}
}

// isAttached reports whether the message has a copy of the file that a link's text names.
func (r *reader) isAttached(name string) bool {
	return slices.ContainsFunc(r.Files, func(f File) bool { return strings.EqualFold(f.Name, strings.TrimSpace(name)) })
}

// textLinks calls link for the addresses in the plain text of a message.
func (r *reader) textLinks(text string) {
	for end := 0; r.Loss == ""; {
		text = text[end:]
		at := textLink.FindStringSubmatchIndex(text)
		if at == nil {
			return
		}
		l := htmltext.Link{Target: text[at[4]:at[5]], Text: text[at[4]:at[5]]}
		before := strings.TrimSpace(text[:at[0]])
		before = before[strings.LastIndexByte(before, '\n')+1:]
		if end = at[1]; at[3] > at[2] || endsInFileName.MatchString(before) {
			l.Text = cmp.Or(before, l.Text)
		}
		r.link(l)
	}
}
