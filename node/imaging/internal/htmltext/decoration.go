package htmltext

import (
	"cmp"
	"regexp"

	"golang.org/x/net/html"
)

// Limits on an image in a letterhead.
const (
	maxLogoWidth, maxLogoHeight = 300, 150 // pixels
	maxEmblem                   = 150      // width of a logo that follows text
	maxLetterhead               = 400      // bytes of preceding text
)

var (
	// logoName matches the IDs and classes of an element that holds a logo.
	logoName = regexp.MustCompile(`(?i)(?:^|[\s_-])logo(?:$|[\s_-])`)
	// menuName matches those of a site's menu.
	menuName = regexp.MustCompile(`(?i)(?:^|[\s_-])(?:menu|nav|navbar|social)(?:$|[\s_-])`)
	// homePage matches the address of a site's start page.
	homePage = regexp.MustCompile(`(?i)^(?:https?://[^/?#]+/?|/|/?index\.html?)$`)
)

// isDecoration reports whether the place of img, the element n, shows that it is a logo or serves
// navigation. Size alone shows nothing: a pasted result, a signature or a QR code is small, too.
func (b *builder) isDecoration(n *html.Node, img Image) bool {
	parent := n.Parent
	if parent.Data == "a" {
		if homePage.MatchString(value(parent, "href")) || isMenuItem(parent.Parent) {
			return true
		}
		parent = parent.Parent
	}
	if logoName.MatchString(value(parent, "id") + " " + value(parent, "class")) {
		return true
	}
	width := cmp.Or(img.Width, img.MaxWidth)
	alt, described := attribute(n, "alt") // HTML defines an empty one as the mark of decoration
	small := width+img.Height > 0 && width <= maxLogoWidth && (img.Height <= maxLogoHeight || has(n, "usemap"))
	emblem := described && alt == "" && width > 0 && width <= maxEmblem && b.size <= maxLetterhead
	return small && (b.texts == 0 || emblem)
}

func isMenuItem(n *html.Node) bool {
	return n.Data == "nav" || n.Data == "li" && menuName.MatchString(value(n.Parent, "id")+" "+value(n.Parent, "class"))
}
